//! The ReplicaSets of a Deployment during one step: copies that are changed in memory and written
//! once at the end.

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name, namespace, uid};
use serde_json::{Value, json};

use super::super::event::Reason;
use super::super::object::{annotate, annotation, by_creation, count, int, put};
use super::super::pod_template::{same_template, template_of};
use super::super::replica_set::wanted;
use super::super::view::{EventRecord, Kind, ObjectKey, Propagation, Severity, Write};
use super::COMPONENT;
use super::revision::revision_of;
use super::rollout::{Bounds, Counts, Rollout};

/// `spec.replicas` of the Deployment when the ReplicaSet was last scaled.
pub(super) const DESIRED: &str = "deployment.kubernetes.io/desired-replicas";
/// `spec.replicas` + maxSurge of the Deployment at that time.
pub(super) const MAXIMUM: &str = "deployment.kubernetes.io/max-replicas";

/// One ReplicaSet, as stored and as changed by the step.
struct Set {
    is: Arc<Value>,
    was: Option<Arc<Value>>,
}

/// The ReplicaSets of one Deployment, oldest first.
pub(super) struct Sets {
    list: Vec<Set>,
    new: Option<usize>,
    bounds: Bounds,
    deployment: Value,
    events: Vec<EventRecord>,
    doomed: Vec<usize>,
}

impl Sets {
    /// Determines the new ReplicaSet: the oldest one with the Deployment's template (upstream
    /// FindNewReplicaSet).
    pub(super) fn of(deployment: &Value, mut objects: Vec<Arc<Value>>) -> Self {
        objects.sort_by(by_creation);
        let template = template_of(deployment);
        let new = objects
            .iter()
            .position(|set| same_template(&template_of(set), &template));
        let list = objects
            .into_iter()
            .map(|set| Set {
                is: set.clone(),
                was: Some(set),
            })
            .collect();
        let bounds = Bounds::of(deployment);
        let deployment = deployment.clone();
        Self {
            list,
            new,
            bounds,
            deployment,
            events: Vec::new(),
            doomed: Vec::new(),
        }
    }

    /// The sets as numbers.
    pub(super) fn rollout(&self) -> Rollout {
        let counts = |index: usize| {
            let set = self.get(index);
            Counts {
                replicas: wanted(set),
                available: count(set, "/status/availableReplicas"),
                desired: annotated(set, DESIRED),
                maximum: annotated(set, MAXIMUM),
            }
        };
        Rollout {
            pods: count(&self.deployment, "/status/replicas"),
            rolls: self.deployment.pointer("/spec/strategy/type") != Some(&json!("Recreate")),
            sets: self.all().into_iter().map(counts).collect(),
            new: self.new,
            ..Rollout::new(self.bounds)
        }
    }

    /// Runs `rule` on the sizes of the ReplicaSets, applies its changes, and returns its result.
    pub(super) fn decide<T>(&mut self, rule: impl FnOnce(&mut Rollout) -> T) -> T {
        let mut rollout = self.rollout();
        let answer = rule(&mut rollout);
        for (index, to) in rollout.resized {
            self.mark(index);
            self.scale(index, to);
        }
        answer
    }

    /// The numbers in force.
    pub(super) fn bounds(&self) -> Bounds {
        self.bounds
    }

    /// The ReplicaSet with the Deployment's template.
    pub(super) fn new_set(&self) -> Option<usize> {
        self.new
    }

    /// All sets, oldest first.
    pub(super) fn all(&self) -> Vec<usize> {
        (0..self.list.len()).collect()
    }

    /// All ReplicaSets except for the new one, oldest first.
    pub(super) fn old(&self) -> Vec<usize> {
        self.all()
            .into_iter()
            .filter(|index| Some(*index) != self.new)
            .collect()
    }

    /// Those of `which` with `spec.replicas` above 0.
    pub(super) fn active(&self, which: Vec<usize>) -> Vec<usize> {
        which
            .into_iter()
            .filter(|index| self.replicas(*index) > 0)
            .collect()
    }

    pub(super) fn get(&self, index: usize) -> &Value {
        &self.list[index].is
    }

    pub(super) fn change(&mut self, index: usize) -> &mut Value {
        Arc::make_mut(&mut self.list[index].is)
    }

    /// `spec.replicas` with the changes of this step.
    pub(super) fn replicas(&self, index: usize) -> i64 {
        wanted(self.get(index))
    }

    /// The sum of `spec.replicas` over all ReplicaSets.
    pub(super) fn total(&self) -> i64 {
        self.all()
            .into_iter()
            .map(|index| self.replicas(index))
            .sum()
    }

