//! Chooses the CPU request of the main container, by the score and the limits of any other change.
//!
//! A new request replaces the pods, so it is a separate suggestion.

mod advice;
mod pods;

use std::sync::OnceLock;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::metric::{Aim, Metric};
use flyball_text::words::harmless;
use rayon::iter::{IntoParallelRefIterator as _, ParallelIterator as _};

use super::limits::adds_overload;
use super::score::{SLIGHT, WORTH};
use super::suggestion::Attempt;
use super::surge::usage_in_surge;
use super::trials::{Results, Trials, cpu_target_milli};
use super::{Study, Tested};
use crate::engine::figures::cost::{PodSize, Requested};
use crate::engine::figures::usage::Usage;
use crate::number::{float, integer};
use crate::tune::request::CpuRequest;

/// The part by which a request must lower the score to be worth new pods.
const WORTH_NEW_PODS: f64 = 0.1;

/// Fewer, larger pods must gain more. Their saving assumes that a pod's memory doesn't grow with its traffic.
const WORTH_LARGER_PODS: f64 = 0.2;

/// The smallest request if no start of a pod is recorded. Few programs start well with less.
const SMALLEST_UNCHECKED_MILLI: i64 = 100;

/// It needs a utilization target for CPU. `old` is the advice with its results.
pub(super) fn suggest(study: &Study, old: &Tested, request: &CpuRequest) -> Attempt {
    let mut metrics = study.autoscaler.policy.metrics.iter();
    if !metrics.any(|it| reads(it, "cpu") && matches!(it.aim(), Aim::Utilization(..=100))) {
        return Err(None);
    }

    let sizing = Sizing {
        study,
        request,
        hpa: study.with(&old.set),
        old,
        idle_trials: OnceLock::new(),
    };
    let (possible, too_small): (Vec<_>, Vec<_>) = sizing
        .better_requests()
        .into_iter()
        .partition(|new| sizing.can_start(new));

    match (sizing.best(&possible), &request.why_fixed) {
        (Some(best), None) => Ok(sizing.advice(best)),
        (Some(_), Some(why)) => Err(Some(harmless(&format!(
            "No other CPU request is suggested, because {why}."
        )))),
        (None, _) => Err(sizing
            .best(&too_small)
            .and_then(|it| sizing.startup_note(it))),
    }
}

pub(super) fn reads(metric: &Metric, resource: &str) -> bool {
    metric.resource().is_some_and(|name| &**name == resource)
}

/// The search for one request.
struct Sizing<'s> {
    study: &'s Study,
    request: &'s CpuRequest,
    /// The autoscaler with the advice.
    hpa: HorizontalPodAutoscaler,
    /// Its results with today's request.
    old: &'s Tested,
    /// The loads if the lowest usage of a pod is all idle usage.
    idle_trials: OnceLock<Option<Trials>>,
}

/// Another request, in thousandths of a core.
struct Candidate {
    milli: i64,
    trials: Trials,
    pod_hours: f64,
    /// Running and missing pods are counted in today's pods.
    tested: Tested,
}

impl Candidate {
    /// The CPU target in thousandths of a core. Pods that use more while they start can cause one scale-up after another.
    fn startup_allowance(&self) -> i64 {
        let (world, at) = self.trials.first();
        cpu_target_milli(world, at).map_or(0, integer)
    }
}

