//! Reads the requests and limits that the containers of a workload had during the replay, including those of native sidecars.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use flyball_client::prometheus::{QueryError, Series};

use super::Reader;
use super::cpu::CpuUsage;
use super::need::{HOUR, Need};
use super::pods::Pods;
use super::range::Column;
use super::steps::raise;
use crate::pod::Amount;

/// The highest amount of any pod that serves, by container.
pub(crate) type Amounts = BTreeMap<Amount, BTreeMap<String, Column>>;

impl Reader<'_> {
    pub(super) async fn amounts(
        &mut self,
        pods: &Pods,
        cpu: &CpuUsage,
    ) -> Result<Amounts, QueryError> {
        let place = &self.inventory.place;

        let mut amounts = Amounts::new();
        for (part, of_cpu, of_memory) in [
            ("requests", Amount::CpuRequest, Amount::MemoryRequest),
            ("limits", Amount::CpuLimit, Amount::MemoryLimit),
        ] {
            let time = self.replayed();
            for series in self.hourly_amounts(part, "cpu|memory", time).await? {
                let (pod, uid) = place.pod_and_uid(&series.labels);
                let Some(serving) = self.serving(pod, uid, pods, cpu) else {
                    continue;
                };

                let is_cpu = place.value(&series.labels, "resource") == "cpu";
                let containers = amounts.entry(if is_cpu { of_cpu } else { of_memory });
                let container = place.value(&series.labels, "container").to_owned();
                let column = containers.or_default().entry(container);
                let column = column.or_insert_with(|| self.grid.empty_column());

                for (end, value) in series.points {
                    let end = end as i64;
                    let hour = self.grid.within(&((end - 1) / HOUR * HOUR..end));
                    let steps = hour.start.max(serving.start)..hour.end.min(serving.end);
                    for highest in column.get_mut(steps).unwrap_or_default() {
                        raise(highest, value);
                    }
                }
            }
        }
        Ok(amounts)
    }

    /// The names of the init containers that keep running.
    pub(super) async fn native_sidecars(&mut self) -> Result<BTreeSet<String>, QueryError> {
        let more = ",restart_policy=\"Always\"";
        let selector = self.queries.of_pods("kube_pod_init_container_info", more);
        let series = self
            .samples
            .read(&selector, self.replayed(), Need::Last(HOUR))
            .await?;

        let name = |it: &Series| self.inventory.place.value(&it.labels, "container").into();
        Ok(series.iter().map(name).collect())
    }

    /// The `requests` or `limits` of each container and native sidecar. `resources` is a regular expression.
    pub(super) async fn hourly_amounts(
        &mut self,
        part: &str,
        resources: &str,
        time: Range<i64>,
    ) -> Result<Vec<Series>, QueryError> {
        let more = format!(",resource=~\"{resources}\"");
        let name = format!("resource_{part}");
        self.of_each_container(&name, &more, time, Need::Last(HOUR))
            .await
    }

    /// A series of kube-state-metrics for each container and native sidecar. `name` is what follows `kube_pod_container_`.
    pub(super) async fn of_each_container(
        &mut self,
        name: &str,
        more: &str,
        time: Range<i64>,
        need: Need,
    ) -> Result<Vec<Series>, QueryError> {
        let [ordinary, init] = ["container", "init_container"].map(|kind| {
            self.queries
                .of_pods(&format!("kube_pod_{kind}_{name}"), more)
        });

        let mut series = self.samples.read(&ordinary, time.clone(), need).await?;
        if !self.sidecars.is_empty() {
            let mut init = self.samples.read(&init, time, need).await?;
            init.retain(|it| {
                self.sidecars
                    .contains(self.inventory.place.value(&it.labels, "container"))
            });
            series.extend(init);
        }
        Ok(series)
    }

    /// The steps in which a pod has been ready and has CPU samples. An evicted pod keeps its series, with the amounts of an old version.
    fn serving(&self, name: &str, uid: &str, pods: &Pods, cpu: &CpuUsage) -> Option<Range<usize>> {
        let mut time = f64::NEG_INFINITY..f64::INFINITY;
        if !cpu.seen.is_empty() {
            let seen = cpu.seen.get(name)?;
            time = seen.start..seen.end + self.grid.step as f64;
        }

        let mut namesakes = pods.named(name).iter().skip_while(|pod| pod.uid != uid);
        if let Some(own) = namesakes.next() {
            time.start = time.start.max(own.ready);
            time.end = namesakes
                .next()
                .map_or(time.end, |it| time.end.min(it.since));
        }
        Some(self.grid.first_from(time.start)..self.grid.first_from(time.end))
    }
}
