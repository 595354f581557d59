//! Why the two controllers decided differently. Each difference has exactly one cause.

use flyball_core::release::Change;
use serde::{Deserialize, Serialize};

/// The cause of a difference; those that need attention come first. In JSON, the first three are `unexplained`, and only the
/// text tells them apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// The cluster has a release that differs from the shadow's profile by this change.
    #[serde(rename = "unexplained", skip_deserializing)]
    Release(#[serde(skip_serializing)] Change),
    /// The sync of the other controller fails, and that of the shadow doesn't.
    #[serde(rename = "unexplained", skip_deserializing)]
    OtherFails,
    /// The opposite, although the shadow could read the metrics.
    #[serde(rename = "unexplained", skip_deserializing)]
    ShadowFails,
    /// With the same values, the shadow decides differently, and no other setting explains it.
    Unexplained,
    /// The other controller has a different `--horizontal-pod-autoscaler-tolerance`.
    Tolerance,
    /// It has a different `--horizontal-pod-autoscaler-downscale-stabilization`.
    DownscaleStabilization,
    /// It has a different `--horizontal-pod-autoscaler-cpu-initialization-period` or `-initial-readiness-delay`.
    InitializationPeriods,
    /// It has a different `--horizontal-pod-autoscaler-sync-period`.
    SyncPeriod,
    /// The shadow cannot read a metric that the other controller can.
    MissingMetric,
    /// Somebody else scaled the target.
    ScaledByOther,
    /// The two read different values of a metric, or different pods.
    OtherSample,
    /// The two decided some seconds apart, and a window or a rate policy ended in between.
    OtherTime,
    /// The HPA changed between the two decisions.
    ChangedInBetween,
    /// The decision depends on a time before the shadow was started.
    WindowNotSeen,
}

impl Cause {
    /// The cause in a sentence.
    pub fn text(self) -> String {
        let text = match self {
            Self::Release(change) => return format!("the releases of Kubernetes differ: {change}"),
            Self::OtherFails => "only the shadow can decide; the status of the HPA says why",
            Self::ShadowFails => {
                "only the other controller can decide; the log of the shadow says why"
            }
            Self::Tolerance => "the other controller has a different tolerance",
            Self::DownscaleStabilization => {
                "the other controller has a different downscale stabilization"
            }
            Self::InitializationPeriods => {
                "the other controller has a different CPU initialization period or initial readiness delay"
            }
            Self::SyncPeriod => "the other controller has a different sync period",
            Self::MissingMetric => "the shadow cannot read a metric that the other controller can",
            Self::OtherSample => "the two controllers read different values or different pods",
            Self::OtherTime => "the two controllers decided some seconds apart",
            Self::ChangedInBetween => "the HPA changed between the two decisions",
            Self::ScaledByOther => "another controller or a person scaled the target",
            Self::WindowNotSeen => "the decision depends on a time before the shadow was started",
            Self::Unexplained => "the same values lead to a different decision",
        };
        text.to_owned()
    }

    /// The flag to compare, if a setting differs.
    pub const fn flag(self) -> Option<&'static str> {
        match self {
            Self::Tolerance => Some("--horizontal-pod-autoscaler-tolerance"),
            Self::DownscaleStabilization => {
                Some("--horizontal-pod-autoscaler-downscale-stabilization")
            }
            Self::InitializationPeriods => {
                Some("--horizontal-pod-autoscaler-cpu-initialization-period")
            }
            Self::SyncPeriod => Some("--horizontal-pod-autoscaler-sync-period"),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn programs_see_the_newer_causes_as_unexplained() {
        let release = Cause::Release(Change::Tolerance);
        for cause in [release, Cause::OtherFails, Cause::ShadowFails] {
            assert_eq!(json!(cause), "unexplained");
            assert_eq!(
                Cause::deserialize(json!(cause)).unwrap(),
                Cause::Unexplained
            );
        }
    }
}
