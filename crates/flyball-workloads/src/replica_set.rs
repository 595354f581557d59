//! The step of ReplicaSets and ReplicationControllers: creates or deletes pods until there are
//! `spec.replicas` (upstream pkg/controller/replicaset). Slow start and expectations are left out;
//! they are only needed if the view can be outdated.

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name, namespace, uid};
use flyball_api::time::{self, UnixMs};
use serde_json::{Map, Value, json};

use super::claim::{Claim, Rule, claim};
use super::event::Reason;
use super::object::{
    available_at, condition, controller_of, count, int, is_active, is_controlled_by, is_ready,
    items, put, text,
};
use super::pod_template::{pod_of, prefix, template_of};
use super::ranking::by_deletion_preference;
use super::selector::{matches_labels, of_labels, selects};
use super::suffix::generated_name;
use super::view::{EventRecord, Kind, ObjectKey, Propagation, Severity, Step, View, Write};

/// The maximum number of pods that one step creates or deletes (upstream BurstReplicas); the next
/// step continues.
const BURST: usize = 500;

/// The differences between ReplicaSets and ReplicationControllers.
pub(crate) struct Flavour {
    /// The kind that is stepped.
    pub kind: Kind,
    /// Component of its events.
    pub component: &'static str,
    /// True if the status has the number of terminating pods (upstream
    /// EnableStatusTerminatingReplicas).
    pub counts_terminating: bool,
}

/// apps/ReplicaSet.
pub(crate) const REPLICA_SET: Flavour = Flavour {
    kind: Kind::REPLICA_SET,
    component: "replicaset-controller",
    counts_terminating: true,
};

/// One step of a ReplicaSet or ReplicationController.
pub(crate) fn step(view: &dyn View, key: &ObjectKey, now_ms: UnixMs, flavour: &Flavour) -> Step {
    let Some(set) = view.get(&flavour.kind, &key.namespace, &key.name) else {
        return Step::default();
    };
    let claimed = claimed(view, &set, flavour);
    let mut writes = claimed.writes;
    let pods = claimed.objects;
    if !is_being_deleted(&set) {
        writes.extend(manage(view, &set, &pods, now_ms, flavour));
    }
    let status = status(view, &set, &pods, now_ms, flavour);
    if status != set.pointer("/status").cloned().unwrap_or_else(|| json!({})) {
        let mut update = Value::clone(&set);
        put(&mut update, &["status"], status);
        writes.push(Write::UpdateStatus(update));
    }
    Step {
        writes,
        next_due: next_available(&set, &pods, now_ms),
    }
}

fn claimed(view: &dyn View, set: &Value, flavour: &Flavour) -> Claim {
    let rule = Rule {
        selector: &selector_of(set, flavour),
        considers: &is_active,
        fits: &|_| true,
    };
    claim(view, set, &Kind::POD, &rule)
}

/// The writes after the store has refused a pod: an event, and the condition ReplicaFailure in the
/// status (upstream RealPodControl, calculateStatus).
pub(crate) fn refused(
    view: &dyn View,
    key: &ObjectKey,
    refusal: &Refusal<'_>,
    flavour: &Flavour,
) -> Vec<Write> {
    let Some(set) = view.get(&flavour.kind, &key.namespace, &key.name) else {
        return Vec::new();
    };

    let (reason, text, message) = match refusal.write {
        Write::Create(pod) => {
            // Upstream only sends a prefix of the name, so the message has no full name.
            let message = refusal.message.replace(name(pod), &prefix(&set));
            (
                "FailedCreate",
                format!("Error creating: {message}"),
                message,
            )
        }
        Write::Delete { .. } => (
            "FailedDelete",
            format!("Error deleting: {}", refusal.message),
            refusal.message.to_owned(),
        ),
        Write::Update(_) | Write::UpdateStatus(_) | Write::Event(_) => return Vec::new(),
    };

    let pods = claimed(view, &set, flavour).objects;
    let mut writes = Vec::new();
    let mut update = Value::clone(&set);
    let status = status(view, &set, &pods, refusal.now_ms, flavour);
    put(&mut update, &["status"], status);

    if refusal.cause != Cause::NamespaceEnds {
        let reason_and_text = Reason(reason, text);
        let event = EventRecord::about(&set, flavour.component, Severity::Warning, reason_and_text);
        writes.push(Write::Event(event));

        let known = condition(&set, FAILURE).cloned();
        let failure = known.unwrap_or_else(|| {
            json!({
                "type": FAILURE,
                "status": "True",
                "lastTransitionTime": time::print(refusal.now_ms),
                "reason": reason,
                "message": message,
            })
        });
        let mut conditions = items(&update, "/status/conditions").to_vec();
        conditions.push(failure);
        put(&mut update, &["status", "conditions"], json!(conditions));
    }

    if update != *set {
        writes.push(Write::UpdateStatus(update));
    }
    writes
}

