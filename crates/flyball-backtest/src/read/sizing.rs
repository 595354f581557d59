//! Reads what the rules for sizes need besides the load: two weeks of memory, a few starts, and how the CPU usage is spread.

use std::collections::BTreeMap;

use flyball_advice::case::record::memory::{MemoryRecord, RECORD_HOURS};
use flyball_advice::case::record::spread::SpreadRecord;
use flyball_advice::case::record::{Record, RecordGap, StartRecord};
use flyball_client::prometheus::QueryError;
use flyball_explain::input::export::messages::without_secrets;
use flyball_manifest::scaled_workload::Input;
use flyball_manifest::scaled_workload::platform::Platform;

use super::Reader;
use super::query::{CPU, CREATED, CpuRate, LAST_TERMINATED, MEMORY, NODE_LABELS, READY_TIME};
use super::range::{Grid, Ranges};
use super::samples::{Labels, label};
use crate::BacktestError;

const HOUR: i64 = 3600;

/// The seconds between the samples from which the peaks of two weeks are compared.
const PEAK_STEP: i64 = 300;

/// **Bound:** the latest starts whose samples are read.
const STARTS_MAX: usize = 5;
/// The seconds after a pod has become ready in which it may still warm up.
const WARM_UP: f64 = 120.0;
/// The seconds after that which show its usual usage.
const SETTLED: f64 = 180.0;

/// A counter of CPU time: Unix seconds and values.
type Counter = Vec<(f64, f64)>;

/// What was read for the sizes.
#[derive(Default)]
pub(crate) struct SizingRecord {
    pub record: Record,
    /// The error of the first query that has failed.
    pub failed_query: Option<String>,
}

/// What the series of memory show.
#[derive(Clone)]
struct MemorySeries {
    usage: MemoryRecord,
    /// The platform of the nodes, if a label names those.
    platform: Input<Option<Platform>>,
    /// An hour without usage that had more replicas than all with it.
    busiest_gap: Option<RecordGap>,
}

