//! The size of a symptom decides its state, its rank and its words.

use flyball_explain::report::group::Group;
use flyball_explain::report::verdict::harm_of;
use flyball_explain::state::State;
use flyball_testkit::{Dice, cases};
use flyball_text::screen::Screen;

use super::present::{table, text_of};
use super::workload::{CALM, DAY, Workload};
use super::{SEED, listed};

const TEN: Workload = Workload {
    replicas: 10,
    since: 600,
    ..CALM
};

fn with_fault(mut it: Workload, dice: &mut Dice) -> Workload {
    let ready = it.replicas - it.unready - it.crashing - it.missing;
    let pods = ready.min(1 + dice.below(4) as i64);

    match dice.below(8) {
        0 => it.unready += pods,
        1 => it.crashing += pods,
        2 => it.missing += pods,
        3 => it.killed = Some((it.killed.map_or(1, |(times, _)| 3 * times), 100)),
        4 if it.max == it.replicas => it.used = it.limit.min(2 * it.used),
        5 => it.peak = Some(3 * it.replicas),
        6 => it.has_failing_metric = true,
        _ => it.lint = Some("target-above-limit"),
    }
    it
}

#[test]
fn a_further_fault_never_lowers_the_harm_or_improves_the_state() {
    let verdict = |workload: Workload| {
        let report = workload.report("web");
        (harm_of(&report), Group::of(&report))
    };
    let mut rises = 0;

    for number in 0..cases(500) {
        let dice = &mut Dice::new(SEED, number);
        let replicas = *dice.pick(&[2, 3, 10, 20]);
        let mut workload = Workload {
            replicas,
            max: *dice.pick(&[replicas, 60]),
            since: *dice.pick(&[70, 240, 600, 7200]),
            ..CALM
        };
        let mut before = verdict(workload);

        for _ in 0..6 {
            let worse = with_fault(workload, dice);
            let (harm, group) = verdict(worse);
            assert!(
                harm >= before.0 && group <= before.1,
                "seed {SEED}, case {number}: {before:?} became {harm:?}\n{}{}",
                text_of(workload),
                text_of(worse)
            );

            rises += u64::from(harm > before.0);
            workload = worse;
            before = (harm, group);
        }
    }
    assert!(rises > cases(1000));
}

#[test]
#[rustfmt::skip]
fn losing_most_ready_pods_is_a_problem_after_a_minute_and_a_start_is_not() {
    for (workload, is_problem) in [
        (Workload { unready: 10, since: 60, ..TEN }, true),
        (Workload { missing: 10, ..TEN }, true),
        (Workload { unready: 6, since: 60, ..TEN }, true),
        (Workload { unready: 10, since: 59, ..TEN }, false),
        (Workload { unready: 10, since: 70, pod_age: 80, ..TEN }, false),
        (Workload { unready: 5, since: 240, ..TEN }, false),
        (Workload { unready: 1, ..TEN }, true),
        (Workload { unready: 1, replicas: 50, ..TEN }, false),
        (Workload { crashing: 1, replicas: 50, ..TEN }, true),
        (Workload { starting: 8, since: 240, ..TEN }, false),
        (Workload { starting: 2, since: 599, ..TEN }, false),
        (Workload { starting: 2, since: 600, ..TEN }, true),
    ] {
        let state = workload.report("web").explanation.state;
        assert_eq!(state < State::Unknown, is_problem, "{}", text_of(workload));
    }
}

#[test]
#[rustfmt::skip]
fn a_row_leads_with_all_pods_that_do_not_serve_and_the_commonest_reason() {
    let pending = Workload { unready: 1, lacks_nodes: true, ..TEN };

    for (workload, finding) in [
        (Workload { crashing: 8, ..pending }, "9 of 10 pods not ready: 8 in CrashLoopBackOff"),
        (Workload { unready: 1, missing: 7, ..TEN }, "8 of 10 pods not ready: 7 missing"),
        (Workload { missing: 7, ..TEN }, "7 of 10 pods missing"),
    ] {
        let text = text_of(workload);
        assert!(text.contains(&format!("  {finding}\n")), "{text}");
    }
}

#[test]
#[rustfmt::skip]
fn restarts_count_by_their_rate_and_hundreds_of_them_are_old() {
    let worst_first = [
        Workload { crashing: 3, killed: Some((7, 100)), since: 100, ..CALM },
        Workload { killed: Some((4, 100)), ..CALM },
        Workload { unready: 5, ..TEN },
        Workload { crashing: 3, killed: Some((2500, 100)), since: 100, ..CALM },
        Workload { killed: Some((4, 100)), last_run: 9 * DAY, ..CALM },
    ];

    let names = ["e", "d", "c", "b", "a"];
    let text = table(worst_first, &names).text(Screen::PIPE);
    assert_eq!(listed(&text), names, "{text}");
}
