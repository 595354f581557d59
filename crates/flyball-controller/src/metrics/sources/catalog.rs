//! The MetricSources of the cluster. Each has a task that runs until the source is changed or deleted.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::sync::{Arc, Mutex};

use flyball_api::field::aggregate;
use flyball_api::selector::{Labels, Selector};
use flyball_api::time::UnixMs;
use flyball_series::plan::plan_of_valid_metrics;
use flyball_series::source::request::Request;
use flyball_series::source::validation::{is_usable, metric_errors};
use flyball_series::source::{Metric, MetricSource, PLURAL, Status};
use tokio_util::sync::CancellationToken;

use super::findings::{Findings, Reading};
use super::pace::Pacer;
use super::trouble::Trouble;
use super::{Shared, Unavailable, lock, queries, rounds};
use crate::cache::watch::{Change, Sink, Watched};

/// The first rounds of the sources in a list are spread over this time.
const SPREAD_MS: i64 = 3000;

/// One source in one generation.
#[derive(Debug)]
pub(super) struct Entry {
    /// Without its status.
    pub(super) source: MetricSource,
    pub(super) selector: Selector,
    /// The metrics that are invalid in a source with valid ones, by their index.
    pub(super) invalid: BTreeMap<usize, Trouble>,
    pub(super) pacer: Pacer,
    pub(super) findings: Mutex<Findings>,
    /// Whether its queries are sent as they are.
    pub(super) is_unconfined: bool,
    /// By the index of a metric: another source that is used for some of its pods.
    pub(super) overlaps: Mutex<BTreeMap<usize, String>>,
    /// The status in the cluster.
    pub(super) written: Mutex<Status>,
    /// When to compare it with the findings again.
    pub(super) check_ms: Mutex<UnixMs>,
    /// The longest time since a response for which its values are used.
    age_max_ms: i64,
    /// When its first round is due.
    pub(super) started_ms: UnixMs,
    stop: CancellationToken,
}

impl Entry {
    fn start(
        shared: &Arc<Shared>,
        mut source: MetricSource,
        findings: Findings,
        delay_ms: i64,
    ) -> Arc<Self> {
        (source.metadata.managed_fields, source.metadata.annotations) = Default::default();
        let period_ms = i64::from(source.period_seconds()) * 1000;
        let started_ms = shared.clock.now_ms() + delay_ms;
        let may_be_unconfined = shared
            .settings
            .unconfined
            .contains(&source.metadata.namespace);

        let errors = metric_errors(&source)
            .into_iter()
            .filter(|_| is_usable(&source));
        let invalid = errors.map(|(index, errors)| (index, Trouble::Invalid(aggregate(&errors))));

        let entry = Arc::new(Self {
            invalid: invalid.collect(),
            started_ms,
            selector: source.selector(),
            pacer: Pacer::new(period_ms, started_ms),
            findings: Mutex::new(findings),
            is_unconfined: may_be_unconfined
                && source.spec.prometheus.is_some()
                && source.spec.confined != Some(true),
            overlaps: Mutex::default(),
            written: Mutex::new(std::mem::take(&mut source.status)),
            check_ms: Mutex::new(UnixMs::MIN),
            age_max_ms: period_ms + shared.settings.keep.as_millis() as i64,
            stop: shared.stop.child_token(),
            source,
        });

        let shared = shared.clone();
        let own = entry.clone();
        tokio::spawn(async move { own.stop.run_until_cancelled(own.run(&shared)).await });
        entry
    }

    async fn run(&self, shared: &Shared) {
        if let Some(pods) = &self.source.spec.pods
            && let Some(plan) = plan_of_valid_metrics(&self.source)
        {
            let plan = plan.with_series_max(shared.settings.series_max);
            shared.listed(&self.source.metadata.namespace).await;
            return Box::pin(rounds::run(shared, self, pods, &plan)).await;
        }

        let trouble = if is_usable(&self.source) {
            Box::pin(queries::run(shared, self)).await
        } else {
            Trouble::Invalid(aggregate(&self.source.validate()))
        };
        *lock(&self.findings) = Findings::Nothing(trouble);
        // Readers wait for rounds, so there are empty ones.
        loop {
            self.pacer.begin(shared.clock.now_ms(), 0);
            self.pacer.due(&shared.clock).await;
        }
    }

