//! The annotations in which `autoscaling/v1` stores what it has no fields for.
//!
//! Upstream: kubernetes v1.37.2 pkg/apis/autoscaling/annotations.go, helpers.go `DropRoundTripHorizontalPodAutoscalerAnnotations`.

use crate::meta::ObjectMeta;

/// The metrics of the spec.
pub const METRICS: &str = "autoscaling.alpha.kubernetes.io/metrics";
/// The current metrics of the status.
pub(crate) const CURRENT_METRICS: &str = "autoscaling.alpha.kubernetes.io/current-metrics";
/// The conditions.
pub(crate) const CONDITIONS: &str = "autoscaling.alpha.kubernetes.io/conditions";
/// The behaviour.
pub const BEHAVIOR: &str = "autoscaling.alpha.kubernetes.io/behavior";

/// Annotations that an `autoscaling/v2` object never has.
const ROUND_TRIP: [&str; 6] = [
    METRICS,
    CURRENT_METRICS,
    CONDITIONS,
    BEHAVIOR,
    "autoscaling.alpha.kubernetes.io/scale-down-tolerance",
    "autoscaling.alpha.kubernetes.io/scale-up-tolerance",
];

/// Whether the annotation with this name is a part of the spec, or an option of Flyball.
pub fn decides(name: &str) -> bool {
    name.starts_with(crate::options::PREFIX)
        || ROUND_TRIP.contains(&name) && ![CURRENT_METRICS, CONDITIONS].contains(&name)
}

/// Removes the annotations of `autoscaling/v1`. An API server does this whenever it reads or writes an object as
/// `autoscaling/v2`.
pub fn drop_round_trip(meta: &mut ObjectMeta) {
    meta.annotations
        .retain(|key, _| !ROUND_TRIP.contains(&key.as_str()));
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn only_round_trip_annotations_are_removed() {
        let pair = |key: &str| (key.to_owned(), "x".to_owned());
        let other = pair("autoscaling.alpha.kubernetes.io/other");
        let annotations = ROUND_TRIP
            .map(pair)
            .into_iter()
            .chain([other.clone()])
            .collect();
        let mut meta = ObjectMeta {
            annotations,
            ..ObjectMeta::default()
        };
        drop_round_trip(&mut meta);
        assert_eq!(meta.annotations, BTreeMap::from([other]));
    }
}
