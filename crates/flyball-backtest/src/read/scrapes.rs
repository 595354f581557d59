//! Reads the scrapes of one autoscaler for `flyball timeline` and `flyball explain --at`. If a query fails, there is no result,
//! unless the store only refuses a series that a timeline can do without.

mod assemble;
mod computed;
mod nodes;

use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

use flyball_client::prometheus::{Prometheus, QueryError};
use flyball_explain::report::past::PastQuestion;
use flyball_explain::report::past::scrape::Scrapes;
use flyball_explain::report::past::topic::Topic;

use super::inventory::Inventory;
use super::query::{
    CONDITION, CURRENT, DESIRED, KEDA_ACTIVE, KEDA_PAUSED, MAX, MIN, Queries, STATUS, TARGET,
    TOLERANCE_DOWN, TOLERANCE_UP,
};
use super::range::{Grid, Ranges, unless_refused};
use super::samples::{SampleReader, Samples, label};
use super::topics::{ROWS_MAX, TopicReader};
use crate::BacktestError;
use crate::subject::Subject;

const OF_HPA: [&str; 9] = [
    CURRENT,
    DESIRED,
    MIN,
    MAX,
    TOLERANCE_UP,
    TOLERANCE_DOWN,
    CONDITION,
    TARGET,
    STATUS,
];
const OF_WORKLOAD: [&str; 4] = [
    "spec_replicas",
    "status_replicas",
    "status_replicas_ready",
    "status_replicas_available",
];

/// Reads the past of a cluster's autoscalers.
#[derive(Debug)]
pub struct ScrapeReader {
    client: Prometheus,
    pub(super) inventory: Inventory,
    /// Whether it leaves out what is no symptom.
    pub is_for_overview: bool,
}

impl ScrapeReader {
    /// The most steps that [`Self::read`] counts.
    pub const STEPS: usize = 1 + ROWS_MAX;

    /// Fails unless Prometheus has the autoscalers of one cluster in the question's time. `labels` are those that only its series have.
    pub async fn open(
        client: Prometheus,
        labels: &[(String, String)],
        question: &PastQuestion,
    ) -> Result<Self, BacktestError> {
        let namespace = &question.hpa.metadata.namespace;
        let inventory = Inventory::take(&client, labels, namespace, needed_time(question)).await?;

        Ok(Self {
            client,
            inventory,
            is_for_overview: false,
        })
    }

    /// Returns what Prometheus has about a question. `done` counts the steps.
    pub async fn read(
        &self,
        subject: &Subject,
        question: &PastQuestion,
        done: &AtomicUsize,
    ) -> Result<Scrapes, BacktestError> {
        let queries = Queries::new(subject, &self.inventory.place);
        let mut reader =
            SampleReader::new(&self.client, self.inventory.replicas, needed_time(question));

        let samples = of_hpa_and_workload(&mut reader, &queries).await?;
        let mut scrapes = assemble::scrapes(samples, subject, &queries);
        if scrapes.missing.contains(&STATUS) {
            let added = computed::add_values(&mut scrapes, self, subject, needed_time(question));
            unless_refused(added.await)?;
        }

        if let Some(owner) = flyball_api::keda::owner(&question.hpa.metadata) {
            let added = add_keda(&mut scrapes, &mut reader, &queries, owner).await;
            if unless_refused(added)?.is_none() {
                scrapes.keda_active.clear();
                scrapes.refused.push(Topic::InactiveTrigger);
            }
        }
        done.fetch_add(1, Ordering::Relaxed);

        let topics = TopicReader {
            source: self,
            queries: &queries,
            question,
        };
        topics.read(&mut scrapes, done).await?;
        Ok(scrapes)
    }

    pub(super) const fn ranges(&self, grid: Grid) -> Ranges<'_> {
        Ranges::new(&self.client, self.inventory.replicas, grid)
    }
}

/// In Unix seconds.
const fn needed_time(question: &PastQuestion) -> Range<i64> {
    question.first_needed_ms() / 1000..question.until_ms / 1000
}

/// Reads all series in one request, so that they come from one replica of Prometheus.
///
/// Managed stores may refuse its pattern for the name, and a label of the scrape can hide series from it. Then each gets a request.
async fn of_hpa_and_workload(
    reader: &mut SampleReader<'_>,
    queries: &Queries<'_>,
) -> Result<Samples, BacktestError> {
    let mut names = Vec::from(OF_HPA.map(str::to_owned));
    names.extend(
        OF_WORKLOAD
            .iter()
            .filter_map(|field| queries.workload_series(field)),
    );

    match reader.read(&queries.of_hpa_and_workload(&names)).await {
        Ok(samples) if samples.keys().any(|one| label(one, "__name__") == DESIRED) => {
            return Ok(samples);
        }
        Ok(_)
        | Err(BacktestError::Query(
            QueryError::Invalid(_) | QueryError::Failed(_) | QueryError::TooLarge(_),
        )) => {}
        Err(error) => return Err(error),
    }

    let mut selectors = Vec::from(OF_HPA.map(|series| match series {
        CONDITION => queries.of_hpa(series, ",status=\"true\""),
        _ => queries.of_hpa(series, ""),
    }));
    selectors.extend(
        OF_WORKLOAD
            .iter()
            .filter_map(|field| queries.of_workload(field)),
    );

    let mut samples = Samples::new();
    for selector in selectors {
        let read = reader.read(&selector).await;

        // The notes name the other series that have no samples.
        if [CURRENT, DESIRED].iter().any(|it| selector.starts_with(it)) {
            samples.extend(read?);
        } else {
            samples.extend(unless_refused(read)?.unwrap_or_default());
        }
    }
    Ok(samples)
}

async fn add_keda(
    scrapes: &mut Scrapes,
    reader: &mut SampleReader<'_>,
    queries: &Queries<'_>,
    name: &str,
) -> Result<(), BacktestError> {
    // KEDA reports these triggers as always active, but they can't scale up from zero.
    let can_activate = r#",metric!~"cpu|memory""#;

    for (series, more, flags) in [
        (KEDA_ACTIVE, can_activate, &mut scrapes.keda_active),
        (KEDA_PAUSED, "", &mut scrapes.keda_paused),
    ] {
        for selector in queries.of_scaled_object(series, name, more) {
            for (at_ms, value) in reader.read(&selector).await?.into_values().flatten() {
                *flags.entry(at_ms).or_default() |= value > 0.0;
            }
        }
    }
    Ok(())
}
