//! Flagger keeps a Deployment at zero between two rollouts, while a copy of it serves: the primary.

use flyball_manifest::change::owner::ControllingOwner;
use serde_json::Value;

use super::Finding;
use super::subject::{Subject, items, kubectl, text};
use crate::change::Next;
use crate::evidence::writer::Writers;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::count;

const ID: Id = Id::FlaggerAtZero;
const MANAGER: &str = "flagger";

/// The name that Flagger gives to its copy of a workload.
pub fn flagger_primary_name(target: &str) -> String {
    format!("{target}-primary")
}

pub(super) fn at_zero(subject: &Subject<'_>) -> Option<Finding> {
    let target = subject.workload().filter(|_| subject.is_at_zero())?;
    let name = flagger_primary_name(&subject.hpa.spec.scale_target_ref.name);
    let is_of_canary =
        |one: &&Value| ControllingOwner::of(one).is_some_and(|owner| owner.kind == "Canary");

    let Some(primary) = subject.object("Deployment", &name).filter(is_of_canary) else {
        let writers = Writers {
            hpa: subject.raw,
            target,
        };
        let is_stopped = writers.other() == Some(MANAGER) && !is_of_canary(&target);
        return is_stopped.then(|| unconfirmed(subject.name, subject.namespace(), &name));
    };

    let begin = format!(
        "{} is at 0 replicas, where Flagger keeps it between rollouts",
        subject.name
    );
    Some(match primary["status"]["readyReplicas"].as_i64() {
        Some(ready @ 1..) => {
            let text = format!(
                "{begin}. Deployment {name} serves with {}, so explain that one.",
                count(ready, "ready pod")
            );
            Finding::note(Statement::new(ID, text))
        }
        // KEDA may have put it to sleep.
        _ if primary["spec"]["replicas"] == 0 => {
            unconfirmed(subject.name, subject.namespace(), &name)
        }
        _ => {
            let text = format!("{begin}, but Deployment {name} has no ready pod.");
            Finding::new(
                State::Off,
                "its primary has no ready pod",
                text,
                see_primary(subject.namespace(), &name),
            )
        }
    })
}

/// For a ScaledObject that is paused at zero. KEDA then deletes its HPA, so no workload is read.
pub(super) fn paused(scaled: &Value) -> Option<Finding> {
    let metadata = &scaled["metadata"];
    let is_of_flagger = items(&metadata["managedFields"]).any(|entry| entry["manager"] == MANAGER);
    let primary = flagger_primary_name(text(&scaled["spec"]["scaleTargetRef"]["name"]));

    // Flagger also writes the primary's ScaledObject, but never pauses it.
    (is_of_flagger && ControllingOwner::of(scaled).is_none()).then(|| {
        unconfirmed(
            text(&metadata["name"]),
            text(&metadata["namespace"]),
            &primary,
        )
    })
}

fn unconfirmed(name: &str, namespace: &str, primary: &str) -> Finding {
    let text = format!(
        "{name} is at 0 replicas, where Flagger keeps it between rollouts. Whether Deployment \
         {primary} serves is not known."
    );
    Finding::new(
        State::Unknown,
        "at zero by Flagger",
        text,
        see_primary(namespace, primary),
    )
}

fn see_primary(namespace: &str, primary: &str) -> Next {
    let next = Next::new(
        ID,
        "Don't start it: it may have a rejected version. Look at the primary:",
    );
    kubectl(next, namespace, &["get", "deployment", primary])
}
