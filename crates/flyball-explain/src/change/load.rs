//! More load and less load: how far one metric must move until the size is another one.

use flyball_core::metric::Aim;
use flyball_core::time::{Instant, Span};
use flyball_hpa::reading::Gathered;

use super::{Change, Kind, gives};
use crate::input::inputs::Inputs;
use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::{Unit, amount};

/// How many steps are tried in each direction.
const STEPS_MAX: i64 = 4000;
/// Up to this value, the search can't overflow.
pub(super) const VALUE_MAX: i64 = i64::MAX / 100;

/// The nearest change of size with more load and with less.
pub(super) fn changes(view: &View<'_>) -> Vec<Change> {
    let Some(to) = view.verdict.to else {
        return Vec::new();
    };
    if !view.knows_history() && may_be_rate_limited(view) {
        return Vec::new();
    }
    let nearest = |up: bool| {
        let found = view
            .metrics
            .iter()
            .filter_map(|metric| search(view, metric, to, up));
        found
            .min_by(|a, b| a.distance.total_cmp(&b.distance))
            .map(|found| found.change)
    };
    [nearest(true), nearest(false)]
        .into_iter()
        .flatten()
        .collect()
}

/// Whether a change of the size is so recent that a scaling policy may still count it.
fn may_be_rate_limited(view: &View<'_>) -> bool {
    let behavior = view.inputs.policy.behavior.iter();
    let mut policies = behavior.flat_map(|one| one.up.policies.iter().chain(&one.down.policies));
    let last = view.situation.hpa.status.last_scale_time;
    last.is_some_and(|last| {
        let age = view.age(Instant(last.millis()));
        policies.any(|policy| age < Span::seconds(policy.period_seconds.into()))
    })
}

struct NearestChange {
    change: Change,
    /// How far it is, as a part of the present value.
    distance: f64,
}

fn search(view: &View<'_>, metric: &MetricView<'_>, to: i32, up: bool) -> Option<NearestChange> {
    // A negative value is read as something else, so no nearby value says anything.
    let present = present(metric).filter(|present| (0..=VALUE_MAX).contains(present))?;
    let limit = present.max(target(metric)?).min(VALUE_MAX) * 10;
    let step = step(metric, present);
    let sign = if up { 1 } else { -1 };

    // The first value in this direction that is a whole number of steps.
    let start = if up {
        present.div_euclid(step)
    } else {
        -(-present).div_euclid(step)
    } * step;

    let mut before = present;
    for count in 1..=STEPS_MAX {
        let value = start + sign * count * step;
        if value < 0 || value > limit {
            return None;
        }

        let size = with_load(view.inputs, metric.index, value)?.size()?;
        if size != to {
            let distance = (value - present).abs() as f64 / present.max(1) as f64;
            return Some(NearestChange {
                change: change(view, metric, value, before, size, up),
                distance,
            });
        }
        before = value;
    }
    None
}

fn change(
    view: &View<'_>,
    metric: &MetricView<'_>,
    value: i64,
    before: i64,
    replicas: i32,
    up: bool,
) -> Change {
    let name = metric.name();
    let is_average =
        matches!(metric.metric.aim(), Aim::AverageValue(_)) && metric.samples().is_some();
    let shown = match metric.metric.aim() {
        Aim::Utilization(_) => format!("{value}%"),
        _ if is_average => format!("{} per pod", amount(value as f64, metric.unit())),
        _ => amount(value as f64, metric.unit()),
    };

    let (direction, id) = if up {
        ("more", Id::NeedsUtilizationAtLeast)
    } else {
        ("less", Id::NeedsUtilizationAtMost)
    };
    let text = format!("{name} at {shown} or {direction} {}", gives(view, replicas));
    Change {
        kind: Kind::Load,
        metric: Some(metric.index),
        value,
        without_effect: before,
        replicas,
        said: Statement::new(id, text),
    }
}

/// The figure that is compared with the target: percent, or thousandths per pod or in total.
pub(super) fn present(metric: &MetricView<'_>) -> Option<i64> {
    let measure = metric.first?;
    let is_total = metric.metric.is_object() || metric.metric.is_external();
    Some(if is_total {
        measure.usage
    } else {
        measure.value as i64
    })
}

fn target(metric: &MetricView<'_>) -> Option<i64> {
    Some(metric.first?.target.max(1))
}

/// A step that people would take: 1%, 1 Mi, one task.
fn step(metric: &MetricView<'_>, present: i64) -> i64 {
    if metric.is_utilization() {
        return 1;
    }
    let target = target(metric).unwrap_or(1);
    let mut step = match metric.unit() {
        Unit::Cpu => 1,
        Unit::Memory => 1_048_576_000,
        Unit::Plain if target % 1000 == 0 => 1000,
        Unit::Plain => 10_i64.pow((target / 100).max(1).ilog10()),
    };
    while present.max(target) / step > STEPS_MAX / 4 {
        step *= 10;
    }
    step
}

/// The inputs with another figure of one metric.
pub(super) fn with_load(inputs: &Inputs, index: usize, value: i64) -> Option<Inputs> {
    let metric = inputs.policy.metrics.get(index)?;
    let reading = match inputs.readings.get(index)? {
        Gathered::PerPod(groups) => {
            let counted = groups.counted();
            let stray = groups.stray();
            let usage = if let Aim::Utilization(_) = metric.aim() {
                // Percentages are cut, so the total is rounded up.
                -(-i128::from(value) * i128::from(counted.request)).div_euclid(100)
            } else {
                i128::from(value) * i128::from(counted.count + stray.count)
                    - i128::from(stray.usage)
            };
            Gathered::PerPod(groups.with_counted_usage(i64::try_from(usage).ok()?))
        }
        Gathered::Object(_, groups) => Gathered::Object(value, groups.clone()),
        Gathered::External(_, groups) => Gathered::External(vec![value], groups.clone()),
        Gathered::BadSelector(_) | Gathered::Unavailable(_) => return None,
    };
    let mut inputs = inputs.clone();
    inputs.readings[index] = reading;
    Some(inputs)
}
