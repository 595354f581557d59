//! Makes pods wait if nodes only have room for some of the pods of a workload.

use std::sync::Arc;

use flyball_api::time::{self, UnixMs};
use serde_json::Value;

use super::super::object::{annotate, annotation, created_ms};
use super::super::view::{Step, Write};
use super::number::number_of;
use super::pace::Places;

/// The annotation with the time at which nodes had room for a pod.
const PLACED: &str = "flyball.dev/placed";

/// The time at which nodes had room for the pod, if it had to wait for that.
pub(super) fn placed_ms(pod: &Value) -> Option<UnixMs> {
    time::parse(annotation(pod, PLACED)?)
}

/// The step of a pod with a number that may have to wait: it is scheduled if nodes have room,
/// otherwise it waits until a new node is added. It is also processed when another pod of the
/// workload is deleted.
pub(super) fn find(pod: &Value, siblings: &[Arc<Value>], places: Places, now_ms: UnixMs) -> Step {
    let number = number_of(pod).unwrap_or(0);
    let others = siblings.iter().filter_map(|other| number_of(other));
    let before = others.filter(|other| *other < number).count();
    let latest_ms = places
        .wait_ms()
        .map(|wait_ms| created_ms(pod).saturating_add(wait_ms));
    let is_late = latest_ms.is_some_and(|latest_ms| latest_ms <= now_ms);
    if !places.suffice(before) && !is_late {
        return Step {
            writes: Vec::new(),
            next_due: latest_ms,
        };
    }
    let mut next = pod.clone();
    annotate(&mut next, PLACED, &time::print(now_ms));
    Step {
        writes: vec![Write::Update(next)],
        next_due: None,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::super::object::text;
    use super::super::super::testing::{World, workload};
    use super::super::super::view::{Kind, Propagation};
    use super::*;

    /// The numbers of the scheduled pods, and of those that wait.
    fn placed(world: &World) -> (Vec<u64>, Vec<u64>) {
        let pods = world.all(&Kind::POD);
        let numbers = |has_node: bool| {
            let chosen = pods
                .iter()
                .filter(|pod| text(pod, "/spec/nodeName").is_empty() != has_node);
            let mut numbers: Vec<u64> = chosen.filter_map(|pod| number_of(pod)).collect();
            numbers.sort_unstable();
            numbers
        };
        (numbers(true), numbers(false))
    }

    fn world(annotations: &Value) -> World {
        let mut set = workload("ReplicaSet", "web", 4);
        set["metadata"]["annotations"] = annotations.clone();
        let mut world = World::new();
        world.create(set);
        world
    }

    #[test]
    fn pods_for_which_nodes_have_no_room_wait_until_an_earlier_one_is_deleted() {
        let mut world =
            world(&json!({"flyball.dev/places": "2", "flyball.dev/pending-seconds": "5"}));
        world.run_for(4_999);
        assert_eq!(placed(&world), (vec![], vec![0, 1, 2, 3]));
        world.run_for(600_001);
        assert_eq!(placed(&world), (vec![0, 1], vec![2, 3]));
        let pods = world.all(&Kind::POD);
        let first = pods.iter().find(|pod| number_of(pod) == Some(0)).unwrap();
        let first = text(first, "/metadata/name").to_owned();
        world.delete(&Kind::POD, &first, Propagation::Background);
        // First the termination time of the deleted pod has to pass, then the pending time of the
        // next one.
        world.run_for(5_999);
        assert_eq!(placed(&world), (vec![1], vec![2, 3, 4]));
        world.run_for(1);
        assert_eq!(placed(&world), (vec![1, 2], vec![3, 4]));
    }

    #[test]
    fn after_a_new_node_was_added_every_pod_is_scheduled() {
        let mut world =
            world(&json!({"flyball.dev/places": "3", "flyball.dev/place-seconds": "90"}));
        world.run_for(89_999);
        assert_eq!(placed(&world), (vec![0, 1, 2], vec![3]));
        world.run_for(1);
        assert_eq!(placed(&world), (vec![0, 1, 2, 3], vec![]));
    }
}
