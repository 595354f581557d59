//! Asks an adapter and Flyball for each metric of each autoscaler, and compares their values.

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda;
use flyball_api::quantity::Quantity;
use flyball_client::path::{segment, with_query};
use flyball_explain::doctor::Finding;
use flyball_explain::input::export::messages::without_secrets;
use flyball_series::source::request::{NAMESPACES, Request, Subject};
use futures::stream::{self, StreamExt as _};
use serde::Deserialize as _;
use serde_json::Value;

use super::api_services::{ApiService, ApiServices, group_of};
use super::readers;
use crate::client::{Cluster, ClusterError};

const ID: &str = "adapter-comparison";
/// Metrics that are compared at the same time.
const AT_ONCE: usize = 8;
/// The two values are not from the same moment. A smaller difference is within the usual tolerance of an autoscaler.
const TOLERANCE: f64 = 0.1;
/// The adapter cuts a value off after thousandths, and a MetricSource rounds it.
const ROUNDING: f64 = 0.0015;

/// By the name of the described object, which is empty for an external metric.
type Values = BTreeMap<String, f64>;

/// The comparison of one metric.
pub(super) struct Compared {
    /// Its API group.
    pub(super) group: &'static str,
    pub(super) outcome: Outcome,
    pub(super) finding: Finding,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Same,
    /// Both have 0, which a wrong query can give, too.
    Zero,
    /// The adapter has a value that Flyball lacks or doesn't share, or that is not known.
    Different,
    /// The adapter has no value today, so the autoscaler has nothing to lose.
    NoValue,
    /// The request to the adapter fails. If all do, the cause is not this metric.
    AdapterFails,
}

/// One result for each metric that the autoscalers read from one of `apis`. KEDA's HPAs are left out.
pub(super) async fn compare(
    cluster: &Cluster,
    all: &ApiServices,
    apis: &[&ApiService],
    autoscalers: &[Value],
) -> Vec<Compared> {
    let autoscalers = autoscalers
        .iter()
        .flat_map(HorizontalPodAutoscaler::deserialize);
    let autoscalers: Vec<_> = autoscalers
        .filter(|hpa| keda::owner(&hpa.metadata).is_none())
        .collect();

    let mut comparisons = Vec::new();
    for hpa in &autoscalers {
        for request in hpa
            .spec
            .metrics
            .iter()
            .filter_map(|spec| Request::of(spec, &hpa.metadata.namespace))
        {
            let group = group_of(&request.subject);
            if let Some(adapter) = apis.iter().find(|api| api.group() == group)
                && let Some(preview) = all.preview(group)
            {
                comparisons.push(
                    Comparison {
                        cluster,
                        hpa,
                        request,
                        adapter,
                        preview,
                    }
                    .run(),
                );
            }
        }
    }
    stream::iter(comparisons).buffered(AT_ONCE).collect().await
}

struct Comparison<'a> {
    cluster: &'a Cluster,
    hpa: &'a HorizontalPodAutoscaler,
    request: Request<'a>,
    adapter: &'a ApiService,
    preview: &'a ApiService,
}

