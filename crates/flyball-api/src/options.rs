//! What an autoscaler asks of Flyball beyond Kubernetes, in fields or in annotations under `autoscaling.flyball.dev/`.
//!
//! Every command reads options here, so that a field and its annotation always mean the same. No API server checks an
//! annotation: a wrong value must never stop a scale-up, and must not cost the pods that its option was meant to protect.
//!
//! `problem` has the warnings about annotations without an effect, and `flyball-hpa` adds those that KEDA causes.

mod annotated;
mod doubts;
mod hold;
pub mod names;
mod problem;
pub mod scale_down;
pub mod schedule;

use std::ops::RangeInclusive;

use crate::autoscaling::v2::HorizontalPodAutoscaler;

pub use annotated::{Annotated, BusyPods, LeastLoaded};
pub use hold::ScaleDownHold;
pub use problem::Problem;

/// The start of the name of every annotation that sets an option.
pub const PREFIX: &str = "autoscaling.flyball.dev/";

/// The annotation for the sync period in whole seconds, for API servers that don't know `spec.syncPeriodSeconds`.
pub const SYNC_PERIOD: &str = "autoscaling.flyball.dev/sync-period-seconds";

/// The sync periods that field and annotation may have (KEP-6003).
pub(crate) const SYNC_PERIOD_SECONDS: RangeInclusive<i32> = 3..=3600;

/// The options of one autoscaler. Whether a controller obeys them depends on its feature gates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options<'h> {
    /// Its own sync period in seconds, above zero. The field takes precedence over the annotation.
    pub sync_period_seconds: Option<i32>,
    /// The text of the annotation [`SYNC_PERIOD`], if it would count but is not valid.
    pub invalid_sync_period: Option<&'h str>,
}

impl<'h> Options<'h> {
    /// Reads the options.
    pub fn of(hpa: &'h HorizontalPodAutoscaler) -> Self {
        let field = hpa.spec.sync_period_seconds;
        let annotation = hpa.metadata.annotations.get(SYNC_PERIOD);
        let annotation = annotation.filter(|_| field.is_none()).map(String::as_str);
        let annotated = annotation.and_then(|text| text.parse().ok());
        let annotated = annotated.filter(|seconds| SYNC_PERIOD_SECONDS.contains(seconds));
        Self {
            sync_period_seconds: field.filter(|seconds| *seconds > 0).or(annotated),
            invalid_sync_period: annotation.filter(|_| annotated.is_none()),
        }
    }

    /// What is wrong with an annotation, and what to do.
    pub fn problem(&self) -> Option<(String, String)> {
        let text = self.invalid_sync_period?;
        let least = SYNC_PERIOD_SECONDS.start();
        let most = SYNC_PERIOD_SECONDS.end();
        Some((
            format!("the sync period {text:?} is not valid, so the controller uses its own"),
            format!("write whole seconds from {least} to {most} in quotes, such as \"5\""),
        ))
    }
}

/// The path of the field or annotation that holds the sync period of this autoscaler; without either, that of the field.
pub fn sync_period_path(hpa: &HorizontalPodAutoscaler) -> String {
    if hpa.spec.sync_period_seconds.is_none() && hpa.metadata.annotations.contains_key(SYNC_PERIOD)
    {
        format!("metadata.annotations.{SYNC_PERIOD}")
    } else {
        "spec.syncPeriodSeconds".to_owned()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The resulting seconds for this field and annotation, and whether the annotation is reported.
    fn found(field: Option<i32>, annotation: &str) -> (Option<i32>, bool) {
        let hpa = json!({
            "metadata": {"name": "web", "annotations": {SYNC_PERIOD: annotation}},
            "spec": {"syncPeriodSeconds": field},
        });
        let hpa = serde_json::from_value(hpa).unwrap();
        let options = Options::of(&hpa);
        (
            options.sync_period_seconds,
            options.invalid_sync_period.is_some(),
        )
    }

    #[test]
    fn the_annotation_has_the_range_of_the_field() {
        for (text, seconds) in [("3", 3), ("60", 60), ("3600", 3600)] {
            assert_eq!(found(None, text), (Some(seconds), false), "{text}");
        }
        for text in [
            "2",
            "3601",
            "-5",
            "",
            "5s",
            " 5",
            "5.0",
            "99999999999999999999",
        ] {
            assert_eq!(found(None, text), (None, true), "{text}");
        }
    }

    #[test]
    fn the_field_takes_precedence_over_the_annotation() {
        assert_eq!(found(Some(5), "60"), (Some(5), false));
        assert_eq!(found(Some(5), "soon"), (Some(5), false));
    }
}
