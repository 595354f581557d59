//! Only the queue: when an entry with its own interval is ready, and what is removed together with
//! its object.

use std::time::Duration;

use anyhow::Result;
use flyball_controller::schedule::queue::{Origin, Queue};
use flyball_controller::schedule::workqueue::Next;
use serde::Deserialize;
use serde_json::{Value, json};

use super::bench::{Bench, in_virtual_time, key};
use super::outcome;
use crate::report::{Verdict, checked};
use crate::suite::manifest::GateCase;
use crate::vectors::Outcome;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct TimingCase {
    default_seconds: f64,
    steps: Vec<Step>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Step {
    at_seconds: f64,
    op: String,
    #[serde(default)]
    seconds: f64,
    expect: Option<bool>,
}

pub(super) fn check_timing(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: TimingCase| {
        let mut queue = Queue::new(Duration::from_secs_f64(case.default_seconds));
        let mut expected = Vec::new();
        let mut actual = Vec::new();
        for step in &case.steps {
            let now_ms = (step.at_seconds * 1000.0) as i64;
            queue.advance(now_ms);
            match step.op.as_str() {
                "set" => queue.set_interval(&"web", Duration::from_secs_f64(step.seconds)),
                "remove" => queue.clear_interval(&"web"),
                "add" => drop(queue.add(&"web", now_ms)),
                "addRateLimited" => queue.add_rate_limited(&"web", now_ms),
                "run" => {
                    queue.get(now_ms);
                    queue.done(&"web", now_ms);
                }
                "ready" => {
                    expected.push(json!([step.at_seconds, step.expect]));
                    actual.push(json!([step.at_seconds, queue.depth() > 0]));
                }
                op => return Verdict::unreadable(format!("operation {op}")),
            }
        }
        Verdict::equal(&json!(expected), &json!(actual))
    })
    .into()
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct RemovalCase {
    feature_gates: GateCase,
    global_period_seconds: f64,
    before: Before,
    event: String,
    expected: Value,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Before {
    interval_seconds: i32,
}

pub(super) fn check_removal(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: RemovalCase| {
        let found = in_virtual_time(case.run());
        outcome(found.map(|found| Verdict::equal(&case.expected, &found)))
    })
    .into()
}

impl RemovalCase {
    /// Syncs the object until its delays are measured, deletes it, and returns the next runs of its
    /// key.
    async fn run(&self) -> Result<Value> {
        let patience = Duration::from_hours(2);
        let own = Some(self.before.interval_seconds);
        let mut bench = Bench::new(&self.feature_gates, self.global_period_seconds, own)?;
        bench.apply_spec(own);
        for _ in 0..3 {
            bench.sync(patience).await?;
        }
        if self.event == "delete" {
            bench.delete();
        } else {
            // The cache loses the object without a deletion event, so the next run does not find
            // it.
            bench.handler.cache = flyball_controller::cache::hpa_cache::HpaCache::default();
            let (run, _) = bench.take(patience).await?;
            bench.handler.begin(&run.key);
            bench.handler.queue.done(&run.key, Next::AfterInterval);
        }
        let (run, start) = bench.take(patience).await?;
        let timing_kept = start.ratio.is_some();
        bench.handler.queue.done(&run.key, Next::Nothing);
        bench.handler.queue.add_rate_limited(&key());
        let (run, _) = bench.take(patience).await?;
        let Origin::Period { delay_ms, source } = run.origin else {
            anyhow::bail!("the run was not caused by a delay");
        };
        Ok(json!({
            "intervalSeconds": delay_ms / 1000,
            "periodSource": source.label(),
            "timingKept": timing_kept,
        }))
    }
}
