//! Metrics that Flyball serves from the rules of prometheus-adapter. Its responses and errors name the rule and its query.

use std::collections::BTreeSet;

use serde_json::Value;

use super::Finding;
use super::subject::{Subject, text};
use crate::change::Next;
use crate::input::metric_error::{Cause, Unread};
use crate::input::served::identifier;
use crate::statement::{Id, Statement};

/// Each error of Flyball's server about a rule has one of these.
const MARKS: [&str; 3] = [
    "Flyball's rules[",
    "Flyball's externalRules[",
    "Flyball has no MetricSource for it",
];

fn is_from_flyball(unread: &Unread) -> bool {
    MARKS.iter().any(|mark| unread.message.contains(mark))
}

/// The step for a metric, if Flyball's server has said why it has no value. An empty list is no error, so only this quotes its reason.
pub(super) fn next(subject: &Subject<'_>, unread: &Unread) -> Option<Next> {
    let start = if unread.cause == Cause::NoValues {
        let why =
            answering_rules(subject, &unread.name).find_map(|rule| rule["whyEmpty"].as_str())?;
        format!("Start with what Flyball says: \"{why}\".")
    } else {
        is_from_flyball(unread).then(|| "Start with what Flyball's message names.".to_owned())?
    };

    let advice = format!(
        "{start} Its rules are in the chart's podMetrics.rules; `flyball doctor --adapter-config FILE` \
         tries them, and looks for the cause in Prometheus."
    );
    Some(Next::new(unread.id(), advice))
}

/// Says which rule has the values of each metric, and with which query.
pub(super) fn notes(subject: &Subject<'_>) -> Vec<Finding> {
    let metrics = subject.hpa.spec.metrics.iter().filter_map(identifier);
    let names: BTreeSet<_> = metrics.map(|metric| &metric.name).collect();

    let mut notes = Vec::new();
    for name in names {
        for rule in answering_rules(subject, name).filter(|rule| rule["whyEmpty"].is_null()) {
            let query: Vec<_> = text(&rule["query"]).split_whitespace().collect();
            let text = format!(
                "{name} comes from Flyball's {}: {}",
                text(&rule["name"]),
                query.join(" ")
            );
            notes.push(Finding::note(Statement::new(Id::AdapterRule, text)));
        }
    }
    notes
}

/// The field `rule` of the responses for a metric.
fn answering_rules<'a>(
    subject: &Subject<'a>,
    metric: &str,
) -> impl Iterator<Item = &'a Value> + use<'a> {
    let lists = subject.objects("MetricValueList");
    let lists = lists.chain(subject.objects("ExternalMetricValueList"));
    let namespace = format!("/namespaces/{}/", subject.hpa.metadata.namespace);
    let end = format!("/{metric}");

    lists.filter_map(move |list| {
        let place = text(&list["metadata"]["selfLink"]);
        list.get("rule")
            .filter(|_| place.contains(&namespace) && place.ends_with(&end))
    })
}
