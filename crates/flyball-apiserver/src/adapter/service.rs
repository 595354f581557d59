//! Handles the requests of an adapter: health, discovery and values. The listener has checked the certificate of the front proxy.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_workloads::load::curve::{MILLI, Nano};
use http::request::Parts;
use http::{Method, Response, StatusCode};
use serde_json::{Value, json};
use tokio::sync::Semaphore;

use super::access::Reviews;
use super::apis::{self, Api};
use super::rules::{Described, RuleRefusal};
use super::{FrontProxy, Metric, Provider, Reading, Readings};
use crate::api::REQUESTS_MAX;
use crate::discovery::AGGREGATED;
use crate::metrics_api::custom::{self, Sampled};
use crate::metrics_api::quantity::milli;
use crate::metrics_api::{self, external, selector};
use crate::refusal::Refusal;
use crate::request::{Query, ResourcePath, Route};
use crate::respond::{self, Body};

const JSON: &str = "application/json";
const NOT_READY: &str = "the metrics and their pods have not been listed yet";

/// What stays when the credentials change.
pub(super) struct Shared {
    provider: Box<dyn Provider>,
    reviews: Reviews,
    requests: Semaphore,
}

impl Shared {
    pub(super) fn new(provider: Box<dyn Provider>, reviews: Reviews) -> Self {
        Self {
            provider,
            reviews,
            requests: Semaphore::new(REQUESTS_MAX),
        }
    }
}

impl fmt::Debug for Shared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Shared").finish_non_exhaustive()
    }
}

/// The service. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct AdapterService {
    shared: Arc<Shared>,
    proxy: Arc<FrontProxy>,
}

impl AdapterService {
    pub(super) fn new(shared: Arc<Shared>, proxy: FrontProxy) -> Self {
        let proxy = Arc::new(proxy);
        Self { shared, proxy }
    }

    /// Handles one request. No request here needs a body.
    pub(crate) async fn answer(&self, request: Parts) -> Response<Body> {
        let path = request.uri.path();
        match Route::of(path) {
            Route::Health if path.starts_with("/readyz") && !self.shared.provider.is_ready() => {
                respond::text(StatusCode::SERVICE_UNAVAILABLE, NOT_READY)
            }
            Route::Health => respond::text(StatusCode::OK, "ok"),
            Route::Groups => match self.admit(&request).await {
                Ok(()) => {
                    respond::json_as(&apis::aggregated(self.shared.provider.names()), AGGREGATED)
                }
                Err(refusal) => respond::refused(&refusal),
            },
            Route::Resources(served) => {
                let Some(api) = Api::of(&served) else {
                    return respond::no_page();
                };
                let list = self
                    .admit(&request)
                    .await
                    .map(|()| self.with_rule_problems(api.resources(&served, self.names(api))));
                metrics_api::respond(list, &request.headers)
            }
            Route::Resource(path) => {
                let Some(api) = Api::of(&path.served) else {
                    return respond::no_page();
                };
                let response =
                    metrics_api::respond(self.values(api, &request, &path).await, &request.headers);
                self.shared.provider.served(response.status());
                response
            }
            // Without these documents, the aggregator logs an error every minute.
            Route::OldOpenApi => {
                let info = json!({"title": "Flyball", "version": "v1"});
                respond::json_as(&json!({"swagger": "2.0", "info": info, "paths": {}}), JSON)
            }
            Route::OpenApi(rest) if rest.is_empty() => {
                respond::json_as(&json!({"paths": {}}), JSON)
            }
            _ => respond::no_page(),
        }
    }

    async fn admit(&self, request: &Parts) -> Result<(), Refusal> {
        let user = self.proxy.user(&request.headers);
        let user = user.ok_or_else(Refusal::unauthorized)?;
        if request.method != Method::GET {
            return Err(Refusal::method_not_allowed());
        }
        self.shared.reviews.check(&user, request.uri.path()).await
    }

    /// The metrics of an API, each with whether it is served in a namespace.
    fn names(&self, api: Api) -> BTreeMap<String, bool> {
        match api {
            Api::Custom => {
                let own = self.shared.provider.names().into_iter();
                let own = own.map(|name| (format!("pods/{name}"), true));
                own.chain(self.shared.provider.custom_rule_metrics())
                    .collect()
            }
            Api::External => {
                let names = self.shared.provider.external_rule_metrics();
                names.into_iter().map(|name| (name, true)).collect()
            }
        }
    }

    fn with_rule_problems(&self, mut list: Value) -> Value {
        let problems = self.shared.provider.rule_problems();
        if !problems.is_empty() {
            list["ruleProblems"] = problems.into();
        }
        list
    }

