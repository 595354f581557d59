//! Plays a scenario: starts the controller in virtual time, changes the scripted cluster step by
//! step, and records each sync.

use std::sync::Arc;
use std::time::Duration;

use flyball_api::gates::Gates;
use flyball_client::api_client::Rate;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::config::{Config, Detail};
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::{Course, Observer, SyncReport};
use flyball_explain::replay;
use flyball_trace::record::DecisionRecord;
use prometheus::Registry;
use serde_json::Value;

use super::explained;
use super::instant::ZERO_UNIX_S;
use super::pod::as_in_timelines;
use super::record::Sync;
use super::scenario::{Line, Scenario};
use super::service::Cluster;
use super::world::{World, milliseconds};

pub(super) const ZERO_MS: i64 = ZERO_UNIX_S * 1000;
/// The controller runs this long before second 0.
const AHEAD_MS: i64 = 2000;
/// The time between the creations of two autoscalers.
const OTHER_MS: i64 = 501;
/// How long before its sync a step is applied, by default.
pub(super) const DT_DEFAULT_S: f64 = 1.0;

/// What the controller does to save requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Savings {
    None,
    /// `--shared-reads-from=1`
    SharedReads,
    /// Also `--status-min-interval=60s`.
    FewerStatuses,
}

/// Runs this controller in the scenario; returns its syncs as records of a timeline.
pub(crate) fn play(line: Line, savings: Savings) -> anyhow::Result<Vec<Value>> {
    in_virtual_time(run(line, savings))
}

pub(super) fn in_virtual_time<T>(
    work: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build()?;
    runtime.block_on(work)
}

/// Starts the controller in the cluster of a scenario, before second 0.
pub(super) fn start(line: Line, config: Config) -> anyhow::Result<(Clock, World, Controller)> {
    let clock = Clock::starting_at(ZERO_MS - AHEAD_MS);
    let world = World::new(line);
    let controller = start_in(&world, &clock, config)?;
    Ok((clock, world, controller))
}

fn start_in(world: &World, clock: &Clock, config: Config) -> anyhow::Result<Controller> {
    let surroundings = Surroundings::new(
        Transport::in_process(Cluster(world.clone())),
        clock.clone(),
        Registry::new(),
        Arc::new(Scribe(world.clone())),
    );
    Ok(Controller::start(config, surroundings)?)
}

/// Whether the rounds of a controller that starts in second 0 read the same values as upstream's syncs. They don't for an autoscaler
/// that is created later.
pub(crate) fn is_in_step_with_rounds(scenario: &Scenario) -> bool {
    scenario.others.is_empty() && scenario.steps.iter().skip(1).all(|step| !step.create)
}

async fn run(line: Line, savings: Savings) -> anyhow::Result<Vec<Value>> {
    let mut config = config(&line.scenario);
    if savings != Savings::None {
        (config.shared_reads_from, config.detail) = (1, Detail::Outcome);
    }
    if savings == Savings::FewerStatuses {
        config.status_min_interval = Duration::from_mins(1);
    }
    let steps = line.scenario.steps.clone();
    let others = line.scenario.others.len();
    let (clock, world, mut controller) = start(line, config.clone())?;
    let period_ms = world.lock().period_ms();
    let mut nominal_ms = 0;
    for (number, step) in steps.iter().enumerate() {
        let ahead_ms = if number == 0 {
            0
        } else {
            milliseconds(step.dt.unwrap_or(DT_DEFAULT_S))
        };
        let at_ms = nominal_ms - ahead_ms;
        clock.sleep_until(ZERO_MS + at_ms).await;
        world.lock().apply(number, step);
        if number == 0 {
            if savings != Savings::None {
                controller.stop().await;
            }
            world.lock().create_autoscaler(0, 0);

            // Rounds count from the start of a controller.
            if savings != Savings::None {
                controller = start_in(&world, &clock, config.clone())?;
            }
            for (index, offset_ms) in (1..=others).zip((1..).map(|index| index * OTHER_MS)) {
                clock.sleep_until(ZERO_MS + offset_ms).await;
                world.lock().create_autoscaler(index, offset_ms / 1000);
            }
        } else if step.create {
            // If the same step deletes the autoscaler, the times of the syncs stay; otherwise they start with the creation.
            let created_ms = if step.delete { at_ms } else { nominal_ms };
            clock.sleep_until(ZERO_MS + created_ms).await;
            world.lock().create_autoscaler(0, created_ms / 1000);
        }
        nominal_ms += period_ms;
    }
    clock
        .sleep_until(ZERO_MS + nominal_ms - period_ms / 4)
        .await;
    controller.stop().await;
    let records = world.lock().records().to_vec();
    Ok(records)
}

