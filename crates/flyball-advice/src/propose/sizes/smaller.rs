//! Proposes a smaller CPU request and a lower minimum with which the autoscaler adds pods in time. A run at most halves either.

use flyball_sim::demand::Demand;
use flyball_sim::number::{float, integer, integer32, signed};

use super::{Base, Choice, WORTH_A_CHANGE, memory};
use crate::candidate::{Candidate, reads};
use crate::case::Case;
use crate::evaluate::cpu_target_milli;
use crate::knob::{Part, amount};
use crate::load::Load;
use crate::rules::TWICE_THE_LOAD;
use crate::rules::change::Change;
use crate::rules::replicas::LOWEST_MINIMUM;
use crate::sized_value::{Resource, SizedValue};

/// The CPU requests, as parts of today's. With only 50% and 75%, a near miss would lose half of the saving.
const CPU_PARTS: [f64; 7] = [0.5, 0.55, 0.6, 0.65, 0.7, 0.75, 0.8];
/// The minimums, as parts of today's.
const MINIMUM_PARTS: [f64; 5] = [0.5, 0.5625, 0.625, 0.6875, 0.75];

/// A lower CPU target adds pods sooner, and so can replace a part of the reserve. These parts of today's are tried.
const TARGET_PARTS: [f64; 2] = [0.875, 0.75];
/// Sizes with a lower target must leave at most this part of the cost of those without one.
const WORTH_A_TARGET: f64 = 0.95;

/// A maximum only rises until it holds this many times the highest load at the target.
const HELD_BY_MAXIMUM: f64 = 3.0;

/// The seconds between the loads from which a cost is estimated.
const ESTIMATE_STEP: usize = 300;
/// With the usual tolerance, a pod gets up to this many times its target.
const TOLERATED: f64 = 1.1;

pub(super) struct SmallerSizes<'s> {
    case: &'s Case,
    /// The best settings without their cheaper fields.
    plain: &'s Base,
    /// The memory requests that no candidate gets below.
    least_memory: Candidate,
    best: Option<Choice>,
    /// The cost of the pods of the best candidate so far, of this search or another.
    best_pods: f64,
    /// The cost of the pods that a candidate must be below.
    goal: f64,
    /// Whether a candidate has failed for too little reserve, which a lower target could add.
    lacks_reserve: bool,
}

impl<'s> SmallerSizes<'s> {
    /// Candidates must be clearly cheaper than the `best` choice of the other searches.
    pub(super) fn new(case: &'s Case, plain: &'s Base, best: &Choice) -> Self {
        let best_pods = case.cost(&best.whole).pods;

        Self {
            case,
            plain,
            least_memory: memory::with_smallest_requests(case, &plain.fixed, &plain.fixed),
            best: None,
            best_pods,
            goal: WORTH_A_CHANGE * best_pods,
            lacks_reserve: false,
        }
    }

    /// The cheapest accepted sizes for the `best` settings, for the plain ones, or for those with a lower target.
    pub(super) fn run(mut self, best: &Base) -> Option<Choice> {
        let plain = self.plain;
        if !plain.fixed.has_cpu_target() {
            return None;
        }
        self.search(&best.fixed, &best.settings);
        if best.settings != plain.settings {
            self.search(&plain.fixed, &plain.settings);
        }

        for with_lower_target in self.with_lower_targets() {
            if self.lacks_reserve {
                self.goal = self.goal.min(WORTH_A_TARGET * self.best_pods);
                self.search(&with_lower_target, &plain.settings);
            }
        }
        self.best
    }

