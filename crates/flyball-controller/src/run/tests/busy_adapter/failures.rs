//! Sources that refuse requests: because of a quota, at random, or in an outage.

use std::ops::Range;

use super::*;

const SOURCE: Source = Source::Between(20, 60);
const HOUR: u64 = 3600;

/// The case, and the numbers of the autoscalers with a short period and of the others.
fn random_case(seed: u64) -> (Case, Range<usize>, Range<usize>) {
    let mut dice = Dice::new(seed, 0);
    let fast = 4 + dice.below(7);
    let others = 4 + dice.below(7);

    let case = Case::of(seed, (fast, SOURCE), (others, SOURCE));
    (case, 0..fast, fast..fast + others)
}

/// A quota that is a quarter above the need of Kubernetes.
fn quota(case: &Case) -> Refusals {
    Refusals::AboveQuota(case.autoscalers.len() * 5)
}

/// The share of its reads that Flyball has made, if it had to keep its periods.
fn share_of_reads(case: &Case, role: Role, stage: &Stage, seconds: &Range<u64>) -> f64 {
    let share = |(hpa, period)| stage.flyball_reads.per_second(hpa, seconds.clone()) * period;
    mean(case.wishes(role).map(share))
}

#[test]
fn a_quota_is_left_to_kubernetes() {
    for seed in seeds() {
        let (mut case, _, others) = random_case(seed);
        case.refusals = quota(&case);

        for role in Role::ALL {
            let stage = case.run(Some(role), 2 * HOUR);

            let log = match role {
                Role::Replace => &stage.flyball_reads,
                _ => &stage.built_in.reads,
            };
            let reads = others
                .clone()
                .flat_map(|hpa| log.within(hpa, HOUR..2 * HOUR));
            let failed = mean(reads.map(|read| f64::from(!read.has_value)));
            println!("seed {seed}, quota, {role:?}: {failed:.4} of the others' reads fail");

            assert!(failed < 0.03);
        }
    }
}

#[test]
fn flyball_does_not_settle_just_above_a_quota() {
    for seed in seeds() {
        let (mut case, _, others) = random_case(seed);
        case.refusals = Refusals::AboveQuota(case.autoscalers.len() * 7);

        for role in [Role::Shadow, Role::Assist, Role::Twin] {
            let log = case.run(Some(role), HOUR).built_in.reads;

            let failed = |hpa| {
                let reads = log.within(hpa, HOUR / 4..HOUR);
                mean(reads.iter().map(|read| f64::from(!read.has_value)))
            };
            let worst = others.clone().map(failed).fold(0.0, f64::max);
            println!("seed {seed}, wide quota, {role:?}: {worst:.4} of the reads of one HPA fail");

            assert!(worst < 0.05);
        }
    }
}

#[test]
fn a_pause_leaves_a_read_in_each_global_period_to_twins() {
    let (mut case, fast, _) = random_case(0);
    case.refusals = quota(&case);

    for role in [Role::Twin, Role::Replace] {
        let log = case.run(Some(role), 900).flyball_reads;

        for hpa in fast.clone() {
            let interval = log.interval(hpa, 700..900);
            assert!(
                (4.0 * FAST_SECONDS..GLOBAL_SECONDS + 0.1).contains(&interval),
                "{role:?}: {interval} s"
            );
        }
    }
}

#[test]
fn isolated_failures_cost_few_reads() {
    // In less time, four autoscalers have so few failures that chance decides the share.
    let seconds = SETTLED..SETTLED + HOUR;

    for seed in seeds() {
        let (mut case, ..) = random_case(seed);
        case.refusals = Refusals::OneIn(100);

        for role in Role::ALL {
            let stage = case.run(Some(role), seconds.end);

            let share = share_of_reads(&case, role, &stage, &seconds);
            println!("seed {seed}, random failures, {role:?}: {share:.3} of the reads happen");

            assert!(share >= 0.9);
        }
    }
}

#[test]
fn periods_are_back_two_minutes_after_an_outage() {
    for seed in seeds() {
        let (mut case, ..) = random_case(seed);
        let begin = SETTLED + Dice::new(seed, 2).below(15) as u64;
        case.refusals = Refusals::Outage(begin, begin + 60);
        let seconds = begin + 180..begin + 215;

        for role in Role::ALL {
            let log = case.run(Some(role), seconds.end).flyball_reads;

            let ratio = |(hpa, period)| log.interval(hpa, seconds.clone()) / period;
            let lateness = case.wishes(role).map(ratio).fold(0.0, f64::max);
            println!("seed {seed}, outage, {role:?}: {lateness:.3} periods afterwards");

            assert!(lateness <= 1.1);
        }
    }
}

#[test]
fn outages_of_seconds_do_not_count_as_a_quota() {
    for seed in seeds() {
        let (mut case, ..) = random_case(seed);
        let mut dice = Dice::new(seed, 2);
        let begin = SETTLED + dice.below(15) as u64;
        let every = 130 + dice.below(120) as u64;
        case.refusals = Refusals::Outages(begin, begin + 2 + dice.below(9) as u64, every);
        let seconds = begin + 4 * every + 75..begin + 5 * every;

        for role in Role::ALL {
            let log = case.run(Some(role), seconds.end).flyball_reads;

            let ratio = |(hpa, period)| log.interval(hpa, seconds.clone()) / period;
            let lateness = case.wishes(role).map(ratio).fold(0.0, f64::max);
            println!("seed {seed}, restarts, {role:?}: {lateness:.3} periods after the fifth");

            assert!(lateness <= 1.1);
        }
    }
}

#[test]
fn broken_scalers_with_a_short_period_do_not_stop_the_others() {
    let (mut case, fast, _) = random_case(0);
    case.autoscalers[0].source = Some(Source::TimesOut(0));
    case.autoscalers[1].source = Some(Source::TimesOut(3_000));

    for role in [Role::Assist, Role::Twin, Role::Replace] {
        let log = case.run(Some(role), SETTLED + 90).flyball_reads;

        for hpa in fast.clone() {
            let interval = log.interval(hpa, SETTLED..SETTLED + 90);
            assert_eq!(
                interval < 1.2 * FAST_SECONDS,
                hpa >= 2,
                "{role:?}: {interval} s"
            );
        }
    }
}
