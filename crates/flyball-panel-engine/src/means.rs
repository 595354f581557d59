//! The results that compare two sync periods. One run can't do that, because a change of the load may fall on a sync by luck.

use flyball_api::json::items;
use flyball_scenario::scenario::read::Document;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::figures::usage::mean::mean_usage;
use flyball_sim::timing::{TIMINGS, have_different_periods, is_period, needs_timings};
use flyball_sim::world::World;
use serde::Serialize;
use serde_json::Value;

use crate::answer::Figures;

/// Means over several timings of the syncs.
#[derive(Debug, Serialize)]
pub(crate) struct Means {
    timings: flyball_sim::Second,
    figures: Figures,
    /// Those of the second run.
    other: Option<Figures>,
}

impl Means {
    /// `None` unless the period is all that differs from the pinned run, or from the only other autoscaler.
    pub(crate) fn of(
        (document, world): &(Document, World),
        pinned: Option<&(Document, World)>,
        index: usize,
        capacity: &Capacity,
    ) -> Option<Self> {
        let scenario = document.value();
        let (autoscalers, [settings, other_settings]) = match (pinned, &world.autoscalers[..]) {
            (Some((pinned_document, pinned)), all) => (
                [&all[index], pinned.autoscalers.get(index)?],
                [scenario.clone(), pinned_document.value().clone()],
            ),
            (None, [one, other]) => {
                let workloads: Vec<_> = items(&scenario["workloads"]).map(without_name).collect();
                ([one, other], <[Value; 2]>::try_from(workloads).ok()?)
            }
            (None, _) => return None,
        };

        let compares_periods = needs_timings(world)
            && have_different_periods(autoscalers[0], autoscalers[1])
            && without_periods(settings) == without_periods(other_settings);
        let mean = |world| Figures::of(mean_usage(world, index, capacity));
        compares_periods.then(|| Self {
            timings: TIMINGS,
            figures: mean(world),
            other: pinned.map(|(_, world)| mean(world)),
        })
    }
}

/// A workload without its name, which is also a part of its labels and of its metrics' names.
fn without_name(workload: &Value) -> Value {
    let name = workload["deployment"]["metadata"]["name"].as_str();
    let text = workload.to_string();
    let text = text.replace(&format!("\"{}", name.unwrap_or_default()), "\"");
    serde_json::from_str(&text).unwrap_or_else(|_| workload.clone())
}

/// Also without the sections that are empty then.
fn without_periods(value: Value) -> Value {
    match value {
        Value::Object(fields) => {
            let fields = fields.into_iter().filter(|(name, _)| !is_period(name));
            let fields = fields.map(|(name, value)| (name, without_periods(value)));
            let is_empty = |value: &Value| value.as_object().is_some_and(serde_json::Map::is_empty);
            fields.filter(|(_, value)| !is_empty(value)).collect()
        }
        Value::Array(elements) => elements.into_iter().map(without_periods).collect(),
        value => value,
    }
}
