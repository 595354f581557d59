//! Serves the values of MetricSources and rules as the custom and external metrics APIs, and keeps the credentials of that server up to date. It must not
//! depend on the Lease: while no replica serves, no namespace of the cluster can be deleted. `flyball_apiserver::adapter` makes the responses.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use flyball_api::InputError;
use flyball_api::selector::Selector;
use flyball_apiserver::adapter::rules::{Described, RuleReadings, RuleRefusal};
use flyball_apiserver::adapter::{
    Adapter, Credentials, Metric, Provider, Reading, Readings, Reviewer,
};
use flyball_client::api_client::{ApiClient, Call, ClientMetrics, Rate};
use flyball_client::api_error::Asked;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_controller::metrics::rules::Rules;
use flyball_controller::metrics::sources;
use flyball_controller::metrics::sources::{KeptValues, Sources, not_ready_gauge};
use flyball_series::source::request::{Request, Subject};
use flyball_series::source::{API_VERSION, KIND};
use futures::future::BoxFuture;
use prometheus::{IntCounterVec, Opts, Registry};
use serde_json::{Value, json};

use super::flags::custom_metrics::CustomMetricsArgs;
use super::{RuleProblemsGauge, rule_responses};
use crate::cmd::metrics_server::published;
use crate::exit::Context as _;
use crate::{output, socket};

/// The limits of access reviews in Kubernetes' library for API servers.
const RATE: Rate = Rate {
    per_second: 200.0,
    burst: 400,
};
const TIME_LIMIT: Duration = Duration::from_secs(10);
/// Between two readings of the certificate and the front proxy.
const RELOAD: Duration = Duration::from_secs(10);
/// The wait between attempts until the first one has worked.
const RETRY: Duration = Duration::from_secs(1);
const REVIEWS: &str = "/apis/authorization.k8s.io/v1/subjectaccessreviews";

/// A new counter of the requests for values. The usual codes begin at zero, so that their first increase shows in a rate.
pub(crate) fn served_counter() -> prometheus::Result<IntCounterVec> {
    let help = "[ALPHA] Number of requests for custom and external metrics that this replica has answered, by status code.";
    let counter = IntCounterVec::new(Opts::new("flyball_served_requests_total", help), &["code"])?;
    for code in ["200", "404", "500"] {
        counter.with_label_values(&[code]);
    }
    Ok(counter)
}

/// Registers the metrics about MetricSources and rules. Serves until the process ends, if the flags ask for it.
///
/// # Errors
/// The address or the files can't be used. Later errors, and those of the cluster, are logged.
pub(super) fn start(
    args: &CustomMetricsArgs,
    sources: Option<&Sources>,
    transport: &Transport,
    clock: &Clock,
    registry: &Registry,
) -> crate::Result<()> {
    let served = served_counter()?;
    let not_ready = sources.map_or_else(not_ready_gauge, |sources| Ok(sources.not_ready()))?;
    registry.register(Box::new(served.clone()))?;
    registry.register(Box::new(not_ready))?;

    let rules = sources.and_then(Sources::rules).cloned();
    registry.register(Box::new(RuleProblemsGauge::new(rules)?))?;

    let wanted = args
        .serve_custom_metrics
        .zip(args.custom_metrics_cert_dir.clone());
    let Some(((address, folder), sources)) = wanted.zip(sources) else {
        return Ok(());
    };

    // Fail at the start if the files can't be used. `keep_current` reads them again.
    key_pair(&folder)?;
    let listener = socket::bind(address)?;
    output::to_stderr(format_args!(
        "custom metrics on https://{}",
        listener.local_addr()?
    ));

    let metrics = ClientMetrics::register(&Registry::new())?;
    let client = ApiClient::new(transport.clone(), clock.clone(), RATE, metrics);
    let client = client.with_time_limit(TIME_LIMIT);
    let values = Values {
        sources: sources.clone(),
        served,
    };
    let reviews = Reviews(client.clone());
    let adapter = Adapter::new(listener, values, reviews, clock.clone());
    tokio::spawn(keep_current(adapter, folder, client, clock.clone()));
    Ok(())
}

/// After an error, the last credentials stay in use.
async fn keep_current(mut adapter: Adapter, folder: PathBuf, client: ApiClient, clock: Clock) {
    let mut pause = RETRY;
    let mut reported = String::new();
    loop {
        let read = credentials(&folder, &client).await;
        match read.and_then(|credentials| Ok(adapter.serve_with(credentials)?)) {
            Ok(is_new) => {
                if is_new {
                    tracing::info!("custom metrics: read the certificate and the front proxy");
                }
                pause = RELOAD;
                reported = String::new();
            }
            Err(error) => {
                let error = format!("{error:#}");
                if error != reported {
                    tracing::warn!("custom metrics: {error}");
                }
                reported = error;
            }
        }
        clock.sleep(pause).await;
    }
}

