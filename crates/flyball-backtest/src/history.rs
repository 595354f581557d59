//! Reads all that is known about the past of one workload, from Prometheus and from the cluster.

use std::sync::Arc;

use flyball_advice::case::record::Record;
use flyball_client::prometheus::{Prometheus, QueryError};
use flyball_cluster::client::Cluster;
use flyball_explain::input::unread::unread_resource;
use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_manifest::scaled_workload::container::WorkloadContainer;

use crate::metric::{Metric, MetricType};
use crate::past::Past;
use crate::queue::jobs::Jobs;
use crate::queue::{Queue, QueueMetrics};
use crate::read::inventory::Inventory;
use crate::read::query::{CpuRate, Queries};
use crate::read::range::{Grid, Ranges};
use crate::read::sizing::SizingRecord;
use crate::read::{Reader, Unread};
use crate::record::with_past;
use crate::subject::{self, Subject};
use crate::{BacktestError, Options, cluster};

/// The times at which a run is compared with an interrupted one.
const FINGERPRINT_STEPS: usize = 8;

/// Where the past comes from.
#[derive(Debug)]
pub(crate) struct HistoryReader {
    pub client: Prometheus,
    pub cluster: Option<Cluster>,
    pub inventory: Inventory,
    pub grid: Grid,
    pub options: Arc<Options>,
}

/// All that was read about a subject.
#[derive(Debug)]
pub(crate) struct Recorded {
    pub subject: Arc<Subject>,
    pub cpu_rate: CpuRate,
    pub past: Past,
    /// The jobs of its queue if that has a counter. The error says why there can be no advice.
    pub jobs: Result<Option<Jobs>, String>,
    pub workload: ScaledWorkload,
    pub proposed_workload: Option<ScaledWorkload>,
    pub record: Record,
    /// The error of a query for that record.
    pub failed_query: Option<String>,
}

/// What Prometheus has for the time that ends at `until`, and the steps of that time.
pub(crate) async fn inventory(
    client: &Prometheus,
    subjects: &[Subject],
    options: &Options,
    until: i64,
) -> Result<(Inventory, Grid), BacktestError> {
    let length = options.length.as_secs() as i64;
    let namespace = subjects.first().map_or("default", Subject::namespace);
    let inventory =
        Inventory::take(client, &options.labels, namespace, until - length..until).await?;

    // Query frontends keep results for times that are multiples of the step.
    let step = inventory.step;
    let count = (length / step).max(1);
    Ok((
        inventory,
        Grid {
            start: (until / step - count) * step,
            step,
            count: count as usize,
        },
    ))
}

/// A few recorded values of the first subject; `None` if they can't be read. They leave out the end, where late samples can still arrive.
pub(crate) async fn fingerprint(
    client: &Prometheus,
    inventory: &Inventory,
    grid: Grid,
    subjects: &[Subject],
) -> Result<Option<String>, QueryError> {
    let Some(subject) = subjects.first() else {
        return Ok(None);
    };
    let few = Grid {
        step: grid.step * grid.count.div_ceil(FINGERPRINT_STEPS) as i64,
        count: FINGERPRINT_STEPS.min(grid.count),
        ..grid
    };

    match Ranges::new(client, inventory.replicas, few)
        .together(&Queries::new(subject, &inventory.place).fingerprints())
        .await
    {
        Ok(values) => Ok(Some(format!("{values:?}"))),
        Err(error) if ends_the_run(&error) => Err(error),
        Err(_) => Ok(None),
    }
}

/// Whether an error would also hit the queries of all other subjects.
pub(crate) const fn ends_the_run(error: &QueryError) -> bool {
    matches!(
        error,
        QueryError::Unreachable(_) | QueryError::Denied(_) | QueryError::Busy(_)
    )
}

impl HistoryReader {
    pub(crate) async fn read(
        &self,
        subject: &Arc<Subject>,
        cpu_rate: CpuRate,
    ) -> Result<Recorded, Unread> {
        if let Some(why) = &subject.obstacle {
            return Err(Unread::Missing(why.clone()));
        }
        let metrics = |one: &Subject| Metric::all(&one.hpa).map_err(Unread::Missing);
        let present = metrics(subject)?;
        let more = subject.proposal.as_deref().map(metrics).transpose()?;
        let mut reader = Reader {
            ranges: Ranges::new(&self.client, self.inventory.replicas, self.grid),
            queries: Queries::new(subject, &self.inventory.place),
            inventory: &self.inventory,
            cpu_rate,
        };
        let template = subject.admitted_pod();
        let mut more = more.unwrap_or_default();

        let queue = Queue::of(subject, &self.options);
        let mut finished = None;
        if let Ok(Some(queue)) = &queue {
            finished = Some(
                reader
                    .finished_jobs(&queue.counter, subject, queue.scopes)
                    .await?,
            );

            // The queue of a proposal is simulated, so its metrics need no record.
            if let Some(Ok(proposed)) = subject.proposal.as_deref().map(QueueMetrics::of) {
                more.retain(|metric| !proposed.has(metric));
            }
        }

        let mut record = reader.read(&present, &more, &template).await?;
        let mut live = Vec::new();
        if let Some(cluster) = &self.cluster {
            live = cluster::pods(cluster, subject)
                .await
                .unwrap_or_else(|_| vec![unread_resource("pods")]);
            live.extend(cluster::config_maps(cluster, subject).await);
        }
        if record.startups.is_empty() {
            record.startups =
                subject::startups(live.iter().filter(|object| object["kind"] == "Pod"));
        }
        if record.startups.is_empty() {
            record.startups.clone_from(&subject.startups);
        }

        let (past, jobs) = if let (Ok(Some(queue)), Some((finished, scope))) = (&queue, finished) {
            let wakes = subject.waking_operator().is_some();
            let (past, finished) = Past::of_queue(record, &template, finished, wakes);
            let jobs = Jobs::of(queue, &past, &finished, scope);
            (past, jobs.map(Some))
        } else {
            (Past::of(record, &template), queue.map(|_| None))
        };

        let (workload, proposed_workload) =
            subject.scaled_workloads(&live, self.options.source, &past.pod);
        let container = workload.main().map(WorkloadContainer::name);
        let SizingRecord {
            mut record,
            failed_query,
        } = match container.filter(|_| self.options.load_factor.is_none()) {
            Some(container) => {
                reader
                    .sizing(container, past.pod.containers().count() > 1)
                    .await?
            }
            None => SizingRecord::default(),
        };

        // The load of a container's metric is only that of this container.
        if present
            .iter()
            .any(|metric| metric.source == MetricType::Cpu && !metric.container.is_empty())
        {
            record.main_share = Some(1.0);
        }
        Ok(Recorded {
            subject: subject.clone(),
            cpu_rate,
            record: with_past(
                record,
                &past,
                &subject.hpa,
                container.unwrap_or_default(),
                cpu_rate,
            ),
            past,
            jobs,
            workload,
            proposed_workload,
            failed_query,
        })
    }
}
