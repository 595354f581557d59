//! Reads all that is known about the past of one workload, from Prometheus and from the cluster.

use std::borrow::Cow;
use std::sync::Arc;

use flyball_advice::case::record::Record;
use flyball_client::prometheus::{Prometheus, QueryError};
use flyball_cluster::client::Cluster;
use flyball_explain::input::unread::unread_resource;
use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_manifest::scaled_workload::container::WorkloadContainer;

use crate::metric::{Metric, MetricType};
use crate::past::Past;
use crate::past_change::has_change;
use crate::queue::jobs::Jobs;
use crate::queue::{Queue, QueueMetrics};
use crate::read::inventory::Inventory;
use crate::read::jobs::Scope;
use crate::read::query::{CpuRate, DEPLOYMENT_WANTED, DESIRED, STATEFUL_SET_WANTED};
use crate::read::range::{Column, Grid};
use crate::read::{self, Reader, Unread};
use crate::record::with_past;
use crate::subject::{self, Subject};
use crate::{BacktestError, Options, cluster};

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
    pub workload: ScaledWorkload,
    pub proposed_workload: Option<ScaledWorkload>,
    /// The error of the first query that has failed, if the replay can do without it.
    pub failed_query: Option<String>,
    samples: Samples,
    latest: RecordedPast,
    /// The part of the rules' record that doesn't depend on the replay.
    sizes: Record,
}

/// The past of a subject with one [`CpuRate`].
#[derive(Clone, Debug)]
pub(crate) struct RecordedPast {
    pub past: Past,
    /// The jobs of its queue if that has a counter. The error says why there can be no advice.
    pub jobs: Result<Option<Jobs>, String>,
    pub record: Record,
}

/// What a past is made of.
#[derive(Debug)]
struct Samples {
    record: read::Record,
    /// The jobs that its queue has finished in each step, and whose they are.
    finished: Option<(Column, Scope)>,
}

impl Samples {
    /// Its record for the rules is still empty.
    fn past(&self, subject: &Subject, options: &Options, cpu_rate: CpuRate) -> RecordedPast {
        let mut record = self.record.clone();
        for load in &mut record.loads {
            if let Some(smoothed) = load
                .smoothed
                .take()
                .filter(|_| cpu_rate == CpuRate::Smoothed)
            {
                load.values = smoothed;
            }
        }

        let template = subject.admitted_pod();
        let (past, jobs) = match (Queue::of(subject, options), &self.finished) {
            (Ok(Some(queue)), Some((finished, scope))) => {
                let wakes = subject.waking_operator().is_some();
                let (past, finished) = Past::of_queue(record, &template, finished.clone(), wakes);
                let jobs = Jobs::of(&queue, &past, &finished, *scope);
                (past, jobs.map(Some))
            }
            (queue, _) => (Past::of(record, &template), queue.map(|_| None)),
        };
        RecordedPast {
            past,
            jobs,
            record: Record::default(),
        }
    }
}

impl Recorded {
    /// Whether smoothing gives another past.
    pub(crate) fn can_be_smoothed(&self) -> bool {
        let mut loads = self.samples.record.loads.iter();
        loads.any(|it| it.smoothed.is_some())
    }

    /// The smoothed past is only made when it is asked for.
    pub(crate) fn past(&self, options: &Options, cpu_rate: CpuRate) -> Cow<'_, RecordedPast> {
        if cpu_rate == CpuRate::Latest {
            return Cow::Borrowed(&self.latest);
        }

        let mut smoothed = self.samples.past(&self.subject, options, cpu_rate);
        smoothed.past.troubles = self.latest.past.troubles.clone();
        smoothed.record = self.record(&smoothed.past, cpu_rate);
        Cow::Owned(smoothed)
    }

    fn record(&self, past: &Past, cpu_rate: CpuRate) -> Record {
        let container = self.workload.main().map_or("", WorkloadContainer::name);
        with_past(
            self.sizes.clone(),
            past,
            &self.subject.hpa,
            container,
            cpu_rate,
        )
    }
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
    let counts: &[_] = if subjects.iter().all(Subject::has_autoscaler) {
        &[DESIRED]
    } else {
        &[DESIRED, DEPLOYMENT_WANTED, STATEFUL_SET_WANTED]
    };
    let inventory = Inventory::take(
        client,
        &options.labels,
        namespace,
        counts,
        until - length..until,
    )
    .await?;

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

/// A few recorded values of the first subject; `None` if they can't be read.
pub(crate) async fn fingerprint(
    client: &Prometheus,
    inventory: &Inventory,
    grid: Grid,
    subjects: &[Subject],
) -> Result<Option<String>, QueryError> {
    let Some(subject) = subjects.first() else {
        return Ok(None);
    };

    match Reader::new(client, inventory, grid, subject)
        .fingerprint()
        .await
    {
        Ok(values) => Ok(Some(values)),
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
    pub(crate) async fn read(&self, subject: &Arc<Subject>) -> Result<Recorded, Unread> {
        if let Some(why) = &subject.obstacle {
            return Err(Unread::Missing(why.clone()));
        }
        let metrics = |one: &Subject| Metric::all(&one.hpa).map_err(Unread::Missing);
        let present = metrics(subject)?;
        let more = subject.proposal.as_deref().map(metrics).transpose()?;
        let mut reader = Reader::new(&self.client, &self.inventory, self.grid, subject);
        let template = subject.admitted_pod();
        let mut more = more.unwrap_or_default();

        let queue = Queue::of(subject, &self.options);
        let mut finished = None;
        if let Ok(Some(queue)) = &queue {
            finished = Some(reader.finished_jobs(&queue.counter, queue.scopes).await?);

            // The queue of a proposal is simulated, so its metrics need no record.
            if let Some(Ok(proposed)) = subject.proposal.as_deref().map(QueueMetrics::of) {
                more.retain(|metric| !proposed.has(metric));
            }
        }

        let (mut record, usage) = reader.read(&present, &more, &template).await?;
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

        let samples = Samples { record, finished };
        let mut latest = samples.past(subject, &self.options, CpuRate::Latest);
        let mut failed_query = None;
        if has_change(&latest.past) || !subject.entries.is_empty() {
            latest.past.troubles = reader.troubles(&usage, &mut failed_query).await?;
        }

        let pod = &latest.past.pod;
        let (workload, proposed_workload) =
            subject.scaled_workloads(&live, self.options.source, pod);

        let main = workload.main().map(WorkloadContainer::name);
        let declared: Vec<_> = pod.containers().map(|it| it.name.as_str()).collect();
        let mut record = match main.filter(|_| self.options.load_factor.is_none()) {
            Some(main) => {
                reader
                    .sizing(usage, main, &declared, &mut failed_query)
                    .await?
            }
            None => Record::default(),
        };

        // The load of a container's metric is only that of this container.
        if present
            .iter()
            .any(|metric| metric.source == MetricType::Cpu && !metric.container.is_empty())
        {
            record.main_share = Some(1.0);
        }

        let mut recorded = Recorded {
            subject: subject.clone(),
            workload,
            proposed_workload,
            failed_query,
            samples,
            latest,
            sizes: record,
        };
        recorded.latest.record = recorded.record(&recorded.latest.past, CpuRate::Latest);
        Ok(recorded)
    }
}
