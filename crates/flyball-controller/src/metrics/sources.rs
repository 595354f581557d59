//! The values of MetricSources: scraped from pods, or queried from Prometheus.
//!
//! This runs on every replica and needs no Lease, so a new leader has values at once. Only `status` writes.
//!
//! ```text
//! catalog (the sources) ─► rounds ─► http, to the pods of `targets`  ─► findings ─► reads, status, log
//!                       └► queries ─► confine, to Prometheus         ─┘
//! ```
//!
//! **Bound:** one scrape in progress for each pod and source. The sums of one window or two minutes are kept.
//!
//! `pace` says when to scrape, `targets` which addresses are allowed, `findings` when a value is missing, and `choice` which source has it.
//! `by_rule` asks the rules of prometheus-adapter if none has.
//! `run/tests/pod_metrics.rs` tests them together. `flyball_apiserver::adapter` serves the values as `custom.metrics.k8s.io`.

mod by_rule;
mod catalog;
mod choice;
mod findings;
mod http;
mod log;
mod overlap;
mod pace;
mod pod_loads;
mod queries;
mod rounds;
mod status;
mod targets;
mod trouble;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use flyball_api::selector::Selector;
use flyball_api::time::UnixMs;
use flyball_client::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_client::path;
use flyball_client::prometheus::Prometheus;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_core::pod::Sample;
use flyball_core::time::{Instant, Span};
use flyball_hpa::metrics_list::Samples;
use flyball_manifest::adapter::AdapterConfig;
use flyball_series::source::request::{Request, Subject};
use flyball_series::source::{GROUP, PLURAL, VERSION};
use prometheus::IntGauge;
use thiserror::Error;
use tokio::sync::{Semaphore, watch};
use tokio_util::sync::CancellationToken;

use crate::cache::feed::Feed;
use crate::cache::pod_index::{PodIndex, PodWithTarget, SharedPodIndex};
use crate::cache::pod_watch::{PodWatcher, WatchedPods};
use crate::cache::watch::Source;
use crate::metrics::rules::values::RuleValues;
use crate::metrics::rules::{RuleError, RuleSettings, Rules};
use crate::schedule::lanes;
use catalog::{Catalog, CatalogSink, Entry, Offer};

pub(crate) use pod_loads::{Freshness, LoadValues};
use trouble::Trouble;

/// For this time after the start, a read waits for the first lists. Later it does not, because the definition may not be installed.
const FIRST_LISTS_MS: i64 = 5000;
/// **Bound:** the time after the start for which a replica is not ready because a window is not covered yet.
const WARM_UP_MS: i64 = 60_000;

/// What the operator of the controller allows.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The namespaces to read; none means all.
    pub namespaces: BTreeSet<String>,
    /// The limit of each client of the API server.
    pub rate: Rate,
    /// The time limit of a scrape or a query.
    pub timeout: Duration,
    /// How long a value is still used after the next one was due.
    pub keep: Duration,
    /// The limit of a response.
    pub bytes_max: usize,
    /// The limit of series that one metric selects in a pod, or that a query returns.
    pub series_max: usize,
    /// The limit of open connections to pods. It must be below the process' limit of open files.
    pub connections_max: usize,
    /// Whether pods in the network of their node, and loopback addresses, are scraped.
    pub host_network: bool,
    /// The Prometheus servers, by the names that sources use.
    pub servers: BTreeMap<String, Prometheus>,
    /// The label that has the namespace of a series.
    pub namespace_label: String,
    /// The labels that a source may name instead.
    pub other_namespace_labels: BTreeSet<String>,
    /// The namespaces whose queries may read all series.
    pub unconfined: BTreeSet<String>,
    /// Whether this replica writes the status of sources without being a leader. A shadow that serves their values does.
    pub writes_statuses: bool,
    /// Replaces the network, which does not work in virtual time.
    #[cfg(test)]
    pub(crate) scripted: Option<Arc<dyn ScriptedPods>>,
}

#[cfg(test)]
pub(crate) trait ScriptedPods: std::fmt::Debug + Send + Sync {
    /// The whole HTTP response of a pod.
    fn respond(&self, address: std::net::SocketAddr) -> futures::future::BoxFuture<'_, String>;
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            namespaces: BTreeSet::new(),
            rate: Rate {
                per_second: 20.0,
                burst: 30,
            },
            timeout: Duration::from_secs(10),
            keep: Duration::from_secs(30),
            bytes_max: 4 << 20,
            series_max: flyball_series::SERIES_MAX,
            connections_max: 512,
            host_network: false,
            servers: BTreeMap::new(),
            namespace_label: "namespace".to_owned(),
            other_namespace_labels: BTreeSet::new(),
            unconfined: BTreeSet::new(),
            writes_statuses: false,
            #[cfg(test)]
            scripted: None,
        }
    }
}

