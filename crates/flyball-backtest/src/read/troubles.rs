//! Reads what has gone wrong with the pods of a workload: OOM kills, other restarts, evictions and failed probes. Each has the time at which
//! its five minutes end.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use flyball_advice::case::record::container::OomKill;
use flyball_client::prometheus::{QueryError, Series};
use flyball_manifest::scaled_workload::Input;

use super::need::{FIVE_MINUTES, HOUR, Need};
use super::pods::{Pods, ready_from};
use super::query::{LAST_TERMINATED, POD_REASON, PROBES, RESTARTS};
use super::range::Grid;
use super::samples::{Labels, container_and_pod, grouped, label};
use super::sizing::input;
use super::steps::StepValue;
use super::{Reader, Usage};

/// **Bound:** the restarts of a container in five minutes. The kubelet waits between two, so a higher count is no real one.
const RESTARTS_MAX: usize = 10;
/// A probe has failed if it does so this often in five minutes. That is the default of `failureThreshold`.
const FAILURES_MIN: usize = 3;

/// The troubles during the replay, apart from OOM kills.
#[derive(Clone, Debug, Default)]
pub(crate) struct Troubles {
    pub restarts: Input<Vec<Trouble>>,
    pub evictions: Input<Vec<Trouble>>,
    pub failed_probes: Input<Vec<Trouble>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Trouble {
    pub pod: String,
    /// Empty for an eviction.
    pub container: String,
    /// In Unix seconds.
    pub at: i64,
}

impl Trouble {
    fn new((container, pod): (&str, &str), at: i64) -> Self {
        Self {
            pod: pod.to_owned(),
            container: container.to_owned(),
            at,
        }
    }
}

impl Reader<'_> {
    /// `failed` gets the error of the first query that fails.
    pub(crate) async fn troubles(
        &mut self,
        usage: &Usage,
        failed: &mut Option<String>,
    ) -> Result<Troubles, QueryError> {
        let grid = Grid::around(&self.replayed(), FIVE_MINUTES);
        let restarts = input(self.restarts(grid).await, "restarts", failed)?;
        let known = restarts.read().into_iter().flatten().collect();
        let probes = self.failed_probes(grid, &usage.pods, &known).await;

        Ok(Troubles {
            failed_probes: input(probes, "failed probes", failed)?,
            evictions: input(self.evictions(grid).await, "evictions", failed)?,
            restarts,
        })
    }

    async fn restarts(&mut self, grid: Grid) -> Result<Option<Vec<Trouble>>, QueryError> {
        let counts = self
            .restart_counts(self.replayed(), Need::Highest(FIVE_MINUTES))
            .await?;
        let place = &self.inventory.place;

        let mut restarts = Vec::new();
        let key = |labels| (place.value(labels, "container"), place.pod_and_uid(labels));
        for ((container, (pod, _)), copies) in grouped(&counts, key) {
            let counts = from_zero(grid.highest(copies));
            restarts.extend(
                each_restart(&counts).map(|it| Trouble::new((container, pod), grid.time(it))),
            );
        }
        Ok((!counts.is_empty()).then_some(restarts))
    }

    /// An evicted pod keeps its reason until it is deleted. One that had it from the beginning is left out.
    async fn evictions(&mut self, grid: Grid) -> Result<Option<Vec<Trouble>>, QueryError> {
        if !self.inventory.has(POD_REASON) {
            return Ok(None);
        }
        let selector = self.queries.of_pods(POD_REASON, ",reason=\"Evicted\"");
        let series = self
            .samples
            .read(&selector, self.replayed(), Need::Highest(FIVE_MINUTES))
            .await?;

        let pods = grouped(&series, |labels| self.inventory.place.pod_and_uid(labels));
        let evictions = pods.into_iter().filter_map(|((pod, _), copies)| {
            let (step, _) = rises(&from_zero(grid.highest(copies))).next()?;
            Some(Trouble::new(("", pod), grid.time(step)))
        });
        Ok(Some(evictions.collect()))
    }

    /// Probes usually fail while a pod starts or ends. So they only count in between, or if they end a container.
    async fn failed_probes(
        &mut self,
        grid: Grid,
        pods: &Pods,
        restarts: &BTreeSet<&Trouble>,
    ) -> Result<Option<Vec<Trouble>>, QueryError> {
        if !self.inventory.has(PROBES) {
            return Ok(None);
        }
        let selector = self.queries.failed_probes();
        let series = self
            .samples
            .read(&selector, self.replayed(), Need::Highest(FIVE_MINUTES))
            .await?;

        let mut failed = BTreeSet::new();
        let key = |labels| {
            (
                container_and_pod(labels),
                label(labels, "pod_uid"),
                label(labels, "probe_type"),
            )
        };
        for ((own, _, kind), copies) in grouped(&series, key) {
            let counts = from_zero(grid.highest(copies));
            let last = counts.last().map_or(0, |it| it.0);

            for (step, _) in rises(&counts).filter(|(_, failures)| *failures >= FAILURES_MIN) {
                let trouble = Trouble::new(own, grid.time(step));
                let ready = ready_from(pods.named(own.1), trouble.at as f64);
                let is_serving = ready < (trouble.at - 2 * FIVE_MINUTES) as f64 && step + 1 < last;
                // After any restart, the probes of startup and readiness fail until the container is up again.
                let has_failed = if restarts.contains(&trouble) {
                    kind == "Liveness" || ready > trouble.at as f64
                } else {
                    is_serving
                };
                failed.extend(has_failed.then_some(trouble));
            }
        }
        Ok(Some(failed.into_iter().collect()))
    }

