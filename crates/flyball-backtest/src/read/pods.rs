//! Reads when each pod was created, and when it was first ready, from whichever series the store has.
//!
//! Only `kube_pod_status_ready_time` has the exact time. Without it, that is halfway between two scrapes of the pod's readiness.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_client::prometheus::{QueryError, Series};

use super::Reader;
use super::need::{HOUR, Need};
use super::query::{CONTAINER_READY, CREATED, POD_READY, READY_TIME};
use super::samples::grouped;
use super::steps::LOOKBACK;

/// If the time of a pod's creation is unknown, it takes the name of an earlier pod so many seconds before it is ready.
const USUAL_START: f64 = 600.0;

/// The times of a pod in Unix seconds.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Pod {
    pub uid: String,
    /// From when its name stands for this pod, and not for an earlier one of a StatefulSet.
    pub since: f64,
    pub created: Option<f64>,
    /// When it was first ready: infinite if it never was, and negative infinite if it already was when the record began.
    pub ready: f64,
}

/// The pods of each name, from the oldest. It is empty if the store shows no readiness.
#[derive(Debug, Default)]
pub(super) struct Pods(BTreeMap<String, Vec<Pod>>);

/// Pods by name and uid.
type Found = BTreeMap<(String, String), Pod>;

impl Pods {
    pub(super) fn named(&self, name: &str) -> &[Pod] {
        self.0.get(name).map_or(&[], Vec::as_slice)
    }

    /// The seconds from the creation of each pod until it was ready. They include the wait for a node, which delays a scale-up.
    pub(super) fn startups(&self) -> Vec<f64> {
        let all = self.0.values().flatten();
        let seconds = all.filter_map(|pod| Some(pod.ready - pod.created?));
        seconds.filter(|it| it.is_finite()).collect()
    }
}

/// Of the pods with one name, the one that had it at this time.
pub(super) fn pod_at(namesakes: &[Pod], at: f64) -> Option<&Pod> {
    let newest = namesakes.iter().rfind(|pod| pod.since <= at);
    newest.or_else(|| namesakes.first())
}

/// From when the usage of that pod is load. All of it is, unless the record shows that the pod was not ready yet.
pub(super) fn ready_from(namesakes: &[Pod], at: f64) -> f64 {
    pod_at(namesakes, at).map_or(f64::NEG_INFINITY, |pod| pod.ready)
}

impl Reader<'_> {
    /// The pods of this `time`. If that costs little, also those from the time `since` on.
    pub(super) async fn pods(&mut self, time: Range<i64>, since: i64) -> Result<Pods, QueryError> {
        let mut found = Found::new();
        if self.inventory.has(READY_TIME) {
            for (key, ready) in self.lowest_of_pods(READY_TIME, since..time.end).await? {
                let pod = Pod {
                    uid: key.1.clone(),
                    since: ready - USUAL_START,
                    created: None,
                    ready,
                };
                found.insert(key, pod);
            }
        }
        if found.is_empty() {
            found = self.pods_by_readiness(time.clone()).await?;
        }

        if !found.is_empty() && self.inventory.has(CREATED) {
            for (key, created) in self.lowest_of_pods(CREATED, time).await? {
                add_creation(&mut found, key, created);
            }
        }

        let mut pods = Pods::default();
        for ((name, _), pod) in found {
            let namesakes = pods.0.entry(name).or_default();
            namesakes.insert(namesakes.partition_point(|it| it.since < pod.since), pod);
        }
        Ok(pods)
    }

    /// The lowest value of a series for each name and uid. A pod that was unready later has the time of that change, too.
    async fn lowest_of_pods(
        &mut self,
        series: &str,
        time: Range<i64>,
    ) -> Result<Vec<((String, String), f64)>, QueryError> {
        let selector = self.queries.of_pods(series, "");
        let series = self.samples.read(&selector, time, Need::Lowest(HOUR));
        let series = series.await?;

        let pods = grouped(&series, |labels| self.inventory.place.pod_and_uid(labels));
        let lowest = pods.into_iter().map(|((name, uid), copies)| {
            let values = copies.iter().flat_map(|it| &it.points).map(|it| it.1);
            let key = (name.to_owned(), uid.to_owned());
            (key, values.fold(f64::INFINITY, f64::min))
        });
        Ok(lowest.collect())
    }

    async fn pods_by_readiness(&mut self, time: Range<i64>) -> Result<Found, QueryError> {
        let (selector, ready_value) = if self.inventory.has(POD_READY) {
            (self.queries.unready(), false)
        } else if self.inventory.has(CONTAINER_READY) {
            (self.queries.of_pods(CONTAINER_READY, ""), true)
        } else {
            return Ok(Found::new());
        };

        let mut readiness = Readiness {
            ready_value,
            interval: self.inventory.step as f64,
            containers: BTreeMap::new(),
        };
        for day in super::days(time) {
            let with_earlier = day.start - 2 * LOOKBACK..day.end;
            let series = self.samples.read(&selector, with_earlier, Need::Every);
            let place = &self.inventory.place;
            readiness.add(&series.await?, |it| {
                let (name, uid) = place.pod_and_uid(&it.labels);
                let container = place.value(&it.labels, "container");
                [name, uid, if ready_value { container } else { "" }].map(str::to_owned)
            });
        }
        Ok(readiness.into_pods())
    }
}

