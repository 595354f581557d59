//! An autoscaler that leaves scale-down to Flyball. Its status is that of the built-in controller, so only an event shows what
//! Flyball has decided.

use flyball_api::options::scale_down::{MANAGE_SCALE_DOWN, disables_scale_down};
use flyball_core::time::Span;
use flyball_hpa::assist::scale_down::{SCALE_DOWN_MANAGED, SCALE_DOWN_NOT_MANAGED};
use serde_json::Value;

use super::subject::{Subject, items};
use super::{Finding, options};
use crate::change::Next;
use crate::evidence::events::Event;
use crate::evidence::keda;
use crate::input::situation::{is_of_flyball, leaves_scale_down};
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::{ago, rounded};

const UNSERVED: Id = Id::ScaleDownNotManaged;
/// Flyball renews its event three times within this time.
const SILENCE_MAX: Span = Span::seconds(360);
/// It renews the event once within this time.
const RENEWED_WITHIN: Span = Span::seconds(180);

/// The way back to the built-in controller. Before 2.18.2, KEDA ignores a removed field.
const WAY_BACK: &str = "set selectPolicy: Max and remove the annotation manage-scale-down";

/// What Flyball has decided, that it doesn't serve the autoscaler, or that the input doesn't show it.
pub(super) fn decision(subject: &Subject<'_>) -> Option<Finding> {
    if !leaves_scale_down(subject.hpa) || subject.status.is_manifest() {
        return None;
    }

    let Some(event) = newest_event(subject) else {
        return Some(silent(subject));
    };
    let message = format!(
        "{} (reported {}).",
        event.message.trim_end_matches('.'),
        ago(event.age)
    );
    if event.reason == SCALE_DOWN_MANAGED {
        return Some(
            outdated(subject, &event)
                .unwrap_or_else(|| Finding::note(Statement::new(Id::ScaleDownManaged, message))),
        );
    }

    let advice = format!("Correct that, or {WAY_BACK}.");
    Some(Finding::new(
        State::Failing,
        "scale-down can't be managed",
        message,
        Next::new(UNSERVED, advice),
    ))
}

/// Flagger copies `behavior` to the autoscaler of the primary, but no annotations.
pub(super) fn flagger_primary(subject: &Subject<'_>) -> Option<Finding> {
    let hpa = subject.hpa;
    let is_of_flagger = items(&written(subject)["metadata"]["ownerReferences"])
        .any(|owner| owner["kind"] == "Canary");
    if !is_of_flagger
        || !disables_scale_down(&hpa.spec)
        || leaves_scale_down(hpa)
        || is_of_flyball(hpa)
    {
        return None;
    }

    let text = format!(
        "{} never scales down: Flagger has copied selectPolicy Disabled to it, but it copies no annotation such as manage-scale-down.",
        subject.name
    );
    let next = Next::new(
        Id::FlaggerPrimaryNotManaged,
        "If Flyball should scale it down:",
    );
    let next = options::annotate(subject, next, &[format!("{MANAGE_SCALE_DOWN}=true")]);
    Some(Finding::new(
        State::Off,
        "never scales down (Flagger)",
        text,
        next,
    ))
}

fn newest_event<'a>(subject: &Subject<'a>) -> Option<Event<'a>> {
    subject.own_events().into_iter().find(|event| {
        [SCALE_DOWN_MANAGED, SCALE_DOWN_NOT_MANAGED].contains(&event.reason)
            && event.age.is_some_and(|age| age <= SILENCE_MAX)
    })
}

/// The event with Flyball's decision, if that can still be true.
pub(super) fn current_event<'a>(subject: &Subject<'a>) -> Option<Event<'a>> {
    newest_event(subject).filter(|event| outdated(subject, event).is_none())
}

/// The event is about another replica count, or Flyball should have renewed it.
fn outdated(subject: &Subject<'_>, event: &Event<'_>) -> Option<Finding> {
    let reported = event
        .replicas_after("keeps")
        .or_else(|| event.replicas_after("to"));
    let present = subject.present.verdict.from;
    let other = reported.filter(|_| present.is_some() && reported != present);
    if other.is_none() && event.age <= Some(RENEWED_WITHIN) {
        return None;
    }

    let then = other.map(|replicas| format!(", at a replica count of {replicas}"));
    let text = format!(
        "What Flyball decides about scale-down is not known: it last reported {}{}.",
        ago(event.age),
        then.unwrap_or_default()
    );
    let advice = "If that lasts, check that Flyball's controller runs. A controller that runs has \
                  a Lease:";
    let next = Next::new(Id::ScaleDownUnknown, advice).run(&["kubectl", "get", "leases", "-A"]);
    Some(Finding::new(
        State::Unknown,
        "its scale-down report is old",
        text,
        next,
    ))
}

fn silent(subject: &Subject<'_>) -> Finding {
    let is_settled = [subject.raw, written(subject)].iter().all(|object| {
        let metadata = &object["metadata"];
        let edits =
            items(&metadata["managedFields"]).filter(|entry| entry["subresource"] != "status");
        let times = edits
            .map(|entry| &entry["time"])
            .chain([&metadata["creationTimestamp"]]);
        times.filter_map(|time| subject.age(time)).min() > Some(SILENCE_MAX)
    });

    if is_settled && subject.case.bundle.has_all_events() {
        let text = format!(
            "Nothing scales it down: no Flyball controller has reported on it for {}.",
            rounded(SILENCE_MAX)
        );
        let advice =
            format!("Run Flyball in assist mode with assist.manageScaleDown=true, or {WAY_BACK}.");
        return Finding::new(
            State::Failing,
            "nothing scales it down",
            text,
            Next::new(UNSERVED, advice),
        );
    }

    let text =
        "What Flyball has decided about scale-down is not known, because no recent event shows it.";
    let next = Next::new(
        Id::ScaleDownUnknown,
        format!("Look for the event {SCALE_DOWN_MANAGED}:"),
    );
    Finding::new(
        State::Unknown,
        "no report on its scale-down",
        text.to_owned(),
        subject.kubectl(next, &["describe", &subject.itself()]),
    )
}

/// The object that has the annotation: the ScaledObject, if there is one.
pub(super) fn written<'a>(subject: &Subject<'a>) -> &'a Value {
    let scaled = keda::owner(subject.hpa).and_then(|name| subject.object("ScaledObject", name));
    scaled.unwrap_or(subject.raw)
}