pub(super) fn config(scenario: &Scenario) -> Config {
    let flags = &scenario.flags;
    let default = Config::default();
    let duration =
        |seconds: Option<f64>, default: Duration| seconds.map_or(default, Duration::from_secs_f64);
    let named = scenario
        .gates
        .iter()
        .filter_map(|(name, on)| Some((Gates::named(name)?, *on)));
    Config {
        workers: 1,
        sync_period: duration(flags.period, default.sync_period),
        downscale_stabilization: duration(flags.stab, default.downscale_stabilization),
        tolerance: flags.tol.unwrap_or(default.tolerance),
        cpu_initialization_period: duration(flags.cpu_init, default.cpu_initialization_period),
        initial_readiness_delay: duration(flags.ready_delay, default.initial_readiness_delay),
        gates: named.fold(default.gates, |gates, (gate, on)| gates.with(gate, on)),
        // The upstream controller ran without rate limits.
        rate: Rate {
            per_second: 1e6,
            burst: 1_000_000,
        },
        detail: Detail::Inputs,
        shared_reads_from: 0,
        ..default
    }
}

/// Begins an error that is no part of a sync: its replay or its explanation differs from it.
const FAILED_CHECK: &str = "check: ";

pub(super) fn is_failed_check(error: &str) -> bool {
    error.starts_with(FAILED_CHECK)
}

/// Records each sync.
struct Scribe(World);

impl Observer for Scribe {
    fn synced(&self, report: SyncReport) {
        let mut state = self.0.lock();
        if let Some(number) = state.number(&report.hpa.name) {
            let checks = report.record.as_ref().map(|record| {
                [
                    difference_of_replay(record),
                    explained::difference(&mut state, number, record),
                ]
            });
            let differences = checks
                .into_iter()
                .flatten()
                .filter_map(|found| found.unwrap_or_else(|error| Some(error.to_string())));
            state.close(number, |sync| {
                add_report(sync, &report);
                (sync.errors).extend(differences.map(|text| format!("{FAILED_CHECK}{text}")));
            });
        }
    }
}

/// Reads the record of a decision, computes it again, and returns what differs.
fn difference_of_replay(record: &DecisionRecord) -> anyhow::Result<Option<String>> {
    let read = DecisionRecord::from_json_line(&record.to_json_line())?;
    let again = replay::again(&read)?;
    let fields = replay::compare::differences(record, &again);
    let is_same = fields.is_empty();
    Ok((!is_same).then(|| format!("the replay has other {fields:?}: {again:?}")))
}

fn add_report(sync: &mut Sync, report: &SyncReport) {
    sync.start_ms = report.started_ms - ZERO_MS;
    // The cluster does not notice when a scale is read from a watch.
    sync.before = sync.before.or(report.replicas_before);
    sync.gone = report.course == Course::Gone;
    sync.proposal = report.proposal();
    let event = |event: &flyball_controller::events::event::Event| {
        let kind = event.event_type.as_str().to_owned();
        [kind, event.reason.clone(), as_in_timelines(&event.message)]
    };
    sync.events = report.events.iter().map(event).collect();
    sync.errors = report
        .errors
        .iter()
        .map(|error| as_in_timelines(error))
        .collect();
}
