//! Loads jump, so Flyball scales up or wakes the built-in controller. Each day is compared with the same day without Flyball.

use std::ops::Range;

use super::*;

/// With more jumps, the last ones would be within the tolerance.
const JUMPS: u64 = 8;

impl Case {
    /// Gives each of these autoscalers its jumps, which are about so many seconds apart. Returns the second of the last one.
    fn add_jumps(&mut self, hpas: Range<usize>, apart: u64) -> u64 {
        let mut dice = Dice::new(self.seed, 3);
        self.jumps.resize(self.autoscalers.len(), Vec::new());

        for hpa in hpas {
            let first = SETTLED + dice.below(apart as usize) as u64;
            let at = |jump| first + jump * apart + dice.below(3) as u64;
            self.jumps[hpa] = (0..JUMPS).map(at).collect();
        }
        SETTLED + JUMPS * apart + 3
    }

    /// Up to three metrics for each autoscaler, quick or hosted sources, and outages of seconds.
    fn random_day(seed: u64) -> (Self, u64) {
        let mut dice = Dice::new(seed, 0);
        let source = *dice.pick(&[Source::Between(20, 60), Source::Hosted, Source::Hosted]);
        let fast = 4 + dice.below(9);
        let others = 4 + dice.below(7);

        let mut case = Self::of(seed, (fast, source), (others, source));
        for one in &mut case.autoscalers {
            one.metrics = 1 + dice.below(3);
        }
        case.one_status_changes_in = Some(1 + dice.below(4));

        let begin = SETTLED + dice.below(60) as u64;
        let every = 130 + dice.below(120) as u64;
        case.refusals = Refusals::Outages(begin, begin + 2 + dice.below(7) as u64, every);

        let end = case.add_jumps(0..fast + others, 20 + dice.below(50) as u64);
        (case, end + 90)
    }

    /// The seconds from each jump of the autoscalers with a short period to its pod.
    fn reactions(&self, stage: &Stage) -> Vec<f64> {
        let fast = self.numbered().filter(|(_, one)| one.is_fast);
        let pairs = fast.flat_map(|(hpa, _)| {
            stage
                .objects
                .scale_ups(hpa)
                .into_iter()
                .zip(&self.jumps[hpa])
        });
        pairs.map(|(scaled, jump)| scaled - *jump as f64).collect()
    }

    /// How many times as long the period of the autoscalers without an option is.
    fn others_period(&self, with: &Stage, alone: &Stage, seconds: &Range<u64>) -> f64 {
        let period = |stage: &Stage| {
            let others = self.numbered().filter(|(_, one)| !one.is_fast);
            mean(others.map(|(hpa, _)| stage.built_in.reads.interval(hpa, seconds.clone())))
        };
        period(with) / period(alone)
    }
}

/// The two days sync at different moments. So the period is the longest that Kubernetes alone has had, with the time of its reads. And
/// it counts from a sync at the end of an outage, because it is luck whether a sync comes just before one.
#[test]
fn no_scale_up_is_more_than_one_global_period_later_than_without_flyball() {
    for seed in seeds() {
        let (case, end) = Case::random_day(seed);
        let alone = case.run(None, end);

        for role in [Role::Assist, Role::Twin, Role::Replace] {
            let with = case.run(Some(role), end);

            let mut latest = f64::MIN;
            for (hpa, _) in case.numbered() {
                let syncs = alone.built_in.reads.within(hpa, 0..end);
                let gaps = syncs.windows(2).map(|pair| pair[1].sent - pair[0].sent);
                let period = gaps.fold(0.0, f64::max);
                let reading = period - GLOBAL_SECONDS;

                let scale_ups = with.objects.scale_ups(hpa);
                assert_eq!(scale_ups.len() as u64, JUMPS);
                for (scaled, without) in scale_ups.into_iter().zip(alone.objects.scale_ups(hpa)) {
                    let seconds = without as u64..=(without + period) as u64;
                    let outage = seconds
                        .rev()
                        .find(|second| case.refusals.is_outage(*second));
                    let from = outage.map_or(without, |last| (last + 1) as f64 + reading);
                    latest = latest.max((scaled - from) / period);
                }
            }

            let gain = mean(case.reactions(&alone)) - mean(case.reactions(&with));
            println!(
                "seed {seed}, day, {role:?}: at most {latest:.3} periods later; {gain:.1} s sooner on average"
            );
            assert!(latest <= 1.0);
            assert!(gain > 0.0);
        }
    }
}

/// As in the manual's benchmark, there is a wake in each second, and the removal of its mark.
#[test]
fn wakes_with_a_hosted_source_cost_no_reads() {
    for seed in seeds() {
        let mut case = Case::of(seed, (30, Source::Hosted), (10, Source::Hosted));
        case.one_status_changes_in = Some(3);
        let seconds = SETTLED..case.add_jumps(0..20, 20);

        let alone = case.run(None, seconds.end + 30);
        let with = case.run(Some(Role::Assist), seconds.end + 30);

        let reads = (20..30).map(|hpa| with.flyball_reads.per_second(hpa, seconds.clone()));
        let share = FAST_SECONDS * mean(reads);
        let others = case.others_period(&with, &alone, &seconds);
        let reactions = case.reactions(&with);
        let slowest = reactions.iter().copied().fold(0.0, f64::max);
        let usual = mean(reactions);
        println!(
            "seed {seed}, wakes, Assist: {share:.3} of the reads happen; others take {others:.3} times as long; \
             scale-ups take {usual:.1} s on average, and {slowest:.1} s at most"
        );

        assert!(share >= 0.9 && others <= 1.1);
        assert!(usual < mean(case.reactions(&alone)) / 2.0);
    }
}

#[test]
fn more_wakes_than_the_workers_can_take_do_not_delay_other_autoscalers() {
    for seed in seeds() {
        let mut case = Case::of(seed, (40, Source::Hosted), (10, Source::Hosted));
        case.one_status_changes_in = Some(1);
        let seconds = SETTLED..case.add_jumps(0..40, 12);

        let alone = case.run(None, seconds.end);
        let with = case.run(Some(Role::Assist), seconds.end);

        let others = case.others_period(&with, &alone, &seconds);
        println!("seed {seed}, many wakes, Assist: others take {others:.3} times as long");
        assert!(others <= 1.1);
    }
}

#[test]
fn a_shadow_reads_each_external_metric_once_and_agrees_with_all_scale_ups() {
    let mut case = Case::of(0, (0, Source::Hosted), (10, Source::Hosted));
    case.refusals = Refusals::Outage(SETTLED + 100, SETTLED + 120);
    let end = case.add_jumps(0..10, 40) + 60;

    let stage = case.run(Some(Role::ShadowOfTotals), end);

    for hpa in 0..10 {
        assert_eq!(stage.flyball_reads.within(hpa, 0..end).len(), 1);
    }
    let page = stage.shadow.report();
    assert!(
        page.decisions >= 200 && page.agreed == page.decisions,
        "{page}"
    );
}
