//! Whether pods still start with less CPU. A crowded node gives a pod no more than it requests, and a probe then kills a slow start again
//! and again.

use flyball_manifest::scaled_workload::container::KillingProbe;
use flyball_manifest::scaled_workload::{Input, ScaledWorkload};
use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::{float, integer};
use flyball_text::screen::duration::duration_in_words;

use super::change::Change;
use super::finding::{Check, Finding, fail_if, named_if_absent};
use crate::candidate::Candidate;
use crate::case::record::{Record, StartRecord};

/// The smallest CPU request. Few programs start well with less.
const SMALLEST_MILLI: i64 = 50;
/// The smallest CPU request if no start is recorded.
const SMALLEST_UNCHECKED_MILLI: i64 = 100;

const SUBJECT: &str = "how pods start";

/// The smallest CPU request that is advised, in thousandths of a core.
pub(crate) const fn smallest_cpu_request(record: &Record) -> i64 {
    match record.start {
        Input::Read(_) => SMALLEST_MILLI,
        Input::Absent | Input::Unread(_) => SMALLEST_UNCHECKED_MILLI,
    }
}

pub(super) fn check_smallest_request(change: Change<'_>) -> Check {
    let smallest = smallest_cpu_request(&change.case.record);
    fail_if(change.new.main().cpu_request < smallest, || {
        format!(
            "few programs start well with less than {}",
            written(float(smallest))
        )
    })
}

/// What ends a start of the main container first: its probe, or `progressDeadlineSeconds`.
pub(super) fn deadline(workload: &ScaledWorkload) -> KillingProbe {
    let progress = workload.progress_deadline;
    let probe = workload
        .main()
        .and_then(|main| main.killing_probe)
        .filter(|probe| probe.latest <= progress);

    probe.unwrap_or(KillingProbe {
        name: "progressDeadlineSeconds",
        earliest: progress,
        latest: progress,
    })
}

pub(super) fn check_deadline(change: Change<'_>) -> Check {
    let case = change.case;
    let probe = change.workload().main().and_then(|main| main.killing_probe);
    if let (Input::Absent, Some(KillingProbe { name, .. })) = (&case.record.start, probe) {
        return Err(Finding::missing(format!(
            "no start of a pod is recorded, and the {name} could kill a slower one"
        )));
    }

    let start = *named_if_absent(&case.record.start, SUBJECT)?;
    let late_with = |candidate: &Candidate, milli| {
        // Today's start has been seen to pass, even if its time includes waits that no probe counts.
        let own = deadline(case.workload_of(candidate));
        let is_as_today = start.seconds_with(milli) <= start.seconds
            && own.latest >= deadline(&case.workload).latest;
        late_start(start, own, milli).filter(|_| !is_as_today)
    };

    change.fail_if_caused(|candidate| {
        late_with(candidate, candidate.main().cpu_limit.unwrap_or(i64::MAX))
    })?;
    change.fail_if_caused(|candidate| {
        late_with(
            candidate,
            Some(candidate.main().cpu_request).filter(|milli| *milli > 0)?,
        )
    })
}

/// Why a start with so many thousandths of a core misses its deadline.
fn late_start(start: StartRecord, deadline: KillingProbe, milli: i64) -> Option<String> {
    let seconds = start.seconds_with(milli);
    let is_slower = seconds > start.seconds;

    let allowed = if is_slower {
        deadline.earliest
    } else {
        deadline.latest
    };
    (seconds > allowed).then(|| {
        let in_words = |seconds: f64| duration_in_words(integer(seconds.ceil()));
        let late = format!(
            "a start takes {}, and the {} allows {}",
            in_words(seconds),
            deadline.name,
            in_words(allowed)
        );
        if is_slower {
            format!("with only {} of CPU {late}", written(float(milli)))
        } else {
            late
        }
    })
}

/// Fails if a new pod alone would make the autoscaler add more.
pub(super) fn check_warm_up(change: Change<'_>) -> Check {
    let extra = 1000.0 * named_if_absent(&change.case.record.start, SUBJECT)?.warm_up_cores;

    change.new.cpu_utilizations().try_for_each(|percent| {
        let target = float(change.new.main().cpu_request) * f64::from(percent) / 100.0;
        fail_if(extra > target, || {
            format!("a new pod uses {} more CPU while it warms up, which a target of {} would take for load", written(extra), written(target))
        })
    })
}
