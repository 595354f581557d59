//! Tests of the pods behind one decision.

use flyball_scenario::scenario::read::Document;
use flyball_sim::Second;
use flyball_sim::pod_details::call;
use flyball_sim::recording::Recording;

const SPIKE: &str = include_str!("../../../../scenarios/article-spike.yaml");

/// Number of pods, age, stage, how they are counted, and their usage.
type Row = (i32, Second, &'static str, &'static str, Option<i64>);

#[test]
fn pods_are_reported_as_the_decision_counted_them() {
    let document = Document::read(SPIKE.as_bytes(), &|_| Err(String::new())).unwrap();
    let world = document.scenario().unwrap().world().unwrap();
    let recording = Recording::of(&world);
    let old = |at, usage| (4, 3600 + at, "ready", "counted", Some(usage));
    let rows: [(Second, Vec<Row>); 4] = [
        (0, vec![old(0, 600)]),
        (
            90,
            vec![
                old(90, 2400),
                (4, 30, "starting", "missing", None),
                (4, 15, "starting", "missing", None),
            ],
        ),
        (
            105,
            vec![
                old(105, 1200),
                (4, 45, "ready", "counted", Some(1200)),
                (4, 30, "starting", "missing", None),
            ],
        ),
        (600, vec![old(600, 600)]),
    ];
    for (at, expected) in rows {
        let found = call(&world, &recording, 0, at);
        let found = found.iter().map(|one| {
            (
                one.pods,
                one.age_seconds,
                one.stage,
                one.counts_as,
                one.usage_milli,
            )
        });
        assert_eq!(found.collect::<Vec<_>>(), expected, "at {at}");
    }
}
