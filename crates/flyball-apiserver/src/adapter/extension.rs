//! What an adapter can do beyond a [`Provider`]: external metrics, the rules of prometheus-adapter, and counting its responses.

use std::collections::{BTreeMap, BTreeSet};
use std::net::TcpListener;
use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_clock::Clock;
use futures::future::BoxFuture;
use http::StatusCode;
use serde_json::Value;

use super::access::Reviews;
use super::service::Shared;
use super::{Adapter, Metric, Provider, Reading, Readings, Reviewer};

/// More methods of a [`Provider`].
pub trait Extension: Send + Sync + 'static {
    /// The values of an external metric, which an autoscaler adds up. They describe no object.
    fn external<'a>(&'a self, metric: Metric<'a>) -> BoxFuture<'a, Readings>;

    /// Is asked if the other methods don't have a metric. The namespace is empty for an object that has none.
    fn by_rule<'a>(
        &'a self,
        metric: Metric<'a>,
        described: Described<'a>,
    ) -> BoxFuture<'a, Result<RuleReadings, RuleRefusal>>;

    /// The custom metrics of rules as `RESOURCE/METRIC`, each with whether it is served in a namespace.
    fn custom_rule_metrics(&self) -> BTreeMap<String, bool>;

    /// The names of the external metrics of rules.
    fn external_rule_metrics(&self) -> BTreeSet<String>;

    /// What is wrong with the rules. A list of metrics has that in the field `ruleProblems`, which only `doctor` reads.
    fn rule_problems(&self) -> Vec<Value>;

    /// Is told about each response to a request for values.
    fn served(&self, code: StatusCode);
}

/// What a request is about.
#[derive(Clone, Copy, Debug)]
pub enum Described<'a> {
    /// Each of these pods.
    Pods(&'a Selector),
    /// One object.
    Object {
        /// With its group, as in `ingresses.networking.k8s.io`.
        resource: &'a str,
        /// The name of the object.
        name: &'a str,
    },
    /// It is for an external metric.
    Nothing,
}

/// The values of a rule. The response names the rule and its query in the field `rule`, which only `explain` reads.
#[derive(Debug)]
pub struct RuleReadings {
    /// The place of the rule in its file.
    pub rule: String,
    /// PromQL.
    pub query: String,
    /// Why there are no readings.
    pub why_empty: Option<String>,
    /// For an external metric, each has the labels of its series in place of an object.
    pub readings: Vec<Reading>,
}

/// Why rules have no values.
#[derive(Debug)]
pub enum RuleRefusal {
    /// There is no such metric, or not for this object.
    NotFound(String),
    /// The values can't be read.
    Failed(String),
}

/// [`Adapter::new`] for a provider with these methods.
pub fn extended_adapter(
    listener: TcpListener,
    provider: impl Provider + Extension + Clone,
    reviewer: impl Reviewer,
    clock: Clock,
) -> Adapter {
    let mut shared = Shared::new(
        Box::new(provider.clone()),
        Reviews::new(Box::new(reviewer), clock),
    );
    shared.extension = Some(Box::new(provider));

    Adapter {
        listener,
        shared: Arc::new(shared),
        serving: None,
    }
}
