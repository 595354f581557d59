//! Reads the memory usage of each container: two weeks of it for the sizes, and every sample for a memory target.

use std::collections::{BTreeMap, BTreeSet};

use flyball_advice::case::record::memory::MemoryRecord;
use flyball_client::prometheus::{QueryError, Series};
use flyball_manifest::scaled_workload::Input;
use flyball_manifest::scaled_workload::platform::Platform;

use super::need::{HOUR, Need};
use super::query::{CACHE, CPU, MEMORY, NODE_LABELS, RSS};
use super::range::{Column, Grid};
use super::samples::{container_and_pod, grouped, label};
use super::steps::{LOOKBACK, add, held, highest_of_copies, raise};
use super::{Reader, days};

/// **Bound:** the pods in which the container that has lived longest is looked for.
const OLDEST_PODS_MAX: usize = 3;

/// What two weeks of working sets show.
#[derive(Clone, Debug)]
pub(super) struct MemoryUsage {
    pub containers: BTreeMap<String, MemoryRecord>,
    /// The platform of the nodes, if a label names those.
    pub platform: Input<Option<Platform>>,
    /// The highest working set of each series in each hour.
    peaks: Vec<Series>,
}

impl MemoryUsage {
    /// The steps of the `hours` in which this container has any usage.
    pub(super) fn hours_of(&self, container: &str, hours: Grid) -> BTreeSet<usize> {
        let own = self.peaks.iter();
        let own = own.filter(|it| label(&it.labels, "container") == container);
        hours.highest(own).into_iter().map(|it| it.0).collect()
    }
}

impl Reader<'_> {
    /// The bytes that an average pod uses in this container, or in all if the name is empty.
    pub(super) async fn memory_load(&mut self, container: &str) -> Result<Column, QueryError> {
        let grid = self.grid;
        let selector = self.queries.of_containers(MEMORY, container);
        let mut sums = grid.empty_column();
        let mut pods = grid.empty_column();

        for day in days(self.replayed()) {
            let time = day.start - 2 * LOOKBACK..grid.end().min(day.end + LOOKBACK);
            let series = self.samples.read(&selector, time, Need::Every).await?;
            let by_pod = grouped(&series, |it| (label(it, "pod"), label(it, "container")));

            let mut counted = vec![None; grid.count];
            for ((pod, _), copies) in by_pod {
                let values = copies
                    .iter()
                    .flat_map(|it| held(&it.points, grid, grid.within(&day)));
                for (step, bytes) in highest_of_copies(values) {
                    add(&mut sums[step], bytes);
                    if counted[step].replace(pod) != Some(pod) {
                        add(&mut pods[step], 1.0);
                    }
                }
            }
        }
        Ok(sums.iter().zip(pods).map(|(sum, n)| sum / n).collect())
    }

    pub(super) async fn memory(&mut self) -> Result<Option<MemoryUsage>, QueryError> {
        self.inventory.check_not_refused(MEMORY)?;
        if !self.inventory.has(MEMORY) {
            return Ok(None);
        }
        let peaks = self.hourly(MEMORY, Need::Highest(HOUR)).await?;

        let mut containers = BTreeMap::new();
        for (name, series) in grouped(&peaks, |it| label(it, "container")) {
            let hourly = self.hours().highest(series.iter().copied());
            let record = MemoryRecord {
                hourly_peaks: hourly.into_iter().map(|(_, bytes)| bytes).collect(),
                oldest: self.lows_of_oldest(name, &series).await?,
            };
            containers.insert(name.to_owned(), record);
        }

        Ok((!peaks.is_empty()).then(|| MemoryUsage {
            containers,
            platform: platform(&peaks),
            peaks,
        }))
    }

    /// The lowest working set in each hour of the container that has lived longest. `peaks` are its series in all pods.
    async fn lows_of_oldest(
        &mut self,
        container: &str,
        peaks: &[&Series],
    ) -> Result<Vec<f64>, QueryError> {
        let mut by_age = peaks.to_vec();
        by_age.sort_by_key(|it| it.points.len());
        let has_ids = peaks.iter().all(|it| it.labels.contains_key("id"));
        let names = by_age.iter().rev().map(|it| label(&it.labels, "pod"));
        let names: Vec<_> = names
            .take(if has_ids { 1 } else { OLDEST_PODS_MAX })
            .collect();

        let need = Need::Lowest(HOUR);
        let selector = self.queries.of_container_in(MEMORY, container, &names);
        let lows = self.samples.read(&selector, self.two_weeks(), need).await?;

        // A container that is started again has the same pod, but another id. Without that label, its CPU counter falls.
        let mut counters = Vec::new();
        if !has_ids && self.inventory.has(CPU) {
            let selector = self.queries.of_container_in(CPU, container, &names);
            counters = self.samples.read(&selector, self.two_weeks(), need).await?;
        }

        let hours = self.hours();
        let mut longest = Vec::new();
        for ((pod, _), copies) in grouped(&lows, |it| (label(it, "pod"), label(it, "id"))) {
            let own = counters.iter().filter(|it| label(&it.labels, "pod") == pod);
            let counter = hours.lowest(own);
            let resets = counter.windows(2).filter(|pair| pair[1].1 < pair[0].1);
            let resets: Vec<_> = resets.map(|pair| pair[1].0).collect();

            let life = |hour: usize| resets.partition_point(|reset| *reset <= hour);
            for lows in hours
                .lowest(copies)
                .chunk_by(|one, next| life(one.0) == life(next.0))
            {
                if lows.len() >= longest.len() {
                    longest = lows.iter().map(|(_, bytes)| *bytes).collect();
                }
            }
        }
        Ok(longest)
    }

    /// The highest memory of each container without its page cache; `None` if the store can't tell them apart.
    pub(super) async fn peaks_without_cache(
        &mut self,
        usage: &MemoryUsage,
    ) -> Result<Option<BTreeMap<String, f64>>, QueryError> {
        let hours = self.hours();
        let mut peaks = BTreeMap::<String, f64>::new();

        if self.inventory.has(RSS) {
            for series in self.hourly(RSS, Need::Highest(HOUR)).await? {
                let peak = peaks.entry(label(&series.labels, "container").to_owned());
                let peak = peak.or_default();
                series.points.iter().for_each(|it| raise(peak, it.1));
            }
        } else if self.inventory.has(CACHE) {
            let caches = self.hourly(CACHE, Need::Lowest(HOUR)).await?;
            let caches = grouped(&caches, container_and_pod);

            for (key, copies) in grouped(&usage.peaks, container_and_pod) {
                let cache = hours.lowest(caches.get(&key).into_iter().flatten().copied());
                let cache = BTreeMap::from_iter(cache);
                let peak = peaks.entry(key.0.to_owned()).or_default();
                for (hour, bytes) in hours.highest(copies) {
                    raise(peak, bytes - cache.get(&hour).unwrap_or(&0.0));
                }
            }
        }
        Ok((!peaks.is_empty()).then_some(peaks))
    }

    async fn hourly(&mut self, series: &str, need: Need) -> Result<Vec<Series>, QueryError> {
        let selector = self.queries.of_containers(series, "");
        self.samples.read(&selector, self.two_weeks(), need).await
    }
}

fn platform(series: &[Series]) -> Input<Option<Platform>> {
    let mut nodes = series
        .iter()
        .flat_map(|it| NODE_LABELS.map(|name| label(&it.labels, name)));

    match nodes.clone().find_map(Platform::of_node) {
        // An address in `instance` says nothing about the platform.
        None if !nodes.any(|node| node.starts_with(char::is_alphabetic)) => Input::Absent,
        found => Input::Read(found),
    }
}
