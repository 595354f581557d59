//! Simulates the life of a pod, instead of scheduler and kubelet: Pending, scheduled, Running,
//! Ready, and its end. The times are set in annotations.
//!
//! | annotation on the pod (its template) or on its workload | meaning | default |
//! |---|---|---|
//! | `flyball.dev/pending-seconds` | from its creation until the pod is scheduled | 0 |
//! | `flyball.dev/start-seconds` | from then until the containers run | 1 |
//! | `flyball.dev/ready-seconds` | from then until the pod is Ready | as its probes say ([`probes`]), else 1 |
//! | `flyball.dev/termination-seconds` | from the request to delete the pod until it is deleted; at most its grace period | 1 |
//! | `flyball.dev/phase` | `Pending`: the pod is never scheduled; `Failed` or `Succeeded`: its containers end that way instead of becoming ready | |
//!
//! The first three can be different for each pod: `20..60` is a random time between 20 and 60,
//! `20..35..180` has the median 35 ([`spread`]). If `ready-seconds` is `never`, pods run but never
//! become ready. Further annotations make pods of one workload different:
//!
//! | annotation | meaning | default |
//! |---|---|---|
//! | `flyball.dev/seed` | determines the random times | 0 |
//! | `flyball.dev/odd-pods` | pods with more or less load, another time until they are ready, or a readiness probe that fails later ([`odd`](super::odd)) | |
//! | `flyball.dev/places` | the number of the workload's pods for which nodes have room; further pods stay Pending until an earlier one is deleted | all |
//! | `flyball.dev/place-seconds` | after this time, a waiting pod is scheduled in any case, because a new node was added | |
//!
//! If pods are different, they are numbered in the order of their creation, beginning with 0
//! ([`number`]). `flyball.dev/number` has the number, and `flyball.dev/placed` the time at which
//! nodes had room for the pod. `pending-seconds` begin at that time.
//!
//! With `restartPolicy: Always`, which workloads require, containers that end are restarted:
//! instead of Failed or Succeeded, the pod is in a crash loop (Running, never Ready). A pod that
//! was Ready once remains Ready, even if its annotations change, until its readiness probe fails.
//!
//! Seconds can have a fraction (`0.5`). An annotation of the pod takes precedence over that of its
//! workload.

pub(crate) mod number;
pub mod pace;
mod place;
pub mod probes;
pub mod spread;
mod status;
mod times;

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name, namespace, uid};
use flyball_api::time::UnixMs;
use serde_json::{Value, json};

use self::number::number_of;
use self::pace::Pace;
use self::status::status;
use self::times::{Stage, Times, milliseconds};
use super::object::{annotation, condition, count, int, is_ready, put, text, time_at};
use super::owner::workloads_of;
use super::view::{Kind, ObjectKey, Propagation, Step, View, Write};

/// The one node there is.
pub const NODE: &str = "flyball";
/// Its address.
pub const NODE_ADDRESS: &str = "10.0.0.1";

/// One step of the pod `key`.
pub(crate) fn step(view: &dyn View, key: &ObjectKey, now_ms: UnixMs) -> Step {
    let Some(stored) = view.get(&Kind::POD, &key.namespace, &key.name) else {
        return Step::default();
    };
    if is_being_deleted(&stored) {
        return terminate(view, &stored, now_ms);
    }
    if matches!(text(&stored, "/status/phase"), "Failed" | "Succeeded") {
        return Step::default();
    }

    let owners = workloads_of(view, &stored);
    let pace = Pace::of(|key| annotation_of(&stored, &owners, key), &stored["spec"]);
    let was_ready = is_ready(&stored);
    if was_ready && !pace.odd().has_outages() {
        return Step::default();
    }

    if pace.needs_numbers() && number_of(&stored).is_none() {
        // The pod is processed again after these changes.
        return Step {
            writes: number::assign(&number::siblings(view, &stored)),
            next_due: None,
        };
    }

    if let Some(places) = pace.places()
        && place::placed_ms(&stored).is_none()
        && text(&stored, "/spec/nodeName").is_empty()
    {
        return place::find(&stored, &number::siblings(view, &stored), places, now_ms);
    }

    let phase = annotation_of(&stored, &owners, "flyball.dev/phase").filter(|_| !was_ready);
    let times = Times::of(&stored, &pace, phase.unwrap_or_default());
    let next_due = times.after(now_ms);
    let reached = times.reached(now_ms);
    let Some((stage, since_ms)) = reached.filter(|(stage, _)| !was_ready || *stage != Stage::Ready)
    else {
        return Step {
            writes: Vec::new(),
            next_due,
        };
    };

    // If an annotation has changed, the pod may have been in its present stage for longer.
    let last = condition(&stored, "Ready").and_then(|ready| time_at(ready, "/lastTransitionTime"));
    let since_ms = if last.is_some_and(|last| last > since_ms) {
        now_ms
    } else {
        since_ms
    };

    if stage >= Stage::Scheduled && text(&stored, "/spec/nodeName").is_empty() {
        let mut bound = Value::clone(&stored);
        put(&mut bound, &["spec", "nodeName"], json!(NODE));
        // The pod is processed again after this change, and then its status is updated.
        return Step {
            writes: vec![Write::Update(bound)],
            next_due,
        };
    }

    let mut pod = Value::clone(&stored);
    put(
        &mut pod,
        &["status"],
        status(&stored, stage, &times, since_ms),
    );
    let writes = if pod == *stored {
        Vec::new()
    } else {
        vec![Write::UpdateStatus(pod)]
    };
    Step { writes, next_due }
}