    /// Stops, and returns what the next generation of the source can still use: the samples and values of the metrics that it has, too.
    fn hand_over(&self, next: &MetricSource) -> Option<Findings> {
        self.stop.cancel();
        if let Findings::Queries(results) = &*lock(&self.findings) {
            return Some(queries::carry_over(results, &self.source.spec, &next.spec));
        }

        let old = self.source.spec.pods.as_ref()?;
        let new = next.spec.pods.as_ref()?;
        let origins = plan_of_valid_metrics(next)?.origins(&plan_of_valid_metrics(&self.source)?);
        let mut findings = Findings::Nothing(Trouble::Starting);
        std::mem::swap(&mut findings, &mut lock(&self.findings));
        let Findings::Pods(pods) = &mut findings else {
            return None;
        };
        pods.carry_over(&origins);
        ((&old.port, old.path()) == (&new.port, new.path())).then_some(findings)
    }

    /// Whether there have been enough rounds for each metric to have a value.
    pub(super) fn is_warm(&self, now_ms: UnixMs) -> bool {
        let metrics = self.source.spec.metrics.iter();
        let window = metrics
            .filter_map(|metric| self.source.window_seconds(metric))
            .max();
        let wait_ms = i64::from(window.unwrap_or_default()) * 1000;
        let rounds = 1 + u64::from(window.is_some());
        now_ms >= self.started_ms + wait_ms && self.pacer.is_past(rounds, now_ms)
    }

    /// The time of the oldest response whose values are still used.
    pub(super) const fn since_ms(&self, now_ms: UnixMs) -> UnixMs {
        now_ms - self.age_max_ms
    }

    pub(super) fn reading(&self, index: usize, now_ms: UnixMs) -> Reading<'_> {
        Reading::new(&self.source, index, self.since_ms(now_ms))
    }
}

/// A metric of a source that can serve a request.
pub(super) struct Offer {
    pub(super) entry: Arc<Entry>,
    index: usize,
    /// If set, only results from this time on count, instead of all that are kept.
    since_ms: Option<UnixMs>,
}

impl Offer {
    /// The same offer without results from before this time.
    pub(super) fn since(&self, since_ms: Option<UnixMs>) -> Self {
        Self {
            entry: self.entry.clone(),
            index: self.index,
            since_ms,
        }
    }

    pub(super) fn metric(&self) -> &Metric {
        &self.entry.source.spec.metrics[self.index]
    }

    /// Takes something from its findings.
    pub(super) fn read<T>(
        &self,
        now_ms: UnixMs,
        read: impl FnOnce(&Findings, Reading<'_>) -> Result<T, String>,
    ) -> Result<T, Unavailable> {
        if let Some(trouble) = self.entry.invalid.get(&self.index) {
            return Err(self.unavailable(trouble));
        }

        let since_ms = self.since_ms.unwrap_or_else(|| self.entry.since_ms(now_ms));
        let reading = Reading::new(&self.entry.source, self.index, since_ms);
        read(&lock(&self.entry.findings), reading).map_err(|why| self.unavailable(&why))
    }

    /// Whether it is a query that could have such a series if it worked.
    pub(super) fn may_have(&self, is_wanted: impl Fn(&Labels) -> bool) -> bool {
        match &*lock(&self.entry.findings) {
            Findings::Queries(results) => results[self.index].may_have(is_wanted),
            Findings::Nothing(_) | Findings::Pods(_) => self.metric().query.is_some(),
        }
    }

    pub(super) fn unavailable(&self, why: &dyn Display) -> Unavailable {
        Unavailable {
            name: self.entry.source.metadata.name.clone(),
            metric: self.metric().name.clone(),
            why: why.to_string(),
        }
    }
}

/// By namespace and name. **Bound:** one entry for each source.
#[derive(Debug, Default)]
pub(super) struct Catalog {
    namespaces: BTreeMap<String, BTreeMap<String, Arc<Entry>>>,
}

impl Catalog {
    pub(super) fn all(&self) -> impl Iterator<Item = &Arc<Entry>> {
        self.namespaces.values().flat_map(BTreeMap::values)
    }

