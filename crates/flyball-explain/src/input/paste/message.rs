//! Messages from the controller and from KEDA anywhere in a line: in a log of any format, in an alert, or in a sentence.
//!
//! Sources: Kubernetes `pkg/controller/podautoscaler`; KEDA `pkg/eventreason`, `pkg/scaling` and its admission webhook.

use serde::{Deserialize, Serialize};

use super::event::Event;
use super::failure::SUMMARY;
use crate::input::export::messages::without_secrets;

/// How the controller's messages begin, or the parts of them that people quote.
const OF_CONTROLLER: [&str; 15] = [
    "failing or missing response from ",
    "New size: ",
    "invalid metrics (",
    "failed to get cpu utilization",
    "failed to get cpu resource metric",
    "failed to get memory utilization",
    "failed to get memory resource metric",
    "unable to get external metric ",
    "unable to get metrics for resource ",
    "unable to get metric ",
    "unable to fetch metrics from ",
    "missing request for cpu",
    "missing request for memory",
    "did not receive metrics for ",
    "no metrics returned from ",
];
/// Words in lower case that only KEDA's errors have.
const OF_KEDA: [&str; 10] = [
    "kedascalerfailed",
    "kedametricsourcefailed",
    "scaledobjectcheckfailed",
    "\"vscaledobject.kb.io\" denied the request",
    "error getting scale decision",
    "error getting metric for scaler",
    "error getting metric for trigger",
    "error getting scalers",
    "error resolving auth params",
    "failed to ensure hpa is correctly created for scaledobject",
];

/// How Go's network errors begin.
const OF_NETWORK: [&str; 3] = ["dial tcp", "context deadline exceeded", "x509: "];

/// An error that KEDA has reported, or a network error of a program that the line doesn't name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KedaError {
    /// Of the ScaledObject, if the line has it.
    pub(crate) name: Option<String>,
    pub(super) namespace: Option<String>,
    pub(crate) message: String,
    pub(crate) names_keda: bool,
}

/// The event for a message of the controller, with the name of its autoscaler if the line has that.
pub(super) fn of_controller(line: &str) -> Option<Event> {
    let of_target = missing_target(line);
    let starts = OF_CONTROLLER.iter().filter_map(|words| line.find(words));
    let start = starts.chain(of_target).min()?;
    let message = text_from(line, start);
    let kind = match (
        message.starts_with("New size: "),
        message.contains("; error: "),
    ) {
        _ if of_target == Some(start) => "Warning FailedGetScale".to_owned(),
        (true, false) => "Normal SuccessfulRescale".to_owned(),
        (true, true) => "Warning FailedRescale".to_owned(),
        (false, _) => format!("Warning {SUMMARY}"),
    };
    let mut event = Event::of(&kind)?;
    let around = line.replacen(&message, " ", 1);
    (event.namespace, event.name) = object(
        &around,
        &["horizontalpodautoscaler", "hpa", "object", "name"],
    );
    event.message = message;
    Some(event)
}

/// Where a message about a target that is not found begins. kubectl's own message about an unknown kind names no group.
fn missing_target(line: &str) -> Option<usize> {
    let of_kind = line
        .find("no matches for kind ")
        .filter(|_| line.contains(" in group "));
    of_kind.or_else(|| {
        let scale = line
            .find("/scale.")
            .filter(|at| line[*at..].contains("\" not found"))?;
        Some(
            line[..scale]
                .trim_end_matches(|letter: char| letter.is_ascii_lowercase())
                .len(),
        )
    })
}

impl KedaError {
    pub(super) fn of(line: &str) -> Option<Self> {
        let lower = line.to_ascii_lowercase();
        let logged = ["\"error\": \"", "\"error\":\"", "error=\"", "err=\""]
            .iter()
            .find_map(|key| Some(lower.find(key)? + key.len()));
        let find = |all: &[&'static str]| {
            all.iter()
                .find_map(|words| Some((lower.find(words)?, *words)))
        };

        let known = find(&OF_KEDA);
        let names_keda = known.is_some() || lower.contains("keda");
        let other = find(&OF_NETWORK).or_else(|| logged.filter(|_| names_keda).map(|at| (at, "")));
        let (at, words) = known.or_else(|| other.filter(|_| of_controller(line).is_none()))?;
        let message = match (logged, Event::of(line)) {
            (Some(start), _) => text_from(line, start),
            (None, Some(event)) => event
                .message
                .trim_start_matches("keda-operator ")
                .to_owned(),
            (None, None) if words.starts_with('"') => line[at + words.len()..]
                .trim_start_matches([':', ' '])
                .to_owned(),
            (None, None) => text_from(line, at),
        };

        let (namespace, name) = object(
            &line.replacen(&message, " ", 1),
            &["scaledobject", "scaledobjectname", "name"],
        );
        (!message.is_empty()).then_some(Self {
            name: name.filter(|_| names_keda),
            namespace,
            message: without_secrets(&message),
            names_keda,
        })
    }
}

