//! The events in which the controller says whether it uses an HPA's own sync period. Nothing else in a cluster shows that to a viewer.

/// The reason of the event that Flyball syncs an HPA with the period of its field or annotation.
pub const PERIOD_APPLIED: &str = "SyncPeriodApplied";
/// The reason of the warning that it doesn't.
pub const PERIOD_IGNORED: &str = "SyncPeriodIgnored";

/// The usual cause in that warning.
pub const PERIOD_GATE_IS_OFF: &str = "the feature gate HPAConfigurableSyncPeriod is off";
/// What to do about it, as one sentence without its full stop.
pub const PERIOD_GATE_ADVICE: &str = "set the chart value replace.syncPeriods=true and remove that gate \
    from other values, or start Flyball with --feature-gates=HPAConfigurableSyncPeriod=true";

/// The cause in the warning `InvalidOption` about an HPA's period or options, in the mode twin.
pub const ONLY_TWINS: &str =
    "Flyball scales only twins here, and the built-in controller scales this autoscaler";
