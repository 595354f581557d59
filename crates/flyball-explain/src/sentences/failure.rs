//! A metric that gives no size: what is wrong with it, in plain words.

use std::collections::BTreeSet;

use flyball_api::pod::Pod;
use flyball_core::failure::Failure;
use flyball_core::groups::Class;
use flyball_core::request::RequestProblem;

use crate::input::served::Answer;
use crate::statement::Statement;
use crate::view::{MetricView, View};
use crate::words::{count, list, span};

/// How many letters two names may differ by to be taken for the same.
const LETTERS_MAX: usize = 2;

/// What is wrong, as the part of a sentence.
pub(crate) fn of(view: &View<'_>, metric: &MetricView<'_>) -> Statement {
    let name = metric.name();
    match metric.failure {
        Some(Failure::Fetch { error, .. }) => unserved(view, metric, error),
        Some(Failure::NoPods | Failure::NoReadyPods) => Statement::of(
            &[],
            format!("{name} has no pods to measure: the selector matches none"),
        ),
        Some(Failure::NoSamples | Failure::NoRequests) => without_samples(view, metric),
        Some(Failure::Request(found)) => without_request(view, metric, &found.pod, &found.problem),
        Some(Failure::NoTarget) => without_target(metric),
        Some(Failure::Selector(text)) => {
            Statement::of(&[], format!("the selector of {name} can't be used: {text}"))
        }
        Some(Failure::Negative) => Statement::new(
            "negative-metric",
            format!("{name} is negative, which a safer rule takes for a failure"),
        ),
        Some(Failure::UnknownSource) | None => {
            Statement::of(&[], format!("{name} is not known to the controller"))
                .field(format!("spec.metrics[{}].type", metric.index))
        }
    }
}

