//! Serves the rules of prometheus-adapter: lists their series at an interval, and sends one query for each request.
//!
//! `flyball-manifest` finds the rule and its query. No value is kept, so a failed query is an error. `sources/by_rule.rs` adds the pods.
//!
//! | what | bound | beyond it |
//! |---|---|---|
//! | queries of one rule in progress | 32 | a request waits, within its time limit |
//! | requests for one rule | 256 | an error, so that the server has room for other rules |
//! | time and size of a result | those of a MetricSource's query | an error |
//! | listings | one at a time for each `seriesQuery`, of one minute | the last one stays |

pub mod check;
pub(crate) mod kinds;
pub mod problems;
mod query;
mod rule_set;
pub mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use flyball_client::api_client::ApiClient;
use flyball_client::prometheus::Prometheus;
use flyball_clock::Clock;
use flyball_manifest::adapter::AdapterConfig;
use flyball_manifest::adapter::catalog::rule_match::RuleMatch;
use flyball_manifest::adapter::kinds::Kinds;
use flyball_series::source::request::{Request, Subject};
use thiserror::Error;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::metrics::sources::Settings;
use problems::{ProblemCause, RuleProblem};
use query::RuleQuery;
use rule_set::RuleSet;
use values::RuleValues;

const NO_RULE: &str = "no rule makes a metric with this name from the series that it has listed";
/// The first wait after a failed listing. It doubles, up to the usual interval.
const FIRST_RETRY: Duration = Duration::from_secs(2);

/// Where and when the series of rules are listed.
#[derive(Clone, Debug)]
pub struct RuleSettings {
    /// The server that has the series.
    pub prometheus: Prometheus,
    /// The time between two listings.
    pub relist_interval: Duration,
    /// A series is listed if it has a sample within this time.
    pub max_age: Duration,
    /// Whether the server decides if an answer may lack the data of a store.
    pub accepts_partial_answers: bool,
    /// Whether the rules are only served, so that the controller reads what the built-in one would.
    pub is_preview: bool,
}

impl RuleSettings {
    /// The same, with the limits of a MetricSource's query.
    pub(crate) fn with_limits(mut self, limits: &Settings) -> Self {
        self.prometheus = (self.prometheus)
            .with_time_limit(limits.timeout)
            .with_size_limit(limits.bytes_max)
            .with_long_requests()
            .without_waits();

        if self.accepts_partial_answers {
            self.prometheus = self.prometheus.with_partial_answers();
        }
        self
    }
}

/// A rule has the metric of a request, or may have it, but there is no value.
#[derive(Debug, Error)]
pub enum RuleError {
    /// What decides about the rule has never been listed.
    #[error("{0}")]
    Unlisted(String),
    /// There is nothing to measure, or the result does not have the object.
    #[error("{0}")]
    NoValue(String),
    /// The query could not be made, or has failed.
    #[error("{0}")]
    Failed(String),
}

impl RuleError {
    /// Says whose rule the message begins with, for readers of an autoscaler's status. `explain` recognizes that.
    fn of_flyball(mut self) -> Self {
        let (Self::Unlisted(why) | Self::NoValue(why) | Self::Failed(why)) = &mut self;
        why.insert_str(0, "Flyball's ");
        self
    }
}

/// The rules in force. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Rules {
    current: watch::Sender<Arc<RuleSet>>,
    /// The last list of the cluster's kinds, or why there has been none; `None` during the first attempt.
    kinds: watch::Receiver<Option<Result<Arc<Kinds>, String>>>,
    /// Why the latest version of the rules is not in force.
    refusal: watch::Sender<Option<String>>,
    stop: CancellationToken,
}

/// The rule for a request.
pub(crate) struct FoundRule {
    rule: RuleMatch,
    set: Arc<RuleSet>,
}

impl Rules {
    /// Lists kinds and series until `stop`. The limits of `settings.prometheus` apply to queries.
    pub(crate) fn start(
        config: AdapterConfig,
        settings: RuleSettings,
        client: ApiClient,
        clock: Clock,
        stop: CancellationToken,
    ) -> Self {
        let (sender, kinds) = watch::channel(None);
        let listing = kinds::keep_current(client, sender, settings.relist_interval, clock.clone());
        tokio::spawn(stop.clone().run_until_cancelled_owned(listing));

        let set = RuleSet::new(config, settings, clock).start(&stop);
        Self {
            current: watch::Sender::new(set),
            kinds,
            refusal: watch::Sender::default(),
            stop,
        }
    }

