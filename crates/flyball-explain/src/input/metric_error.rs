//! Why a metrics API gave no value, from the message of the server or of the controller.
//!
//! The phrases are those of client-go, the aggregator, custom-metrics-apiserver (which prometheus-adapter uses) and KEDA. A message
//! that has none of them is quoted and not interpreted.

use serde_json::Value;

use crate::input::unanswered::is_timeout;

/// What a message means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// Nothing serves the API.
    NoApi,
    /// It is registered, but its server doesn't answer.
    Down,
    /// The request has timed out.
    NoResponse,
    /// It answers, and doesn't have the metric.
    NoMetric,
    /// It has the metric, but no value for this request.
    NoValues,
    /// The request is not allowed.
    Denied,
    /// The cluster has no such kind as the metric describes, so no request was sent.
    UnknownKind,
    /// It answers with another error.
    Other,
}

/// In lower case; the first match counts. An adapter passes on the errors of its own sources, so its phrases come first.
const PHRASES: [(&str, Cause); 18] = [
    ("no matching metrics found", Cause::NoMetric),
    ("rpc error", Cause::Other),
    ("internal error occurred", Cause::Other),
    ("unable to map kind", Cause::UnknownKind),
    ("could not find the metric", Cause::NoMetric),
    ("could not find the descriptor", Cause::NoMetric),
    ("flyball's rules[", Cause::Other),
    ("flyball's externalrules[", Cause::Other),
    ("no metrics returned from", Cause::NoValues),
    ("could not find the requested resource", Cause::NoApi),
    ("no custom metrics api", Cause::NoApi),
    ("no known available metric versions", Cause::NoApi),
    ("unable to handle the request", Cause::Down),
    ("service unavailable", Cause::Down),
    ("error trying to reach service", Cause::Down),
    ("in the time allotted", Cause::NoResponse),
    ("request did not complete within", Cause::NoResponse),
    ("is forbidden", Cause::Denied),
];

/// A metric that was not read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Unread {
    /// `resource`, `custom` or `external`.
    pub(crate) api: &'static str,
    pub(crate) name: String,
    pub(crate) cause: Cause,
    pub(crate) message: String,
    /// Whether the request had the selector that KEDA gives its metrics.
    pub(crate) is_for_keda: bool,
}

impl Unread {
    /// `message` is that of the server.
    pub(crate) fn new(api: &'static str, name: &str, message: &str) -> Self {
        let lower = message.to_lowercase();
        let found = PHRASES.iter().find(|(phrase, _)| lower.contains(phrase));
        Self {
            api,
            name: name.to_owned(),
            cause: found.map_or(Cause::Other, |(_, cause)| *cause),
            message: message.trim().to_owned(),
            is_for_keda: false,
        }
    }

    /// From the `Status` of a failed request. Its code shows a timeout, whatever its words are.
    pub(crate) fn of_status(api: &'static str, name: &str, status: &Value) -> Option<Self> {
        let mut unread = Self::new(api, name, status["message"].as_str()?);
        if status["code"].as_u64().is_some_and(is_timeout) {
            unread.cause = Cause::NoResponse;
        }
        Some(unread)
    }

    /// From the message of a condition or an event; `None` if that is about something else.
    pub(crate) fn reported(message: &str) -> Option<Self> {
        let after = |begin: &str| Some(message.split_once(begin)?.1);
        let (api, name) = if let Some(rest) = after("unable to get external metric ") {
            ("external", rest.split('/').nth(1)?)
        } else if let Some(rest) = after("unable to get metrics for resource ") {
            ("resource", rest.split_once(": ")?.0)
        } else {
            let (name, _) = after("unable to get metric ")?.split_once(' ')?;
            ("custom", name.trim_end_matches(':'))
        };
        let server = after(" API: ");
        let server = server.or_else(|| Some(&message[message.find("no metrics returned from")?..]));
        Some(Self {
            is_for_keda: message.contains("scaledobject.keda.sh/name"),
            ..Self::new(api, name, server?)
        })
    }

    /// KEDA's metrics server passes on what its operator has answered over gRPC. Before 2.9, it looked for the metric itself.
    pub(crate) fn is_from_keda(&self) -> bool {
        self.message.contains("rpc error") || self.message.contains("matching metrics found")
    }

    /// The account that was refused, as the API server names it.
    pub(crate) fn user(&self) -> Option<&str> {
        Some(self.message.split_once("User \"")?.1.split_once('"')?.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_messages_of_servers_are_told_apart() {
        let cpu = "unable to get metrics for resource cpu: unable to fetch metrics from resource metrics API";
        let hits = "unable to get metric hits: unable to fetch metrics from custom metrics API";
        let front = "unable to get metric hits on Ingress shop/front: unable to fetch metrics from custom metrics API";
        let keda = "unable to get external metric shop/s0-kafka/&LabelSelector{MatchLabels:map[string]string{scaledobject.keda.sh/name: mail,},\
            MatchExpressions:[]LabelSelectorRequirement{},}: unable to fetch metrics from external metrics API";
        let grpc = "rpc error: code = Unknown desc = error when getting metric values";
        #[rustfmt::skip]
        let rows = [
            (cpu, "the server could not find the requested resource (get pods.metrics.k8s.io)", "cpu", Cause::NoApi),
            (cpu, "the server is currently unable to handle the request (get pods.metrics.k8s.io)", "cpu", Cause::Down),
            (cpu, "pods.metrics.k8s.io is forbidden: User \"x\" cannot list resource \"pods\"", "cpu", Cause::Denied),
            ("unable to get metrics for resource cpu", "no metrics returned from resource metrics API", "cpu", Cause::NoValues),
            (hits, "no custom metrics API (custom.metrics.k8s.io) registered", "hits", Cause::NoApi),
            (hits, "the server could not find the metric hits for pods", "hits", Cause::NoMetric),
            (front, "Internal error occurred: unable to fetch metrics", "hits", Cause::Other),
            (front, "unable to map kind Ingress.networking to resource: no matches", "hits", Cause::UnknownKind),
            (keda, &format!("{grpc} no matching metrics found for s0-kafka"), "s0-kafka", Cause::NoMetric),
            (keda, &format!("{grpc} metric:s0-kafka encountered error"), "s0-kafka", Cause::Other),
            (keda, &format!("{grpc} 503 Service Unavailable"), "s0-kafka", Cause::Other),
        ];
        for (begin, server, name, cause) in rows {
            let found = Unread::reported(&format!("{begin}: {server}")).unwrap();
            assert_eq!((&*found.name, found.cause), (name, cause), "{server}");
            assert_eq!(found.message, server);
        }
        assert_eq!(Unread::reported("missing request for cpu"), None);
    }
}
