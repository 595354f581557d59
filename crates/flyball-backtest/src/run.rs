//! Runs a backtest for many workloads, a few at a time. Each is read once and judged once.
//!
//! **Bound:** only the workloads in progress have series in memory. Of the others, the manifests and a row remain.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use flyball_advice::case::goal::Allowances;
use flyball_api::time;
use flyball_client::prometheus::Prometheus;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_explain::input::export::messages::without_secrets;
use flyball_manifest::scaled_workload::ObjectSource;
use flyball_scenario::scenario::Controller;
use flyball_scenario::scenario::unit::Seconds;
use flyball_sim::figures::yardstick::Yardstick;
use futures::{StreamExt as _, stream};
use serde_json::Value;

use crate::history::{HistoryReader, Recorded, ends_the_run, fingerprint, inventory};
use crate::judge::{Effort, Judge};
use crate::left_out::OtherPods;
use crate::more_load::{Allocatable, Peak};
use crate::queue::{GivenJobs, may_have_queue};
use crate::read::Unread;
use crate::read::missing::{Missing, missing};
use crate::read::query::CpuRate;
use crate::resume::Finished;
use crate::row::Judgement;
use crate::subject::Subject;
use crate::total::Total;
use crate::{BacktestError, Outcome, Report, Row, cluster};

/// What a backtest is asked.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The end of the time, in Unix seconds.
    pub until: i64,
    /// The length of the time.
    pub length: Duration,
    /// The labels that the series of the cluster have. The names must be valid in PromQL.
    pub labels: Vec<(String, String)>,
    /// The flags of the controller that has made the past decisions.
    pub controller: Controller,
    /// Its profile as a scenario names it, such as `1.34`. It replaces that of `controller`.
    pub profile: Option<String>,
    /// The time between two samples of metrics-server; `None` if it is not known, and 15 s are assumed.
    pub metric_resolution: Option<Seconds>,
    /// Fields that advice leaves as they are, by the beginning of their paths in an HPA.
    pub keep: Vec<String>,
    /// The highest load that advice may give a pod, in percent of its request.
    pub peak_percent: Option<i64>,
    /// What overload is, and what pods cost.
    pub yardstick: Yardstick,
    /// What a proposal may do.
    pub allowed: Allowances,
    /// The pods of the chosen namespaces that belong to no subject.
    pub other_pods: OtherPods,
    /// Where the objects come from.
    pub source: ObjectSource,
    /// The flags with which another run reads the same files, cluster and Prometheus.
    pub source_flags: Vec<String>,
    /// Replay so many times the recorded load, and only advise the maximum for it.
    pub load_factor: Option<f64>,
    /// The flags with which kubectl reaches the same cluster.
    pub kubectl_flags: Vec<String>,
    /// The number of workloads in progress, each with one query.
    pub parallel: usize,
    /// Whether rows have the lines of a chart.
    pub has_charts: bool,
    /// The folder for the rows of an unfinished run.
    pub cache: Option<PathBuf>,
    /// A text that is the same for runs that can continue each other.
    pub identity: String,
    pub(crate) jobs: GivenJobs,
    /// Whether the counter of `jobs` is for more than one autoscaler.
    pub(crate) has_several_queues: bool,
}

/// A backtest in progress.
#[derive(Debug)]
pub struct Backtest {
    source: HistoryReader,
    finished: Finished,
    missing: Vec<Missing>,
    /// Only read for another load.
    nodes: Option<Allocatable>,
    /// Each subject, with its row once that is made.
    subjects: Vec<(Arc<Subject>, Option<Row>)>,
}

/// The time at which the searches end, if the user has set one.
#[derive(Clone)]
struct Deadline(Option<(Clock, Duration)>);

impl Deadline {
    fn is_ahead(&self) -> bool {
        self.0
            .as_ref()
            .is_none_or(|(clock, end)| clock.elapsed() < *end)
    }
}

/// Why one subject has no record.
struct NoRecord {
    why: String,
    /// Whether something has failed, and is not only missing.
    is_failure: bool,
}

impl NoRecord {
    fn into_row(self, subject: &Subject) -> Row {
        Row {
            failed_query: self.is_failure.then(|| self.why.clone()),
            ..Row::without_replay(subject, Judgement::new(Outcome::Unknown, self.why))
        }
    }
}

