//! The results of a run in a few numbers. They are computed during the run, so that a sweep does
//! not have to keep anything else.

pub mod capacity;
pub mod cost;
mod empty_queue;
pub mod mean;
pub mod measured_cpu;
pub mod old_targets;
pub mod overload;
pub mod request_usage;
pub mod usage;
pub mod utilization;
pub mod waits;
mod words;
pub mod yardstick;

use std::borrow::Cow;

use flyball_core::final_reason::FinalReason;
use flyball_core::outcome::{Action, Outcome};
use flyball_core::step::Hold;
use flyball_trace::hold::named_hold;

use crate::Second;
use crate::demand::Demand;
use crate::fleet::Fleet;
use crate::number::{self, float, integer, signed};
use crate::world::{Autoscaler, Workload};

pub use empty_queue::EmptyQueue;
pub use words::name;

/// Longest time in seconds between two opposite changes of the replica count that count as a flap.
pub(crate) const FLAP_SECONDS: Second = 600;

/// The results for one autoscaler and its target.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Figures {
    /// Seconds in which the load per ready pod was above the target of at least one metric.
    pub seconds_above_target: i64,
    /// The highest load per ready pod for the metric from [`Figures::worst`], in percent of the
    /// pod's request, or of the target if that is not a utilization.
    pub peak_percent: f64,
    /// The results for each metric that has a load and a target.
    pub metrics: Vec<MetricFigures>,
    /// The number of existing pods, summed over all seconds.
    pub pod_seconds: i64,
    /// Demand for cpu that the ready pods could not serve because of their limits (or requests, if
    /// they have no limits), in thousandths of a core-second.
    pub unserved_milli: i64,
    /// Syncs that changed the replica count.
    pub actions: i64,
    /// Changes that reversed the previous one within [`FLAP_SECONDS`].
    pub flaps: i64,
    /// The longest time in seconds from when the load went above a target until the autoscaler
    /// scaled up.
    pub reaction_seconds: Second,
    /// The highest replica count.
    pub replicas_max: i32,
    /// The replica count at the end.
    pub replicas_final: i32,
    /// The number of syncs that did not scale, by reason, in the order of [`Hold::ALL`]. If a
    /// metric called for no change, that is the reason, even if a window or bound applied as well.
    /// Syncs in which an option chose the replica count are only counted in a report.
    pub holds: [i64; Hold::ALL.len()],
}

/// The results for one metric.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct MetricFigures {
    /// The index of the metric in the autoscaler.
    pub index: usize,
    /// Seconds in which the load per ready pod was above the target of this metric.
    pub seconds_above_target: i64,
    /// The highest load per ready pod, in percent of the request, or of the target if that is not a
    /// utilization.
    pub peak_percent: f64,
    /// The target, in the same unit as `peak_percent`.
    pub target_percent: f64,
}

impl Figures {
    /// The number of syncs that did not scale for this reason.
    pub const fn held(&self, hold: Hold) -> i64 {
        self.holds[hold as usize]
    }

    /// The metric that was above its target for the longest time. Between equal ones, the metric
    /// with the highest peak relative to its target.
    pub fn worst(&self) -> Option<MetricFigures> {
        let rank = |metric: &MetricFigures| {
            let nearness = metric.peak_percent / metric.target_percent;
            (metric.seconds_above_target, integer(nearness * 1e6))
        };
        // `max_by` returns the last of equal elements, and the first is wanted.
        let metrics = self.metrics.iter().rev();
        metrics.max_by_key(|metric| rank(metric)).copied()
    }
}

/// Computes the results of one autoscaler during a run.
pub(crate) struct Meter<'w> {
    figures: Figures,
    meters: Vec<MetricMeter<'w>>,
    /// The demand for cpu and what the pods can serve.
    cpu: Option<Demand<'w>>,
    /// The second from which the load has been above a target without the autoscaler scaling up.
    above_since: Option<Second>,
    last: Option<(Second, Action)>,
    /// The demand in the seconds that are being added, a row for each metric; kept to reuse its
    /// memory.
    rows: Vec<Row<'w>>,
}

/// The results of one metric so far.
struct MetricMeter<'w> {
    index: usize,
    demand: Demand<'w>,
    above: i64,
    /// The highest load per ready pod, in thousandths.
    peak: f64,
}

/// The demand of one metric for each second, and the highest that the target allows.
struct Row<'w> {
    seconds: Cow<'w, [f64]>,
    limit: f64,
    /// The number of seconds above `limit`.
    above: i64,
}

