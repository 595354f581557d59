//! Completes the record that the rules for advice read with what the replayed past shows.

use flyball_advice::case::record::spread::SpreadRecord;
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
        ..with_main_container(read, container, past.grid.start)
    }
}

/// Fills the fields that only describe the main container. `replayed` is the time at which the replay begins.
fn with_main_container(mut record: Record, main: &str, replayed: i64) -> Record {
    let all = &record.containers;
    let Some(own) = all.get(main).cloned() else {
        return record;
    };

    let peaks = all.iter().filter_map(|(name, it)| {
        let hours = it.memory.read()?.hourly_peaks.iter();
        Some((name.clone(), hours.copied().fold(0.0, f64::max)))
    });
    record.memory = own.memory.map(|mut memory| {
        memory.peaks = peaks.collect();
        memory
    });
    let killed = all
        .iter()
        .filter(|(_, it)| it.oom_kills.read().is_some_and(|it| !it.is_empty()));
    record.oom_killed = own
        .oom_kills
        .map(|_| killed.map(|(name, _)| name.clone()).collect());
    record.start = own.start;
    record.spread = own.cpu.map(|cpu| {
        let (earlier, later) = cpu
            .steps
            .split_at(cpu.steps.partition_point(|it| it.end < replayed));
        let peaks = [earlier, later].map(|it| {
            it.iter()
                .map(|it| it.mean * it.replicas)
                .fold(0.0, f64::max)
        });
        let several = later.iter().filter(|it| it.replicas > 1.0);
        let moments = several.map(|it| {
            vec![
                it.busiest,
                (it.mean * it.replicas - it.busiest) / (it.replicas - 1.0),
            ]
        });
        SpreadRecord::of(moments, peaks)
    });
    record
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
