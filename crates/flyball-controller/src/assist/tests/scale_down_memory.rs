//! What managed scale-down remembers of both controllers. The seeded days of `flyball-conform` compare it with Kubernetes alone.

use flyball_api::time::Time;

use super::scale_down::{RESTORE, STORE, managing};
use super::status_values::{READY, STABILIZED, synced, without_generation};
use super::*;

/// It may lose one pod in ten minutes.
fn with_slow_scale_down(mut hpa: Value) -> Value {
    let pods = |value, seconds| json!([{"type": "Pods", "value": value, "periodSeconds": seconds}]);
    hpa["spec"]["behavior"]["scaleDown"]["policies"] = pods(1, 600);
    hpa["spec"]["behavior"]["scaleUp"] = json!({"policies": pods(20, 15)});
    hpa
}

/// The status of a sync that has kept its replicas, with this reason for `ScalingLimited`.
fn within_range(mut hpa: Value) -> Value {
    hpa["status"]["conditions"][1]["reason"] = "DesiredWithinRange".into();
    hpa
}

fn without_window(mut hpa: Value) -> Value {
    hpa["spec"]["behavior"]["scaleDown"]["stabilizationWindowSeconds"].take();
    hpa
}

impl World {
    /// The built-in controller scales up. Returns its `lastScaleTime`.
    async fn scale_up(&self, from: i32, to: i32) -> Value {
        let time = json!(Time::from_millis(self.clock.now_ms()));
        let mut hpa = with_slow_scale_down(within_range(synced(from, "20", "SucceededRescale")));
        hpa["status"]["desiredReplicas"] = to.into();
        hpa["status"]["lastScaleTime"] = time.clone();

        self.set(to, 10 * to);
        self.synced(&hpa);
        self.written(15).await;
        time
    }
}

#[tokio::test(start_paused = true)]
async fn a_policy_counts_the_last_scale_up_of_the_built_in_controller() {
    for (steps, replicas) in [(&[6, 16][..], 5), (&[6, 12, 16], 11)] {
        let steady = with_slow_scale_down(within_range(synced(6, "10", READY)));
        let world = World::managed(steady, &[]).await;
        world.set(6, 60);
        world.written(30).await;

        let mut time = Value::Null;
        for step in steps.windows(2) {
            time = world.scale_up(step[0], step[1]).await;
        }
        let mut idle = with_slow_scale_down(synced(16, "0", READY));
        idle["status"]["lastScaleTime"] = time;
        world.set(16, 0);
        world.synced(&idle);

        assert_eq!(world.next_write(70).await, Some(replicas));
    }
}

#[tokio::test(start_paused = true)]
async fn a_scale_down_policy_goes_on_after_a_restart() {
    let own = r#"[{"added":-1,"unixMs":946684700000}]"#;
    let built_in = r#"[{"added":3,"unixMs":946684600000}]"#;
    let event = |built_in: Option<&str>| {
        json!({"metadata": {"annotations": {
            "autoscaling.flyball.dev/scale-changes-v1": own,
            "autoscaling.flyball.dev/built-in-scale-changes-v1": built_in,
        }}})
    };

    for (code, stored, seconds, replicas) in [
        (200, event(None), 490, 5),
        (200, event(Some(built_in)), 50, 3),
        (500, json!({}), 590, 5),
    ] {
        let hpa = with_slow_scale_down(synced(6, "0", READY));
        let world = World::with_config(managing(), hpa).await;
        world.server.answer(RESTORE, code, stored);
        world.server.serve(STORE, json!({}));
        world.annotate(&[]);
        world.set(6, 0);

        assert_eq!(world.written(seconds).await, None);
        assert_eq!(world.next_write(20).await, Some(replicas));
    }
}

#[tokio::test(start_paused = true)]
async fn the_status_shows_that_the_clusters_window_is_longer() {
    let held = |average| without_window(within_range(synced(12, average, STABILIZED)));
    let world = World::managed(without_window(within_range(synced(12, "10", READY))), &[]).await;
    world.set(12, 120);
    world.written(60).await;

    for (load, average, seconds) in [(100, "8334m", 90), (60, "5", 200), (20, "1667m", 115)] {
        world.set(12, load);
        world.synced(&held(average));
        assert_eq!(world.written(seconds).await, None);
    }
    world.synced(&without_window(synced(12, "1667m", STABILIZED)));

    assert_eq!(world.next_write(20).await, Some(10));
}

#[tokio::test(start_paused = true)]
async fn until_the_clusters_window_is_measured_only_the_status_ends_an_entry() {
    let held = without_window(within_range(synced(6, "0", STABILIZED)));
    let world = World::managed(held, &[]).await;
    world.set(6, 0);
    assert_eq!(world.written(400).await, None);

    world.synced(&without_window(synced(6, "0", STABILIZED)));
    assert_eq!(world.next_write(5).await, Some(5));

    world.set(5, 0);
    world.synced(&without_window(synced(5, "0", READY)));
    assert_eq!(world.next_write(20).await, Some(1));
}

#[tokio::test(start_paused = true)]
async fn without_a_generation_only_changing_metrics_stop_a_scale_down() {
    for (field, values, replicas) in [
        ("/spec/maxReplicas", [json!(99), json!(100)], Some(1)),
        (
            "/spec/metrics/0/external/target/averageValue",
            [json!("9"), json!("10")],
            None,
        ),
    ] {
        let mut hpa = without_generation(synced(6, "0", READY));
        let world = World::managed(hpa.clone(), &[]).await;
        world.set(6, 0);

        for value in values.iter().cycle().take(13) {
            *hpa.pointer_mut(field).unwrap() = value.clone();
            world.synced(&hpa);
            world.count("PUT", 10).await;
        }

        let bodies = json!(world.server.bodies());
        let written =
            (bodies.as_array().unwrap().iter()).find_map(|one| one["spec"]["replicas"].as_i64());
        assert_eq!(written, replicas);
        let has_warned = bodies.to_string().contains("in the spec keep changing");
        assert_eq!(has_warned, replicas.is_none());
    }
}

#[tokio::test(start_paused = true)]
async fn a_status_that_stays_behind_its_own_reads_is_reported_with_the_cause() {
    for (is_edited, cause) in [
        (true, "another client writes the HPA"),
        (false, "has not changed since"),
    ] {
        let mut hpa = within_range(synced(6, "10", READY));
        let world = World::managed(hpa.clone(), &[]).await;

        for version in 11..120 {
            if is_edited {
                hpa["metadata"]["resourceVersion"] = version.to_string().into();
                world.synced(&hpa);
            }
            world.count("PUT", 1).await;
        }

        world.assert_reports(cause, 15).await;
    }
}
