//! The values of `External` and `Object` metrics for the shadow's own syncs. Users pay for such requests, or have a quota for them, and
//! the status has the values anyway. So the shadow reads each only until it has had a value with the present spec, which shows that it can.

use flyball_core::metric::{Aim, Metric};
use flyball_core::outcome::Slot;
use flyball_core::snapshot::ScaleView;
use flyball_hpa::reading::Gathered;

/// A total that needs no request. All numbers are thousandths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KnownTotal {
    /// The total itself.
    Exact(i64),
    /// An average in a status that has these replica counts.
    Average {
        /// `averageValue`
        average: i64,
        /// `currentReplicas`
        from: i32,
        /// `desiredReplicas`
        to: i32,
    },
    /// The other controller can't read the metric.
    Failed,
}

impl KnownTotal {
    /// `None` if the slot has no total.
    pub(crate) const fn of_slot(slot: Slot, from: i32, to: i32) -> Option<Self> {
        match slot {
            Slot::Value(total) => Some(Self::Exact(total)),
            // An average over no pods hides the total.
            Slot::Average(average) if from > 0 && average != i64::MIN => {
                Some(Self::Average { average, from, to })
            }
            _ => None,
        }
    }

    /// The total of `metric` for a target that now has this `scale`.
    pub(crate) fn value(self, metric: &Metric, scale: ScaleView) -> Option<i64> {
        match self {
            Self::Exact(total) => Some(total),
            Self::Average { average, from, to } => {
                // The other controller has divided by `status.replicas`, which counts the surge of a rollout.
                let is_unscaled = from == scale.spec && scale.status > 0;
                let replicas = if is_unscaled { scale.status } else { from };
                Some(of_average(metric, average, replicas, to))
            }
            Self::Failed => None,
        }
    }
}

/// The total in a reading; `None` if it has none.
pub(crate) fn of_reading(gathered: &Gathered) -> Option<i64> {
    match gathered {
        Gathered::Object(total, _) => Some(*total),
        Gathered::External(values, _) => Some(values.iter().copied().fold(0, i64::saturating_add)),
        _ => None,
    }
}

/// A total that gives this `average` over `replicas` when it is rounded up. Such totals can need different replica counts, so this
/// prefers one that needs the count `to` that was decided on, and then a whole number, as most totals are.
pub(crate) fn of_average(metric: &Metric, average: i64, replicas: i32, to: i32) -> i64 {
    let highest = average.saturating_mul(replicas.into());
    let lowest = highest.saturating_sub((replicas - 1).max(0).into());
    let Aim::AverageValue(target) = metric.aim() else {
        return highest;
    };

    let enough_for = |pods: i32| target.saturating_mul(pods.into());
    let least = lowest.max(enough_for(to - 1).saturating_add(1));
    let most = highest.min(enough_for(to));
    let fitting = if least <= most {
        least..=most
    } else {
        lowest..=highest
    };

    let whole = fitting.end() / 1000 * 1000;
    if fitting.contains(&whole) {
        whole
    } else {
        *fitting.end()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn a_rounded_average_gives_a_total_that_fits_the_decision() {
        let scale = |spec, status| ScaleView { spec, status };

        for (target, average, (from, to), scale, total) in [
            ("10", 16_667, (3, 5), scale(5, 5), 50_000),
            ("10", 16_667, (3, 6), scale(6, 6), 50_001),
            ("10", 16_667, (3, 4), scale(4, 3), 50_000),
            ("100m", 167, (3, 5), scale(5, 3), 500),
            ("10", 8_000, (4, 4), scale(4, 5), 40_000),
            ("10", 8_000, (4, 4), scale(9, 9), 32_000),
        ] {
            let target = json!({"type": "AverageValue", "averageValue": target});
            let spec = from_value(json!({"type": "External", "external": {"target": target}}));
            let metric = flyball_hpa::lower::metric(&spec.unwrap());

            let known = KnownTotal::Average { average, from, to };

            assert_eq!(known.value(&metric, scale), Some(total), "{known:?}");
        }
    }
}
