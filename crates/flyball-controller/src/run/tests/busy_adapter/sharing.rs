//! The adapter is limited, slow or both. Flyball gets its spare capacity, and no more.

use super::*;

// The adapter is busy before Flyball starts, and gets plenty of capacity at the end.
const RELIEF: u64 = SETTLED + 180;
const RECOVERED: u64 = RELIEF + 120;
const END: u64 = RECOVERED + 34;

#[derive(Clone, Copy, Debug)]
enum Trouble {
    /// Kubernetes alone needs a percentage of the capacity that is in this range.
    Limited(usize, usize),
    /// Each metric has its own latency.
    Slow,
    Both,
}

impl Case {
    fn random(seed: u64, trouble: Trouble) -> Self {
        let mut dice = Dice::new(seed, 0);
        let external = 30 + dice.below(30);
        let fast = 10 + dice.below(10);

        let (percent, latencies_ms): (_, &[u64]) = match trouble {
            Trouble::Limited(from, to) => (Some(from + dice.below(to - from)), &[0]),
            Trouble::Slow => (None, &[5, 50, 300, 1200]),
            Trouble::Both => (Some(50 + dice.below(25)), &[100, 300, 600]),
        };

        // Most autoscalers without an option share one namespace, and the others have many small ones.
        let mut autoscaler = |number: usize| Autoscaler {
            namespace: if number < fast || dice.chance(5) {
                1 + number / 2
            } else {
                0
            },
            is_fast: number < fast,
            source: (number < external).then(|| Source::Takes(*dice.pick(latencies_ms))),
            metrics: 1,
        };

        let autoscalers = (0..external + 3).map(&mut autoscaler).collect();

        let needed = external as f64 / GLOBAL_SECONDS;
        Self {
            relief: RELIEF,
            one_status_changes_in: Some(1 + dice.below(7)),
            capacity: percent.map_or(PLENTY, |percent| needed * 100.0 / percent as f64),
            ..Self::new(seed, autoscalers)
        }
    }

    /// How many times as long the intervals of the worst autoscaler without an option are.
    fn slowdown(&self, role: Role, with: &Stage, alone: &Stage) -> f64 {
        let ratio = |(hpa, one): (usize, &Autoscaler)| {
            // Where Flyball takes over, `--spread` prolongs the first period on purpose.
            let (syncs, from) = if role.takes_over(one) {
                (&with.flyball_reads, START + 30)
            } else {
                (&with.built_in.reads, START)
            };
            syncs.interval(hpa, from..RELIEF) / alone.built_in.reads.interval(hpa, from..RELIEF)
        };

        let without_option = self.numbered().filter(|(_, one)| !one.is_fast);
        without_option.map(ratio).fold(0.0, f64::max)
    }

    /// Reads a second beyond those of Kubernetes alone: those that Flyball has made, and those that it wants and that fit.
    fn extra_reads(&self, role: Role, with: &Stage, alone: &Stage) -> (f64, f64) {
        let of_kubernetes = |hpa| alone.built_in.reads.per_second(hpa, SETTLED..RELIEF);

        let mut made = 0.0;
        let mut wanted = 0.0;
        for (hpa, seconds) in self.wishes(role) {
            let is_replaced = role.takes_over(&self.autoscalers[hpa]);
            let replaced = if is_replaced { of_kubernetes(hpa) } else { 0.0 };

            made += with.flyball_reads.per_second(hpa, SETTLED..RELIEF) - replaced;
            wanted += seconds.recip() - replaced;
        }

        let external = self.numbered().filter(|(_, one)| one.source.is_some());
        let spare = self.capacity - external.count() as f64 / GLOBAL_SECONDS;
        (made, wanted.min(spare))
    }

    /// How many times as long as wished the worst interval is, two minutes after the adapter has got more capacity.
    fn lateness_after_relief(&self, role: Role, with: &Stage) -> f64 {
        let ratio = |(hpa, seconds)| with.flyball_reads.interval(hpa, RECOVERED..END) / seconds;
        self.wishes(role).map(ratio).fold(0.0, f64::max)
    }
}

fn assert_shares_fairly(trouble: Trouble, seeds: Vec<u64>) {
    for seed in seeds {
        let case = Case::random(seed, trouble);
        let alone = case.run(None, RELIEF);

        for role in Role::ALL {
            let with = case.run(Some(role), END);

            let slowdown = case.slowdown(role, &with, &alone);
            let (made, possible) = case.extra_reads(role, &with, &alone);
            let lateness = case.lateness_after_relief(role, &with);
            println!(
                "seed {seed}, {trouble:?}, {role:?}: others take {slowdown:.3} times as long; {made:.2} of {possible:.2} \
                 extra reads a second; {lateness:.3} periods after the relief"
            );

            assert!(slowdown <= 1.1);
            assert!(possible <= 0.0 || made >= possible / 2.0);
            assert!(lateness <= 1.1);
        }
    }
}

#[test]
fn a_limited_adapter_gives_its_spare_capacity_to_flyball() {
    assert_shares_fairly(Trouble::Limited(50, 85), seeds());
}

#[test]
fn an_adapter_that_kubernetes_alone_overloads_is_left_to_it() {
    assert_shares_fairly(Trouble::Limited(105, 150), seeds());
}

/// With these seeds, response times alone let a shadow slow the others by more than a tenth.
#[test]
fn harm_that_only_the_intervals_of_the_built_in_controller_show_is_avoided() {
    assert_shares_fairly(Trouble::Limited(105, 150), vec![3046, 3028]);
}

#[test]
fn scalers_with_different_speeds_are_no_reason_to_yield() {
    assert_shares_fairly(Trouble::Slow, seeds());
}

#[test]
fn an_adapter_that_is_slow_and_limited_gives_its_spare_capacity_to_flyball() {
    assert_shares_fairly(Trouble::Both, seeds());
}

/// With this seed, twins lose most of the spare capacity if one queue halves the window several times.
#[test]
fn a_queue_has_time_to_drain_before_flyball_yields_more() {
    assert_shares_fairly(Trouble::Both, vec![5022]);
}

#[test]
fn sixty_autoscalers_keep_their_period_with_an_adapter_that_always_takes_long() {
    let autoscaler = |number: usize| Autoscaler {
        namespace: number % 7,
        is_fast: true,
        source: Some(Source::Takes(1200)),
        metrics: 1,
    };
    let case = Case::new(0, (0..60).map(autoscaler).collect());

    for role in Role::ALL {
        let reads = case.run(Some(role), SETTLED + 45).flyball_reads;

        for (hpa, seconds) in case.wishes(role) {
            let interval = reads.interval(hpa, SETTLED..SETTLED + 45);
            assert!(interval <= 1.02 * seconds, "{role:?}: {interval} s");
        }
    }
}

#[test]
fn with_too_few_workers_for_a_slow_adapter_many_namespaces_do_not_outvote_one() {
    let autoscaler = |number: usize| Autoscaler {
        namespace: if number < 60 { 1 + number / 2 } else { 0 },
        is_fast: number < 60,
        source: Some(Source::Takes(1200)),
        metrics: 1,
    };
    let case = Case::new(0, (0..120).map(autoscaler).collect());

    let reads = case.run(Some(Role::Replace), SETTLED + 60).flyball_reads;

    for hpa in 60..120 {
        let interval = reads.interval(hpa, SETTLED..SETTLED + 60);
        assert!(interval <= 1.05 * (GLOBAL_SECONDS + 1.2), "{interval} s");
    }
}
