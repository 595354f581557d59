//! The recent samples of one pod, and the values of its metrics.
//!
//! With punctual responses and a counter that moves all the time, a value is that of Prometheus at the time of the last scrape. But
//! windows are much shorter here, so errors that vanish in those of Prometheus would decide. `counter` handles them.

mod counter;
pub mod events;
pub mod pauses;
mod rate;
mod steps;

use crate::measurement::{Caveat, Measurement, NoValue};
use crate::plan::{Function, Plan, Recipe};
use crate::scrape::{Sample, Samples, Signs};
use counter::Counter;

/// A sample whose own timestamp is older does not count; Prometheus' `--query.lookback-delta`.
const LOOKBACK_MS: i64 = 300_000;
/// Values of this age are usual in Kubernetes.
const USUAL_AGE_MS: i64 = 15_000;

/// What is kept of a pod between scrapes. **Bound:** the last value of each series, and the sums of one window or two minutes.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// One place for each metric. A gauge needs none.
    counters: Vec<Option<Box<Counter>>>,
}

/// When a scrape was sent, and when its response was received.
#[derive(Clone, Copy)]
struct RoundTrip {
    sent_ms: i64,
    received_ms: i64,
}

impl History {
    /// The bare values of [`Self::measure`] for a response that took no time.
    pub fn add(&mut self, plan: &Plan, samples: &Samples, at_ms: i64) -> Vec<Result<f64, NoValue>> {
        let all = self.measure(plan, samples, (at_ms, at_ms)).into_iter();
        all.map(|one| one.map(|one| one.value)).collect()
    }

    /// Adds a response, with the times at which it was requested and received, and returns the value of each metric. The plan must
    /// be the same each time, and the time must not go back.
    pub fn measure(
        &mut self,
        plan: &Plan,
        samples: &Samples,
        times_ms: (i64, i64),
    ) -> Vec<Result<Measurement, NoValue>> {
        let (sent_ms, received_ms) = times_ms;
        let trip = RoundTrip {
            sent_ms,
            received_ms,
        };
        self.counters.resize(plan.recipes.len(), None);

        let metrics = plan.recipes.iter().zip(&mut self.counters).enumerate();
        let measured = metrics.map(|(index, (recipe, counter))| {
            let (samples, signs) = samples.of(index);
            let mut measured = measure(recipe, counter, samples, signs, trip)?;

            let newest_ms = samples
                .iter()
                .map(|sample| sample.at_ms.unwrap_or(sent_ms))
                .max();
            if newest_ms.is_some_and(|newest| newest < sent_ms - recipe.window_ms.max(USUAL_AGE_MS))
            {
                measured.caveat.get_or_insert(Caveat::Old);
            }

            let is_finite = measured.value.is_finite();
            is_finite.then_some(measured).ok_or(NoValue::NotANumber)
        });
        measured.collect()
    }

    /// Whether a counter has just jumped after a pause. If it has moved again a moment later, the load has jumped; otherwise it is
    /// taken for one that changes in steps. So an early scrape saves a whole period.
    pub fn needs_confirmation(&self) -> bool {
        let mut counters = self.counters.iter().flatten();
        counters.any(|counter| counter.has_just_jumped())
    }

    /// Prepares for another plan. `origins` is the result of its [`Plan::origins`].
    pub fn carry_over(&mut self, origins: &[Option<usize>]) {
        let old = |origin: &Option<usize>| self.counters.get((*origin)?)?.clone();
        self.counters = origins.iter().map(old).collect();
    }
}

fn measure(
    recipe: &Recipe,
    counter: &mut Option<Box<Counter>>,
    samples: &[Sample],
    signs: Signs,
    trip: RoundTrip,
) -> Result<Measurement, NoValue> {
    signs.check(&recipe.selector)?;

    let is_old = |sample: &&Sample| {
        sample
            .at_ms
            .is_some_and(|own| own <= trip.sent_ms - LOOKBACK_MS)
    };
    let recent = samples.iter().filter(|sample| !is_old(sample));
    let count = recent.clone().count();
    if count == 0 && !samples.is_empty() {
        return Err(NoValue::Stale);
    }

    let sum: f64 = recent.clone().map(|sample| sample.value).sum();
    let measured = if !sum.is_finite() {
        Err(NoValue::NotANumber)
    } else if recipe.function != Function::Gauge {
        // A counter that has not been used yet stands at zero, which belongs to its history.
        let counter = counter.get_or_insert_default();
        counter.measure(recipe, &recent.copied().collect::<Vec<_>>(), trip)
    } else if signs.has_quantile && count > 1 {
        Err(NoValue::SeveralQuantiles)
    } else {
        Ok(Measurement {
            value: sum,
            is_quantile: signs.has_quantile,
            ..Measurement::default()
        })
    };

    let measured = if count == 0 {
        Err(NoValue::NoMatch)
    } else {
        measured
    };

    match measured {
        Err(NoValue::NoMatch | NoValue::NoObservations) if recipe.absent_as_zero => {
            Ok(Measurement {
                window_seconds: (recipe.window_ms / 1000) as u32,
                is_quantile: matches!(recipe.function, Function::Quantile(_)),
                ..Measurement::default()
            })
        }
        other => other,
    }
}
