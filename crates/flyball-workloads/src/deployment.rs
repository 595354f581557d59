//! The Deployment controller's step: creates and scales ReplicaSets (upstream
//! pkg/controller/deployment). `spec.rollbackTo` is not supported, as apps/v1 does not have it.

mod proportional;
mod recreate;
mod revision;
mod rolling;
pub mod rollout;
mod sets;
mod status;
#[cfg(test)]
mod tests;

use flyball_api::object::{is_being_deleted, name};
use flyball_api::time::{self, UnixMs};
use serde_json::{Value, json};

use self::rollout::Rollout;
use self::sets::Sets;
use super::claim::{Rule, claim};
use super::event::Reason;
use super::object::{int, is_set, put, text};
use super::replica_set::{Cause, Refusal};
use super::view::{EventRecord, Kind, ObjectKey, Severity, Step, View, Write};

/// Component of the Deployment's events.
const COMPONENT: &str = "deployment-controller";

/// One step of the Deployment `key`.
pub(crate) fn step(view: &dyn View, key: &ObjectKey, now_ms: UnixMs) -> Step {
    let Some(stored) = view.get(&Kind::DEPLOYMENT, &key.namespace, &key.name) else {
        return Step::default();
    };

    let mut deployment = Value::clone(&stored);
    let selector = deployment
        .pointer("/spec/selector")
        .cloned()
        .unwrap_or(Value::Null);
    if selector == json!({}) {
        return refuse_everything(&deployment);
    }

    let claimed = claim(
        view,
        &deployment,
        &Kind::REPLICA_SET,
        &Rule {
            selector: &selector,
            considers: &|_| true,
            fits: &|_| true,
        },
    );
    if !claimed.writes.is_empty() {
        // The Deployment is processed again after adoptions and releases; only then are the
        // ReplicaSets scaled.
        return Step {
            writes: claimed.writes,
            next_due: None,
        };
    }

    let mut sets = Sets::of(&deployment, claimed.objects);
    let path = path_of(&mut deployment, &mut sets, now_ms);
    match path {
        Path::Observe => {}
        Path::Scale => {
            sets.decide(Rollout::scale);
            if is_set(&deployment, "/spec/paused") {
                sets.clean_up();
            }
        }
        Path::Recreate => recreate::roll(&mut sets, &mut deployment, view, now_ms),
        Path::Roll => rolling::roll(&mut sets, &mut deployment, view, now_ms),
    }

    let mut next_due = None;
    let status = match path {
        Path::Observe | Path::Scale => status::calculate(&deployment, &sets, now_ms),
        Path::Recreate | Path::Roll => {
            let status = status::rollout(&deployment, &sets, now_ms);
            next_due = status::progress_check(&deployment, &status);
            status
        }
    };
    put(&mut deployment, &["status"], status);

    let mut writes = sets.into_writes();
    if deployment != *stored {
        writes.push(Write::UpdateStatus(deployment));
    }
    Step { writes, next_due }
}

/// What a step of a Deployment does.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Path {
    /// It is being deleted: only the status is updated.
    Observe,
    /// It is paused, or `spec.replicas` has changed: existing ReplicaSets are scaled.
    Scale,
    /// All old pods are deleted before new ones are created.
    Recreate,
    /// Old and new pods run at the same time, within maxSurge and maxUnavailable.
    Roll,
}

/// Updates the revision annotations and the paused condition, then determines what to do (upstream
/// syncDeployment).
fn path_of(deployment: &mut Value, sets: &mut Sets, now_ms: UnixMs) -> Path {
    if is_being_deleted(deployment) {
        revision::sync(deployment, sets, now_ms);
        return Path::Observe;
    }
    status::note_pause(deployment, now_ms);
    revision::sync(deployment, sets, now_ms);
    if is_set(deployment, "/spec/paused") || sets.rollout().is_resized() {
        Path::Scale
    } else if text(deployment, "/spec/strategy/type") == "Recreate" {
        Path::Recreate
    } else {
        Path::Roll
    }
}

/// The event for a Deployment whose selector matches everything. Nothing else is done with it.
fn refuse_everything(deployment: &Value) -> Step {
    let message =
        "This deployment is selecting all pods. A non-empty selector is required.".to_owned();
    let mut writes = Vec::new();
    let generation = int(deployment, "/metadata/generation").unwrap_or(0);
    if int(deployment, "/status/observedGeneration").unwrap_or(0) < generation {
        let reason = Reason("SelectingAll", message);
        writes.push(Write::Event(EventRecord::about(
            deployment,
            COMPONENT,
            Severity::Warning,
            reason,
        )));

        let mut update = deployment.clone();
        put(
            &mut update,
            &["status", "observedGeneration"],
            json!(generation),
        );
        writes.push(Write::UpdateStatus(update));
    }

    Step {
        writes,
        next_due: None,
    }
}

/// The writes after the store has refused to create a ReplicaSet (upstream getNewReplicaSet).
pub(crate) fn refused(view: &dyn View, key: &ObjectKey, refusal: &Refusal<'_>) -> Vec<Write> {
    let Some(stored) = view.get(&Kind::DEPLOYMENT, &key.namespace, &key.name) else {
        return Vec::new();
    };
    let Write::Create(set) = refusal.write else {
        return Vec::new();
    };
    if refusal.cause == Cause::NamespaceEnds {
        return Vec::new();
    }

    let message = format!(
        "Failed to create new replica set \"{}\": {}",
        name(set),
        refusal.message
    );
    let reason = Reason(status::CREATE_ERROR, message.clone());
    let mut writes = vec![Write::Event(EventRecord::about(
        &stored,
        COMPONENT,
        Severity::Warning,
        reason,
    ))];

    let mut deployment = Value::clone(&stored);
    if status::has_deadline(&deployment) {
        let condition = json!({
            "type": "Progressing",
            "status": "False",
            "reason": status::CREATE_ERROR,
            "message": message,
            "lastUpdateTime": time::print(refusal.now_ms),
            "lastTransitionTime": time::print(refusal.now_ms),
        });
        status::set_condition(&mut deployment, condition);
        if deployment != *stored {
            writes.push(Write::UpdateStatus(deployment));
        }
    }

    writes
}
