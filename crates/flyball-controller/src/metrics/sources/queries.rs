//! The loop of a source that queries Prometheus. Each query has at most one request in progress, and waits for no other query.

mod idle;

use flyball_api::time::UnixMs;
use flyball_client::prometheus::Prometheus;
use flyball_series::NoValue;
use flyball_series::confine::{ConfinedQuery, confine};
use flyball_series::source::{Metric, Spec};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;

use super::catalog::Entry;
use super::findings::Findings;
use super::findings::query::{QueryFindings, Row};
use super::trouble::Trouble;
use super::{Shared, lock};
use idle::IdleSeries;

/// For this time after a selector has matched, that is not checked again.
const MATCH_LASTS_MS: i64 = 300_000;

struct Query {
    /// That of its metric.
    index: usize,
    confined: ConfinedQuery,
    namespace_label: String,
    absent_as_zero: bool,
    nan_as_zero: bool,
    /// `None` unless the last query has worked.
    idle: Option<IdleSeries>,
    /// When to check again that a selector matches.
    check_ms: UnixMs,
}

/// Returns only if the source can never work, with the reason.
pub(super) async fn run(shared: &Shared, entry: &Entry) -> Trouble {
    let server = match server(shared, entry) {
        Ok(server) => server,
        Err(trouble) => return trouble,
    };
    let server = &server;
    let metrics = entry.source.spec.metrics.len();
    if let findings @ Findings::Nothing(_) = &mut *lock(&entry.findings) {
        *findings = Findings::Queries(vec![QueryFindings::default(); metrics]);
    }

    let record = |index: usize, result, sent_ms| {
        let now_ms = shared.clock.now_ms();
        if let Findings::Queries(results) = &mut *lock(&entry.findings) {
            results[index].add(entry.reading(index, now_ms), result, sent_ms, now_ms);
        }
    };
    let send = |mut query: Query, round| async move {
        let sent_ms = shared.clock.now_ms();
        let result = query.run(shared, server).await;
        record(query.index, result, sent_ms);
        entry.pacer.finish(round);
        query
    };

    let mut waiting = Vec::new();
    for index in (0..metrics).filter(|index| !entry.invalid.contains_key(index)) {
        match Query::new(shared, entry, index) {
            Ok(query) => waiting.push(query),
            Err(why) => record(index, Err(Trouble::Invalid(why)), entry.started_ms),
        }
    }

    let mut requests = FuturesUnordered::new();
    loop {
        tokio::select! {
            biased;
            Some(query) = requests.next() => waiting.push(query),
            () = entry.pacer.due(&shared.clock) => {
                let round = entry.pacer.begin(shared.clock.now_ms(), waiting.len());
                requests.extend(waiting.drain(..).map(|query| send(query, round)));
            }
        }
    }
}

/// The findings with which a source begins after an edit: the results of its unchanged metrics.
pub(super) fn carry_over(results: &[QueryFindings], old: &Spec, new: &Spec) -> Findings {
    let reads_the_same = old.prometheus == new.prometheus
        && old.namespace_label == new.namespace_label
        && old.confined == new.confined;
    if !reads_the_same {
        return Findings::Nothing(Trouble::Starting);
    }

    let kept = |metric: &Metric| {
        let index = old.metrics.iter().position(|old| old == metric);
        index.map_or_default(|index| results[index].clone())
    };
    Findings::Queries(new.metrics.iter().map(kept).collect())
}

fn server(shared: &Shared, entry: &Entry) -> Result<Prometheus, Trouble> {
    let settings = &shared.settings;
    let spec = &entry.source.spec;
    let name = spec.prometheus.clone().unwrap_or_default();
    let server = settings
        .servers
        .get(&name)
        .cloned()
        .ok_or(Trouble::UnknownServer(name))?;
    Ok(server
        .without_waits()
        .with_time_limit(settings.timeout)
        .with_size_limit(settings.bytes_max))
}

