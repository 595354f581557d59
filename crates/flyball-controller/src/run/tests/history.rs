//! `--keep-history`: what a second controller makes of what the first one has stored.

use super::*;
use crate::config::HistoryPlace;

const MAPS: &str = "/api/v1/namespaces/flyball/configmaps";
const MINUTE: Duration = Duration::from_mins(1);
const START_MS: i64 = 946_684_800_000;

impl World {
    /// A controller with this configuration, whose clock starts at `now_ms`. Its cache need not show its own writes.
    pub(super) async fn with_config(server: Scripted, mut config: Config, now_ms: i64) -> Self {
        let clock = Clock::starting_at(now_ms);
        let registry = Registry::new();
        let reports = Arc::new(Reports::default());
        let surroundings = Surroundings::new(
            server.transport(),
            clock.clone(),
            registry.clone(),
            reports.clone(),
        );

        config.gates = config.gates.with(Gate::StaleCacheCheck, false);
        let mut controller = Controller::start(config, surroundings).unwrap();
        controller.wait_until_ready().await;
        Self {
            server,
            clock,
            reports,
            registry,
            controller,
        }
    }

    /// The texts of the history that were written since the last call.
    fn written(&self) -> Vec<String> {
        let bodies = self.server.bodies().into_iter();
        let texts = bodies.map(|body| Some(body["data"]["history.json"].as_str()?.to_owned()));
        texts.flatten().collect()
    }

    /// After how many seconds the size is first written, and which.
    async fn first_step(&self) -> (i64, i32) {
        let started_ms = self.clock.now_ms();
        let reports = self.pass(10 * MINUTE).await;
        let step = reports.iter().find(|one| one.scale_puts > 0).unwrap();
        let seconds = (step.started_ms - started_ms) / 1000;
        (seconds, step.replicas_after.unwrap())
    }
}

/// A cluster whose two pods use so many thousandths of a core, and whose ConfigMaps all have this text.
fn cluster(hpa: Value, millis: u32, text: &str) -> Scripted {
    let server = World::cluster(vec![hpa], Vec::new());
    server.serve(&format!("GET {METRICS}"), usage(millis));
    let map = json!({"metadata": {"resourceVersion": "7"}, "data": {"history.json": text}});
    for verb in ["GET", "PATCH"] {
        for request in requests(verb) {
            server.serve(&request, map.clone());
        }
    }
    server
}

fn requests(verb: &str) -> impl Iterator<Item = String> {
    (0..16).map(move |part| format!("{verb} {MAPS}/lease-history-{part}"))
}

async fn leader(server: Scripted, now_ms: i64) -> World {
    let config = Config {
        history: Some(HistoryPlace::beside_lease("flyball", "lease")),
        ..Config::default()
    };
    World::with_config(server, config, now_ms).await
}

/// An HPA that may add or remove one pod in two minutes, without windows.
fn slow() -> Value {
    let policy = json!({"type": "Pods", "value": 1, "periodSeconds": 120});
    let rules =
        json!({"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": [policy]});
    let mut hpa = hpa(1, 10);
    hpa["spec"]["behavior"] = json!({"scaleUp": rules, "scaleDown": rules});
    hpa
}

/// A history in format 1 with this entry.
fn text(mut entry: Value) -> String {
    entry["uid"] = json!("u-1");
    json!({"version": 1, "writtenAt": "2000-01-01T00:00:00Z", "autoscalers": {"shop/web": entry}})
        .to_string()
}

