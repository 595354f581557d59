//! Requests and delays of a controller with many autoscalers and the default limits: 20 requests a second and 5 workers.

use std::ops::Range;
use std::time::Duration;

use flyball_client::api_client::Rate;
use flyball_conform::large::{Cluster, Population, Window};
use flyball_controller::config::Config;

fn population(hpas: usize) -> Population {
    Population {
        hpas,
        pods: 2,
        delay: Duration::from_millis(10),
        ..Population::default()
    }
}

/// Two minutes, after two in which the first statuses are written.
async fn measure(population: Population, config: Config) -> Window {
    let cluster = Cluster::start(population, config).expect("a fresh registry");
    cluster.pass(2).await;
    let window = cluster.pass(2).await;
    assert_eq!(window.failed, 0);
    window
}

/// The time between two syncs, in periods, that a percentage of the syncs of these autoscalers does not exceed.
fn percentile(window: &Window, percent: usize, hpas: Range<usize>, period_seconds: f64) -> f64 {
    let own = window
        .intervals
        .iter()
        .filter(|(hpa, _)| hpas.contains(hpa));
    let mut intervals: Vec<_> = own.map(|(_, interval)| *interval).collect();
    assert!(intervals.len() >= hpas.len());
    intervals.sort_unstable();
    intervals[intervals.len() * percent / 100] as f64 / 1000.0 / period_seconds
}

#[track_caller]
fn assert_at_most(value: f64, limit: f64) {
    assert!(value <= limit, "{value} is above {limit}");
}

fn requests_a_sync(window: &Window) -> f64 {
    window.requests as f64 / window.intervals.len() as f64
}

#[tokio::test(start_paused = true)]
async fn a_thousand_autoscalers_with_steady_load_are_on_time_and_send_few_requests() {
    let window = measure(population(1000), Config::default()).await;
    assert_at_most(percentile(&window, 99, 0..1000, 15.0), 1.1);
    assert_eq!(window.requests, 8, "one list of metrics in each period");
    assert!(window.events.is_empty(), "{:?}", window.events);
}

#[tokio::test(start_paused = true)]
async fn with_fewer_status_writes_they_are_on_time_while_load_and_pods_change() {
    let moving = Population {
        is_moving: true,
        replaced: 2,
        ..population(1000)
    };
    let config = Config {
        status_min_interval: Duration::from_mins(1),
        ..Config::default()
    };
    let window = measure(moving, config).await;
    assert_at_most(percentile(&window, 99, 0..1000, 15.0), 1.1);
    assert_at_most(requests_a_sync(&window), 0.35);
}

#[tokio::test(start_paused = true)]
async fn a_short_period_is_kept_during_the_rounds_of_five_thousand_others() {
    let mixed = Population {
        fast: 5,
        is_moving: true,
        ..population(5005)
    };
    let config = Config {
        rate: Rate {
            per_second: 500.0,
            burst: 100,
        },
        workers: 20,
        ..Config::default()
    };

    let cluster = Cluster::start(mixed, config).expect("a fresh registry");
    cluster.pass(1).await;
    let window = cluster.pass(1).await;

    assert_at_most(percentile(&window, 99, 0..5, 3.0), 1.1);
    assert_at_most(percentile(&window, 99, 5..5005, 15.0), 1.1);
    assert_eq!(window.statuses.len(), 5005);
}

#[tokio::test(start_paused = true)]
async fn a_slow_adapter_delays_no_other_autoscalers() {
    let slow = Population {
        external: 100,
        adapter_delay: Duration::from_secs(2),
        ..population(1000)
    };
    let window = measure(slow, Config::default()).await;
    assert_at_most(percentile(&window, 99, 100..1000, 15.0), 1.25);
}

#[tokio::test(start_paused = true)]
async fn equal_external_queries_are_sent_once() {
    let equal = Population {
        external: 25,
        one_namespace: true,
        adapter_delay: Duration::from_millis(50),
        ..population(25)
    };
    let window = measure(equal, Config::default()).await;
    assert_eq!((window.intervals.len(), window.requests), (8 * 25, 8));
}

#[tokio::test(start_paused = true)]
async fn with_too_much_work_for_the_global_period_all_have_the_same_interval_and_report_it() {
    // They ask for 40 requests a second. The rate limit allows half of them, and five workers that wait 400 ms even fewer.
    for (delay_ms, seconds, late_hpas) in [(10, 18.0, 60), (400, 28.8, 360)] {
        let adapter_delay = Duration::from_millis(delay_ms);
        let many = Population {
            fast: 60,
            external: 360,
            adapter_delay,
            ..population(360)
        };
        let cluster = Cluster::start(many, Config::default()).unwrap();
        assert_eq!(cluster.pass(5).await.events["SyncsLate"], late_hpas);
        let window = cluster.pass(3).await;
        for (hpas, period) in [(0..60, 3.0), (60..360, 15.0)] {
            let ratio = percentile(&window, 50, hpas, period);
            let expected = seconds / period;
            assert!(
                (ratio / expected - 1.0).abs() < 0.15,
                "{ratio} periods of {period} s, not {expected}"
            );
        }
        assert!(window.events.is_empty(), "{:?}", window.events);

        // The delay ratio has one series for the global period, and one for all others.
        let metrics = cluster.registry.gather();
        for (name, series, expected) in [
            (
                "sync_interval_ratio",
                0,
                (60.0 * seconds / 3.0 + 300.0 * seconds / 15.0) / 360.0,
            ),
            ("delay_ratio", 0, seconds / 15.0),
            ("delay_ratio", 1, seconds / 3.0),
        ] {
            let ratios = metrics.iter().find(|one| one.name().ends_with(name));
            let ratios = ratios.unwrap().get_metric()[series].get_histogram();
            let mean = ratios.get_sample_sum() / ratios.get_sample_count() as f64;
            assert!(
                (mean / expected - 1.0).abs() < 0.15,
                "{name} is {mean}, not {expected}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn rounds_stay_on_time_while_short_periods_keep_all_workers_busy() {
    let mixed = Population {
        fast: 200,
        external: 200,
        adapter_delay: Duration::from_millis(300),
        ..population(500)
    };
    let window = measure(mixed, Config::default()).await;

    assert_at_most(percentile(&window, 99, 200..500, 15.0), 1.1);
}

#[tokio::test(start_paused = true)]
async fn with_enough_capacity_the_burst_of_the_first_syncs_does_not_keep_delaying_short_periods() {
    let mixed = Population {
        fast: 10,
        external: 200,
        ..population(200)
    };
    let window = measure(mixed, Config::default()).await;

    assert_at_most(percentile(&window, 99, 0..10, 3.0), 1.1);
    assert_at_most(percentile(&window, 99, 10..200, 15.0), 1.1);
}