impl Backtest {
    /// Checks which series Prometheus has, and takes over the rows of an interrupted run. `cluster` is asked for start-up times if
    /// Prometheus has none.
    pub async fn begin(
        subjects: Vec<Subject>,
        client: Prometheus,
        cluster: Option<Cluster>,
        mut options: Options,
    ) -> Result<Self, BacktestError> {
        options.has_several_queues = subjects.iter().filter(|it| may_have_queue(it)).count() > 1;

        let (mut finished, inventory, grid) = loop {
            let mut finished =
                Finished::open(options.cache.as_deref(), &options.identity, options.until);
            let (inventory, grid) =
                match inventory(&client, &subjects, &options, finished.until).await {
                    Ok(found) => found,
                    Err(error @ BacktestError::Query(_)) => return Err(error),
                    Err(error) => {
                        finished.close();
                        return Err(error);
                    }
                };

            if options.cache.is_none()
                || finished.is_for_data(
                    fingerprint(&client, &inventory, grid, &subjects)
                        .await?
                        .as_deref(),
                )
            {
                break (finished, inventory, grid);
            }
            if !finished.close() {
                options.cache = None;
            }
        };

        let mut nodes = None;
        if let Some(live) = cluster.as_ref().filter(|_| options.load_factor.is_some()) {
            nodes = cluster::allocatable(live).await;
        }

        let with_row = |subject| {
            let row = finished.take(&subject);
            (Arc::new(subject), row)
        };
        Ok(Self {
            missing: missing(&inventory, &subjects),
            nodes,
            subjects: subjects.into_iter().map(with_row).collect(),
            source: HistoryReader {
                client,
                cluster,
                inventory,
                grid,
                options: Arc::new(options),
            },
            finished,
        })
    }

    /// The number of workloads that [`Self::replay`] has yet to read.
    pub fn unread(&self) -> usize {
        self.subjects
            .iter()
            .filter(|(_, row)| row.is_none())
            .count()
    }

