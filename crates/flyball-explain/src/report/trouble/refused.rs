//! Pods that the API server refuses to create, mostly because of a ResourceQuota. The autoscaler doesn't notice that.

use flyball_core::time::Span;
use serde_json::Value;

use super::choice::Obstacle;
use super::quota::{self, Raise};
use super::subject::{Subject, condition, quoted, text};
use super::{Finding, more_pods};
use crate::change::{Next, Purpose};
use crate::state::State;
use crate::statement::Id;
use crate::words::count;

/// A workload controller tries again after 1000 s at most, so an older event is about a problem that is over.
const RETRY_MAX: Span = Span::seconds(1020);

pub(super) fn problem(subject: &Subject<'_>) -> Option<Finding> {
    refused_pod(subject).or_else(|| refused_claim(subject))
}

/// The claim of an ephemeral volume is created after its pod, so only that pod's event shows the refusal.
fn refused_claim(subject: &Subject<'_>) -> Option<Finding> {
    let pods = subject.case.situation.pods.iter();
    let pending = pods.filter(|pod| pod.status.phase == "Pending");
    let is_refusal = |event: &Value| {
        event["reason"] == "FailedBinding" && text(&event["message"]).contains("exceeded quota")
    };
    let events: Vec<_> = pending
        .filter_map(|pod| subject.event("Pod", &pod.metadata.name, is_refusal))
        .collect();

    let mut room = quota::room(subject);
    let name = room.add_refusal(text(&events.first()?["message"]))?;
    let text = format!(
        "{} of {} can't start, because the quota {name} allows no more volume claims.",
        count(i64::try_from(events.len()).ok()?, "pod"),
        subject.name
    );

    let advice = format!(
        "Raise {} in the quota, or make the ephemeral volumes smaller.",
        room.allowed()?.resource
    );
    let object = format!("resourcequota/{name}");
    let next = subject.kubectl(Next::new(Id::Quota, advice), &["describe", &object]);
    let short = format!("quota {name} allows no more claims");
    let finding = Finding::new(State::Failing, short, text, next);
    Some(finding.with_obstacle(Obstacle::AddedPodsFail))
}

fn refused_pod(subject: &Subject<'_>) -> Option<Finding> {
    let message = refusal(subject)?;
    let scale = subject.case.situation.scale.as_ref().ok()?;
    let wanted = scale.spec.replicas;
    let pods = scale.status.replicas;

    // Only a rollout creates pods while none is missing.
    let begin = if pods < wanted {
        format!(
            "{} should have {} but has {pods}",
            subject.name,
            count(wanted, "pod")
        )
    } else {
        format!("The rollout of {} can't go on", subject.target())
    };

    let mut room = quota::room(subject);
    let Some(name) = room.add_refusal(text(message)) else {
        let text = format!("{begin}, because new pods are refused{}.", quoted(message));
        let advice = "Change the pod template, or the rule that the message names.";
        let next = Next::new(Id::PodsRefused, advice);
        let next = subject.kubectl(next, &["describe", &subject.target()]);
        let finding = Finding::new(State::Failing, "new pods are refused", text, next);
        return Some(finding.with_obstacle(Obstacle::AddedPodsFail));
    };

    // Throttled pods hide a part of the load, so the autoscaler will want more once the quota allows it.
    let needed = if more_pods::are_most_pods_busy(subject) {
        let maximum = subject.status.max.unwrap_or(wanted);
        wanted.saturating_mul(2).min(maximum).max(wanted)
    } else {
        wanted
    };

    let allowed = room.allowed();
    let lacks_room = allowed
        .as_ref()
        .is_none_or(|it| it.pods < wanted.max(pods.saturating_add(1)));
    let Some(Raise { values, commands }) =
        quota::raise(subject, &room, needed).filter(|_| lacks_room)
    else {
        let text = format!("{begin}, because the quota {name} has refused a pod.");
        let advice = if allowed.is_some_and(|it| it.is_upper_bound) {
            "If the quota has room now, the next attempt can take up to 17 minutes."
        } else {
            "The quota has room now, or once terminating pods are gone. The next attempt can take up to 17 minutes."
        };
        let object = format!("resourcequota/{name}");
        let next = subject.kubectl(Next::new(Id::Quota, advice), &["describe", &object]);
        let short = format!("quota {name} has refused a pod");
        return Some(Finding::new(State::Failing, short, text, next));
    };

    let mut next = commands.for_purpose(Purpose::Unblock).leading_to(wanted);
    next.text = format!(
        "A quota of {values} is enough for {}. They come with the next attempt, which can take up to 17 minutes:",
        quota::pods_with_surge(&room, needed)
    );
    let text = format!("{begin}, because the quota {name} allows no more.");
    let short = format!("quota {name} allows no more pods");
    Some(Finding::new(State::Failing, short, text, next))
}

/// The message of the API server. Deployments and ReplicaSets have it in a condition. StatefulSets only have events, which count
/// while pods are missing.
pub(super) fn refusal<'a>(subject: &Subject<'a>) -> Option<&'a Value> {
    let scale = subject.case.situation.scale.as_ref().ok()?;
    let failure = condition(subject.workload()?, "ReplicaFailure");
    if failure["status"] == "True" && failure["reason"] != "FailedDelete" {
        return Some(&failure["message"]);
    }
    if scale.status.replicas >= scale.spec.replicas {
        return None;
    }

    let target = &subject.hpa.spec.scale_target_ref;
    let event = subject.event(&target.kind, &target.name, |event| {
        let age = subject.age(&event["lastTimestamp"]);
        event["reason"] == "FailedCreate" && age.is_some_and(|age| age < RETRY_MAX)
    });
    Some(&event?["message"])
}