fn unserved(view: &View<'_>, metric: &MetricView<'_>, error: &str) -> Statement {
    let (name, kind) = (metric.name(), metric.spec.r#type.as_str());
    if error.starts_with("no metrics returned") {
        let text =
            format!("the query for {name} found nothing, which counts as a failure and not as 0");
        return Statement::of(&["metric-failed", "no-series-is-not-zero"], text);
    }
    if let Answer::Unknown = metric.answer {
        let conditions = &view.situation.hpa.status.conditions;
        let active = conditions
            .iter()
            .find(|one| one.r#type == "ScalingActive" && one.status == "False");
        if let Some(failed) = active {
            let why = failed
                .message
                .rsplit_once("replica count: ")
                .map_or(failed.message.as_str(), |(_, why)| why);
            return Statement::new("metric-failed", format!("the last sync failed: {why}"));
        }
        return Statement::of(&[], format!("there is no value for {name}"));
    }
    let served = view.served_names(kind);
    let wanted = metric.metric_name();
    let near =
        |other: &&&str| (1..=LETTERS_MAX).contains(&strsim::damerau_levenshtein(other, wanted));
    if let Some(similar) = served.iter().find(near) {
        let text = format!("{wanted} is not served, but {similar} is");
        let path = metric.target_path().replace(".target", ".metric.name");
        return Statement::of(&["metric-failed", "similar-metric-served"], text).field(path);
    }
    if served.is_empty() {
        let api = match kind {
            "External" => "external",
            "Pods" | "Object" => "custom",
            _ => "resource",
        };
        let text = format!("{name} can't be read, because the {api} metrics API doesn't answer");
        return Statement::of(&["metric-failed", "metrics-api-unreachable"], text);
    }
    Statement::new(
        "metric-failed",
        format!("{name} can't be read: the metric is not served"),
    )
}

fn without_samples(view: &View<'_>, metric: &MetricView<'_>) -> Statement {
    let pods = &view.situation.pods;
    let name = metric.name();
    if let Some(container) = metric.metric.container()
        && !pods
            .iter()
            .any(|pod| containers(pod).any(|one| *one == **container))
    {
        let exist: BTreeSet<_> = pods.iter().flat_map(containers).collect();
        let exist: Vec<_> = exist.into_iter().collect();
        let text = format!(
            "no pod has a container {container}; there are {}",
            list(&exist)
        );
        let path = metric.target_path().replace(".target", ".container");
        return Statement::new("container-unknown", text)
            .containers(&[container])
            .field(path);
    }
    let unready = view.pods_of(metric, Class::Unready);
    let names: Vec<_> = unready
        .iter()
        .map(|pod| pod.metadata.name.as_str())
        .collect();
    if !names.is_empty()
        && names.len()
            == metric
                .classes
                .iter()
                .filter(|one| **one != Class::Ignored)
                .count()
    {
        let text = format!(
            "{} of {} are not ready yet, and the {name} of such pods doesn't count in their first {}",
            names.len(),
            count(pods.len() as i64, "pod"),
            span(view.inputs.policy.settings.cpu_initialization)
        );
        return Statement::new("all-pods-unready", text).pods(&names);
    }
    let text = format!("the API works but has no {name} values for these pods yet");
    Statement::new("no-samples-yet", text)
}

fn without_request(
    view: &View<'_>,
    metric: &MetricView<'_>,
    pod: &str,
    problem: &RequestProblem,
) -> Statement {
    let name = metric.name();
    match problem {
        RequestProblem::Container {
            resource,
            container,
        } => {
            let lacks = |one: &&Pod| {
                let mut own = one.spec.containers.iter().chain(&one.spec.init_containers);
                own.any(|own| {
                    own.name == **container && !own.resources.requests.contains_key(&**resource)
                })
            };
            let pods: Vec<_> = view
                .situation
                .pods
                .iter()
                .filter(lacks)
                .map(|one| one.metadata.name.as_str())
                .collect();
            let more = if pods.len() > 1 {
                format!(" and {} more", pods.len() - 1)
            } else {
                String::new()
            };
            let text = format!(
                "container {container} of pod {pod}{more} has no {resource} request, and utilization is a percentage of it"
            );
            Statement::new("missing-request", text)
                .pods(&pods)
                .containers(&[container])
                .field("spec.template.spec.containers[].resources.requests")
        }
        RequestProblem::PodLevel { resource } => {
            let text = format!(
                "pod {pod} has pod-level requests without {resource}, and utilization is a percentage of it"
            );
            Statement::new("missing-request", text).pods(&[pod])
        }
        RequestProblem::NoContainer { container } => {
            let text = format!(
                "pod {pod} has no container {container}, and one such pod is enough to fail {name}"
            );
            Statement::new("container-unknown", text)
                .pods(&[pod])
                .containers(&[container])
        }
    }
}

fn without_target(metric: &MetricView<'_>) -> Statement {
    let target = match (
        &metric.spec.object,
        &metric.spec.external,
        &metric.spec.pods,
    ) {
        (Some(one), ..) => &one.target,
        (_, Some(one), _) => &one.target,
        (.., Some(one)) => &one.target,
        _ => return Statement::of(&[], format!("{} has no target", metric.name())),
    };
    let fields = [
        ("value", target.value.is_some()),
        ("averageValue", target.average_value.is_some()),
        ("averageUtilization", target.average_utilization.is_some()),
    ];
    let set: Vec<_> = fields
        .into_iter()
        .filter(|(_, is_set)| *is_set)
        .map(|(name, _)| name)
        .collect();
    let text = format!(
        "the target of {} has the type {}, but the field that is set is {}",
        metric.name(),
        target.r#type,
        list(&set)
    );
    Statement::new("target-type-mismatch", text).field(format!("{}.type", metric.target_path()))
}

fn containers(pod: &Pod) -> impl Iterator<Item = &str> {
    let all = pod.spec.containers.iter().chain(&pod.spec.init_containers);
    all.map(|container| container.name.as_str())
}
