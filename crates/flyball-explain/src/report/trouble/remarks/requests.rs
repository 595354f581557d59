//! Traps around requests and containers: what utilization is divided by.

use flyball_api::pod::{Pod, PodContainer};
use flyball_api::quantity::Quantity;

use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::quantity;

pub(super) fn notes(view: &View<'_>) -> Vec<Statement> {
    let mut notes = Vec::new();
    let Some(pod) = view.situation.pods.first() else {
        return notes;
    };
    for metric in view
        .metrics
        .iter()
        .filter(|metric| metric.metric.resource().is_some() && metric.first.is_some())
    {
        notes.extend(pod_level(metric, pod));
        notes.extend(granted(view, metric));
    }
    notes
}

/// The request of a container in thousandths.
fn request(container: &PodContainer, resource: &str) -> Option<i64> {
    container
        .resources
        .requests
        .get(resource)
        .map(Quantity::milli_value)
}

fn sum(containers: &[PodContainer], resource: &str) -> i64 {
    containers
        .iter()
        .filter_map(|container| request(container, resource))
        .fold(0, i64::saturating_add)
}

fn pod_level(metric: &MetricView<'_>, pod: &Pod) -> Option<Statement> {
    let level = pod
        .spec
        .resources
        .as_ref()?
        .requests
        .get(metric.metric_name())?;
    if !metric.is_utilization() || metric.metric.container().is_some() {
        return None;
    }
    let text = format!(
        "utilization is divided by the request of the whole pod, {level}, not by those of its containers"
    );
    Some(
        Statement::new(Id::PodLevelRequestUsed, text)
            .field("spec.template.spec.resources.requests"),
    )
}

/// A pod that is being resized has another request than it was granted.
fn granted(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    let resource = metric.metric_name();
    let unit = metric.unit();
    let pods = view.pods_being_resized(metric);
    let pod = pods.first()?;

    let granted = pod
        .status
        .container_statuses
        .iter()
        .filter(|status| {
            pod.spec
                .containers
                .iter()
                .any(|one| one.name == status.name)
        })
        .filter_map(|one| one.resources.as_ref()?.requests.get(resource));
    let granted = granted
        .map(Quantity::milli_value)
        .fold(0, i64::saturating_add);

    let used = metric
        .samples()
        .and_then(|samples| samples.get(pod.metadata.name.as_str()));
    let percent = used.and_then(|used| used.value.checked_mul(100)?.checked_div(granted));
    let of_granted =
        percent.map(|percent| format!(", of which {} uses {percent}%", pod.metadata.name));
    let of_granted = of_granted.unwrap_or_default();

    let text = format!(
        "pods are being resized: utilization is divided by the desired {resource} request, {}, not by the granted one, {}{of_granted}",
        quantity(sum(&pod.spec.containers, resource), unit),
        quantity(granted, unit)
    );

    let names: Vec<_> = pods.iter().map(|pod| pod.metadata.name.as_str()).collect();
    let containers: Vec<_> = pod
        .spec
        .containers
        .iter()
        .map(|one| one.name.as_str())
        .collect();
    Some(
        Statement::new(Id::RequestsFromSpecNotGranted, text)
            .pods(&names)
            .containers(&containers),
    )
}