impl<'w> MetricMeter<'w> {
    /// Adds the seconds from `from` up to `to`.
    fn pass(&mut self, fleet: &Fleet<'_>, from: Second, to: Second) -> Row<'w> {
        let ready = fleet.count().ready;
        let limit = self.demand.limit(ready.into());
        let seconds = self.demand.between(fleet.carried(), ready, from, to);
        let mut above = 0;
        let mut most = 0.0_f64;
        for demand in seconds.iter() {
            above += i64::from(*demand > limit);
            most = larger(*demand, most);
        }
        self.above += above;
        if ready > 0 {
            let sharers = self.demand.sharers(ready.into());
            self.peak = self.peak.max(most / float(sharers));
        }
        Row {
            seconds,
            limit,
            above,
        }
    }

    fn finish(&self) -> MetricFigures {
        let whole = float(self.demand.whole);
        MetricFigures {
            index: self.index,
            seconds_above_target: self.above,
            peak_percent: self.peak * 100.0 / whole,
            target_percent: float(self.demand.allowed) / whole,
        }
    }
}

impl<'w> Meter<'w> {
    pub(crate) fn new(autoscaler: &Autoscaler, workload: &'w Workload) -> Self {
        let meter = |(index, demand)| MetricMeter {
            index,
            demand,
            above: 0,
            peak: 0.0,
        };
        Self {
            figures: Figures {
                replicas_max: workload.replicas,
                ..Figures::default()
            },
            meters: Demand::all(autoscaler, workload)
                .into_iter()
                .map(meter)
                .collect(),
            cpu: Demand::of_cpu(workload),
            above_since: None,
            last: None,
            rows: Vec::new(),
        }
    }

    /// Adds the seconds from `from` up to `to`, in which the pods did not change.
    pub(crate) fn pass(&mut self, fleet: &Fleet<'_>, from: Second, to: Second) {
        let pods = fleet.count();
        let ready = i64::from(pods.ready);
        self.figures.pod_seconds += i64::from(pods.existing + pods.leaving) * i64::from(to - from);

        if let Some(cpu) = &self.cpu {
            let served = float(cpu.whole * ready);
            if cpu.most(ready) > served {
                let seconds = cpu.between(fleet.carried(), pods.ready, from, to);
                let unserved = seconds.iter().map(|demand| larger(demand - served, 0.0));
                self.figures.unserved_milli += integer(unserved.sum());
            }
        }

        self.rows.clear();
        let meters = self.meters.iter_mut();
        self.rows
            .extend(meters.map(|meter| meter.pass(fleet, from, to)));

        let rows = &self.rows;
        let count = rows.iter().map(|row| row.seconds.len()).min().unwrap_or(0);
        let is_above = |at: usize| rows.iter().any(|row| row.seconds[at] > row.limit);
        let above = match rows.as_slice() {
            [only] => only.above,
            _ => signed((0..count).filter(|at| is_above(*at)).count()),
        };
        self.figures.seconds_above_target += above;

        // The reaction time begins with the first second of the current stretch above the target.
        if count == 0 || !is_above(count - 1) {
            self.above_since = None;
        } else if self.above_since.is_none() || above < signed(count) {
            let last_below = (0..count).rfind(|at| !is_above(*at));
            self.above_since = Some(from + number::count(last_below.map_or(0, |last| last + 1)));
        }
    }

    /// Adds a sync of an autoscaler with this minimum.
    pub(crate) fn sync(&mut self, outcome: &Outcome, min_replicas: i32, now: Second) {
        let asked = outcome.recommendation.as_ref().and_then(|found| found.hold);
        let hold = match outcome.final_reason() {
            Some(FinalReason::Hold(hold)) => asked.or(Some(hold)),
            // `Figures::holds` has no place for options. The report counts them.
            Some(
                FinalReason::Schedule
                | FinalReason::Fallback
                | FinalReason::BusyPods
                | FinalReason::Pause,
            ) => None,
            None => asked,
        };
        if let Some(hold) = hold {
            let recommended = outcome.recommendation.as_ref().map(|it| it.replicas);
            let named = recommended.map_or(hold, |it| {
                named_hold(hold, outcome.status.desired, it, min_replicas)
            });
            self.figures.holds[named as usize] += 1;
        }
        if outcome.action != Action::None {
            self.scaled(outcome.action, outcome.status.desired, now);
        }
    }

    /// Adds a change of the replica count.
    pub(crate) fn scaled(&mut self, action: Action, to: i32, now: Second) {
        self.figures.actions += 1;
        self.figures.replicas_max = self.figures.replicas_max.max(to);
        if self
            .last
            .is_some_and(|(at, last)| last != action && now - at <= FLAP_SECONDS)
        {
            self.figures.flaps += 1;
        }
        self.last = Some((now, action));
        if action == Action::ScaleUp
            && let Some(since) = &mut self.above_since
        {
            self.figures.reaction_seconds = self.figures.reaction_seconds.max(now - *since);
            *since = now;
        }
    }

    pub(crate) fn finish(mut self, fleet: &Fleet<'_>) -> Figures {
        self.figures.replicas_final = fleet.scale().spec;
        self.figures.metrics = self.meters.iter().map(MetricMeter::finish).collect();
        if let Some(worst) = self.figures.worst() {
            self.figures.peak_percent = worst.peak_percent;
        }
        self.figures
    }
}

/// The larger of two numbers. It compiles to one instruction; `f64::max` needs six, because it also
/// handles NaN.
pub(crate) const fn larger(one: f64, other: f64) -> f64 {
    if one > other { one } else { other }
}
