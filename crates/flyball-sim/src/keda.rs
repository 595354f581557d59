//! KEDA's operator alongside an autoscaler. It polls the triggers, scales to zero and back, and
//! serves the external metrics that the autoscaler reads. Upstream: kedacore/keda `pkg/scaling` and
//! `pkg/fallback`, 2.21.0.

pub mod plan;
mod source;

use flyball_core::metric::{Aim, Source as Origin};
use flyball_manifest::keda::{COMPOSITE_METRIC, FallbackBehavior, Formula, Operator};

use crate::Second;
use crate::fleet::Fleet;
use crate::input::MetricValues;
use crate::world::{Autoscaler, Workload};
use source::Source;

pub use plan::Plan;

/// The operator of one ScaledObject, which was created at second 0.
pub(crate) struct Keda<'w> {
    /// The second in which it next reads a trigger.
    pub due: Second,
    next_poll: Second,
    /// Whether the autoscaler could compute a replica count at its last sync.
    pub is_hpa_active: bool,
    autoscaler: &'w Autoscaler,
    operator: Operator,
    formula: Option<Formula>,
    /// In the order of the operator's triggers.
    triggers: Vec<Watched<'w>>,
    last_active: Option<Second>,
    was_falling_back: bool,
}

/// A trigger and what is remembered about it.
struct Watched<'w> {
    source: Source<'w>,
    /// Failed reads in a row, by polls and by the autoscaler.
    failures: u32,
    /// The last read by a poll, and by the autoscaler.
    polled: Option<Read>,
    served: Option<Read>,
}

/// The result of reading a trigger, in thousandths.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Read {
    Value(i64),
    /// It failed, and this value asks for the size of the fallback.
    Fallback(i64),
    /// It failed, and is nil in the formula.
    Nil,
    Failed,
}

impl Read {
    /// The value as a metric.
    const fn milli(self) -> Option<i64> {
        match self {
            Self::Value(milli) | Self::Fallback(milli) => Some(milli),
            Self::Nil => Some(-1000),
            Self::Failed => None,
        }
    }
}

