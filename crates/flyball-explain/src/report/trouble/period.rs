//! A sync period that delays a scale-up, that Flyball's controller ignores, or that is set in an unusual place.

use flyball_api::options::SYNC_PERIOD;
use flyball_core::time::Span;
use flyball_hpa::messages::period_events::{PERIOD_GATE_ADVICE, PERIOD_GATE_IS_OFF};
use serde_json::json;

use super::Finding;
use super::subject::Subject;
use crate::change::Next;
use crate::evidence::keda;
use crate::evidence::period::{Effect, Setting};
use crate::input::edit::last_status_write;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::{rounded, span};

/// A longer period is a delay even if all autoscalers have it.
const USUAL_MAX: Span = Span::seconds(60);
const ADVISED_SECONDS: i32 = 15;

pub(super) fn ignored(subject: &Subject<'_>) -> Option<Finding> {
    let period = subject.case.period;
    if period.effect != Effect::GateOff {
        return None;
    }

    let text = format!(
        "The sync period of {} has no effect, because {PERIOD_GATE_IS_OFF} in Flyball's controller.",
        span(period.requested)
    );
    let next = Next::new(
        Id::SyncPeriodIgnored,
        format!("To use it, {PERIOD_GATE_ADVICE}."),
    );
    Some(Finding::risk(
        "its sync period has no effect",
        next.statement(text),
        Some(next),
    ))
}

pub(super) fn on_keda_hpa(subject: &Subject<'_>) -> Option<Finding> {
    let period = subject.case.period;
    if period.setting == Setting::StaleCopy {
        let text = "Flyball ignores the HPA's annotation sync-period-seconds, which is KEDA's copy \
            of a removed period. To set a period, annotate the ScaledObject.";
        return Some(Finding::note(Statement::new(Id::SyncPeriodOnKedaHpa, text)));
    }
    if !period.is_from_keda_hpa() {
        return None;
    }

    let mut text = format!(
        "The sync period of {} is set on the HPA, and not on its ScaledObject.",
        span(period.requested)
    );
    if period.setting == Setting::KedaHpaOrStaleCopy {
        text += " If it is KEDA's copy of a removed period, Flyball ignores it. \
            Only the HPA's managedFields can show that.";
    }

    let next = Next::new(
        Id::SyncPeriodOnKedaHpa,
        "To end that period, remove it from the HPA:",
    );
    let removal = format!("{SYNC_PERIOD}-");
    let next = subject.kubectl(next, &["annotate", &subject.itself(), &removal]);
    Some(Finding::advice(text, next))
}

/// A scale-up is due, and the next sync may be far off.
pub(super) fn delays(subject: &Subject<'_>) -> Option<Finding> {
    let period = subject.case.period;
    let usual = period
        .global
        .clamp(Span::seconds(ADVISED_SECONDS.into()), USUAL_MAX);
    if period.in_force() <= usual || period.effect == Effect::Assisted || !is_scale_up_due(subject)
    {
        return None;
    }

    let written = status_age(subject).map(|age| format!(" The status is {} old.", rounded(age)));
    let text = format!(
        "The scale-up waits for the sync period of {period}.{}",
        written.unwrap_or_default()
    );
    Some(Finding::of(
        State::Fine,
        format!("waits for a sync period of {}", span(period.in_force())),
        Statement::new(Id::ScaleUpDelayed, text),
        Some(shorten(subject)),
    ))
}

/// Whether the present values need more replicas, and the next sync can add some.
pub(super) fn is_scale_up_due(subject: &Subject<'_>) -> bool {
    let next = subject.sync.next_sync.as_ref();
    next.is_some_and(|next| next.at_most > next.from && subject.replicas_needed() > Some(next.from))
}

pub(super) fn status_age(subject: &Subject<'_>) -> Option<Span> {
    last_status_write(subject.hpa).map(|written| subject.present.age(written))
}

fn shorten(subject: &Subject<'_>) -> Next {
    let step = |text| Next::new(Id::ScaleUpDelayed, text);
    if !subject.case.period.is_own() {
        return step("Wait, or shorten the controller's --horizontal-pod-autoscaler-sync-period.");
    }

    let next = step("Wait, or shorten the sync period:");
    if subject.hpa.spec.sync_period_seconds.is_some() {
        return subject.set("spec.syncPeriodSeconds", json!(ADVISED_SECONDS), |_| next);
    }

    let object = keda::owner(subject.hpa)
        .map_or_else(|| subject.itself(), |owner| format!("scaledobject/{owner}"));
    let annotation = format!("{SYNC_PERIOD}={ADVISED_SECONDS}");
    let mut next = subject.kubectl(next, &["annotate", &object, "--overwrite", &annotation]);
    next.changed_object = Some(object);
    next
}
