//! The adapter has no limit, so short periods are kept however its sources respond.

use super::*;

const QUICK: Source = Source::Takes(5);
const SLOWER: Source = Source::Slower(5, SETTLED, 600);

/// Checks the autoscalers with a short period, from this second on.
fn assert_keeps_periods(fast: Source, others: (usize, Source), from: u64) {
    let seconds = from..from + 90;

    for seed in seeds() {
        let count = 4 + Dice::new(seed, 0).below(8);
        let case = Case::of(seed, (count, fast), others);

        for role in [Role::Assist, Role::Twin, Role::Replace] {
            let log = case.run(Some(role), seconds.end).flyball_reads;

            let reads = (0..count).flat_map(|hpa| log.within(hpa, seconds.clone()));
            let response = mean(reads.map(|read| read.took));
            let gap = mean((0..count).map(|hpa| log.interval(hpa, seconds.clone())));
            let share = gap / (1.1 * FAST_SECONDS + response);
            println!(
                "seed {seed}, {fast:?} and {others:?}, {role:?}: every {gap:.2} s, which is {share:.3} of the bound"
            );

            assert!(share <= 1.0);
        }
    }
}

#[test]
fn a_slow_source_keeps_its_period_among_many_quick_ones() {
    assert_keeps_periods(Source::Between(700, 900), (150, QUICK), SETTLED);
}

#[test]
fn response_times_that_vary_are_no_queue() {
    assert_keeps_periods(Source::Hosted, (1, QUICK), SETTLED);
}

#[test]
fn several_slow_metrics_do_not_make_the_built_in_controller_look_late() {
    let seconds = SETTLED..SETTLED + 600;

    for seed in seeds() {
        let mut case = Case::of(seed, (4, Source::Hosted), (4, Source::Hosted));
        case.one_status_changes_in = Some(1);
        for one in &mut case.autoscalers {
            one.metrics = 2 + seed as usize % 2;
        }

        for role in [Role::Assist, Role::Twin] {
            let mut reads_with = |change_setup| {
                case.change_setup = change_setup;
                let log = case.run(Some(role), seconds.end).flyball_reads;
                mean((0..4).map(|hpa| log.per_second(hpa, seconds.clone())))
            };
            let share = reads_with(|_| {}) / reads_with(|setup| setup.never_yields = true);
            println!("seed {seed}, several metrics, {role:?}: {share:.3} of the reads happen");

            assert!(share >= 0.9);
        }
    }
}

#[test]
fn thirty_autoscalers_with_a_hosted_source_have_their_period_within_half_a_minute() {
    let seconds = START + 30..START + 60;

    for seed in seeds() {
        let mut case = Case::of(seed, (30, Source::Hosted), (10, Source::Hosted));
        case.one_status_changes_in = None;

        let log = case.run(Some(Role::Assist), seconds.end).flyball_reads;

        let share = FAST_SECONDS * mean((0..30).map(|hpa| log.per_second(hpa, seconds.clone())));
        println!("seed {seed}, start, Assist: {share:.3} of the reads happen");
        assert!(share >= 0.9);
    }
}

#[test]
fn autoscalers_that_time_out_do_not_stop_the_others() {
    assert_keeps_periods(QUICK, (4, Source::TimesOut(3_000)), SETTLED);
    assert_keeps_periods(QUICK, (4, Source::TimesOut(30_000)), SETTLED);
}

#[test]
fn a_source_that_becomes_slower_for_good_keeps_its_period() {
    assert_keeps_periods(SLOWER, (0, QUICK), SETTLED + 120);
}

#[test]
fn a_source_that_becomes_slower_keeps_its_period_among_quick_ones() {
    assert_keeps_periods(SLOWER, (10, QUICK), SETTLED + 120);
}

#[test]
fn a_twin_that_yields_is_read_in_each_global_period_unless_the_built_in_controller_is_seen_to_be_late()
 {
    let mut case = Case::of(0, (6, Source::Between(700, 900)), (150, QUICK));
    case.one_status_changes_in = None;

    let log = case.run(Some(Role::Twin), SETTLED + 90).flyball_reads;

    for hpa in 0..6 {
        for pair in log.within(hpa, START + 30..SETTLED + 90).windows(2) {
            let idle = pair[1].sent - pair[0].sent - pair[0].took;
            assert!(idle <= GLOBAL_SECONDS + 0.1, "{idle} s");
        }
    }
}

#[test]
fn an_operator_can_switch_yielding_off() {
    let mut case = Case::of(0, (20, Source::Takes(0)), (20, Source::Takes(0)));
    case.capacity = 4.0;
    let reads_a_second = |case: &Case| {
        let log = case.run(Some(Role::Assist), SETTLED).flyball_reads;
        let rates = (0..20).map(|hpa| log.per_second(hpa, START..SETTLED));
        rates.sum::<f64>()
    };
    assert!(reads_a_second(&case) < 2.0);

    case.change_setup = |setup| setup.never_yields = true;

    assert!(reads_a_second(&case) > 3.0);
}
