//! One version of the rules, with the listings of its series and the limits of its queries.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_client::prometheus::QueryError;
use flyball_clock::Clock;
use flyball_manifest::adapter::AdapterConfig;
use flyball_manifest::adapter::catalog::outline::RuleOutline;
use flyball_manifest::adapter::catalog::rule_match::RuleMatch;
use flyball_manifest::adapter::catalog::{Catalog, SeriesLabels, UnlistedRule};
use flyball_manifest::adapter::kinds::Kinds;
use flyball_series::source::request::Request;
use tokio::sync::{Semaphore, watch};
use tokio_util::sync::CancellationToken;

use super::problems::{Outcomes, RuleProblem};
use super::query::{RuleQuery, describe};
use super::values::RuleValues;
use super::{RuleError, RuleSettings, repeat};

const LISTING_TIME_LIMIT: Duration = Duration::from_mins(1);
/// **Bound:** the queries of one rule that are in progress.
const QUERIES_MAX: usize = 32;
/// **Bound:** the requests for one rule, including those that wait.
const REQUESTS_MAX: usize = 256;

#[derive(Debug)]
pub(super) struct RuleSet {
    pub(super) rules: Vec<RuleOutline>,
    pub(super) series_queries: BTreeSet<String>,
    pub(super) settings: RuleSettings,
    catalog: Mutex<Catalog>,
    outcomes: watch::Sender<Outcomes>,
    /// By the title of a rule.
    limits: BTreeMap<String, Limits>,
    clock: Clock,
    stop: CancellationToken,
}

#[derive(Debug)]
struct Limits {
    requests: Semaphore,
    queries: Semaphore,
}

impl RuleSet {
    /// It sends no request yet.
    pub(super) fn new(config: AdapterConfig, settings: RuleSettings, clock: Clock) -> Self {
        let catalog = Catalog::new(config);
        let rules = catalog.outlines();

        let limits = rules.iter().map(|rule| {
            let limits = Limits {
                requests: Semaphore::new(REQUESTS_MAX),
                queries: Semaphore::new(QUERIES_MAX),
            };
            (rule.title.clone(), limits)
        });
        Self {
            limits: limits.collect(),
            rules,
            series_queries: catalog.series_queries(),
            settings,
            catalog: Mutex::new(catalog),
            outcomes: watch::Sender::default(),
            clock,
            stop: CancellationToken::new(),
        }
    }

    /// Other rules, which begin with what these have found.
    pub(super) fn successor(&self, config: AdapterConfig) -> Self {
        let next = Self::new(config, self.settings.clone(), self.clock.clone());
        next.catalog().inherit(&self.catalog());
        next
    }

    /// Lists the series until `stop`.
    pub(super) fn start(mut self, stop: &CancellationToken) -> Arc<Self> {
        self.stop = stop.child_token();
        let set = Arc::new(self);

        for query in &set.series_queries {
            let listing = set.clone().keep_listed(query.clone());
            tokio::spawn(set.stop.clone().run_until_cancelled_owned(listing));
        }
        set
    }

    async fn keep_listed(self: Arc<Self>, query: String) {
        repeat(self.settings.relist_interval, &self.clock, || {
            self.list(&query)
        })
        .await;
    }

    /// Lists the series of a `seriesQuery`, and looks for mistakes in its rules. Returns whether the listing has succeeded.
    pub(super) async fn list(&self, query: &str) -> bool {
        let series = match self.series(query).await {
            Ok(series) => Arc::new(series),
            Err(error) => {
                self.catalog().set_failure(query, describe(&error));
                self.record(query, Err(error));
                return false;
            }
        };
        self.catalog().set_series(query, &series);
        self.record(query, Ok(()));

        let rules: Vec<_> = self
            .rules
            .iter()
            .filter(|rule| rule.series_query == query)
            .collect();
        let unselected = match rules.iter().find_map(|rule| rule.only_series.as_ref()) {
            Some(name) if series.is_empty() => self.series(name).await.ok(),
            _ => None,
        };
        self.catalog().set_unselected(query, unselected);

        for rule in rules {
            self.try_query(rule).await;
        }
        true
    }

