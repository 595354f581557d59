//! `--idle-pods-first`: the requests around a scale-down from two pods to one, of which `web-2` has less load.

use flyball_client::scripted::Answer;

use super::*;

const OWN_PODS: &str = "/api/v1/namespaces/shop/pods";
const COST: &str = "controller.kubernetes.io/pod-deletion-cost";
const MARK: &str = "autoscaling.flyball.dev/deletion-cost";
const SECOND: Duration = Duration::from_secs(1);

fn owned(name: &str, annotations: &Value) -> Value {
    let mut pod = pod(name);
    pod["metadata"]["ownerReferences"] =
        json!([{"kind": "ReplicaSet", "name": "web-a", "controller": true}]);
    pod["metadata"]["annotations"] = annotations.clone();
    pod
}

fn list(pods: &[Value]) -> Value {
    json!({"metadata": {"resourceVersion": "10"}, "items": pods})
}

/// From now on a read of `web-2` alone finds these annotations.
fn annotate(server: &Scripted, annotations: &Value) {
    let request = format!("GET {OWN_PODS}?fieldSelector=metadata.name%3Dweb-2");
    server.serve(&request, list(&[owned("web-2", annotations)]));
}

fn autoscaler(options: &[(&str, &str)]) -> Value {
    let mut hpa = hpa(1, 10);
    hpa["spec"]["behavior"] = json!({"scaleDown": {"stabilizationWindowSeconds": 0, "selectPolicy": "Max",
        "policies": [{"type": "Pods", "value": 1, "periodSeconds": 600}]}});
    let annotations = &mut hpa["metadata"]["annotations"];
    annotations["autoscaling.flyball.dev/scale-down-order"] = json!("least-loaded");
    for (name, value) in options {
        annotations[format!("autoscaling.flyball.dev/{name}")] = json!(value);
    }
    hpa
}

fn cluster(metric: Option<&str>) -> Scripted {
    cluster_with(metric.map(|name| ("scale-down-metric", name)).as_slice())
}

fn cluster_with(options: &[(&str, &str)]) -> Scripted {
    let server = World::cluster(vec![autoscaler(options)], Vec::new());
    let pods = list(&["web-1", "web-2"].map(|name| owned(name, &json!({}))));
    server.serve(&format!("GET {PODS}"), pods.clone());
    server.serve(&format!("GET {OWN_PODS}"), pods);
    let mut usage = usage(1);
    usage["items"][0]["containers"][0]["usage"] = json!({"cpu": "30m", "memory": "1Mi"});
    usage["items"][1]["containers"][0]["usage"]["memory"] = json!("2Mi");
    server.serve(&format!("GET {METRICS}"), usage);
    for name in ["web-1", "web-2"] {
        server.serve(&format!("PATCH {OWN_PODS}/{name}"), json!({}));
    }
    server
}

async fn start(server: Scripted) -> World {
    let config = Config {
        idle_pods_first: true,
        ..Config::default()
    };
    World::with_config(server, config, 946_684_800_000).await
}

impl World {
    /// The writes of pods and of the scale since the last call.
    fn writes(&self) -> Vec<String> {
        let mut requests = self.server.requests();
        requests.retain(|one| {
            one.starts_with(&format!("PATCH {OWN_PODS}")) || *one == format!("PUT {SCALE}")
        });
        let last = |one: &String| one.rsplit('/').next().unwrap().to_owned();
        requests.iter().map(last).collect()
    }

    /// The annotations that were written to pods since the last call.
    fn annotations(&self) -> Vec<Value> {
        let bodies = self.server.bodies().into_iter();
        let patches = bodies.filter(|body| body["metadata"]["resourceVersion"] == "5");
        patches
            .map(|body| body["metadata"]["annotations"].clone())
            .collect()
    }
}

#[tokio::test(start_paused = true)]
async fn the_pod_with_the_least_load_is_marked_before_the_size_is_written() {
    for (metric, pod) in [(None, "web-2"), (Some("memory"), "web-1")] {
        let world = start(cluster(metric)).await;
        let reports = world.pass(SECOND).await;
        assert_eq!(reasons(&reports[0]), ["SuccessfulRescale"]);
        assert_eq!(world.writes(), [pod, "scale"]);
        assert_eq!(world.annotations(), [json!({COST: "-1", MARK: "-1"})]);
    }
}

#[tokio::test(start_paused = true)]
async fn the_marks_get_a_head_start() {
    let world = start(cluster(None)).await;
    world.pass(Duration::from_millis(400)).await;
    assert_eq!(world.writes(), ["web-2"]);
}

