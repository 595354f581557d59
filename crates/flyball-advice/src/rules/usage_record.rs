//! Whether the metrics and the recorded CPU usage can show what other pods would do with the load.

use flyball_api::metric_kind::kind::MetricKind;
use flyball_sim::number::float;

use super::change::Change;
use super::finding::{Check, Finding, fail_if};
use super::reserve::WEEK;
use super::when;
use crate::candidate::MINIMUM;
use crate::case::record::CpuRecord;

/// A week of which a twentieth may be missing.
const ALMOST_A_WEEK: f64 = 0.95 * WEEK;

pub(super) fn check_metric(change: Change<'_>) -> Check {
    let Change {
        case, today, new, ..
    } = change;

    let is_queue = case.queue.is_some() || case.kinds.contains(&MetricKind::Backlog);
    fail_if(
        is_queue,
        || "a metric is a backlog, which depends on the pods",
    )?;
    fail_if(
        !today.scales_on("cpu") || today.main().cpu_request <= 0,
        || "another one needs a CPU metric and a CPU request",
    )?;
    fail_if(
        today.cpu_utilizations().any(|percent| percent > 100),
        || "the target is above 100%, so the request doesn't show what a pod can serve",
    )?;

    let changes_request = new.main().cpu_request != today.main().cpu_request;
    fail_if(
        changes_request && today.cpu_utilizations().next().is_none(),
        || "the CPU target is an amount, which would not follow the request",
    )?;
    fail_if(
        when::lowers_minimum(change) && case.is_unknown(MINIMUM),
        || "it can scale to zero, and a replay leaves out that time",
    )
}

pub(super) fn check_length(change: Change<'_>) -> Check {
    let case = change.case;

    let why = match case.record.cpu {
        _ if !case.has_cpu_usage() => "another one needs at least a day of measured CPU usage",
        _ if !when::lowers_minimum(change) => return Ok(()),
        _ if float(case.today().seconds) < ALMOST_A_WEEK => "a lower one needs a week of CPU usage",
        CpuRecord::Coarse => "a lower one needs a sample of the CPU usage at least every minute",
        CpuRecord::Smoothed => {
            "the replay only fits with averaged CPU usage, which hides peaks; it needs the timestamps of cAdvisor's own samples"
        }
        CpuRecord::Fine => return Ok(()),
    };
    Err(Finding::missing(why))
}

pub(super) fn check_recent_change(change: Change<'_>) -> Check {
    fail_if(
        change.case.record.was_changed,
        || "a request or a bound has changed; wait until you have a whole week with today's",
    )
}