/// The annotation of the pod, or of the nearest workload above it that has it.
fn annotation_of<'a>(pod: &'a Value, owners: &'a [Arc<Value>], key: &str) -> Option<&'a str> {
    annotation(pod, key).or_else(|| owners.iter().find_map(|owner| annotation(owner, key)))
}

/// Deletes a terminating pod after its termination time, at the latest at the end of its grace
/// period.
fn terminate(view: &dyn View, pod: &Arc<Value>, now_ms: UnixMs) -> Step {
    let grace_ms = count(pod, "/metadata/deletionGracePeriodSeconds").saturating_mul(1000);
    if grace_ms == 0 && int(pod, "/metadata/deletionGracePeriodSeconds").is_some() {
        // The deletion was already requested; finalizers prevent it.
        return Step::default();
    }

    let last_ms = time_at(pod, "/metadata/deletionTimestamp").unwrap_or(now_ms);
    let owners = workloads_of(view, pod);
    let seconds = annotation_of(pod, &owners, "flyball.dev/termination-seconds");
    let wait_ms = seconds.and_then(milliseconds).unwrap_or(1000);
    // `deletionTimestamp` is the end of the grace period, not the time of the request.
    let gone_ms = last_ms
        .saturating_sub(grace_ms)
        .saturating_add(wait_ms)
        .min(last_ms);

    if gone_ms > now_ms {
        return Step {
            writes: Vec::new(),
            next_due: Some(gone_ms),
        };
    }

    let delete = Write::Delete {
        key: ObjectKey::new(Kind::POD, namespace(pod), name(pod)),
        uid: uid(pod).to_owned(),
        grace_seconds: Some(0),
        propagation: Propagation::Background,
    };
    Step {
        writes: vec![delete],
        next_due: None,
    }
}

#[cfg(test)]
mod tests {
    use flyball_api::time;

    use super::super::object::{annotate, ready_since};
    use super::super::odd::ODD_PODS;
    use super::super::testing::{START, World, workload};
    use super::*;

