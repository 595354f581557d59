//! Managed scale-down with the values in the status.

use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;

use super::scale_down::{disabled, limited_at};
use super::*;

pub(super) const STABILIZED: &str = "ScaleDownStabilized";
pub(super) const READY: &str = "ReadyForNewScale";

/// The HPA after a sync that has found this average for so many replicas. `reason` says whether its window has a higher entry.
pub(super) fn synced(replicas: i32, average: &str, reason: &str) -> Value {
    let mut hpa = limited_at(disabled(), replicas);
    let value = json!({"type": "External", "external": {"current": {"averageValue": average}}});

    hpa["status"]["currentMetrics"] = json!([value]);
    hpa["status"]["conditions"][2]["reason"] = reason.into();
    hpa
}

/// As Kubernetes 1.34 has it.
pub(super) fn without_generation(mut hpa: Value) -> Value {
    hpa["metadata"]["generation"].take();
    hpa["status"]["observedGeneration"].take();
    hpa
}

impl World {
    /// Six pods, whose metric only the built-in controller can read.
    async fn without_reads(hpa: Value) -> Self {
        let world = Self::managed(hpa, &[]).await;
        world.set_pods(6, 6);
        world
    }

    fn forbid_external_reads(&self) {
        let annotations = json!({SYNC_PERIOD: "3", MANAGE_SCALE_DOWN: "true"});
        let mut owner = scaled_object(&annotations, "False");
        owner["spec"]["triggers"] =
            json!([{"type": "kafka", "metadata": {"excludePersistentLag": "true"}}]);

        self.server.send(SCALED_OBJECTS, "MODIFIED", &owner);
    }

    fn set_pods(&self, replicas: i32, pods: i32) {
        let scale = json!({"spec": {"replicas": replicas}, "status": {"replicas": pods, "selector": "app=web"}});
        self.server.serve(&format!("GET {SCALE}"), scale);
        let refusal = failure(403, "Forbidden", "no permission");
        self.server.answer(QUEUE, 403, refusal);
    }
}

#[tokio::test(start_paused = true)]
async fn after_an_hour_with_an_empty_queue_the_unchanged_status_still_counts() {
    let paused = [("autoscaling.flyball.dev/paused", "down")];
    let empty = synced(6, "0", READY);

    for hpa in [empty.clone(), without_generation(empty)] {
        let world = World::managed(hpa, &paused).await;
        world.set_pods(6, 6);
        assert_eq!(world.written(3600).await, None);

        world.annotate(&[]);

        assert_eq!(world.written(7).await, Some(1));
    }
}

#[tokio::test(start_paused = true)]
async fn a_rounded_average_keeps_a_pod_until_the_next_sync_of_the_built_in_controller() {
    let world = World::without_reads(synced(6, "3334m", READY)).await;
    assert_eq!(world.next_write(66).await, Some(3));

    world.set_pods(3, 3);
    assert_eq!(world.written(30).await, None);

    world.synced(&synced(3, "6667m", READY));
    assert_eq!(world.written(5).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn that_pod_also_goes_while_the_window_has_a_higher_value_than_the_last() {
    let world = World::without_reads(synced(6, "3334m", STABILIZED)).await;
    assert_eq!(world.next_write(66).await, Some(3));

    world.set_pods(3, 3);
    world.synced(&synced(3, "0", STABILIZED));

    assert_eq!(world.next_write(20).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn a_read_that_fits_the_rounded_average_makes_that_one_step() {
    let world = World::managed(synced(6, "3334m", READY), &[]).await;

    assert_eq!(world.next_write(66).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn a_peak_that_only_the_built_in_controller_has_read_stays_for_the_window() {
    let world = World::managed(synced(6, "3334m", STABILIZED), &[]).await;
    world.written(30).await;

    world.synced(&synced(6, "7500m", STABILIZED));
    world.written(15).await;
    world.synced(&synced(6, "3334m", STABILIZED));

    assert_eq!(world.next_write(20).await, Some(5));
    world.set(5, 20);
    let mut content = synced(5, "4", STABILIZED);
    content["status"]["conditions"][1]["reason"] = "DesiredWithinRange".into();
    world.synced(&content);
    assert_eq!(world.written(30).await, None);

    world.synced(&synced(5, "4", READY));
    assert_eq!(world.written(4).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn an_average_counts_the_surge_of_a_rollout_that_has_just_ended() {
    let world = World::without_reads(synced(6, "1", STABILIZED)).await;
    world.set_pods(6, 9);
    world.written(30).await;

    world.synced(&synced(6, "5", READY));
    world.set_pods(6, 6);

    assert_eq!(world.next_write(40).await, Some(5));
}

#[tokio::test(start_paused = true)]
async fn without_a_generation_a_changed_spec_keeps_pods_until_the_built_in_controller_has_synced() {
    let mut hpa = without_generation(synced(6, "0", READY));
    hpa["spec"]["minReplicas"] = 6.into();
    let world = World::without_reads(hpa.clone()).await;
    world.written(90).await;

    hpa["spec"]["minReplicas"] = 2.into();
    hpa["spec"]["metrics"][0]["external"]["target"]["averageValue"] = "5".into();
    world.synced(&hpa);

    assert_eq!(world.written(15).await, None);
    assert_eq!(world.written(12).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn a_failed_metric_keeps_pods_although_the_condition_stays() {
    let mut hpa = synced(6, "0", READY);
    hpa["status"]["conditions"][0]["status"] = "False".into();
    let world = World::managed(hpa, &[]).await;

    assert_eq!(world.written(300).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_metric_of_pods_is_read_once_in_each_global_period_even_without_extra_reads() {
    let pods = "GET /apis/metrics.k8s.io/";
    let mut hpa = synced(6, "0", STABILIZED);
    let cpu =
        json!({"type": "Resource", "resource": {"name": "cpu", "target": {"averageValue": "1"}}});
    hpa["spec"]["metrics"] = json!([hpa["spec"]["metrics"][0], cpu]);
    hpa["spec"]["behavior"]["scaleDown"]["stabilizationWindowSeconds"] = 3600.into();
    let world = World::managed(hpa, &[]).await;
    world.forbid_external_reads();
    world.count(pods, 60).await;

    assert_eq!(world.count(pods, 300).await, 20);
}

#[tokio::test(start_paused = true)]
async fn a_metric_that_it_must_not_read_is_taken_from_the_status() {
    let world = World::managed(synced(6, "5", READY), &[]).await;

    world.forbid_external_reads();

    assert_eq!(world.count(QUEUE, 90).await, 0);
    assert_eq!(world.written(0).await, Some(3));
}
