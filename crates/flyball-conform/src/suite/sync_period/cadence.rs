//! How often an autoscaler is synced, and how a change of it affects that.

use std::time::Duration;

use anyhow::Result;
use flyball_controller::schedule::queue::Origin;
use flyball_controller::schedule::workqueue::Next;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::bench::{Bench, in_virtual_time};
use super::outcome;
use crate::report::{Verdict, checked};
use crate::suite::manifest::GateCase;
use crate::vectors::Outcome;

/// Longer than any period.
const PATIENCE: Duration = Duration::from_hours(24);

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Setting {
    #[serde(default)]
    feature_gates: GateCase,
    global_period_seconds: f64,
    sync_period_seconds: Option<i32>,
}

impl Setting {
    /// A controller that has just seen the autoscaler.
    fn bench(&self) -> Result<Bench> {
        let own = self.sync_period_seconds;
        let mut bench = Bench::new(&self.feature_gates, self.global_period_seconds, own)?;
        bench.apply_spec(own);
        Ok(bench)
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct UpdateCase {
    #[serde(flatten)]
    setting: Setting,
    event: String,
    #[serde(default)]
    generation_changed: bool,
    expected: Map<String, Value>,
}

/// The time from an event to the sync that it causes.
pub(super) fn check_update(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: UpdateCase| {
        let found = in_virtual_time(case.run());
        outcome(found.map(|found| Verdict::equal(&json!(case.expected), &found)))
    })
    .into()
}

impl UpdateCase {
    async fn run(&self) -> Result<Value> {
        let mut bench = self.setting.bench()?;
        if self.event == "update" {
            let (run, _) = bench.take(PATIENCE).await?;
            bench.handler.queue.done(&run.key, Next::Nothing);
            let generations = i64::from(self.generation_changed);
            bench.apply(|hpa| {
                hpa.metadata.generation += generations;
                hpa.status.current_replicas = 5;
            });
        }
        let (run, start) = bench.take(PATIENCE).await?;
        let source = match run.origin {
            Origin::Period { source, .. } => Some(source.label()),
            Origin::Event => None,
        };
        let mut found =
            json!({"queuedAfterSeconds": start.at_seconds as i64, "periodSource": source});
        if let Some(found) = found.as_object_mut() {
            found.retain(|key, _| self.expected.contains_key(key));
        }
        Ok(found)
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct CadenceCase {
    #[serde(flatten)]
    setting: Setting,
    expected: Cadence,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Cadence {
    /// At least this many syncs must be in the window.
    window_seconds: Option<f64>,
    syncs_at_least: Option<usize>,
    /// This many syncs must take a time within these limits.
    syncs: Option<usize>,
    #[serde(default)]
    not_before_seconds: f64,
    within_seconds: Option<f64>,
    stored_sync_period_seconds: Option<i32>,
}

pub(super) fn check_cadence(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: CadenceCase| {
        outcome(in_virtual_time(case.run()))
    })
    .into()
}

impl CadenceCase {
    async fn run(&self) -> Result<Verdict> {
        let bench = self.setting.bench()?;
        let expected = &self.expected;
        let wanted = expected.syncs_at_least.or(expected.syncs).unwrap_or(1);
        let mut last = 0.0;
        for _ in 0..wanted {
            last = bench.sync(PATIENCE).await?.at_seconds;
        }
        let latest = expected.window_seconds.or(expected.within_seconds);
        let is_in_time = last >= expected.not_before_seconds && latest.is_none_or(|at| last <= at);
        let stored = bench.stored().spec.sync_period_seconds;
        let is_kept = expected
            .stored_sync_period_seconds
            .is_none_or(|own| stored == Some(own));
        if is_in_time && is_kept {
            return Ok(Verdict::Passed);
        }
        let found =
            format!("sync {wanted} began after {last} s; the stored period is {stored:?}\n");
        Ok(Verdict::Failed(found))
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ChangeCase {
    feature_gates: GateCase,
    global_period_seconds: f64,
    steps: Vec<Change>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Change {
    sync_period_seconds: Option<i32>,
    expect_seconds_between_syncs_at_least: f64,
}

/// The time between syncs after each change of the period.
pub(super) fn check_changes(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: ChangeCase| {
        outcome(in_virtual_time(case.run()))
    })
    .into()
}

impl ChangeCase {
    async fn run(&self) -> Result<Verdict> {
        let mut bench = Bench::new(&self.feature_gates, self.global_period_seconds, None)?;
        for change in &self.steps {
            // Between two syncs, so that one is still scheduled with the old period.
            bench.sleep_until(bench.seconds() + 0.5).await;
            bench.apply_spec(change.sync_period_seconds);
            // The sync that the change has caused, and the one scheduled before.
            bench.sync(PATIENCE).await?;
            let mut last = bench.sync(PATIENCE).await?.at_seconds;
            for _ in 0..2 {
                let next = bench.sync(PATIENCE).await?.at_seconds;
                let between = next - last;
                let own = change.sync_period_seconds;
                if between < change.expect_seconds_between_syncs_at_least {
                    let text = format!("with a period of {own:?} a sync came after {between} s\n");
                    return Ok(Verdict::Failed(text));
                }
                last = next;
            }
        }
        Ok(Verdict::Passed)
    }
}
