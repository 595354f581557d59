//! `--manage-scale-down`. The bad days of the options test it with pods and a second controller.

use flyball_api::options::names::{FALLBACK_AFTER, FALLBACK_REPLICAS, PAUSED, SCHEDULE};
use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;
use flyball_api::time::Time;

use super::*;

const NINE_FOR_AN_HOUR: &str = "9 from 0 0 * * * to 0 1 * * * in UTC";
pub(super) const RESTORE: &str = "GET /api/v1/namespaces/shop/events/flyball-changes-";
pub(super) const STORE: &str = "PATCH /api/v1/namespaces/shop/events/flyball-changes-";

/// It has a scale-down window of a minute, and the built-in controller would scale down.
pub(super) fn disabled() -> Value {
    let policies = json!([{"type": "Percent", "value": 100, "periodSeconds": 15}, {"type": "Pods", "value": 1, "periodSeconds": 15}]);
    let mut hpa = hpa("True");
    hpa["spec"]["behavior"]["scaleDown"] =
        json!({"selectPolicy": "Disabled", "stabilizationWindowSeconds": 60, "policies": policies});
    limited_at(hpa, 6)
}

/// The same HPA after a sync that would have scaled down from so many replicas.
pub(super) fn limited_at(mut hpa: Value, replicas: i32) -> Value {
    let status = &mut hpa["status"];
    status["currentReplicas"] = replicas.into();
    status["desiredReplicas"] = replicas.into();
    status["conditions"] = json!([
        {"type": "ScalingActive", "status": "True"},
        {"type": "ScalingLimited", "status": "True", "reason": "ScaleDownLimit"},
        {"type": "AbleToScale", "status": "True", "reason": "ReadyForNewScale"},
    ]);
    hpa
}

pub(super) fn with_slow_scale_up() -> Value {
    let mut hpa = disabled();
    hpa["spec"]["behavior"]["scaleUp"] =
        json!({"policies": [{"type": "Pods", "value": 1, "periodSeconds": 300}]});
    hpa
}

/// The event of an earlier process.
fn five_removed() -> Value {
    let list = r#"[{"added":-5,"unixMs":946684700000}]"#;
    json!({"metadata": {"annotations": {"autoscaling.flyball.dev/scale-changes-v1": list}}})
}

pub(super) fn managing() -> Config {
    Config {
        mode: Mode::Assist {
            way: Way::Wake,
            manages_scale_down: true,
        },
        ..Config::default()
    }
}

impl World {
    /// Six pods for a load that needs two. The ScaledObject has the annotation, a period of 3 s, and `more`.
    pub(super) async fn managed(hpa: Value, more: &[(&str, &str)]) -> Self {
        let world = Self::with_config(managing(), hpa).await;
        world.annotate(more);
        world.set(6, 20);
        world
    }

    pub(super) fn synced(&self, hpa: &Value) {
        self.server.send(HPAS, "MODIFIED", hpa);
    }

    pub(super) fn annotate(&self, more: &[(&str, &str)]) {
        let mut annotations = json!({SYNC_PERIOD: "3", MANAGE_SCALE_DOWN: "true"});
        for (name, value) in more {
            annotations[name] = json!(value);
        }
        self.server.send(
            SCALED_OBJECTS,
            "MODIFIED",
            &scaled_object(&annotations, "False"),
        );
    }

    /// The first replica count that is written in the next `seconds`.
    pub(super) async fn written(&self, seconds: u64) -> Option<i64> {
        self.count("PUT", seconds).await;
        self.sent("/spec/replicas").first()?.as_i64()
    }

    /// The same, but returns right after the write.
    pub(super) async fn next_write(&self, seconds: u64) -> Option<i64> {
        for _ in 0..seconds {
            if let Some(replicas) = self.written(1).await {
                return Some(replicas);
            }
        }
        None
    }

    /// Waits for the scale-down from 6 to 2.
    pub(super) async fn scale_down(&self) {
        assert_eq!(self.next_write(70).await, Some(2));
    }

