//! Converts decisions of a controller to the format of a simulated run, so that the page shows both
//! in the same way. Between two syncs, the values of the earlier one are used.

use std::collections::BTreeMap;

use flyball_core::final_reason::FinalReason;
use flyball_core::time::Instant;
use flyball_panel_engine::otherwise::Otherwise;
use flyball_scenario::output::report::SyncReport;
use flyball_sim::recording::Decided;
use flyball_sim::run::Pods;
use flyball_trace::record::DecisionRecord;
use flyball_trace::step::{Compared, Limit, Measure, PodCounts, Step};
use serde_json::{Value, json};

/// Seconds that are shown after the latest decision. Without them it would have no width.
const TAIL_SECONDS: i32 = 1;

/// The values of one sync for the metric in the chart.
#[derive(Clone, Copy, Default)]
struct Measured<'r> {
    metric: &'r str,
    pods: Option<PodCounts>,
    first: Option<Measure>,
    band: Option<[f64; 2]>,
}

/// The run; `None` if there are no decisions.
pub(super) fn of(records: &[DecisionRecord]) -> Option<Value> {
    let first = records.first()?;
    let last = records.last()?;
    let start = Instant(first.at_ms);
    let second = |record: &DecisionRecord| ((record.at_ms - start.0) / 1000) as i32;
    let end = second(last) + TAIL_SECONDS;

    // A line has one metric: the last one that determined the replica count.
    let mut latest = records.iter().rev();
    let leading = latest.find_map(|it| it.recommendation?.metric).unwrap_or(0);
    let measured: Vec<_> = records
        .iter()
        .map(|record| (second(record), Measured::of(record, leading)))
        .collect();
    let decided = |(record, (at, measured)): (&DecisionRecord, &(i32, Measured<'_>))| Decided {
        at: *at,
        pods: measured.pods(record),
        record: record.clone(),
    };
    let decided: Vec<_> = records.iter().zip(&measured).map(decided).collect();
    let syncs: Vec<_> = decided
        .iter()
        .map(|decided| SyncReport::of(decided, start))
        .collect();

    let metric = measured
        .last()
        .map_or("cpu", |(_, measured)| measured.metric);
    let pods = decided
        .iter()
        .zip(&measured)
        .map(|(decided, (at, measured))| {
            let pods = decided.pods;
            let requested = measured.first.map_or(0, |measure| measure.request_milli);
            json!({
                "at": at,
                "existing": pods.existing,
                "ready": pods.ready,
                "starting": pods.starting,
                "pending": 0,
                "is_unknown": measured.pods.is_none() || measured.first.is_none(),
                "capacity_milli": {metric: requested},
            })
        });

    Some(json!({
        "seconds": end,
        "step_seconds": 1,
        "profile": last.profile,
        "workloads": [{
            "name": last.target.name,
            "demand_milli": {metric: each_second(&measured, end, |measure| measure.usage_milli as f64)},
            "pods": pods.collect::<Vec<_>>(),
        }],
        "autoscalers": [autoscaler(records, &measured, &syncs, end)],
    }))
}

/// Whether the metrics ask for more than `maxReplicas`, and no pause keeps the replicas below it.
pub(super) fn is_stuck(record: &DecisionRecord) -> bool {
    if record.final_reason() == Some(FinalReason::Pause) {
        return false;
    }

    let wanted = record.recommendation.map(|found| found.replicas);
    let is_cut = |step: &Step| matches!(step, Step::Limited { by: Limit::Max, .. });
    // An earlier recommendation in a stabilization window may also be above the maximum.
    wanted > record.to && record.steps.iter().any(is_cut)
}

/// The replica count of an autoscaler that is stuck at `maxReplicas`, and the second since when;
/// null if it is not stuck. The second is null if it was stuck from the first sync on.
fn stuck(records: &[DecisionRecord], syncs: &[SyncReport]) -> Value {
    let before = records.iter().rposition(|record| !is_stuck(record));
    let since = before.map_or(0, |index| index + 1);
    syncs.get(since).map_or(
        Value::Null,
        |first| json!({"replicas": first.to, "since": before.map(|_| first.at)}),
    )
}

fn autoscaler(
    records: &[DecisionRecord],
    measured: &[(i32, Measured<'_>)],
    syncs: &[SyncReport],
    end: i32,
) -> Value {
    let newest = measured.iter().rev().map(|(_, measured)| measured);
    let target = newest.clone().find_map(|measured| measured.first);
    let target = target.map(|measure| percent(&measure).1);
    let band = newest
        .clone()
        .find_map(|measured| measured.band)
        .zip(target);

    // A record doesn't have `minReplicas` and `maxReplicas`.
    let otherwise: Vec<_> = syncs
        .iter()
        .zip(records)
        .map(|(sync, record)| Otherwise::of(sync, record, 0..=i32::MAX))
        .collect();

    let tenths = |percent: f64| (percent * 10.0).round() / 10.0;
    json!({
        "name": records.first().map(|record| &record.autoscaler.name),
        "workload": 0,
        "load": newest.map(|measured| measured.metric).next(),
        "period_seconds": period(records),
        "has_behavior": Value::Null,
        "stuck": stuck(records, syncs),
        "figures": figures(syncs),
        "utilization_percent": each_second(measured, end, |measure| percent(measure).0),
        "target_percent": target,
        "band_percent": band.map(|(band, target)| band.map(|edge| tenths(edge * target))),
        "syncs": syncs,
        "otherwise": otherwise,
    })
}

impl<'r> Measured<'r> {
    fn of(record: &'r DecisionRecord, leading: usize) -> Self {
        let mut measured = Self {
            metric: record
                .metrics
                .get(leading)
                .map_or("cpu", |metric| &metric.name),
            ..Self::default()
        };

        for step in &record.steps {
            match step {
                Step::Sorted { metric, pods } if *metric == leading => measured.pods = Some(*pods),
                Step::Ratio {
                    metric,
                    measure,
                    band,
                    ..
                } if *metric == leading => {
                    measured.first = Some(*measure);
                    measured.band = Some([band.lowest.0, band.highest.0]);
                }
                _ => {}
            }
        }
        measured
    }

    /// The pods before the sync. Those without a usable sample are taken to be starting.
    fn pods(&self, record: &DecisionRecord) -> Pods {
        let existing = record.from.unwrap_or(0);
        let ready = self.pods.map_or(existing, |pods| pods.counted as i32);
        let starting = self
            .pods
            .map_or(0, |pods| (pods.unready + pods.missing) as i32);
        Pods {
            existing,
            ready,
            starting,
            leaving: 0,
        }
    }
}

/// Usage and target in percent of the request, or of the target if there is no request.
fn percent(measure: &Measure) -> (f64, f64) {
    match measure.compared {
        Compared::Percent { value, target } => (value.0, target as f64),
        Compared::Milli { .. } => (measure.ratio.0 * 100.0, 100.0),
    }
}

/// A value for each second, taken from the latest sync.
fn each_second(
    measured: &[(i32, Measured<'_>)],
    end: i32,
    value: fn(&Measure) -> f64,
) -> Vec<Option<f64>> {
    let mut values = Vec::new();
    for (index, (at, measured_then)) in measured.iter().enumerate() {
        let until = measured.get(index + 1).map_or(end + 1, |(next, _)| *next);
        let held = measured_then.first.as_ref().map(value);
        values.extend((*at..until).map(|_| held));
    }
    values
}

/// The median time between two syncs, in seconds.
pub(super) fn period(records: &[DecisionRecord]) -> i64 {
    let gaps = records.windows(2).map(|pair| pair[1].at_ms - pair[0].at_ms);
    let mut gaps: Vec<_> = gaps.collect();
    gaps.sort_unstable();
    let median = gaps.get(gaps.len() / 2).copied().unwrap_or(15_000);
    ((median + 500) / 1000).max(1)
}

/// The results that don't depend on values between the syncs.
fn figures(syncs: &[SyncReport]) -> Value {
    let mut holds = BTreeMap::<&str, i64>::new();
    for hold in syncs.iter().filter_map(|sync| sync.hold.as_deref()) {
        *holds.entry(hold).or_default() += 1;
    }
    json!({
        "scaling_actions": syncs.iter().filter(|sync| sync.from != sync.to).count(),
        "max_replicas": syncs.iter().map(|sync| sync.to).max(),
        "final_replicas": syncs.last().map(|sync| sync.to),
        "holds": holds,
    })
}
