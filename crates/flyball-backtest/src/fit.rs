//! Compares replayed replica counts with recorded ones. It runs no simulation.

use flyball_sim::recorded_pods::is_near;
use serde::{Deserialize, Serialize};

use crate::past::Past;

/// Advice needs sizes that agree in this percentage of the time.
const AGREEING_MIN: f64 = 90.0;
/// Advice needs pod-hours that differ by at most this percentage.
const POD_HOURS_MAX: f64 = 5.0;
/// A replay with up to this percentage of the pod-hours too few can be calibrated.
const LOW_PERCENT_MAX: f64 = 12.0;
/// Advice needs a record of this percentage of the time.
pub(crate) const RECORDED_MIN: f64 = 80.0;

/// How well a replay agrees with the record.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[expect(clippy::struct_field_names, reason = "the JSON names the unit")]
pub(crate) struct Fit {
    /// The part of the replayed time in which the sizes differ by at most one pod or 10%.
    pub agreeing_percent: f64,
    /// How many more pod-hours the replay has; negative if it has fewer.
    pub pod_hours_percent: f64,
    /// The part of the time since the first recorded size in which size and load are known.
    pub recorded_percent: f64,
}

/// A replay beside its record.
pub(crate) struct Comparison<'c> {
    pub past: &'c Past,
    /// The replayed size at each step.
    pub sizes: &'c [f64],
}

impl Fit {
    /// Whether it has a few percent too few pod-hours.
    pub(crate) fn is_a_little_low(self) -> bool {
        (-LOW_PERCENT_MAX..0.0).contains(&self.pod_hours_percent)
    }

    pub(crate) fn is_good(&self) -> bool {
        self.agreeing_percent >= AGREEING_MIN
            && self.pod_hours_percent.abs() <= POD_HOURS_MAX
            && self.recorded_percent >= RECORDED_MIN
    }
}

impl Comparison<'_> {
    pub(crate) fn fit(&self) -> Fit {
        let past = self.past;
        let steps = self.sizes.len();
        let known = (steps + past.asleep) as f64 / past.recorded as f64;
        Fit {
            recorded_percent: tenths(known * 100.0),
            ..self.part(0, steps)
        }
    }

    fn part(&self, from: usize, to: usize) -> Fit {
        let replayed = &self.sizes[from..to];
        let recorded = &self.past.desired[from..to];
        let pairs = replayed.iter().zip(recorded);
        let agreeing = pairs.filter(|(one, other)| is_near(**one, **other)).count();
        let ratio = replayed.iter().sum::<f64>() / recorded.iter().sum::<f64>();
        Fit {
            agreeing_percent: tenths(agreeing as f64 * 100.0 / replayed.len() as f64),
            pod_hours_percent: tenths((ratio - 1.0) * 100.0),
            recorded_percent: 100.0,
        }
    }

    /// The step from which each hour agrees, if that is a good part of the time and the replica counts before it don't. A small
    /// difference in pod-hours is no evidence of an edit.
    pub(crate) fn agrees_from(&self) -> Option<usize> {
        let steps = self.sizes.len();
        let hour = self.past.grid.steps(3600);
        let mut from = steps;
        while from >= hour && self.part(from - hour, from).agreeing_percent >= AGREEING_MIN {
            from -= hour;
        }
        let is_long = steps - from >= (steps / 10).max(2 * hour);
        let fits_then = is_long && self.part(from, steps).is_good();
        (fits_then && from > 0 && self.part(0, from).agreeing_percent < AGREEING_MIN)
            .then_some(from)
    }
}

/// A number rounded to one decimal.
pub(crate) fn tenths(number: f64) -> f64 {
    (number * 10.0).round() / 10.0 + 0.0
}