async fn credentials(folder: &Path, client: &ApiClient) -> crate::Result<Credentials> {
    let (certificate, key) = key_pair(folder)?;
    let proxy = published(client).await.context(
        "the cluster's front proxy cannot be read, which needs the Role \
         extension-apiserver-authentication-reader in kube-system",
    )?;
    let absent =
        "the cluster has no front proxy: start kube-apiserver with --requestheader-client-ca-file";
    let proxy = proxy.ok_or_else(|| crate::exit::Unexpected(absent.to_owned()))?;
    Ok(Credentials::new(certificate, key, proxy))
}

fn key_pair(folder: &Path) -> crate::Result<(String, String)> {
    let read = |name: &str| {
        let file = folder.join(name);
        fs::read_to_string(&file).with_context(|| format!("{} cannot be read", file.display()))
    };
    Ok((read("tls.crt")?, read("tls.key")?))
}

struct Reviews(ApiClient);

impl Reviewer for Reviews {
    fn review(&self, review: Value) -> BoxFuture<'_, Result<Value, InputError>> {
        let asked = Asked {
            resource: "subjectaccessreviews",
            name: "",
        };
        let call = Call {
            method: http::Method::POST,
            body: Some(("application/json", review.to_string().into_bytes())),
            ..Call::get(REVIEWS, asked)
        };
        Box::pin(async { self.0.object(call).await.map_err(InputError::new) })
    }
}

#[derive(Clone)]
struct Values {
    sources: Sources,
    served: IntCounterVec,
}

impl Values {
    async fn total(&self, metric: Metric<'_>, subject: Subject<'_>, described: Value) -> Readings {
        let request = Request {
            namespace: metric.namespace,
            subject,
            metric: metric.name,
            series: metric.series.clone(),
        };

        // The request doesn't say which type of target the autoscaler has.
        let Some(total) = self.sources.total(&request, KeptValues::Refused).await else {
            return self.without_source(metric.namespace);
        };
        Some(
            total
                .map(|total| vec![reading(described, &total)])
                .map_err(InputError::new),
        )
    }

    fn without_source(&self, namespace: &str) -> Readings {
        let why =
            "Flyball can't list the MetricSources and pods of this namespace; check its Role there";
        (!self.sources.is_listed(namespace)).then(|| Err(why.into()))
    }
}

impl Provider for Values {
    fn is_ready(&self) -> bool {
        self.sources.is_ready()
    }

    fn names(&self) -> BTreeSet<String> {
        self.sources.names()
    }

    fn pods<'a>(&'a self, metric: Metric<'a>, pods: &'a Selector) -> BoxFuture<'a, Readings> {
        Box::pin(async move {
            let Metric {
                namespace,
                name,
                series,
                ..
            } = metric;
            let Some(values) = self.sources.pods(namespace, name, pods, series).await else {
                return self.without_source(namespace);
            };

            let of_pod = |value: &sources::Value| {
                let pod = json!({"apiVersion": "v1", "kind": "Pod", "namespace": namespace, "name": &*value.pod});
                reading(pod, value)
            };
            let readings = values.map(|values| values.iter().map(of_pod).collect());
            Some(readings.map_err(InputError::new))
        })
    }

    fn object<'a>(
        &'a self,
        metric: Metric<'a>,
        resource: &'a str,
        name: &'a str,
    ) -> BoxFuture<'a, Readings> {
        let subject = Subject::Object {
            resource: resource.to_owned(),
            name,
        };

        // A request does not name the kind, and autoscalers don't read it.
        let mut described = json!({"namespace": metric.namespace, "name": name});
        if subject.is_source() {
            described["apiVersion"] = API_VERSION.into();
            described["kind"] = KIND.into();
        }
        Box::pin(self.total(metric, subject, described))
    }

    fn external<'a>(&'a self, metric: Metric<'a>) -> BoxFuture<'a, Readings> {
        Box::pin(self.total(metric, Subject::External, Value::Null))
    }

    fn by_rule<'a>(
        &'a self,
        metric: Metric<'a>,
        described: Described<'a>,
    ) -> BoxFuture<'a, Result<RuleReadings, RuleRefusal>> {
        Box::pin(rule_responses::respond(&self.sources, metric, described))
    }

    fn custom_rule_metrics(&self) -> BTreeMap<String, bool> {
        let rules = self.sources.rules();
        rules.map_or_default(Rules::custom_metrics)
    }

    fn external_rule_metrics(&self) -> BTreeSet<String> {
        let rules = self.sources.rules();
        rules.map_or_default(Rules::external_metrics)
    }

    fn rule_problems(&self) -> Vec<Value> {
        rule_responses::problems(&self.sources)
    }

    fn served(&self, code: http::StatusCode) {
        self.served.with_label_values(&[code.as_str()]).inc();
    }
}

fn reading(described: Value, value: &sources::Value) -> Reading {
    Reading::new(described, value.milli, value.at_ms, value.window_seconds)
}
