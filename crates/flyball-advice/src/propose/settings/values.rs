//! The values that the search for settings tries for each field. They are round, and don't depend on today's value, so every search of a workload
//! chooses among the same ones.

use flyball_api::defaults;
use flyball_core::metric::Aim;
use flyball_scenario::scenario::scaled::written;
use flyball_sim::figures::capacity::{Basis, Line};
use flyball_sim::number::{float, integer};
use serde_json::{Value, json};

use crate::candidate::{Candidate, Fields};
use crate::case::Case;
use crate::knob::{Knob, Part, Way, amount};

/// Stabilization windows in seconds. A scale-down window below a minute saves little, and flaps as soon as the load is noisy.
const UP_WINDOWS: [i64; 3] = [0, 60, 120];
const DOWN_WINDOWS: [i64; 7] = [60, 120, 300, 600, 900, 1800, 3600];

/// The lowest target in percent of the request, or of the capacity if there is no request.
const TARGET_MIN: i64 = 30;

/// Unless the user gives a peak, no target is raised above this percentage of the request, or of the user's capacity. The rest is for
/// what a load doesn't show: uneven pods, short peaks and rollouts.
pub(crate) const RAISED_TARGET_MAX: f64 = 75.0;

/// The highest target as a part of the capacity.
const OF_CAPACITY_MAX: f64 = 0.95;

/// The highest target as a part of the CPU limit. Usage can't exceed the limit, so with a higher
/// target and the usual tolerance the autoscaler would hardly ever scale up.
const OF_LIMIT_MAX: f64 = 0.85;

/// **Bound:** the number of values for one target.
const TARGETS_MAX: usize = 80;

/// Without a capacity, the trade-offs have these percentages of today's target.
const OF_TODAY: [i64; 4] = [70, 80, 90, 110];

impl Case {
    /// The settings that differ from `current` in one field, also those that are barred from the advice. The mildest change is first.
    pub(crate) fn steps(&self, current: &Candidate) -> Vec<Candidate> {
        let mut steps = Vec::new();

        for knob in self.knobs.iter().filter(|it| !self.is_unknown(&it.field)) {
            let changes_quiet_days = matches!(knob.part, Part::Target(_) | Part::Window(Way::Down));

            for (rank, value) in self.values(knob, current).into_iter().enumerate() {
                let is_lower = amount(&value) < knob.amount_in(&current.set);
                let mut step = self.candidate(with_value(&current.set, knob, value));

                // Otherwise the pods that the maximum withholds would count as a saving.
                if is_lower && matches!(knob.part, Part::Target(_)) {
                    step = self.with_needed_maximum(&step);
                }
                steps.push(((changes_quiet_days, rank), step));
            }
        }

        steps.retain(|(_, step)| step != current);
        steps.sort_by_key(|(order, _)| *order);
        steps.into_iter().map(|(_, step)| step).collect()
    }

    /// The values to try for one field, the likeliest first.
    fn values(&self, knob: &Knob, current: &Candidate) -> Vec<Value> {
        let now = knob.amount_in(&current.set);
        let needs_relief = self.cost(current).is_worth_relief();

        // A `Value` target multiplies the replicas at each sync, so only the window and the policies keep it from overshooting.
        let mut metrics = self.policy().metrics.iter();
        let has_value_target = metrics.any(|metric| matches!(metric.aim(), Aim::Value(_)));
        let may_speed_up = needs_relief && !has_value_target;

        let lower = |mut values: Vec<Value>| {
            values.retain(|value| amount(value) < now);
            values
        };

        match knob.part {
            Part::Most => {
                // The settings have the first of these already, unless a rule is against it.
                let needed = self.needed_maximum(current).map(|it| it.replicas);
                let maximum = needed.or_else(|| self.lowest_sufficient_maximum(current));
                Vec::from_iter(maximum.map(Value::from))
            }
            Part::Least => self.minimums(knob, current),
            Part::Period if needs_relief => nearest_first(knob, lower(knob.values.clone())),
            Part::Window(Way::Up) if may_speed_up => lower(UP_WINDOWS.map(Value::from).into()),
            Part::Policies(Way::Up) if may_speed_up => wider_policies(),
            Part::Window(Way::Down) => {
                let mut windows = Vec::from(DOWN_WINDOWS.map(Value::from));
                windows.retain(|window| needs_relief || amount(window) < now);
                nearest_first(knob, windows)
            }
            // Only a target that can be changed has values.
            Part::Target(metric) if !knob.values.is_empty() => {
                let mut targets = self.targets(knob, metric);
                targets.retain(|target| needs_relief || amount(target) > now);
                if let Some(cap) = self.target_cap(knob) {
                    targets.retain(|target| amount(target) <= cap.max(amount(&knob.today)));
                }
                nearest_first(knob, targets)
            }
            _ => Vec::new(),
        }
    }