impl Sizing<'_> {
    /// The requests that gain enough and are safe, the nearest first.
    fn better_requests(&self) -> Vec<Candidate> {
        let today = self.request.today;
        let mut values = self.request.values.clone();
        values.sort_by_key(|milli| (milli - today).abs());

        // With more traffic, a pod may use more memory, and the autoscaler would then keep all pods.
        let mut metrics = self.study.autoscaler.policy.metrics.iter();
        if metrics.any(|it| reads(it, "memory")) {
            values.retain(|milli| *milli < today);
        }

        let candidates = values.par_iter().filter_map(|milli| self.candidate(*milli));
        candidates
            .filter(|new| self.is_better(new) && self.is_safe(new))
            .collect()
    }

    /// The first that no other beats by enough for a change.
    fn best<'c>(&self, candidates: &'c [Candidate]) -> Option<&'c Candidate> {
        candidates.iter().find(|one| {
            let gain = |other: &Candidate| {
                self.study
                    .gain(&other.tested.results.chosen, &one.tested.results.chosen)
            };
            candidates.iter().all(|other| gain(other) < WORTH)
        })
    }

    fn candidate(&self, milli: i64) -> Option<Candidate> {
        let trials = self.resized(&self.study.trials, milli)?;
        let results = trials.all(&self.hpa);

        Some(Candidate {
            milli,
            trials,
            pod_hours: results.given.pod_hours(),
            tested: Tested {
                set: self.old.set.clone(),
                results: self.weighted_results(milli, results),
            },
        })
    }

    fn is_better(&self, new: &Candidate) -> bool {
        let gain = self
            .study
            .gain(&new.tested.results.given, &self.old.results.given);
        let needed = if new.milli > self.request.today {
            WORTH_LARGER_PODS
        } else {
            WORTH_NEW_PODS
        };

        gain >= needed && self.study.objection(&new.tested, self.old).is_none()
    }

    fn is_safe(&self, new: &Candidate) -> bool {
        let is_larger = new.milli > self.request.today;

        self.works_without_advice(new)
            && (is_larger
                || self.fits_maximum(new) && self.bears_surge(new) && self.bears_idle_usage(new))
    }

    fn works_without_advice(&self, new: &Candidate) -> bool {
        if self.old.set.is_empty() {
            return true;
        }

        let study = self.study;
        let alone = new.trials.all(&study.autoscaler.hpa);
        study.hidden_risk(&alone, &study.today.results).is_none()
            && !adds_overload(&self.weighted(new.milli, alone.given), study.today(), 1.0)
    }

    fn fits_maximum(&self, new: &Candidate) -> bool {
        self.study
            .needed_maximum(&new.trials, self.hpa.clone())
            .is_none()
    }

    /// Whether it adds no overload that matters if the peak load doubles once a day. Smaller pods lower what both bounds can serve.
    fn bears_surge(&self, new: &Candidate) -> bool {
        let [Some(after), Some(before)] =
            [&new.trials, &self.study.trials].map(|it| usage_in_surge(it, &self.hpa))
        else {
            return false;
        };

        let given = &new.tested.results.given;
        let slight = SLIGHT * float(given.pod_seconds) * 86_400.0 / float(given.seconds);
        self.weighted(new.milli, after).missing_pod_seconds
            <= before.missing_pod_seconds.max(slight)
    }

    /// More pods don't lower idle usage. If that is near the target, the autoscaler runs away to its maximum.
    fn bears_idle_usage(&self, new: &Candidate) -> bool {
        self.with_idle_usage(new).is_some_and(|[after, before]| {
            let runs_away = after.replicas_max >= self.hpa.spec.max_replicas
                && after.replicas_max > before.replicas_max;

            !runs_away
                && !adds_overload(&after.given, &before.given, 1.0)
                && self.study.gain(&after.given, &before.given) >= WORTH
        })
    }

    /// The results of the new request and of today's, if the lowest usage of a pod is all idle usage.
    fn with_idle_usage(&self, new: &Candidate) -> Option<[Results; 2]> {
        let study = self.study;
        let make = || {
            study
                .trials
                .with_pods(&study.goal.yardstick, pods::make_lowest_usage_idle)
                .ok()
        };
        let trials = self.idle_trials.get_or_init(make).as_ref()?;

        let after = self.resized(trials, new.milli)?.all(&self.hpa);
        Some([
            self.weighted_results(new.milli, after),
            trials.all(&self.hpa),
        ])
    }

    fn can_start(&self, new: &Candidate) -> bool {
        match self.request.startup {
            _ if new.milli > self.request.today => true,
            Some(used) => used <= new.startup_allowance(),
            None => new.milli >= SMALLEST_UNCHECKED_MILLI,
        }
    }

    fn resized(&self, trials: &Trials, milli: i64) -> Option<Trials> {
        let added = milli - self.request.today;
        let resize = |world: &mut _, at| pods::resize(world, at, &self.request.container, added);

        trials.with_pods(&self.study.goal.yardstick, resize).ok()
    }

    fn requested(&self, milli: i64, pod_hours: f64) -> Requested {
        let today = self.request.pod;
        let cores = today.cores + float(milli - self.request.today) / 1000.0;

        PodSize { cores, ..today }.requested(pod_hours, today)
    }

    /// The results of pods with this request, counted in today's pods.
    fn weighted(&self, milli: i64, mut usage: Usage) -> Usage {
        usage.missing_pod_seconds = usage.missing_pods_like(self.study.today());
        usage.pod_seconds =
            integer(self.requested(milli, usage.pod_hours()).weighted_pod_hours * 3600.0);
        usage
    }

    fn weighted_results(&self, milli: i64, results: Results) -> Results {
        Results {
            given: self.weighted(milli, results.given),
            chosen: self.weighted(milli, results.chosen),
            judged: self.weighted(milli, results.judged),
            ..results
        }
    }
}
