//! Reads the CPU usage of each container once: every sample for the replay, and rates for the rest of the two weeks. The load, the busiest
//! pod and the starts all come from that.
//!
//! **Bound:** the samples of one day are in memory at a time.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_advice::case::record::cpu_use::{CpuUse, UseStep};
use flyball_client::prometheus::QueryError;

use super::counters::{Counter, Counters, counters};
use super::need::{FIVE_MINUTES, HOUR, Need, Point};
use super::pods::{Pod, Pods, ready_from};
use super::query::{CPU, CpuRate, PERIODS, THROTTLED};
use super::range::{Column, Grid};
use super::samples::{container_and_pod, grouped};
use super::starts::{Starts, WARM_UP};
use super::steps::{StepValue, add, highest_of_copies, mean_of_copies, raise};
use super::{Reader, days};

/// The seconds before and after a time that are read with it, so that a start at its edge is whole.
const MARGIN: i64 = 1200;
/// **Bound:** the times before the replay that are searched for a start, if the replay has none.
const EARLIER_STARTS_MAX: usize = 3;

/// What the counters of a workload show.
#[derive(Debug, Default)]
pub(super) struct CpuUsage {
    containers: BTreeMap<String, ContainerUsage>,
    /// From the first to the last sample of each pod's name.
    pub seen: BTreeMap<String, Range<f64>>,
    pub starts: Starts,
}

/// One container in all pods.
#[derive(Debug)]
struct ContainerUsage {
    /// For each step of the replay: the cores of all pods that have been ready, and the number of those.
    latest: Column,
    smoothed: Column,
    pods: Column,
    /// For each five minutes of the two weeks.
    warm: Vec<WarmPods>,
}

/// The mean cores of the pods that have warmed up.
#[derive(Clone, Copy, Debug, Default)]
struct WarmPods {
    count: f64,
    sum: f64,
    highest: f64,
}

impl ContainerUsage {
    fn add_warm_pod(&mut self, means: impl Iterator<Item = StepValue>) {
        for (step, cores) in mean_of_copies(means) {
            let pods = &mut self.warm[step];
            pods.count += 1.0;
            pods.sum += cores;
            raise(&mut pods.highest, cores);
        }
    }
}