impl Reader<'_> {
    /// `is_shared` says whether other containers are known to add to the recorded CPU load.
    pub(crate) async fn sizing(
        &self,
        container: &str,
        is_shared: bool,
    ) -> Result<SizingRecord, QueryError> {
        let mut failed_query = None;
        let memory = input(
            self.memory(container).await,
            "memory usage",
            &mut failed_query,
        )?;
        let oom_killed = input(self.oom_killed().await, "OOM kills", &mut failed_query)?;
        let start = input(self.start(container).await, "starts", &mut failed_query)?;
        let spread = input(
            self.spread(container).await,
            "CPU usage of single pods",
            &mut failed_query,
        )?;

        let main_share = if is_shared
            || memory
                .read()
                .is_some_and(|memory| memory.usage.peaks.len() > 1)
        {
            input(
                self.main_share(container).await,
                "CPU usage of single containers",
                &mut failed_query,
            )?
            .read()
            .copied()
        } else {
            Some(1.0)
        };

        let record = Record {
            platform: memory
                .read()
                .map_or_default(|memory| memory.platform.clone()),
            gaps: Vec::from_iter(memory.read().and_then(|memory| memory.busiest_gap)),
            memory: memory.map(|memory| memory.usage),
            oom_killed,
            start,
            spread,
            main_share,
            ..Record::default()
        };
        Ok(SizingRecord {
            record,
            failed_query,
        })
    }

    /// The hours of the two weeks that end with the replay. They are full hours, so that a run a minute later gives the same sizes.
    fn hours(&self) -> Ranges<'_> {
        let grid = self.ranges.grid;
        let end = (grid.time(grid.count) + HOUR - 1) / HOUR * HOUR;

        self.ranges.over(Grid {
            start: end - (RECORD_HOURS as i64 - 1) * HOUR,
            step: HOUR,
            count: RECORD_HOURS,
        })
    }

    async fn memory(&self, container: &str) -> Result<Option<MemorySeries>, QueryError> {
        self.inventory.check_not_refused(MEMORY)?;
        if !self.inventory.has(MEMORY) {
            return Ok(None);
        }

        let mut record = MemoryRecord::default();
        let mut hourly = BTreeMap::<usize, f64>::new();
        // A container that is started again has the same pod, but another id.
        let mut lives = BTreeMap::<[String; 2], usize>::new();
        let mut platform = Input::Absent;
        let take = |labels: &Labels, hour: usize, bytes: f64| {
            // An address in `instance` says nothing about the platform.
            let nodes = NODE_LABELS.map(|name| label(labels, name));
            if let Some(found) = nodes.into_iter().find_map(Platform::of_node) {
                platform = Input::Read(Some(found));
            } else if platform == Input::Absent
                && nodes
                    .iter()
                    .any(|node| node.starts_with(char::is_alphabetic))
            {
                platform = Input::Read(None);
            }

            let name = label(labels, "container");
            raise(record.peaks.entry(name.to_owned()).or_default(), bytes);

            if name == container {
                raise(hourly.entry(hour).or_default(), bytes);
                *lives
                    .entry(["pod", "id"].map(|it| label(labels, it).to_owned()))
                    .or_default() += 1;
            }
        };
        let mut hours = self.hours();
        hours
            .each(&self.queries.hourly_memory_peaks(), 1, take)
            .await?;

        let Some(([pod, id], _)) = lives.into_iter().max_by_key(|(_, hours)| *hours) else {
            return Ok(None);
        };

        let lowest = self.queries.hourly_memory_lows(container, &pod, &id);
        record.oldest = hours.column(&lowest, HOUR).await?;
        record.oldest.retain(|it| !it.is_nan());

        let replicas = hours.column(&self.queries.hourly_replicas(), HOUR).await?;
        let busiest_gap = busiest_hour_without_usage(&replicas, &hourly).map(|hour| RecordGap {
            start: hours.grid.time(hour) - HOUR,
            seconds: HOUR,
            is_busiest: true,
        });
        record.hourly_peaks = hourly.into_values().collect();
        Ok(Some(MemorySeries {
            usage: record,
            platform,
            busiest_gap,
        }))
    }

    /// kube-state-metrics only has this series for containers that have ended. If no pod of the cluster has it, it may have been dropped.
    async fn oom_killed(&self) -> Result<Option<Vec<String>>, QueryError> {
        self.inventory.check_not_refused(LAST_TERMINATED)?;
        let kills = self
            .hours()
            .columns(&self.queries.hourly_oom_kills(), HOUR)
            .await?;
        let killed = kills
            .into_iter()
            .filter(|(_, hours)| hours.iter().any(|kill| *kill > 0.0));

        let names: Vec<_> = killed.map(|(container, _)| container).collect();
        Ok((!names.is_empty() || self.inventory.has(LAST_TERMINATED)).then_some(names))
    }

    async fn spread(&self, container: &str) -> Result<Option<SpreadRecord>, QueryError> {
        if !self.inventory.has(CPU) {
            return Ok(None);
        }

        let mut moments = BTreeMap::<usize, Vec<f64>>::new();
        let take = |_: &Labels, step, cores| moments.entry(step).or_default().push(cores);
        let replayed = self.ranges.grid;
        let query = self.queries.cpu_of_each_pod(container);
        let mut ranges = self.ranges.as_heavy_over(replayed);
        ranges.each(&query, replayed.steps(HOUR), take).await?;

        let seconds = RECORD_HOURS as i64 * HOUR;
        let weeks = Grid {
            start: replayed.time(replayed.count) - seconds,
            step: PEAK_STEP,
            count: (seconds / PEAK_STEP) as usize,
        };
        let mut peaks = [0.0; 2];
        let take = |_: &Labels, step, cores| {
            let is_replayed = weeks.time(step) >= replayed.start;
            raise(&mut peaks[usize::from(is_replayed)], cores);
        };
        let query = self.queries.cpu(container, PEAK_STEP, CpuRate::Smoothed);
        self.ranges
            .as_heavy_over(weeks)
            .each(&query, 1, take)
            .await?;

        Ok(Some(SpreadRecord::of(moments.into_values(), peaks)))
    }

    async fn main_share(&self, container: &str) -> Result<Option<f64>, QueryError> {
        let query = self.queries.cpu_share(container);
        let mut shares = self
            .ranges
            .over(self.ranges.grid)
            .column(&query, HOUR)
            .await?;

        // The few highest are those of pods that start.
        shares.retain(|it| *it > 0.0);
        shares.sort_by(|one, other| other.total_cmp(one));
        Ok(shares.get(shares.len() / 20).copied())
    }

    async fn start(&self, container: &str) -> Result<Option<StartRecord>, QueryError> {
        if ![CPU, CREATED, READY_TIME]
            .iter()
            .all(|it| self.inventory.has(it))
        {
            return Ok(None);
        }

        let created = self.first_of_pods(CREATED).await?;
        let ready = self.first_of_pods(READY_TIME).await?;

        // A pod that was unready later has the time of that change.
        let pods = ready
            .iter()
            .filter_map(|(pod, ready)| Some((pod, *created.get(pod)?, *ready)));
        let mut pods: Vec<_> = pods
            .filter(|(_, created, ready)| (0.0..3600.0).contains(&(ready - created)))
            .collect();
        pods.sort_by(|one, other| other.2.total_cmp(&one.2));

        let mut starts = Vec::new();
        for (pod, created, ready) in pods.into_iter().take(STARTS_MAX) {
            let time = (created - WARM_UP) as i64 - 60..(ready + WARM_UP + SETTLED) as i64;
            let selector = self.queries.of_containers(CPU, container);
            let samples = match self.ranges.samples(time).read(&selector).await {
                Ok(samples) => samples,
                Err(BacktestError::Query(error)) => return Err(error),
                Err(_) => continue,
            };

            // Of several series of a pod, the longest is the container that stayed.
            let mut counters = BTreeMap::<&str, Counter>::new();
            for (labels, points) in &samples {
                let known = counters.entry(label(labels, "pod")).or_default();
                if points.len() > known.len() {
                    *known = points
                        .iter()
                        .map(|(ms, it)| (*ms as f64 / 1000.0, *it))
                        .collect();
                }
            }

            let own = counters.remove(pod.as_str()).unwrap_or_default();
            starts.extend(start_of(created, ready, &own, counters.values()));
        }
        Ok(usual(starts))
    }

    /// The first value of this series for each pod that ran at a full hour.
    async fn first_of_pods(&self, series: &str) -> Result<BTreeMap<String, f64>, QueryError> {
        let mut firsts = BTreeMap::new();
        let take = |labels: &Labels, _, value| {
            firsts
                .entry(label(labels, "pod").to_owned())
                .or_insert(value);
        };

        self.hours()
            .each(&self.queries.of_each_pod(series), 1, take)
            .await?;
        Ok(firsts)
    }
}

