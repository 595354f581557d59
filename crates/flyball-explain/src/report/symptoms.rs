//! Finds the symptoms of one autoscaler in its facts, once. Rules only explain them: one that lasts is a problem, and any other a risk.

pub(crate) mod added_pods;
pub(crate) mod busy;
pub(crate) mod lasting;
pub(crate) mod mismatch;
pub(crate) mod restart;
pub(crate) mod rollout;
pub(crate) mod shortage;
pub(crate) mod unready;

use std::collections::BTreeSet;

use flyball_api::pod::Pod;
use flyball_core::time::{Instant, Span};
use flyball_hpa::pod::{PodDetail, requests};

use super::trouble::subject::Subject;
use crate::evidence::harm::Effect;
use crate::evidence::status::{End, Reading};
use crate::evidence::symptom::{ABOVE_TARGET_MAX, MISSING_MAX, RESTART_RECENT, SomePods, Symptom};
use crate::evidence::usage::{self, AtLimit};
use crate::input::rescales::OFTEN;
use crate::input::served::Answer;
use crate::input::unanswered;
use crate::view::MetricView;
use busy::{BusyPods, PodUsage};
use lasting::Lasting;
use mismatch::Mismatch;
use restart::Restart;
use unready::UnreadyPod;

/// The pods and metrics that show each symptom.
#[derive(Default)]
pub(crate) struct Symptoms<'a> {
    /// All pods that were examined.
    pub(crate) pods: Vec<&'a Pod>,
    /// The replica count, if those are all of its pods.
    wanted: Option<usize>,
    pub(crate) unready: Vec<UnreadyPod<'a>>,
    /// The pods that were unready until a moment ago.
    pub(crate) just_recovered: Vec<&'a str>,
    pub(crate) missing: Option<MissingPods>,
    /// The newest first.
    pub(crate) restarts: Vec<Restart<'a>>,
    pub(crate) at_cpu_limit: Vec<AtLimit<'a>>,
    pub(crate) at_memory_limit: Vec<AtLimit<'a>>,
    /// The CPU usage of the pods that have started.
    pub(crate) usage: Vec<PodUsage<'a>>,
    pub(crate) mismatch: Option<Mismatch<'a>>,
    pub(crate) busy: Option<BusyPods<'a>>,
    pub(crate) above_target: Option<&'a MetricView<'a>>,
    pub(crate) failing: Vec<&'a MetricView<'a>>,
    /// It follows from the other fields.
    pub(crate) lasting: Option<Lasting>,
}

/// The target has fewer pods than replicas.
#[derive(Clone, Copy)]
pub(crate) struct MissingPods {
    pub(crate) wanted: i32,
    pub(crate) has: i32,
}

impl<'a> Symptoms<'a> {
    pub(crate) fn of(subject: &Subject<'a>) -> Self {
        let view = subject.present;
        let pods = live_pods(subject);

        let mut restarts = Restart::all(subject, &pods);
        restarts.retain(|restart| restart.age <= RESTART_RECENT);

        let has_ready_pod = pods.iter().any(|pod| usage::is_ready(pod));
        let at_cpu_limit = usage::at_limit(view, &pods, "cpu");
        let cpu = PodUsage::all(subject, &pods, &at_cpu_limit);
        let mismatch = Mismatch::of(subject, &cpu);

        Self {
            unready: pods
                .iter()
                .filter_map(|pod| UnreadyPod::of(subject, pod, has_ready_pod))
                .collect(),
            just_recovered: unready::just_recovered(subject, &pods),
            missing: missing_pods(subject, &pods),
            wanted: wanted_pods(subject, &pods).and_then(|wanted| wanted.try_into().ok()),
            restarts,
            at_cpu_limit,
            at_memory_limit: usage::at_limit(view, &pods, "memory"),
            busy: BusyPods::find(subject, &cpu, pods.len(), mismatch),
            usage: cpu,
            mismatch,
            above_target: view
                .metrics
                .iter()
                .find(|metric| stays_above_target(subject, metric)),
            failing: view
                .metrics
                .iter()
                .filter(|metric| is_failing(subject, metric))
                .collect(),
            lasting: None,
            pods,
        }
    }

    /// Counts the pods with these names, each once.
    pub(crate) fn among_pods<T: Ord>(&self, names: impl IntoIterator<Item = T>) -> SomePods {
        SomePods {
            some: BTreeSet::from_iter(names).len(),
            all: self.pods.len(),
        }
    }

