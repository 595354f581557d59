//! Runs the syncs of one autoscaler: reads its metrics, calls the core, and keeps what the next
//! sync needs.

mod faults;
mod idle;
mod options;

use std::sync::Arc;

use flyball_core::conclude::conclude;
use flyball_core::condition::{Condition, ConditionKind, ConditionState};
use flyball_core::decide::{Decider, decide_with};
use flyball_core::failure::ComputeError;
use flyball_core::groups::{GroupRule, Groups};
use flyball_core::history::History;
use flyball_core::metric::Metric;
use flyball_core::needs::{Needs, needs};
use flyball_core::options as core_options;
use flyball_core::outcome::{Outcome, WriteResult};
use flyball_core::snapshot::{Previous, Reading, ScaleView, Snapshot};
use flyball_core::step::Recorder;

use crate::Second;
use crate::fleet::Fleet;
use crate::input::{Input, MetricValues};
use crate::keda::Keda;
use crate::seen::{Seen, SeenMetric};
use crate::world::{Autoscaler, Workload, World, instant};
use faults::Faults;
use idle::Idle;
use options::{Options, counted};

/// An autoscaler and its state between syncs.
pub(crate) struct Scaler<'w> {
    pub autoscaler: &'w Autoscaler,
    /// The second of its next sync.
    pub due: Second,
    /// Whether it has read its pods before. Other autoscalers know its selector from then on.
    pub is_known: bool,
    /// The indices of the workloads whose pods match its selector.
    pub selected: Vec<usize>,
    /// KEDA's operator, if the autoscaler is that of a ScaledObject.
    pub keda: Option<Box<Keda<'w>>>,
    options: Option<Box<Options>>,
    /// The autoscaler that `options` were read from. A run may replace `autoscaler`.
    options_of: &'w Autoscaler,
    idle: Option<Box<Idle<'w>>>,
    faults: Option<Box<Faults>>,
    inputs: Vec<Input<'w>>,
    groups: Vec<Groups>,
    previous: Previous,
    history: History,
    decider: Decider,
    found: Vec<MetricValues>,
}

impl<'w> Scaler<'w> {
    /// Goes on with other bounds, targets or behavior.
    pub(crate) fn edit(&mut self, autoscaler: &'w Autoscaler) {
        self.autoscaler = autoscaler;
        if let Some(options) = &mut self.options {
            options.edit(&autoscaler.policy);
        }
    }

    pub(crate) fn new(world: &'w World, autoscaler: &'w Autoscaler) -> Self {
        let policy = &autoscaler.policy;
        let namespace = &policy.target.namespace;
        let finds = |workload: &Workload| {
            workload.namespace == *namespace
                && world.workloads[autoscaler.target]
                    .selector
                    .matches(&workload.labels)
        };
        let selected: Vec<usize> = (0..world.workloads.len())
            .filter(|index| finds(&world.workloads[*index]))
            .collect();

        let groups = policy
            .metrics
            .iter()
            .map(|metric| Groups::new(GroupRule::new(metric, &policy.settings)));
        let target = &world.workloads[autoscaler.target];
        let first_sync = target.timing.first_sync(autoscaler.period);
        let keda = Keda::of(autoscaler, target);
        let is_deleted = keda.as_ref().is_some_and(Keda::is_paused);

        let options = Options::of(autoscaler);
        let rules = options.as_ref().map_or(policy, |one| one.policy());
        let rules = rules.settings.options.safer;
        let input = |(index, metric): (usize, &Arc<Metric>)| {
            let counted = counted(world, autoscaler.target, &selected, metric, rules);
            Input::of(world, autoscaler, &counted, index)
        };

        Self {
            autoscaler,
            options,
            options_of: autoscaler,
            idle: Idle::of(world, autoscaler),
            faults: Faults::of(&autoscaler.hpa, rules),
            due: if is_deleted { Second::MAX } else { first_sync },
            keda: keda.map(Box::new),
            is_known: false,
            inputs: policy.metrics.iter().enumerate().map(input).collect(),
            selected,
            groups: groups.collect(),
            previous: Previous::default(),
            history: History::default(),
            decider: Decider::default(),
            found: Vec::new(),
        }
    }

    /// The second of its next sync, or of KEDA's next poll.
    pub(crate) fn next(&self) -> Second {
        let keda = self.keda.as_ref();
        keda.map_or(self.due, |keda| keda.due.min(self.due))
    }

    /// Whether metrics are needed, as the core decides it.
    pub(crate) fn needs(&self, scale: ScaleView) -> Needs {
        needs(&self.autoscaler.policy, &scale, &self.previous)
    }

