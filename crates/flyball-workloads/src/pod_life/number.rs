//! Numbers the pods of a workload in the order of their creation, beginning with 0, if their lives
//! or loads differ.

use std::sync::Arc;

use serde_json::Value;

use super::super::load::pods_of;
use super::super::object::{annotate, annotation, by_creation};
use super::super::owner::workloads_of;
use super::super::view::{View, Write};

/// The annotation with a pod's number.
const NUMBER: &str = "flyball.dev/number";

/// A pod's number, if it has one.
pub(crate) fn number_of(pod: &Value) -> Option<u64> {
    annotation(pod, NUMBER)?.parse().ok()
}

/// The number for a new pod, given those of all existing pods of its workload, including
/// terminating ones.
pub(crate) fn next_number(existing: impl IntoIterator<Item = u64>) -> u64 {
    existing.into_iter().max().map_or(0, |highest| highest + 1)
}

/// All pods of the topmost workload above `pod`, including `pod`.
pub(crate) fn siblings(view: &dyn View, pod: &Arc<Value>) -> Vec<Arc<Value>> {
    let workloads = workloads_of(view, pod);
    // For workloads of kinds above a Deployment, the pods are unknown.
    let known = workloads.iter().rev().map(|top| pods_of(view, top));
    let mut known = known.filter(|pods| !pods.is_empty());
    known.next().unwrap_or_else(|| vec![pod.clone()])
}

/// Numbers all pods without a number, in the order of creation and then by name. So the result does
/// not depend on which of them is processed first.
pub(super) fn assign(siblings: &[Arc<Value>]) -> Vec<Write> {
    let mut next = next_number(siblings.iter().filter_map(|pod| number_of(pod)));
    let mut unnumbered: Vec<&Arc<Value>> = siblings
        .iter()
        .filter(|pod| number_of(pod).is_none())
        .collect();
    unnumbered.sort_by(|left, right| by_creation(left, right));
    let number = |pod: &Arc<Value>| {
        let mut pod = Value::clone(pod);
        annotate(&mut pod, NUMBER, &next.to_string());
        next += 1;
        Write::Update(pod)
    };
    unnumbered.into_iter().map(number).collect()
}

#[cfg(test)]
mod tests {
    use flyball_api::object::name;
    use serde_json::json;

    use super::super::super::object::ready_since;
    use super::super::super::testing::{START, World, set_image, workload};
    use super::super::super::view::{Kind, Propagation};
    use super::*;

    fn world(annotations: &Value) -> World {
        let mut deployment = workload("Deployment", "web", 3);
        deployment["metadata"]["annotations"] = annotations.clone();
        let mut world = World::new();
        world.create(deployment);
        world.settle();
        world
    }

    fn numbers(world: &World) -> Vec<Option<u64>> {
        world
            .all(&Kind::POD)
            .iter()
            .map(|pod| number_of(pod))
            .collect()
    }

    #[test]
    fn pods_are_numbered_in_the_order_of_creation_over_all_sets_of_a_deployment() {
        let odd = json!({"flyball.dev/odd-pods": r#"[{"only": [1], "load": 2}]"#});
        let mut world = world(&odd);
        assert_eq!(numbers(&world), [Some(0), Some(1), Some(2)]);
        let last = name(&world.all(&Kind::POD)[2]).to_owned();
        world.delete(&Kind::POD, &last, Propagation::Background);
        // The deleted pod still exists when its successor is created.
        world.settle();
        let mut known = numbers(&world);
        known.sort();
        assert_eq!(known, [Some(0), Some(1), Some(3)]);
        set_image(&mut world, &Kind::DEPLOYMENT, "web", "v2");
        world.settle();
        let mut known = numbers(&world);
        known.sort();
        assert_eq!(known, [Some(4), Some(5), Some(6)]);
    }

    #[test]
    fn pods_are_not_numbered_if_they_all_behave_the_same() {
        let world = world(&json!({"flyball.dev/ready-seconds": "3", "flyball.dev/seed": "1"}));
        assert_eq!(numbers(&world), [None; 3]);
    }

    #[test]
    fn each_pod_takes_a_different_time_to_become_ready_and_the_same_in_each_run() {
        let ready = |seed: &str| {
            let world =
                world(&json!({"flyball.dev/ready-seconds": "10..300", "flyball.dev/seed": seed}));
            let pods = world.all(&Kind::POD);
            pods.iter()
                .filter_map(|pod| Some((ready_since(pod)? - START) / 1000))
                .collect::<Vec<i64>>()
        };
        let first = ready("1");
        assert!(first.iter().all(|second| (11..=300).contains(second)));
        assert!(first.len() == 3 && first[0] != first[1], "{first:?}");
        assert_eq!(ready("1"), first);
        assert_ne!(ready("2"), first);
    }
}