impl Comparison<'_> {
    async fn run(self) -> Compared {
        let (outcome, text, next) = match self.pod_selector().await {
            Ok(pods) => {
                let (old, new) = tokio::join!(
                    self.values(self.adapter, &pods),
                    self.values(self.preview, &pods)
                );
                let (outcome, next) = judge(&old, &new);

                let adapter = self.adapter.service();
                let text = format!(
                    "{adapter} has {}, and Flyball has {}",
                    describe(&old),
                    describe(&new)
                );
                (outcome, text, next)
            }
            Err(ClusterError::Missing(why)) => {
                let text = format!("not compared, because there is no target ({why})");
                (Outcome::NoValue, text, None)
            }
            Err(error) => (
                Outcome::Different,
                format!("not compared, because the target can't be read ({error})"),
                Some("Check spec.scaleTargetRef, and your permissions."),
            ),
        };

        let Request {
            namespace, metric, ..
        } = self.request;
        Compared {
            group: group_of(&self.request.subject),
            outcome,
            finding: Finding {
                id: ID,
                text: format!("{namespace}/{}, {metric}: {text}.", self.hpa.metadata.name),
                next: next.map(str::to_owned),
            },
        }
    }

    /// The selector of the target's pods; empty if the metric needs none.
    async fn pod_selector(&self) -> Result<String, ClusterError> {
        if self.request.subject != Subject::Pods {
            return Ok(String::new());
        }

        readers::pod_selector(self.cluster, self.hpa).await
    }

    async fn values(&self, api: &ApiService, pods: &str) -> Result<Values, ClusterError> {
        let list = self.cluster.read(&self.path(api, pods)).await?;

        let mut values = Values::new();
        for item in list["items"].as_array().into_iter().flatten() {
            let name = item["describedObject"]["name"].as_str().unwrap_or_default();
            if let Ok(value) = Quantity::deserialize(&item["value"]) {
                *values.entry(name.to_owned()).or_default() += value.approximate_f64();
            }
        }

        if values.is_empty() {
            return Err(ClusterError::Missing("the list is empty".to_owned()));
        }
        Ok(values)
    }

    fn path(&self, api: &ApiService, pods: &str) -> String {
        let series = self.request.series.to_string();
        let metric = segment(self.request.metric);
        let place = match &self.request.subject {
            // client-go sends this name in lower case.
            Subject::External => segment(&self.request.metric.to_lowercase()),
            Subject::Pods => format!("pods/*/{metric}"),
            Subject::Object { resource, .. } if resource == NAMESPACES => {
                format!("metrics/{metric}")
            }
            Subject::Object { resource, name } => {
                format!("{}/{}/{metric}", segment(resource), segment(name))
            }
        };

        let namespace = segment(self.request.namespace);
        let path = format!(
            "/apis/{}/{}/namespaces/{namespace}/{place}",
            api.group(),
            api.version()
        );
        if self.request.subject == Subject::External {
            with_query(path, &[("labelSelector", &series)])
        } else {
            with_query(
                path,
                &[("labelSelector", pods), ("metricLabelSelector", &series)],
            )
        }
    }
}

/// The outcome for the adapter's values and Flyball's, and what to do about it.
fn judge(
    old: &Result<Values, ClusterError>,
    new: &Result<Values, ClusterError>,
) -> (Outcome, Option<&'static str>) {
    const UNCHECKED: &str =
        "Check Flyball's value yourself: after the switch, the autoscaler would scale on it.";

    let (outcome, next) = match (old, new) {
        (Ok(old), Ok(new)) if agree(old, new) => {
            let is_zero = average(old) == 0.0 || average(new) == 0.0;
            return (
                if is_zero {
                    Outcome::Zero
                } else {
                    Outcome::Same
                },
                None,
            );
        }
        (Err(ClusterError::Missing(_)), Err(_)) => return (Outcome::NoValue, None),
        (Err(ClusterError::Missing(_)), Ok(_)) => (Outcome::NoValue, UNCHECKED),
        (Err(_), Ok(_)) => (Outcome::AdapterFails, UNCHECKED),
        (Err(_), Err(_)) => (
            Outcome::AdapterFails,
            "Compare again when the metric has a value.",
        ),
        (Ok(_), Ok(_)) => (
            Outcome::Different,
            "If the load or the pods have just changed, compare again. Otherwise check that Flyball has the adapter's rules and Prometheus, and no other MetricSource for this metric.",
        ),
        (Ok(_), Err(ClusterError::Missing(_))) => (
            Outcome::Different,
            "Give Flyball the adapter's rules in the chart's podMetrics.rules, and check that it watches the namespace.",
        ),
        (Ok(_), Err(_)) => (
            Outcome::Different,
            "Remove the cause of Flyball's error before you switch.",
        ),
    };
    (outcome, Some(next))
}

fn describe(values: &Result<Values, ClusterError>) -> String {
    match values {
        Ok(values) if values.len() > 1 => {
            format!("{} (average of {} pods)", average(values), values.len())
        }
        Ok(values) => average(values).to_string(),
        Err(ClusterError::NoAnswer(why)) => {
            format!("no value ({})", without_secrets(&why.to_string()))
        }
        Err(why) => format!("no value ({})", without_secrets(&why.to_string())),
    }
}

/// Rounded to thousandths.
fn average(values: &Values) -> f64 {
    (values.values().sum::<f64>() / values.len() as f64 * 1000.0).round() / 1000.0
}

fn agree(old: &Values, new: &Values) -> bool {
    let allowed = (TOLERANCE * average(old).abs()).max(ROUNDING);
    old.keys().eq(new.keys()) && (average(old) - average(new)).abs() <= allowed
}