/// A write that the store has refused.
pub struct Refusal<'a> {
    /// The write.
    pub write: &'a Write,
    /// The store's message.
    pub message: &'a str,
    /// The kind of refusal.
    pub cause: Cause,
    /// When.
    pub now_ms: UnixMs,
}

/// The reason for which the store refused a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The namespace is being deleted. No more objects can be created in it, and nothing has to be
    /// reported.
    NamespaceEnds,
    /// An object with this name exists.
    Exists,
    /// Anything else.
    Other,
}

const FAILURE: &str = "ReplicaFailure";

/// `spec.replicas`; the default of the API is 1.
pub(crate) fn wanted(set: &Value) -> i64 {
    int(set, "/spec/replicas").unwrap_or(1)
}

fn selector_of(set: &Value, flavour: &Flavour) -> Value {
    let selector = set.pointer("/spec/selector");
    if flavour.kind == Kind::REPLICATION_CONTROLLER {
        of_labels(selector)
    } else {
        selector.cloned().unwrap_or(Value::Null)
    }
}

fn manage(
    view: &dyn View,
    set: &Value,
    pods: &[Arc<Value>],
    now_ms: UnixMs,
    flavour: &Flavour,
) -> Vec<Write> {
    let wanted = usize::try_from(wanted(set)).unwrap_or(0);
    let missing = wanted.saturating_sub(pods.len());
    let surplus = pods.len().saturating_sub(wanted);
    if missing > 0 {
        let at = Instant {
            now_ms,
            pods: pods.len(),
            flavour,
        };
        return create(view, set, missing.min(BURST), &at);
    }
    if surplus > 0 {
        return delete(view, set, pods, surplus.min(BURST), flavour);
    }
    Vec::new()
}

/// Makes the names of pods unique for each step of an owner.
struct Instant<'a> {
    now_ms: UnixMs,
    pods: usize,
    flavour: &'a Flavour,
}

fn create(view: &dyn View, set: &Value, missing: usize, at: &Instant<'_>) -> Vec<Write> {
    let template = template_of(set);
    let mut made: Vec<String> = Vec::with_capacity(missing);
    let mut writes = Vec::with_capacity(missing * 2);
    for number in 0..missing {
        let seed = format!("{}/{}/{}/{number}", uid(set), at.now_ms, at.pods);
        let taken = |candidate: &str| {
            made.iter().any(|known| known == candidate)
                || view.get(&Kind::POD, namespace(set), candidate).is_some()
        };
        let pod_name = generated_name(&prefix(set), &seed, taken);
        writes.push(Write::Create(pod_of(&template, set, &pod_name)));
        let reason = Reason("SuccessfulCreate", format!("Created pod: {pod_name}"));
        writes.push(Write::Event(EventRecord::about(
            set,
            at.flavour.component,
            Severity::Normal,
            reason,
        )));
        made.push(pod_name);
    }
    writes
}

fn delete(
    view: &dyn View,
    set: &Value,
    pods: &[Arc<Value>],
    surplus: usize,
    flavour: &Flavour,
) -> Vec<Write> {
    let mut ranked = pods.to_vec();
    by_deletion_preference(&mut ranked, &related(view, set, flavour));

    let mut writes = Vec::with_capacity(surplus * 2);
    for pod in ranked.iter().take(surplus) {
        writes.push(Write::Delete {
            key: ObjectKey::new(Kind::POD, namespace(pod), name(pod)),
            uid: uid(pod).to_owned(),
            grace_seconds: None,
            propagation: Propagation::Background,
        });

        let reason = Reason("SuccessfulDelete", format!("Deleted pod: {}", name(pod)));
        writes.push(Write::Event(EventRecord::about(
            set,
            flavour.component,
            Severity::Normal,
            reason,
        )));
    }
    writes
}