    /// The recent series of a selector.
    pub(super) async fn series(&self, selector: &str) -> Result<SeriesLabels, QueryError> {
        self.series_within(selector, self.settings.max_age).await
    }

    pub(super) async fn series_within(
        &self,
        selector: &str,
        max_age: Duration,
    ) -> Result<SeriesLabels, QueryError> {
        let prometheus = self
            .settings
            .prometheus
            .clone()
            .with_time_limit(LISTING_TIME_LIMIT);
        let since = self.clock.now_ms() / 1000 - max_age.as_secs() as i64;
        prometheus.series_labels(selector, since).await
    }

    /// Sends the trial query of a rule, unless that has worked before. Only Prometheus knows its own dialect of PromQL.
    async fn try_query(&self, rule: &RuleOutline) {
        let Some(query) = &rule.trial_query else {
            return;
        };
        if self.outcomes.borrow().trials.get(query) == Some(&Ok(())) {
            return;
        }

        let outcome = self.settings.prometheus.evaluate(query).await.map(drop);
        self.outcomes.send_modify(|outcomes| {
            outcomes.trials.insert(query.clone(), outcome);
        });
    }

    pub(super) fn problems(&self) -> Vec<RuleProblem> {
        self.outcomes.borrow().problems(&self.rules)
    }

    pub(super) fn has_problem(&self, rule: &RuleOutline) -> bool {
        self.outcomes.borrow().problem(rule).is_some()
    }

    /// Logs only what has changed.
    fn record(&self, query: &str, outcome: Result<(), QueryError>) {
        self.outcomes.send_modify(|outcomes| {
            let before = outcomes.listings.get(query);
            match (&outcome, before) {
                (Err(error), _) if before != Some(&outcome) => {
                    tracing::warn!("adapter rules: the series {query} can't be listed: {error}");
                }
                (Ok(()), Some(Err(_))) => {
                    tracing::info!("adapter rules: the series {query} are listed again");
                }
                _ => {}
            }
            outcomes.listings.insert(query.to_owned(), outcome);
        });
    }

    pub(super) fn stop_listing(&self) {
        self.stop.cancel();
    }

    pub(super) fn has_tried_listing(&self) -> bool {
        self.outcomes.borrow().listings.len() == self.series_queries.len()
    }

    pub(super) async fn first_listing(&self) {
        let mut outcomes = self.outcomes.subscribe();
        // The sender lives as long as `self`.
        let _ = outcomes
            .wait_for(|all| all.listings.len() == self.series_queries.len())
            .await;
    }

    pub(super) fn catalog(&self) -> MutexGuard<'_, Catalog> {
        self.catalog.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn find(
        &self,
        request: &Request<'_>,
        kinds: &Kinds,
    ) -> Result<Option<RuleMatch>, RuleError> {
        let found = self.catalog().find(request, kinds);
        found.map_err(|UnlistedRule { title, why }| RuleError::Unlisted(format!("{title} {why}")))
    }

    pub(super) async fn send(&self, query: &RuleQuery<'_>) -> Result<RuleValues, RuleError> {
        let prometheus = &self.settings.prometheus;
        let at_ms = self.clock.now_ms();

        let result = tokio::select! {
            biased;
            result = self.in_turn(query.rule.title(), prometheus.evaluate(&query.text)) => result,
            () = self.clock.sleep(prometheus.time_limit()) => {
                Err(QueryError::TimedOut("earlier queries of this rule are slow".to_owned()))
            }
        };
        RuleValues::new(query, &result.map_err(|error| query.failed(&error))?, at_ms)
    }

    /// Sends a query of a rule when fewer than [`QUERIES_MAX`] of that rule are in progress.
    async fn in_turn<T>(
        &self,
        title: &str,
        query: impl Future<Output = Result<T, QueryError>>,
    ) -> Result<T, QueryError> {
        let limits = &self.limits[title];
        let full = |_| QueryError::Busy(format!("{REQUESTS_MAX} requests wait for this rule"));

        let _request = limits.requests.try_acquire().map_err(full)?;
        // It is never closed.
        let _query = limits.queries.acquire().await;
        query.await
    }
}