    /// Puts other rules in force, as soon as the first listing of their series has ended.
    pub async fn replace(&self, config: AdapterConfig) {
        let old = self.current();
        let new = old.successor(config).start(&self.stop);
        new.first_listing().await;

        self.current.send_replace(new);
        self.refusal.send_replace(None);
        old.stop_listing();
    }

    /// Notes why other rules were not put in force. Any user of the cluster can read that.
    pub fn refuse(&self, why: String) {
        self.refusal.send_replace(Some(why));
    }

    pub(crate) fn is_preview(&self) -> bool {
        self.current().settings.is_preview
    }

    /// What an operator must correct.
    pub fn problems(&self) -> Vec<RuleProblem> {
        let mut problems = self.current().problems();

        problems.extend(self.refusal.borrow().as_ref().map(|why| RuleProblem {
            cause: ProblemCause::Rule,
            message: format!("The changed rules are not in force: {why}"),
        }));
        problems
    }

    /// The custom metrics as `RESOURCE/METRIC`, each with whether it is served in a namespace.
    pub fn custom_metrics(&self) -> BTreeMap<String, bool> {
        let kinds = self.kinds().unwrap_or_else(|_| Arc::new(Kinds::new([])));
        self.current().catalog().custom_metrics(&kinds)
    }

    /// The names of the external metrics.
    pub fn external_metrics(&self) -> BTreeSet<String> {
        self.current().catalog().external_metrics()
    }

    /// Whether the first listings have succeeded, failed or timed out.
    pub(crate) fn has_tried_listing(&self) -> bool {
        self.kinds.borrow().is_some() && self.current().has_tried_listing()
    }

    /// Waits until [`Self::has_tried_listing`].
    pub(crate) async fn first_listing(&self) {
        // This fails only when the process ends.
        let _ = self.kinds.clone().wait_for(Option::is_some).await;
        self.current().first_listing().await;
    }

    /// `None` if no rule has the metric.
    pub(crate) fn find(&self, request: &Request<'_>) -> Result<Option<FoundRule>, RuleError> {
        let kinds = match (self.kinds(), &request.subject) {
            (Ok(kinds), _) => kinds,
            (Err(_), Subject::Pods | Subject::External) => Arc::new(Kinds::new([])),
            (Err(why), Subject::Object { .. }) => {
                let why = format!("Flyball has not listed the kinds of the cluster yet: {why}");
                return Err(RuleError::Unlisted(why));
            }
        };

        let set = self.current();
        let rule = set.find(request, &kinds).map_err(RuleError::of_flyball)?;
        Ok(rule.map(|rule| FoundRule { rule, set }))
    }

    /// Why [`Self::find`] has no rule.
    pub(crate) fn why_missing(&self, request: &Request<'_>) -> String {
        let kinds = self.kinds().unwrap_or_else(|_| Arc::new(Kinds::new([])));
        let why = self.current().catalog().why_missing(request, &kinds);
        why.unwrap_or_else(|| NO_RULE.to_owned())
    }

    fn current(&self) -> Arc<RuleSet> {
        self.current.borrow().clone()
    }

    fn kinds(&self) -> Result<Arc<Kinds>, String> {
        let kinds = self.kinds.borrow().clone();
        kinds.unwrap_or_else(|| Err("the first request is in progress".to_owned()))
    }
}

impl FoundRule {
    /// Sends the query for a request. `pods` are the names of the selected pods, if it is about pods.
    pub(crate) async fn read(
        &self,
        request: &Request<'_>,
        pods: &[&str],
    ) -> Result<RuleValues, RuleError> {
        let query = RuleQuery::new(&self.rule, request, pods).map_err(RuleError::of_flyball)?;
        let values = self.set.send(&query).await.map_err(RuleError::of_flyball)?;

        // As in the adapter, a list may be empty.
        match request.subject {
            Subject::Object { .. } => values.at_least_one(),
            Subject::Pods | Subject::External => Ok(values),
        }
    }
}

/// Lists again and again. `list` returns whether it has succeeded; after a failure, the next attempt comes sooner.
async fn repeat<Attempt: Future<Output = bool>>(
    interval: Duration,
    clock: &Clock,
    list: impl Fn() -> Attempt,
) {
    let mut retry = FIRST_RETRY;
    loop {
        if list().await {
            retry = FIRST_RETRY;
            clock.sleep(interval).await;
        } else {
            clock.sleep(retry.min(interval)).await;
            retry = retry.saturating_mul(2);
        }
    }
}
