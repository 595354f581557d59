//! Determines which controllers have to process which objects after an object has changed.

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, namespace, uid};
use flyball_api::time::UnixMs;
use serde_json::Value;

use super::load::pods_of;
use super::object::{annotation, controller_of, owners, text};
use super::odd::ODD_PODS;
use super::pod_life::number::{number_of, siblings};
use super::replica_set::{self, REPLICA_SET, Refusal};
use super::replication_controller::REPLICATION_CONTROLLER;
use super::selector::{of_labels, selects};
use super::view::{Change, Kind, ObjectKey, Step, View, Write};
use super::{deployment, garbage, namespace as namespaces, pod_life, resource_quota, stateful_set};

/// A controller. Tasks that are due at the same time run in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Controller {
    /// Simulates the life of a pod from Pending to Ready, and its end.
    PodLife,
    /// Creates and deletes the pods of a ReplicaSet.
    ReplicaSet,
    /// Creates and deletes the pods of a ReplicationController.
    ReplicationController,
    /// Creates and deletes the pods of a StatefulSet.
    StatefulSet,
    /// Creates and scales the ReplicaSets of a Deployment.
    Deployment,
    /// Deletes objects whose owners were deleted.
    Garbage,
    /// Creates the default ServiceAccount of namespaces, and deletes the content of deleted ones.
    Namespace,
    /// Counts what a ResourceQuota limits.
    ResourceQuota,
}

/// One object that a controller has to process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Task {
    /// Who.
    pub controller: Controller,
    /// At what.
    pub key: ObjectKey,
}

/// Runs the task's step.
pub fn step(view: &dyn View, task: &Task, now_ms: UnixMs) -> Step {
    match task.controller {
        Controller::PodLife => pod_life::step(view, &task.key, now_ms),
        Controller::ReplicaSet => replica_set::step(view, &task.key, now_ms, &REPLICA_SET),
        Controller::ReplicationController => {
            replica_set::step(view, &task.key, now_ms, &REPLICATION_CONTROLLER)
        }
        Controller::StatefulSet => stateful_set::step(view, &task.key, now_ms),
        Controller::Deployment => deployment::step(view, &task.key, now_ms),
        Controller::Garbage => garbage::step(view, &task.key),
        Controller::Namespace => namespaces::step(view, &task.key, now_ms),
        Controller::ResourceQuota => resource_quota::step(view, &task.key, now_ms),
    }
}

/// The events and conditions to write if the store refuses a write of the task, except for
/// conflicts and deleted objects. If the store refuses these, too, they are dropped.
pub fn refused(view: &dyn View, task: &Task, refusal: &Refusal<'_>) -> Vec<Write> {
    match task.controller {
        Controller::ReplicaSet => replica_set::refused(view, &task.key, refusal, &REPLICA_SET),
        Controller::ReplicationController => {
            replica_set::refused(view, &task.key, refusal, &REPLICATION_CONTROLLER)
        }
        Controller::StatefulSet => stateful_set::refused(view, &task.key, refusal),
        Controller::Deployment => deployment::refused(view, &task.key, refusal),
        Controller::PodLife
        | Controller::Garbage
        | Controller::Namespace
        | Controller::ResourceQuota => Vec::new(),
    }
}

/// The tasks that are due after a change, each once, in the order of [`Controller`].
pub(crate) fn react(view: &dyn View, change: &Change) -> Vec<Task> {
    let mut tasks = Vec::new();
    for object in [&change.old, &change.new].into_iter().flatten() {
        tasks.extend(task_for(ObjectKey::of(object)));
        wake_controllers(view, object, &mut tasks);
        if is_default_account(object) {
            let key = ObjectKey::new(Kind::NAMESPACE, "", namespace(object));
            let controller = Controller::Namespace;
            tasks.push(Task { controller, key });
        }
    }
    wake_recreating(view, change, &mut tasks);
    wake_waiting(view, change, &mut tasks);
    wake_odd(view, change, &mut tasks);
    wake_garbage(view, change, &mut tasks);
    wake_namespace(view, change, &mut tasks);
    wake_quotas(view, change, &mut tasks);
    tasks.sort();
    tasks.dedup();
    tasks
}

/// True for the ServiceAccount `default`, which is created again if it is deleted.
fn is_default_account(object: &Value) -> bool {
    let key = ObjectKey::of(object);
    key.kind == Kind::SERVICE_ACCOUNT && key.name == namespaces::DEFAULT_ACCOUNT
}

fn controller_for(kind: &Kind) -> Option<Controller> {
    let table = [
        (Kind::POD, Controller::PodLife),
        (Kind::REPLICA_SET, Controller::ReplicaSet),
        (
            Kind::REPLICATION_CONTROLLER,
            Controller::ReplicationController,
        ),
        (Kind::STATEFUL_SET, Controller::StatefulSet),
        (Kind::DEPLOYMENT, Controller::Deployment),
        (Kind::NAMESPACE, Controller::Namespace),
    ];
    table
        .into_iter()
        .find(|(known, _)| known == kind)
        .map(|(_, controller)| controller)
}

