//! Finds out how containers have started. A start begins with the container, because probes count from then, and ends when its pod is first ready.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_advice::case::record::StartRecord;
use flyball_client::prometheus::QueryError;

use super::Reader;
use super::counters::{Counter, Counters};
use super::need::{HOUR, Need};
use super::pods::{Pods, pod_at};
use super::query::CONTAINER_STARTED;

/// The latest starts that count.
const STARTS_MAX: usize = 5;
/// A pod that was unready later has the time of that change. So a longer start is none.
const START_MAX: f64 = 3600.0;
/// The seconds after a pod has become ready in which it may still warm up.
pub(super) const WARM_UP: f64 = 120.0;
/// The seconds after that which show its usual usage.
const SETTLED: f64 = 180.0;

/// The latest starts of each container, from the oldest.
#[derive(Debug, Default)]
pub(super) struct Starts(BTreeMap<String, Vec<Start>>);

#[derive(Debug)]
struct Start {
    pod: String,
    /// The time of the counter's first sample.
    first_sample: f64,
    ready: f64,
    record: StartRecord,
}

impl Starts {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the containers whose counters begin in this `time`. `interval` is the seconds between two scrapes.
    pub(super) fn add(
        &mut self,
        all: &Counters<'_>,
        pods: &Pods,
        time: &Range<i64>,
        interval: f64,
    ) {
        for (container, of_pods) in all {
            let mut lives = Vec::new();
            for (name, counters) in of_pods {
                for own in counters {
                    let begin = own.begin();
                    let Some(pod) = pod_at(pods.named(name), begin) else {
                        continue;
                    };
                    let is_start = begin > time.start as f64
                        && begin <= time.end as f64
                        && (-3.0 * interval..START_MAX).contains(&(pod.ready - begin))
                        && pod.created.is_none_or(|it| pod.ready - it < START_MAX);
                    lives.extend(is_start.then_some((*name, pod, *own)));
                }
            }
            lives.sort_by(|one, other| other.1.ready.total_cmp(&one.1.ready));

            let mut found: Vec<Start> = Vec::new();
            for (name, pod, own) in lives {
                let is_copy = |it: &Start| it.pod == name && (it.ready - pod.ready).abs() < 1.0;
                if found.len() == STARTS_MAX || found.iter().any(is_copy) {
                    continue;
                }

                // It began at some time since the scrape before.
                let begin = (own.begin() - interval / 2.0).max(pod.created.unwrap_or(0.0));
                let others = of_pods.values().flatten().copied();
                found.extend(
                    start_of(begin, pod.ready, own, others, interval).map(|record| Start {
                        pod: name.to_owned(),
                        first_sample: own.begin(),
                        ready: pod.ready,
                        record,
                    }),
                );
            }

            if !found.is_empty() {
                let known = self.0.entry((*container).to_owned()).or_default();
                known.extend(found.into_iter().rev());
                known.drain(..known.len().saturating_sub(STARTS_MAX));
            }
        }
    }

    /// The median start of a container, with the most CPU time of any that took at most twice as long, give or take a scrape.
    pub(super) fn usual(&self, container: &str, interval: f64) -> Option<StartRecord> {
        let starts = self.0.get(container)?.iter().map(|it| it.record);
        let median = |field: fn(StartRecord) -> f64| {
            let mut values: Vec<_> = starts.clone().map(field).collect();
            values.sort_by(f64::total_cmp);
            values.get(values.len() / 2).copied()
        };
        let seconds = median(|it| it.seconds)?;
        let warm_up_cores = median(|it| it.warm_up_cores)?;

        let similar = starts.filter(|it| it.seconds <= seconds + seconds.max(interval));
        Some(StartRecord {
            seconds,
            cpu_seconds: similar.map(|it| it.cpu_seconds).fold(0.0, f64::max),
            warm_up_cores,
        })
    }
}

impl Reader<'_> {
    /// Gives starts their exact length, if the store has the time at which the kubelet has started a container.
    pub(super) async fn time_exactly(&mut self, starts: &mut Starts) -> Result<(), QueryError> {
        let all = starts.0.values().flatten().map(|it| it.ready as i64);
        let time = all.clone().min().zip(all.max());
        let Some((first, last)) = time.filter(|_| self.inventory.has(CONTAINER_STARTED)) else {
            return Ok(());
        };

        let selector = self.queries.of_pods(CONTAINER_STARTED, "");
        let time = first..self.grid.end().min(last + HOUR);
        let series = self.samples.read(&selector, time, Need::Lowest(HOUR));

        let place = &self.inventory.place;
        for one in series.await? {
            let pod = place.value(&one.labels, "pod");
            let starts = starts.0.get_mut(place.value(&one.labels, "container"));
            for start in starts.into_iter().flatten().filter(|it| it.pod == pod) {
                let possible = start.first_sample - 3.0 * self.grid.step as f64..=start.ready;
                if let Some((_, at)) = one.points.iter().find(|it| possible.contains(&it.1)) {
                    start.record.seconds = start.ready - at;
                }
            }
        }
        Ok(())
    }
}

/// `None` if the `own` counter has too few samples.
fn start_of<'c>(
    begin: f64,
    ready: f64,
    own: Counter<'_>,
    others: impl Iterator<Item = Counter<'c>>,
    interval: f64,
) -> Option<StartRecord> {
    // Rare scrapes need more time for two samples.
    let warm = ready + WARM_UP.max(2.25 * interval);
    let warming = own.cores_between(ready, warm)?;

    // No sample falls on the second at which it became ready.
    let (before, after) = own.0.split_at(own.0.partition_point(|it| it.0 < ready));
    let after = after.first()?;
    let before = before.last().map_or(0.0, |(_, it)| *it);
    let cpu_seconds = (after.1 - warming * (after.0 - ready)).max(before);

    // Older pods show what the load takes at that time. One that started shortly before this one may still warm up.
    let older = others.filter(|it| it.begin() < begin - WARM_UP);
    let of_load = older
        .filter_map(|it| it.cores_between(ready, warm))
        .reduce(f64::min);
    let of_load = of_load.or_else(|| own.cores_between(warm, warm + SETTLED))?;

    Some(StartRecord {
        seconds: (ready - begin).max(0.0),
        cpu_seconds,
        warm_up_cores: (warming - of_load).max(0.0),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_has_the_cpu_until_the_pod_is_ready_and_what_it_then_uses_beyond_older_pods() {
        let counter = |from: i32, used: fn(f64) -> f64| -> Vec<_> {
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
        let others = [Counter(&older), Counter(&as_new)].into_iter();
        assert_eq!(
            start_of(0.0, 50.0, Counter(&own), others, 30.0),
            Some(expected)
        );
    }
}
