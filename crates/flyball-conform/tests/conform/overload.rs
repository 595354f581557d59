//! A controller with more work than time, in virtual time. In this file, the work is writing statuses.

mod short_periods;

use std::time::Duration;

use flyball_client::api_client::Rate;
use flyball_conform::large::{Cluster, Population, Window};
use flyball_controller::config::Config;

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
async fn with_an_interval_each_status_is_written_once_in_it() {
    let config = Config {
        status_min_interval: Duration::from_mins(1),
        ..Config::default()
    };

    let window = measure(10, config).await;

    assert_eq!(window.statuses.len(), HPAS);
    assert!(window.statuses.values().all(|count| *count == 3));
}
