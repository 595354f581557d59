//! Reads what has gone wrong with the pods of a workload: OOM kills, other restarts, evictions and failed probes. Each has the time at which
//! its five minutes end.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use flyball_advice::case::record::container::OomKill;
use flyball_client::prometheus::{QueryError, Series};

use super::Reader;
use super::need::{FIVE_MINUTES, HOUR, Need};
use super::query::{LAST_TERMINATED, RESTARTS};
use super::range::Grid;
use super::samples::{Labels, grouped};
use super::steps::StepValue;

/// **Bound:** the restarts of a container in five minutes. The kubelet waits between two, so a higher count is no real one.
const RESTARTS_MAX: usize = 10;

impl Reader<'_> {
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
        ends.iter_mut()
            .for_each(|it| it.points.retain(|it| it.1 > 0.0));
        ends.retain(|it| !it.points.is_empty());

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

/// The step of each rise of a count, once for each restart.
fn rises(counts: &[StepValue]) -> impl Iterator<Item = usize> {
    counts.windows(2).flat_map(|pair| {
        let rise = (pair[1].1 - pair[0].1) as usize;
        std::iter::repeat_n(pair[1].0, rise.min(RESTARTS_MAX))
    })
}

/// `ended` are the steps at which a container's last end is an OOM kill. Each restart then is one, and so is the appearance of that reason.
fn steps_of_kills(ended: &BTreeSet<usize>, restarts: &[StepValue]) -> Vec<usize> {
    let mut steps: Vec<_> = rises(restarts).filter(|it| ended.contains(it)).collect();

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
