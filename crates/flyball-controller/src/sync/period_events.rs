//! Says whether an HPA's own sync period takes effect. KEP-6003 has no such events.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::gates::Gates;
use flyball_api::options::SYNC_PERIOD;
use flyball_hpa::keda::period::{has_period_only_on_hpa, period_source};
use flyball_hpa::kind::{Kind, kind_of};
use flyball_hpa::messages::period_events::{
    PERIOD_APPLIED, PERIOD_GATE_ADVICE, PERIOD_GATE_IS_OFF, PERIOD_IGNORED,
};
use flyball_hpa::period::{complaint, is_allowed, sync_period};

use crate::events::event::{Event, EventType};
use crate::sync::act::lower_event;

const ANNOTATION: &str = "the annotation sync-period-seconds";
const FIELD: &str = "spec.syncPeriodSeconds";

/// The event for an autoscaler that this controller syncs. `with_options` has the options of its ScaledObject, if any.
pub(crate) fn of_synced(
    stored: &HorizontalPodAutoscaler,
    with_options: &HorizontalPodAutoscaler,
    gates: Gates,
) -> Option<Event> {
    let hpa = period_source(stored, with_options);
    let setting = setting(hpa)?;

    if !is_allowed(hpa, gates) {
        return Some(ignored(setting, PERIOD_GATE_IS_OFF, PERIOD_GATE_ADVICE));
    }
    if let Some(overridden) = overridden_by_field(hpa) {
        return Some(overridden);
    }
    if let Some(invalid) = complaint(hpa, gates) {
        return Some(lower_event(&invalid));
    }
    // The period of a twin is never in doubt.
    if kind_of(hpa) == Kind::Twin {
        return None;
    }

    let seconds = sync_period(hpa, gates)?.as_secs();
    let mut message = format!("Flyball syncs this autoscaler every {seconds} s");
    if has_period_only_on_hpa(stored, with_options) {
        message += "; that period is set on the HPA, and not on its ScaledObject; to end it, \
            remove the annotation sync-period-seconds from the HPA";
    }

    Some(Event {
        event_type: EventType::Normal,
        reason: PERIOD_APPLIED.to_owned(),
        message,
    })
}

/// Where the autoscaler has a period.
fn setting(hpa: &HorizontalPodAutoscaler) -> Option<&'static str> {
    if hpa.spec.sync_period_seconds.is_some() {
        return Some(FIELD);
    }
    hpa.metadata
        .annotations
        .contains_key(SYNC_PERIOD)
        .then_some(ANNOTATION)
}

/// The warning for an autoscaler whose field has another period than its annotation.
pub(crate) fn overridden_by_field(hpa: &HorizontalPodAutoscaler) -> Option<Event> {
    let field = hpa.spec.sync_period_seconds?;
    let annotation = hpa.metadata.annotations.get(SYNC_PERIOD)?;

    (annotation.parse() != Ok(field)).then(|| {
        ignored(
            ANNOTATION,
            "spec.syncPeriodSeconds takes precedence",
            "remove one of them",
        )
    })
}

fn ignored(setting: &str, cause: &str, advice: &str) -> Event {
    Event {
        event_type: EventType::Warning,
        reason: PERIOD_IGNORED.to_owned(),
        message: format!("{setting} is ignored, because {cause}; {advice}"),
    }
}
