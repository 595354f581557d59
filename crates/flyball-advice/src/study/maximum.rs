//! The rule for `maxReplicas`: if it often limits the autoscaler, it is raised to what the target recommends, whatever that costs.
//! `flyball explain` advises the same number.
//!
//! For short spikes, and for loads that more pods don't share, a higher maximum must pay for itself: see `sufficient`.

mod outcome;
mod sufficient;

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::metric_kind::names_time;
use flyball_core::metric::Aim;
use flyball_sim::figures;
use flyball_sim::figures::usage::Usage;
use flyball_sim::recommendations::{Recommended, count_at_maximum};

use super::trials::Trials;
use super::{Fields, MAXIMUM, Study, Tested};
use crate::ceiling::Ceiling;

pub(super) use outcome::MaximumOutcome;

/// The maximum is too low if it limits the autoscaler in one of so many seconds.
const OFTEN: usize = 10;

/// A load is a spike if it only occurs in one of so many limited seconds,
const SPIKE_RARITY: usize = 20;

/// and is this many times as high as in the others.
const SPIKE_FACTOR: f64 = 1.2;

/// New pods add their idle usage, which can call for yet more. If so many rounds don't end that, more pods don't help.
const ROUNDS_MAX: usize = 3;

impl Study {
    /// Today's settings with the maximum that they need. The search for the other fields begins there.
    pub(super) fn find_baseline(&self) -> Tested {
        let set = self.with_needed_maximum(Fields::new());
        if set.is_empty() {
            return self.today.clone();
        }

        // A pause, a quota or full nodes can keep the new pods from coming.
        let raised = self.test(set);
        if raised.results.ready_max > self.autoscaler.policy.replicas_max {
            raised
        } else {
            self.today.clone()
        }
    }

    /// These settings, with a higher maximum if they need one and may have it.
    pub(super) fn with_needed_maximum(&self, mut set: Fields) -> Fields {
        if !self.goal.keeps(MAXIMUM)
            && let Some(needed) = self.needed_maximum(&self.trials, self.with(&set))
        {
            set.insert(MAXIMUM.to_owned(), needed.replicas.into());
        }
        set
    }

    /// The maximum that the given load needs, if today's is too low for it, with the results.
    pub fn maximum_for_load(&self) -> Option<(Fields, Usage)> {
        if !self.baseline.set.is_empty() {
            return Some((
                self.baseline.set.clone(),
                self.baseline.results.given.clone(),
            ));
        }

        let maximum = self.lowest_sufficient_maximum(&self.today)?;
        let raised = self.test([(MAXIMUM.to_owned(), maximum.into())].into());
        Some((raised.set, raised.results.given))
    }

    /// A maximum of 1 usually has a reason that no load shows.
    pub(super) const fn is_single_pod(&self) -> bool {
        self.autoscaler.policy.replicas_max == 1
    }

    /// `None` if the rule doesn't raise the maximum of this autoscaler.
    pub(super) fn needed_maximum(
        &self,
        trials: &Trials,
        mut hpa: HorizontalPodAutoscaler,
    ) -> Option<Recommended> {
        if self.is_single_pod() || trials.has_feedback() {
            return None;
        }

        let mut needed = self.lasting_recommendation(trials, &hpa)?;
        for _ in 0..ROUNDS_MAX {
            hpa.spec.max_replicas = needed.replicas;
            match self.lasting_recommendation(trials, &hpa) {
                Some(higher) => needed = higher,
                None => return Some(needed),
            }
        }
        None
    }

    /// The metric that calls for the most pods beyond `maxReplicas`, if these settings reach that.
    pub(super) fn ceiling(&self, current: &Tested) -> Option<Ceiling> {
        let hpa = self.with(&current.set);
        if current.results.replicas_max < hpa.spec.max_replicas {
            return None;
        }

        let worlds: Vec<_> = self.trials.given_worlds(&hpa).collect();
        Ceiling::all(&worlds).into_iter().max_by_key(|it| it.wanted)
    }

    /// The metric for which the rule raises today's maximum.
    pub(super) fn deciding_ceiling(&self) -> Option<Ceiling> {
        let hpa = self.with(&Fields::new());
        let worlds: Vec<_> = self.trials.given_worlds(&hpa).collect();
        let needed = self.needed_maximum(&self.trials, hpa)?;

        Ceiling::all(&worlds)
            .into_iter()
            .find(|it| it.metric == needed.metric)
    }

    /// The highest recommendation apart from spikes, if the maximum often limits the autoscaler.
    fn lasting_recommendation(
        &self,
        trials: &Trials,
        hpa: &HorizontalPodAutoscaler,
    ) -> Option<Recommended> {
        let metrics = 0..self.kinds.len();
        let is_known = |index: &usize| !self.goal.is_unknown(&format!("spec.metrics[{index}]"));
        let metrics: Vec<_> = metrics
            .filter(|index| is_known(index) && self.falls_with_more_pods(*index))
            .collect();

        let mut limited = BTreeMap::new();
        for (world, at) in trials.given_worlds(hpa) {
            count_at_maximum(&world, at, &metrics, &mut limited);
        }
        let seconds: usize = limited.values().sum();
        limited.retain(|it, _| it.replicas > hpa.spec.max_replicas);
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
        let metric = &self.autoscaler.policy.metrics[index];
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
