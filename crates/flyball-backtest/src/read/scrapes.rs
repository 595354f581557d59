//! Reads the scrapes of one autoscaler for `flyball timeline` and `flyball explain --at`. If a query fails, there is no result,
//! unless the store only refuses a series that a timeline can do without.

mod assemble;
mod computed;
mod nodes;

use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

use flyball_client::prometheus::{Prometheus, Series};
use flyball_explain::report::past::PastQuestion;
use flyball_explain::report::past::scrape::Scrapes;
use flyball_explain::report::past::topic::Topic;

use super::copies::Samples;
use super::counts::read_together;
use super::inventory::Inventory;
use super::need::Need;
use super::query::{
    CONDITION, CURRENT, DESIRED, KEDA_ACTIVE, KEDA_PAUSED, MAX, MIN, Queries, STATUS, TARGET,
    TOLERANCE_DOWN, TOLERANCE_UP,
};
use super::range::{Grid, Ranges, unless_refused};
use super::samples::SampleReader;
use super::topics::{ROWS_MAX, TopicReader};
use crate::BacktestError;
use crate::subject::Subject;

const OF_HPA: [&str; 9] = [
    DESIRED,
    CURRENT,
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
        let inventory = Inventory::take(
            &client,
            labels,
            namespace,
            &[DESIRED],
            needed_time(question),
        )
        .await?;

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
        let mut reader = SampleReader::new(&self.client, self.inventory.replicas);
        let time = needed_time(question);

        let mut names = Vec::from(OF_HPA.map(str::to_owned));
        names.extend(
            OF_WORKLOAD
                .iter()
                .filter_map(|it| queries.workload_series(it)),
        );
        let samples = in_millis(read_together(&mut reader, &queries, &names, time.clone()).await?);
        let mut scrapes = assemble::scrapes(samples, subject, &queries);
        if scrapes.missing.contains(&STATUS) {
            let added = computed::add_values(&mut scrapes, self, subject, time.clone());
            unless_refused(added.await)?;
        }

        if let Some(owner) = flyball_api::keda::owner(&question.hpa.metadata) {
            let added = add_keda(&mut scrapes, &mut reader, &queries, owner, time).await;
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

fn in_millis(series: Vec<Series>) -> Samples {
    let point = |(at, value): (f64, f64)| ((at * 1000.0).round() as i64, value);
    let all = series.into_iter();
    all.map(|it| (it.labels, it.points.into_iter().map(point).collect()))
        .collect()
}

async fn add_keda(
    scrapes: &mut Scrapes,
    reader: &mut SampleReader<'_>,
    queries: &Queries<'_>,
    name: &str,
    time: Range<i64>,
) -> Result<(), BacktestError> {
    // KEDA reports these triggers as always active, but they can't scale up from zero.
    let can_activate = r#",metric!~"cpu|memory""#;

    for (series, more, flags) in [
        (KEDA_ACTIVE, can_activate, &mut scrapes.keda_active),
        (KEDA_PAUSED, "", &mut scrapes.keda_paused),
    ] {
        for selector in queries.of_scaled_object(series, name, more) {
            let series = reader.read(&selector, time.clone(), Need::Every).await?;
            for (at_ms, value) in in_millis(series).into_values().flatten() {
                *flags.entry(at_ms).or_default() |= value > 0.0;
            }
        }
    }
    Ok(())
}