    pub(super) async fn assert_reports(&self, text: &str, seconds: u64) {
        self.count("PUT", seconds).await;
        let messages = json!(self.sent("/message")).to_string();
        assert!(messages.contains(text), "{messages}");
    }
}

#[tokio::test(start_paused = true)]
async fn it_scales_down_after_a_whole_window_with_the_chosen_policy() {
    for (value, replicas) in [
        ("true", Some(2)),
        ("Min", Some(5)),
        ("false", None),
        ("yes", None),
    ] {
        let world = World::managed(disabled(), &[(MANAGE_SCALE_DOWN, value)]).await;

        assert_eq!(world.written(59).await, None);
        assert_eq!(world.written(7).await, replicas, "{value}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_turn_reads_each_metric_once_and_writes_no_status() {
    let world = World::managed(disabled(), &[]).await;
    world.set(2, 20);

    assert_eq!(world.count(QUEUE, 60).await, 20);
    assert_eq!(world.count("PUT", 60).await, 0);
}

#[tokio::test(start_paused = true)]
async fn the_decision_is_reported_long_after_other_events_would_be_dropped() {
    let world = World::managed(disabled(), &[(PAUSED, "down"), (SYNC_PERIOD, "15")]).await;
    world
        .assert_reports("the metrics recommend 2, but the stabilization window", 16)
        .await;
    world.written(2 * 3600).await;

    for _ in 0..3 {
        world
            .assert_reports("Flyball keeps 6 replicas: scaling down is paused", 135)
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn without_the_field_or_the_flag_it_only_warns() {
    let without_flag = Config {
        mode: Mode::assist(Way::Wake),
        ..managing()
    };

    for (config, hpa, advice) in [
        (managing(), hpa("True"), "selectPolicy to Disabled"),
        (without_flag, disabled(), "--manage-scale-down"),
    ] {
        let world = World::with_config(config, hpa).await;
        world.annotate(&[]);
        world.set(6, 20);

        world.assert_reports(advice, 6).await;
        assert_eq!(world.written(400).await, None);
    }
}

#[tokio::test(start_paused = true)]
async fn a_scale_up_of_the_built_in_controller_stays_for_the_window() {
    let world = World::managed(disabled(), &[]).await;
    world.set(2, 20);
    world.written(90).await;

    world.set(6, 20);

    assert_eq!(world.written(59).await, None);
    assert_eq!(world.written(7).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn a_load_that_only_flyball_has_read_keeps_its_pods_for_the_window() {
    let mut hpa = disabled();
    let value = json!({"type": "External", "external": {"current": {"averageValue": "3334m"}}});
    hpa["status"]["currentMetrics"] = json!([value]);

    for (load, replicas) in [(40, Some(4)), (60, None)] {
        let world = World::managed(hpa.clone(), &[]).await;
        assert_eq!(world.written(40).await, None);
        world.set(6, load);
        assert_eq!(world.written(4).await, None);
        world.set(6, 20);

        assert_eq!(world.next_write(50).await, replicas, "{load}");
    }
}

#[tokio::test(start_paused = true)]
async fn it_waits_until_the_built_in_controller_would_scale_down_too() {
    let mut content = disabled();
    content["status"] = hpa("True")["status"].take();
    let world = World::managed(content, &[]).await;
    assert_eq!(world.written(120).await, None);

    world.server.send(HPAS, "MODIFIED", &disabled());

    assert_eq!(world.written(3).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn within_the_period_of_a_scale_up_policy_it_gives_back_what_it_has_removed() {
    let world = World::managed(with_slow_scale_up(), &[]).await;
    world.scale_down().await;

    world.set(2, 200);
    assert_eq!(world.written(3).await, Some(6));

    world.set(6, 200);
    assert_eq!(world.written(60).await, None);
}

#[tokio::test(start_paused = true)]
async fn it_stops_writing_if_argo_cd_resets_a_scale_down() {
    for in_git in [1, 6] {
        let world = World::managed(disabled(), &[]).await;
        world.scale_down().await;

        world.set_manager(Some("argocd-controller"), in_git);
        world.set(in_git, 20);
        world.annotate(&[(SCHEDULE, NINE_FOR_AN_HOUR)]);

        assert_eq!(world.count("PUT", 590).await, 0);
        world.assert_reports("a tool resets its writes", 0).await;
        assert_eq!(world.written(30).await, Some(9));
    }
}

#[tokio::test(start_paused = true)]
async fn a_pause_of_scale_ups_stops_those_of_flyball() {
    let world = World::managed(disabled(), &[(PAUSED, "all"), (SCHEDULE, NINE_FOR_AN_HOUR)]).await;

    world.set(6, 200);

    assert_eq!(world.count(&format!("PATCH {HPA}"), 30).await, 0);
    assert_eq!(world.written(0).await, None);
}

#[tokio::test(start_paused = true)]
async fn it_scales_neither_to_zero_nor_from_zero() {
    let mut hpa = disabled();
    hpa["spec"]["minReplicas"] = 0.into();
    let world = World::managed(hpa, &[]).await;

    world.set(6, 0);
    world.assert_reports("the last pod stays", 6).await;
    assert_eq!(world.written(60).await, Some(1));

    world.set(0, 100);
    world.annotate(&[(SCHEDULE, NINE_FOR_AN_HOUR)]);
    assert_eq!(world.written(60).await, None);
}

#[tokio::test(start_paused = true)]
async fn the_pauses_of_keda_win() {
    for (name, value, down, up) in [
        ("paused", "true", None, None),
        ("paused-replicas", "6", None, None),
        ("paused-scale-in", "yes", None, Some(9)),
        ("paused-scale-out", "true", Some(2), None),
        ("paused-scale-in", "false", Some(2), Some(9)),
    ] {
        let name = format!("autoscaling.keda.sh/{name}");
        let world = World::managed(disabled(), &[(&name, value)]).await;
        assert_eq!(world.written(90).await, down, "{name}");

        world.annotate(&[(&name, value), (SCHEDULE, NINE_FOR_AN_HOUR)]);
        assert_eq!(world.written(90).await, up, "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn in_an_outage_it_reads_once_and_the_fallback_goes_on() {
    let world = World::managed(
        disabled(),
        &[(FALLBACK_REPLICAS, "8"), (FALLBACK_AFTER, "2m")],
    )
    .await;

    world
        .server
        .answer(QUEUE, 500, failure(500, "InternalError", "no queue"));
    assert_eq!(world.count(QUEUE, 18).await, 1);

    let mut failing = disabled();
    failing["status"] = hpa("False")["status"].take();
    world.server.send(HPAS, "MODIFIED", &failing);
    assert_eq!(world.count(QUEUE, 118).await, 0);
    assert_eq!(world.written(0).await, None);
    assert_eq!(world.written(9).await, Some(8));
}

#[tokio::test(start_paused = true)]
async fn reads_that_fail_only_for_flyball_start_no_fallback() {
    let world = World::managed(
        disabled(),
        &[(FALLBACK_REPLICAS, "8"), (FALLBACK_AFTER, "0s")],
    )
    .await;

    world
        .server
        .answer(QUEUE, 403, failure(403, "Forbidden", "no permission"));

    world.assert_reports("recommend at most 5, but", 30).await;
    assert_eq!(world.written(40).await, Some(5));
}

#[tokio::test(start_paused = true)]
async fn a_scale_that_is_refused_again_and_again_is_reported() {
    let world = World::managed(disabled(), &[]).await;

    world.server.answer(&format!("PUT {SCALE}"), 403, json!({}));

    world
        .assert_reports("Flyball can't scale down, because its syncs fail", 90)
        .await;
}

#[tokio::test(start_paused = true)]
async fn before_1_37_it_writes_a_scale_up_and_a_reset_of_that_stops_no_scale_down() {
    for (manager, again) in [("kube-controller-manager", Some(4)), ("helm", None)] {
        let mut older = disabled();
        older["status"]["observedGeneration"].take();
        let world = World::managed(older.clone(), &[]).await;
        world.reverse(Some(manager), 9, 2).await;
        world.written(0).await;

        world.set(2, 40);
        assert_eq!(world.written(6).await, again, "{manager}");

        world.set(4, 10);
        world.synced(&limited_at(older, 4));
        assert_eq!(world.written(70).await, Some(1), "{manager}");
    }
}

#[tokio::test(start_paused = true)]
async fn it_gives_back_the_pods_of_several_steps() {
    let world = World::managed(with_slow_scale_up(), &[]).await;
    world.scale_down().await;
    world.set(2, 10);
    world.synced(&limited_at(with_slow_scale_up(), 2));
    assert_eq!(world.next_write(61).await, Some(1));

    world.set(1, 200);

    assert_eq!(world.written(3).await, Some(6));
}

#[tokio::test(start_paused = true)]
async fn it_gives_back_what_an_earlier_process_has_stored() {
    let world = World::with_config(managing(), with_slow_scale_up()).await;
    world.server.serve(RESTORE, five_removed());

    world.annotate(&[]);
    world.set(2, 200);

    assert_eq!(world.written(6).await, Some(7));
}

#[tokio::test(start_paused = true)]
async fn a_change_that_was_not_stored_is_sent_again_for_half_an_hour() {
    for (first_code, seconds, expected) in [(200, 5, 0), (500, 5, 1), (429, 600, 1), (500, 1800, 0)]
    {
        let world = World::managed(with_slow_scale_up(), &[]).await;
        world.server.answer(STORE, first_code, json!({}));
        world.scale_down().await;

        world.set(2, 20);
        let retries = world.count(STORE, seconds).await as u64;
        assert!(retries <= 5 + seconds / 30, "{retries} in {seconds} s");

        world.server.bodies();
        world.server.serve(STORE, json!({}));

        assert_eq!(world.count(STORE, 90).await, expected);
        let lists = json!(world.sent("/metadata/annotations")).to_string();
        assert_eq!(lists.matches(":-4,").count(), expected, "{lists}");
    }
}

#[tokio::test(start_paused = true)]
async fn stored_changes_are_not_replaced_before_they_are_read() {
    let world = World::managed(with_slow_scale_up(), &[]).await;
    world.server.answer(RESTORE, 500, json!({}));
    world.server.serve(STORE, json!({}));
    world.scale_down().await;
    world.set(2, 20);

    world.server.serve(RESTORE, five_removed());

    assert_eq!(world.count(STORE, 3).await, 1);
    let list = json!(world.sent("/metadata/annotations")).to_string();
    assert!(list.contains(":-5,") && list.contains(":-4,"), "{list}");
}

#[tokio::test(start_paused = true)]
async fn a_refused_scale_is_announced_twice_a_minute_and_stored_when_it_works() {
    let world = World::managed(with_slow_scale_up(), &[]).await;
    let write = format!("PUT {SCALE}");
    world.server.serve(STORE, json!({}));
    world.server.answer(&write, 403, json!({}));

    // The window ends after a minute, and each announcement is taken back.
    assert_eq!(world.count(STORE, 140).await, 6);

    world.server.serve(&write, json!({}));

    assert_eq!(world.count(STORE, 3).await, 1);
}

#[tokio::test(start_paused = true)]
async fn the_series_of_a_deleted_autoscaler_ends() {
    let world = World::managed(disabled(), &[]).await;
    let has_series = || {
        let families = world.registry.gather();
        families
            .iter()
            .any(|one| one.name().ends_with("desired_replicas"))
    };
    world.scale_down().await;
    assert!(has_series());

    world.server.send(HPAS, "DELETED", &disabled());
    world.count(QUEUE, 6).await;

    assert!(!has_series());
}

#[tokio::test(start_paused = true)]
async fn the_watch_shows_a_reset_that_the_built_in_controller_has_overwritten() {
    let world = World::managed(disabled(), &[]).await;
    world.set_manager(Some("flyball"), 2);
    world.scale_down().await;
    world.set(2, 20);
    world.written(1).await;

    for (manager, replicas) in [("argocd-controller", 1), ("kube-controller-manager", 2)] {
        let workload = world.set_manager(Some(manager), replicas);
        world.server.send(DEPLOYMENTS, "MODIFIED", &workload);
    }

    world
        .assert_reports("argocd-controller has undone", 3)
        .await;
}

#[tokio::test(start_paused = true)]
async fn without_a_watch_the_status_tells_a_reset_from_a_scale_up() {
    for (found, replicas, is_reset) in [(1, 2, true), (2, 6, false)] {
        let world = World::managed(disabled(), &[]).await;
        world.scale_down().await;

        let mut scaled = disabled();
        scaled["status"]["currentReplicas"] = found.into();
        scaled["status"]["desiredReplicas"] = replicas.into();
        scaled["status"]["lastScaleTime"] = json!(Time::from_millis(world.clock.now_ms()));
        world.server.send(HPAS, "MODIFIED", &scaled);
        world.set(replicas, 10 * replicas);
        world.count("PUT", 6).await;

        assert_eq!(
            world.sent("/reason").contains(&json!("ScaleUndone")),
            is_reset
        );
    }
}

#[tokio::test(start_paused = true)]
async fn the_window_goes_on_if_the_metrics_were_read_before_the_handover() {
    let world = World::with_config(managing(), disabled()).await;
    world.set(6, 20);
    world.written(40).await;

    world.annotate(&[]);

    assert_eq!(world.written(19).await, None);
    assert_eq!(world.written(7).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn a_scale_up_without_a_field_manager_is_no_reset() {
    let world = World::managed(disabled(), &[]).await;
    world.scale_down().await;

    world.set_manager(None, 6);
    world.set(6, 60);
    world.count("PUT", 30).await;

    assert!(!world.sent("/reason").contains(&json!("ScaleUndone")));
}

#[tokio::test(start_paused = true)]
async fn a_refused_scale_down_does_not_stay_in_the_stored_changes() {
    let world = World::managed(with_slow_scale_up(), &[]).await;
    world.server.answer(
        &format!("PUT {SCALE}"),
        403,
        failure(403, "Forbidden", "denied"),
    );

    world.count("PUT", 70).await;

    let stored = world.sent("/metadata/annotations/autoscaling.flyball.dev~1scale-changes-v1");
    assert!(stored[0].as_str().unwrap().contains(r#""added":-4"#));
    assert_eq!(stored.last().unwrap(), "[]");
}

#[tokio::test(start_paused = true)]
async fn with_select_policy_min_it_gives_back_no_faster_than_a_shorter_policy_allows() {
    let mut hpa = disabled();
    hpa["spec"]["behavior"]["scaleUp"] = json!({"selectPolicy": "Min", "policies": [
        {"type": "Pods", "value": 1, "periodSeconds": 15},
        {"type": "Pods", "value": 10, "periodSeconds": 600},
    ]});
    let world = World::managed(hpa, &[]).await;
    world.scale_down().await;
    world.set(2, 20);
    world.written(30).await;

    world.set(2, 200);

    assert_eq!(world.written(3).await, Some(3));
}

#[tokio::test(start_paused = true)]
async fn it_gives_back_while_another_metric_fails() {
    let world = World::managed(with_slow_scale_up(), &[]).await;
    world.scale_down().await;

    let mut hpa = with_slow_scale_up();
    let working = hpa["spec"]["metrics"][0].take();
    hpa["spec"]["metrics"] = json!([working, working]);
    hpa["spec"]["metrics"][1]["external"]["metric"]["name"] = "missing".into();
    hpa["status"]["currentMetrics"] = json!([{"type": "External"}, {"type": ""}]);
    hpa["status"]["conditions"][1]["reason"] = "ScaleUpLimit".into();
    world.server.send(HPAS, "MODIFIED", &hpa);
    world.set(2, 200);

    assert_eq!(world.written(3).await, Some(6));
}
