//! An autoscaler that is synced late, or not at all. A twin shows the latter by its heartbeat, and an HPA only after its spec or its load
//! has changed.

use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::stabilize::Held;
use flyball_core::time::{Instant, Span};
use flyball_hpa::messages::heartbeat::Heartbeat;
use flyball_hpa::shown::status_manager;

use super::Finding;
use super::period::{is_scale_up_due, status_age};
use super::subject::{Subject, items, text};
use crate::change::Next;
use crate::evidence::late::LateSyncs;
use crate::evidence::status::End;
use crate::evidence::witness::has_newer_values;
use crate::report::activity::SILENCE_MIN;
use crate::report::cluster_cause::ClusterCause;
use crate::state::State;
use crate::statement::Id;
use crate::words::{ago, rounded, span};

/// A controller is missed after this many sync periods.
const PERIODS: i64 = 4;
/// A controller that has written another status within this time is running.
const RECENT: Span = Span::seconds(60);

pub(super) fn absent(subject: &Subject<'_>) -> Option<Finding> {
    missed_heartbeat(subject)
        .or_else(|| missed_change(subject))
        .or_else(|| stopped(subject))
}

/// It is only a risk, because the event doesn't show whether that goes on.
pub(super) fn late(subject: &Subject<'_>) -> Option<Finding> {
    let now = subject.case.situation.now;
    let event = subject.event("HorizontalPodAutoscaler", subject.name, |event| {
        LateSyncs::of(event, now).is_some()
    })?;
    let late = LateSyncs::of(event, now)?;

    let text = format!(
        "Flyball reported late syncs {}: {}, because {}.",
        ago(Some(late.age)),
        late.message.delay,
        late.message.cause
    );
    let next = Next::new(Id::SyncsLate, late.step());
    let cause = ClusterCause {
        text: format!("Flyball's syncs are late, because {}.", late.message.cause),
        next: next.clone(),
        api_group: Some(Id::SyncsLate.as_str().to_owned()),
    };

    let finding = Finding::risk("its syncs are late", next.statement(text), Some(next));
    Some(finding.of_cluster(Some(cause)))
}

/// The HPA is overdue. One look at a cluster doesn't show when its load rose, so this is only a risk.
pub(super) fn silent(subject: &Subject<'_>) -> Option<Finding> {
    let age = overdue_status_age(subject)?;

    let period = span(subject.case.period.in_force());
    let text = format!(
        "But its status is {} old, so no controller seems to sync it, unless the load rose only in the last {period}.",
        rounded(age)
    );
    let advice = format!(
        "If this answer is the same after {period}, check the controller. A controller that runs has a Lease:"
    );
    let next = Next::new(Id::StatusNotFollowing, advice).run(&["kubectl", "get", "leases", "-A"]);
    Some(Finding::risk(
        "no controller seems to sync it",
        next.statement(text),
        Some(next),
    ))
}

/// The HPA is overdue, and so are others.
fn stopped(subject: &Subject<'_>) -> Option<Finding> {
    let age = overdue_status_age(subject).filter(|_| subject.case.activity.has_stopped)?;

    let text = format!(
        "{} needs more replicas, but no controller syncs it: its status is {} old, other HPAs \
         wait too, and none has a recent status.",
        subject.name,
        rounded(age)
    );
    Some(not_synced(subject, text))
}

/// The age of an old status, if a scale-up is due. Any sync would have scaled and written it, also one that paces its statuses.
fn overdue_status_age(subject: &Subject<'_>) -> Option<Span> {
    let period = subject.case.period.in_force();
    let patience = Span(period.0.saturating_mul(PERIODS));
    let age = status_age(subject).filter(|age| *age >= patience.max(SILENCE_MIN))?;

    if subject.is_twin() || status_explains_wait(subject) || fails_to_write(subject, age) {
        return None;
    }
    if !is_scale_up_due(subject) || has_changed_within(subject, patience) {
        return None;
    }

    let controller = status_manager(subject.hpa)?;
    let syncs_others = subject.case.activity.has_written_within(controller, RECENT);
    (!syncs_others).then_some(age)
}

/// Whether a running controller could leave the status as it is: it has seen this load, fails, or holds the scale-up back.
fn status_explains_wait(subject: &Subject<'_>) -> bool {
    let status = &subject.status;
    let is_held = match status.end() {
        End::Scaled => return false,
        End::Kept(held) => held == Some(Held::Up) || status.limit() == Some(Limit::UpRate),
        _ => true,
    };

    is_held || status.failure().is_some() || !has_newer_values(subject.present.verdict, status)
}

