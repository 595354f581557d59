//! Steps that lead to the server behind a metrics API, for errors that only that server can explain.

use serde_json::Value;

use super::subject::{Subject, kubectl, text};
use crate::change::Next;
use crate::evidence::keda::owner;
use crate::input::api_service::{api_service_advice, serving_advice};
use crate::input::metric_error::{Cause, Unread};
use crate::input::question::group;
use crate::report::cluster_cause::ClusterCause;
use crate::statement::Id;

/// Where to look if an API fails; `None` if its APIService is not known.
pub(super) fn where_to_look(subject: &Subject<'_>, api: &str) -> Option<String> {
    api_service_advice(api_service(subject, &group(api))?)
}

/// What to do about an API that is down.
pub(super) fn how_to_revive(subject: &Subject<'_>, api: &str) -> String {
    where_to_look(subject, api).unwrap_or_else(|| {
        let usual = if api == "resource" {
            ", usually metrics-server"
        } else {
            ""
        };
        format!(
            "Look at the pods that serve {}{usual}; `kubectl get apiservices` names their Service.",
            group(api)
        )
    })
}

/// What to do about an API that doesn't respond.
pub(super) fn why_no_response(subject: &Subject<'_>, api: &str) -> String {
    let advice = how_to_revive(subject, api);
    if api != "external" || owner(subject.hpa).is_none() {
        return advice;
    }
    format!(
        "KEDA's metrics server may be waiting for KEDA's operator, or for the source of a trigger. {advice}"
    )
}

/// The step for an API that nothing serves. `server` is what can be installed for it.
pub(super) fn install(subject: &Subject<'_>, unread: &Unread, server: &str) -> Next {
    let group = group(unread.api);
    let of_flyball = serving_advice(&group, subject.objects("APIService"));
    let needs_keda = unread.api == "external" && owner(subject.hpa).is_some();

    let advice = match (where_to_look(subject, unread.api), of_flyball) {
        (Some(advice), _) => format!("{advice} This shows its state:"),
        (None, Some(advice)) if !needs_keda => format!("{advice} Then this list has {group}:"),
        (None, _) => format!("Install {server}. Then this list has {group}:"),
    };
    Next::new(unread.id(), advice).run(&["kubectl", "get", "apiservices"])
}

/// That of the preferred version of an API group.
fn api_service<'a>(subject: &Subject<'a>, group: &str) -> Option<&'a Value> {
    let name = |one: &'a Value| text(&one["metadata"]["name"]);
    let versions = subject.objects("APIService").filter(|one| {
        name(one)
            .split_once('.')
            .is_some_and(|(_, own)| own == group)
    });
    versions.max_by_key(|one| (one["spec"]["versionPriority"].as_i64(), name(one)))
}

/// The sentence and the step for an API that fails for all autoscalers.
pub(super) fn cluster_cause(subject: &Subject<'_>, unread: &Unread) -> Option<ClusterCause> {
    let api = unread.api;
    let group = group(api);
    let server = match api {
        "resource" => "metrics-server",
        "external" => "KEDA or another adapter",
        _ => "an adapter such as prometheus-adapter",
    };

    let revive = || {
        Next::new(unread.id(), how_to_revive(subject, api)).run(&["kubectl", "get", "apiservices"])
    };
    let (cause, next) = match unread.cause {
        Cause::NoApi => (
            format!("Nothing serves the {api} metrics API."),
            install(subject, unread, server),
        ),
        Cause::Down => (format!("The {api} metrics API is down."), revive()),
        Cause::NoResponse => (format!("The {api} metrics API did not respond."), revive()),
        _ => return None,
    };
    Some(ClusterCause {
        api_group: Some(group),
        ..ClusterCause::new(cause, next)
    })
}

/// The step with the command that names the server of an API.
pub(super) fn sender(mut next: Next, api: &str) -> Next {
    next.text += " The log of the server behind this API says more. To find its Service:";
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
