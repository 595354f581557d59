//! Whether pods still start with less CPU. A crowded node gives a pod no more than it requests, and a probe then kills a slow start again
//! and again.

use flyball_manifest::scaled_workload::container::{ContainerResources, KillingProbe};
use flyball_manifest::scaled_workload::{Input, ScaledWorkload};
use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::{float, integer};
use flyball_text::screen::duration::duration_in_words;

use super::change::Change;
use super::finding::{Check, Finding, fail_if, named_if_absent, worst};
use super::when;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::record::StartRecord;

/// The smallest CPU request. Few programs start well with less.
const SMALLEST_MILLI: i64 = 50;
/// The smallest CPU request if no start is recorded.
const SMALLEST_UNCHECKED_MILLI: i64 = 100;

/// The smallest CPU request of a sidecar.
const SMALLEST_SIDECAR_MILLI: i64 = 10;

const SUBJECT: &str = "how pods start";

impl Case {
    /// The smallest CPU request that is advised for a container, in thousandths of a core.
    pub(crate) fn smallest_cpu_request(&self, container: &str) -> i64 {
        match self.record.container(container).start {
            _ if container != self.unchanged.main().name => SMALLEST_SIDECAR_MILLI,
            Input::Read(_) => SMALLEST_MILLI,
            Input::Absent | Input::Unread(_) => SMALLEST_UNCHECKED_MILLI,
        }
    }
}

pub(super) fn check_smallest_request(change: Change<'_>) -> Check {
    when::with_less_cpu(change).try_for_each(|new| {
        let smallest = change.case.smallest_cpu_request(&new.name);
        fail_if(new.cpu_request < smallest, || {
            format!(
                "few programs start well with less than {}",
                written(float(smallest))
            )
        })
    })
}

/// What ends a start of a container first: its probe, or `progressDeadlineSeconds`.
pub(super) fn deadline(workload: &ScaledWorkload, container: &str) -> KillingProbe {
    let progress = workload.progress_deadline;
    let probe = killing_probe(workload, container).filter(|probe| probe.latest <= progress);

    probe.unwrap_or(KillingProbe {
        name: "progressDeadlineSeconds",
        earliest: progress,
        latest: progress,
    })
}

fn killing_probe(workload: &ScaledWorkload, container: &str) -> Option<KillingProbe> {
    workload.container(container)?.killing_probe
}

pub(super) fn check_deadline(change: Change<'_>) -> Check {
    worst(when::with_harder_start(change).map(|(new, old)| check_start_of(change, new, old)))
}

fn check_start_of(change: Change<'_>, new: &ContainerResources, old: &ContainerResources) -> Check {
    let recorded = &change.case.record.container(&old.name).start;
    if let (Input::Absent, Some(KillingProbe { name, .. })) =
        (recorded, killing_probe(change.workload(), &new.name))
    {
        return Err(Finding::missing(format!(
            "no start of a pod is recorded, and the {name} could kill a slower one"
        )));
    }

    let start = *named_if_absent(recorded, SUBJECT)?;
    let todays_deadline = deadline(&change.case.workload, &old.name);
    let late_with = |candidate: &Candidate, milli: fn(&ContainerResources) -> Option<i64>| {
        let container = if candidate == change.new { new } else { old };
        let own = deadline(change.case.workload_of(candidate), &container.name);
        let milli = milli(container)?;

        // Today's start has been seen to pass.
        let is_as_today =
            start.seconds_with(milli) <= start.seconds && own.latest >= todays_deadline.latest;
        late_start(start, own, milli).filter(|_| !is_as_today)
    };

    change.fail_if_caused(|candidate| {
        late_with(candidate, |container| {
            Some(container.cpu_limit.unwrap_or(i64::MAX))
        })
    })?;
    change.fail_if_caused(|candidate| {
        late_with(candidate, |container| {
            Some(container.cpu_request).filter(|milli| *milli > 0)
        })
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
    let extra = 1000.0 * named_if_absent(&change.case.main_record().start, SUBJECT)?.warm_up_cores;

    change.new.cpu_utilizations().try_for_each(|percent| {
        let target = float(change.new.main().cpu_request) * f64::from(percent) / 100.0;
        fail_if(extra > target, || {
            format!("a new pod uses {} more CPU while it warms up, which a target of {} would take for load", written(extra), written(target))
        })
    })
}
