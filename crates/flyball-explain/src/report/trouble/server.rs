//! Steps that lead to the server behind a metrics API, for errors that only that server can explain.

use super::subject::kubectl;
use crate::change::Next;
use crate::report::cluster_cause::ClusterCause;
use crate::sentences::failure::unread::{Cause, Unread};
use crate::statement::Id;

/// The API group of `resource`, `custom` or `external` metrics.
pub(crate) fn group(api: &str) -> String {
    match api {
        "resource" => "metrics.k8s.io".to_owned(),
        api => format!("{api}.metrics.k8s.io"),
    }
}

/// The sentence and the step for an API that fails for all autoscalers.
pub(super) fn cluster_cause(unread: &Unread) -> Option<ClusterCause> {
    let api = unread.api;
    let group = group(api);
    let server = match api {
        "resource" => "metrics-server",
        "external" => "KEDA or another adapter",
        _ => "an adapter such as prometheus-adapter",
    };

    let (cause, advice) = match unread.cause {
        Cause::NoApi => (
            format!("Nothing serves the {api} metrics API."),
            format!("Install {server}. Then this list has {group}:"),
        ),
        Cause::Down => (
            format!("The {api} metrics API is down."),
            format!("Look at the pods of {server}. This names the Service behind {group}:"),
        ),
        _ => return None,
    };
    let next = Next::new(unread.id(), advice).run(&["kubectl", "get", "apiservices"]);
    Some(ClusterCause {
        api_group: Some(group),
        ..ClusterCause::new(cause, next)
    })
}

/// The step with the command that names the server of an API.
pub(super) fn sender(mut next: Next, api: &str) -> Next {
    next.text += " This names the Service of the metrics server, whose log says more:";
    next.run(&[
        "kubectl",
        "get",
        "apiservice",
        &format!("v1beta1.{}", group(api)),
    ])
}

/// The step for the metric `datadogmetric@NAMESPACE:NAME`, whose query is in an object of Datadog's Cluster Agent.
pub(super) fn datadog(next: impl Fn(&str) -> Next, metric: &str) -> Next {
    let object = metric
        .split_once('@')
        .and_then(|(_, object)| object.split_once(':'));
    let (namespace, name) = object.unwrap_or_default();
    let next = next(
        "The value comes from the query of a DatadogMetric. Its conditions say what Datadog has answered:",
    );
    kubectl(next, namespace, &["describe", "datadogmetric", name])
}

/// The step for the condition of an APIService that is not available. Its message has the API.
pub(super) fn unavailable(message: &str) -> Option<Next> {
    let (_, address) = message.split_once("failing or missing response from ")?;
    let (server, path) = address.split_once("/apis/")?;
    let (group, version) = path.split([':', ' ']).next()?.split_once('/')?;

    let advice = format!(
        "The API server gets no valid response from the server of {group} at {server}. If that \
         pod runs and logs no error, check firewalls and network policies. This names its Service:"
    );
    let name = format!("{version}.{group}");
    Some(Next::new(Id::MetricError, advice).run(&["kubectl", "get", "apiservice", &name]))
}
