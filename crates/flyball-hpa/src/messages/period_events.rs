//! The events in which the controller says whether it uses an HPA's own sync period. Nothing else in a cluster shows that to a viewer.
//!
//! The CLI searches their messages for these causes. It can be of another release than the controller, so their words are a format.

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

/// How the warning of assist mode begins if the built-in controller can't be woken.
pub(crate) const NO_WAKE: &str = "--assist can't wake the built-in controller, because it does not sync \
    when the spec of an autoscaler changes";

/// Whether a message is that warning.
pub fn says_no_wake(message: &str) -> bool {
    message.starts_with(NO_WAKE)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assist::Limit;

    /// Released CLIs search for these words, and released controllers write them.
    #[test]
    fn the_causes_keep_their_released_words() {
        let no_wake = "--assist can't wake the built-in controller, because it does not sync when the spec of an autoscaler changes";
        assert_eq!(Limit::NoWake.to_string(), no_wake);
        assert!(says_no_wake(&format!(
            "{no_wake}; let Flyball manage scale-down"
        )));

        assert_eq!(
            PERIOD_GATE_IS_OFF,
            "the feature gate HPAConfigurableSyncPeriod is off"
        );
        assert_eq!(
            ONLY_TWINS,
            "Flyball scales only twins here, and the built-in controller scales this autoscaler"
        );
    }
}