#[tokio::test(start_paused = true)]
async fn if_the_load_is_unknown_all_pods_stay_until_the_timeout() {
    let options = [
        ("scale-down-metric", "jobs"),
        ("busy-above", "0"),
        ("busy-timeout", "1m"),
    ];
    let world = start(cluster_with(&options)).await;
    let report = world.pass(SECOND).await.remove(0);
    assert_eq!(
        (reasons(&report), report.scale_puts),
        (vec!["FailedGetPodLoad"], 0)
    );
    // The time of the timeout is in the status.
    let mut shown = autoscaler(&options);
    shown["status"] = json!(report.status_written);
    world.server.send(HPAS, "MODIFIED", &shown);
    world.pass(50 * SECOND).await;
    assert_eq!(world.writes(), [] as [&str; 0]);
    world.pass(20 * SECOND).await;
    assert_eq!(world.writes(), ["scale"]);
}

#[tokio::test(start_paused = true)]
async fn a_failure_to_mark_is_a_warning_and_the_size_is_written() {
    let request = format!("PATCH {OWN_PODS}/web-2");
    let forbidden = failure(403, "Forbidden", r#"User "a" cannot patch resource "pods""#);
    for (metric, answer, why) in [
        (
            None,
            Answer::Reply(403, forbidden.to_string()),
            "idlePodsFirst.enabled",
        ),
        (None, Answer::Silent, "not all marked within 10 s"),
    ] {
        let server = cluster(metric);
        server.first(&request, [answer]);
        let report = start(server).await.pass(11 * SECOND).await.remove(0);
        assert_eq!(
            reasons(&report),
            ["FailedMarkIdlePods", "SuccessfulRescale"]
        );
        assert!(
            report.events[0].message.contains(why),
            "{:?}",
            report.events
        );
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_conflict_the_pod_is_marked_unless_somebody_has_set_a_cost() {
    for (annotations, writes) in [(json!({}), 2), (json!({COST: "-7"}), 1)] {
        let server = cluster(None);
        let conflict = Answer::Reply(409, failure(409, "Conflict", "changed").to_string());
        server.first(&format!("PATCH {OWN_PODS}/web-2"), [conflict]);
        annotate(&server, &annotations);
        let world = start(server).await;
        world.pass(SECOND).await;
        assert_eq!(world.annotations().len(), writes);
    }
}

#[tokio::test(start_paused = true)]
async fn a_mark_is_removed_unless_a_written_scale_down_still_needs_it() {
    for (replicas, removals) in [(2, vec![json!({COST: null, MARK: null})]), (1, Vec::new())] {
        for is_stop in [false, true] {
            let world = start(cluster(None)).await;
            world.pass(SECOND).await;
            let pods = [
                owned("web-1", &json!({})),
                owned("web-2", &world.annotations()[0]),
            ];
            world.server.serve(&format!("GET {OWN_PODS}"), list(&pods));
            world.server.serve(&format!("GET {SCALE}"), scale(replicas));
            world.server.serve(&format!("GET {METRICS}"), usage(50));
            if is_stop {
                world.controller.stop().await;
            } else {
                world.pass(300 * SECOND).await;
            }
            assert_eq!(world.annotations(), removals, "{replicas} {is_stop}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn marks_of_an_earlier_leader_are_removed_without_an_autoscaler_but_not_the_costs_of_others()
{
    for (found, removals) in [
        (
            json!({COST: "-2", MARK: "-2"}),
            vec![json!({COST: null, MARK: null})],
        ),
        (json!({COST: "-9", MARK: "-2"}), vec![json!({MARK: null})]),
        (json!({COST: "-2"}), Vec::new()),
    ] {
        let server = cluster(None);
        server.serve(&format!("GET {HPAS}"), list(&[]));
        server.serve(&format!("GET {PODS}"), list(&[owned("web-2", &found)]));
        annotate(&server, &found);
        let world = start(server).await;
        world.pass(300 * SECOND).await;
        assert_eq!(world.annotations(), removals);
    }
}

#[tokio::test(start_paused = true)]
async fn without_busy_above_an_unknown_load_only_causes_warnings() {
    let report = start(cluster(Some("jobs")))
        .await
        .pass(SECOND)
        .await
        .remove(0);

    assert_eq!(
        reasons(&report),
        [
            "FailedGetPodLoad",
            "FailedMarkIdlePods",
            "SuccessfulRescale"
        ]
    );
}

#[tokio::test(start_paused = true)]
async fn a_pod_that_takes_a_job_after_its_mark_stays() {
    for (percent, writes) in [(1, vec!["web-2", "scale"]), (50, vec!["web-2"])] {
        let world = start(cluster_with(&[("busy-above", "20m")])).await;
        world.pass(Duration::from_millis(400)).await;

        world
            .server
            .serve(&format!("GET {METRICS}"), usage(percent));
        world.pass(SECOND).await;

        assert_eq!(world.writes(), writes);
    }
}