/// The value of a metric.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Value {
    /// The name of the pod; empty for a total.
    pub pod: Arc<str>,
    /// Thousandths.
    pub milli: i64,
    /// When it was requested.
    pub at_ms: UnixMs,
    /// The window of a rate or quantile; otherwise 0.
    pub window_seconds: u32,
}

/// Whether a total may contain values from before a scrape or a query that has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeptValues {
    /// For an `AverageValue` target, where the same total gives the same replica count again.
    Used,
    /// For a `Value` target, or an unknown one. Each sync would multiply the replica count by the same ratio.
    Refused,
}

/// A source serves the metric, but has no value.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("MetricSource {name} has no value for {metric}: {why}")]
pub struct Unavailable {
    name: String,
    metric: String,
    why: String,
}

/// All sources with their values. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Sources {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    settings: Settings,
    clock: Clock,
    client: ApiClient,
    started_ms: UnixMs,
    catalog: Mutex<Catalog>,
    pods: WatchedPods,
    /// Those of prometheus-adapter, if the operator has given any.
    rules: OnceLock<Rules>,
    /// The resource and namespace of each list that has not been read yet. An empty namespace means all.
    unlisted: watch::Sender<BTreeSet<(&'static str, String)>>,
    connections: Arc<Semaphore>,
    has_been_ready: AtomicBool,
    not_ready: IntGauge,
    stop: CancellationToken,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Whether a list has the objects of a namespace.
fn covers(list: &str, namespace: &str) -> bool {
    list.is_empty() || list == namespace
}

impl Shared {
    fn pods(&self) -> MutexGuard<'_, PodIndex> {
        self.pods.index.lock()
    }

    /// Waits until the sources and pods of a namespace are known.
    async fn listed(&self, namespace: &str) {
        let mut unlisted = self.unlisted.subscribe();
        let is_other = |(_, list): &(_, String)| !covers(list, namespace);
        // The sender lives as long as `self`.
        let _ = unlisted.wait_for(|lists| lists.iter().all(is_other)).await;
    }

    fn mark_listed(&self, resource: &'static str, namespace: &str) {
        let list = (resource, namespace.to_owned());
        self.unlisted.send_if_modified(|lists| lists.remove(&list));
    }

    async fn mark_pods_when_listed(self: Arc<Self>, feed: Feed, namespace: String) {
        if self.stop.run_until_cancelled(feed.listed()).await.is_some() {
            self.mark_listed("pods", &namespace);
        }
    }

    /// The result of a request, unless it takes too long.
    async fn in_time<T>(
        &self,
        request: impl Future<Output = Result<T, Trouble>>,
    ) -> Result<T, Trouble> {
        tokio::select! {
            biased;
            result = request => result,
            () = self.clock.sleep(self.settings.timeout) => Err(Trouble::Timeout(self.settings.timeout)),
        }
    }
}

