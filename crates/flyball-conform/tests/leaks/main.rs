//! Counts the live allocations of the controller for twins over a day in virtual time, while pods and autoscalers come and go.
//! The counts are those of the whole process, so this program has only one test.

mod cluster;
mod workload;

use std::alloc::System;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::{Config, Detail, HistoryPlace};
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::{Observer, SyncReport};
use flyball_hpa::kind::Kind;
use flyball_testkit::Server;
use prometheus::Registry;
use stats_alloc::{INSTRUMENTED_SYSTEM, StatsAlloc};

use cluster::ChangingCluster;

#[global_allocator]
static COUNTED: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// Trees and queues are not equally full each hour. But 192 autoscalers are replaced between the hours that are compared, so
/// one allocation for each of them is far more.
const ALLOCATIONS_NOISE: usize = 50;
const BYTES_NOISE: usize = 16 << 10;

#[tokio::test(start_paused = true)]
async fn the_controller_for_twins_holds_no_more_memory_in_the_evening_than_in_the_morning() {
    let clock = Clock::starting_at(1_767_225_600_000);
    let cluster = ChangingCluster::new(clock.clone());
    let failed_syncs = Arc::new(FailedSyncs::default());
    let surroundings = Surroundings::new(
        Transport::in_process(Server::new(cluster.clone(), clock.clone())),
        clock.clone(),
        Registry::new(),
        failed_syncs.clone(),
    );
    let _controller = Controller::start(config(), surroundings).unwrap();
    // So that no round begins at the moment of a count.
    clock.sleep(Duration::from_secs(7)).await;

    let mut allocations = [0; 24];
    let mut bytes = [0; 24];
    for hour in 0..24 {
        for _ in 0..60 {
            cluster.begin_minute();
            clock.sleep(Duration::from_mins(1)).await;
        }

        let written = cluster.end_hour();
        assert_eq!(
            written,
            ["configmaps", "pods", "scale", "status"],
            "in hour {hour}"
        );

        let stats = COUNTED.stats();
        allocations[hour] = stats.allocations - stats.deallocations;
        bytes[hour] = stats.bytes_allocated - stats.bytes_deallocated;
    }

    println!("live allocations: {allocations:?}\nlive bytes: {bytes:?}");
    assert!(growth(&allocations) <= ALLOCATIONS_NOISE);
    assert!(growth(&bytes) <= BYTES_NOISE);
    assert_eq!(failed_syncs.0.load(Ordering::Relaxed), 0);
}

/// With rounds, and with the features that remember something of an autoscaler or its pods.
fn config() -> Config {
    Config {
        kinds: [Kind::Twin].into(),
        shared_reads_from: 1,
        detail: Detail::Inputs,
        explain_events: true,

        idle_pods_first: true,
        history: Some(HistoryPlace::beside_lease("flyball", "flyball")),
        heartbeats: true,
        ..Config::default()
    }
}

/// By how much the average of the last four hours is above that of the hours from 4 to 8.
fn growth(hourly: &[usize; 24]) -> usize {
    let average = |hours: &[usize]| hours.iter().sum::<usize>() / hours.len();
    average(&hourly[20..]).saturating_sub(average(&hourly[4..8]))
}

#[derive(Default)]
struct FailedSyncs(AtomicUsize);

impl Observer for FailedSyncs {
    fn synced(&self, report: SyncReport) {
        if !report.errors.is_empty() {
            self.0.fetch_add(1, Ordering::Relaxed);
        }
    }
}
