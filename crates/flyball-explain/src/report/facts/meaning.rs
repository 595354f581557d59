//! What the metrics measure. Only the reader can tell whether that is the load.

use std::collections::BTreeSet;

use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::selector::LabelSelector;

use super::Fact;
use crate::evidence::keda::{is_cron, is_formula, trigger_of};
use crate::input::served::{Answer, identifier};
use crate::input::trigger::shown_query;
use crate::report::trouble::subject::{Subject, items, text};
use crate::view::MetricView;
use crate::words::{Unit, list, shortened};

const QUERY_MAX: usize = 140;

pub(super) fn fact(subject: &Subject<'_>) -> Option<Fact> {
    let metrics = subject.present.metrics.iter();
    Fact::of_parts("Measures", metrics.map(|metric| meaning(subject, metric)))
}

/// Which of latency, errors and the duration of jobs can be bad while these metrics look fine.
pub(super) fn unseen(subject: &Subject<'_>) -> &'static str {
    let metrics = subject.present.metrics.iter();
    let of_work = metrics.filter(|metric| metric.unit() == Unit::Plain);
    let kinds: Vec<_> = of_work.map(|metric| subject.kind_of(metric)).collect();

    if kinds.contains(&MetricKind::Backlog) {
        "how long jobs take: a short queue can hide slow ones"
    } else if kinds.contains(&MetricKind::Load) {
        "errors: a request that fails counts like any other"
    } else {
        "latency: the metrics can miss time spent waiting"
    }
}

fn meaning(subject: &Subject<'_>, metric: &MetricView<'_>) -> String {
    let scaled = subject.scaled_object();
    let trigger = trigger_of(scaled, metric.spec).map(|index| &scaled["spec"]["triggers"][index]);

    match (metric.unit(), trigger) {
        (Unit::Cpu, _) => "average CPU usage, which misses time spent waiting".to_owned(),
        (Unit::Memory, _) => {
            "average memory in use, which often stays after the load has gone".to_owned()
        }
        _ if is_cron(metric.spec) => "the time".to_owned(),
        _ if is_formula(metric.spec) => "a formula over the triggers".to_owned(),
        (_, Some(trigger)) => match shown_query(trigger) {
            Some(query) => shortened(&query, QUERY_MAX),
            None => format!("what the {} trigger reports", text(&trigger["type"])),
        },
        (_, None) => of_adapter(subject, metric),
    }
}

fn of_adapter(subject: &Subject<'_>, metric: &MetricView<'_>) -> String {
    let selector = identifier(metric.spec).and_then(|one| one.selector.as_ref());
    let selector = selector.and_then(|one| LabelSelector::compile(Some(one)).ok());
    let name = metric.name() + &selector.map_or_default(|one| format!("{{{one}}}"));

    match &metric.answer {
        Answer::External(series) if series.len() > 1 => {
            match &differing_labels(subject, metric)[..] {
                [] => format!("the sum of all series of {name}"),
                labels => format!(
                    "the sum of all series of {name}, which differ in {}",
                    list(labels)
                ),
            }
        }
        Answer::PerPod(_) => format!("the average of {name} over the pods"),
        _ => format!("what the metrics API returns for {name}"),
    }
}

/// `queue (mail and sms)`, for each label that has several values.
fn differing_labels(subject: &Subject<'_>, metric: &MetricView<'_>) -> Vec<String> {
    let lists = subject.case.bundle.of("ExternalMetricValueList").iter();
    let named: Vec<_> = lists
        .filter(|list| list["items"][0]["metricName"] == metric.metric_name())
        .collect();
    // Several lists are the answers for different selectors.
    let [only] = named[..] else {
        return Vec::new();
    };

    let labels = items(&only["items"]).filter_map(|series| series["metricLabels"].as_object());
    let pairs: BTreeSet<_> = labels
        .flatten()
        .map(|(name, value)| (name.as_str(), text(value)))
        .collect();

    let pairs = Vec::from_iter(pairs);
    let differing = pairs
        .chunk_by(|one, next| one.0 == next.0)
        .filter(|pairs| pairs.len() > 1);
    differing
        .map(|pairs| {
            let values: Vec<_> = pairs.iter().map(|(_, value)| *value).collect();
            format!("{} ({})", pairs[0].0, list(&values))
        })
        .collect()
}
