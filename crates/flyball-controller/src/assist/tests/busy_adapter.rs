//! What still happens while the adapter has no capacity to spare.

use flyball_api::options::names::SCHEDULE;

use super::scale_down::{disabled, with_slow_scale_up};
use super::*;

impl World {
    /// From now on, each response takes two seconds instead of none, and three more HPAs want to read. Returns when only probes are left.
    async fn slow_down(&self) {
        for name in ["mail", "search", "video"] {
            let mut other = hpa("True");
            other["metadata"] =
                json!({"namespace": "shop", "name": name, "annotations": {SYNC_PERIOD: "3"}});
            self.server.send(HPAS, "ADDED", &other);
        }
        self.count(QUEUE, 10).await;

        self.server.delay(QUEUE, Duration::from_secs(2));
        self.count(QUEUE, 60).await;
    }
}

/// The built-in controller recommends no scale-down.
fn content() -> Value {
    let mut content = disabled();
    content["status"] = hpa("True")["status"].take();
    content
}

#[tokio::test(start_paused = true)]
async fn reads_become_rare_and_an_event_names_the_adapter() {
    let world = World::start(Way::Wake, hpa("True")).await;

    world.slow_down().await;

    assert!(world.count(QUEUE, 45).await <= 4);
    let messages = json!(world.sent("/message")).to_string();
    assert!(
        messages.contains("every 3s, because responses of the adapter for external metrics take 1.9 s, and took 0 s at best; "),
        "{messages}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_wake_takes_the_place_of_a_read() {
    let reads_with_queue = async |queue| {
        let world = World::start(Way::Wake, hpa("True")).await;
        world.server.delay(QUEUE, Duration::from_secs(1));
        world.set(2, queue);

        world.count(QUEUE, 4).await;
        world.count(QUEUE, 60).await
    };

    assert!(reads_with_queue(60).await < reads_with_queue(20).await);
}

#[tokio::test(start_paused = true)]
async fn a_scale_down_follows_the_status_at_once() {
    let world = World::managed(content(), &[]).await;
    world.slow_down().await;

    let mut limited = disabled();
    let value = json!({"type": "External", "external": {"current": {"averageValue": "3"}}});
    limited["status"]["currentMetrics"] = json!([value]);
    world.synced(&limited);

    assert_eq!(world.written(7).await, Some(2));
}

#[tokio::test(start_paused = true)]
async fn a_schedule_does_not_wait() {
    // A probe would apply the schedule, too, but not for each of these starts.
    for start in [0, 5, 10] {
        let nine = "9 from 2 0 * * * to 0 1 * * * in UTC";
        let world = World::managed(content(), &[(SCHEDULE, nine)]).await;
        world.count(QUEUE, start).await;
        world.slow_down().await;

        world.clock.sleep_until(946_684_800_000 + 119_000).await;
        assert_eq!(world.written(0).await, None);

        assert_eq!(world.written(6).await, Some(9), "{start}");
    }
}

#[tokio::test(start_paused = true)]
async fn removed_pods_return_within_the_global_period() {
    let world = World::managed(with_slow_scale_up(), &[]).await;
    world.scale_down().await;
    world.server.send(HPAS, "MODIFIED", &content());
    world.set(2, 20);
    world.slow_down().await;

    let mut limited = with_slow_scale_up();
    limited["status"]["conditions"][1]["reason"] = "ScaleUpLimit".into();
    world.server.send(HPAS, "MODIFIED", &limited);
    world.set(2, 200);

    assert_eq!(world.written(20).await, Some(6));
}
