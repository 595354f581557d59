//! Determines which pods of a ReplicaSet are deleted first on a scale-down (upstream
//! controller.ActivePodsWithRanks).

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::object::name;
use serde_json::Value;

use super::object::{annotation, count, created_ms, is_active, is_ready, items, ready_since, text};
use super::pod_life::number::number_of;

/// The annotation for the deletion cost of a pod: pods with a higher cost are deleted later.
const DELETION_COST: &str = "controller.kubernetes.io/pod-deletion-cost";

/// The properties that determine which pod is deleted first: the pod with the lower value. A field
/// only counts if all fields before it are equal.
///
/// If both pods are ready or both are not, upstream only compares the magnitude (binary logarithm)
/// of their ages and then the UIDs, which are random. "Newest first" is one of the possible orders
/// there. It is used here so that runs can be repeated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Standing {
    /// It has a node.
    pub is_assigned: bool,
    /// How far it is.
    pub phase: Phase,
    /// It is ready.
    pub is_ready: bool,
    /// The deletion cost from the pod's annotation.
    pub deletion_cost: i32,
    /// The number of pods with the same owner on the same node.
    pub neighbours: Reverse<usize>,
    /// When it became ready; `i64::MAX` if it is not ready or the time is missing (upstream
    /// afterOrZero).
    pub ready_since_ms: Reverse<i64>,
    /// The highest number of restarts of a container, and of a sidecar.
    pub restarts: Reverse<(i64, i64)>,
    /// When it was created.
    pub created_ms: Reverse<i64>,
    /// The pod's number, if it has one.
    pub number: Reverse<Option<u64>>,
}

/// The phase of a pod, in the order of deletion; other phases count as Pending (upstream
/// podPhaseToOrdinal).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// Its containers do not run.
    #[default]
    Pending,
    /// Its node does not answer.
    Unknown,
    /// Its containers run.
    Running,
}

/// Sorts `pods` by the order in which they are to be deleted; if all else is equal, by name.
/// `related` has the pods of all ReplicaSets with the same owner: of two pods, the one with more of
/// them on its node is deleted first.
pub(crate) fn by_deletion_preference(pods: &mut [Arc<Value>], related: &[Arc<Value>]) {
    let mut neighbours: BTreeMap<&str, usize> = BTreeMap::new();
    for pod in related.iter().filter(|pod| is_active(pod)) {
        *neighbours.entry(text(pod, "/spec/nodeName")).or_default() += 1;
    }
    pods.sort_by_cached_key(|pod| {
        let node = text(pod, "/spec/nodeName");
        let neighbours = neighbours.get(node).copied().unwrap_or(0);
        (standing(pod, neighbours), name(pod).to_owned())
    });
}

fn standing(pod: &Value, neighbours: usize) -> Standing {
    Standing {
        is_assigned: !text(pod, "/spec/nodeName").is_empty(),
        phase: match text(pod, "/status/phase") {
            "Running" => Phase::Running,
            "Unknown" => Phase::Unknown,
            _ => Phase::Pending,
        },
        is_ready: is_ready(pod),
        deletion_cost: deletion_cost(pod),
        neighbours: Reverse(neighbours),
        ready_since_ms: Reverse(ready_since(pod).unwrap_or(i64::MAX)),
        restarts: Reverse(restarts(pod)),
        created_ms: Reverse(created_ms(pod)),
        number: Reverse(number_of(pod)),
    }
}

/// The deletion cost. It counts as 0 if it is invalid, or begins with a plus sign or a zero
/// (upstream helper.GetDeletionCostFromPodAnnotations).
fn deletion_cost(pod: &Value) -> i32 {
    let text = annotation(pod, DELETION_COST).unwrap_or_default();
    if text.starts_with(['-', '1', '2', '3', '4', '5', '6', '7', '8', '9']) {
        text.parse().unwrap_or(0)
    } else {
        0
    }
}