    /// Tries the sizes for one `base`. Of its fields, the `settings` are advised also without the sizes.
    fn search(&mut self, base: &Candidate, settings: &Candidate) {
        let (case, plain) = (self.case, &self.plain.fixed);

        for minimum in case
            .lower_minimums(base)
            .into_iter()
            .chain([base.minimum()])
        {
            let requests = case.smaller_cpu_requests(base).into_iter();
            let requests =
                requests.chain((minimum < base.minimum()).then(|| base.main().cpu_request));
            let mut open: Vec<_> = requests
                .map(|milli| case.with_cpu_and_minimum(base, milli, minimum))
                .collect();
            open.retain(|new| {
                Change::advised(case, plain, new).bar().is_none()
                    && case.estimate_pods(&self.at_best(new)) < self.goal
            });

            // A larger request hardly ever breaks a rule that a smaller one keeps, so this is a binary search. It begins with the
            // ends, because most services are idle or busy.
            let mut next = 0;
            let mut is_first = true;
            while let Some(new) = open.get(next) {
                if self.is_too_small(new, settings) {
                    open.drain(..=next);
                } else {
                    open.truncate(next);
                }
                next = if is_first {
                    open.len().saturating_sub(1)
                } else {
                    open.len() / 2
                };
                is_first = false;
            }
        }
    }

    /// Whether a rule rejects a candidate. If none does, and it is cheap enough, it becomes the best one.
    fn is_too_small(&mut self, new: &Candidate, settings: &Candidate) -> bool {
        let (case, plain) = (self.case, &self.plain.fixed);
        if case.cost(&self.at_best(new)).pods >= self.goal {
            return false;
        }
        if let Some(objection) = Change::advised(case, plain, new).objection() {
            self.lacks_reserve |= objection.is(TWICE_THE_LOAD);
            return true;
        }

        let whole = memory::with_smallest_requests(case, plain, new);
        let pods = case.cost(&whole).pods;
        if pods < self.goal {
            self.goal = pods;
            self.best_pods = pods;
            self.best = Some(Choice {
                settings: settings.clone(),
                ..self.plain.choice(whole)
            });
        }
        false
    }

    /// The candidate with the least memory that it can get.
    fn at_best(&self, candidate: &Candidate) -> Candidate {
        let mut best = candidate.clone();
        for (container, least) in best
            .containers
            .iter_mut()
            .zip(&self.least_memory.containers)
        {
            container.memory_request = least.memory_request;
        }
        best
    }

    /// They rely on new pods coming in time, so only a record of starts allows them.
    fn with_lower_targets(&self) -> Vec<Candidate> {
        let (case, plain) = (self.case, &self.plain.fixed);
        let knob = case.knobs.iter().find(|knob| {
            let reads_cpu = |index: usize| {
                case.policy()
                    .metrics
                    .get(index)
                    .is_some_and(|metric| reads(metric, "cpu"))
            };
            let is_free = !plain.set.contains_key(&knob.field) && !case.keeps(&knob.field);
            matches!(knob.part, Part::Target(index) if reads_cpu(index))
                && is_free
                && knob.is_utilization()
                && !knob.values.is_empty()
        });
        let Some(knob) = knob.filter(|_| case.main_record().start.read().is_some()) else {
            return Vec::new();
        };

        let targets = TARGET_PARTS
            .into_iter()
            .map(|part| 5 * integer32(amount(&knob.today) * part / 5.0));
        let with_target = |percent: i32| {
            let mut set = plain.set.clone();
            set.insert(knob.field.clone(), percent.into());
            Candidate {
                containers: plain.containers.clone(),
                ..case.candidate(set)
            }
        };
        targets
            .filter(|percent| *percent > 0)
            .map(with_target)
            .collect()
    }
}

impl Case {
    /// The CPU requests below a candidate's that are worth trying, from the smallest.
    pub(crate) fn smaller_cpu_requests(&self, candidate: &Candidate) -> Vec<i64> {
        let today = candidate.main().cpu_request;
        let of_part = |part: f64| integer((float(today) * part / 10.0 - 1e-9).ceil()) * 10;

        let mut requests = Vec::from(
            CPU_PARTS
                .map(|part| of_part(part).max(self.smallest_cpu_request(&candidate.main().name))),
        );
        requests.retain(|milli| *milli < today);
        requests.dedup();
        requests
    }