    fn pod(annotations: &Value) -> Value {
        json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": "p", "namespace": "default", "annotations": annotations},
            "spec": {
                "restartPolicy": annotations["restart"].as_str().unwrap_or("Never"),
                "containers": [{"name": "app", "image": "v1"}],
            },
        })
    }

    /// Phase, readiness and node in each second.
    fn story(annotations: &Value, seconds: i64) -> Vec<String> {
        let mut world = World::new();
        world.create(pod(annotations));
        world.run_for(0);
        let mut story = Vec::new();
        for _ in 0..=seconds {
            let pod = world.object(&Kind::POD, "p");
            let ready = if is_ready(&pod) { "+" } else { "" };
            let node = if text(&pod, "/spec/nodeName").is_empty() {
                "?"
            } else {
                ""
            };
            story.push(format!("{}{ready}{node}", text(&pod, "/status/phase")));
            world.run_for(1000);
        }
        story
    }

    #[test]
    fn a_pod_reaches_each_stage_at_its_time() {
        let rows = [
            (json!({}), vec!["Pending", "Running", "Running+"]),
            (
                json!({"flyball.dev/pending-seconds": "1", "flyball.dev/start-seconds": "0"}),
                vec!["Pending?", "Running", "Running+"],
            ),
            (
                json!({"flyball.dev/start-seconds": "0", "flyball.dev/ready-seconds": "2"}),
                vec!["Running", "Running", "Running+"],
            ),
            (
                json!({"flyball.dev/start-seconds": "0", "flyball.dev/ready-seconds": "0"}),
                vec!["Running+", "Running+", "Running+"],
            ),
            (
                json!({"flyball.dev/ready-seconds": "never"}),
                vec!["Pending", "Running", "Running"],
            ),
            (
                json!({"flyball.dev/phase": "Pending"}),
                vec!["Pending?", "Pending?", "Pending?"],
            ),
            (
                json!({"flyball.dev/phase": "Failed", "restart": "Always"}),
                vec!["Pending", "Running", "Running"],
            ),
            (
                json!({"flyball.dev/phase": "Failed"}),
                vec!["Pending", "Running", "Failed"],
            ),
            (
                json!({"flyball.dev/phase": "Succeeded"}),
                vec!["Pending", "Running", "Succeeded"],
            ),
        ];
        for (annotations, expected) in rows {
            assert_eq!(story(&annotations, 2), expected, "{annotations}");
        }
    }

    #[test]
    fn a_pod_is_ready_when_its_probes_succeed() {
        let mut pod = pod(&json!({}));
        pod["spec"]["containers"][0]["readinessProbe"] = json!({"initialDelaySeconds": 60});
        let mut world = World::new();
        world.create(pod);
        world.run_for(60_999);
        assert!(!is_ready(&world.object(&Kind::POD, "p")));
        world.run_for(1);
        assert!(is_ready(&world.object(&Kind::POD, "p")));
    }

    #[test]
    fn conditions_keep_the_time_of_their_last_transition() {
        let mut world = World::new();
        world.create(pod(&json!({"flyball.dev/ready-seconds": "5"})));
        world.run_for(60_000);
        let pod = world.object(&Kind::POD, "p");
        let since =
            |kind| time_at(condition(&pod, kind).unwrap(), "/lastTransitionTime").unwrap() - START;
        assert_eq!(
            ["PodScheduled", "Initialized", "ContainersReady", "Ready"].map(since),
            [0, 0, 6000, 6000]
        );
        assert_eq!(time_at(&pod, "/status/startTime"), Some(START));
        assert_eq!(
            text(&pod, "/status/containerStatuses/0/state/running/startedAt"),
            time::print(START + 1000)
        );
        assert!(text(&pod, "/status/podIP").starts_with("10."));
    }

    /// The numbers of the pods that are not ready, each with the second of its last transition.
    fn unready(world: &World) -> Vec<(Option<u64>, i64)> {
        let pods = world.all(&Kind::POD);
        let unready = pods.iter().filter(|pod| !is_ready(pod));
        let since = |pod: &Value| time_at(condition(pod, "Ready")?, "/lastTransitionTime");
        unready
            .map(|pod| (number_of(pod), (since(pod).unwrap() - START) / 1000))
            .collect()
    }

    #[test]
    fn a_pod_is_not_ready_while_its_readiness_probe_fails() {
        let mut world = World::new();
        world.create(workload("Deployment", "web", 3));
        world.run_for(60_000);
        // The pods are ready when the annotation is added.
        let times = [300, 390].map(|second| time::print(START + second * 1000));
        let odd = json!([{"only": [0, 2], "unready": [times]}]).to_string();
        world.change(&Kind::DEPLOYMENT, "web", |web| {
            annotate(web, ODD_PODS, &odd);
        });
        world.run_for(239_999);
        assert_eq!(unready(&world), []);
        world.run_for(1);
        assert_eq!(unready(&world), [(Some(0), 300), (Some(2), 300)]);
        world.run_for(89_999);
        assert_eq!(unready(&world).len(), 2);
        world.run_for(1);
        assert_eq!(unready(&world), []);
        let since = |pod: &Arc<Value>| (ready_since(pod).unwrap() - START) / 1000;
        let since: Vec<i64> = world.all(&Kind::POD).iter().map(since).collect();
        assert_eq!(since, [390, 2, 390]);
    }

    #[test]
    fn an_outage_that_is_set_too_late_begins_now() {
        let mut world = World::new();
        world.create(workload("ReplicaSet", "web", 1));
        world.run_for(60_000);
        let times = [0, 3_600].map(|second| time::print(START + second * 1000));
        let odd = json!([{"every": 1, "unready": [times]}]).to_string();
        for (annotation, expected) in [(odd.as_str(), vec![(Some(0), 60)]), ("[]", vec![])] {
            world.change(&Kind::REPLICA_SET, "web", |web| {
                annotate(web, ODD_PODS, annotation);
            });
            world.run_for(0);
            assert_eq!(unready(&world), expected);
            world.run_for(10_000);
        }
        let pod = world.all(&Kind::POD).remove(0);
        assert_eq!(ready_since(&pod), Some(START + 70_000));
    }

    #[test]
    fn a_deleted_pod_is_gone_after_its_termination_time_or_at_the_end_of_its_grace_period() {
        for (seconds, gone_ms) in [("3", 3_000), ("100", 30_000)] {
            let mut world = World::new();
            world.create(pod(&json!({"flyball.dev/termination-seconds": seconds})));
            world.run_for(10_000);
            world.delete(&Kind::POD, "p", Propagation::Background);
            world.run_for(gone_ms - 1);
            assert_eq!(world.all(&Kind::POD).len(), 1, "{seconds}");
            world.run_for(1);
            assert_eq!(world.all(&Kind::POD).len(), 0, "{seconds}");
        }
    }

    #[test]
    fn invalid_seconds_are_ignored() {
        for (text, expected) in [
            ("0.5", Some(500)),
            ("2", Some(2000)),
            ("-1", None),
            ("inf", None),
            ("x", None),
        ] {
            assert_eq!(milliseconds(text), expected, "{text}");
        }
    }
}