    /// Runs one sync.
    pub(crate) fn sync<R: Recorder>(
        &mut self,
        fleets: &[Fleet<'w>],
        now: Second,
        scale: ScaleView,
        selection: Result<(), ComputeError>,
        voice: &mut R,
    ) -> Outcome {
        // An edit during a replay replaces the autoscaler, which may then have other options.
        if !std::ptr::eq(self.options_of, self.autoscaler) {
            self.options = Options::of(self.autoscaler);
            self.options_of = self.autoscaler;
        }

        self.found.clear();
        if self.needs(scale) == Needs::Metrics && selection.is_ok() {
            for (input, groups) in self.inputs.iter_mut().zip(&mut self.groups) {
                self.found.push(input.read(groups, fleets, now));
            }
            self.ask_keda(&fleets[self.autoscaler.target], now);
            self.add_faults(now);
        }

        let policy = &self.autoscaler.policy;
        let history = &self.history;
        let decider = &mut self.decider;
        let decide = |readings: &[Reading<'_>]| {
            let snapshot = Snapshot {
                now: instant(now),
                scale: Ok(scale),
                previous: &self.previous,
                generation: 1,
                selection,
                readings,
            };
            match &mut self.options {
                None => decide_with(decider, voice, policy, &snapshot, history),
                Some(options) => {
                    let protected_pods = self
                        .idle
                        .as_ref()
                        .and_then(|idle| idle.protected_pods(fleets, now));
                    options.decide(decider, voice, &snapshot, history, protected_pods)
                }
            }
        };

        let mut readings = self
            .found
            .iter()
            .zip(&self.groups)
            .map(|(found, groups)| found.with(groups));
        // Most autoscalers have one metric. This avoids an allocation for them.
        let decision = match (readings.next(), readings.len()) {
            (Some(only), 0) => decide(&[only]),
            (first, _) => decide(&first.into_iter().chain(readings).collect::<Vec<_>>()),
        };

        let mut outcome = match self.options {
            None => conclude(decision, &WriteResult::Written, instant(now)),
            Some(_) => core_options::conclude(decision, &WriteResult::Written, instant(now)),
        };
        if !R::STATUS {
            // The final reason of a sync is in a condition if an option chose the replica count.
            let has_options = self.options.is_some();
            let conditions = &mut outcome.status.conditions;
            conditions.retain(|one| {
                is_memory(one) || has_options && one.kind.name() == core_options::OVERRIDDEN
            });
        }
        outcome
    }

    /// Marks the pods that the next change of the size should remove first.
    pub(crate) fn mark_idle_pods(&self, fleets: &mut [Fleet<'w>], now: Second) {
        if let Some(idle) = &self.idle {
            let order = idle.order(fleets, now);
            fleets[self.autoscaler.target].mark(order);
        }
    }

    /// Replaces the values of the metrics that KEDA serves.
    fn ask_keda(&mut self, fleet: &Fleet<'w>, now: Second) {
        let Some(keda) = &mut self.keda else {
            return;
        };
        for (metric, found) in self.found.iter_mut().enumerate() {
            if let Some(served) = keda.serve(metric, fleet, now) {
                *found = served;
            }
        }
    }

    fn add_faults(&mut self, now: Second) {
        let Some(faults) = &mut self.faults else {
            return;
        };
        let read = self.found.iter_mut().zip(&mut self.groups);
        for (index, (found, groups)) in read.enumerate() {
            let metric = &*self.autoscaler.policy.metrics[index];
            faults.apply(index, metric, found, groups, now);
        }
    }

    /// What the sync at `now` has read. Its new replica count is not written yet.
    pub(crate) fn saw(&self, fleets: &[Fleet<'w>], now: Second) -> Seen {
        let read = self.found.iter().zip(&self.inputs);
        let metrics = read.map(|(found, input)| SeenMetric {
            pods: input.pods(fleets, now),
            totals: match found {
                MetricValues::Object(value) => vec![*value],
                MetricValues::External(values) => values.clone(),
                MetricValues::PerPod | MetricValues::Nothing(_) => Vec::new(),
            },
        });
        Seen {
            scale: fleets[self.autoscaler.target].scale(),
            metrics: metrics.collect(),
        }
    }

    /// Keeps what the next sync needs.
    pub(crate) fn remember(&mut self, mut outcome: Outcome) {
        if let Some(keda) = &mut self.keda {
            keda.is_hpa_active = outcome.recommendation.is_some();
        }
        let status = &mut outcome.status;
        let previous = &mut self.previous;
        previous.current = status.current;
        previous.desired = status.desired;
        previous.last_scale = status.last_scale;
        previous.observed_generation = status.observed_generation;
        std::mem::swap(&mut previous.conditions, &mut status.conditions);
        std::mem::swap(&mut self.history, &mut outcome.history);
        self.decider.recycle(outcome);
    }
}

/// Whether later decisions read this condition: `ScaledToZero` of an autoscaler that has scaled to
/// zero, and the timers of options.
fn is_memory(condition: &Condition) -> bool {
    condition.kind == ConditionKind::ScaledToZero && condition.state == ConditionState::True
        || core_options::is_memory(condition)
}
