//! The namespace controller's step: creates the default ServiceAccount, and deletes everything in a
//! namespace that is being deleted (upstream pkg/controller/namespace).

mod status;

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name, uid};
use flyball_api::time::UnixMs;
use serde_json::{Value, json};

use super::object::items;
use super::view::{Kind, ObjectKey, Propagation, Step, View, Write};

/// The finalizer in `spec.finalizers` that keeps a namespace until it is empty.
const KUBERNETES: &str = "kubernetes";

/// The account every namespace has.
pub(crate) const DEFAULT_ACCOUNT: &str = "default";

/// One step of the namespace `key`.
pub(crate) fn step(view: &dyn View, key: &ObjectKey, now_ms: UnixMs) -> Step {
    let Some(stored) = view.get(&Kind::NAMESPACE, "", &key.name) else {
        return Step::default();
    };
    if !is_being_deleted(&stored) {
        return Step {
            writes: account(view, name(&stored)).into_iter().collect(),
            next_due: None,
        };
    }
    if items(&stored, "/spec/finalizers").is_empty() {
        return Step::default();
    }

    let contents = view.contents(name(&stored));
    let is_pod = |object: &Arc<Value>| ObjectKey::of(object).kind == Kind::POD;
    let (pods, others): (Vec<_>, Vec<_>) = contents.into_iter().partition(is_pod);
    // Pods are deleted first, because they use the other objects.
    let first = if pods.is_empty() { &others } else { &pods };
    let deletions = deletions(first);
    if !deletions.is_empty() {
        return Step {
            writes: deletions,
            next_due: None,
        };
    }

    let (problems, next_due) = if pods.is_empty() {
        (status::remaining(view, &others), None)
    } else {
        status::late_pods(&stored, &pods, now_ms)
    };

    let mut updated = Value::clone(&stored);
    status::set_conditions(&mut updated, &problems, now_ms);
    let writes = if updated != *stored {
        // The namespace is processed again after this change.
        vec![Write::UpdateStatus(updated)]
    } else if pods.is_empty() && others.is_empty() {
        vec![Write::Update(finalized(&stored))]
    } else {
        Vec::new()
    };
    Step { writes, next_due }
}

fn deletions(objects: &[Arc<Value>]) -> Vec<Write> {
    let staying = objects.iter().filter(|object| !is_being_deleted(object));
    let deletions = staying.map(|object| Write::Delete {
        key: ObjectKey::of(object),
        uid: uid(object).to_owned(),
        grace_seconds: None,
        propagation: Propagation::Background,
    });
    deletions.collect()
}

/// The namespace without this controller's finalizer.
fn finalized(namespace: &Value) -> Value {
    let mut kept = items(namespace, "/spec/finalizers").to_vec();
    kept.retain(|entry| entry.as_str() != Some(KUBERNETES));
    let mut update = namespace.clone();
    if let Some(spec) = update["spec"].as_object_mut() {
        spec.remove("finalizers");
        if !kept.is_empty() {
            spec.insert("finalizers".to_owned(), json!(kept));
        }
    }
    update
}

/// The write that creates the ServiceAccount `default` if it does not exist (upstream
/// pkg/controller/serviceaccount).
fn account(view: &dyn View, namespace: &str) -> Option<Write> {
    let there = view.get(&Kind::SERVICE_ACCOUNT, namespace, DEFAULT_ACCOUNT);
    there
        .is_none()
        .then(|| Write::Create(default_account(namespace)))
}

/// The ServiceAccount `default` for `namespace`.
pub fn default_account(namespace: &str) -> Value {
    json!({
        "apiVersion": "v1",
        "kind": "ServiceAccount",
        "metadata": {"name": DEFAULT_ACCOUNT, "namespace": namespace},
    })
}

#[cfg(test)]
mod tests {
    use super::super::testing::{World, workload};
    use super::*;

    #[test]
    fn everything_in_a_deleted_namespace_is_deleted_and_then_the_namespace() {
        let mut world = World::new();
        world.create(json!({
            "apiVersion": "v1",
            "kind": "Namespace",
            "metadata": {"name": "default"},
            "spec": {"finalizers": [KUBERNETES]},
        }));
        world.create(workload("ReplicaSet", "web", 2));
        world.settle();
        world.refused = Some((Kind::POD, "the namespace is being terminated"));
        world.delete(&Kind::NAMESPACE, "default", Propagation::Background);
        assert_eq!(
            world.all(&Kind::NAMESPACE).len(),
            1,
            "it waits for what is in it"
        );
        world.settle();
        for kind in [Kind::NAMESPACE, Kind::REPLICA_SET, Kind::POD, Kind::EVENT] {
            assert_eq!(world.all(&kind).len(), 0, "{kind}");
        }
    }
}