/// Whether the autoscaler or its target was just written, which can be why a scale-up is due.
fn has_changed_within(subject: &Subject<'_>, time: Span) -> bool {
    let objects = subject.workload().into_iter().chain([subject.raw]);
    objects
        .flat_map(|object| items(&object["metadata"]["managedFields"]))
        .filter_map(|entry| subject.age(&entry["time"]))
        .any(|age| age < time)
}

fn missed_heartbeat(subject: &Subject<'_>) -> Option<Finding> {
    let now = subject.case.situation.now;
    let last = Heartbeat::missed(subject.hpa, now.0)?;
    let age = now.since(Instant(last.at_ms));

    if fails_to_write(subject, age) {
        return None;
    }

    let text = format!(
        "{} scales nothing: no controller has reported a sync of this twin for {}.",
        subject.name,
        rounded(age)
    );
    let advice = "Run Flyball's controller in the mode twin, not older than this CLI. Or return the twin to the built-in controller:";
    let twin = subject.itself();
    let mut command = vec!["flyball", "adopt", &twin, "--to", "native"];
    if !subject.namespace().is_empty() {
        command.extend(["-n", subject.namespace()]);
    }

    let next = Next::new(Id::NoController, advice).run(&command);
    let finding = Finding::new(State::Failing, "no controller syncs it", text, next);
    Some(finding.of_cluster(Some(cluster_cause(subject))))
}

/// Whether a controller could not write the status within this time. Such a controller still scales.
fn fails_to_write(subject: &Subject<'_>, time: Span) -> bool {
    let event = subject.event("HorizontalPodAutoscaler", subject.name, |event| {
        let seen = subject.age(&event["lastTimestamp"]);
        event["reason"] == "FailedUpdateStatus" && seen.is_some_and(|seen| seen < time)
    });
    event.is_some()
}

fn missed_change(subject: &Subject<'_>) -> Option<Finding> {
    let (age, since) = never_synced(subject)
        .map(|age| (age, "it was created"))
        .or_else(|| Some((not_observed(subject)?, "its spec was changed")))?;
    let period = subject.case.situation.sync_period();
    if age.0 < period.0.saturating_mul(PERIODS) {
        return None;
    }

    // Newer events are those of a controller that can't write the status.
    let event = subject.event("HorizontalPodAutoscaler", subject.name, |event| {
        let seen = subject.age(&event["lastTimestamp"]);
        seen.is_some_and(|seen| seen < age)
    });
    if event.is_some() {
        return None;
    }

    let text = format!(
        "{} scales nothing: no controller has synced it for {}, since {since}.",
        subject.name,
        rounded(age)
    );
    Some(not_synced(subject, text))
}

fn not_synced(subject: &Subject<'_>, text: String) -> Finding {
    let cause = cluster_cause(subject);
    let finding = Finding::new(
        State::Failing,
        "no controller syncs it",
        text,
        cause.next.clone(),
    );
    finding.of_cluster(Some(cause))
}

fn cluster_cause(subject: &Subject<'_>) -> ClusterCause {
    let (cause, advice) = if subject.is_twin() {
        (
            "There are twins that no controller syncs.",
            "A twin needs Flyball's controller in the mode twin. A controller that runs has a Lease:",
        )
    } else {
        (
            "There are HPAs that no controller syncs.",
            "Start kube-controller-manager with its autoscaler, or Flyball in the mode replace. A controller that runs has a Lease, \
             but so has Flyball in other modes:",
        )
    };
    let next = Next::new(Id::NoController, advice).run(&["kubectl", "get", "leases", "-A"]);
    ClusterCause::new(cause, next)
}

/// The age of an autoscaler that has the status with which the API server has created it. A manifest has no uid, and
/// an output that is cut off lacks `desiredReplicas`, the last field.
fn never_synced(subject: &Subject<'_>) -> Option<Span> {
    let raw = subject.raw;
    let status = &subject.hpa.status;
    let is_whole = !subject.hpa.metadata.uid.is_empty() && raw["status"]["desiredReplicas"] == 0;
    let is_new = status.conditions.is_empty() && status.current_replicas == 0;
    let age = subject.age(&raw["metadata"]["creationTimestamp"]);
    age.filter(|_| is_whole && is_new)
}

/// The age of a spec that is newer than the status. A sync that can't read the scale doesn't update `observedGeneration`.
/// Without a generation, this is only known if a sync would have had to write a status: see `input::edit`.
fn not_observed(subject: &Subject<'_>) -> Option<Span> {
    let observed = subject.hpa.status.observed_generation?;
    if observed >= subject.hpa.metadata.generation || subject.failed("AbleToScale").is_some() {
        return None;
    }
    let writes = items(&subject.raw["metadata"]["managedFields"]);
    let last = writes.max_by_key(|entry| text(&entry["time"]))?;
    // A controller of an older version writes the status without the generation.
    subject
        .age(&last["time"])
        .filter(|_| last["subresource"] != "status")
}
