//! A busy container whose load the requests of the other containers hide.

use serde_json::json;

use super::Finding;
use super::subject::Subject;
use crate::change::Next;
use crate::evidence::usage;
use crate::statement::{Id, Statement};
use crate::view::MetricView;
use crate::words::{Unit, count, list, number};

const ID: Id = Id::SidecarHidesLoad;

/// The container that uses most would need more pods than the average of all containers does.
pub(super) fn hides_load(subject: &Subject<'_>) -> Option<Finding> {
    let metrics = subject.present.metrics.iter();
    metrics
        .filter(|metric| metric.is_utilization() && metric.samples().is_some())
        .filter_map(|metric| of_metric(subject, metric))
        .min_by_key(|finding| finding.lower_place.is_some())
}

fn of_metric(subject: &Subject<'_>, metric: &MetricView<'_>) -> Option<Finding> {
    let source = metric.spec.resource.as_ref()?;
    let situation = subject.case.situation;
    let pod = situation.pods.first()?;
    let served = situation.served.resource.as_ref()?;
    let average = |container: &str| {
        let samples = served.samples(&source.name, Some(container));
        samples.values().map(|one| one.value as f64).sum::<f64>() / samples.len().max(1) as f64
    };

    let mut containers: Vec<_> = usage::containers(pod)
        .map(|one| one.name.as_str())
        .collect();
    containers.sort_by(|one, other| average(other).total_cmp(&average(one)));
    let (busy, others) = containers.split_first().filter(|_| containers.len() > 1)?;

    let field = format!("spec.metrics[{}]", metric.index);
    let alone = json!({"name": source.name, "container": busy, "target": source.target});
    let alone = json!({"type": "ContainerResource", "containerResource": alone});
    // Each trial decides again, so a healthy autoscaler only gets the first.
    let from = subject.present.from();
    let needed = (subject.replicas_with(&field, &alone)).filter(|needed| *needed > from)?;
    let now = (subject.replicas_needed().filter(|now| *now < needed)?).max(from);

    let own = usage::request(pod, &source.name, Some(busy))? as f64;
    let whole = usage::request(pod, &source.name, None)? as f64;
    let text = format!(
        "Container {busy} is at {}% and needs {}, but the other containers ({}) have {}% of the \
         {} request, so the pod is at {}%.",
        number((average(busy) * 100.0 / own).floor()),
        count(needed, "replica"),
        list(others),
        number(((whole - own) * 100.0 / whole).floor()),
        source.name,
        number(metric.first?.value)
    );
    let said = Statement::of(&[Id::SidecarDilutes, Id::UseContainerResource], text)
        .containers(&containers)
        .field(&field);

    // One more pod can be the result of rounding.
    if metric.unit() != Unit::Cpu || needed - now < (now / 2).max(2) {
        return Some(Finding::remark(said));
    }

    let advice = format!("Use a metric of type ContainerResource for container {busy}.");
    let next = subject.replace(Next::new(ID, advice), &field, &alone);
    Some(Finding::risk(
        format!("sidecars hide the load of {busy}"),
        said.also(true, ID),
        Some(next),
    ))
}