    /// Reads and judges each workload. `done` counts them. A search is limited by its replays, so that each machine gives the same
    /// advice. Only after the user's `search_time` do the remaining autoscalers get about ten candidates each.
    pub async fn replay(
        &mut self,
        clock: &Clock,
        search_time: Option<Duration>,
        done: &AtomicUsize,
    ) -> Result<(), BacktestError> {
        let deadline = &Deadline(
            search_time.map(|time| (clock.clone(), clock.elapsed().saturating_add(time))),
        );
        let source = &self.source;
        let open = self.subjects.iter_mut().filter(|(_, row)| row.is_none());
        let work = open.map(|(subject, row)| async move {
            (source.row(subject, deadline.clone()).await, subject, row)
        });
        let mut results = stream::iter(work).buffer_unordered(source.options.parallel.max(1));
        while let Some((made, subject, row)) = results.next().await {
            // What could not be read is tried again by the next run.
            *row = Some(match made? {
                Ok(made) if made.failed_query.is_some() => made,
                Ok(made) => {
                    self.finished.add(subject, &made);
                    made
                }
                Err(missing) => missing.into_row(subject),
            });
            done.fetch_add(1, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Passes a scenario with the recorded load to `take`, for each autoscaler whose replay agrees with the record. If a load
    /// can't be read again, `take` gets the reason.
    pub async fn scenarios<E: From<BacktestError>>(
        &self,
        mut take: impl FnMut(&Row, Result<Value, String>) -> Result<(), E>,
    ) -> Result<(), E> {
        for (subject, row) in &self.subjects {
            let Some(row) = row
                .as_ref()
                .filter(|row| row.judgement.today.is_some() && row.has_autoscaler())
            else {
                continue;
            };
            let scenario =
                |judge: &Judge<'_>| judge.replay().map(|replayed| replayed.model.scenario());
            let made = self.source.judge(subject, cpu_rate(row), scenario).await?;
            take(row, made.map_err(|missing| missing.why).flatten())?;
        }
        Ok(())
    }

    /// Lets the next [`Self::replay`] search again for the subject at this position, without a field that has no place in its repository.
    /// If the key of that field sizes other workloads too, `shared` is the highest amount that one of them needs.
    pub fn do_without(
        &mut self,
        subject: usize,
        path: &str,
        container: Option<&str>,
        shared: Option<&Value>,
    ) {
        let (subject, row) = &mut self.subjects[subject];
        if Arc::make_mut(subject)
            .unwritable
            .add(path, container, shared)
        {
            *row = None;
        }
    }

    /// Ends the run, so that the next one reads the present.
    pub fn finish(self) {
        self.finished.close();
    }

    /// The results so far.
    pub fn report(&self) -> Report {
        let options = &self.source.options;
        let peak = options.load_factor.map(|factor| {
            let rows = self.subjects.iter();
            let rows = rows.filter_map(|(subject, row)| Some((&**subject, row.as_ref()?)));
            Peak::of(factor, rows, self.nodes)
        });

        let mut others = options.other_pods.clone();
        for (subject, _) in self
            .subjects
            .iter()
            .filter(|(_, row)| row.as_ref().is_some_and(|row| row.cost().is_none()))
        {
            others.add_unrecorded(subject);
        }

        let published =
            |(subject, row): &(Arc<Subject>, Option<Row>)| Some(row.clone()?.published(subject));
        let mut rows: Vec<Row> = self.subjects.iter().filter_map(published).collect();
        rows.sort_by(Row::order);
        let grid = self.source.grid;
        Report {
            schema: 1,
            since: time::print(grid.start * 1000),
            until: time::print(grid.time(grid.count) * 1000),
            step_seconds: grid.step,
            missing: self.missing.clone(),
            total: Total::of(&rows, others.priced(&options.yardstick), peak),
            has_unit_prices: options.yardstick.unit_prices.is_some(),
            rows,
            grid,
        }
    }
}

/// How the CPU of a row was read.
const fn cpu_rate(row: &Row) -> CpuRate {
    if row.smoothed {
        CpuRate::Smoothed
    } else {
        CpuRate::Latest
    }
}

impl HistoryReader {
    /// Judges a subject. Smoothing hides peaks, so it is only used if the replay doesn't fit without it.
    async fn row(
        &self,
        subject: &Arc<Subject>,
        deadline: Deadline,
    ) -> Result<Result<Row, NoRecord>, BacktestError> {
        let work = move |recorded: &Recorded, options: &Options| {
            let row = |judge: &Judge<'_>| {
                if deadline.is_ahead() {
                    judge.row(&Effort::Full(&|| deadline.is_ahead()))
                } else {
                    judge.row(&Effort::Quick)
                }
            };
            let first = recorded.judge(options, CpuRate::Latest, row);
            if !(first.is_misfit && recorded.can_be_smoothed()) {
                return first;
            }

            match recorded.judge(options, CpuRate::Smoothed, row) {
                smoothed if smoothed.fit.is_some() && !smoothed.is_misfit => smoothed,
                _ => first,
            }
        };
        self.with_record(subject, work).await
    }

    /// Reads the past of a subject, and gives its judge to `work`.
    async fn judge<T: Send + 'static>(
        &self,
        subject: &Arc<Subject>,
        cpu_rate: CpuRate,
        work: impl FnOnce(&Judge<'_>) -> T + Send + 'static,
    ) -> Result<Result<T, NoRecord>, BacktestError> {
        let work =
            move |recorded: &Recorded, options: &Options| recorded.judge(options, cpu_rate, work);
        self.with_record(subject, work).await
    }

    /// Reads the past of a subject, and gives it to `work` on another thread. The inner error only concerns this subject.
    async fn with_record<T: Send + 'static>(
        &self,
        subject: &Arc<Subject>,
        work: impl FnOnce(&Recorded, &Options) -> T + Send + 'static,
    ) -> Result<Result<T, NoRecord>, BacktestError> {
        let recorded = match self.read(subject).await {
            Ok(recorded) => recorded,
            Err(Unread::Missing(why)) => {
                return Ok(Err(NoRecord {
                    why,
                    is_failure: false,
                }));
            }
            Err(Unread::Query(error)) if ends_the_run(&error) => return Err(error.into()),
            Err(Unread::Query(error)) => {
                return Ok(Err(NoRecord {
                    why: without_secrets(&error.to_string()),
                    is_failure: true,
                }));
            }
        };

        let options = self.options.clone();
        let done = tokio::task::spawn_blocking(move || work(&recorded, &options));
        Ok(done.await.map_err(|why| NoRecord {
            why: format!("its simulation has failed: {why}"),
            is_failure: true,
        }))
    }
}

impl Recorded {
    fn judge<T>(
        &self,
        options: &Options,
        cpu_rate: CpuRate,
        work: impl FnOnce(&Judge<'_>) -> T,
    ) -> T {
        let recorded = self.past(options, cpu_rate);
        let jobs = recorded.jobs.as_ref();
        work(&Judge {
            subject: &self.subject,
            past: &recorded.past,
            workload: &self.workload,
            proposed_workload: self.proposed_workload.as_ref(),
            record: &recorded.record,
            failed_query: self.failed_query.as_deref(),
            jobs: jobs.map(Option::as_ref).map_err(String::as_str),
            options,
            cpu_rate,
        })
    }
}