    /// The offers for a request, in the order in which they are tried. If `pods` has any labels, a source must select one of these sets.
    pub(super) fn offers(&self, request: &Request<'_>, pods: &[Arc<Labels>]) -> Vec<Offer> {
        let entries = self
            .namespaces
            .get(request.namespace)
            .into_iter()
            .flat_map(BTreeMap::values);
        let entries = entries.filter(|entry| {
            pods.is_empty() || pods.iter().any(|labels| entry.selector.matches(labels))
        });
        let offer = |entry: &Arc<Entry>| {
            Some(Offer {
                index: request.position(&entry.source)?,
                entry: entry.clone(),
                since_ms: None,
            })
        };
        let mut offers: Vec<_> = entries.filter_map(offer).collect();
        offers.sort_by_key(|offer| request.rank(offer.metric()));
        offers
    }

    fn apply(&mut self, shared: &Arc<Shared>, source: MetricSource, delay_ms: i64) {
        let namespace = source.metadata.namespace.clone();
        let name = source.metadata.name.clone();
        let entries = self.namespaces.entry(namespace).or_default();
        let mut findings = None;
        if let Some(entry) = entries.get(&name) {
            let old = &entry.source.metadata;
            let new = &source.metadata;
            if (&old.uid, old.generation) == (&new.uid, new.generation) {
                *lock(&entry.written) = source.status;
                return;
            }
            findings = entry.hand_over(&source);
        }
        let findings = findings.unwrap_or(Findings::Nothing(Trouble::Starting));
        entries.insert(name, Entry::start(shared, source, findings, delay_ms));
    }

    fn delete(&mut self, namespace: &str, name: &str) {
        if let Some(entries) = self.namespaces.get_mut(namespace)
            && let Some(entry) = entries.remove(name)
        {
            entry.stop.cancel();
            if entries.is_empty() {
                self.namespaces.remove(namespace);
            }
        }
    }
}

impl Watched for MetricSource {
    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        serde_json::from_str(json)
    }
}

/// Receives the sources of one namespace, or of all if its name is empty.
pub(super) struct CatalogSink {
    shared: Arc<Shared>,
    list: String,
}

impl CatalogSink {
    pub(super) const fn new(shared: Arc<Shared>, list: String) -> Self {
        Self { shared, list }
    }
}

impl Sink<MetricSource> for CatalogSink {
    fn take(&mut self, change: Change<MetricSource>, _version: &str) {
        let mut catalog = lock(&self.shared.catalog);
        match change {
            Change::Replaced(sources) => {
                let key = |source: &MetricSource| {
                    (
                        source.metadata.namespace.clone(),
                        source.metadata.name.clone(),
                    )
                };
                let mut gone: BTreeSet<_> = catalog.all().map(|entry| key(&entry.source)).collect();
                gone.retain(|(namespace, _)| self.list.is_empty() || *namespace == self.list);

                let count = sources.len() as i64;
                for (source, number) in sources.into_iter().zip(0..) {
                    gone.remove(&key(&source));
                    catalog.apply(&self.shared, source, number * SPREAD_MS / count);
                }

                for (namespace, name) in gone {
                    catalog.delete(&namespace, &name);
                }
                self.shared.mark_listed(PLURAL, &self.list);
            }
            Change::Applied(source) => catalog.apply(&self.shared, source, 0),
            Change::Deleted(source) => {
                catalog.delete(&source.metadata.namespace, &source.metadata.name);
            }
            Change::Reached => {}
        }
    }
}