impl Sources {
    /// Watches sources and pods, and scrapes and queries until `stop`. Fails only if a metric cannot be registered.
    pub fn start(
        settings: Settings,
        transport: Transport,
        clock: Clock,
        stop: CancellationToken,
    ) -> prometheus::Result<Self> {
        // The controller registers metrics with the same names later, if this replica becomes the leader.
        let metrics = ClientMetrics::register(&prometheus::Registry::new())?;
        let mut lists = settings.namespaces.clone();
        // An empty name stands for all namespaces.
        lists.extend(lists.is_empty().then(String::new));
        let unlisted = lists
            .iter()
            .flat_map(|list| [PLURAL, "pods"].map(|resource| (resource, list.clone())));

        let watcher = PodWatcher {
            index: SharedPodIndex::default(),
            transport: transport.clone(),
            rate: settings.rate,
            metrics: metrics.clone(),
            clock: clock.clone(),
            stop: stop.clone(),
        };
        let follow = |list: &String| watcher.follow::<PodWithTarget>(list);
        let feeds: Vec<_> = lists.iter().map(follow).collect();

        let shared = Arc::new(Shared {
            client: ApiClient::new(transport, clock.clone(), settings.rate, metrics),
            started_ms: clock.now_ms(),
            catalog: Mutex::default(),
            pods: WatchedPods {
                index: watcher.index,
                feeds: feeds.clone(),
            },
            rules: OnceLock::new(),
            unlisted: watch::Sender::new(unlisted.collect()),
            connections: Arc::new(Semaphore::new(settings.connections_max)),
            has_been_ready: AtomicBool::new(false),
            not_ready: not_ready_gauge()?,
            settings,
            clock,
            stop,
        });

        for (list, feed) in lists.into_iter().zip(feeds) {
            let client = shared.client.with_rate(shared.settings.rate);
            let path = path::collection(GROUP, VERSION, &list, PLURAL);
            let source = Source::new(client, shared.clock.clone(), path, PLURAL);
            let catalog = CatalogSink::new(shared.clone(), list.clone());

            tokio::spawn(source.run(catalog, shared.stop.clone()));
            tokio::spawn(shared.clone().mark_pods_when_listed(feed, list));
        }

        let sources = Self {
            shared: shared.clone(),
        };
        let stop = shared.stop.clone();
        if shared.settings.writes_statuses {
            let client = shared.client.with_rate(shared.settings.rate);
            tokio::spawn(sources.clone().write_statuses(client, stop.clone()));
        }
        tokio::spawn(stop.run_until_cancelled_owned(log::log_all(shared)));
        Ok(sources)
    }

    /// Whether the sources and pods are listed, and the first windows are over, so that rates have values. Once true, it stays true.
    /// Sources with a period of more than 15 s are not waited for, and nothing for more than a minute if any namespace is listed.
    /// The first listing of the series of an adapter's rules must have ended, too.
    pub fn is_ready(&self) -> bool {
        let shared = &self.shared;
        let now_ms = shared.clock.now_ms();
        let is_warm =
            |entry: &Arc<Entry>| entry.source.period_seconds() > 15 || entry.is_warm(now_ms);
        if !shared.has_been_ready.load(Ordering::Relaxed) {
            let is_listed = shared.unlisted.borrow().is_empty();
            let is_ready = if now_ms < shared.started_ms + WARM_UP_MS {
                is_listed && lock(&shared.catalog).all().all(is_warm)
            } else {
                // A namespace that was deleted can never be listed, because its Role is gone.
                is_listed
                    || shared
                        .settings
                        .namespaces
                        .iter()
                        .any(|one| self.is_listed(one))
            };
            let has_tried_rules = shared.rules.get().is_none_or(Rules::has_tried_listing);
            shared
                .has_been_ready
                .fetch_or(is_ready && has_tried_rules, Ordering::Relaxed);
        }
        shared.has_been_ready.load(Ordering::Relaxed)
    }

    /// The names of all metrics.
    pub fn names(&self) -> BTreeSet<String> {
        let catalog = lock(&self.shared.catalog);
        let metrics = catalog.all().flat_map(|entry| &entry.source.spec.metrics);
        metrics.map(|metric| metric.name.clone()).collect()
    }

    /// The value of each of `pods` that has one; `None` if no source serves the metric for them. `series` selects among the results of
    /// a query. Like all reads, it can wait a quarter of a second for fresh values.
    pub async fn pods(
        &self,
        namespace: &str,
        metric: &str,
        pods: &Selector,
        series: &Selector,
    ) -> Option<Result<Vec<Value>, Unavailable>> {
        self.first_lists(namespace).await;
        let request = Request {
            namespace,
            subject: Subject::Pods,
            metric,
            series: series.clone(),
        };
        let label_sets = self.shared.pods().label_sets(namespace, pods);
        let offers = lock(&self.shared.catalog).offers(&request, &label_sets);
        self.freshen(&offers).await;

        let targets = self.shared.pods().targets(namespace, pods);
        choice::of_pods(&offers, &request, pods, targets, self.shared.clock.now_ms())
    }

    /// [`Self::pods`] in the form that a decision needs.
    pub(crate) async fn samples(
        &self,
        namespace: &str,
        metric: &str,
        pods: &Selector,
        series: &Selector,
    ) -> Option<Result<Samples, Unavailable>> {
        let sample = |value: Value| {
            let sample = Sample {
                timestamp: Instant(value.at_ms),
                window: Span::seconds(value.window_seconds.into()),
                value: value.milli,
            };
            (value.pod, sample)
        };
        let values = self.pods(namespace, metric, pods, series).await?;
        Some(values.map(|values| values.into_iter().map(sample).collect()))
    }

