//! What single pods request and use, and how old they are.

use flyball_api::pod::{Pod, PodContainer};
use flyball_core::metric::Aim;
use flyball_core::request::PodLevel;
use flyball_core::time::{Instant, Span};

use crate::view::{MetricView, View};

/// A value that is older is out of date. metrics-server has new ones every 15 to 60 s.
pub(crate) const AGE_MAX: Span = Span::seconds(120);
/// A pod that uses this fraction of its CPU limit is throttled.
const THROTTLED: f64 = 0.95;

/// The containers that keep running, which includes native sidecars.
pub(crate) fn containers(pod: &Pod) -> impl Iterator<Item = &PodContainer> {
    let init = pod.spec.init_containers.iter();
    let sidecars = init.filter(|one| one.restart_policy.as_deref() == Some("Always"));
    pod.spec.containers.iter().chain(sidecars)
}

/// The request of a pod or of one container, in thousandths; `None` if a container has none.
pub(crate) fn request(pod: &Pod, resource: &str, container: Option<&str>) -> Option<i64> {
    let container = container.map(Into::into);
    flyball_bridge::pod::requests(pod)
        .of(&resource.into(), container.as_ref(), PodLevel::Honoured)
        .ok()
}

/// The same for the limit.
pub(crate) fn limit(pod: &Pod, resource: &str, container: Option<&str>) -> Option<i64> {
    let of_pod = pod.spec.resources.as_ref().filter(|_| container.is_none());
    if let Some(limit) = of_pod.and_then(|all| all.limits.get(resource)) {
        return Some(limit.milli_value());
    }

    containers(pod)
        .filter(|one| container.is_none_or(|name| one.name == name))
        .try_fold(0_i64, |sum, one| {
            sum.checked_add(one.resources.limits.get(resource)?.milli_value())
        })
        .filter(|limit| *limit > 0)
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

/// Whether the pod uses nearly all of its limit, by a metric of CPU.
pub(crate) fn is_throttled(metric: &MetricView<'_>, pod: &Pod) -> bool {
    let sample = metric
        .samples()
        .and_then(|all| all.get(pod.metadata.name.as_str()));
    sample
        .zip(limit(pod, "cpu", container_of(metric)))
        .is_some_and(|(sample, limit)| sample.value as f64 >= limit as f64 * THROTTLED)
}

fn container_of<'m>(metric: &MetricView<'m>) -> Option<&'m str> {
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