impl CpuUsage {
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.containers.keys().map(String::as_str)
    }

    /// The cores that all pods use in this container, or in all if the name is empty. The column is empty without such a container.
    ///
    /// What a pod uses before it is first ready is no load, and the controller ignores it. It does count a pod that fails its readiness
    /// probe later. Upstream: `groupPods`, 1.37.2.
    pub(super) fn load(&self, container: &str, rate: CpuRate) -> Column {
        let all = self.containers.iter();
        let chosen = all.filter(|(name, _)| container.is_empty() || *name == container);

        let mut total = Column::new();
        for (_, usage) in chosen {
            let cores = match rate {
                CpuRate::Latest => &usage.latest,
                CpuRate::Smoothed => &usage.smoothed,
            };
            total.resize(cores.len(), f64::NAN);
            let known = total.iter_mut().zip(cores).filter(|(_, it)| !it.is_nan());
            known.for_each(|(sum, cores)| add(sum, *cores));
        }
        total
    }

    /// The pods that have a load, at each step of the replay.
    pub(super) fn pods(&self, grid: Grid) -> Column {
        let mut most = grid.empty_column();
        for usage in self.containers.values() {
            let both = most.iter_mut().zip(&usage.pods);
            both.for_each(|(most, pods)| raise(most, *pods));
        }
        most
    }

    /// This container's part of the load, from 0 to 1: a high one among the hours, without the few highest.
    pub(super) fn share(&self, container: &str, grid: Grid) -> Option<f64> {
        let [own, all] = [container, ""].map(|it| self.load(it, CpuRate::Latest));
        let sum = |cores: &[f64]| cores.iter().filter(|it| !it.is_nan()).sum::<f64>();

        let hours = own
            .chunks(grid.steps(HOUR))
            .zip(all.chunks(grid.steps(HOUR)));
        let mut shares: Vec<_> = hours.map(|(own, all)| sum(own) / sum(all)).collect();
        shares.retain(|it| *it > 0.0);
        shares.sort_by(|one, other| other.total_cmp(one));
        shares.get(shares.len() / 20).copied()
    }

    /// `wanted` has the replicas at each step of the `weeks`. Where it has none, the pods are counted.
    pub(super) fn use_of(&self, container: &str, weeks: Grid, wanted: &[f64]) -> Option<CpuUse> {
        let all = self.containers.get(container)?.warm.iter().zip(wanted);
        let used = all.enumerate().filter(|(_, (pods, _))| pods.count > 0.0);

        let steps = used.map(|(step, (pods, wanted))| UseStep {
            end: weeks.time(step),
            busiest: pods.highest,
            mean: pods.sum / pods.count,
            replicas: if *wanted > 0.0 { *wanted } else { pods.count },
        });
        let steps: Vec<_> = steps.collect();
        (!steps.is_empty()).then_some(CpuUse { steps })
    }

    fn container(&mut self, name: &str, grid: Grid, weeks: Grid) -> &mut ContainerUsage {
        let entry = self.containers.entry(name.to_owned());
        entry.or_insert_with(|| ContainerUsage {
            latest: grid.empty_column(),
            smoothed: grid.empty_column(),
            pods: grid.empty_column(),
            warm: vec![WarmPods::default(); weeks.count],
        })
    }

    /// Adds the steps of one `day`.
    fn add(&mut self, all: &Counters<'_>, pods: &Pods, day: &Range<i64>, grid: Grid, weeks: Grid) {
        for (container, of_pods) in all {
            for (pod, counters) in of_pods {
                for counter in counters {
                    let seen = self.seen.entry((*pod).to_owned());
                    let seen = seen.or_insert_with(|| counter.begin()..counter.end());
                    *seen = seen.start.min(counter.begin())..seen.end.max(counter.end());
                }

                let namesakes = pods.named(pod);
                let ready = |counter: &Counter<'_>| ready_from(namesakes, counter.begin());
                let cores = |rate| {
                    let each = counters.iter();
                    each.flat_map(move |it| it.cores(grid, grid.within(day), rate, ready(it)))
                };

                let usage = self.container(container, grid, weeks);
                for (step, cores) in highest_of_copies(cores(CpuRate::Latest)) {
                    add(&mut usage.latest[step], cores);
                    add(&mut usage.pods[step], 1.0);
                }
                for (step, cores) in mean_of_copies(cores(CpuRate::Smoothed)) {
                    add(&mut usage.smoothed[step], cores);
                }

                // A container that is started again warms up again.
                usage.add_warm_pod(counters.iter().flat_map(|it| {
                    let warm = ready(it).max(it.begin()) + WARM_UP;
                    it.means(weeks, weeks.within(day), warm)
                }));
            }
        }
    }
}

