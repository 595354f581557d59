//! Completes the record that the rules for advice read with what the replayed past shows.

use flyball_advice::case::record::{CpuRecord, Record};
use flyball_api::pod::admitted::AdmittedPod;
use serde_json::Value;

use crate::past::{Past, Throttling};
use crate::read::query::CpuRate;

const WEEK: i64 = 7 * 86_400;

/// What was `read` for the sizes of this `container`, together with the past.
pub(crate) fn with_past(
    read: Record,
    past: &Past,
    hpa: &Value,
    container: &str,
    cpu_rate: CpuRate,
) -> Record {
    Record {
        cpu: match cpu_rate {
            CpuRate::Smoothed => CpuRecord::Smoothed,
            CpuRate::Latest => CpuRecord::of_step(past.grid.step as f64),
        },
        was_changed: was_changed(past, hpa, container),
        may_be_throttled: past.throttling != Throttling::Rare,
        gaps: [&past.gaps[..], &read.gaps].concat(),
        ..read
    }
}

/// Whether a bound or a request of this container has changed in the last week of the record, or since.
fn was_changed(past: &Past, hpa: &Value, container: &str) -> bool {
    let first = past.grid.count.saturating_sub(past.grid.steps(WEEK));
    let first = past.places.partition_point(|place| *place < first);

    let mut bounds = ["minReplicas", "maxReplicas"]
        .into_iter()
        .zip(&past.settings);
    let has_other_bound = bounds.any(|(field, recorded)| {
        let today = hpa["spec"][field].as_f64().unwrap_or(f64::NAN);
        recorded[first..].iter().any(|it| (it - today).abs() > 0.5)
    });

    let requests = |pod: &AdmittedPod| ["cpu", "memory"].map(|it| pod.request(it, Some(container)));
    let mut edits = past.pods.windows(2).filter(|pair| pair[1].0 >= first);
    has_other_bound || edits.any(|pair| requests(&pair[0].1) != requests(&pair[1].1))
}