/// A pod that has no time of readiness was never ready.
fn add_creation(found: &mut Found, mut key: (String, String), created: f64) {
    // A scrape can drop the uid of some series only.
    let later = found.range((key.0.clone(), String::new())..);
    let namesakes = later.map(|(it, _)| it).take_while(|it| it.0 == key.0);
    match namesakes.take(2).collect::<Vec<_>>()[..] {
        [only] if key.1.is_empty() => key.clone_from(only),
        [_, _] if key.1.is_empty() => return,
        _ => {}
    }

    let uid = key.1.clone();
    let pod = found.entry(key).or_insert(Pod {
        uid,
        since: created,
        created: None,
        ready: f64::INFINITY,
    });
    pod.since = created;
    pod.created = Some(created);
    if pod.ready.is_finite() {
        pod.ready = pod.ready.max(created);
    }
}

/// What the scrapes of readiness have shown so far.
struct Readiness {
    /// Whether a sample of 1 means ready.
    ready_value: bool,
    /// The seconds between two scrapes.
    interval: f64,
    /// By the pod's name and uid, and the container if the series has one.
    containers: BTreeMap<[String; 3], Pod>,
}

impl Readiness {
    /// Adds series that are later than those before, but overlap them.
    fn add(&mut self, series: &[Series], key: impl Fn(&Series) -> [String; 3]) {
        let mut in_order: Vec<_> = series.iter().collect();
        in_order.sort_by(|one, other| one.points[0].0.total_cmp(&other.points[0].0));

        for one in in_order {
            let key = key(one);
            let known = self.containers.get(&key);
            if known.is_some_and(|pod| pod.ready < f64::INFINITY) {
                continue;
            }

            let first = one.points[0].0;
            let mut values = one.points.iter().map(|(_, it)| *it > 0.0);
            let (created, ready) = match values.position(|it| it == self.ready_value) {
                None => (Some(first - self.interval / 2.0), f64::INFINITY),
                Some(0) if was_scraped_before(series, first, self.interval) => {
                    (Some(first - self.interval), first - self.interval / 2.0)
                }
                Some(0) => (None, f64::NEG_INFINITY),
                Some(index) => {
                    let at = one.points[index].0;
                    let before = one.points[index - 1].0.max(at - self.interval);
                    (Some(first - self.interval / 2.0), before.midpoint(at))
                }
            };

            let pod = Pod {
                uid: key[1].clone(),
                since: known.map_or(first - self.interval, |pod| pod.since),
                created: known.map_or(created, |pod| pod.created),
                ready,
            };
            self.containers.insert(key, pod);
        }
    }

    /// A pod is ready when its last container is.
    fn into_pods(self) -> Found {
        let mut found = Found::new();
        for ([name, uid, _], container) in self.containers {
            let ready = container.ready;
            let pod = found.entry((name, uid)).or_insert(container);
            pod.ready = pod.ready.max(ready);
        }
        found
    }
}

/// Whether any series has a sample of a scrape shortly before this time. If not, a pod that appears then may be an old one.
fn was_scraped_before(series: &[Series], at: f64, interval: f64) -> bool {
    series.iter().any(|one| {
        let earlier = one.points.partition_point(|it| it.0 < at - interval / 2.0);
        let last = one.points[..earlier].last();
        last.is_some_and(|it| it.0 >= at - LOOKBACK as f64)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_ready_time_a_pod_is_ready_between_two_scrapes() {
        let unready = |name: &str, first: i32, values: &[u8]| Series {
            labels: [("pod".to_owned(), name.to_owned())].into(),
            points: Vec::from_iter(
                (first..)
                    .step_by(60)
                    .zip(values)
                    .map(|(at, it)| (at.into(), (*it).into())),
            ),
        };
        let mut readiness = Readiness {
            ready_value: false,
            interval: 60.0,
            containers: BTreeMap::new(),
        };
        let series = [
            unready("a-old", 0, &[0, 0, 1, 0]),
            unready("b-slow", 60, &[1, 1, 0, 1, 0]),
            unready("c-quick", 120, &[0, 0]),
            unready("d-never", 120, &[1, 1]),
            unready("e-after-a-gap", 900, &[0, 0]),
        ];
        readiness.add(&series, |it| {
            [it.labels["pod"].clone(), String::new(), String::new()]
        });

        let times: Vec<_> = readiness.into_pods().into_values().collect();
        let times: Vec<_> = times.iter().map(|it| (it.created, it.ready)).collect();
        let expected = [
            (None, f64::NEG_INFINITY),
            (Some(30.0), 150.0),
            (Some(60.0), 90.0),
            (Some(90.0), f64::INFINITY),
            (None, f64::NEG_INFINITY),
        ];
        assert_eq!(times, expected);
    }
}