/// Only an error that would also hit all other queries ends the run. A store that refuses a query for good, as one does for a series that
/// it has aggregated, has not failed.
fn input<T>(
    result: Result<Option<T>, QueryError>,
    subject: &str,
    failed_query: &mut Option<String>,
) -> Result<Input<T>, QueryError> {
    match result {
        Ok(found) => Ok(found.map_or(Input::Absent, Input::Read)),
        Err(error @ (QueryError::Unreachable(_) | QueryError::Busy(_))) => Err(error),
        Err(QueryError::Invalid(_)) => Ok(Input::Unread(format!(
            "Prometheus refuses the query for the {subject}"
        ))),
        Err(error) => {
            failed_query.get_or_insert_with(|| without_secrets(&error.to_string()));
            Ok(Input::Unread(format!(
                "the query for the {subject} has failed"
            )))
        }
    }
}

/// The hour with the most `replicas` among those without `usage`, if no hour with usage had as many. The hours before the first usage
/// are no gap.
fn busiest_hour_without_usage(replicas: &[f64], usage: &BTreeMap<usize, f64>) -> Option<usize> {
    let most_with_usage = usage.keys().map(|hour| replicas[*hour]).fold(0.0, f64::max);
    let hours = *usage.keys().next()?..replicas.len();

    let busier =
        hours.filter(|hour| !usage.contains_key(hour) && replicas[*hour] > most_with_usage);
    busier.max_by(|one, other| replicas[*one].total_cmp(&replicas[*other]))
}

