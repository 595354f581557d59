//! When syncs run and when the status is written: the controller's queue in virtual time.

use std::time::Duration;

use flyball_controller::schedule::queue::Queue;
use flyball_core::time::Span;
use flyball_explain::sentences::syncs::{Cause, syncs};
use flyball_explain::statement::Statement;
use serde_json::{Value, json};

use super::differ;

/// Milliseconds of a step.
const STEP: i64 = 1000;

/// Plays the events of a course; gives what can be said about its syncs.
pub(super) fn run(course: &Value, differences: &mut Vec<String>) -> Vec<Statement> {
    let seconds = |value: &Value| value.as_f64().map(|seconds| (seconds * 1000.0) as i64);
    let gate = |name: &str, default: bool| course["gates"][name].as_bool().unwrap_or(default);
    let until = seconds(&course["until_s"]).unwrap_or(0);
    let run_time = seconds(&course["run_time_s"]).unwrap_or(0);
    let period = seconds(&course["period_s"]).unwrap_or(15_000);
    let mut queue = Queue::new(Duration::from_millis(period.unsigned_abs()));
    let script = course["script"].as_array().into_iter().flatten();
    let mut script = script.peekable();
    let key = "the autoscaler";
    let mut runs = Vec::new();
    let mut writes = Vec::new();
    let mut changes = false;
    let mut ends = None;
    let mut cause = Cause::Created;
    let mut now = 0;
    while now <= until {
        if ends.is_some_and(|end| end <= now) {
            ends = None;
            if writes.last() == Some(&(now - run_time)) {
                // The write at the end of the run comes back as a change of the object.
                queue.add_rate_limited(&key, now);
            }
            queue.requeue(&key, now);
            queue.done(&key, now);
        }
        while let Some(entry) = script.next_if(|entry| seconds(&entry["at"]).unwrap_or(0) <= now) {
            if entry["create"] == true {
                queue.add(&key, now);
            }
            if let Some(spec) = entry["edit_spec"].as_object() {
                let own = spec.get("syncPeriodSeconds").and_then(seconds);
                if let Some(own) = own.filter(|_| gate("HPAConfigurableSyncPeriod", false)) {
                    queue.set_interval(&key, Duration::from_millis(own.unsigned_abs()));
                }
                if gate("HPAGeneration", true) {
                    queue.add(&key, now);
                    cause = Cause::Changed;
                } else {
                    queue.add_rate_limited(&key, now);
                }
            }
            if entry["status_write_by_other"] == true || entry["annotate"] == true {
                queue.add_rate_limited(&key, now);
            }
            if let Some(metric) = entry["metric"].as_str() {
                changes = metric == "changes-on-every-read";
            }
        }
        if ends.is_none() && queue.get(now).is_some() {
            runs.push((Span(now), cause));
            cause = Cause::Period;
            if changes || writes.is_empty() {
                writes.push(now);
            }
            ends = Some(now + run_time);
            if run_time == 0 {
                continue;
            }
        }
        now += STEP;
    }
    let shown = |times: &[i64]| {
        times
            .iter()
            .map(|time| json!(time / 1000))
            .collect::<Vec<_>>()
    };
    let times: Vec<_> = runs.iter().map(|(at, _)| at.0).collect();
    let found = json!({"syncs": shown(&times), "status_writes": shown(&writes)});
    differ::compare(&course["expected"], &found, "timeline", differences);
    vec![syncs(&runs)]
}