    /// The minimums below a candidate's that are worth trying, from the lowest. There are none if the search for settings has chosen it.
    pub(crate) fn lower_minimums(&self, candidate: &Candidate) -> Vec<i32> {
        let today = candidate.minimum();
        let is_taken_back = self
            .record
            .cuts
            .iter()
            .any(|cut| cut.value == SizedValue::Minimum && cut.before == i64::from(today));
        if !candidate.has_cpu_target() || today != self.unchanged.minimum() && !is_taken_back {
            return Vec::new();
        }

        let of_part = |part: f64| {
            let lowest = integer32((f64::from(today) * part).ceil()).max(LOWEST_MINIMUM);
            self.lowest_available_minimum(candidate, lowest)
                .unwrap_or(lowest)
        };
        let mut minimums = Vec::from(MINIMUM_PARTS.map(of_part));
        minimums.retain(|minimum| *minimum < today);
        minimums.dedup();
        minimums
    }

    /// The highest CPU use of all main containers together, in thousandths of a core. The load has shorter peaks, and the record older ones.
    fn highest_load(&self) -> f64 {
        let demand = Demand::of_resource("cpu", self.simulated_target(&self.unchanged));
        let of_load = demand.map_or(0.0, |demand| demand.most(self.unchanged.minimum().into()));
        let recorded = self
            .main_record()
            .cpu
            .read()
            .map_or(0.0, |cpu| 1000.0 * cpu.highest_total(i64::MAX));
        recorded.max(of_load * self.record.main_share.unwrap_or(1.0))
    }

    /// A candidate with this CPU request and minimum. Its maximum rises as far as the load needs, but all pods together never request more
    /// than before.
    pub(crate) fn with_cpu_and_minimum(
        &self,
        base: &Candidate,
        milli: i64,
        minimum: i32,
    ) -> Candidate {
        let target = base
            .cpu_utilizations()
            .min()
            .filter(|_| base.has_autoscaler && !self.has_fixed_bounds());
        let needed = target.map_or(0.0, |percent| {
            HELD_BY_MAXIMUM * self.highest_load() * 100.0 / f64::from(percent)
        });
        let capacity = needed.min(f64::from(base.maximum()) * float(base.main().cpu_request));
        let maximum = integer32((capacity / float(milli.max(1))).ceil()).max(base.maximum());

        self.with_bounds(base, minimum, maximum)
            .resized(|main| main.cpu_request = milli)
    }

    /// A candidate with another CPU request for one container. The maximum follows that of the main one.
    pub(crate) fn with_cpu_request(
        &self,
        base: &Candidate,
        container: &str,
        milli: i64,
    ) -> Candidate {
        if container == base.main().name {
            self.with_cpu_and_minimum(base, milli, base.minimum())
        } else {
            base.with_resource(container, Resource::CpuRequest, milli)
        }
    }

    /// The cost of a candidate's pods, without a replay. No replay costs much less.
    pub(crate) fn estimate_pods(&self, candidate: &Candidate) -> f64 {
        let trial = self
            .evaluator
            .trials(candidate, Load::Recorded)
            .swap_remove(0);
        let world = &trial.world;
        let demand =
            Demand::of_resource("cpu", &world.workloads[world.autoscalers[trial.at].target]);
        let is_replayed = candidate.has_autoscaler && !self.record.is_misfit;
        let Some((demand, target)) = demand
            .zip(cpu_target_milli(world, trial.at))
            .filter(|_| is_replayed)
        else {
            return float(self.today().pod_seconds) * self.pod_weight(candidate);
        };

        let (minimum, maximum) = (candidate.minimum(), candidate.maximum());
        let pods: Vec<_> = (0..=world.end)
            .step_by(ESTIMATE_STEP)
            .map(|second| {
                demand
                    .between(None, 0, second, second + 1)
                    .iter()
                    .sum::<f64>()
            })
            .map(|load| {
                f64::from(
                    integer32((load / (TOLERATED * target)).ceil())
                        .min(maximum)
                        .max(minimum),
                )
            })
            .collect();
        let mean = pods.iter().sum::<f64>() / float(signed(pods.len()));

        mean * float(self.today().seconds) * self.pod_weight(candidate)
    }
}
