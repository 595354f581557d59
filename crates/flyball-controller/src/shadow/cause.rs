//! Why the two controllers decided differently. Each difference has exactly one cause.

use flyball_core::release::Change;
use serde::{Deserialize, Serialize};

/// The cause of a difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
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
    /// The two read different values of a metric, or different pods.
    OtherSample,
    /// The two decided some seconds apart, and a window or a rate policy ended in between.
    OtherTime,
    /// The HPA changed between the two decisions.
    ChangedInBetween,
    /// Somebody else scaled the target.
    ScaledByOther,
    /// The decision depends on a time before the shadow was started.
    WindowNotSeen,
    /// With the same values, the shadow decides differently, and no other setting explains it.
    Unexplained,
}

impl Cause {
    /// All causes; those that need attention come first.
    pub const ALL: [Self; 11] = [
        Self::Unexplained,
        Self::Tolerance,
        Self::DownscaleStabilization,
        Self::InitializationPeriods,
        Self::SyncPeriod,
        Self::MissingMetric,
        Self::ScaledByOther,
        Self::OtherSample,
        Self::OtherTime,
        Self::ChangedInBetween,
        Self::WindowNotSeen,
    ];

    /// The cause in a sentence.
    pub const fn text(self) -> &'static str {
        match self {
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
        }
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

/// A cause, or one that the released list of causes has no name for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Why {
    /// The cluster has a release that differs from the shadow's profile by this change.
    Release(Change),
    /// The sync of the other controller fails, and that of the shadow doesn't.
    OtherFails,
    /// The opposite, although the shadow could read the metrics.
    ShadowFails,
    Known(Cause),
}

impl Why {
    /// The nearest cause, for programs.
    pub(super) const fn cause(self) -> Cause {
        match self {
            Self::Release(_) | Self::OtherFails | Self::ShadowFails => Cause::Unexplained,
            Self::Known(cause) => cause,
        }
    }

    pub(super) fn text(self) -> String {
        match self {
            Self::Release(change) => format!("the releases of Kubernetes differ: {change}"),
            Self::OtherFails => "only the shadow can decide; the status of the HPA says why".into(),
            Self::ShadowFails => {
                "only the other controller can decide; the log of the shadow says why".into()
            }
            Self::Known(cause) => cause.text().into(),
        }
    }
}