    async fn values(
        &self,
        api: Api,
        request: &Parts,
        path: &ResourcePath,
    ) -> Result<Value, Refusal> {
        let permit = self.shared.requests.try_acquire();
        let _permit = permit.map_err(|_| Refusal::too_many_requests())?;
        self.admit(request).await?;

        if !self.shared.provider.is_ready() {
            return Err(Refusal::unavailable(NOT_READY));
        }

        let query = Query::parse(request.uri.query().unwrap_or_default());
        match api {
            Api::Custom => self.custom(path, &query).await,
            Api::External => self.external(path, &query).await,
        }
    }

    async fn external(&self, path: &ResourcePath, query: &Query) -> Result<Value, Refusal> {
        let (Some(namespace), None) = (&path.namespace, &path.name) else {
            return Err(Refusal::no_such_path());
        };
        let name = &path.resource;
        let metric = Metric {
            namespace,
            name,
            series: &selector(query, "labelSelector")?,
        };

        let readings = self.shared.provider.external(metric).await;
        let (readings, rule) = self
            .or_by_rule(readings, metric, Described::Nothing)
            .await?;

        let items = readings.into_iter().map(|reading| {
            json!({
                "metricName": name,
                "metricLabels": reading.described.as_object().cloned().unwrap_or_default(),
                "timestamp": flyball_api::time::print(reading.at_ms),
                "window": reading.window_seconds,
                "value": milli(Nano::from(reading.milli) * MILLI),
            })
        });
        Ok(with_rule(external::list(&items.collect::<Vec<_>>()), rule))
    }

    async fn custom(&self, path: &ResourcePath, query: &Query) -> Result<Value, Refusal> {
        let namespace = path.namespace.as_deref().unwrap_or_default();
        let (resource, object, name) = match (path.resource.as_str(), &path.name, &path.rest[..]) {
            ("metrics", Some(name), []) if !namespace.is_empty() => ("namespaces", namespace, name),
            (resource, Some(object), [name]) if resource != "namespaces" => {
                (resource, object.as_str(), name)
            }
            _ => return Err(Refusal::no_such_path()),
        };
        let metric = Metric {
            namespace,
            name,
            series: &selector(query, "metricLabelSelector")?,
        };

        let pods;
        let described = match (resource, object) {
            ("pods", "*") if !namespace.is_empty() => {
                pods = selector(query, "labelSelector")?;
                Described::Pods(&pods)
            }
            (resource, name) => Described::Object { resource, name },
        };

        let readings = self.of_provider(metric, described).await;
        let (mut readings, rule) = self.or_by_rule(readings, metric, described).await?;

        if object != "*" {
            readings.retain(|reading| reading.described["name"] == object);
            if readings.is_empty() {
                return Err(custom::not_found(name, &format!("{resource} {object}")));
            }
        }

        let values = readings.into_iter().map(|reading| Sampled {
            described: reading.described,
            metric: name.clone(),
            at_ms: reading.at_ms,
            window_seconds: reading.window_seconds.into(),
            value: Nano::from(reading.milli) * MILLI,
        });
        let list = custom::list(values.collect(), &path.served.version, query);
        Ok(with_rule(list, rule))
    }

    async fn of_provider(&self, metric: Metric<'_>, described: Described<'_>) -> Readings {
        let provider = &self.shared.provider;
        match described {
            _ if metric.namespace.is_empty() => None,
            Described::Nothing => None,
            Described::Pods(pods) => provider.pods(metric, pods).await,
            Described::Object { resource, name } => {
                match provider.object(metric, resource, name).await {
                    None if resource == "pods" => {
                        provider.pods(metric, &Selector::everything()).await
                    }
                    readings => readings,
                }
            }
        }
    }

    /// The provider's values if it has the metric. Otherwise those of a rule, with its name and query.
    async fn or_by_rule(
        &self,
        provided: Readings,
        metric: Metric<'_>,
        described: Described<'_>,
    ) -> Result<(Vec<Reading>, Option<Value>), Refusal> {
        if let Some(readings) = provided {
            return Ok((readings.map_err(Refusal::internal)?, None));
        }

        let resource = match described {
            Described::Pods(_) => "pods",
            Described::Object { resource, .. } => resource,
            Described::Nothing => "namespaces",
        };

        match self.shared.provider.by_rule(metric, described).await {
            Ok(found) => {
                let mut rule = json!({"name": found.rule, "query": found.query});
                if let Some(why) = found.why_empty {
                    rule["whyEmpty"] = why.into();
                }
                Ok((found.readings, Some(rule)))
            }
            Err(RuleRefusal::NotFound(why)) => Err(custom::not_found(
                metric.name,
                &format!("{resource}: {why}"),
            )),
            Err(RuleRefusal::Failed(why)) => Err(Refusal::internal(format_args!(
                "unable to fetch metrics: {why}"
            ))),
        }
    }
}

fn with_rule(mut list: Value, rule: Option<Value>) -> Value {
    if let Some(rule) = rule {
        list["rule"] = rule;
    }
    list
}
