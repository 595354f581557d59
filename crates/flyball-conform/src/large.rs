//! The controller with thousands of autoscalers, in virtual time. The cluster computes its objects from their numbers, so nearly all
//! memory and most of the work are the controller's.

mod objects;
mod server;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::Result;
use flyball_api::gates::Gate;
use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use flyball_controller::config::Config;
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::{Observer, SyncReport};
use prometheus::Registry;

use server::Server;

/// What is in the cluster. Each autoscaler has a number, a Deployment, and a load within its tolerance.
#[derive(Clone, Copy, Debug, Default)]
pub struct Population {
    /// The number of autoscalers.
    pub hpas: usize,
    /// The pods of each.
    pub pods: usize,
    /// So many of the first autoscalers have a sync period of 3 seconds.
    pub fast: usize,
    /// So many of the last autoscalers have a sync period of a minute.
    pub slow: usize,
    /// So many of the first autoscalers read an external metric instead of cpu. All in a namespace read the same.
    pub external: usize,
    /// Whether all are in one namespace, instead of one each.
    pub one_namespace: bool,
    /// Whether the cpu usage changes with each measurement, which is every 15 seconds.
    pub is_moving: bool,
    /// Pods that are replaced in each second.
    pub replaced: usize,
    /// How long the external metrics API takes to respond.
    pub adapter_delay: Duration,
    /// How long other requests take.
    pub delay: Duration,
}

/// What happened in some time.
#[derive(Debug, Default)]
pub struct Window {
    /// For each sync, the number of its autoscaler, and the milliseconds since the end of the sync before it.
    pub intervals: Vec<(usize, i64)>,
    /// Syncs with an error.
    pub failed: usize,
    /// Requests, except for watches and events.
    pub requests: usize,
    /// The number of status writes, by the number of the autoscaler.
    pub statuses: BTreeMap<usize, usize>,
    /// The number of events, by reason.
    pub events: BTreeMap<String, usize>,
}

/// A cluster with a running controller.
pub struct Cluster {
    server: Server,
    /// The metrics of the controller.
    pub registry: Registry,
}

impl Cluster {
    /// Starts the controller. It runs as long as the runtime, whose time must be paused.
    pub fn start(population: Population, mut config: Config) -> Result<Self> {
        config.gates = config.gates.with(Gate::ConfigurableSyncPeriod, true);
        let server = Server::new(population, Clock::starting_at(1_767_225_607_000));
        let registry = Registry::new();
        let surroundings = Surroundings::new(
            server.transport(),
            server.clock.clone(),
            registry.clone(),
            Arc::new(Ends(
                server.clone(),
                Mutex::new(vec![None; population.hpas]),
            )),
        );
        Controller::start(config, surroundings)?;
        Ok(Self { server, registry })
    }

    /// Lets time pass.
    pub async fn pass(&self, minutes: u32) -> Window {
        for _ in 0..minutes * 60 {
            self.server.clock.sleep(Duration::from_secs(1)).await;
            self.server.tick();
        }
        std::mem::take(&mut self.server.state().window)
    }
}

/// Records when the last sync of each autoscaler has ended.
struct Ends(Server, Mutex<Vec<Option<UnixMs>>>);

impl Observer for Ends {
    fn synced(&self, report: SyncReport) {
        let number = objects::number(&report.hpa.name);
        let now_ms = self.0.clock.now_ms();
        let before = self.1.lock().unwrap_or_else(PoisonError::into_inner)[number].replace(now_ms);
        let window = &mut self.0.state().window;
        window
            .intervals
            .extend(before.map(|before| (number, now_ms - before)));
        window.failed += usize::from(!report.errors.is_empty());
    }
}
