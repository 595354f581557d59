//! The search for `maxReplicas`: if it often limits the autoscaler, it is raised to what the target recommends, whatever that costs.
//! `flyball explain` advises the same number.
//!
//! For short spikes, and for loads that more pods don't share, a higher maximum must pay for itself: see `sufficient`.

pub(crate) mod for_load;
mod sufficient;

use std::collections::BTreeMap;

use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::metric_kind::names_time;
use flyball_core::metric::Aim;
use flyball_sim::figures;
use flyball_sim::recommendations::{Recommended, count_at_maximum};

use crate::candidate::Candidate;
use crate::case::Case;
use crate::ceiling::Ceiling;
use crate::load::Load;
use crate::rules::change::Change;

/// The maximum is too low if it limits the autoscaler in one of so many seconds.
const OFTEN: usize = 10;

/// A spike only occurs in one of so many limited seconds.
const SPIKE_RARITY: usize = 20;

/// A spike is this many times as high as the load in the other limited seconds.
const SPIKE_FACTOR: f64 = 1.2;

/// New pods add their idle usage, which can call for yet more. If so many rounds don't end that, more pods don't help.
const ROUNDS_MAX: usize = 3;

impl Case {
    /// Today's settings with the maximum that they need.
    pub(crate) fn baseline(&self) -> &Candidate {
        self.baseline.get_or_init(|| {
            let today = &self.unchanged;
            let raised = self.with_needed_maximum(today);

            // A pause, a quota or full nodes can keep the new pods from coming.
            let is_useful = raised != *today && self.recorded(&raised).most_ready > today.maximum();
            if is_useful && Change::advised(self, today, &raised).is_accepted() {
                raised
            } else {
                today.clone()
            }
        })
    }

    /// The candidate with a higher maximum, if it needs one and may have it.
    pub(crate) fn with_needed_maximum(&self, candidate: &Candidate) -> Candidate {
        let needed = self
            .needed_maximum(candidate)
            .map_or(0, |needed| needed.replicas);
        self.with_maximum(
            candidate,
            self.highest_allowed_maximum(needed)
                .max(candidate.maximum()),
        )
    }

    /// The highest maximum up to the `wanted` one that no rule bars, and at least today's.
    pub(crate) fn highest_allowed_maximum(&self, wanted: i32) -> i32 {
        let today = &self.unchanged;
        let mut allowed = today.maximum();
        let mut highest = wanted;

        let mut next = wanted;
        while allowed < highest {
            if Change::advised(self, today, &self.with_maximum(today, next))
                .bar()
                .is_none()
            {
                allowed = next;
            } else {
                highest = next - 1;
            }
            next = highest - (highest - allowed) / 2;
        }
        allowed
    }

    /// A maximum of 1 usually has a reason that no load shows, such as a volume that pods can't share.
    pub(crate) const fn is_single_pod(&self) -> bool {
        self.unchanged.maximum() <= 1
    }

    /// `None` if the maximum of this candidate doesn't often limit it, or if more pods don't help.
    pub(crate) fn needed_maximum(&self, candidate: &Candidate) -> Option<Recommended> {
        if self.is_single_pod() || self.loads().has_feedback() {
            return None;
        }

        let mut needed = self.lasting_recommendation(candidate)?;
        for _ in 0..ROUNDS_MAX {
            match self.lasting_recommendation(&self.with_maximum(candidate, needed.replicas)) {
                Some(higher) => needed = higher,
                None => return Some(needed),
            }
        }
        None
    }

    /// The metric that calls for the most pods beyond `maxReplicas`, if this candidate reaches that.
    pub(crate) fn ceiling(&self, candidate: &Candidate) -> Option<Ceiling> {
        if self.recorded(candidate).most_replicas < candidate.maximum() {
            return None;
        }
        self.ceilings(candidate)
            .into_iter()
            .max_by_key(|ceiling| ceiling.wanted)
    }

    /// The metric for which today's maximum is raised.
    pub(crate) fn deciding_ceiling(&self) -> Option<Ceiling> {
        let needed = self.needed_maximum(&self.unchanged)?;
        self.ceilings(&self.unchanged)
            .into_iter()
            .find(|ceiling| ceiling.metric == needed.metric)
    }

    fn ceilings(&self, candidate: &Candidate) -> Vec<Ceiling> {
        let trials = self.evaluator.trials(candidate, Load::Recorded).into_iter();
        Ceiling::all(
            &trials
                .map(|trial| (trial.world, trial.at))
                .collect::<Vec<_>>(),
        )
    }

    /// The highest recommendation apart from spikes, if the maximum often limits the autoscaler.
    fn lasting_recommendation(&self, candidate: &Candidate) -> Option<Recommended> {
        let metrics = 0..self.kinds.len();
        let is_known = |index: &usize| !self.is_unknown(&format!("spec.metrics[{index}]"));
        let metrics: Vec<_> = metrics
            .filter(|index| is_known(index) && self.falls_with_more_pods(*index))
            .collect();

        let mut limited = BTreeMap::new();
        for trial in self.evaluator.trials(candidate, Load::Recorded) {
            count_at_maximum(&trial.world, trial.at, &metrics, &mut limited);
        }
        let seconds: usize = limited.values().sum();
        limited.retain(|it, _| it.replicas > candidate.maximum());
        let limited_seconds: usize = limited.values().sum();
        if limited_seconds * OFTEN < seconds {
            return None;
        }

        let mut as_high = 0;
        let (usual, _) = limited.iter().rev().find(|(_, seconds)| {
            as_high += **seconds;
            as_high > limited_seconds / SPIKE_RARITY
        })?;
        let is_no_spike =
            |it: &Recommended| f64::from(it.replicas) <= SPIKE_FACTOR * f64::from(usual.replicas);
        limited.keys().rev().copied().find(is_no_spike)
    }

    /// Whether twice as many pods have half the value of the metric with this index.
    fn falls_with_more_pods(&self, index: usize) -> bool {
        let metric = &self.policy().metrics[index];
        let is_load = match self.kinds[index] {
            MetricKind::Load => true,
            MetricKind::Backlog => false,
            MetricKind::Unknown => {
                metric.resource().is_none() && !names_time(&figures::name(metric))
            }
        };

        is_load && !matches!(metric.aim(), Aim::Value(_))
    }
}