    /// The sum of a counter in the status over some ReplicaSets.
    pub(super) fn sum(&self, which: &[usize], counter: &str) -> i64 {
        which
            .iter()
            .map(|index| count(self.get(*index), &format!("/status/{counter}")))
            .sum()
    }

    /// Adds a ReplicaSet to be created; it becomes the new one.
    pub(super) fn create(&mut self, mut set: Value) {
        self.mark_size(&mut set);
        if wanted(&set) > 0 {
            self.record_event(format!(
                "Scaled up replica set {} from 0 to {}",
                name(&set),
                wanted(&set)
            ));
        }
        self.new = Some(self.list.len());
        self.list.push(Set {
            is: Arc::new(set),
            was: None,
        });
    }

    /// Scales a ReplicaSet and updates its annotations, unless it already has that size (upstream
    /// scaleReplicaSet). True if it was changed.
    pub(super) fn scale(&mut self, index: usize, to: i64) -> bool {
        let from = self.replicas(index);
        if from == to {
            return false;
        }
        self.mark(index);
        put(self.change(index), &["spec", "replicas"], json!(to));
        let way = if from < to { "up" } else { "down" };
        self.record_event(format!(
            "Scaled {way} replica set {} from {from} to {to}",
            name(self.get(index))
        ));
        true
    }

    /// Records in a ReplicaSet for which `spec.replicas` of the Deployment it was scaled.
    pub(super) fn mark(&mut self, index: usize) {
        let mut set = Value::clone(&self.list[index].is);
        self.mark_size(&mut set);
        self.list[index].is = Arc::new(set);
    }

    fn mark_size(&self, set: &mut Value) {
        annotate(set, DESIRED, &self.bounds.replicas.to_string());
        annotate(set, MAXIMUM, &self.bounds.max_total().to_string());
    }

    fn record_event(&mut self, message: String) {
        let reason = Reason("ScalingReplicaSet", message);
        self.events.push(EventRecord::about(
            &self.deployment,
            COMPONENT,
            Severity::Normal,
            reason,
        ));
    }

    /// Marks the oldest ReplicaSets without pods for deletion, if there are more than
    /// `spec.revisionHistoryLimit` (upstream cleanupDeployment).
    pub(super) fn clean_up(&mut self) {
        let limit = int(&self.deployment, "/spec/revisionHistoryLimit").unwrap_or(10);
        if limit == i64::from(i32::MAX) {
            return;
        }
        let mut old = self.old();
        old.retain(|index| !is_being_deleted(self.get(*index)));
        let surplus = old
            .len()
            .saturating_sub(usize::try_from(limit).unwrap_or(0));
        old.sort_by_key(|index| revision_of(self.get(*index)));
        for index in old.into_iter().take(surplus) {
            let set = self.get(index);
            let is_observed =
                count(set, "/metadata/generation") <= count(set, "/status/observedGeneration");
            if count(set, "/status/replicas") == 0 && wanted(set) == 0 && is_observed {
                self.doomed.push(index);
            }
        }
    }

    /// The writes of the step: first created and changed ReplicaSets, then events, then deletions.
    pub(super) fn into_writes(self) -> Vec<Write> {
        // The new ReplicaSet is the last in the list and is written first, because upstream creates
        // it before it scales the others.
        let mut writes: Vec<Write> = (self.list.iter())
            .filter(|set| set.was.is_none())
            .map(|set| Write::Create(Value::clone(&set.is)))
            .collect();
        let is_changed = |set: &&Set| set.was.as_ref().is_some_and(|was| *was != set.is);
        let changed = self.list.iter().filter(is_changed);
        writes.extend(changed.map(|set| Write::Update(Value::clone(&set.is))));
        writes.extend(self.events.into_iter().map(Write::Event));
        writes.extend(self.doomed.iter().map(|index| {
            let set = &self.list[*index].is;
            Write::Delete {
                key: ObjectKey::new(Kind::REPLICA_SET, namespace(set), name(set)),
                uid: uid(set).to_owned(),
                grace_seconds: None,
                propagation: Propagation::Background,
            }
        }));
        writes
    }
}

/// A non-negative 32-bit number in an annotation (upstream getNonNegativeInt32FromAnnotation).
fn annotated(set: &Value, key: &str) -> Option<i64> {
    let number: i64 = annotation(set, key)?.parse().ok()?;
    (0..=i64::from(i32::MAX))
        .contains(&number)
        .then_some(number)
}
