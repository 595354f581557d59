//! Replays timelines of other releases of Kubernetes, with the profile of that release.
//!
//! Older controllers sync at other times and use other words, and no profile copies that. So each sync here is started at its
//! recorded time, and only replica counts, proposals and the reasons of conditions are compared.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use flyball_api::gates::Gate;
use flyball_controller::config::Config;
use flyball_controller::key::ObjectKey;
use flyball_core::release::{Change, Release};
use serde_json::{Value, json};

use super::play::{self, DT_DEFAULT_S, ZERO_MS};
use super::scenario::{Line, Scenario};
use super::world::milliseconds;

// The keys in the record of a sync.
const STEP: &str = "k";
const TIME_MS: &str = "t";
const AUTOSCALER: &str = "h";
const IS_DELETED: &str = "gone";
const REPLICAS_BEFORE: &str = "b";
const REPLICAS_AFTER: &str = "a";
const CURRENT_REPLICAS: &str = "cr";
const DESIRED_REPLICAS: &str = "dr";
const CONDITIONS: &str = "c";
const PROPOSAL: &str = "prop";
const ERRORS: &str = "err";

/// Runs this controller with the profile of `release`, or with the default one. Returns its syncs as records.
pub(super) async fn run(line: Line, release: Option<Release>) -> anyhow::Result<Vec<Value>> {
    let config = config(&line.scenario, release);
    let steps = line.scenario.steps.clone();
    let syncs = line.upstream.syncs.clone();
    let mut uncreated: BTreeSet<_> = (0..=line.scenario.others.len()).collect();

    let (clock, world, controller) = play::start(line, config)?;
    let period_ms = world.lock().period_ms();
    let mut steps = steps.iter().enumerate().peekable();

    for sync in &syncs {
        let number = |key: &str| sync[key].as_u64().unwrap_or(0) as usize;

        while let Some((index, step)) = steps.next_if(|(index, _)| *index <= number(STEP)) {
            let ahead_ms = milliseconds(step.dt.unwrap_or(DT_DEFAULT_S));
            // A little earlier than recorded, so that the watches show a change to a sync at the same time.
            let at_ms = index as i64 * period_ms - ahead_ms - 1;
            clock.sleep_until(ZERO_MS + at_ms).await;
            world.lock().apply(index, step);
            uncreated.extend(step.create.then_some(0));
        }

        let autoscaler = number(AUTOSCALER);
        let at_ms = number(TIME_MS) as i64;
        clock.sleep_until(ZERO_MS + at_ms).await;

        // A new autoscaler is synced at once here, so it is only created when its first sync is due.
        if sync[IS_DELETED].is_null() && uncreated.remove(&autoscaler) {
            world.lock().create_autoscaler(autoscaler, at_ms / 1000);
        } else {
            let name = world.lock().name(autoscaler);
            controller.queue().add(&ObjectKey::new("default", name));
        }

        // Without this, the next step could be applied before the sync has run.
        clock.sleep(Duration::from_millis(100)).await;
    }

    controller.stop().await;
    let records = world.lock().records().to_vec();
    Ok(records)
}

/// The settings of a controller that only syncs when it is told to.
fn config(scenario: &Scenario, release: Option<Release>) -> Config {
    let mut config = play::config(scenario).in_release(release);
    config.sync_period = Duration::from_hours(24);
    config.gates = config.gates.with(Gate::Generation, false);

    // The recording stores objects that need a gate even if that is off, so they don't show that it is on.
    for (name, gate, change) in [
        ("HPAScaleToZero", Gate::ScaleToZero, Change::ScaleToZero),
        (
            "HPAConfigurableTolerance",
            Gate::ConfigurableTolerance,
            Change::Tolerance,
        ),
    ] {
        if !scenario.gates.contains_key(name) && !release.unwrap_or_default().has(change) {
            config.gates = config.gates.with(gate, false);
        }
    }
    config
}

/// The records with what must be equal. Each has the whole status of its autoscaler, not only what has changed.
pub(super) fn comparable(records: Vec<Value>) -> Vec<Value> {
    let mut statuses: BTreeMap<_, Value> = BTreeMap::new();

    let with_status = |record: Value| {
        let status = statuses.entry(record[AUTOSCALER].as_u64()).or_default();
        update_status(status, &record);

        let mut whole = status.clone();
        for key in [
            TIME_MS,
            AUTOSCALER,
            REPLICAS_BEFORE,
            REPLICAS_AFTER,
            IS_DELETED,
        ] {
            whole[key] = record[key].clone();
        }
        whole[PROPOSAL] = record[PROPOSAL][0].clone();

        let errors = record[ERRORS].as_str().unwrap_or_default().lines();
        whole[ERRORS] = errors.filter(|line| play::is_failed_check(line)).collect();
        whole
    };
    records.into_iter().map(with_status).collect()
}

/// Takes the replica counts and the conditions that a sync has changed. A condition loses its message.
fn update_status(status: &mut Value, record: &Value) {
    for key in [CURRENT_REPLICAS, DESIRED_REPLICAS] {
        if !record[key].is_null() {
            status[key] = record[key].clone();
        }
    }

    for condition in record[CONDITIONS].as_array().into_iter().flatten() {
        let kind = condition[0].as_str().unwrap_or_default();
        status[kind] = json!([condition[1], condition[2]]);
    }
}