impl Query {
    /// The query of the metric at `index`, or why it may not be sent.
    fn new(shared: &Shared, entry: &Entry, index: usize) -> Result<Self, String> {
        let settings = &shared.settings;
        let spec = &entry.source.spec;
        let namespace = &entry.source.metadata.namespace;
        let label = spec
            .namespace_label
            .as_ref()
            .unwrap_or(&settings.namespace_label);
        let text = spec.metrics[index].query.clone().unwrap_or_default();

        let confined = if entry.is_unconfined {
            ConfinedQuery {
                text,
                ..ConfinedQuery::default()
            }
        } else if spec.confined == Some(false) {
            return Err(format!(
                "spec.confined: false needs {namespace} in the controller's flag --pod-metrics-unconfined"
            ));
        } else if *label != settings.namespace_label
            && !settings.other_namespace_labels.contains(label)
        {
            return Err(format!(
                "spec.namespaceLabel: {label} is not in the controller's flag --pod-metrics-other-namespace-labels"
            ));
        } else {
            confine(&text, label, namespace)
                .map_err(|why| format!("spec.metrics[{index}].query: {why}"))?
        };

        Ok(Self {
            index,
            confined,
            namespace_label: label.clone(),
            absent_as_zero: spec.metrics[index].absent_as_zero,
            nan_as_zero: spec.metrics[index].nan_as_zero,
            idle: None,
            check_ms: UnixMs::MIN,
        })
    }

    async fn run(&mut self, shared: &Shared, server: &Prometheus) -> Result<Vec<Row>, Trouble> {
        let idle = self.idle.take();
        let mut rows = self.measure(shared, server).await?;

        if self.absent_as_zero && !self.nan_as_zero {
            let idle = match idle {
                Some(known) => known,
                None => IdleSeries::look_back(server, &self.confined.text, &rows).await,
            };
            self.idle
                .insert(idle)
                .set_to_zero(&mut rows, shared.clock.now_ms());
        }
        Ok(rows)
    }

    /// The series may be in another namespace, as those of a broker or an ingress controller are. Then a result that needs no series,
    /// such as that of `or vector(0)`, was not measured.
    async fn measure(&mut self, shared: &Shared, server: &Prometheus) -> Result<Vec<Row>, Trouble> {
        let rows = ask(server, &self.confined.text).await?;
        if rows.len() > shared.settings.series_max {
            return Err(NoValue::TooManySeries(shared.settings.series_max).into());
        }
        let needs_no_series = if rows.is_empty() {
            self.absent_as_zero
        } else {
            self.confined.has_fallback
        };
        let now_ms = shared.clock.now_ms();
        if now_ms >= self.check_ms && (needs_no_series || !rows.is_empty()) {
            if needs_no_series && !self.has_matched(server).await? {
                return Err(Trouble::NothingInNamespace(self.namespace_label.clone()));
            }
            self.check_ms = now_ms + MATCH_LASTS_MS;
        }
        Ok(rows)
    }

    /// Whether a selector has matched within the last day, or there is none. Prometheus knows that, so a restart changes nothing.
    async fn has_matched(&self, server: &Prometheus) -> Result<bool, Trouble> {
        let selectors = &self.confined.selectors;
        // The first form is enough for a series that exists now, and reads far fewer samples.
        for (before, after) in [("count(", ")"), ("count(last_over_time(", "[1d]))")] {
            let counts: Vec<_> = selectors
                .iter()
                .map(|selector| format!("{before}{selector}{after}"))
                .collect();
            if counts.is_empty() || !ask(server, &counts.join(" or ")).await?.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

async fn ask(server: &Prometheus, query: &str) -> Result<Vec<Row>, Trouble> {
    let result = server.instant(query, None).await;
    let result = result.map_err(|error| Trouble::Query(error.to_string()))?;
    let series = result.into_iter().map(|series| match series.points[..] {
        [(_, value)] => Ok((series.labels, value)),
        _ => Err(Trouble::Query(
            "the result must have one number for each series; use a function such as rate()"
                .to_owned(),
        )),
    });
    series.collect()
}
