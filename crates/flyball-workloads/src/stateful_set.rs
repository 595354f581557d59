//! The StatefulSet controller's step (upstream pkg/controller/statefulset). Pods have ordinals;
//! they are created in ascending and deleted in descending order, one at a time unless
//! `podManagementPolicy` is `Parallel`. PersistentVolumeClaims and the alpha update strategy
//! Recreate are not supported.

mod members;
mod revisions;
mod rollout;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name};
use flyball_api::time::UnixMs;
use serde_json::{Map, Value, json};

use self::members::Members;
use self::revisions::Revisions;
use super::claim::{Claim, Rule, claim};
use super::event::Reason;
use super::object::{available_at, count, int, is_ready, items, put, text};
use super::replica_set::{Cause, Refusal, put_count, wanted};
use super::view::{EventRecord, Kind, ObjectKey, Severity, Step, View, Write};

/// Component of the StatefulSet's events.
const COMPONENT: &str = "statefulset-controller";

/// One step of the StatefulSet `key`.
pub(crate) fn step(view: &dyn View, key: &ObjectKey, now_ms: UnixMs) -> Step {
    let Some(set) = view.get(&Kind::STATEFUL_SET, &key.namespace, &key.name) else {
        return Step::default();
    };

    let (pods, history) = claimed(view, &set);
    let claims = [pods.writes, history.writes].concat();
    if !claims.is_empty() {
        return Step {
            writes: claims,
            next_due: None,
        };
    }

    let next_due = next_available(&set, &pods.objects, now_ms);
    let mut writes = Vec::new();
    let revisions = Revisions::of(view, &set, history.objects, &mut writes);
    let mut members = Members::of(&set, &pods.objects, &revisions, now_ms);
    if !is_being_deleted(&set) {
        rollout::roll(&mut members, &revisions);
    }

    let status = status(&set, &pods.objects, &revisions, &members);
    writes.extend(members.into_writes());
    writes.extend(revisions.surplus(&set, &pods.objects));
    writes.extend(changed(&set, status));
    Step { writes, next_due }
}

/// The writes after the store has refused a pod: an event (upstream recordPodEvent), and the
/// remaining writes of the step, which are the status without this pod and the deletion of old
/// revisions.
pub(crate) fn refused(view: &dyn View, key: &ObjectKey, refusal: &Refusal<'_>) -> Vec<Write> {
    let Some(set) = view.get(&Kind::STATEFUL_SET, &key.namespace, &key.name) else {
        return Vec::new();
    };

    let (reason, verb, pod) = match refusal.write {
        Write::Create(pod) if ObjectKey::of(pod).kind == Kind::POD => {
            ("FailedCreate", "Create", name(pod))
        }
        Write::Delete { key, .. } if key.kind == Kind::POD => {
            ("FailedDelete", "Delete", key.name.as_str())
        }
        _ => return Vec::new(),
    };

    let mut writes = Vec::new();
    if refusal.cause != Cause::Exists {
        let message = format!(
            "{verb} Pod {pod} in StatefulSet {} failed error: {}",
            name(&set),
            refusal.message
        );
        let reason = Reason(reason, message);
        let event = EventRecord::about(&set, COMPONENT, Severity::Warning, reason);
        writes.push(Write::Event(event));
    }

    let (pods, history) = claimed(view, &set);
    let revisions = Revisions::of(view, &set, history.objects, &mut Vec::new());
    let members = Members::of(&set, &pods.objects, &revisions, refusal.now_ms);
    let status = status(&set, &pods.objects, &revisions, &members);
    writes.extend(changed(&set, status));
    writes.extend(revisions.surplus(&set, &pods.objects));
    writes
}

/// The write of the status, if it has changed.
fn changed(set: &Value, status: Value) -> Option<Write> {
    if set.pointer("/status") == Some(&status) {
        return None;
    }
    let mut update = set.clone();
    put(&mut update, &["status"], status);
    Some(Write::UpdateStatus(update))
}

/// The pods and revisions of a StatefulSet.
fn claimed(view: &dyn View, set: &Value) -> (Claim, Claim) {
    let selector = set
        .pointer("/spec/selector")
        .cloned()
        .unwrap_or(Value::Null);
    let is_member = |pod: &Value| {
        members::parent_and_ordinal(pod).is_some_and(|(parent, _)| parent == name(set))
    };
    let rule = |fits| Rule {
        selector: &selector,
        considers: &|_| true,
        fits,
    };
    (
        claim(view, set, &Kind::POD, &rule(&is_member)),
        claim(view, set, &Kind::CONTROLLER_REVISION, &rule(&|_| true)),
    )
}

/// Upstream updateStatus, computeReplicaStatus and completeUpdate.
fn status(set: &Value, pods: &[Arc<Value>], revisions: &Revisions, members: &Members<'_>) -> Value {
    let created = || {
        pods.iter()
            .filter(|pod| members::parent_and_ordinal(pod).is_some())
    };
    let of = |revision: &str| {
        created()
            .filter(|pod| !is_being_deleted(pod) && members::revision_of(pod) == revision)
            .count()
    };

    let replicas = created().count();
    let ready = created()
        .filter(|pod| members::is_running_and_ready(pod))
        .count();
    let available = created()
        .filter(|pod| members::is_running_and_ready(pod) && members.is_available(pod))
        .count();
    let updated = of(&revisions.update);

    // Once all pods are updated and ready, the update revision becomes the current one.
    let mut current = of(&revisions.current).saturating_sub(members.updating());
    let mut current_revision = &revisions.current;
    let wanted = usize::try_from(wanted(set)).unwrap_or(0);
    if [updated, ready, replicas]
        .iter()
        .all(|number| *number == wanted)
    {
        current = updated;
        current_revision = &revisions.update;
    }

    let mut status = Map::new();
    put_count(
        &mut status,
        "observedGeneration",
        count(set, "/metadata/generation") as usize,
    );
    status.insert("replicas".to_owned(), json!(replicas));
    put_count(&mut status, "readyReplicas", ready);
    put_count(&mut status, "currentReplicas", current);
    put_count(&mut status, "updatedReplicas", updated);
    status.insert("currentRevision".to_owned(), json!(current_revision));
    status.insert("updateRevision".to_owned(), json!(revisions.update));
    status.insert("collisionCount".to_owned(), json!(revisions.collisions));
    status.insert("availableReplicas".to_owned(), json!(available));

    let conditions = items(set, "/status/conditions");
    if !conditions.is_empty() {
        status.insert("conditions".to_owned(), json!(conditions));
    }

    Value::Object(status)
}

/// The next time at which a ready pod becomes available.
fn next_available(set: &Value, pods: &[Arc<Value>], now_ms: UnixMs) -> Option<UnixMs> {
    let min_ready = int(set, "/spec/minReadySeconds").unwrap_or(0);
    let ready = pods.iter().filter(|pod| is_ready(pod));
    ready
        .filter_map(|pod| available_at(pod, min_ready))
        .filter(|at| *at > now_ms)
        .min()
}

/// True for `podManagementPolicy: Parallel`.
fn is_parallel(set: &Value) -> bool {
    text(set, "/spec/podManagementPolicy") == "Parallel"
}
