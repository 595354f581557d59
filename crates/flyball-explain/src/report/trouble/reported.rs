//! What Flyball's controller has warned of in its events.

use flyball_core::options::OVERRIDDEN;
use flyball_core::options::messages::mentions_unknown_load;
use flyball_core::time::Span;

use super::subject::Subject;
use super::{Finding, scale_down};
use crate::change::Next;
use crate::evidence::events::Event;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::ago;

/// The controller repeats a warning every 10 minutes while it is true.
const REPEATED_WITHIN: Span = Span::seconds(660);
const UNKNOWN_LOAD: &str = "FailedGetPodLoad";
/// The reasons of the warnings, with their ids and short findings.
const WARNINGS: [(&str, Id, &str); 4] = [
    (
        "BusyPodsRemoved",
        Id::BusyPodsRemoved,
        "busy pods were removed",
    ),
    (
        "ScaleDownHeldByBusyPods",
        Id::HeldByBusyPods,
        "busy pods delay the scale-down",
    ),
    (
        UNKNOWN_LOAD,
        Id::PodLoadUnknown,
        "the load of pods was not read",
    ),
    (
        "FailedMarkIdlePods",
        Id::IdlePodsNotMarked,
        "idle pods were not marked",
    ),
];

/// A scale-down waits for pods whose load can't be read.
pub(super) fn unknown_load(subject: &Subject<'_>) -> Option<Finding> {
    let decision = match scale_down::current_event(subject) {
        Some(event) => event.message,
        None => &subject.status.condition(OVERRIDDEN)?.message,
    };
    let warning = recent(subject, UNKNOWN_LOAD).filter(|_| mentions_unknown_load(decision))?;

    let text = format!(
        "{} keeps pods that may be idle. {}",
        subject.name,
        sentence(&warning)
    );
    let advice = "Repair the source of scale-down-metric. If that is a MetricSource, this shows \
                  why it fails:";
    let next = subject.kubectl(
        Next::new(Id::PodLoadUnknown, advice),
        &["describe", "metricsources"],
    );
    Some(Finding::new(
        State::Failing,
        "can't read which pods are idle",
        text,
        next,
    ))
}

/// A warning is a risk, because it doesn't show whether the harm goes on.
pub(super) fn warnings(subject: &Subject<'_>) -> Vec<Finding> {
    let found = WARNINGS.into_iter().filter_map(|(reason, id, short)| {
        let event = recent(subject, reason)
            .filter(|_| reason != UNKNOWN_LOAD || unknown_load(subject).is_none())?;
        let next = Next::new(id, "The events show whether that goes on:");
        let next = subject.kubectl(next, &["describe", &subject.itself()]);
        Some(Finding::risk(
            short,
            Statement::new(id, sentence(&event)),
            Some(next),
        ))
    });
    found.collect()
}

fn recent<'a>(subject: &Subject<'a>, reason: &str) -> Option<Event<'a>> {
    let mut events = subject.own_events().into_iter();
    events.find(|event| event.reason == reason && event.age <= Some(REPEATED_WITHIN))
}

fn sentence(event: &Event<'_>) -> String {
    let message = event.message.trim_end_matches('.');
    format!(
        "Flyball reported {} {}: {message}.",
        event.reason,
        ago(event.age)
    )
}