/// The highest number of restarts of a container, and of a sidecar, which is an init container with
/// `restartPolicy: Always` (upstream maxContainerRestarts).
fn restarts(pod: &Value) -> (i64, i64) {
    let is_sidecar = |status: &&Value| {
        items(pod, "/spec/initContainers").iter().any(|container| {
            container["name"] == status["name"] && container["restartPolicy"] == "Always"
        })
    };
    let most = |counts: &mut dyn Iterator<Item = &Value>| {
        counts
            .map(|status| count(status, "/restartCount"))
            .max()
            .unwrap_or(0)
    };
    (
        most(&mut items(pod, "/status/containerStatuses").iter()),
        most(
            &mut items(pod, "/status/initContainerStatuses")
                .iter()
                .filter(is_sidecar),
        ),
    )
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn pod(name: &str, change: impl FnOnce(&mut Value)) -> Arc<Value> {
        let mut pod = json!({
            "metadata": {"name": name, "creationTimestamp": "2026-01-01T00:00:10Z", "annotations": {"flyball.dev/number": "9"}},
            "spec": {"nodeName": "n1", "initContainers": [{"name": "setup"}, {"name": "proxy", "restartPolicy": "Always"}]},
            "status": {
                "phase": "Running",
                "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "2026-01-01T00:01:00Z"}],
                "containerStatuses": [{"restartCount": 1}],
                "initContainerStatuses": [{"name": "setup", "restartCount": 0}, {"name": "proxy", "restartCount": 1}],
            },
        });
        change(&mut pod);
        Arc::new(pod)
    }

    #[test]
    fn each_rule_takes_precedence_over_all_later_ones() {
        type Row = (&'static str, fn(&mut Value));
        let rows: [Row; 10] = [
            ("unassigned", |pod| pod["spec"]["nodeName"] = json!("")),
            ("pending", |pod| pod["status"]["phase"] = json!("Pending")),
            ("unknown", |pod| pod["status"]["phase"] = json!("Unknown")),
            ("not ready", |pod| {
                pod["status"]["conditions"][0]["status"] = json!("False");
            }),
            ("cheap", |pod| {
                pod["metadata"]["annotations"][DELETION_COST] = json!("-1");
            }),
            ("ready later", |pod| {
                pod["status"]["conditions"][0]["lastTransitionTime"] =
                    json!("2026-01-01T00:01:01Z");
            }),
            ("restarted more", |pod| {
                pod["status"]["containerStatuses"][0]["restartCount"] = json!(2);
            }),
            ("sidecar restarted more", |pod| {
                pod["status"]["initContainerStatuses"][1]["restartCount"] = json!(2);
            }),
            ("newer", |pod| {
                pod["metadata"]["creationTimestamp"] = json!("2026-01-01T00:00:11Z");
            }),
            ("higher number", |pod| {
                pod["metadata"]["annotations"]["flyball.dev/number"] = json!("10");
            }),
        ];
        for (index, (rule, change)) in rows.iter().enumerate() {
            // The other pod would be deleted first by every later rule, and by name.
            let rival = pod("a", |pod| {
                rows[index + 1..].iter().for_each(|(_, weaker)| weaker(pod));
            });
            let mut pods = vec![rival, pod("b", change)];
            by_deletion_preference(&mut pods, &[]);
            assert_eq!(name(&pods[0]), "b", "{rule}");
        }
    }

    #[test]
    fn restarts_of_an_init_container_that_ends_do_not_count() {
        let rival = pod("b", |pod| {
            pod["status"]["initContainerStatuses"][0]["restartCount"] = json!(9);
        });
        let mut pods = vec![rival, pod("a", |_| ())];
        by_deletion_preference(&mut pods, &[]);
        assert_eq!(name(&pods[0]), "a");
    }

    #[test]
    fn of_two_pods_the_one_with_more_siblings_on_its_node_is_deleted_first() {
        let quiet = pod("a", |pod| pod["spec"]["nodeName"] = json!("n2"));
        let mut pods = vec![quiet, pod("b", |_| ())];
        let related = [pods.clone(), vec![pod("c", |_| ())]].concat();
        by_deletion_preference(&mut pods, &related);
        assert_eq!(name(&pods[0]), "b");
    }

    #[test]
    fn an_invalid_deletion_cost_counts_as_zero() {
        for (text, expected) in [
            ("5", 5),
            ("-5", -5),
            ("+5", 0),
            ("05", 0),
            ("x", 0),
            ("0", 0),
        ] {
            let pod = pod("a", |pod| {
                pod["metadata"]["annotations"][DELETION_COST] = json!(text);
            });
            assert_eq!(deletion_cost(&pod), expected, "{text}");
        }
    }
}