    /// Keeps the status of each source up to date until `stop`. A leader runs it with a transport of its own term.
    pub(crate) async fn write_statuses(self, client: ApiClient, stop: CancellationToken) {
        stop.run_until_cancelled(status::write_all(&self.shared, client))
            .await;
    }

    async fn first_lists(&self, namespace: &str) {
        self.soon_after_start(self.shared.listed(namespace)).await;
    }

    /// Waits for a first list, but only until [`FIRST_LISTS_MS`] after the start.
    async fn soon_after_start(&self, listed: impl Future<Output = ()>) {
        let until_ms = self.shared.started_ms + FIRST_LISTS_MS;
        if self.shared.clock.now_ms() < until_ms {
            let wait = async {
                tokio::select! {
                    biased;
                    () = listed => {}
                    () = self.shared.clock.sleep_until(until_ms) => {}
                }
            };
            lanes::without_seat(wait).await;
        }
    }

    /// Starts rounds whose values are not fresh, and waits a moment for those in progress.
    async fn freshen(&self, offers: &[Offer]) {
        let clock = &self.shared.clock;
        let waits = offers
            .iter()
            .filter_map(|offer| offer.entry.pacer.ask(clock));
        let waits: Vec<_> = waits.collect();
        if !waits.is_empty() {
            lanes::without_seat(futures::future::join_all(waits)).await;
        }
    }

    /// The value of an `Object` or `External` metric; `None` if no source serves it.
    pub async fn total(
        &self,
        request: &Request<'_>,
        kept: KeptValues,
    ) -> Option<Result<Value, Unavailable>> {
        self.first_lists(request.namespace).await;
        let offers = lock(&self.shared.catalog).offers(request, &[]);
        let offers = choice::for_total(&offers, request);
        self.freshen(offers).await;
        choice::total(offers, request, kept, self.shared.clock.now_ms())
    }

    /// Begins to serve the rules of prometheus-adapter. Only the first call has an effect.
    pub fn start_rules(&self, config: AdapterConfig, settings: RuleSettings) -> &Rules {
        let shared = &self.shared;
        let settings = settings.with_limits(&shared.settings);

        shared.rules.get_or_init(|| {
            let client = shared.client.clone();
            Rules::start(
                config,
                settings,
                client,
                shared.clock.clone(),
                shared.stop.clone(),
            )
        })
    }

    /// The rules that are served.
    pub fn rules(&self) -> Option<&Rules> {
        self.shared.rules.get()
    }

    /// The values of a metric from those rules; `None` if no rule has it. `pods` selects the pods of a `Pods` metric.
    pub async fn by_rule(
        &self,
        request: &Request<'_>,
        pods: &Selector,
    ) -> Result<Option<RuleValues>, RuleError> {
        by_rule::read(self, request, pods).await
    }

    /// Like [`Self::by_rule`], for a read of Flyball's own controller.
    pub(crate) async fn by_rule_unless_preview(
        &self,
        request: &Request<'_>,
        pods: &Selector,
    ) -> Result<Option<RuleValues>, RuleError> {
        if self.rules().is_some_and(Rules::is_preview) {
            return Ok(None);
        }
        self.by_rule(request, pods).await
    }

    /// Why neither a source nor a rule has the metric of a request.
    pub fn why_missing(&self, request: &Request<'_>) -> String {
        by_rule::why_missing(self, request)
    }

    /// False while the first list of a namespace's sources or pods is still missing.
    pub fn is_listed(&self, namespace: &str) -> bool {
        let unlisted = self.shared.unlisted.borrow();
        !unlisted.iter().any(|(_, list)| covers(list, namespace))
    }

    /// Their pods, for a controller with the same namespaces that stops no later than they do.
    pub(crate) fn watched_pods(&self) -> WatchedPods {
        self.shared.pods.clone()
    }

    /// Their [`not_ready_gauge`].
    pub fn not_ready(&self) -> IntGauge {
        self.shared.not_ready.clone()
    }
}

/// A new gauge for the sources in which a metric has no value.
pub fn not_ready_gauge() -> prometheus::Result<IntGauge> {
    IntGauge::new(
        "flyball_metric_sources_not_ready",
        "[ALPHA] Number of MetricSources in which a metric has no value, except those without running pods.",
    )
}

#[cfg(test)]
mod tests;
