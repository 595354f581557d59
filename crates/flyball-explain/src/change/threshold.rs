//! The value of a metric at which the core recommends more or fewer replicas than there are, whatever windows and policies do then.

use super::load::{VALUE_MAX, present, with_load};
use crate::view::{MetricView, View};
use crate::words::Unit;

/// A value of one metric: percent, or thousandths per pod or in total.
#[derive(Clone, Copy)]
pub(crate) struct Threshold<'a> {
    pub(crate) metric: &'a MetricView<'a>,
    pub(crate) value: i64,
}

impl<'a> Threshold<'a> {
    /// The lowest value that recommends more replicas.
    pub(crate) fn for_more(view: &View<'_>, metric: &'a MetricView<'a>) -> Option<Self> {
        let value = lowest_above(view, metric, view.from())?;
        Some(Self { metric, value })
    }

    /// The highest value that recommends fewer, if the other metrics do so, too.
    pub(crate) fn for_fewer(view: &View<'_>, metric: &'a MetricView<'a>) -> Option<Self> {
        let value = lowest_above(view, metric, view.from() - 1)? - step(metric);
        (value >= 0).then_some(Self { metric, value })
    }

    /// The present value as a multiple of this one.
    pub(crate) fn excess(self) -> Option<f64> {
        let present = present(self.metric).filter(|_| self.value > 0)?;
        Some(present as f64 / self.value as f64)
    }
}

/// The recommendation with these values, and with the present ones of the other metrics.
pub(crate) fn recommendation(view: &View<'_>, values: &[Threshold<'_>]) -> Option<i32> {
    let mut inputs = view.inputs.clone();
    for one in values {
        inputs = with_load(&inputs, one.metric.index, one.value)?;
    }
    Some(inputs.decide().outcome.recommendation?.replicas)
}

/// The lowest value at which this metric alone recommends more than `replicas`.
fn lowest_above(view: &View<'_>, metric: &MetricView<'_>, replicas: i32) -> Option<i64> {
    let step = step(metric);
    let is_above = |steps: i64| {
        let mut values: Vec<_> = view
            .metrics
            .iter()
            .map(|metric| Threshold { metric, value: 0 })
            .collect();
        values[metric.index].value = steps
            .checked_mul(step)
            .filter(|value| *value <= VALUE_MAX)?;
        Some(recommendation(view, &values)? > replicas)
    };

    let mut low: i64 = -1;
    let mut high = (metric.first?.target / step).max(1);
    while !is_above(high)? {
        low = high;
        high *= 2;
    }

    while high - low > 1 {
        let middle = low.midpoint(high);
        if is_above(middle)? {
            high = middle;
        } else {
            low = middle;
        }
    }
    Some(high * step)
}

/// The precision of a printed value: 1%, 1m of CPU, 1Mi, or the third digit of the target.
pub(crate) fn step(metric: &MetricView<'_>) -> i64 {
    let target = metric.first.map_or(0, |measure| measure.target);
    match metric.unit() {
        _ if metric.is_utilization() => 1,
        Unit::Cpu => 1,
        Unit::Memory => 1_048_576_000,
        Unit::Plain => 10_i64.pow((target / 100).max(1).ilog10()),
    }
}
