//! Pods whose usage differs so much that their average misleads.

use flyball_api::pod::Pod;
use flyball_core::groups::Class;
use flyball_core::time::Span;

use super::choice::Obstacle;
use super::subject::Subject;
use super::{Finding, Place};
use crate::change::Next;
use crate::evidence::owner::is_own;
use crate::evidence::usage::{self, names, percent};
use crate::report::symptoms::busy::PodUsage;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::view::MetricView;
use crate::words::{Unit, count, in_prose, number};

/// How many times the usual usage a pod must have to stand out.
const HOT: f64 = 1.5;
/// Pods that have started within this time are equally old.
const SAME_START: Span = Span::seconds(10);

/// New pods use much more CPU than the older ones, so their start counts as load.
pub(super) fn start_up(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::StartupCpuCounted;

    let view = subject.present;
    let metric = view.cpu_utilization()?;
    let target = metric.first?.target as f64;
    let counted = view.pods_of(metric, Class::Counted);

    let oldest = counted
        .iter()
        .filter_map(|pod| usage::age(view, pod))
        .max()?;
    let warm = view
        .inputs
        .policy
        .settings
        .cpu_initialization
        .min(Span(oldest.0.saturating_sub(SAME_START.0)));
    let is_young = |pod: &&Pod| usage::age(view, pod).is_some_and(|age| age < warm);
    let (mut young, old): (Vec<_>, Vec<_>) = counted.into_iter().partition(is_young);

    let usual = percents(metric, &old).reduce(f64::max)?;
    young.retain(|pod| percent(metric, pod) > Some(usual.max(target) * HOT));
    let has_probe = usage::containers(young.first()?).any(|one| one.readiness_probe.is_some());

    let text = format!(
        "CPU is at {}% or more in {} that just started, and at {}% or less in the older ones.",
        number(percents(metric, &young).reduce(f64::min)?.floor()),
        count(young.len() as i64, "pod"),
        number(usual.ceil())
    );
    let said = Statement::new(ID, text)
        .also(!has_probe, Id::NoReadinessGate)
        .pods(&names(&young))
        .field("spec.template.spec.containers[].readinessProbe");

    let advice = "If new pods use this CPU to warm up, each scale-up causes the next: let a \
                  startup or readiness probe pass only after the warm-up.";
    Some(if usual <= target && metric.ratio()? > 1.0 {
        Finding::risk(
            "start-up CPU counts as load",
            said,
            Some(Next::new(ID, advice)),
        )
        .with_obstacle(Obstacle::MorePodsDontHelp)
    } else {
        Finding::remark(said)
    })
}

/// Some pods do most of the work.
pub(super) fn hot_pods(subject: &Subject<'_>) -> Option<Finding> {
    let view = subject.present;
    let mut metrics = view.cpu_utilization().into_iter().chain(&view.metrics);
    metrics.find_map(|metric| hot_by(subject, metric))
}

fn hot_by(subject: &Subject<'_>, metric: &MetricView<'_>) -> Option<Finding> {
    const ID: Id = Id::HotSubsetHiddenByAverage;

    let view = subject.present;
    let measure = metric.first.filter(|_| metric.is_utilization())?;

    // A pod that is not ready gets no traffic, so its usage says nothing about the balance.
    let mut ready = view.pods_of(metric, Class::Counted);
    ready.retain(|pod| usage::is_ready(pod));

    // Nor does the pod of another workload, which does other work.
    if ready.iter().any(|pod| is_own(view, pod)) {
        ready.retain(|pod| is_own(view, pod));
    }
    let average = percents(metric, &ready).sum::<f64>() / ready.len() as f64;

    let is_cpu = metric.unit() == Unit::Cpu;
    let is_throttled = |pod: &&Pod| is_cpu && subject.symptoms.is_throttled(metric, pod);
    let is_hot = |pod: &&Pod| {
        let used = percent(metric, pod).unwrap_or_default();
        used > average * HOT && (used >= measure.target.max(100) as f64 || is_throttled(pod))
    };
    let (hot, cool): (Vec<_>, Vec<_>) = ready.into_iter().partition(is_hot);

    let are_throttled = hot.iter().all(is_throttled);
    let others = percents(metric, &cool).reduce(|sum, one| sum + one)? / cool.len() as f64;
    let text = format!(
        "The average hides uneven load: {} is at {}% or more in {}{}, and at {}% on average in \
         the other {}.",
        in_prose(metric.metric_name()),
        number(percents(metric, &hot).reduce(f64::min)?.floor()),
        count(hot.len() as i64, "pod"),
        if are_throttled {
            ", which is at the limit"
        } else {
            ""
        },
        number(others.round()),
        cool.len()
    );
    let said = Statement::new(ID, text).pods(&names(&hot));

    let advice = "More pods don't help while the work stays on a few: look at long-lived \
                  connections, sticky sessions, partitions and the load balancer.";
    let next = Some(Next::new(ID, advice));
    // New pods may not have their share of the work yet.
    Some(if are_throttled && view.are_pods_steady() {
        Finding::of(State::Failing, "uneven load; pods at CPU limit", said, next)
            .with_obstacle(Obstacle::MorePodsDontHelp)
    } else if is_cpu && PodUsage::has_leader(&subject.symptoms.usage) {
        let text = |text: &str| format!("{text} That is normal for a leader.");
        Finding::minor(Place::Note, said.reworded(text))
    } else if is_cpu && others < measure.target as f64 {
        Finding::risk("a few pods have most of the load", said, next)
            .with_obstacle(Obstacle::MorePodsDontHelp)
    } else {
        Finding::remark(said)
    })
}

fn percents(metric: &MetricView<'_>, pods: &[&Pod]) -> impl Iterator<Item = f64> {
    pods.iter().filter_map(|pod| percent(metric, pod))
}