/// Adds tasks for the controller of an object. If it has none, adds tasks for those that may adopt
/// it.
fn wake_controllers(view: &dyn View, object: &Arc<Value>, tasks: &mut Vec<Task>) {
    if ![Kind::POD, Kind::REPLICA_SET].contains(&ObjectKey::of(object).kind) {
        return;
    }
    match controller_of(object) {
        Some(owner) => tasks.extend(task_for(owner.key)),
        None => wake_adopters(view, object, tasks),
    }
}

/// A Deployment with the strategy Recreate waits until its old pods are deleted, so it is processed
/// after each deletion of a pod. All other changes of pods reach it through its ReplicaSets.
/// Upstream: deployment_controller.go `deletePod`.
fn wake_recreating(view: &dyn View, change: &Change, tasks: &mut Vec<Task>) {
    let (Some(pod), None) = (&change.old, &change.new) else {
        return;
    };
    if ObjectKey::of(pod).kind != Kind::POD {
        return;
    }
    let set = controller_of(pod)
        .and_then(|owner| view.get(&owner.key.kind, &owner.key.namespace, &owner.key.name));
    if let Some(owner) = set.and_then(|set| controller_of(&set)) {
        tasks.extend(task_for(owner.key));
    }
}

/// If a pod with a number is deleted, a pod that waits for a node may take its place.
fn wake_waiting(view: &dyn View, change: &Change, tasks: &mut Vec<Task>) {
    let (Some(pod), None) = (&change.old, &change.new) else {
        return;
    };
    if ObjectKey::of(pod).kind != Kind::POD || number_of(pod).is_none() {
        return;
    }
    let siblings = siblings(view, pod).into_iter();
    let waiting = siblings.filter(|other| text(other, "/spec/nodeName").is_empty());
    tasks.extend(waiting.filter_map(|other| task_for(ObjectKey::of(&other))));
}

/// If the annotation on the odd pods of a workload changes, its pods may have to become unready.
fn wake_odd(view: &dyn View, change: &Change, tasks: &mut Vec<Task>) {
    let (Some(old), Some(new)) = (&change.old, &change.new) else {
        return;
    };
    if annotation(old, ODD_PODS) != annotation(new, ODD_PODS) {
        let pods = pods_of(view, new);
        tasks.extend(pods.iter().filter_map(|pod| task_for(ObjectKey::of(pod))));
    }
}

fn task_for(key: ObjectKey) -> Option<Task> {
    controller_for(&key.kind).map(|controller| Task { controller, key })
}

fn wake_adopters(view: &dyn View, object: &Arc<Value>, tasks: &mut Vec<Task>) {
    let adopters: &[Kind] = if ObjectKey::of(object).kind == Kind::POD {
        &[
            Kind::REPLICA_SET,
            Kind::REPLICATION_CONTROLLER,
            Kind::STATEFUL_SET,
        ]
    } else {
        &[Kind::DEPLOYMENT]
    };
    for kind in adopters {
        for workload in view.list(kind, Some(namespace(object))) {
            let selector = workload.pointer("/spec/selector");
            let selector = match selector {
                Some(labels) if *kind == Kind::REPLICATION_CONTROLLER => of_labels(Some(labels)),
                other => other.cloned().unwrap_or(Value::Null),
            };
            if selects(&selector, object) {
                tasks.extend(task_for(ObjectKey::of(&workload)));
            }
        }
    }
}

/// Adds tasks for the garbage collector: for objects with new owners, deleted objects, dependents
/// of deleted objects, and owners that wait for dependents.
fn wake_garbage(view: &dyn View, change: &Change, tasks: &mut Vec<Task>) {
    let mut wake = |key| {
        tasks.push(Task {
            controller: Controller::Garbage,
            key,
        });
    };
    let dependents_of = |object: &Value| {
        view.dependents(uid(object))
            .into_iter()
            .map(|found| ObjectKey::of(&found))
    };

    match (&change.old, &change.new) {
        (Some(old), None) => {
            dependents_of(old).for_each(&mut wake);
            garbage::owner_keys(old).into_iter().for_each(&mut wake);
        }
        (old, Some(new)) => {
            let has_same_owners = old.as_ref().is_some_and(|old| owners(old) == owners(new));
            if !has_same_owners && garbage::lacks_owner(view, new) {
                wake(ObjectKey::of(new));
            }
            if let Some(old) = old.as_ref().filter(|_| !has_same_owners) {
                garbage::owner_keys(old).into_iter().for_each(&mut wake);
            }

            if garbage::begins_to_wait(old.as_deref(), new) {
                wake(ObjectKey::of(new));
                if garbage::has_finalizer(new, garbage::FOREGROUND) {
                    dependents_of(new).for_each(&mut wake);
                }
            }
        }
        (None, None) => {}
    }
}

