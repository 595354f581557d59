//! Some bad days, the same on every run, and days with a planted bug that the checks must find.
//! `cargo xtask conform days` runs longer and other ones.

use flyball_conform::days::options::outcomes;
use flyball_conform::days::{Bug, Size, day, options, run};
use flyball_testkit::cases_of;

const SIZE: Size = Size {
    hpas: 3,
    minutes: 10,
};
/// The first seeds. They are the same on every run, so that a failure is caused by the change under test.
const FIRST: std::ops::Range<u64> = 0..8;
/// Seeds that have failed, each with its cause.
const KEPT: &[u64] = &[];

#[test]
fn bad_days_end_well() {
    let seeds: Vec<u64> = cases_of(FIRST).chain(KEPT.iter().copied()).collect();
    let mut report = Vec::new();
    let tally = run(&seeds, SIZE, &mut report).unwrap();
    assert_eq!(tally.failed, 0, "{}", String::from_utf8_lossy(&report));
}

#[test]
fn bad_days_of_the_options_end_well() {
    // In these, a user scales down in a rollout right before the pods are listed.
    let in_rollouts = [798, 1053, 1220, 4548, 5732];
    let seeds: Vec<u64> = cases_of(0..200).chain(in_rollouts).collect();
    let mut report = Vec::new();
    let tally = options::run(&seeds, &mut report).unwrap();
    assert_eq!(tally.failed, 0, "{}", String::from_utf8_lossy(&report));
}

#[test]
fn outcomes_are_worse_exactly_where_an_exception_or_a_known_fault_says_so() {
    let mut report = Vec::new();
    let tally = outcomes::run_sample(&mut report).unwrap();
    assert_eq!(tally.failed, 0, "{}", String::from_utf8_lossy(&report));
}

#[test]
fn the_same_seed_gives_the_same_day() {
    let [one, same, other] = [7, 7, 8].map(|seed| day(seed, SIZE, None).unwrap());
    let mut pairs = one.writes.iter().zip(&same.writes);
    if let Some(first) = pairs.position(|(one, same)| one != same) {
        let around = first.saturating_sub(5)..(first + 2).min(one.writes.len());
        let [one, same] = [&one, &same].map(|day| &day.writes[around.clone()]);
        panic!("the writes differ: {one:#?} {same:#?}");
    }
    assert_eq!(one.log, same.log);
    assert_ne!(one.writes, other.writes);
}

#[test]
fn planted_bugs_are_found() {
    let bugs = [
        (Bug::DeposedLeader, "but the leader is"),
        (Bug::NoBounds, "but its bounds are"),
        (Bug::ForgottenWrite, "was acknowledged"),
        (Bug::SilentWatches, "has not settled"),
        (Bug::NoHistory, "in one period of its policy"),
        (Bug::EndedWindows, "before its window ends"),
    ];

    for (bug, problem) in bugs {
        let found = (0..20).find_map(|seed| day(seed, SIZE, Some(bug)).unwrap().problem);
        let found = found.unwrap_or_else(|| panic!("{bug:?} is not found"));
        assert!(found.contains(problem), "{bug:?}: {found}");
    }
}

/// Checks that `rule` reports `problem` on a day with `bug`, and that this day is good without the bug.
///
/// `first_seed` is such a day. Later ones are tried, too, because a change of the controller's timing changes the days.
#[track_caller]
fn assert_found(bug: options::Bug, first_seed: u64, rule: &str, problem: &str) {
    let problems = |seed, bug| options::day(seed, bug).expect("a runtime").problems;
    let is_expected = |found: &String| found.starts_with(rule) && found.contains(problem);

    let mut seeds = first_seed..first_seed + 100;
    let seed = seeds.find(|seed| problems(*seed, Some(bug)).iter().any(is_expected));

    let without_bug = seed.map(|seed| problems(seed, None));
    assert_eq!(
        without_bug,
        Some(Vec::new()),
        "{bug:?}, found with seed {seed:?}"
    );
}

#[test]
fn the_rule_current_finds_its_planted_bugs() {
    assert_found(
        options::Bug::BlindWrite,
        15,
        "current",
        "outdated replica count",
    );
    assert_found(options::Bug::MissedPause, 0, "current", "outdated options");
    assert_found(options::Bug::MissedMaximum, 0, "current", "outdated spec");
    assert_found(
        options::Bug::MissedSelectPolicy,
        0,
        "current",
        "outdated spec",
    );
}

#[test]
fn the_rule_busy_finds_its_planted_bugs() {
    assert_found(options::Bug::AllIdle, 14, "busy", "busy pods");
    assert_found(options::Bug::AllBusy, 1, "busy", "replicas stay");
}

#[test]
fn the_rule_still_finds_its_planted_bugs() {
    assert_found(options::Bug::PhantomLoad, 0, "still", "workload is scaled");
    assert_found(options::Bug::PhantomLoad, 5, "still", "HPA is written");
    assert_found(options::Bug::PhantomLoad, 1, "still", "pod is written");
}

#[test]
fn the_rule_clean_finds_its_planted_bugs() {
    assert_found(options::Bug::PodMarksStay, 1, "clean", "pods keep");
    assert_found(options::Bug::ManagerStays, 3, "clean", "HPA keeps");
}

#[test]
fn the_rule_neighbour_finds_its_planted_bugs() {
    assert_found(options::Bug::ArgoCdIgnored, 5, "neighbour", "Argo CD");
}
