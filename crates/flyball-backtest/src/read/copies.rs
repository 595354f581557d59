//! Sorts samples into the scrapes that they came from. Two replicas of kube-state-metrics or Prometheus see different syncs, so a
//! scrape never mixes their samples.

use std::collections::BTreeMap;

use flyball_explain::report::past::scrape::{Scrape, Scrapes};

use super::samples::Labels;

/// Unix milliseconds and values, by the labels of their series.
pub(super) type Samples = BTreeMap<Labels, Vec<(i64, f64)>>;

/// The labels that differ between the series of one scrape.
const OWN_LABELS: [&str; 10] = [
    "__name__",
    "horizontalpodautoscaler",
    "condition",
    "status",
    "metric_name",
    "metric_target_type",
    "container",
    "exported_container",
    "deployment",
    "statefulset",
];
/// The time between two scrapes, if there are too few to tell.
const USUAL_INTERVAL_MS: i64 = 30_000;

/// The scrapes of each copy in the order of time, by the labels of that copy.
pub(super) struct Copies(BTreeMap<Labels, Vec<Scrape>>);

impl Copies {
    /// Returns a scrape for each time at which a copy has both replica counts.
    pub(super) fn new(current: &Samples, desired: &Samples) -> Self {
        let by_copy = |samples: &Samples| {
            let mut copies: BTreeMap<Labels, BTreeMap<i64, f64>> = BTreeMap::new();
            for (labels, points) in samples {
                let copy = copies.entry(copy_of(labels)).or_default();
                copy.extend(points.iter().copied());
            }
            copies
        };
        let desired = by_copy(desired);

        let copies = by_copy(current).into_iter().filter_map(|(copy, current)| {
            let desired = desired.get(&copy)?;
            let scrapes = current.into_iter().filter_map(|(at_ms, current)| {
                Some(Scrape {
                    at_ms,
                    current: count(current),
                    desired: count(*desired.get(&at_ms)?),
                    ..Scrape::default()
                })
            });
            Some((copy, scrapes.collect()))
        });
        Self(copies.collect())
    }

    /// Calls `set` with each sample that belongs to a scrape.
    pub(super) fn fill(&mut self, samples: &Samples, set: impl Fn(&mut Scrape, &Labels, f64)) {
        for (labels, points) in samples {
            let Some(scrapes) = self.0.get_mut(&copy_of(labels)) else {
                continue;
            };
            for (at_ms, value) in points {
                if let Ok(index) = scrapes.binary_search_by_key(at_ms, |scrape| scrape.at_ms) {
                    set(&mut scrapes[index], labels, *value);
                }
            }
        }
    }

    /// Follows one copy until it has a gap, and then the copy that has the next scrape.
    pub(super) fn into_scrapes(self) -> Scrapes {
        let mut scrapes = Scrapes {
            interval_ms: self.interval_ms(),
            ..Scrapes::default()
        };
        let copies = self.0.into_values();
        let mut copies: Vec<_> = copies.map(|one| one.into_iter().peekable()).collect();

        loop {
            let reached_ms = scrapes.all.last().map(|last| last.at_ms);
            let upcoming = copies.iter_mut().filter_map(|copy| {
                while copy.next_if(|one| Some(one.at_ms) <= reached_ms).is_some() {}
                Some((copy.peek()?.at_ms, copy))
            });
            let Some((mut last_ms, copy)) = upcoming.min_by_key(|(at_ms, _)| *at_ms) else {
                return scrapes;
            };

            while let Some(next) = copy.next_if(|next| !scrapes.is_gap(last_ms, next.at_ms)) {
                last_ms = next.at_ms;
                scrapes.all.push(next);
            }
        }
    }

    /// Returns the median time between two scrapes of a copy. Prometheus regards a series as ended after five minutes.
    fn interval_ms(&self) -> i64 {
        let pairs = self.0.values().flat_map(|scrapes| scrapes.windows(2));
        let mut all: Vec<_> = pairs.map(|pair| pair[1].at_ms - pair[0].at_ms).collect();
        all.sort_unstable();

        let median = all.get(all.len() / 2);
        median.map_or(USUAL_INTERVAL_MS, |median| *median.min(&300_000))
    }
}

/// Returns a sample as a number of replicas.
pub(super) fn count(value: f64) -> i32 {
    (value as i32).max(0)
}

fn copy_of(labels: &Labels) -> Labels {
    let mut copy = labels.clone();
    copy.retain(|name, _| !OWN_LABELS.contains(&name.as_str()));
    copy
}