    /// The value above which a target is not raised; `None` for other fields, and if there is no such value.
    pub(crate) fn target_cap(&self, knob: &Knob) -> Option<f64> {
        let (Part::Target(metric), None) = (knob.part, self.goal.peak_percent) else {
            return None;
        };

        let line = self.known_capacity(metric)?;
        let reference_milli = match line.basis {
            Basis::Given => float(line.per_pod_milli),
            _ => line.whole_milli(),
        };

        Some(if knob.is_utilization() {
            RAISED_TARGET_MAX * reference_milli / line.whole_milli()
        } else {
            RAISED_TARGET_MAX * reference_milli / 100.0 / 1000.0
        })
    }

    /// A lower minimum if the autoscaler hardly ever leaves it, and higher ones if there is overload.
    fn minimums(&self, knob: &Knob, current: &Candidate) -> Vec<Value> {
        let policy = self.policy();
        let usage = self.usage(current);
        let mut values = Vec::new();

        let least = policy.min();
        let is_idle = float(usage.pod_seconds) <= 1.1 * f64::from(least) * float(usage.seconds);
        if is_idle && least > 1 {
            values.extend(
                self.lowest_available_minimum(&self.unchanged, least - least / 2)
                    .map(Value::from),
            );
        }

        if self.cost(current).is_worth_relief() {
            values.extend(knob.values.iter().cloned());
        }
        values
    }

    /// The targets for the metric with this index.
    fn targets(&self, knob: &Knob, metric: usize) -> Vec<Value> {
        // More pods don't share memory as they share cpu.
        let is_memory = self
            .metric_name(metric)
            .is_some_and(|name| name == "memory");
        if is_memory && self.policy().metrics.len() > 1 {
            return Vec::new();
        }

        let today = amount(&knob.today) * 1000.0;
        let (whole, percentages) = match self.known_capacity(metric) {
            None => (today, OF_TODAY.into()),
            Some(line) if knob.is_utilization() => (100_000.0, self.percentages(line)),
            Some(line) => (line.whole_milli(), self.percentages(line)),
        };

        // Some of KEDA's scalers only take whole numbers. A whole number of cores says nothing about the next target.
        let is_cpu = self.metric_name(metric).is_some_and(|name| name == "cpu");
        let is_whole = knob.is_utilization() || !is_cpu && integer(today) % 1000 == 0;

        let mut amounts: Vec<_> = percentages
            .into_iter()
            .map(|percent| rounded(whole * float(percent) / 100.0, is_whole))
            .filter(|milli| *milli > 0)
            .collect();
        amounts.dedup();

        let value = |milli: i64| {
            if knob.is_utilization() {
                json!(milli / 1000)
            } else if is_memory && milli >= 10 * MEBIBYTE {
                json!(format!("{}Mi", rounded(float(milli / MEBIBYTE), false)))
            } else {
                json!(written(float(milli)))
            }
        };
        amounts.into_iter().map(value).collect()
    }

    /// Round targets up to the capacity of a pod, in percent of its request.
    fn percentages(&self, line: &Line) -> Vec<i64> {
        let limit = self.simulated_target(&self.unchanged).cpu_limit();

        let mut most = OF_CAPACITY_MAX * float(line.per_pod_milli);
        if let Some(limit) = limit.filter(|_| line.metric == "cpu") {
            most = most.min(OF_LIMIT_MAX * float(limit));
        }
        let most = integer(most * 100.0 / line.whole_milli() + 1e-6);

        let next = |percent: &i64| {
            let step = match percent {
                ..100 => 5,
                100..200 => 10,
                200..500 => 50,
                _ => 100,
            };
            Some(percent + step)
        };
        let all = std::iter::successors(Some(TARGET_MIN), next).take(TARGETS_MAX);
        all.take_while(|percent| *percent <= most).collect()
    }
}

/// In thousandths of a byte.
const MEBIBYTE: i64 = 1000 << 20;

/// The settings with another value of one field. Today's value is no change.
pub(crate) fn with_value(set: &Fields, knob: &Knob, value: Value) -> Fields {
    let is_same_amount =
        !value.is_array() && amount(&value).total_cmp(&amount(&knob.today)).is_eq();

    let mut set = set.clone();
    if is_same_amount || value == knob.today {
        set.remove(&knob.field);
    } else {
        set.insert(knob.field.clone(), value);
    }
    set
}

/// An amount in thousandths, rounded down to two digits, and to a whole number if it `is_whole`.
fn rounded(milli: f64, is_whole: bool) -> i64 {
    let milli = integer(milli.round());
    let digits = milli.checked_ilog10().unwrap_or(0);

    let least = if is_whole { 1000 } else { 1 };
    let unit = 10_i64.pow(digits.saturating_sub(1)).max(least);
    milli / unit * unit
}

/// The values in the order of their distance from today's.
fn nearest_first(knob: &Knob, mut values: Vec<Value>) -> Vec<Value> {
    let distance = |value: &Value| (amount(value) - amount(&knob.today)).abs();

    values.sort_by(|one, other| distance(one).total_cmp(&distance(other)));
    values
}

/// The default scale-up policies, and the same with a tenfold scale-up instead of a twofold one.
pub(crate) fn wider_policies() -> Vec<Value> {
    let wide = json!([
        {"type": "Pods", "value": 4, "periodSeconds": 15},
        {"type": "Percent", "value": 900, "periodSeconds": 15},
    ]);
    vec![json!(defaults::scale_up_rules(None).policies), wide]
}
