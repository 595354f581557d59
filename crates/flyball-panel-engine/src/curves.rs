//! How a run would end with each value of a slider, while the other controls stay as they are.

use std::collections::BTreeMap;

use flyball_sim::figures::usage::mean::mean_usage;
use flyball_sim::run::Replay;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::answer::{self, Question as Run};
use crate::control;
use crate::prepared::{self, Prepared};

/// **Bound:** the runs of a request, and the seconds that they simulate together.
const RUNS_MAX: usize = 200;
const SECONDS_MAX: usize = 25_000_000;

/// A run, and values for some of its controls.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Question {
    run: Run,
    /// The index of the autoscaler.
    autoscaler: usize,
    sliders: BTreeMap<String, Vec<Value>>,
}

/// The end of one run.
#[derive(Debug, Serialize)]
pub(crate) struct Point {
    overload_seconds: i64,
    pod_seconds: i64,
    missing_pod_seconds: f64,
    flaps: i64,
}

/// A point for each value, or `None` if the value is not allowed. `None` as a whole if the scenario
/// has problems, or if the request is too large.
pub(crate) fn of(question: &Question) -> Option<BTreeMap<&str, Vec<Option<Point>>>> {
    let run = &question.run;
    let autoscaler = question.autoscaler;
    let changed = Prepared::of(&run.text, &run.changes);
    let yardstick = run.yardstick(&changed);
    let (document, world) = changed.runnable.ok()?;
    let runs: usize = question.sliders.values().map(Vec::len).sum();
    if runs > RUNS_MAX || runs.saturating_mul(world.end as usize) > SECONDS_MAX {
        return None;
    }

    // As in the results beside the curves, a pinned run sets the capacity.
    let pinned = run.pinned().map(|(_, pinned)| pinned);
    let pinned = pinned.filter(|it| answer::is_comparable(&world, it));
    let capacity = answer::capacity(pinned.as_ref().unwrap_or(&world), autoscaler, &yardstick)?;

    let point = |name: &String, value: &Value| {
        let mut document = document.clone();
        control::apply(&mut document, &[(name.clone(), value.clone())].into()).ok()?;
        let world = prepared::world(&document).ok()?;
        world.autoscalers.get(autoscaler)?;
        let usage = if name == "period" {
            mean_usage(&world, autoscaler, &capacity)
        } else {
            Replay::of(&world, autoscaler, &[]).usage(&world, &capacity, 0..world.end + 1)
        };
        Some(Point {
            overload_seconds: usage.overload_seconds,
            pod_seconds: usage.pod_seconds,
            missing_pod_seconds: usage.missing_pod_seconds,
            flaps: usage.flaps,
        })
    };

    let sliders = question.sliders.iter();
    let curves = sliders.map(|(name, values)| {
        let points = values.iter().map(|value| point(name, value));
        (name.as_str(), points.collect())
    });
    Some(curves.collect())
}
