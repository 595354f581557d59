//! What single pods request and use, and how old they are.

use std::collections::BTreeSet;

use flyball_api::pod::admitted::{AdmittedPod, running_containers};
use flyball_api::pod::{Pod, PodContainer};
use flyball_core::metric::Aim;
use flyball_core::request::PodLevel;
use flyball_core::time::{Instant, Span};
use flyball_hpa::metrics_list::Samples;

use crate::evidence::symptom::{AT_LIMIT, START_MAX};
use crate::view::{MetricView, View};

/// A value that is older is out of date. metrics-server has new ones every 15 to 60 s.
pub(crate) const AGE_MAX: Span = Span::seconds(120);

/// The containers that keep running, which includes native sidecars.
pub(crate) fn containers(pod: &Pod) -> impl Iterator<Item = &PodContainer> {
    running_containers(&pod.spec)
}

pub(crate) fn resources(pod: &Pod) -> AdmittedPod {
    AdmittedPod::new(pod.spec.clone())
}

/// The request of a pod or of one container, in thousandths; `None` if a container has none.
pub(crate) fn request(pod: &Pod, resource: &str, container: Option<&str>) -> Option<i64> {
    let container = container.map(Into::into);
    flyball_hpa::pod::requests(pod)
        .of(&resource.into(), container.as_ref(), PodLevel::Honoured)
        .ok()
}

/// The same for the limit.
pub(crate) fn limit(pod: &Pod, resource: &str, container: Option<&str>) -> Option<i64> {
    resources(pod).limit(resource, container)
}

/// What a pod uses in percent of its request, or of the target where requests don't matter.
pub(crate) fn percent(metric: &MetricView<'_>, pod: &Pod) -> Option<f64> {
    let sample = metric.samples()?.get(pod.metadata.name.as_str())?;
    let whole = match metric.metric.aim() {
        Aim::Utilization(_) => request(pod, metric.metric.resource()?, container_of(metric))?,
        Aim::AverageValue(target) => target,
        _ => return None,
    };
    (whole > 0).then(|| sample.value as f64 * 100.0 / whole as f64)
}

/// A pod or a container that uses nearly all of its limit. Amounts are in thousandths.
pub(crate) struct AtLimit<'a> {
    pub(crate) pod: &'a str,
    /// `None` for the whole pod.
    pub(crate) container: Option<&'a str>,
    pub(crate) used: i64,
    pub(crate) limit: i64,
}

/// The ready pods and their containers that are at the limit of a resource.
pub(crate) fn at_limit<'a>(view: &View<'a>, pods: &[&'a Pod], resource: &str) -> Vec<AtLimit<'a>> {
    near_limit(view, pods, resource, AT_LIMIT)
}

/// The same for those that use at least this `share` of the limit.
pub(crate) fn near_limit<'a>(
    view: &View<'a>,
    pods: &[&'a Pod],
    resource: &str,
    share: f64,
) -> Vec<AtLimit<'a>> {
    let Some(served) = &view.situation.served.resource else {
        return Vec::new();
    };

    let ready = started(view, pods, &served.samples(resource, None));
    let limited = ready
        .iter()
        .flat_map(|pod| containers(pod))
        .filter(|one| one.resources.limits.contains_key(resource));
    let names: BTreeSet<_> = limited.map(|one| one.name.as_str()).collect();

    let mut found = Vec::new();
    for container in names.into_iter().map(Some).chain([None]) {
        let samples = served.samples(resource, container);
        found.extend(ready.iter().filter_map(|pod| {
            let limit = limit(pod, resource, container)?;
            let pod = pod.metadata.name.as_str();
            let used = samples.get(pod)?.value;
            (used as f64 >= limit as f64 * share).then_some(AtLimit {
                pod,
                container,
                used,
                limit,
            })
        }));
    }
    found
}

/// Whether a pod uses its whole CPU limit, even if it is not ready.
pub(crate) fn is_throttled(view: &View<'_>, pod: &Pod) -> bool {
    let used = used(view, pod, "cpu").zip(limit(pod, "cpu", None));
    used.is_some_and(|(used, limit)| used as f64 / limit.max(1) as f64 >= AT_LIMIT)
}

/// The usage of a whole pod, in thousandths.
pub(crate) fn used(view: &View<'_>, pod: &Pod, resource: &str) -> Option<i64> {
    let served = view.situation.served.resource.as_ref()?;
    let samples = served.samples(resource, None);
    Some(samples.get(pod.metadata.name.as_str())?.value)
}

/// The ready pods, without those whose sample shows their start, unless all do. Many programs use all the CPU that they get then.
pub(crate) fn started<'a>(view: &View<'_>, pods: &[&'a Pod], samples: &Samples) -> Vec<&'a Pod> {
    let shows_start =
        |pod: &Pod| age(view, pod) < Some(START_MAX) && !is_measured_since_ready(samples, pod);

    let mut ready = pods.to_vec();
    ready.retain(|pod| is_ready(pod));
    if !ready.iter().all(|pod| shows_start(pod)) {
        ready.retain(|pod| !shows_start(pod));
    }
    ready
}

/// Whether a ready pod has a sample whose whole window is after it became ready.
pub(crate) fn is_measured_since_ready(samples: &Samples, pod: &Pod) -> bool {
    let sample = samples.get(pod.metadata.name.as_str());
    let began = sample.map(|sample| Instant(sample.timestamp.0.saturating_sub(sample.window.0)));
    began >= readiness_changed(pod)
}

/// When the pod last became ready or unready.
pub(crate) fn readiness_changed(pod: &Pod) -> Option<Instant> {
    let ready = pod
        .status
        .conditions
        .iter()
        .find(|one| one.kind == "Ready")?;
    Some(Instant(ready.last_transition_time?.millis()))
}

pub(crate) fn container_of<'m>(metric: &MetricView<'m>) -> Option<&'m str> {
    metric.metric.container().map(AsRef::as_ref)
}

/// The time since the pod has started.
pub(crate) fn age(view: &View<'_>, pod: &Pod) -> Option<Span> {
    Some(view.age(Instant(pod.status.start_time?.millis())))
}

pub(crate) fn is_ready(pod: &Pod) -> bool {
    let mut conditions = pod.status.conditions.iter();
    conditions.any(|one| one.kind == "Ready" && one.status == "True")
}

pub(crate) fn names<'a>(pods: &[&'a Pod]) -> Vec<&'a str> {
    pods.iter().map(|pod| pod.metadata.name.as_str()).collect()
}