/// The pods of all sets with the same controller, found by their owner references (upstream
/// getIndirectlyRelatedPods). The result is empty for a set without a controller, even if it has
/// pods.
fn related(view: &dyn View, set: &Value, flavour: &Flavour) -> Vec<Arc<Value>> {
    let Some(owner) = controller_of(set) else {
        return Vec::new();
    };
    let siblings = view.owned_by(&flavour.kind, namespace(set), &owner.uid);
    siblings
        .iter()
        .flat_map(|sibling| view.owned_by(&Kind::POD, namespace(set), uid(sibling)))
        .collect()
}

/// Upstream calculateStatus. The status is only written if none of the step's pods was refused, so
/// the condition ReplicaFailure is removed.
fn status(
    view: &dyn View,
    set: &Value,
    pods: &[Arc<Value>],
    now_ms: UnixMs,
    flavour: &Flavour,
) -> Value {
    let labels = of_labels(set.pointer("/spec/template/metadata/labels"));
    let min_ready = count(set, "/spec/minReadySeconds");
    let number = |test: &dyn Fn(&Value) -> bool| pods.iter().filter(|pod| test(pod)).count();
    let is_labelled = |pod: &Value| {
        matches_labels(
            &labels,
            pod.pointer("/metadata/labels").and_then(Value::as_object),
        )
    };
    let is_available = |pod: &Value| available_at(pod, min_ready).is_some_and(|at| at <= now_ms);

    let mut status = Map::new();
    status.insert("replicas".to_owned(), json!(pods.len()));
    put_count(&mut status, "fullyLabeledReplicas", number(&is_labelled));
    put_count(&mut status, "readyReplicas", number(&is_ready));
    put_count(&mut status, "availableReplicas", number(&is_available));
    if flavour.counts_terminating {
        status.insert(
            "terminatingReplicas".to_owned(),
            json!(terminating(view, set, flavour)),
        );
    }
    put_count(
        &mut status,
        "observedGeneration",
        count(set, "/metadata/generation") as usize,
    );

    let conditions: Vec<&Value> = items(set, "/status/conditions")
        .iter()
        .filter(|entry| text(entry, "/type") != FAILURE)
        .collect();
    if !conditions.is_empty() {
        status.insert("conditions".to_owned(), json!(conditions));
    }

    Value::Object(status)
}

/// Sets a counter unless it is 0, like omitempty in Go.
pub(crate) fn put_count(status: &mut Map<String, Value>, field: &str, number: usize) {
    if number > 0 {
        status.insert(field.to_owned(), json!(number));
    }
}

/// The set's pods that are being deleted and have not ended. Pods that no longer match the selector
/// do not count.
fn terminating(view: &dyn View, set: &Value, flavour: &Flavour) -> usize {
    let selector = selector_of(set, flavour);
    let owned = view.owned_by(&Kind::POD, namespace(set), uid(set));
    let is_leaving = |pod: &&Arc<Value>| {
        is_being_deleted(pod)
            && !matches!(text(pod, "/status/phase"), "Succeeded" | "Failed")
            && is_controlled_by(pod, set)
            && selects(&selector, pod)
    };
    owned.iter().filter(is_leaving).count()
}

/// The next time at which a ready pod of the set becomes available.
fn next_available(set: &Value, pods: &[Arc<Value>], now_ms: UnixMs) -> Option<UnixMs> {
    let min_ready = count(set, "/spec/minReadySeconds");
    pods.iter()
        .filter_map(|pod| available_at(pod, min_ready))
        .filter(|at| *at > now_ms)
        .min()
}

#[cfg(test)]
mod tests {
    use flyball_api::object::label;

    use super::super::testing::{World, workload};
    use super::*;

    fn world(kind: &str, replicas: i64) -> World {
        let mut world = World::new();
        world.create(workload(kind, "web", replicas));
        world.settle();
        world
    }

