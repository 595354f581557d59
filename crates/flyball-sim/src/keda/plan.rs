//! The part of a ScaledObject that an HPA has no fields for.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_manifest::keda::{COMPOSITE_METRIC, Operator};
use flyball_workloads::load::curve::{MILLI, Nano};
use jiff::ZonedDateTime;
use serde::{Deserialize, Serialize};

use super::Source;
use crate::Second;
use crate::clock;
use crate::table::{Series, Table};
use crate::world::Workload;

/// What KEDA does alongside the HPA of a ScaledObject.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Plan {
    /// The triggers, and the settings of KEDA's operator.
    pub operator: Operator,
    /// The date and time of second 0 for cron triggers.
    pub start: String,
    /// Whether the value of a trigger depends on the previous read, so that a second reader needs KEDA's cache.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_cache: bool,
    /// Whether such a trigger has no cache, so that Flyball does not read it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_one_reader: bool,
}

/// Whether the formula of a ScaledObject only adds up its triggers.
pub fn is_sum(operator: &Operator) -> bool {
    let Some(formula) = operator.formula() else {
        return false;
    };

    [0, 1000, 37_000, 9_000_000].into_iter().all(|first| {
        let values = (1..).map(|number| first * number * number);
        let values = values.take(operator.triggers.len());
        let result = formula.milli(values.clone().map(Some), None);

        // The formula computes with floating-point numbers.
        result.is_some_and(|result| result.abs_diff(values.sum()) <= 1)
    })
}

impl Plan {
    /// Whether this is the metric of a cron trigger, which has no load and a fixed target.
    pub fn is_timetable(&self, metric: &str) -> bool {
        let mut triggers = self.operator.triggers.iter();
        triggers.any(|trigger| trigger.metric == metric && trigger.timetable.is_some())
    }

    /// The metric that the trigger of this name gives the autoscaler. If it is the only trigger of a formula, that is the formula's.
    pub(crate) fn metric_of_trigger(&self, name: &str) -> Option<&str> {
        let triggers = &self.operator.triggers;
        let trigger = triggers.iter().find(|trigger| trigger.name == name)?;

        let is_alone_in_formula = self.operator.composite.is_some() && triggers.len() == 1;
        Some(if is_alone_in_formula {
            COMPOSITE_METRIC
        } else {
            &trigger.metric
        })
    }

    /// Second 0 in the time zone of the first cron trigger; `None` if there is none.
    pub(crate) fn start_of_timetables(&self) -> Option<ZonedDateTime> {
        let mut triggers = self.operator.triggers.iter();
        let first = triggers.find_map(|trigger| trigger.timetable.as_ref())?;

        clock::parse(&self.start, clock::zone(&first.zone))
    }

    /// The sources of the operator's triggers.
    pub(super) fn sources<'w>(&self, workload: &'w Workload) -> Vec<Source<'w>> {
        let start = self.start_of_timetables().unwrap_or_default();
        let triggers = self.operator.triggers.iter();
        triggers
            .map(|trigger| Source::of(trigger, workload, &start))
            .collect()
    }

    /// The result of the formula up to second `end`, as the load with which results and charts
    /// compare its target. `None` if there is no formula, or if it has a queue, whose length
    /// depends on the run.
    pub fn composite_load(
        &self,
        hpa: &HorizontalPodAutoscaler,
        workload: &Workload,
        end: Second,
    ) -> Option<Series> {
        let formula = self.operator.formula()?;
        let mut externals = hpa.spec.metrics.iter().flat_map(|one| &one.external);
        let metric = &externals
            .find(|one| one.metric.name == COMPOSITE_METRIC)?
            .metric;
        let labels = serde_json::json!(metric.selector)["matchLabels"].take();

        let mut sources = self.sources(workload);
        if sources.iter().any(Source::is_queue) {
            return None;
        }

        let result = |second| {
            let values = sources.iter_mut().map(|source| source.demand(second));
            formula.milli(values, None)
        };
        let results: Vec<i64> = (0..=end).map(result).collect::<Option<_>>()?;
        let load = |second| Nano::from(results[crate::number::index(second)].max(0)) * MILLI;

        Some(Series {
            labels: labels.as_object().cloned().unwrap_or_default(),
            table: Arc::new(Table::of(load, 0, end)),
        })
    }
}
