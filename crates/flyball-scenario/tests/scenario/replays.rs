//! Tests of replays.
#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use flyball_scenario::scenario::read::Document;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::figures::usage::above_target;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::recording::Recording;
use flyball_sim::run::{Edit, Mute, Replay, Sync, Watcher, run_without_quiet_syncs};
use flyball_sim::world::World;
use serde_json::{Value, json};

const SPIKE: &str = include_str!("../../../../scenarios/article-spike.yaml");

fn world(changes: &[(&str, Value)]) -> World {
    let open = |_: &str| Err("there are no files".to_owned());
    let mut document = Document::read(SPIKE.as_bytes(), &open).unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document.scenario().unwrap().world().unwrap()
}

/// Counts the syncs that ran.
struct Syncs(usize);

impl Watcher for Syncs {
    type Voice = Mute;

    fn synced(&mut self, _: Sync<'_, Mute>) {
        self.0 += 1;
    }
}

fn syncs_with_skipping(world: &World) -> usize {
    let mut syncs = Syncs(0);
    run_without_quiet_syncs(world, &mut syncs);
    syncs.0
}

fn waves(noise: &str, every: &str) -> Value {
    let wave = json!({"sine": {"low": "1", "high": "9", "period": "70m"}});
    json!({"sum": [wave, {"noise": {"amplitude": noise, "every": every}}]})
}

#[test]
fn skipping_quiet_syncs_changes_no_size() {
    let scrapes = [
        json!({}),
        json!({"interval": "15s", "window": "15s", "lag": "5s"}),
        json!({"interval": "60s", "window": "2m", "lag": "20s", "from": "Ready"}),
    ];
    let windows = |up: i32, down: i32| json!({"scaleUp": {"stabilizationWindowSeconds": up}, "scaleDown": {"stabilizationWindowSeconds": down}});
    let others = [
        ("hpa.spec.behavior", Value::Null),
        ("hpa.spec.behavior", windows(0, 0)),
        ("hpa.spec.behavior", windows(120, 900)),
        (
            "hpa.spec.behavior",
            json!({"scaleUp": {"tolerance": 0, "policies": [{"type": "Pods", "value": 1, "periodSeconds": 300}]}}),
        ),
        ("hpa.spec.maxReplicas", json!(8)),
        ("hpa.spec.syncPeriodSeconds", json!(7)),
        ("rollouts", json!(["20m", "100m"])),
        (
            "oddPods",
            json!([{"every": 5, "load": 2}, {"only": [1], "unready": [["72m", "73m"]]}]),
        ),
        ("quota", json!(7)),
        ("load.each", json!({"cpu": "100m"})),
    ];
    let mut all = 0;
    let mut ran = 0;
    for (seed, (noise, every)) in [("100m", "15s"), ("900m", "5m"), ("3", "1m")]
        .iter()
        .enumerate()
    {
        for (scrape, other) in scrapes
            .iter()
            .flat_map(|it| others.iter().map(move |other| (it, other)))
        {
            let world = world(&[
                ("duration", json!("5h")),
                ("seed", json!(seed)),
                ("load.cpu", waves(noise, every)),
                ("scrape", scrape.clone()),
                other.clone(),
            ]);
            let recording = Recording::of(&world);
            let expected = Replay::of_recording(&world, &recording, 0);
            assert_eq!(
                Replay::of(&world, 0, &[]),
                expected,
                "{noise} {scrape} {other:?}"
            );
            all += recording.syncs[0].len();
            ran += syncs_with_skipping(&world);
        }
    }
    assert!(ran * 10 < all * 9, "{ran} of {all} syncs ran");
}

