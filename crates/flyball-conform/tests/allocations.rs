//! Counts the allocations of syncs. The counts are those of the whole process, so this file has only one test.

use std::alloc::System;

use flyball_conform::large::{Cluster, Population};
use flyball_controller::config::Config;
use flyball_core::step::Silent;
use flyball_scenario::scenario::read::Document;
use flyball_sim::run::{Watcher, run};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static COUNTED: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// For a sync of ten pods, with its share of the list of metrics and its checks. It is about a tenth above the count.
const ALLOCATIONS_MAX: usize = 185;

#[test]
fn syncs_allocate_little_and_keep_nothing() {
    assert_eq!(
        simulated(3600),
        simulated(7200),
        "a decision that changes nothing allocates"
    );
    let steady = Population {
        hpas: 100,
        pods: 10,
        ..Population::default()
    };
    let (allocations, _) = count(steady);
    assert!(
        allocations <= ALLOCATIONS_MAX,
        "{allocations} for each sync"
    );
    let (_, growth) = count(Population {
        is_moving: true,
        replaced: 5,
        ..steady
    });
    assert!(growth < 1.05, "memory grew by a factor of {growth}");
}

/// The allocations for each sync in ten minutes, and the factor by which the memory has grown in them.
fn count(population: Population) -> (usize, f64) {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build();
    runtime.expect("a runtime").block_on(async {
        let all = Region::new(COUNTED);
        let bytes = || all.change().bytes_allocated as f64 - all.change().bytes_deallocated as f64;
        let cluster = Cluster::start(population, Config::default()).expect("a fresh registry");
        // After five minutes, the stabilization windows are full.
        cluster.pass(6).await;
        let before = bytes();
        let window = Region::new(COUNTED);
        let syncs = cluster.pass(10).await.intervals.len();
        (window.change().allocations / syncs, bytes() / before)
    })
}

/// Lets decisions set their conditions, as they do in the controller.
struct WithStatus;

impl Watcher for WithStatus {
    type Voice = Silent;
}

/// The allocations of a simulation whose load is constant after six minutes.
fn simulated(seconds: i32) -> usize {
    let ramp = Document::read(
        include_bytes!("../../../scenarios/article-ramp.yaml"),
        &|_| Err(String::new()),
    );
    let mut scenario = ramp.and_then(|ramp| ramp.scenario()).expect("a scenario");
    scenario.duration.0 = seconds;
    let world = scenario.world().expect("a world");
    let region = Region::new(COUNTED);
    run(&world, &mut WithStatus);
    region.change().allocations
}