/// A replica count that KEDA sets or keeps, with the reason.
pub(crate) type Step = (i32, &'static str);

impl<'w> Keda<'w> {
    /// `None` if the autoscaler is not that of a ScaledObject.
    pub(crate) fn of(autoscaler: &'w Autoscaler, workload: &'w Workload) -> Option<Self> {
        let plan = autoscaler.keda.as_deref()?;
        let watched = |source| Watched {
            source,
            failures: 0,
            polled: None,
            served: None,
        };
        let triggers = plan.sources(workload).into_iter().map(watched).collect();

        let mut operator = plan.operator.clone();
        // A sweep or a search may have changed the minimum of the autoscaler.
        let min = autoscaler.policy.min();
        operator.min = if min > 1 { min } else { operator.min.min(1) };

        Some(Self {
            due: 0,
            next_poll: workload.timing.first_poll(operator.polling),
            is_hpa_active: false,
            autoscaler,
            formula: operator.formula(),
            operator,
            triggers,
            last_active: None,
            was_falling_back: false,
        })
    }

    /// Whether there is no autoscaler, because an annotation stops all scaling.
    pub(crate) const fn is_paused(&self) -> bool {
        self.operator.pause.is_some()
    }

    /// Reads the triggers. `None` if there is nothing to do or to report.
    pub(crate) fn poll(&mut self, fleet: &Fleet<'_>, now: Second) -> Option<Step> {
        let current = fleet.scale().spec;
        if let Some(pause) = self.operator.pause {
            self.due = Second::MAX;
            let replicas = pause.replicas.unwrap_or(current);
            return Some((replicas, "KEDA is paused by an annotation"));
        }

        let is_poll = now >= self.next_poll;
        if is_poll {
            self.next_poll = now.saturating_add(self.operator.polling.max(1));
        }
        let is_pushed = self.operator.triggers.iter().any(|one| one.is_pushed);
        self.due = match self.operator.rest() {
            Some(_) if is_pushed => now.saturating_add(1),
            _ => self.next_poll,
        };

        // The autoscaler does nothing without pods, so the first entry of the log is this one.
        let at_start = (now == 0 && current == 0).then_some((0, "KEDA waits for a trigger"));
        if !is_poll {
            return self.pushed(fleet, now).or(at_start);
        }

        // If nothing depends on the polls, they use what the autoscaler has read.
        let operator = &self.operator;
        let is_needed = operator.rest().is_some()
            || operator.composite.is_some()
            || operator.triggers.iter().any(|trigger| trigger.is_cached);
        for index in 0..self.triggers.len() {
            let served = self.triggers[index].served;
            let served = served.filter(|_| !is_needed && self.is_hpa_active);
            let read = served.unwrap_or_else(|| {
                let value = self.triggers[index].source.read(fleet, now);
                self.count(index, value, fleet)
            });
            self.triggers[index].polled = Some(read);
        }

        let has_failed = self.polled().any(|read| read == Read::Failed);
        let step = if self.operator.is_forced || self.is_active(has_failed) {
            self.wake(current, has_failed, now)
        } else {
            self.sleep(current, has_failed, now)
        };

        step.or(at_start)
    }

    /// Between two polls, a scaler that pushes can activate the target. Only a poll deactivates it.
    fn pushed(&mut self, fleet: &Fleet<'_>, now: Second) -> Option<Step> {
        let mut triggers = self.triggers.iter_mut().zip(&self.operator.triggers);
        let is_active = triggers.any(|(watched, of)| {
            of.is_pushed && watched.source.read(fleet, now) > Some(of.activation_milli)
        });
        is_active.then(|| self.wake(fleet.scale().spec, false, now))?
    }

    fn polled(&self) -> impl Iterator<Item = Read> + Clone {
        self.triggers.iter().filter_map(|trigger| trigger.polled)
    }

    /// Cpu and memory alone are always active, and beside other triggers never.
    fn is_active(&self, has_failed: bool) -> bool {
        let is_active = match &self.operator.composite {
            Some(composite) => {
                !has_failed && self.composite(self.polled()) > Some(composite.activation_milli)
            }
            None => self
                .polled()
                .zip(&self.operator.triggers)
                .any(|(read, of)| match read {
                    Read::Value(milli) => milli > of.activation_milli,
                    Read::Fallback(_) => true,
                    Read::Nil | Read::Failed => false,
                }),
        };
        is_active || self.triggers.is_empty()
    }

    fn wake(&mut self, current: i32, has_failed: bool, now: Second) -> Option<Step> {
        let operator = &self.operator;
        let is_asleep = current == 0 || operator.idle.is_some() && current < operator.min;
        let wakes = is_asleep && !operator.is_scale_out_paused;
        if wakes || !is_asleep && !has_failed {
            self.last_active = Some(now);
        }
        wakes.then(|| (operator.min.max(1), "KEDA activates it"))
    }

    fn sleep(&self, current: i32, has_failed: bool, now: Second) -> Option<Step> {
        let operator = &self.operator;
        if has_failed && operator.fallback.is_none_or(|it| it.replicas != 0) {
            return None;
        }
        let is_above_idle = operator.idle.is_some_and(|idle| current > idle);
        if is_above_idle || current > 0 && operator.min == 0 {
            let has_cooled_down = match self.last_active {
                Some(last) => now - last >= operator.cooldown,
                None => now >= operator.initial_cooldown,
            };
            let why = "KEDA deactivates it, since no trigger is active";
            let step = (operator.idle.unwrap_or(0), why);
            return (has_cooled_down && !operator.is_scale_in_paused).then_some(step);
        }
        let is_below = operator.idle.is_none() && current < operator.min;
        is_below.then_some((operator.min, "KEDA sets its minimum"))
    }

    /// What the autoscaler gets for its metric with this index; `None` if KEDA does not serve that
    /// metric.
    pub(crate) fn serve(
        &mut self,
        metric: usize,
        fleet: &Fleet<'_>,
        now: Second,
    ) -> Option<MetricValues> {
        let Origin::External { name, .. } = &self.autoscaler.policy.metrics[metric].source else {
            return None;
        };
        let value = if self.operator.composite.is_some() && **name == *COMPOSITE_METRIC {
            for index in 0..self.triggers.len() {
                self.serve_trigger(index, fleet, now);
            }
            self.composite(self.triggers.iter().filter_map(|trigger| trigger.served))
        } else {
            let mut triggers = self.operator.triggers.iter();
            let index = triggers.position(|trigger| trigger.metric == **name)?;
            self.serve_trigger(index, fleet, now).milli()
        };
        let failure = "unable to fetch metrics from external metrics API: KEDA has no value";
        let found = value.map(|milli| MetricValues::External(vec![milli]));
        Some(found.unwrap_or_else(|| MetricValues::Nothing(failure.into())))
    }

    fn serve_trigger(&mut self, index: usize, fleet: &Fleet<'_>, now: Second) -> Read {
        let trigger = &mut self.triggers[index];
        let value = match trigger.polled {
            Some(read) if self.operator.triggers[index].is_cached => read.milli(),
            _ => trigger.source.read(fleet, now),
        };
        let read = self.count(index, value, fleet);
        self.triggers[index].served = Some(read);
        read
    }

    /// Counts a read of a trigger, and applies the fallback if too many have failed.
    fn count(&mut self, index: usize, value: Option<i64>, fleet: &Fleet<'_>) -> Read {
        let failures = &mut self.triggers[index].failures;
        if let Some(milli) = value {
            *failures = 0;
            return Read::Value(milli);
        }

        *failures += 1;
        let fallback = self.operator.fallback;
        let Some(fallback) = fallback.filter(|it| *failures > it.failure_threshold) else {
            return Read::Failed;
        };
        if fallback.behavior == FallbackBehavior::ScalingModifiers {
            return Read::Nil;
        }

        let metric = match self.operator.composite {
            Some(_) => COMPOSITE_METRIC,
            None => &self.operator.triggers[index].metric,
        };
        let size = i64::from(fallback.size(fleet.scale().spec));
        let milli = match self.aim(metric) {
            Some(Aim::AverageValue(target)) => target.checked_mul(size),
            Some(Aim::Value(target)) => {
                let ready = i64::from(fleet.count().ready);
                target.saturating_mul(size).checked_div(ready)
            }
            _ => None,
        };
        milli.map_or(Read::Failed, Read::Fallback)
    }

    /// The target of an external metric.
    fn aim(&self, metric: &str) -> Option<Aim> {
        let mut all = self.autoscaler.policy.metrics.iter();
        all.find_map(|one| match &one.source {
            Origin::External { name, .. } if **name == *metric => Some(one.aim()),
            _ => None,
        })
    }

    /// The result of the formula. A fallback replaces it.
    fn composite(&self, reads: impl Iterator<Item = Read> + Clone) -> Option<i64> {
        if let Some(read) = reads.clone().find(|read| matches!(read, Read::Fallback(_))) {
            return read.milli();
        }
        if reads.clone().any(|read| read == Read::Failed) {
            return None;
        }
        let nil = match (self.operator.fallback, self.aim(COMPOSITE_METRIC)) {
            (Some(fallback), Some(Aim::AverageValue(target) | Aim::Value(target))) => {
                target.checked_mul(fallback.replicas.into())
            }
            _ => None,
        };
        let values = reads.map(|read| read.milli().filter(|_| read != Read::Nil));
        self.formula.as_ref()?.milli(values, nil)
    }

    /// Reports once that the fallback has begun or ended.
    pub(crate) fn news(&mut self) -> Option<&'static str> {
        let threshold = self.operator.fallback?.failure_threshold;
        let is_falling_back = self.triggers.iter().any(|one| one.failures > threshold);
        let was_falling_back = std::mem::replace(&mut self.was_falling_back, is_falling_back);
        match (was_falling_back, is_falling_back) {
            (false, true) => Some("KEDA uses its fallback, since a trigger fails"),
            (true, false) => Some("KEDA ends its fallback"),
            _ => None,
        }
    }
}
