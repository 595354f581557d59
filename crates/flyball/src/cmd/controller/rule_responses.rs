//! Puts the values of an adapter's rules into the form that the server of the metrics APIs needs.

use flyball_api::selector::Selector;
use flyball_apiserver::adapter::rules::{Described, RuleReadings, RuleRefusal};
use flyball_apiserver::adapter::{Metric, Reading};
use flyball_controller::metrics::rules::values::{RuleValue, RuleValues};
use flyball_controller::metrics::rules::{RuleError, Rules};
use flyball_controller::metrics::sources::Sources;
use flyball_series::source::request::{Request, Subject};
use serde_json::{Value, json};

/// The response to a request that no MetricSource serves.
pub(super) async fn respond(
    sources: &Sources,
    metric: Metric<'_>,
    described: Described<'_>,
) -> Result<RuleReadings, RuleRefusal> {
    let all = Selector::everything();
    let (subject, pods) = match described {
        Described::Pods(pods) => (Subject::Pods, pods),
        Described::Nothing => (Subject::External, &all),
        Described::Object { resource, name } => {
            let resource = resource.to_owned();
            (Subject::Object { resource, name }, &all)
        }
    };
    let request = Request {
        namespace: metric.namespace,
        subject,
        metric: metric.name,
        series: metric.series.clone(),
    };

    match sources.by_rule(&request, pods).await {
        Ok(Some(values)) => Ok(readings(values, metric.namespace)),
        Ok(None) => Err(RuleRefusal::NotFound(sources.why_missing(&request))),
        Err(RuleError::NoValue(why)) => Err(RuleRefusal::NotFound(why)),
        Err(RuleError::Unlisted(why) | RuleError::Failed(why)) => Err(RuleRefusal::Failed(why)),
    }
}

/// What is wrong with the rules, for `doctor`.
pub(super) fn problems(sources: &Sources) -> Vec<Value> {
    let problems = sources.rules().into_iter().flat_map(Rules::problems);
    problems
        .map(|one| json!({"cause": one.cause.as_str(), "message": one.message}))
        .collect()
}

fn readings(values: RuleValues, namespace: &str) -> RuleReadings {
    let reading = |value: &RuleValue| {
        let Some(kind) = &values.kind else {
            return Reading::new(json!(value.labels), value.milli, values.at_ms, 0);
        };

        let mut object =
            json!({"apiVersion": kind.api_version(), "kind": kind.kind, "name": value.object});
        if kind.is_namespaced() {
            object["namespace"] = json!(namespace);
        }
        Reading::new(object, value.milli, values.at_ms, 0)
    };

    RuleReadings {
        readings: values.values.iter().map(reading).collect(),
        rule: values.rule,
        query: values.query,
        why_empty: values.why_empty,
    }
}