/// The text from `start` to the end of the quotation that it is in, or else to the end of the line.
fn text_from(line: &str, start: usize) -> String {
    let unescaped = |text: &str| text.replace("\\\"", "\u{1}");
    let before = unescaped(&line[..start]);
    let rest = unescaped(&line[start..]);
    let is_quoted = before.matches('"').count() % 2 == 1;
    let text = rest
        .split('"')
        .next()
        .filter(|_| is_quoted)
        .unwrap_or(&rest);
    text.replace('\u{1}', "\"").trim().to_owned()
}

/// The namespace and the name in the fields of a line, such as `hpa="shop/web"`. The first of the `keys` that it has counts.
pub(super) fn object(line: &str, keys: &[&str]) -> (Option<String>, Option<String>) {
    let is_separator = |letter: char| "=:\"'\\{ ".contains(letter);
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || "-./".contains(letter);
    let lower = line.to_ascii_lowercase();

    let value = |key: &str| {
        lower.match_indices(key).find_map(|(at, _)| {
            let is_word = !lower[..at]
                .ends_with(|letter: char| letter.is_ascii_alphanumeric() || letter == '-');
            let rest = line[at + key.len()..]
                .trim_start_matches(['"', '\\'])
                .strip_prefix(['=', ':', '/'])?;
            let rest = rest.trim_start_matches(is_separator);
            let (value, after) =
                rest.split_at(rest.find(|letter| !is_part(letter)).unwrap_or(rest.len()));

            // It is the key of an inner field.
            let is_key = after.starts_with("\":") || after.starts_with('=');
            let is_name = value
                .split('/')
                .all(|part| flyball_api::name::dns_subdomain(part).is_empty());
            (is_word && is_name && !is_key).then_some(value)
        })
    };

    let name = keys.iter().find_map(|key| value(key));
    let (prefix, name) = name
        .and_then(|name| name.rsplit_once('/'))
        .map_or((None, name), |(prefix, name)| (Some(prefix), Some(name)));
    let namespace = value("namespace").or_else(|| prefix.filter(|prefix| !keys.contains(prefix)));
    (namespace.map(str::to_owned), name.map(str::to_owned))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_of_the_controller_is_found_in_any_log() {
        let message = "failed to get cpu utilization: missing request for cpu";
        for line in [
            format!(
                "INF event kind=HorizontalPodAutoscaler object=web namespace=shop msg=\"{message}\" count=3"
            ),
            format!(
                "{{\"message\":\"{message}\",\"involvedObject\":{{\"namespace\":\"shop\",\"name\":\"web\"}}}}"
            ),
            format!(
                "I0102 event.go:307] \"Event occurred\" object=\"shop/web\" message=\"{message}\""
            ),
        ] {
            let event = of_controller(&line).unwrap();
            assert_eq!(
                (event.namespace.as_deref(), event.name.as_deref()),
                (Some("shop"), Some("web")),
                "{line}"
            );
            assert_eq!(event.message, message);
        }
    }

    #[test]
    fn an_error_of_keda_is_found_in_its_log_and_in_its_events() {
        for (line, name) in [
            (
                r#"ERROR scale_handler error getting scale decision {"scaledObject.Namespace": "shop", "scaledObject.Name": "mail", "error": "no route to \"broker\""}"#,
                Some("mail"),
            ),
            (
                r#"2m Warning KEDAScalerFailed scaledobject/mail no route to "broker""#,
                Some("mail"),
            ),
            (
                r#"Warning KEDAScalerFailed 2m (x3 over 9m) keda-operator no route to "broker""#,
                None,
            ),
        ] {
            let error = KedaError::of(line).unwrap();
            assert_eq!(
                (error.name.as_deref(), &*error.message),
                (name, "no route to \"broker\""),
                "{line}"
            );
        }
    }
}
