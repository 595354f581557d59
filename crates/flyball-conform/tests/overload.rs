//! A controller whose status writes take more time than it has, in virtual time.

use std::time::Duration;

use flyball_conform::large::{Cluster, Population, Window};
use flyball_controller::api_client::Rate;
use flyball_controller::config::Config;
use flyball_controller::spread::Spread;

const HPAS: usize = 60;
const MINUTES: u32 = 3;
/// With a period of 15 seconds.
const ON_TIME_MS: i64 = 16_500;

/// Some minutes with one worker, after those in which the first statuses are written.
async fn measure(request_ms: u64, mut config: Config) -> Window {
    let population = Population {
        hpas: HPAS,
        pods: 2,
        is_moving: true,
        delay: Duration::from_millis(request_ms),
        ..Population::default()
    };
    config.workers = 1;

    let cluster = Cluster::start(population, config).expect("a fresh registry");
    cluster.pass(2).await;
    cluster.pass(MINUTES).await
}

#[tokio::test(start_paused = true)]
async fn statuses_make_room_for_syncs_but_each_is_written_in_the_end() {
    let limited = Config {
        rate: Rate {
            per_second: 2.0,
            burst: 5,
        },
        ..Config::default()
    };

    for (request_ms, config) in [(300, Config::default()), (10, limited)] {
        let window = measure(request_ms, config).await;

        let syncs = window.intervals.len();
        let late = window
            .intervals
            .iter()
            .filter(|(_, ms)| *ms > ON_TIME_MS)
            .count();
        assert!(
            late < syncs / 20,
            "{request_ms} ms: {late} of {syncs} are late"
        );
        assert_eq!(window.statuses.len(), HPAS, "{request_ms} ms");
    }
}

#[tokio::test(start_paused = true)]
async fn a_busy_controller_that_keeps_its_periods_writes_every_status() {
    let window = measure(150, Config::default()).await;

    assert!(window.intervals.iter().all(|(_, ms)| *ms <= ON_TIME_MS));
    assert_eq!(
        window.statuses.values().sum::<usize>(),
        window.intervals.len()
    );
}

#[tokio::test(start_paused = true)]
async fn only_spread_syncs_wait_for_a_batch_and_no_status_is_skipped_for_that() {
    let population = Population {
        hpas: 300,
        pods: 1,
        is_moving: true,
        delay: Duration::from_millis(10),
        ..Population::default()
    };

    for percent in [0, 100] {
        let config = Config {
            spread: Spread::of_percent(percent).expect("at most 100"),
            rate: Rate {
                per_second: 2000.0,
                burst: 2000,
            },
            workers: 20,
            ..Config::default()
        };
        let cluster = Cluster::start(population, config).expect("a fresh registry");
        cluster.pass(1).await;
        let window = cluster.pass(1).await;

        let mut intervals: Vec<_> = window.intervals.iter().map(|(_, ms)| *ms).collect();
        intervals.sort_unstable();
        let median_ms = intervals[intervals.len() / 2];

        assert_eq!(median_ms == 15_100, percent > 0, "{median_ms}");
        assert!(intervals.iter().all(|ms| (15_000..15_300).contains(ms)));
        assert_eq!(window.statuses.values().sum::<usize>(), intervals.len());
    }
}
