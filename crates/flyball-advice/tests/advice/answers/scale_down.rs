//! Autoscalers that leave scale-down to assist mode.

use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;
use flyball_hpa::assist::Way;
use flyball_manifest::change::patched;
use flyball_scenario::output::report::Report;
use flyball_sim::run::{Edit, Replay};
use serde_json::{Value, json};

use super::{case, external, read, workload};

const PERIOD: &str = "autoscaling.flyball.dev/sync-period-seconds";

/// Its load falls from that for 10 pods to that for 4.
fn worker() -> Value {
    let load = json!({"external": {"jobs": {"steps": [[0, 100], [60, 40]]}}});
    let mut worker = workload(
        "worker",
        [10, 1, 20],
        &load,
        &json!([external("jobs", &json!({}), "10")]),
    );
    worker["hpa"]["metadata"]["annotations"][MANAGE_SCALE_DOWN] = json!("true");
    worker["hpa"]["spec"]["behavior"]["scaleDown"]["selectPolicy"] = json!("Disabled");
    worker
}

/// The same with a Kafka trigger that excludes persistent lag.
fn keda_worker(is_cached: bool) -> Value {
    let mut worker = worker();
    let metadata = json!({"bootstrapServers": "kafka:9092", "consumerGroup": "mail", "topic": "mail", "excludePersistentLag": "true"});
    worker["hpa"] = json!({
        "apiVersion": "keda.sh/v1alpha1",
        "kind": "ScaledObject",
        "metadata": worker["hpa"]["metadata"],
        "spec": {
            "scaleTargetRef": {"name": "worker"},
            "minReplicaCount": 1,
            "advanced": {"horizontalPodAutoscalerConfig": {"behavior": worker["hpa"]["spec"]["behavior"]}},
            "triggers": [{"type": "kafka", "name": "jobs", "useCachedMetrics": is_cached, "metadata": metadata}],
        },
    });
    worker
}

fn annotated(mut workload: Value, name: &str, value: &str) -> Value {
    workload["hpa"]["metadata"]["annotations"][name] = json!(value);
    workload
}

#[test]
fn the_two_lines_scale_down_only_where_the_controller_would() {
    let mut twin = worker();
    twin["hpa"]["apiVersion"] = json!("autoscaling.flyball.dev/v2");
    let schedule = "7 from 0 0 * * * to 0 6 * * * in UTC";

    for (workload, expected) in [
        (worker(), 4),
        (annotated(worker(), PERIOD, "3"), 4),
        (annotated(worker(), MANAGE_SCALE_DOWN, "false"), 10),
        (
            annotated(worker(), "autoscaling.flyball.dev/paused", "down"),
            10,
        ),
        (
            annotated(worker(), "autoscaling.flyball.dev/schedule", schedule),
            7,
        ),
        (twin, 10),
        (keda_worker(true), 4),
        (keda_worker(false), 4),
        (
            annotated(
                keda_worker(true),
                "autoscaling.keda.sh/paused-scale-in",
                "true",
            ),
            10,
        ),
    ] {
        let (_, alone) = read("10m", std::slice::from_ref(&workload));
        let mut assisted = alone.clone();
        assisted.assist(Way::Wake).unwrap();

        for scenario in [alone, assisted] {
            let report = Report::run(&scenario.world().unwrap());
            assert_eq!(
                report.autoscalers[0].figures.final_replicas, expected,
                "{}",
                workload["hpa"]
            );
        }
    }
}

#[test]
fn a_replay_follows_an_edit_of_the_bounds() {
    let world = read("10m", &[worker()]).1.world().unwrap();
    let mut hpa = (*world.autoscalers[0].hpa).clone();
    hpa.spec.min_replicas = Some(6);

    let replay = Replay::of(&world, 0, &[Edit::spec(30, world.autoscalers[0].with(hpa))]);

    assert_eq!(replay.sizes().last().unwrap().1, 6);
}

#[test]
fn a_tuned_window_takes_effect_and_keeps_the_two_lines() {
    let set: flyball_advice::Fields = [(
        "spec.behavior.scaleDown.stabilizationWindowSeconds".to_owned(),
        json!(60),
    )]
    .into();
    let today = case("10m", worker());
    let promised = today.usage_with(set.clone()).pod_seconds;
    assert!(promised < today.today().pod_seconds);

    let mut written = worker();
    written["hpa"] = patched(&written["hpa"], &set).unwrap();
    assert_eq!(
        written["hpa"]["spec"]["behavior"]["scaleDown"]["selectPolicy"],
        "Disabled"
    );
    assert_eq!(case("10m", written).today().pod_seconds, promised);
}

#[test]
fn a_cache_that_protects_a_trigger_is_not_advised_against() {
    let (_, mut scenario) = read("10m", &[annotated(keda_worker(true), PERIOD, "3")]);
    let notes = scenario.assist(Way::Wake).unwrap().concat();
    assert!(notes.contains("keep useCachedMetrics"), "{notes}");
}
