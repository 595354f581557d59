//! Bad days of the options and of `--assist`: one workload, the real controller, a failing API server, and a user who pauses,
//! scales and edits at random moments. `rules` says what must be true. A seed determines everything that happens.
//!
//! `outcomes` uses the same cluster to compare what becomes of a workload with and without Flyball.
//!
//! The API server here is a small model and not the embedded one, so that thousands of days take minutes.

mod bug;
mod cluster;
mod demand;
pub mod outcomes;
mod rules;
mod server;
mod user;
mod workload;

use std::io::Write;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use flyball_api::gates::Gate;
use flyball_clock::Clock;
use flyball_controller::config::{Config, Detail, Mode};
use flyball_controller::leader::lifecycle::run_replica;
use flyball_controller::run::Surroundings;
use flyball_core::release::{Change, Release};
use flyball_hpa::assist::Way;
use flyball_sim::world::START;
use flyball_testkit::Dice;
use prometheus::Registry;
use rayon::prelude::*;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use crate::report::{Tally, Verdict};
pub use bug::Bug;
use cluster::Cluster;
use server::{Client, Server};

/// How long the user and the faults go on, how long windows and timeouts may take after that, and how long nothing may happen then.
const BAD_MS: u64 = 4 * 60_000;
const SETTLE_MS: u64 = 7 * 60_000;
const STILL_MS: u64 = 2 * 60_000;
/// How many days print their log if they fail.
const LOGS_MAX: usize = 3;

/// How a day went.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The first violation of each rule, which begins with the name of the rule.
    pub problems: Vec<String>,
    /// What happened.
    pub log: Vec<String>,
}

/// Runs the days with these seeds, and prints what was wrong. A single day prints its log in any case.
pub fn run(seeds: &[u64], out: &mut dyn Write) -> Result<Tally> {
    let run_day = |seed: &u64| -> Result<Report> {
        let mut report = day(*seed, None)?;
        if seeds.len() > 1 && report.problems.is_empty() {
            report.log.clear();
        }
        Ok(report)
    };
    let reports: Vec<_> = seeds.par_iter().map(run_day).collect();

    let mut tally = Tally::default();
    for (seed, report) in seeds.iter().zip(reports) {
        let Report { problems, log } = report?;
        for line in log.iter().filter(|_| tally.failed < LOGS_MAX) {
            writeln!(out, "  {line}")?;
        }
        for problem in &problems {
            writeln!(out, "the day with seed {seed}: {problem}")?;
        }
        tally.count(
            &problems
                .into_iter()
                .next()
                .map_or(Verdict::Passed, Verdict::Failed),
        );
    }
    Ok(tally)
}

/// Runs one day.
pub fn day(seed: u64, bug: Option<Bug>) -> Result<Report> {
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_time().start_paused(true).build()?;
    Ok(runtime.block_on(live(seed, bug)))
}

async fn live(seed: u64, bug: Option<Bug>) -> Report {
    let clock = Clock::starting_at(START.0);
    let server = Server::new(seed, Cluster::new(seed), clock.clone());
    let mut dice = Dice::new(seed, 0);
    let assists = server.cluster().assists;
    let manages = server.cluster().manages;
    let is_older = manages && server.cluster().hpa["metadata"]["generation"].is_null();
    let release = Release::nearest(if is_older { 34 } else { 37 });
    let _built_in = assists.then(|| {
        Process::start(
            &server,
            Client::BuiltIn,
            built_in(release),
            Some(Bug::NoOptions),
        )
    });

    let assisting = Mode::Assist {
        way: Way::Wake,
        manages_scale_down: manages,
    };
    let config = Config {
        mode: if assists { assisting } else { Mode::Act },
        detail: Detail::Inputs,
        idle_pods_first: true,
        ..Config::default().in_release(Some(release))
    };
    let start = || {
        let client = server.cluster().next_client();
        Process::start(&server, client, config.clone(), bug)
    };
    let mut flyball = start();

    let mut is_bad = true;
    let still_from_ms = || server.cluster().rules.still_from_ms;
    while still_from_ms().is_none_or(|from_ms| server.now_ms() < from_ms + STILL_MS) {
        let pause_ms = if is_bad {
            1 + dice.below(5000) as u64
        } else {
            5000
        };
        clock.sleep(Duration::from_millis(pause_ms)).await;
        server.cluster().start_pods();
        if !is_bad {
            continue;
        }
        match dice.below(40) {
            _ if server.now_ms() >= BAD_MS => {
                is_bad = false;
                server.cluster().calm_down(BAD_MS + SETTLE_MS);
            }
            0 => {
                flyball.stop(&server).await;
                flyball = start();
            }
            1 if dice.chance(2) => {
                server.cluster().note("the controller is killed");
                flyball.stop.cancel();
                flyball = start();
            }
            2..5 => server.cluster().break_something(),
            5..14 => server.cluster().change_something(),
            _ => {}
        }
    }

    server.cluster().check_goal();
    flyball.stop(&server).await;
    server.cluster().report()
}

/// Our controller in the role of the built-in one. Before 1.37, an edit causes no sync.
fn built_in(release: Release) -> Config {
    let mut config = Config::default().in_release(Some(release));
    config.gates = config
        .gates
        .with(Gate::ConfigurableSyncPeriod, false)
        .with(Gate::Generation, release.has(Change::Generation));
    config
}

/// A running controller.
struct Process {
    stop: CancellationToken,
    main: JoinHandle<()>,
}

impl Process {
    fn start(server: &Server, client: Client, config: Config, bug: Option<Bug>) -> Self {
        let surroundings = Surroundings::new(
            server.transport(client, bug),
            server.clock(),
            Registry::new(),
            Arc::new(server.observer(client)),
        );

        let stop = CancellationToken::new();
        let run = run_replica(config, surroundings, None, stop.clone(), drop);
        // It fails only if the registry is not new.
        let main = tokio::spawn(async { drop(run.await) });
        Self { stop, main }
    }

    /// Stops it as Kubernetes does, and checks what it has left.
    async fn stop(&mut self, server: &Server) {
        server.cluster().begin_stop();
        self.stop.cancel();
        drop((&mut self.main).await);
        server.cluster().check_stop();
    }
}
