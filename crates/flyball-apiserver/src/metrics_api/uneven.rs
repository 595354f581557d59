//! Samples as uneven as those of a real node, for workloads with `"uneven": true` in their scrape settings.
//!
//! A kubelet measures each pod at its own times. metrics-server reports the last point before its scrape, with the time since the
//! point of the scrape before as the window. The same pod and time always give the same sample.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use flyball_api::object::name;
use flyball_api::time::UnixMs;
use flyball_workloads::load::sample::{SCRAPE, Sampler};
use flyball_workloads::object::annotation;
use serde_json::Value;

/// Go walks a small map from one of this many places, and metrics-server keeps the containers of a pod in a map.
const MAP_PLACES: i64 = 8;

pub(super) fn is_wanted(workload: &Value) -> bool {
    let settings = annotation(workload, SCRAPE).and_then(|text| serde_json::from_str(text).ok());
    settings.is_some_and(|settings: Value| settings["uneven"] == true)
}

/// Gives the sample of a pod its own time and window. Without an interval between scrapes, nothing changes.
pub(super) fn shift(sampler: &mut Sampler<'_>, pod: &Value) {
    let interval_ms = sampler.scrape.interval_ms;
    if interval_ms > 0 {
        let point = |scrape_ms| scrape_ms - 1000 * chance(pod, scrape_ms, interval_ms / 1500 + 1);
        let before = point(sampler.at_ms - interval_ms);
        let last = point(sampler.at_ms);
        sampler.at_ms = last;
        sampler.scrape.window_ms = last - before;
    }
}

/// Puts the containers of a pod in their order in a response at this time.
pub(super) fn reorder<T>(containers: &mut [T], pod: &Value, now_ms: UnixMs) {
    let first = chance(pod, now_ms, MAP_PLACES) as usize;
    if first < containers.len() {
        containers.rotate_left(first);
    }
}

/// A number from zero to below `limit`.
fn chance(pod: &Value, at_ms: UnixMs, limit: i64) -> i64 {
    let mut hasher = DefaultHasher::new();
    (name(pod), at_ms).hash(&mut hasher);
    (hasher.finish() as i64).rem_euclid(limit)
}
