//! Metrics that Flyball serves from the rules of prometheus-adapter. Its responses and errors name the rule and its query.

use super::Finding;
use super::subject::{Subject, text};
use crate::change::Next;
use crate::input::served::identifier;
use crate::sentences::failure::unread::Unread;
use crate::statement::{Id, Statement};

/// A part of an error of Flyball's server, and what to do about it. The first match counts.
const ADVICE: [(&str, &str); 7] = [
    (
        "no rule has found its series",
        "Correct the name, or add a rule to the chart's podMetrics.rules. A new series is served within a minute after Prometheus has it.",
    ),
    (
        "Flyball has no MetricSource for it",
        "Flyball serves this API. Correct the name, write a MetricSource, or set the chart's podMetrics.rules.",
    ),
    (
        "but its series are not listed yet",
        "Check that Flyball can reach Prometheus: podMetrics.prometheus.main, its credentials, and network policies.",
    ),
    (
        "has it, but no pod matches the selector",
        "The metric has a value as soon as the target has pods.",
    ),
    (
        "has no query for this request",
        "Correct the selector of the metric, or that rule in the chart's podMetrics.rules.",
    ),
    (
        "`: Prometheus can't be reached",
        "Check that Prometheus runs, and that Flyball can reach it.",
    ),
    (
        "] sent `",
        "Run that query in Prometheus. Correct the object or selector of the metric, or that rule in the chart's podMetrics.rules.",
    ),
];

/// The step for a failure with an error of Flyball's server.
pub(super) fn next(unread: &Unread) -> Option<Next> {
    let (_, advice) = ADVICE
        .iter()
        .find(|(part, _)| unread.message.contains(part))?;
    Some(Next::new(unread.id(), *advice))
}

/// Says which rule has answered for each metric, and with which query.
pub(super) fn notes(subject: &Subject<'_>) -> Vec<Finding> {
    let lists = subject.objects("MetricValueList");
    let lists = lists.chain(subject.objects("ExternalMetricValueList"));
    let namespace = format!("/namespaces/{}/", subject.hpa.metadata.namespace);

    let notes = lists.filter_map(|list| {
        let rule = list.get("rule")?;
        let place = text(&list["metadata"]["selfLink"]);
        let mut metrics = subject.hpa.spec.metrics.iter().filter_map(identifier);
        let metric = metrics
            .find(|one| place.contains(&namespace) && place.ends_with(&format!("/{}", one.name)))?;

        let query: Vec<_> = text(&rule["query"]).split_whitespace().collect();
        let text = format!(
            "{} comes from Flyball's {}: {}",
            metric.name,
            text(&rule["name"]),
            query.join(" ")
        );
        Some(Finding::note(Statement::new(Id::AdapterRule, text)))
    });
    notes.collect()
}
