//! Compares the verdict with the truth of a simulated world: no reassurance during an overload, and few false alarms.

#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

mod world;

use flyball_explain::print::brief::brief_text;
use flyball_explain::print::summary::row_of_report;
use flyball_explain::print::table::{Listing, Table};
use flyball_explain::report::group::Group;
use flyball_explain::report::{LintFinding, Report};
use flyball_testkit::{Dice, cases};
use flyball_text::screen::Screen;

use world::{Metric, Probe, REQUEST, Rollout, Workload, World};

const SEED: u64 = 1;
/// Moments in each world. They fall on each phase of the sync period.
const MOMENTS: usize = 24;
const SECONDS_APART: i64 = 20;

/// Its metric follows the load, and its limits and its maximum leave room.
fn healthy(dice: &mut Dice) -> Workload {
    let min = *dice.pick(&[2, 3, 5]);
    let target_percent = *dice.pick(&[50, 70, 80]);
    let at_target = min * REQUEST * target_percent / 100;

    Workload {
        metric: *dice.pick(&[
            Metric::CpuUtilization,
            Metric::CpuAverage,
            Metric::CpuOfApp,
            Metric::Served,
            Metric::Arriving,
        ]),
        target_percent,
        min,
        max: 30,
        limit: *dice.pick(&[None, Some(REQUEST), Some(750), Some(1000)]),
        sidecar_limit: *dice.pick(&[None, Some(100)]),
        probe: *dice.pick(&[None, Some(Probe::Readiness), Some(Probe::Liveness)]),
        start_seconds: *dice.pick(&[5, 30, 90, 240]),
        rollout: *dice.pick(&[None, Some(Rollout::Rolling)]),
        first_pod_weight: 1,
        demand_before: at_target,
        demand_after: at_target * (50 + dice.below(150) as i64) / 100,
    }
}

fn strained(dice: &mut Dice) -> Workload {
    let usual = healthy(dice);

    Workload {
        metric: *dice.pick(&[
            usual.metric,
            usual.metric,
            Metric::Memory,
            Metric::EmptyQueue,
        ]),
        target_percent: *dice.pick(&[usual.target_percent, 95, 150]),
        max: usual.min + dice.pick(&[0, 2, 12]),
        sidecar_limit: *dice.pick(&[None, Some(50), Some(100)]),
        rollout: *dice.pick(&[None, usual.rollout, Some(Rollout::Recreate)]),
        first_pod_weight: *dice.pick(&[1, 1, 3]),
        demand_after: usual.demand_before * (120 + dice.below(400) as i64) / 100,
        ..usual
    }
}

fn described(number: u64, workload: &Workload, report: &Report) -> String {
    format!(
        "seed {SEED}, world {number}: {workload:?}\n{}",
        brief_text(report, Screen::PIPE)
    )
}

/// Whether the table lists it, even if it also has a routine finding.
fn has_row(world: &World) -> bool {
    let routine = LintFinding {
        rule: "no-room-to-scale",
        ..LintFinding::default()
    };
    let report = world.report_with(vec![routine]);

    let table = Table::new(vec![row_of_report(&report)], None, Listing::Findings);
    table.text(Screen::PIPE).contains("/web")
}

#[test]
fn demand_that_is_unserved_for_two_minutes_always_has_a_row() {
    let mut moments = 0;
    let mut reassured = Vec::new();

    for number in 0..cases(200) {
        let workload = strained(&mut Dice::new(SEED, number));
        let mut world = World::new(workload.clone());

        for _ in 0..MOMENTS {
            world.run(SECONDS_APART);
            if world.unserved_seconds < 120 || world.has_lost_evidence() {
                continue;
            }

            moments += 1;
            if !has_row(&world) {
                reassured.push(described(number, &workload, &world.report()));
            }
        }
    }

    println!(
        "{} of {moments} overloaded moments are only counted",
        reassured.len()
    );
    assert!(moments >= 200);
    assert!(
        reassured.is_empty(),
        "{}",
        reassured[..reassured.len().min(5)].join("\n")
    );
}

#[test]
fn a_healthy_moment_is_no_problem_and_rarely_has_a_symptom() {
    let mut groups = Vec::new();
    let mut with_starting_pod = 0;
    let mut with_symptom = 0;

    for number in 0..cases(100) {
        let workload = healthy(&mut Dice::new(SEED, number));
        let mut world = World::new(workload.clone());

        for _ in 0..MOMENTS {
            world.run(SECONDS_APART);
            if world.unserved_seconds > 0 {
                break;
            }

            let report = world.report();
            let group = Group::of(&report);
            assert!(
                !matches!(group, Group::Problem(_)),
                "{}",
                described(number, &workload, &report)
            );

            let mut ids = report.explanation.statements().flat_map(|one| &one.ids);
            with_symptom += usize::from(ids.any(|id| id.starts_with("symptom-")));
            with_starting_pod += usize::from(world.has_starting_pod());
            groups.push(group);
        }
    }

    let moments = groups.len();
    let count = |group| groups.iter().filter(|one| **one == group).count();
    println!(
        "{moments} healthy moments, {with_starting_pod} with a starting pod, {with_symptom} with a symptom"
    );
    for group in [Group::Delayed, Group::Risk, Group::Unknown, Group::Healthy] {
        println!("{group}: {}", count(group));
    }

    assert!(moments >= 200 && with_starting_pod >= moments / 5);
    assert!(with_symptom <= moments / 20);
    assert!(count(Group::Healthy) >= moments * 4 / 5);
}

#[test]
fn the_facts_show_whether_all_pods_report_the_same_value() {
    for (first_pod_weight, phrase) in [(1, "the same in all"), (2, "on average, from")] {
        let mut world = World::new(Workload {
            metric: Metric::Served,
            first_pod_weight,
            ..healthy(&mut Dice::new(SEED, 0))
        });
        world.run(SECONDS_APART);

        let text = brief_text(&world.report(), Screen::PIPE);
        assert!(text.contains(phrase), "{text}");
    }
}
