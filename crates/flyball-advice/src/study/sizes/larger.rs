//! Tries larger CPU requests, by the score and the limits of any other change. Fewer, larger pods reserve less memory.

use flyball_sim::figures::capacity::NEAR_PERCENT;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::integer;

use super::search::{Choice, Search};
use super::{Values, pods};
use crate::study::Tested;
use crate::study::limits::adds_overload;
use crate::study::score::WORTH;
use crate::study::trials::{Results, Trials};

/// The requests that are tried, in thousandths of a core.
const ROUND: [i64; 21] = [
    25, 50, 75, 100, 150, 200, 250, 300, 400, 500, 750, 1000, 1500, 2000, 3000, 4000, 6000, 8000,
    12_000, 16_000, 32_000,
];

/// A load shows little about pods of a very different size.
const FACTOR_MAX: i64 = 4;

/// The part by which they must lower the score. Their saving assumes that a pod's memory hardly grows with its traffic.
const WORTH_LARGER_PODS: f64 = 0.2;

impl Search<'_> {
    /// The smallest larger request that no other beats by enough for a change. `settings` have today's requests, and it must also beat
    /// the `best` choice so far.
    pub(super) fn larger(&self, settings: &Choice, best: &Choice) -> Option<Choice> {
        // With more traffic, a pod may use more memory, and the autoscaler would then keep all pods.
        if self.check_other_request().is_err() || self.reads("memory") {
            return None;
        }

        let study = self.study;
        let old = if settings.set.is_empty() {
            study.today.clone()
        } else {
            study.test(settings.set.clone())
        };
        let score = study.score(&old.results.given);
        let saved = self.cost(settings) - self.cost(best);
        let goal = ((1.0 - WORTH_LARGER_PODS) * score).min(score - saved);

        let requests = ROUND.into_iter().map(|cpu| Values {
            cpu,
            ..settings.values
        });
        let passed: Vec<_> = requests
            .filter(|new| self.may_grow_to(*new) && self.estimate(&settings.set, *new) <= goal)
            .filter_map(|new| self.if_better(new, &old, goal))
            .collect();

        let is_unbeaten = |one: &Usage| {
            passed
                .iter()
                .all(|(_, other)| study.gain(other, one) < WORTH)
        };
        let (choice, _) = passed.iter().find(|(_, it)| is_unbeaten(it))?;
        Some(choice.clone())
    }

    /// It stays clear of the limit, so the pods are not throttled within their request, and don't become Guaranteed.
    fn may_grow_to(&self, new: Values) -> bool {
        let Self { service, today, .. } = *self;

        (today.cpu + 1..=today.cpu.saturating_mul(FACTOR_MAX)).contains(&new.cpu)
            && today
                .cpu_limit
                .is_none_or(|it| new.cpu <= it.saturating_mul(NEAR_PERCENT) / 100)
            && service.check_jvm(today, new).is_ok()
            && service.check_ranges(new).is_ok()
            && service.check_quotas(today, new).is_ok()
    }

    /// The choice, and its results on the load for choosing.
    fn if_better(&self, values: Values, old: &Tested, goal: f64) -> Option<(Choice, Usage)> {
        let study = self.study;
        let trials = self.resized(values)?;
        let results = trials.all(&study.with(&old.set));
        let new = Tested {
            set: old.set.clone(),
            results: Results {
                given: self.weighted(values, results.given),
                chosen: self.weighted(values, results.chosen),
                judged: self.weighted(values, results.judged),
                ..results
            },
        };
        if study.score(&new.results.given) > goal || study.objection(&new, old).is_some() {
            return None;
        }

        if !old.set.is_empty() {
            let alone = trials.all(&study.autoscaler.hpa);
            if study.hidden_risk(&alone, &study.today.results).is_some()
                || adds_overload(&self.weighted(values, alone.given), study.today(), 1.0)
            {
                return None;
            }
        }

        let choice = Choice {
            week: self.replay(self.world, &old.set, values),
            set: new.set,
            values,
            added: None,
        };
        let fits = self
            .service
            .check_memory_per_pod(values.memory, self.more_load(&choice));
        fits.is_ok().then_some((choice, new.results.chosen))
    }

    /// All loads, on pods with these requests.
    pub(super) fn resized(&self, values: Values) -> Option<Trials> {
        let container = &self.service.container;
        let resize = |world: &mut _, at| pods::resize(world, at, container, self.today, values);

        self.study
            .trials
            .with_pods(&self.study.goal.yardstick, resize)
            .ok()
    }

    /// The results of such pods, counted in today's pods.
    pub(super) fn weighted(&self, values: Values, mut usage: Usage) -> Usage {
        usage.missing_pod_seconds = usage.missing_pods_like(self.study.today());
        usage.pod_seconds = integer(usage.pod_hours() * 3600.0 * self.weight(values));
        usage
    }
}