    /// The OOM kills of each container in two weeks; `None` if the store would not show one. A kill before that time, which is still the
    /// container's last end, has the time at which it is first seen.
    pub(super) async fn oom_kills(
        &mut self,
    ) -> Result<Option<BTreeMap<String, Vec<OomKill>>>, QueryError> {
        self.inventory.check_not_refused(LAST_TERMINATED)?;
        let time = self.two_weeks();
        let need = Need::Highest(FIVE_MINUTES);

        let name = "status_last_terminated_reason";
        let more = ",reason=\"OOMKilled\"";
        let mut ends = self
            .of_each_container(name, more, time.clone(), need)
            .await?;
        ends.retain_mut(|series| {
            series.points.retain(|(_, value)| *value > 0.0);
            !series.points.is_empty()
        });

        if ends.is_empty() {
            // kube-state-metrics only has this series for containers that have ended. If no pod of the cluster has it, it may have been dropped.
            let is_shown = self.inventory.has(LAST_TERMINATED) || self.never_restarted().await?;
            return Ok(is_shown.then(BTreeMap::new));
        }

        let restarts = self.restart_counts(time.clone(), need).await?;
        let limits = self
            .hourly_amounts("limits", "memory", time.clone())
            .await?;
        let place = &self.inventory.place;
        let key = |labels: &Labels| {
            let (pod, uid) = place.pod_and_uid(labels);
            [place.value(labels, "container"), pod, uid].map(str::to_owned)
        };
        let [ends, restarts, limits] = [&ends, &restarts, &limits].map(|it| grouped(it, key));

        let grid = Grid::around(&time, FIVE_MINUTES);
        let mut kills = BTreeMap::<_, Vec<_>>::new();
        for (key, copies) in ends {
            let ended = grid.highest(copies).into_iter().map(|it| it.0).collect();
            let restarts = grid.highest(restarts.get(&key).into_iter().flatten().copied());
            let limits = limits
                .get(&key)
                .into_iter()
                .flatten()
                .flat_map(|it| &it.points);

            let kill = |step| {
                let at = grid.time(step).min(time.end);
                let later = limits.clone().filter(|it| it.0 >= at as f64);
                let limit = later.min_by(|one, other| one.0.total_cmp(&other.0));
                let limit = limit.or_else(|| limits.clone().last()).map(|it| it.1);
                OomKill { at, limit }
            };
            let own = kills.entry(key[0].clone()).or_default();
            own.extend(steps_of_kills(&ended, &restarts).into_iter().map(kill));
            own.sort_by_key(|it| it.at);
        }
        Ok(Some(kills))
    }

    /// Whether the store shows that no container was started again, and so none was killed.
    async fn never_restarted(&mut self) -> Result<bool, QueryError> {
        let need = Need::Highest(HOUR);
        let counts = self.restart_counts(self.two_weeks(), need).await?;
        let mut values = counts.iter().flat_map(|it| &it.points);
        Ok(!counts.is_empty() && values.all(|(_, count)| *count == 0.0))
    }

    async fn restart_counts(
        &mut self,
        time: Range<i64>,
        need: Need,
    ) -> Result<Vec<Series>, QueryError> {
        if !self.inventory.has(RESTARTS) {
            return Ok(Vec::new());
        }
        self.of_each_container("status_restarts_total", "", time, need)
            .await
    }
}

/// The counts of a series, which were 0 before it appeared. That is unknown for one that is there from the first step with a value.
fn from_zero(mut counts: Vec<StepValue>) -> Vec<StepValue> {
    if let Some((first, _)) = counts.first().filter(|(step, _)| *step > 1) {
        counts.insert(0, (first - 1, 0.0));
    }
    counts
}

/// The step and the height of each rise of a count.
fn rises(counts: &[StepValue]) -> impl Iterator<Item = (usize, usize)> {
    let all = counts
        .windows(2)
        .map(|pair| (pair[1].0, (pair[1].1 - pair[0].1) as usize));
    all.filter(|(_, rise)| *rise > 0)
}

/// The step of each restart.
fn each_restart(counts: &[StepValue]) -> impl Iterator<Item = usize> {
    rises(counts).flat_map(|(step, rise)| std::iter::repeat_n(step, rise.min(RESTARTS_MAX)))
}

/// `ended` are the steps at which a container's last end is an OOM kill. Each restart then is one, and so is the appearance of that reason.
fn steps_of_kills(ended: &BTreeSet<usize>, restarts: &[StepValue]) -> Vec<usize> {
    let mut steps: Vec<_> = each_restart(restarts)
        .filter(|it| ended.contains(it))
        .collect();

    let first = ended.first().copied();
    let is_counted = |first: &usize| steps.first().is_some_and(|it| *it <= first + 1);
    if let Some(first) = first.filter(|it| !is_counted(it)) {
        steps.insert(0, first);
    }
    steps
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kill_is_a_restart_with_that_reason_or_the_reason_alone() {
        for (ended, counts, expected) in [
            (2..6, &[0, 0, 1, 1, 3, 3][..], &[2, 4, 4][..]),
            (2..4, &[0, 0, 0, 1, 1, 2], &[3]),
            (0..6, &[5, 5, 5, 5, 6, 6], &[0, 4]),
            (3..6, &[], &[3]),
        ] {
            let counts = Vec::from_iter(counts.iter().map(|it| f64::from(*it)).enumerate());
            assert_eq!(steps_of_kills(&ended.collect(), &counts), expected);
        }
    }
}