    #[test]
    fn a_set_creates_its_pods_with_an_event_for_each_and_counts_them() {
        for (kind, kind_name, terminating) in [
            (Kind::REPLICA_SET, "ReplicaSet", Some(0)),
            (Kind::REPLICATION_CONTROLLER, "ReplicationController", None),
        ] {
            let world = world(kind_name, 2);
            let set = world.object(&kind, "web");
            let expected = json!({"replicas": 2, "fullyLabeledReplicas": 2, "readyReplicas": 2, "availableReplicas": 2, "observedGeneration": 1});
            let mut expected = expected;
            if let Some(terminating) = terminating {
                expected["terminatingReplicas"] = json!(terminating);
            }
            assert_eq!(set["status"], expected);
            let pods = world.all(&Kind::POD);
            let mut events = world.events();
            events.sort();
            let expected: Vec<String> = pods
                .iter()
                .map(|pod| format!("SuccessfulCreate Created pod: {}", name(pod)))
                .collect();
            assert_eq!(events, expected);
            assert!(
                pods.iter()
                    .all(|pod| is_ready(pod) && name(pod).len() == "web-".len() + 5)
            );
        }
    }

    #[test]
    fn the_newest_pods_are_deleted_first_on_a_scale_down() {
        let mut world = world("ReplicaSet", 2);
        let first: Vec<String> = world
            .log
            .iter()
            .filter(|line| line.starts_with('+'))
            .cloned()
            .collect();
        world.change(&Kind::REPLICA_SET, "web", |set| {
            set["spec"]["replicas"] = json!(4);
        });
        world.settle();
        world.change(&Kind::REPLICA_SET, "web", |set| {
            set["spec"]["replicas"] = json!(2);
        });
        world.settle();
        let left: Vec<String> = world
            .all(&Kind::POD)
            .iter()
            .map(|pod| format!("+{}", name(pod)))
            .collect();
        let mut first = first;
        first.sort();
        assert_eq!(left, first);
    }

    #[test]
    fn a_pod_that_loses_its_label_is_released_and_replaced_and_adopted_when_it_returns() {
        let mut world = world("ReplicaSet", 1);
        let pod = name(&world.all(&Kind::POD)[0]).to_owned();
        world.change(&Kind::POD, &pod, |pod| {
            pod["metadata"]["labels"]["app"] = json!("other");
        });
        world.settle();
        assert_eq!(world.all(&Kind::POD).len(), 2);
        assert_eq!(controller_of(&world.object(&Kind::POD, &pod)), None);
        world.change(&Kind::POD, &pod, |pod| {
            pod["metadata"]["labels"]["app"] = json!("web");
        });
        world.settle();
        let pods = world.all(&Kind::POD);
        assert_eq!(pods.len(), 1);
        assert!(controller_of(&pods[0]).is_some() && label(&pods[0], "app") == Some("web"));
    }

    #[test]
    fn a_refused_pod_is_reported_in_an_event_and_in_a_condition_until_one_is_created() {
        let mut world = World::new();
        world.refused = Some((Kind::POD, "pods \"x\" is forbidden"));
        world.create(workload("ReplicaSet", "web", 1));
        world.run_for(3_000);
        let set = world.object(&Kind::REPLICA_SET, "web");
        let failure = condition(&set, "ReplicaFailure").unwrap();
        assert_eq!(
            (text(failure, "/reason"), text(failure, "/message")),
            ("FailedCreate", "pods \"x\" is forbidden")
        );
        assert_eq!(
            world.events(),
            ["FailedCreate Error creating: pods \"x\" is forbidden"]
        );
        world.refused = None;
        world.settle();
        let set = world.object(&Kind::REPLICA_SET, "web");
        assert_eq!(
            (
                condition(&set, "ReplicaFailure"),
                &set["status"]["readyReplicas"]
            ),
            (None, &json!(1))
        );
    }

    #[test]
    fn a_pod_is_only_available_after_min_ready_seconds() {
        let mut world = World::new();
        let mut set = workload("ReplicaSet", "web", 1);
        set["spec"]["minReadySeconds"] = json!(10);
        world.create(set);
        world.run_for(11_999);
        assert_eq!(
            world.object(&Kind::REPLICA_SET, "web")["status"]["availableReplicas"],
            Value::Null
        );
        world.run_for(1);
        assert_eq!(
            world.object(&Kind::REPLICA_SET, "web")["status"]["availableReplicas"],
            json!(1)
        );
    }
}
