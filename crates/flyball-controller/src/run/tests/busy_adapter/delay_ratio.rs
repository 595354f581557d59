//! The histogram of KEP-6003 is compared with the server's own log of reads, for each kind of wait.

use super::*;

const END: u64 = START + 240;

struct Ratios {
    of_histogram: f64,
    of_log: f64,
    held_back_syncs: f64,
}

/// The mean delay ratio of the autoscalers that Flyball reads. Those with a short period are the only ones.
fn ratios(case: &Case, role: Role) -> Ratios {
    let stage = case.run(Some(role), END);
    let period = match role {
        Role::Shadow => GLOBAL_SECONDS,
        _ => FAST_SECONDS,
    };

    let mut of_log = Vec::new();
    for hpa in 0..case.autoscalers.len() {
        for pair in stage.flyball_reads.within(hpa, 0..END).windows(2) {
            let idle = pair[1].sent - pair[0].sent - pair[0].took;
            of_log.push((idle / period).max(1.0));
        }
    }

    let ratios = Ratios {
        of_histogram: stage.total("delay_ratio_sum") / stage.total("delay_ratio_count"),
        of_log: mean(of_log),
        held_back_syncs: stage.total("held_back_syncs_total"),
    };
    println!(
        "{role:?}: {:.2} in the histogram, {:.2} in the log",
        ratios.of_histogram, ratios.of_log
    );
    ratios
}

fn fast_autoscalers(count: usize, source: Source) -> Case {
    Case::of(0, (count, source), (0, source))
}

/// Returns whether syncs were counted as held back.
fn assert_wait_counts(case: &Case, role: Role) -> bool {
    let ratios = ratios(case, role);

    assert!(ratios.of_log > 1.5);
    assert!((ratios.of_histogram / ratios.of_log - 1.0).abs() < 0.1);
    ratios.held_back_syncs > 0.0
}

const ACTING: [Role; 3] = [Role::Assist, Role::Twin, Role::Replace];

#[test]
fn the_wait_for_a_worker_counts() {
    let mut case = fast_autoscalers(30, Source::Takes(1200));
    case.change_setup = |setup| {
        setup.workers = 5;
        setup.never_yields = true;
    };

    for role in ACTING {
        assert!(!assert_wait_counts(&case, role));
    }
}

#[test]
fn the_wait_for_a_rate_limit_counts() {
    let mut case = fast_autoscalers(20, Source::Takes(5));
    case.change_setup = |setup| {
        setup.adapter_rate = Some(Rate {
            per_second: 2.0,
            burst: 1,
        });
        setup.never_yields = true;
    };

    for role in ACTING {
        assert!(!assert_wait_counts(&case, role));
    }
}

#[test]
fn yielding_counts_except_in_a_shadow() {
    let mut case = fast_autoscalers(30, Source::Takes(0));
    case.capacity = 3.0;

    for role in ACTING {
        assert!(assert_wait_counts(&case, role));
    }

    let shadow = ratios(&case, Role::Shadow);
    assert!(shadow.of_log > 1.5);
    assert!(shadow.of_histogram < 1.05 && shadow.held_back_syncs == 0.0);
}

#[test]
fn a_shadow_that_yields_has_nothing_for_the_other_alerts_either() {
    let mut case = fast_autoscalers(21, Source::Takes(0));
    case.capacity = 2.0;

    let stage = case.run(Some(Role::Shadow), END);

    let [sum, count] =
        ["sum", "count"].map(|part| stage.total(&format!("queue_duration_seconds_{part}")));
    assert!(stage.total("late_syncs_total") > 0.0);
    assert!(sum / count < 0.1, "{sum} s in {count} syncs");
    assert!(stage.total("backend_trouble") < 1.0);
}

#[test]
fn a_pause_after_failures_does_not_count_as_a_delay() {
    let mut case = fast_autoscalers(10, Source::Takes(5));
    case.refusals = Refusals::AboveQuota(50);

    for role in ACTING {
        let ratios = ratios(&case, role);

        assert!(ratios.of_log > 1.5);
        assert!(ratios.of_histogram < 1.05 && ratios.held_back_syncs > 0.0);
    }
}

#[test]
fn slow_responses_are_no_delay() {
    for role in ACTING {
        let mut case = fast_autoscalers(5, Source::Takes(2000));
        case.change_setup = |setup| setup.never_yields = true;

        assert!(ratios(&case, role).of_histogram < 1.01);
    }
}