impl Reader<'_> {
    /// The usage during the replay.
    pub(super) async fn cpu(&mut self, pods: &Pods) -> Result<CpuUsage, QueryError> {
        self.inventory.check_not_refused(CPU)?;
        let mut usage = CpuUsage::default();
        if !self.inventory.has(CPU) {
            return Ok(usage);
        }

        let selector = self.queries.of_containers(CPU, "");
        for day in days(self.replayed()) {
            let time = self.with_margins(&day);
            let series = self.samples.read(&selector, time, Need::Every).await?;

            let all = counters(&series);
            usage.add(&all, pods, &day, self.grid, self.weeks());
            usage.starts.add(&all, pods, &day, self.grid.step as f64);
        }
        Ok(usage)
    }

    /// Adds the time before the replay.
    pub(super) async fn add_earlier_cpu(
        &mut self,
        usage: &mut CpuUsage,
        pods: &Pods,
    ) -> Result<(), QueryError> {
        if !self.inventory.has(CPU) {
            return Ok(());
        }

        let weeks = self.weeks();
        let time = self.two_weeks().start..self.replayed().start;
        let selector = self.queries.of_containers(CPU, "");
        let need = Need::rate(self.grid.step);
        let series = self.samples.read(&selector, time.clone(), need).await?;

        for ((container, pod), copies) in grouped(&series, container_and_pod) {
            let namesakes = pods.named(pod);
            let rates = copies
                .iter()
                .flat_map(|it| warm_rates(&it.points, namesakes, &time, need.window()));
            let means = rates.map(|(at, cores)| (weeks.first_from(at), cores));
            let usage = usage.container(container, self.grid, weeks);
            usage.add_warm_pod(means.filter(|(step, _)| *step < weeks.count));
        }

        let mut begins: Vec<_> = series.iter().map(|it| it.points[0].0 as i64).collect();
        begins.retain(|at| *at > time.start + FIVE_MINUTES);
        begins.sort_by_key(|at| -at);
        begins.dedup_by(|earlier, later| *later - *earlier < MARGIN);

        for begin in begins.into_iter().take(EARLIER_STARTS_MAX) {
            if !usage.starts.is_empty() {
                break;
            }
            let around = begin - MARGIN..begin;
            let time = self.with_margins(&around);
            let pods = self.pods(time.clone(), time.start).await?;
            let series = self.samples.read(&selector, time, Need::Every).await?;
            let interval = self.grid.step as f64;
            usage
                .starts
                .add(&counters(&series), &pods, &around, interval);
        }
        Ok(())
    }

    fn with_margins(&self, time: &Range<i64>) -> Range<i64> {
        time.start - MARGIN..self.grid.end().min(time.end + MARGIN)
    }

    /// For each five minutes of the replay, the part of the periods in which the most throttled container was throttled.
    pub(super) async fn throttled(&mut self) -> Result<Column, QueryError> {
        let grid = Grid::around(&self.replayed(), FIVE_MINUTES);
        let throttled = self.rates_of_containers(THROTTLED, grid).await?;
        let periods = self.rates_of_containers(PERIODS, grid).await?;

        let mut parts = grid.empty_column();
        for (container, throttled) in throttled {
            let all = throttled
                .iter()
                .zip(periods.get(&container).into_iter().flatten());
            for (part, (throttled, all)) in parts.iter_mut().zip(all) {
                raise(part, throttled / all);
            }
        }
        Ok(parts)
    }

    /// The sum of all pods for each container.
    async fn rates_of_containers(
        &mut self,
        series: &str,
        grid: Grid,
    ) -> Result<BTreeMap<String, Column>, QueryError> {
        let selector = self.queries.of_containers(series, "");
        let need = Need::rate(self.grid.step);
        let series = self.samples.read(&selector, self.replayed(), need).await?;

        let mut sums = BTreeMap::new();
        for ((container, _), copies) in grouped(&series, container_and_pod) {
            let sums = sums.entry(container.to_owned());
            let sums = sums.or_insert_with(|| grid.empty_column());
            for (step, rate) in grid.highest(copies) {
                add(&mut sums[step], rate);
            }
        }
        Ok(sums)
    }
}

/// The `rates` of a series in this `time`, without those whose `window` has the container's start, its warm-up or its end.
fn warm_rates(
    rates: &[Point],
    namesakes: &[Pod],
    time: &Range<i64>,
    window: i64,
) -> impl Iterator<Item = Point> {
    let first = rates[0].0;
    let last = rates[rates.len() - 1].0;
    let begins = first > (time.start + FIVE_MINUTES) as f64;
    let ends = last < time.end as f64;

    rates.iter().copied().filter(move |(at, _)| {
        let from = at - window as f64;
        let ready = ready_from(namesakes, *at);
        // If the pod's readiness doesn't show when this container began, it was at its first rate at the latest.
        let is_known = ready > first - 2.0 * window as f64;
        let is_warm = from >= ready + WARM_UP && (!begins || is_known || from >= first + WARM_UP);
        is_warm && !(ends && *at >= last)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn earlier_rates_have_no_start_no_warm_up_and_no_end() {
        let rates =
            |steps: Range<i32>| Vec::from_iter(steps.map(|it| (f64::from(it) * 300.0, 1.0)));
        let pod = |ready| Pod {
            uid: String::new(),
            since: 0.0,
            created: None,
            ready,
        };

        for (steps, pods, expected) in [
            (1..11, vec![], 1..11),
            (3..9, vec![], 5..8),
            (3..11, vec![pod(700.0)], 4..11),
            (3..11, vec![pod(1500.0)], 7..11),
            (3..11, vec![pod(f64::INFINITY)], 0..0),
        ] {
            let found = Vec::from_iter(warm_rates(&rates(steps), &pods, &(0..3000), 300));
            assert_eq!(found, rates(expected), "{pods:?}");
        }
    }
}
