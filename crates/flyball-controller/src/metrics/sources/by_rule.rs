//! Reads a metric that no source has from the rules of prometheus-adapter, for the pods that the sources know.

use flyball_api::selector::Selector;
use flyball_series::source::request::{Request, Subject};

use super::Sources;
use crate::metrics::rules::RuleError;
use crate::metrics::rules::values::RuleValues;
use crate::schedule::lanes;

/// `None` if no rule has the metric, or if the namespace is not watched.
pub(super) async fn read(
    sources: &Sources,
    request: &Request<'_>,
    pods: &Selector,
) -> Result<Option<RuleValues>, RuleError> {
    let shared = &sources.shared;
    let is_watched = is_watched(sources, request);
    let rules = shared.rules.get();
    let Some(rules) = rules.filter(|_| is_watched && !request.subject.is_source()) else {
        return Ok(None);
    };

    sources.soon_after_start(rules.first_listing()).await;
    let Some(rule) = rules.find(request)? else {
        return Ok(None);
    };
    if !sources.is_listed(request.namespace) {
        let why = "Flyball has not listed the MetricSources and pods of this namespace yet";
        return Err(RuleError::Unlisted(why.to_owned()));
    }

    let pods = match request.subject {
        Subject::Pods => shared.pods().targets(request.namespace, pods),
        Subject::Object { .. } | Subject::External => Vec::new(),
    };
    let names: Vec<_> = pods.iter().map(|pod| &*pod.name).collect();

    let values = lanes::without_seat(Box::pin(rule.read(request, &names))).await;
    values.map(Some)
}

/// `explain` recognizes the start of this text.
pub(super) fn why_missing(sources: &Sources, request: &Request<'_>) -> String {
    const START: &str = "Flyball has no MetricSource for it";

    match sources.rules() {
        _ if !is_watched(sources, request) => format!(
            "{START}, and only serves the namespaces in --namespaces (in the chart: watchNamespace)"
        ),
        _ if request.subject.is_source() => START.to_owned(),
        Some(rules) => format!("{START}, and {}", rules.why_missing(request)),
        None => format!("{START}, and no rules (in the chart: podMetrics.rules)"),
    }
}

fn is_watched(sources: &Sources, request: &Request<'_>) -> bool {
    let watched = &sources.shared.settings.namespaces;
    watched.is_empty() || watched.contains(request.namespace)
}
