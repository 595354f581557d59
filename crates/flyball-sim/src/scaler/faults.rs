//! Misleading metrics that a workload's load can't describe, so that each safer rule can be tried.
//! They are annotations of the autoscaler, and only the simulator knows them.

use std::collections::VecDeque;

use flyball_api::InputError;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::simulation::annotations::{FAILED_VALUE, RESIZED_CPU, STALE_FOR};
use flyball_api::simulation::values::{parse_failed_value, parse_resized_cpu, parse_stale_for};
use flyball_core::groups::{Groups, Tally};
use flyball_core::metric::{Metric, Source};
use flyball_core::safer::{SaferRule, SaferRules};

use crate::Second;
use crate::input::MetricValues;
use crate::number::second;

/// The faults of one autoscaler's metrics.
pub(super) struct Faults {
    resized_cpu: Option<i64>,
    stale_for: Option<i64>,
    failed_value: Option<i64>,
    /// For each metric.
    deleted: Vec<Deleted>,
}

/// What is left of deleted pods in one metric. **Bound:** one entry for each pod that was deleted
/// within `stale_for`.
#[derive(Clone, Default)]
struct Deleted {
    /// The pods that had a value at the last sync.
    before: Tally,
    /// Until when each value is there, and the value.
    values: VecDeque<(Second, i64)>,
}

impl Faults {
    /// `None` if there are none, or if `rules` make the controller blind to them.
    pub(super) fn of(hpa: &HorizontalPodAutoscaler, rules: SaferRules) -> Option<Box<Self>> {
        let value = |name: &str, parse: fn(&str) -> Result<i64, InputError>| {
            parse(hpa.metadata.annotations.get(name)?).ok()
        };
        let resized_cpu = value(RESIZED_CPU, parse_resized_cpu)
            .filter(|_| !rules.has(SaferRule::DivideByGrantedRequest));
        let stale_for = value(STALE_FOR, parse_stale_for)
            .filter(|_| !rules.has(SaferRule::DropExtraneousSamples));
        let failed_value = value(FAILED_VALUE, parse_failed_value);

        resized_cpu.or(stale_for).or(failed_value)?;
        Some(Box::new(Self {
            resized_cpu,
            stale_for,
            failed_value,
            deleted: vec![Deleted::default(); hpa.spec.metrics.len()],
        }))
    }

    /// Changes what was read at `now` for the metric with this index.
    pub(super) fn apply(
        &mut self,
        index: usize,
        metric: &Metric,
        found: &mut MetricValues,
        groups: &mut Groups,
        now: Second,
    ) {
        let failed = self
            .failed_value
            .filter(|_| matches!(found, MetricValues::Nothing(_)));
        match (&metric.source, failed, self.resized_cpu, self.stale_for) {
            (Source::External { .. }, Some(value), ..) => {
                *found = MetricValues::External(vec![value]);
            }
            (Source::Object { .. }, Some(value), ..) => *found = MetricValues::Object(value),
            (Source::Resource { .. }, _, Some(request), _) => resize(groups, request),
            (Source::Pods { .. }, .., Some(time)) => {
                self.deleted[index].add_to(groups, now, now.saturating_add(second(time)));
            }
            _ => {}
        }
    }
}

/// Gives each pod this cpu request, if the metric is a utilization of cpu.
fn resize(groups: &mut Groups, request: i64) {
    let rule = groups.rule().clone();
    let Some(asked) = rule.request.as_ref().filter(|it| *it.resource == *"cpu") else {
        return;
    };
    let mut sums = groups.sums();
    for tally in [&mut sums.counted, &mut sums.unready, &mut sums.missing] {
        let assumed = request.saturating_mul(asked.assumed_percent) / 100;
        tally.request = tally.count.saturating_mul(request);
        tally.assumed = tally.count.saturating_mul(assumed);
    }
    *groups = Groups::of_sums(rule, sums);
}

impl Deleted {
    /// Adds the values of deleted pods. Those that have gone since the last sync stay `until` then.
    fn add_to(&mut self, groups: &mut Groups, now: Second, until: Second) {
        let sums = groups.sums();
        let before = std::mem::replace(&mut self.before, sums.counted);
        let present = sums.counted.count + sums.unready.count + sums.missing.count;
        for _ in present..before.count {
            self.values.push_back((until, before.usage / before.count));
        }
        self.values.retain(|(until, _)| now < *until);
        for (_, value) in &self.values {
            groups.add_stray(*value);
        }
    }
}