    pub(crate) fn of_restarts(&self) -> Symptom {
        let all = || self.restarts.iter();
        Symptom::Restarts {
            pods: self.among_pods(all().map(|one| one.pod)),
            times: all().map(|one| u64::from(one.times)).sum(),
            is_out_of_memory: all().all(Restart::is_out_of_memory),
        }
    }

    /// The restarts of the last hour. Those of one container can't stand for more than one pod.
    pub(crate) fn effect_of_restarts(&self) -> Effect {
        let times = self
            .restarts
            .iter()
            .map(|one| one.in_last_hour().min(OFTEN));
        Effect::of_restarts(times.sum(), self.pods.len() as i64)
    }

    /// Whether all that a metric of CPU measures in this pod is at its limit.
    pub(crate) fn is_throttled(&self, metric: &MetricView<'_>, pod: &Pod) -> bool {
        let container = usage::container_of(metric);
        self.at_cpu_limit
            .iter()
            .any(|one| one.pod == pod.metadata.name && one.container == container)
    }
}

/// The pods of the target that have not ended.
fn live_pods<'a>(subject: &Subject<'a>) -> Vec<&'a Pod> {
    let target = &subject.status.policy.target;
    let live = subject.case.situation.pods.iter().filter(|pod| {
        pod.metadata.deletion_timestamp.is_none()
            && matches!(pod.status.phase.as_str(), "Pending" | "Running")
    });
    let (own, others): (Vec<_>, Vec<_>) =
        live.partition(|pod| PodDetail::new(pod, &requests(pod)).is_owned_by(target));

    // A custom resource often owns its pods through another workload.
    if own.is_empty() && !subject.is_at_zero() {
        others
    } else {
        own
    }
}

/// The replica count; `None` if some of its pods may not have been read.
fn wanted_pods(subject: &Subject<'_>, pods: &[&Pod]) -> Option<i32> {
    let scale = subject.case.situation.scale.as_ref().ok()?;
    let has = pods.len() as i32;

    // The status of a StatefulSet also counts its terminating pods.
    let terminating = deadlines(subject).count() as i32;
    let are_all_read = (has..=has + terminating).contains(&scale.status.replicas)
        && (has > 0 || subject.case.bundle.is_collected());
    are_all_read.then_some(scale.spec.replicas)
}

/// When the grace period of each terminating pod ends.
fn deadlines(subject: &Subject<'_>) -> impl Iterator<Item = Instant> {
    let all = subject.case.situation.pods.iter();
    all.filter_map(|pod| Some(Instant(pod.metadata.deletion_timestamp?.millis())))
}

fn missing_pods(subject: &Subject<'_>, pods: &[&Pod]) -> Option<MissingPods> {
    let wanted = wanted_pods(subject, pods)?;
    let has = pods.len() as i32;
    let is_due = subject.status.desired == Some(wanted) && !has_scaled_within(subject, MISSING_MAX);

    // A StatefulSet creates a pod only when the one before it is ready, and the one with its name is gone.
    let may_keep_order = subject.target_kind() != "deployment";
    let is_waiting = may_keep_order && pods.iter().any(|pod| !usage::is_ready(pod))
        || deadlines(subject).any(|at| subject.present.age(at) < MISSING_MAX);

    (has < wanted && is_due && !is_waiting).then_some(MissingPods { wanted, has })
}

/// The value is too high now, and was so in the last sync, which added no pod.
fn stays_above_target(subject: &Subject<'_>, metric: &MetricView<'_>) -> bool {
    let status = &subject.status;
    let Some(Reading::Known(last)) = status.readings.get(metric.index) else {
        return false;
    };
    let is_above =
        |ratio: f64| ratio > 1.0 && metric.band.is_some_and(|band| !band.contains(ratio));

    // Without pods, nothing shows whether a scale-up is on its way.
    !subject.case.situation.pods.is_empty()
        && matches!(status.end(), End::Kept(_))
        && is_above(last.ratio())
        && metric.ratio().is_some_and(is_above)
        && !has_scaled_within(subject, ABOVE_TARGET_MAX)
}

fn is_failing(subject: &Subject<'_>, metric: &MetricView<'_>) -> bool {
    match metric.answer {
        Answer::Unknown | Answer::InStatus(_) => false,
        _ if unanswered::is_unknown(subject.case.bundle, subject.hpa, metric.index) => false,
        // No sync reads it there, but it is what wakes the target.
        Answer::Unavailable(_) if subject.is_at_zero() && metric.metric.is_external() => true,
        _ => metric.failure.is_some(),
    }
}

fn has_scaled_within(subject: &Subject<'_>, time: Span) -> bool {
    let scaled = subject.hpa.status.last_scale_time;
    scaled.is_some_and(|at| subject.present.age(Instant(at.millis())) < time)
}
