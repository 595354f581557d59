//! Whether this controller obeys the sync period of a single HPA (KEP-6003). `flyball_api::options` reads the period.

use std::time::Duration;

use crate::kind::{Kind, kind_of};
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::gates::{Gate, Gates};
use flyball_api::options::{Options, SYNC_PERIOD as ANNOTATION};
use flyball_core::message::{Event, Message, Reason};

/// The sync period of an HPA, if it has its own.
pub fn sync_period(hpa: &HorizontalPodAutoscaler, gates: Gates) -> Option<Duration> {
    let seconds = options(hpa, gates)?.sync_period_seconds?;
    Some(Duration::from_secs(seconds.unsigned_abs().into()))
}

/// The event to send if the annotation has no valid value.
pub fn complaint(hpa: &HorizontalPodAutoscaler, gates: Gates) -> Option<Event> {
    let message = Message::InvalidSyncPeriod {
        annotation: ANNOTATION,
        value: options(hpa, gates)?.invalid_sync_period?.into(),
    };
    Some(Event::warning(Reason::InvalidSyncPeriod, message))
}

/// Twins need no feature gate, because installing them is a choice already.
pub fn is_allowed(hpa: &HorizontalPodAutoscaler, gates: Gates) -> bool {
    gates.enabled(Gate::ConfigurableSyncPeriod) || kind_of(hpa) == Kind::Twin
}

fn options(hpa: &HorizontalPodAutoscaler, gates: Gates) -> Option<Options<'_>> {
    is_allowed(hpa, gates).then(|| Options::of(hpa))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The resulting seconds for this field and annotation, and whether there is an event.
    fn found(field: Option<i32>, annotation: &str, gate: bool) -> (Option<u64>, bool) {
        let hpa = json!({
            "metadata": {"name": "web", "annotations": {ANNOTATION: annotation}},
            "spec": {"syncPeriodSeconds": field},
        });
        let hpa = serde_json::from_value(hpa).unwrap();
        let gates = Gates::default().with(Gate::ConfigurableSyncPeriod, gate);
        let period = sync_period(&hpa, gates);
        let seconds = period.map(|period| period.as_secs());
        (seconds, complaint(&hpa, gates).is_some())
    }

    #[test]
    fn with_the_gate_a_period_is_used_and_an_invalid_one_is_reported() {
        assert_eq!(found(None, "60", true), (Some(60), false));
        assert_eq!(found(None, "soon", true), (None, true));
    }

    #[test]
    fn without_the_gate_neither_is_read() {
        assert_eq!(found(Some(5), "60", false), (None, false));
        assert_eq!(found(None, "60", false), (None, false));
        assert_eq!(found(None, "soon", false), (None, false));
    }
}