#[test]
fn skipping_changes_no_size_with_memory_fixed_bounds_or_edits() {
    let target = |name: &str| json!({"type": "Resource", "resource": {"name": name, "target": {"type": "Utilization", "averageUtilization": 70}}});
    let memory = json!({"sum": [{"sine": {"low": "300Mi", "high": "800Mi", "period": "190m"}}, {"noise": {"amplitude": "40Mi", "every": "2m"}}]});
    let with_memory = [
        (
            "deployment.spec.template.spec.containers[0].resources.requests.memory",
            json!("1Gi"),
        ),
        ("hpa.spec.metrics", json!([target("cpu"), target("memory")])),
        ("load.each", json!({"memory": memory})),
    ];
    let with_bounds = |world: &World, minimum, maximum| {
        let mut hpa = (*world.autoscalers[0].hpa).clone();
        (hpa.spec.min_replicas, hpa.spec.max_replicas) = (Some(minimum), maximum);
        world.autoscalers[0].with(hpa)
    };

    for (minimum, maximum, more) in [
        (10, 10, &[][..]),
        (10, 30, &[]),
        (10, 30, &with_memory),
        (10, 10, &with_memory),
    ] {
        let mut skipping = world(
            &[
                &[
                    ("duration", json!("12h")),
                    ("load.cpu", waves("900m", "1m")),
                ],
                more,
            ]
            .concat(),
        );
        skipping.autoscalers[0] = with_bounds(&skipping, minimum, maximum);
        let edits = [
            Edit::spec(9000, with_bounds(&skipping, 2, 30)),
            Edit::spec(20_000, with_bounds(&skipping, minimum, maximum)),
            Edit::size(31_000, 14),
        ];

        // An option may depend on the time, so it turns the skipping off.
        let mut whole = skipping.clone();
        let mut hpa = (*whole.autoscalers[0].hpa).clone();
        hpa.metadata
            .annotations
            .insert("autoscaling.flyball.dev/any".to_owned(), String::new());
        whole.autoscalers[0] = whole.autoscalers[0].with(hpa);

        for edits in [&edits[..], &[]] {
            assert_eq!(
                Replay::of(&skipping, 0, edits),
                Replay::of(&whole, 0, edits),
                "{minimum} {maximum} {more:?}"
            );
        }
        assert!(
            syncs_with_skipping(&skipping) * 10 < syncs_with_skipping(&whole) * 9,
            "{minimum} {maximum} {more:?}"
        );
    }
}

#[test]
fn a_steady_load_needs_two_syncs_unless_an_option_may_depend_on_the_time() {
    let mut world = world(&[("duration", json!("1h")), ("load.cpu", json!("3"))]);
    assert_eq!(syncs_with_skipping(&world), 2);
    let mut hpa = (*world.autoscalers[0].hpa).clone();
    let annotations = &mut hpa.metadata.annotations;
    annotations.insert("autoscaling.flyball.dev/any".to_owned(), String::new());
    world.autoscalers[0] = world.autoscalers[0].with(hpa);
    assert_eq!(syncs_with_skipping(&world), 241);
}

#[test]
fn an_edit_applies_from_its_second_on() {
    let world = world(&[("load.cpu", json!("3"))]);
    let mut hpa = (*world.autoscalers[0].hpa).clone();
    hpa.spec.min_replicas = Some(6);
    let edits = [
        Edit::spec(100, world.autoscalers[0].with(hpa)),
        Edit::size(200, 9),
    ];
    let replay = Replay::of(&world, 0, &edits);
    assert_eq!(replay.sizes()[..3], [(0, 4), (105, 6), (200, 9)]);
}

#[test]
fn the_figures_of_a_replay_are_those_of_the_run() {
    let world = world(&[("duration", json!("3h")), ("load.cpu", waves("3", "1m"))]);
    let recording = Recording::of(&world);
    let capacity = Capacity::of(&world, 0, &Yardstick::default()).unwrap();
    let replay = Replay::of(&world, 0, &[]);
    let mut usage = replay.usage(&world, &capacity, 0..1000);
    usage.add(&replay.usage(&world, &capacity, 1000..world.end + 1));
    let figures = &recording.figures[0];
    assert!(figures.flaps > 0 && figures.unserved_milli > 0);
    assert_eq!(
        [usage.pod_seconds, usage.changes, usage.flaps],
        [figures.pod_seconds, figures.actions, figures.flaps]
    );
    let unserved = flyball_sim::number::float(figures.unserved_milli) / 1000.0;
    assert!((usage.missing_pod_seconds - unserved).abs() < 1e-6);
    let times = above_target(&world, &recording, 0, |pods| pods.ready);
    let above: i32 = times.iter().map(|time| time.end - time.start).sum();
    assert_eq!(i64::from(above), figures.seconds_above_target);
}
