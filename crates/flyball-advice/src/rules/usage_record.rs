//! Whether the metrics and the recorded CPU usage can show what other pods would do with the load.

use flyball_api::metric_kind::kind::MetricKind;
use flyball_sim::number::float;

use super::change::Change;
use super::finding::{Check, Finding, fail_if, required};
use super::reserve::WEEK;
use super::when;
use crate::candidate::MINIMUM;
use crate::case::record::CpuRecord;

/// A week of which a twentieth may be missing.
const ALMOST_A_WEEK: f64 = 0.95 * WEEK;

pub(super) const NEEDS_A_DAY: &str = "another one needs at least a day of measured CPU usage";

pub(super) fn check_metric(change: Change<'_>) -> Check {
    let Change {
        case, today, new, ..
    } = change;

    fail_if(
        case.record.is_misfit,
        || "the replay doesn't match the recorded replicas, so it can't show what other pods would do",
    )?;

    let is_queue = case.queue.is_some() || case.kinds.contains(&MetricKind::Backlog);
    fail_if(
        is_queue,
        || "a metric is a backlog, which depends on the pods",
    )?;
    fail_if(
        !new.has_cpu_target() || new.main().cpu_request <= 0,
        || "another one needs a CPU metric and a CPU request",
    )?;
    fail_if(
        today.cpu_utilizations().any(|percent| percent > 100),
        || "the target is above 100%, so the request doesn't show what a pod can serve",
    )?;

    let changes_request = new.main().cpu_request != today.main().cpu_request;
    fail_if(
        changes_request && new.cpu_utilizations().next().is_none(),
        || "the CPU target is an amount, which would not follow the request",
    )?;
    fail_if(
        when::lowers_minimum(change) && case.is_unknown(MINIMUM),
        || "it can scale to zero, and a replay leaves out that time",
    )
}

pub(super) fn check_length(change: Change<'_>) -> Check {
    let case = change.case;

    let cpu = required(&case.main_record().cpu, NEEDS_A_DAY)?;
    let has_a_week = float(cpu.seconds()) >= ALMOST_A_WEEK;
    let is_more_than_halved = change
        .container_pairs()
        .any(|(new, old)| 2 * new.cpu_request < old.cpu_request);

    // One day may be a Sunday. Only an autoscaler makes up for that, and only so far.
    let why = match case.record.cpu {
        _ if !cpu.has_a_day() || when::advises_other_replicas(change) && !case.has_cpu_usage() => {
            NEEDS_A_DAY
        }
        _ if !has_a_week && !change.new.has_cpu_target() => {
            "a smaller one needs a week of CPU usage"
        }
        _ if !has_a_week && is_more_than_halved => "less than half of it needs a week of CPU usage",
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