#[tokio::test(start_paused = true)]
async fn a_window_goes_on_after_a_crash_whatever_the_clock_of_the_next_leader_says() {
    let first = leader(cluster(hpa(1, 10), 10, ""), START_MS).await;
    first.pass(4 * MINUTE + Duration::from_secs(1)).await;
    let text = first.written().pop().unwrap();
    for minutes in [0, 4, 8] {
        let next = leader(cluster(hpa(1, 10), 10, &text), START_MS + minutes * 60_000).await;
        assert_eq!(next.first_step().await, (75, 1), "{text}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_window_for_scaling_up_goes_on_after_a_stop() {
    let mut hpa = slow();
    hpa["spec"]["behavior"]["scaleUp"]["stabilizationWindowSeconds"] = json!(100);
    let first = leader(cluster(hpa.clone(), 100, ""), START_MS).await;
    first.pass(Duration::from_secs(80)).await;
    first.controller.stop().await;
    let text = first.written().pop().unwrap();
    let next = leader(cluster(hpa, 100, &text), START_MS).await;
    assert_eq!(next.first_step().await, (30, 3), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_higher_recommendation_is_stored_at_once() {
    let first = leader(cluster(hpa(1, 10), 10, ""), START_MS).await;
    first.pass(4 * MINUTE + Duration::from_secs(1)).await;
    first.server.serve(&format!("GET {METRICS}"), usage(50));
    first.pass(Duration::from_secs(15)).await;
    let text = first.written().pop().unwrap();
    let next = leader(cluster(hpa(1, 10), 10, &text), START_MS).await;
    assert_eq!(next.first_step().await, (315, 1), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_step_is_stored_before_it_is_made() {
    let server = cluster(slow(), 100, "");
    server.hang(&format!("PUT {SCALE}"));
    let first = leader(server, START_MS).await;
    first.pass(Duration::from_secs(1)).await;
    let text = first.written().pop().unwrap();
    let server = cluster(slow(), 100, &text);
    server.serve(&format!("GET {SCALE}"), scale(3));
    let next = leader(server, START_MS).await;
    assert_eq!(next.first_step().await, (120, 4), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_stored_step_allows_nothing_more_in_the_other_direction() {
    for (step, millis, from, to) in [(-3, 200, 2, 3), (3, 1, 5, 4)] {
        let server = cluster(slow(), millis, &text(json!({"steps": [[step, 1000]]})));
        server.serve(&format!("GET {SCALE}"), scale(from));
        assert_eq!(leader(server, START_MS).await.first_step().await, (0, to));
    }
}

#[tokio::test(start_paused = true)]
async fn with_a_history_that_cannot_be_used_it_starts_as_kubernetes_does() {
    let good = text(json!({"recommendations": [[2, 290_000]], "later": {"atMost": 1}}));
    let next = leader(cluster(hpa(1, 10), 10, &good), START_MS).await;
    assert_eq!(next.first_step().await, (15, 1));
    for (text, warning) in [
        (String::new(), None),
        (good.replace("u-1", "u-0"), None),
        (good[..40].to_owned(), Some("is damaged")),
        (good.replace("290000", "-1"), Some("is damaged")),
        (
            good.replace(r#""version":1"#, r#""version":2"#),
            Some("has format 2"),
        ),
        (
            good.replace("2000-01-01T00:00", "1999-12-31T23:49"),
            Some("not within 10 minutes"),
        ),
    ] {
        let next = leader(cluster(hpa(1, 10), 10, &text), START_MS).await;
        let reports = next.pass(Duration::from_secs(1)).await;
        let found = reports[0].events.first().map(|event| &event.message);
        assert_eq!(found.is_some(), warning.is_some(), "{text}: {found:?}");
        assert!(
            found
                .zip(warning)
                .is_none_or(|(found, part)| found.contains(part)),
            "{found:?}"
        );
        assert_eq!(next.first_step().await, (314, 1), "{text}");
    }
}

#[tokio::test(start_paused = true)]
async fn without_a_response_about_the_history_scaling_goes_on_with_a_warning() {
    for (verb, reason) in [
        ("GET", "FailedRestoreHistory"),
        ("PATCH", "FailedStoreHistory"),
    ] {
        let server = cluster(slow(), 100, "");
        requests(verb).for_each(|request| server.hang(&request));
        let reports = leader(server, START_MS)
            .await
            .pass(Duration::from_secs(11))
            .await;
        assert_eq!(reports[0].replicas_after, Some(3));
        assert_eq!(reasons(&reports[0])[0], reason);
    }
}

#[tokio::test(start_paused = true)]
async fn an_autoscaler_at_rest_causes_no_write() {
    let world = leader(cluster(slow(), 50, ""), START_MS).await;
    world.pass(60 * MINUTE).await;
    world.controller.stop().await;
    assert_eq!(world.written(), [] as [&str; 0]);
}

#[tokio::test(start_paused = true)]
async fn many_steps_share_a_write_and_a_config_map_gets_at_most_one_each_second() {
    use crate::sync::history::{Keeper, Latest};

    let server = cluster(slow(), 50, "");
    let clock = Clock::starting_at(START_MS);
    let place = HistoryPlace::beside_lease("flyball", "lease");
    let keeper = Keeper::new(&place, &server.client(&clock).with_rate(UNLIMITED), &clock);
    let settings = Config::default().settings();
    let policy = flyball_hpa::lower::policy(&serde_json::from_value(slow()).unwrap(), &settings);
    // 2,000 HPAs make a step within two seconds.
    let steps = (0..2000).map(async |number| {
        let key = ObjectKey::new("shop", format!("web-{number}"));
        clock.sleep(Duration::from_millis(number)).await;
        keeper.restore(&key, "u").await.unwrap();
        let latest = Latest {
            uid: "u",
            policy: &policy,
            history: &flyball_core::history::History::default(),
            size: Some(2),
            next_size: Some(3),
        };
        keeper.keep(&key, latest).await.unwrap();
    });
    futures::future::join_all(steps).await;
    assert_eq!(server.bodies().len(), 3 * 16);
}

#[tokio::test(start_paused = true)]
async fn replicas_that_were_set_while_no_controller_ran_enter_the_window() {
    let entry = json!({"recommendations": [[2, 240_000]], "later": {"atMost": 1}});
    let mut with_count = entry.clone();
    with_count["replicas"] = json!(2);
    for (entry, replicas, seconds) in [
        (&with_count, 2, 75),
        (&with_count, 9, 315),
        (&entry, 2, 75),
        (&entry, 9, 315),
    ] {
        let server = cluster(hpa(1, 10), 10, &text(entry.clone()));
        server.serve(&format!("GET {SCALE}"), scale(replicas));
        let step = leader(server, START_MS).await.first_step().await;
        assert_eq!(step, (seconds, 1), "{entry} {replicas}");
    }
}
