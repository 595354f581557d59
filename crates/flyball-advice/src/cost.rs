//! The one cost by which candidates are ranked: the time of the pods, weighted by their requests, plus a price for missing the goal. The
//! goal is to have no overload or, for a queue, no late jobs.
//!
//! Only the four basic operations are used, because others may round differently on another machine.

use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::{float, signed};

use crate::candidate::{Candidate, MAXIMUM};
use crate::case::Case;
use crate::load::Load;
use crate::load::jobs::JobLoad;

/// A missing pod counts as much as this many pods that run, unless the user gives another weight.
pub const OVERLOAD_WEIGHT: f64 = 50.0;

/// For a queue, a changed field weighs as much as this part of the pods' cost.
const FIELD_WEIGHT: f64 = 0.015;
/// For a queue, a percent of late jobs weighs as much as this part of the pods' cost.
const LATE_WEIGHT: f64 = 0.004;

/// The part by which each field of the advice must lower the cost.
pub(crate) const WORTH: f64 = 0.03;

/// Overload is slight up to this many missing pods for each pod that runs. That is a minute of one pod in a week.
pub(crate) const SLIGHT: f64 = 1e-4;

/// New settings for a queue may have this percentage of late jobs. The rest up to 5% is for the luck of another day.
pub(crate) const LATE_PERCENT_AIMED: f64 = 3.5;

/// Percentages of late jobs that differ by at most this are as good as each other.
pub(crate) const SAME_LATE_PERCENT: f64 = 0.5;

/// All amounts are in seconds of today's pods.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cost {
    /// The pods that ran.
    pub pods: f64,
    /// The pods that would have been needed for the overload.
    pub missing_pods: f64,
    /// The percentage of the jobs that wait too long; 0 without a queue.
    pub late_percent: f64,
    /// What ranks a candidate. Lower is better.
    pub total: f64,
}

/// The part of the loads on which a cost is taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Sample {
    /// The whole given load.
    Whole,
    /// What a search chooses on.
    Chosen,
    /// What is held out to judge the result of a search.
    HeldOut,
}

impl Cost {
    /// The part by which this cost is lower than an `old` one; negative if it is higher.
    pub(crate) fn gain_over(self, old: Self) -> f64 {
        (old.total - self.total) / old.total.max(1.0)
    }

    /// Whether it gains more by fewer pods than by less overload.
    pub(crate) fn is_saving_over(self, old: Self) -> bool {
        old.pods - self.pods > (old.penalty() - self.penalty()).max(0.0)
    }

    /// Whether removing all the overload would be worth a change.
    pub(crate) fn is_worth_relief(self) -> bool {
        self.penalty() >= WORTH * self.total
    }

    /// Whether it has overload that matters, and more than `factor` times that of an `old` cost.
    pub(crate) fn adds_overload_to(self, old: Self, factor: f64) -> bool {
        !is_slight(self.missing_pods, self.pods) && self.missing_pods > factor * old.missing_pods
    }

    fn penalty(self) -> f64 {
        self.total - self.pods
    }
}

impl Case {
    /// The cost of a candidate that had these results.
    pub(crate) fn cost_of(&self, candidate: &Candidate, usage: &Usage) -> Cost {
        let pods = float(usage.pod_seconds) * self.pod_weight(candidate);
        let late_percent = late_percent(usage);
        let missing_pods = if candidate.containers == self.unchanged.containers {
            usage.missing_pod_seconds
        } else {
            usage.missing_pods_like(self.today())
        };

        let total = if self.queue.is_some() {
            let fields = candidate
                .set
                .keys()
                .filter(|field| *field != MAXIMUM)
                .count();
            pods * (1.0 + (FIELD_WEIGHT * float(signed(fields)) + LATE_WEIGHT * late_percent))
        } else {
            pods + self
                .goal
                .yardstick
                .overload_weight
                .unwrap_or(OVERLOAD_WEIGHT)
                * missing_pods
        };
        Cost {
            pods,
            missing_pods,
            late_percent,
            total,
        }
    }

    /// The cost of a candidate on the whole given load.
    pub(crate) fn cost(&self, candidate: &Candidate) -> Cost {
        self.cost_on(candidate, Sample::Whole)
    }

    pub(crate) fn cost_on(&self, candidate: &Candidate, sample: Sample) -> Cost {
        self.cost_of(candidate, &self.usage_on(candidate, sample))
    }

    /// The results on a part of the loads. A queue is chosen on its given and its redrawn jobs, with the later ones of the two, and
    /// with a reserve in the wait.
    pub(crate) fn usage_on(&self, candidate: &Candidate, sample: Sample) -> Usage {
        let run = |load| self.evaluator.run(candidate, load);

        match (&self.queue, sample) {
            (Some(queue), Sample::Chosen) => {
                let mut usage = run(Load::Jobs(JobLoad::Given(queue.reserved_wait())))
                    .usage
                    .clone();
                let redrawn = &run(Load::Jobs(JobLoad::Redrawn(queue.reserved_wait()))).usage;
                usage.pod_seconds += redrawn.pod_seconds;
                if late_percent(redrawn) > late_percent(&usage) {
                    usage.waits = redrawn.waits;
                }
                usage
            }
            (Some(_), _) | (None, Sample::Whole) => self.usage(candidate),
            (None, Sample::Chosen) => {
                joined(&run(Load::Recorded).chosen, &run(Load::Varied).chosen)
            }
            (None, Sample::HeldOut) => {
                joined(&run(Load::Recorded).held_out, &run(Load::Varied).held_out)
            }
        }
    }

    /// What a pod of a candidate requests.
    pub(crate) fn pod_size(&self, candidate: &Candidate) -> PodSize {
        PodSize::of(&self.workload_of(candidate).pod_with(&candidate.containers))
    }

    /// The cost of a candidate's pod, relative to today's.
    pub(crate) fn pod_weight(&self, candidate: &Candidate) -> f64 {
        if candidate.containers == self.unchanged.containers && candidate.proposal.is_none() {
            return 1.0;
        }
        self.pod_size(candidate)
            .requested(1.0, PodSize::of(&self.workload.pod))
            .weighted_pod_hours
    }
}

fn joined(first: &Usage, second: &Usage) -> Usage {
    let mut both = first.clone();
    if second.seconds > 0 {
        both.add(second);
    }
    both
}

/// The percentage of the jobs that wait too long; 0 without jobs.
pub(crate) fn late_percent(usage: &Usage) -> f64 {
    usage.waits.map_or(0.0, |waits| waits.late_percent)
}

/// Whether there is too little overload to matter.
pub(crate) fn has_slight_overload(usage: &Usage) -> bool {
    is_slight(usage.missing_pod_seconds, float(usage.pod_seconds))
}

fn is_slight(missing_pods: f64, pods: f64) -> bool {
    missing_pods <= SLIGHT * pods
}

/// The mean number of pods.
pub(crate) fn mean_pods(usage: &Usage) -> f64 {
    float(usage.pod_seconds) / float(usage.seconds.max(1))
}
