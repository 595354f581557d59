//! Delays the metrics of a workload that come from a slow monitoring service.

use flyball_api::metric_kind::age::MetricAge;
use flyball_api::metric_kind::kind::MetricKind;
use flyball_text::screen::duration::duration_in_words;
use serde_json::{Value, json};

use crate::scenario::keda::loaded;

/// Sets the `scrape` of a scenario's workload to that of its oldest metric, and returns a note unless the user has stated it. `manifest` is the autoscaler that the user
/// has written. `None` if no metric is known to be old.
///
/// A workload has one `scrape` for all its metrics. So one that it already has only gives way for a simulated queue.
pub fn apply_metric_age(manifest: &Value, workload: &mut Value) -> Option<String> {
    let metrics = loaded(&workload["hpa"]);
    let ages = metrics
        .iter()
        .filter_map(|it| MetricKind::age(it, manifest));
    let age = ages.max_by_key(|it| it.seconds())?;

    let MetricAge {
        source,
        interval,
        window,
        lag,
    } = age;
    if !workload["scrape"].is_null() && workload["load"]["queues"].is_null() {
        return Some(format!(
            "all metrics get the same delays, so the longer ones of {source} are not simulated"
        ));
    }

    let [every, over, later] = [interval, window, lag].map(|seconds| format!("{seconds}s"));
    workload["scrape"] = json!({"interval": every, "window": over, "lag": later});

    if MetricAge::annotated(manifest).is_some() {
        return None;
    }

    let part = |words: &str, seconds| {
        (seconds > 0).then(|| format!(", {words} {}", duration_in_words(seconds)))
    };
    Some(format!(
        "assuming the delays of {source}: a sample every {}{}{}",
        duration_in_words(interval),
        part("averaged over", window).unwrap_or_default(),
        part("with a lag of", lag).unwrap_or_default()
    ))
}