fn raise(highest: &mut f64, value: f64) {
    *highest = highest.max(value);
}

/// The mean cores between the first and the last sample in this time.
fn rate(counter: &[(f64, f64)], from: f64, to: f64) -> Option<f64> {
    let mut within = counter.iter().filter(|(at, _)| (from..=to).contains(at));
    let (first, last) = within.next().zip(within.next_back())?;

    Some((last.1 - first.1) / (last.0 - first.0)).filter(|it| *it >= 0.0)
}

/// `None` if the `own` counter has too few samples.
fn start_of<'c>(
    created: f64,
    ready: f64,
    own: &[(f64, f64)],
    others: impl Iterator<Item = &'c Counter>,
) -> Option<StartRecord> {
    let warm = ready + WARM_UP;
    let warming = rate(own, ready, warm)?;

    // No sample falls on the second at which it became ready.
    let after = own.iter().find(|(at, _)| *at >= ready)?;
    let before = own
        .iter()
        .rfind(|(at, _)| *at < ready)
        .map_or(0.0, |(_, it)| *it);
    let cpu_seconds = (after.1 - warming * (after.0 - ready)).max(before);

    // Older pods show what the load takes at that time. One that started shortly before this one may still warm up.
    let older = others.filter(|it| it.first().is_some_and(|(at, _)| *at < created - WARM_UP));
    let of_load = older
        .filter_map(|it| rate(it, ready, warm))
        .reduce(f64::min);
    let of_load = of_load.or_else(|| rate(own, warm, warm + SETTLED))?;

    Some(StartRecord {
        seconds: ready - created,
        cpu_seconds,
        warm_up_cores: (warming - of_load).max(0.0),
    })
}

/// The median start, with the most CPU time of any that took at most twice as long.
fn usual(starts: Vec<StartRecord>) -> Option<StartRecord> {
    let median = |field: fn(&StartRecord) -> f64| {
        let mut values: Vec<_> = starts.iter().map(field).collect();
        values.sort_by(f64::total_cmp);
        values.get(values.len() / 2).copied()
    };
    let seconds = median(|it| it.seconds)?;
    let warm_up_cores = median(|it| it.warm_up_cores)?;

    let similar = starts.into_iter().filter(|it| it.seconds <= 2.0 * seconds);
    Some(StartRecord {
        seconds,
        cpu_seconds: similar.map(|it| it.cpu_seconds).fold(0.0, f64::max),
        warm_up_cores,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_has_the_cpu_until_the_pod_is_ready_and_what_it_then_uses_beyond_older_pods() {
        let counter = |from: i32, used: fn(f64) -> f64| -> Counter {
            let times = (from..400).step_by(30).map(f64::from);
            times.map(|at| (at, used(at))).collect()
        };
        // It uses 0.75 cores until it is ready at second 50, and then 0.5.
        let own = counter(10, |at| 0.75 * at.min(50.0) + 0.5 * (at - 50.0).max(0.0));
        let older = counter(-170, |at| 1000.0 + 0.125 * at);
        let as_new = counter(-50, |_| 0.0);

        let expected = StartRecord {
            seconds: 50.0,
            cpu_seconds: 37.5,
            warm_up_cores: 0.375,
        };
        assert_eq!(
            start_of(0.0, 50.0, &own, [&older, &as_new].into_iter()),
            Some(expected)
        );
    }
}
