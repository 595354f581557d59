//! Puts together what the rules for sizes need besides the load: two weeks of each container.

use std::collections::{BTreeMap, BTreeSet};

use flyball_advice::case::record::container::ContainerRecord;
use flyball_advice::case::record::{Record, RecordGap};
use flyball_client::prometheus::{QueryError, Series};
use flyball_explain::input::export::messages::without_secrets;
use flyball_manifest::scaled_workload::Input;

use super::cpu::CpuUsage;
use super::need::{FIVE_MINUTES, HOUR, Need};
use super::{Reader, Usage};

impl Reader<'_> {
    /// `declared` are the names of the containers that the pods are known to have, and `main` is one of them. `failed` gets the error of the
    /// first query that fails.
    pub(crate) async fn sizing(
        &mut self,
        usage: Usage,
        main: &str,
        declared: &[&str],
        failed: &mut Option<String>,
    ) -> Result<Record, QueryError> {
        let memory = input(self.memory().await, "memory usage", failed)?;
        let without_cache = match memory.read() {
            Some(memory) => input(self.peaks_without_cache(memory).await, "page cache", failed)?,
            None => Input::Absent,
        };
        let kills = input(self.oom_kills().await, "OOM kills", failed)?;
        let wanted = self.wanted_replicas().await?;
        let cpu = self.cpu_of_two_weeks(usage).await;
        let cpu = input(cpu.map(Some), "CPU usage of single pods", failed)?;

        let mut names: BTreeSet<&str> = declared.iter().copied().collect();
        names.extend(cpu.read().into_iter().flat_map(CpuUsage::names));
        let with_memory = memory
            .read()
            .into_iter()
            .flat_map(|it| it.containers.keys());
        names.extend(with_memory.map(String::as_str));

        let weeks = self.weeks();
        let mut replicas = weeks.empty_column();
        for (step, pods) in weeks.highest(&wanted) {
            replicas[step] = pods;
        }
        let container = |name: &str| ContainerRecord {
            cpu: part(&cpu, |it| it.use_of(name, weeks, &replicas)),
            memory: part(&memory, |it| it.containers.get(name).cloned()),
            peak_without_cache: part(&without_cache, |it| it.get(name).copied()),
            oom_kills: part(&kills, |it| Some(it.get(name).cloned().unwrap_or_default())),
            start: part(&cpu, |it| it.starts.usual(name, self.grid.step as f64)),
        };

        let hours = self.hours();
        let busiest_gap = memory.read().and_then(|it| {
            let replicas = hours.highest(&wanted).into_iter().collect();
            busiest_hour_without_usage(&replicas, &it.hours_of(main, hours))
        });
        let gap = |hour| RecordGap {
            start: hours.time(hour) - HOUR,
            seconds: HOUR,
            is_busiest: true,
        };

        Ok(Record {
            containers: names
                .iter()
                .map(|it| ((*it).to_owned(), container(it)))
                .collect(),
            platform: memory.read().map_or_default(|it| it.platform.clone()),
            gaps: Vec::from_iter(busiest_gap.map(gap)),
            main_share: match cpu.read() {
                _ if names.len() == 1 => Some(1.0),
                cpu => cpu.and_then(|it| it.share(main, self.grid)),
            },
            ..Record::default()
        })
    }

    async fn cpu_of_two_weeks(&mut self, usage: Usage) -> Result<CpuUsage, QueryError> {
        let mut cpu = usage.cpu?;
        self.add_earlier_cpu(&mut cpu, &usage.pods).await?;
        self.time_exactly(&mut cpu.starts).await?;
        Ok(cpu)
    }

    /// The most replicas that the workload should have had in each five minutes.
    async fn wanted_replicas(&mut self) -> Result<Vec<Series>, QueryError> {
        let Some(selector) = self.queries.wanted() else {
            return Ok(Vec::new());
        };
        let need = Need::Highest(FIVE_MINUTES);
        self.samples.read(&selector, self.two_weeks(), need).await
    }
}

/// A part of what was read, which is absent if `take` finds none.
fn part<T, U>(whole: &Input<T>, take: impl FnOnce(&T) -> Option<U>) -> Input<U> {
    match whole {
        Input::Read(whole) => take(whole).map_or(Input::Absent, Input::Read),
        Input::Absent => Input::Absent,
        Input::Unread(why) => Input::Unread(why.clone()),
    }
}

/// Only an error that would also hit all other queries ends the run. A store that refuses a query for good, as one does for a series that
/// it has aggregated, has not failed.
pub(super) fn input<T>(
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
fn busiest_hour_without_usage(
    replicas: &BTreeMap<usize, f64>,
    usage: &BTreeSet<usize>,
) -> Option<usize> {
    let with_usage = usage.iter().filter_map(|hour| replicas.get(hour));
    let most_with_usage = with_usage.copied().fold(0.0, f64::max);

    let hours = replicas.range(*usage.first()?..);
    let busier = hours.filter(|(hour, pods)| !usage.contains(hour) && **pods > most_with_usage);
    let busiest = busier.max_by(|one, other| one.1.total_cmp(other.1));
    busiest.map(|(hour, _)| *hour)
}
