//! Shared reads on random bad days: with the same measurements, the controller must write the same sizes in the same syncs
//! whether they are on or off.
//!
//! Syncs are at even seconds, and everything else happens at odd ones, so that both controllers read the same values.

mod cluster;
mod rounds;

use flyball_api::gates::{Gate, Gates};
use flyball_testkit::{Fault, cases};

use super::*;
use crate::sync::report::Unobserved;
use cluster::{Cluster, Dice, WORKLOADS, Watches};

const SEEDS: u64 = 4;
const SECONDS: u64 = 200;

struct Day {
    cluster: Cluster,
    clock: Clock,
    config: Config,
    /// That of the first controller.
    registry: Registry,
    controller: Controller,
}

impl Day {
    fn begin(shared_reads_from: usize) -> Self {
        let clock = Clock::starting_at(946_684_800_000);
        let cluster = Cluster::new(clock.clone());
        let config = Config {
            sync_period: Duration::from_secs(4),
            downscale_stabilization: Duration::from_secs(10),
            rate: UNLIMITED,
            shared_reads_from,
            gates: Gates::default().with(Gate::ConfigurableSyncPeriod, true),
            ..Config::default()
        };
        (0..WORKLOADS).for_each(|app| cluster.state().create(app));
        let registry = Registry::new();
        let controller = start(&cluster, &clock, config.clone(), &registry);
        Self {
            cluster,
            clock,
            config,
            registry,
            controller,
        }
    }

    /// Calls `change` in the odd second, and then lets the syncs of the even one run.
    async fn two_seconds(&self, change: impl FnOnce(&mut cluster::State)) {
        self.clock.sleep(Duration::from_secs(1)).await;
        change(&mut self.cluster.state());
        self.clock.sleep(Duration::from_secs(1)).await;
    }

    /// Another replica becomes the leader. Its watches work at first, because its first syncs wait a moment for them.
    async fn hand_over(&mut self) {
        self.clock.sleep(Duration::from_secs(1)).await;
        self.controller.stop().await;
        self.cluster.state().set_watches(Watches::Work);
        self.clock.sleep(Duration::from_secs(1)).await;
        let config = self.config.clone();
        self.controller = start(&self.cluster, &self.clock, config, &Registry::new());
    }

    async fn live(seed: u64, shared_reads_from: usize) -> Cluster {
        let mut day = Self::begin(shared_reads_from);
        let mut dice = Dice(seed);
        for _ in 0..SECONDS / 2 {
            if dice.below(40) == 0 {
                day.hand_over().await;
            }
            day.two_seconds(|state| happen(state, &mut dice)).await;
        }
        day.controller.stop().await;
        day.cluster
    }
}

fn start(cluster: &Cluster, clock: &Clock, config: Config, registry: &Registry) -> Controller {
    let surroundings = Surroundings::new(
        cluster.transport(),
        clock.clone(),
        registry.clone(),
        Arc::new(Unobserved),
    );
    Controller::start(config, surroundings).unwrap()
}

/// What happens in one odd second. It must not depend on what the controller has done.
fn happen(state: &mut cluster::State, dice: &mut Dice) {
    if dice.below(4) == 0 {
        let faults = [
            Watches::refused(403),
            Watches::refused(404),
            Watches::refused(429),
            Watches::Fail(Fault::WatchFails(410)),
            Watches::Fail(Fault::WatchFails(504)),
            Watches::Fail(Fault::WatchEnds),
        ];
        // After each failure the watch pauses, so most of the time it must work, on time or late.
        let working = &[Watches::Work, Watches::Work, Watches::Stall][dice.below(3)];
        let chosen = faults.get(dice.below(4 * faults.len())).unwrap_or(working);
        state.set_watches(chosen.clone());
    }
    if dice.below(3) == 0 {
        state.resize(dice.below(WORKLOADS), dice.below(12));
    }
    if dice.below(4) == 0 {
        for _ in 0..4 {
            state.load[dice.below(WORKLOADS)] = 100 * (2 + dice.below(14));
        }
        state.scrape(Dice(dice.below(1 << 30) as u64));
    }
}

#[tokio::test(start_paused = true)]
async fn shared_reads_change_no_size_and_delay_none() {
    let mut scale_reads = [0; 2];
    let mut metric_reads = [0; 2];
    for seed in 0..cases(SEEDS) {
        let alone = Day::live(seed, 0).await;
        let shared = Day::live(seed, 20).await;
        let both = [alone.state(), shared.state()];
        let first = both[0].writes.symmetric_difference(&both[1].writes).next();
        assert_eq!(first, None, "seed {seed}: (second, workload, size)");
        assert!(both[0].writes.len() > 30, "seed {seed}");
        for (index, state) in both.iter().enumerate() {
            scale_reads[index] += state.scale_reads;
            metric_reads[index] += state.metric_reads + state.metric_lists;
        }
    }
    for [alone, shared] in [scale_reads, metric_reads] {
        assert!(
            shared < alone * 3 / 4,
            "{shared} of {alone} reads were not shared"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_watch_of_sizes_is_tried_again() {
    let day = Day::begin(20);
    let scale_reads = async |watches| {
        day.two_seconds(|state| state.set_watches(watches)).await;
        day.clock.sleep(Duration::from_secs(32)).await;
        day.two_seconds(|state| state.scale_reads = 0).await;
        day.clock.sleep(Duration::from_secs(3)).await;
        day.cluster.state().scale_reads
    };
    assert!(scale_reads(Watches::refused(403)).await >= WORKLOADS);
    assert_eq!(scale_reads(Watches::Work).await, 0);
}

#[tokio::test(start_paused = true)]
async fn a_sync_that_scales_from_a_watched_size_reads_its_metrics_once() {
    let server = World::cluster(vec![hpa(1, 10)], Vec::new());
    let web = json!({"metadata": {"namespace": "shop", "name": "web"},
        "spec": {"replicas": 2, "selector": {"matchLabels": {"app": "web"}}}, "status": {"replicas": 2}});
    let list = json!({"metadata": {"resourceVersion": "20"}, "items": [web]});
    server.serve("GET /apis/apps/v1/deployments", list);
    server.serve(&format!("GET {METRICS}"), usage(50));
    let config = Config {
        shared_reads_from: 1,
        ..Config::default()
    };
    let world = World::on(server, config).await;
    world.show_status_write(&world.one().await, 11);
    world.server.serve(&format!("GET {METRICS}"), usage(100));
    world.server.requests();
    world.pass(Duration::from_secs(15)).await;
    let expected = [
        format!("GET {METRICS}?labelSelector=app%3Dweb"),
        format!("GET {SCALE}"),
        format!("PUT {SCALE}"),
    ];
    let mut requests = world.server.requests();
    requests.retain(|request| request.contains(METRICS) || request.contains(SCALE));
    assert_eq!(requests, expected);
}