/// A namespace that is being deleted is processed again after each change of an object in it.
fn wake_namespace(view: &dyn View, change: &Change, tasks: &mut Vec<Task>) {
    for object in [&change.old, &change.new].into_iter().flatten() {
        let place = namespace(object);
        if !place.is_empty()
            && view
                .get(&Kind::NAMESPACE, "", place)
                .is_some_and(|found| is_being_deleted(&found))
        {
            let key = ObjectKey::new(Kind::NAMESPACE, "", place);
            tasks.push(Task {
                controller: Controller::Namespace,
                key,
            });
        }
    }
}

/// Adds tasks for new and changed quotas, and for those of a deleted object's namespace. New
/// objects are already counted on admission; counting them again here would lose objects that are
/// being created at the same time.
fn wake_quotas(view: &dyn View, change: &Change, tasks: &mut Vec<Task>) {
    let quotas = match (&change.old, &change.new) {
        (Some(old), None) if !namespace(old).is_empty() => {
            view.list(&Kind::RESOURCE_QUOTA, Some(namespace(old)))
        }
        (old, Some(new)) if ObjectKey::of(new).kind == Kind::RESOURCE_QUOTA => {
            let is_same = |old: &Arc<Value>| old["spec"] == new["spec"];
            let changed = (!old.as_ref().is_some_and(is_same)).then_some(new);
            changed.into_iter().cloned().collect()
        }
        _ => Vec::new(),
    };
    tasks.extend(quotas.iter().map(|quota| Task {
        controller: Controller::ResourceQuota,
        key: ObjectKey::of(quota),
    }));
}

#[cfg(test)]
mod tests {
    use flyball_api::object::name;
    use serde_json::json;

    use super::super::testing::{World, workload};
    use super::*;

    type Side<'a> = Option<&'a Arc<Value>>;

    fn woken(world: &World, old: Side<'_>, new: Side<'_>) -> Vec<String> {
        let change = Change {
            old: old.cloned(),
            new: new.cloned(),
        };
        let tasks = react(world, &change).into_iter();
        tasks
            .map(|task| format!("{:?} {}", task.controller, task.key.kind.kind))
            .collect()
    }

    #[test]
    fn a_change_causes_tasks_for_the_controllers_that_it_concerns() {
        let mut world = World::new();
        world.create(workload("Deployment", "web", 1));
        world.settle();
        let pod = world.all(&Kind::POD).remove(0);
        let set = world.all(&Kind::REPLICA_SET).remove(0);
        let deployment = world.object(&Kind::DEPLOYMENT, "web");
        let mut orphan = Value::clone(&pod);
        orphan["metadata"]["ownerReferences"] = json!([]);
        orphan["metadata"]["name"] = json!("orphan");
        let mut stray = Value::clone(&pod);
        stray["metadata"]["ownerReferences"][0]["name"] = json!("gone");
        let mut doomed = Value::clone(&deployment);
        doomed["metadata"]["deletionTimestamp"] = json!("2026-01-01T00:00:00Z");
        doomed["metadata"]["finalizers"] = json!([garbage::FOREGROUND]);
        let orphan = Arc::new(orphan);
        let stray = Arc::new(stray);
        let doomed = Arc::new(doomed);
        let above = [
            "PodLife Pod",
            "ReplicaSet ReplicaSet",
            "Deployment Deployment",
        ];
        let rows: [(&str, Side<'_>, Side<'_>, Vec<&str>); 7] = [
            ("a pod changes", Some(&pod), Some(&pod), above[..2].to_vec()),
            ("a pod comes", None, Some(&pod), above[..2].to_vec()),
            (
                "a pod of a set that is gone comes",
                None,
                Some(&stray),
                vec!["PodLife Pod", "ReplicaSet ReplicaSet", "Garbage Pod"],
            ),
            (
                "a pod goes",
                Some(&pod),
                None,
                [&above[..], &["Garbage ReplicaSet"]].concat(),
            ),
            (
                "an orphan comes",
                None,
                Some(&orphan),
                vec!["PodLife Pod", "ReplicaSet ReplicaSet"],
            ),
            (
                "a set goes",
                Some(&set),
                None,
                vec![above[1], above[2], "Garbage Pod", "Garbage Deployment"],
            ),
            (
                "a deployment waits for its sets",
                Some(&deployment),
                Some(&doomed),
                vec![above[2], "Garbage Deployment", "Garbage ReplicaSet"],
            ),
        ];
        for (row, old, new, mut expected) in rows {
            let mut tasks = woken(&world, old, new);
            tasks.sort();
            expected.sort_unstable();
            assert_eq!(tasks, expected, "{row}: {}", name(&pod));
        }
    }
}
