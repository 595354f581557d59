//! The results of a setting, as integers. Their sums don't depend on the order in which they are
//! added.

use flyball_core::step::Hold;
use flyball_sim::figures::Figures;
use flyball_sim::number::{integer, signed};
use serde::{Deserialize, Serialize};

/// How overload is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Pain {
    /// Seconds in which the load per ready pod was above today's target.
    Above,
    /// Demand that the ready pods could not serve, in thousandths of a core-second.
    Unserved,
}

/// The results of a setting: averages of all days, unless stated otherwise.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Score {
    /// The cost: the number of pods, summed over all seconds.
    pub pod_seconds: i64,
    /// The overload, as measured by [`Pain`].
    pub pain: i64,
    /// The overload on the worst day.
    pub pain_worst: i64,
    /// The highest load per ready pod on any day, in percent of its request.
    pub peak_percent: i64,
    /// The number of changes of the replica count.
    #[serde(default)]
    pub actions: i64,
    /// The number of syncs in which `maxReplicas` prevented scaling.
    #[serde(default)]
    pub pinned: i64,
    /// The longest time in seconds from when the load went above today's target until the
    /// autoscaler scaled up, on any day.
    #[serde(default)]
    pub reaction_seconds: i64,
}

/// The cost of a change of the replica count in pod-seconds, because new pods need time to start
/// and to fill their caches.
const ACTION_COST: i64 = 30;

impl Score {
    /// The results of all days together.
    pub(crate) fn of(days: &[Figures], pain: Pain) -> Self {
        let suffered = |day: &Figures| match pain {
            Pain::Above => day.seconds_above_target,
            Pain::Unserved => day.unserved_milli,
        };
        let mean = |sum: i64| {
            let count = signed(days.len()).max(1);
            (sum + count / 2) / count
        };

        let metrics = days.iter().flat_map(|day| &day.metrics);
        let peak = metrics.map(|metric| metric.peak_percent);
        let peak = peak.fold(0.0, f64::max);

        Self {
            pod_seconds: mean(days.iter().map(|day| day.pod_seconds).sum()),
            pain: mean(days.iter().map(suffered).sum()),
            pain_worst: days.iter().map(suffered).max().unwrap_or(0),
            peak_percent: integer(peak.round()),
            pinned: mean(days.iter().map(|day| day.held(Hold::BoundMax)).sum()),
            actions: mean(days.iter().map(|day| day.actions).sum()),
            reaction_seconds: days
                .iter()
                .map(|day| day.reaction_seconds.into())
                .max()
                .unwrap_or(0),
        }
    }

    /// Whether the scores are equal in the fields that older releases wrote.
    pub(crate) fn is_like(&self, other: &Self) -> bool {
        let written = |score: &Self| {
            let Self {
                pod_seconds,
                pain,
                pain_worst,
                peak_percent,
                ..
            } = *score;
            [pod_seconds, pain, pain_worst, peak_percent]
        };
        written(self) == written(other)
    }

    /// The cost, including that of changes of the replica count.
    pub fn cost(&self) -> i64 {
        self.pod_seconds + ACTION_COST * self.actions
    }
}
