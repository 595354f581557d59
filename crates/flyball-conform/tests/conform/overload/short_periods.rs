//! Seeded clusters whose short periods ask for more syncs than a limit allows.

use std::ops::Range;
use std::time::Duration;

use flyball_conform::large::{Cluster, Population, Window};
use flyball_controller::config::Config;
use flyball_testkit::{Dice, cases_of};

const GLOBAL_SECONDS: f64 = 15.0;
const LONG_SECONDS: f64 = 60.0;
/// In periods.
const ON_TIME: f64 = 1.1;

#[derive(Clone, Copy, Debug)]
enum Limit {
    Requests,
    Workers,
    /// The adapter takes so long that its syncs wait without a worker.
    WorkersOfSlowAdapter,
}

const LIMITS: [Limit; 3] = [Limit::Requests, Limit::Workers, Limit::WorkersOfSlowAdapter];

/// Two thirds of the autoscalers at most have a short period, and a few have a long one.
struct Overloaded {
    population: Population,
    syncs_per_second: f64,
    window: Window,
}

impl Overloaded {
    /// With the global period, all autoscalers together would need a percentage of the limit that is in `load`.
    #[expect(clippy::print_stdout, reason = "a failed test shows its seed")]
    fn run(seed: u64, limit: Limit, load: Range<usize>) -> Self {
        let mut dice = Dice::new(seed, 0);
        let hpas = 60 + dice.below(30);
        let mut population = Population {
            hpas,
            pods: 2,
            fast: hpas / 3 + dice.below(hpas / 3),
            slow: 1 + dice.below(5),
            external: hpas,
            ..Population::default()
        };
        let percent = load.start + dice.below(load.len());
        let syncs_per_second = hpas as f64 / GLOBAL_SECONDS * 100.0 / percent as f64;
        println!("seed {seed}, {limit:?} at {percent}%: {population:?}");

        let mut config = Config::default();
        let time_of_request =
            |workers: usize| Duration::from_secs_f64(workers as f64 / syncs_per_second);
        match limit {
            Limit::Requests => config.rate.per_second = syncs_per_second,
            Limit::Workers => {
                config.workers = (syncs_per_second / 4.0).ceil() as usize;
                population.adapter_delay = time_of_request(config.workers);
            }
            Limit::WorkersOfSlowAdapter => {
                // One worker stays free for other backends.
                config.workers = syncs_per_second as usize + 3;
                population.adapter_delay = time_of_request(config.workers - 1);
            }
        }

        Self {
            population,
            syncs_per_second,
            window: settled(population, config),
        }
    }

    fn short(&self) -> Range<usize> {
        0..self.population.fast
    }

    fn global(&self) -> Range<usize> {
        self.short().end..self.long().start
    }

    fn long(&self) -> Range<usize> {
        self.population.hpas - self.population.slow..self.population.hpas
    }

    /// The seconds between the end of a sync and the next request. A period begins when a sync has ended.
    fn waits(&self, hpa: usize) -> impl Iterator<Item = f64> {
        let request = self.population.adapter_delay.as_secs_f64();
        let own = self
            .window
            .intervals
            .iter()
            .filter(move |(of, _)| *of == hpa);
        own.map(move |(_, ms)| *ms as f64 / 1000.0 - request)
    }

    /// Infinite if one of these autoscalers was not synced.
    fn longest_wait(&self, hpas: Range<usize>) -> f64 {
        let longest = |hpa| self.waits(hpa).reduce(f64::max).unwrap_or(f64::INFINITY);
        hpas.map(longest).fold(0.0, f64::max)
    }

    /// In any order, a sync can find all workers in a request, and be due together with all that have a long period.
    fn unavoidable_wait(&self) -> f64 {
        let turn_of_long = self.long().len() as f64 / self.syncs_per_second;
        self.population.adapter_delay.as_secs_f64() + turn_of_long
    }

    /// The ends of the window can cost an autoscaler one sync.
    fn assert_short_periods_sync_as_often(&self) {
        let syncs = |hpa| self.waits(hpa).count();
        let short = self.short().map(syncs).min().expect("not empty");
        let global = self.global().map(syncs).max().expect("not empty");

        assert!(short + 1 >= global, "{short} and {global} syncs");
    }
}

#[track_caller]
fn assert_at_most(seconds: f64, limit: f64) {
    assert!(seconds <= limit, "{seconds} s is above {limit} s");
}

/// Three minutes, after the burst of the first syncs. The controller ends with its runtime.
#[tokio::main(flavor = "current_thread", start_paused = true)]
async fn settled(population: Population, config: Config) -> Window {
    let cluster = Cluster::start(population, config).expect("a fresh registry");
    cluster.pass(2).await;
    cluster.pass(3).await
}

#[test]
fn with_capacity_for_the_global_period_only_short_periods_stretch() {
    for seed in cases_of(0..6) {
        for limit in LIMITS {
            let run = Overloaded::run(seed, limit, 50..90);

            assert_at_most(
                run.longest_wait(run.global()),
                ON_TIME * GLOBAL_SECONDS + run.unavoidable_wait(),
            );
            assert_at_most(run.longest_wait(run.long()), ON_TIME * LONG_SECONDS);
            assert!(run.longest_wait(run.short()) > ON_TIME * 3.0, "no overload");
            run.assert_short_periods_sync_as_often();
        }
    }
}

#[test]
fn beyond_that_capacity_no_autoscaler_starves() {
    for seed in cases_of(0..6) {
        for limit in LIMITS {
            let run = Overloaded::run(seed, limit, 120..300);
            let turn_of_all = run.population.hpas as f64 / run.syncs_per_second;

            assert_at_most(run.longest_wait(run.short()), ON_TIME * turn_of_all);
            assert_at_most(run.longest_wait(run.global()), ON_TIME * turn_of_all);
            assert_at_most(run.longest_wait(run.long()), LONG_SECONDS + turn_of_all);
            run.assert_short_periods_sync_as_often();
        }
    }
}
