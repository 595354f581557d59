//! The rules for memory. The kubelet first evicts the pods that use more than they request.
//!
//! No margin is always enough, so advice never lowers the limit.

use flyball_core::metric::Aim;
use flyball_manifest::scaled_workload::Input;
use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::number::float;

use super::change::{Change, Origin};
use super::finding::{Check, Finding, fail_if, named_if_absent, required, worst};
use super::when;
use super::workload::unread_flags;
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::record::memory::{MIB, MemoryRecord, memory_in_words};

const SMALLEST_REQUEST: f64 = 64.0 * MIB;

/// Memory grows if the daily peak rose by this factor between the halves of the record.
const TREND: f64 = 1.1;
/// Memory also grows if a container gains this part each day. Two weeks of that use up the margin.
const LEAK_PER_DAY: f64 = 0.02;
/// A slower leak must fit the request for so many days without a deploy, as over the end of a year.
const FREEZE_DAYS: f64 = 21.0;

/// From this many times the recorded load of a pod on, its memory may be higher, too.
const MORE_LOAD: f64 = 1.1;
/// The margin for a peak that is compared with a limit or a target.
pub(crate) const RESERVE: f64 = 1.1;

const NO_RECORD: &str = "the input has no memory usage of single pods";

/// A record that is long enough for a smaller request, and the part of its memory that the container gains each day.
fn long_record<'c>(case: &'c Case, container: &str) -> Result<(&'c MemoryRecord, f64), Finding> {
    let record = required(&case.record.container(container).memory, NO_RECORD)?;
    if !record.has_a_week() {
        return Err(Finding::missing(
            "a smaller memory request needs a week of memory usage",
        ));
    }

    let daily_gain = record.daily_gain();
    Ok((
        record,
        daily_gain.ok_or_else(|| {
            Finding::missing("no container has lived for 60 hours, so a leak would not show")
        })?,
    ))
}

impl Case {
    /// Whether the record or a present pod shows an OOM kill of this container.
    pub(crate) fn was_oom_killed(&self, container: &str) -> bool {
        let recorded = self.record.container(container).oom_kills.read();
        recorded.is_some_and(|kills| !kills.is_empty()) || self.has_oom_killed_pod(container)
    }

    /// Whether the last end of this container in a present pod was an OOM kill.
    pub(crate) fn has_oom_killed_pod(&self, container: &str) -> bool {
        self.workload
            .pods
            .read()
            .is_some_and(|pods| pods.oom_killed.iter().any(|name| name == container))
    }

    /// The highest working set of a container; 0 if it is not recorded.
    pub(crate) fn memory_peak(&self, container: &str) -> f64 {
        self.record
            .container(container)
            .memory
            .read()
            .map_or(0.0, MemoryRecord::peak)
    }

    /// The bytes that a candidate's requests lack until no memory target keeps one pod more than its minimum, if the main container has
    /// this `peak`.
    pub(crate) fn lack_for_memory_target(&self, candidate: &Candidate, peak: f64) -> f64 {
        let pods = f64::from(candidate.minimum().max(1));
        let part = pods / (pods + 1.0);

        let lacks = candidate.metrics_of("memory").map(|metric| {
            let (mut used, mut requested) = (0.0, 0.0);
            for container in candidate.measured_by(metric) {
                used += if container == candidate.main() {
                    RESERVE * peak
                } else {
                    self.memory_peak(&container.name)
                };
                requested += float(container.memory_request);
            }

            match metric.aim() {
                Aim::Utilization(percent) => used / (f64::from(percent) / 100.0 * part) - requested,
                Aim::AverageValue(milli) if used > float(milli) / 1000.0 * part => f64::INFINITY,
                _ => 0.0,
            }
        });
        lacks.fold(0.0, f64::max)
    }

    /// The main container's peak if a pod gets `more` times the load. Only a long life without a kill shows a part that doesn't grow.
    fn memory_peak_with(&self, record: &MemoryRecord, more: f64) -> f64 {
        let knows_floor =
            record.daily_gain().is_some() && !self.was_oom_killed(&self.unchanged.main().name);
        record.peak_with(more, if knows_floor { record.lowest() } else { 0.0 })
    }
}

pub(super) fn check_oom_kills(change: Change<'_>) -> Check {
    const SUBJECT: &str = "OOM kills";
    let case = change.case;

    worst(when::with_less_memory(change).map(|(new, old)| {
        fail_if(case.was_oom_killed(&old.name), || {
            format!(
                "the container {} was OOM-killed, so its real peak is unknown",
                new.name
            )
        })?;

        match (
            &case.record.container(&old.name).oom_kills,
            &case.workload.pods,
        ) {
            (Input::Absent, Input::Read(_)) => {
                Err(Finding::beyond_input("OOM kills of earlier pods"))
            }
            (Input::Absent, pods) => named_if_absent(pods, SUBJECT).map(drop),
            (recorded, _) => named_if_absent(recorded, SUBJECT).map(drop),
        }
    }))
}

pub(super) fn check_record(change: Change<'_>) -> Check {
    when::with_lower_memory_request(change)
        .try_for_each(|(_, old)| long_record(change.case, &old.name).map(drop))
}

/// A database or a broker needs memory that its working set lacks: for the page cache, for a snapshot, or to load its data at a start.
pub(super) fn check_stored_data(change: Change<'_>) -> Check {
    when::with_lower_memory_request(change).try_for_each(|(new, _)| {
        let container = change.workload().container(&new.name);
        fail_if(
            container.is_some_and(|container| container.has_persistent_volume),
            || "it has a persistent volume, and may need the memory to cache or to load its data",
        )
    })
}

pub(super) fn check_growth(change: Change<'_>) -> Check {
    when::with_lower_memory_request(change).try_for_each(|(_, old)| {
        let (record, daily_gain) = long_record(change.case, &old.name)?;
        let trend = record.trend();

        fail_if(trend > TREND, || {
            format!(
                "the daily peak of memory has risen by {:.0}%",
                (trend - 1.0) * 100.0
            )
        })?;
        fail_if(daily_gain > LEAK_PER_DAY, || {
            format!(
                "a container gains {:.0}% of memory a day, which may be a leak",
                daily_gain * 100.0
            )
        })
    })
}

/// A JVM uses its initial heap as soon as the old generation fills, however little the record shows.
pub(super) fn check_heap(change: Change<'_>) -> Check {
    let case = change.case;
    let lowered: Vec<_> = when::with_less_memory(change)
        .map(|(new, _)| &new.name)
        .collect();
    let mut unread = Ok(());

    for (new, container) in change
        .new
        .containers
        .iter()
        .zip(&change.workload().containers)
    {
        let jvm = &container.jvm;
        let is_lowered = lowered.contains(&&new.name);

        let heap = match jvm.committed_heap(new.memory_limit) {
            Ok(heap) => heap,
            Err(_)
                if !is_lowered
                    || jvm
                        .largest_heap(new.memory_limit)
                        .is_some_and(|heap| heap <= float(new.memory_request)) =>
            {
                continue;
            }
            Err(why) => return Err(Finding::missing(why)),
        };
        let old = change
            .old_container(new)
            .and_then(|old| case.workload.container(&old.name));
        let todays_heap = old.map_or(Ok(0.0), |old| {
            old.jvm.committed_heap(old.resources.memory_limit)
        });

        for room in [reserved_memory, memory_limit] {
            let todays_excess = match (&todays_heap, old) {
                (Ok(heap), Some(old)) => (heap - room(&old.resources)).max(0.0),
                (Err(_), _) if !is_lowered && heap > room(new) => {
                    return Err(Finding::beyond_input("today's flags of a JVM"));
                }
                _ => 0.0,
            };
            fail_if(heap - room(new) > todays_excess, || {
                format!(
                    "the JVM of the container {} commits a heap of {}, but would only be sure of {}",
                    new.name,
                    memory_in_words(heap),
                    memory_in_words(room(new))
                )
            })?;
        }
        if is_lowered {
            unread = unread.and_then(|()| unread_flags(jvm));
        }
    }
    unread
}

fn memory_limit(container: &ContainerResources) -> f64 {
    container.memory_limit.map_or(f64::INFINITY, float)
}

/// The bytes that a node keeps for a container.
fn reserved_memory(container: &ContainerResources) -> f64 {
    float(
        container
            .memory_request
            .min(container.memory_limit.unwrap_or(i64::MAX)),
    )
}

/// A committed heap counts as a peak.
pub(super) fn check_margin(change: Change<'_>) -> Check {
    when::with_lower_memory_request(change).try_for_each(|(new, old)| {
        let (record, daily_gain) = long_record(change.case, &old.name)?;
        let margin = record
            .margin()
            .max(RESERVE * (1.0 + daily_gain * FREEZE_DAYS));
        let request = float(new.memory_request);
        fail_if(
            request < (margin * record.peak()).max(SMALLEST_REQUEST),
            || {
                format!(
                    "pods use up to {}, and need a margin",
                    memory_in_words(record.peak())
                )
            },
        )?;

        let container = change.workload().container(&new.name);
        let heap = container
            .and_then(|container| container.jvm.committed_heap(new.memory_limit).ok())
            .unwrap_or(0.0);
        fail_if(request < margin * heap, || {
            format!(
                "its JVM commits a heap of {}, and needs a margin",
                memory_in_words(heap)
            )
        })
    })
}

pub(super) fn check_usage(change: Change<'_>) -> Check {
    named_if_absent(&change.case.main_record().memory, "the usage of memory")?;

    when::with_less_memory(change).try_for_each(|(new, old)| {
        let name = &old.name;
        let peak = required(&change.case.record.container(name).memory, &format!("the record has no memory usage of the container {name}"))?.peak();
        let used = memory_in_words(peak);

        let limit = new.memory_limit.filter(|_| new.memory_limit != old.memory_limit).map_or(f64::INFINITY, float);
        fail_if(limit < peak, || {
            format!("the container {name} has used {used} of memory, and would be OOM-killed at its limit of {}", memory_in_words(limit))
        })?;

        let request = float(new.memory_request);
        fail_if(new.memory_request < old.memory_request && request < peak, || {
            format!("the container {name} has used {used} of memory, so with a request of {}, a full node evicts its pods first", memory_in_words(request))
        })
    })
}

/// Fails if a pod with more than the recorded load could run out of memory. Pods that are above their request already are held to their
/// limit, and so are sidecars.
pub(super) fn check_busier_pods(change: Change<'_>) -> Check {
    let more = change.more_load();
    if more <= MORE_LOAD {
        return Ok(());
    }

    let percent = (more - 1.0) * 100.0;
    fail_if(when::lowers_memory_request(change), || {
        format!("a pod gets {percent:.0}% more load than in the record")
    })?;
    let record = named_if_absent(
        &change.case.main_record().memory,
        "the memory of busier pods",
    )?;
    if let Input::Unread(why) = &change.case.main_record().oom_kills {
        return Err(Finding::unreadable(why));
    }

    let main = change.new.main();
    let room = match main.memory_limit {
        Some(limit) if record.peak() > float(main.memory_request) => limit,
        _ => main.memory_request,
    };
    let needed = RESERVE * change.case.memory_peak_with(record, more);
    fail_if(needed > float(room), || {
        format!(
            "a pod would get {percent:.0}% more load, and might then need {} of memory",
            memory_in_words(needed)
        )
    })?;

    change.new.containers.iter().skip(1).try_for_each(|sidecar| {
        let name = &sidecar.name;
        let needed = RESERVE * more * change.case.memory_peak(name);
        fail_if(sidecar.memory_limit.is_some_and(|limit| needed > float(limit)), || {
            format!("a pod would get {percent:.0}% more load, and its container {name} might then need {} of memory", memory_in_words(needed))
        })
    })
}

/// A larger request lets a memory target remove pods. It adds them again if fewer ones need more memory, but the limit must bear that
/// until then.
pub(super) fn check_limit_of_fewer_pods(change: Change<'_>) -> Check {
    let record = required(&change.case.main_record().memory, NO_RECORD)?;
    let main = change.new.main();
    let needed = record.peak_with(change.more_load(), record.lowest());

    fail_if(
        main.memory_limit.is_some_and(|limit| needed > float(limit)),
        || {
            format!(
                "fewer pods may need {} of memory each, which is above their limit",
                memory_in_words(needed)
            )
        },
    )
}

/// Fails unless the memory targets stay silent, so that the replay needs no model of memory.
pub(super) fn check_target(change: Change<'_>) -> Check {
    let case = change.case;
    let record = required(
        &case.main_record().memory,
        "it also scales on memory, and the input doesn't show how much of that other pods would use",
    )?;
    let holds_pods = |candidate: &Candidate, more| {
        case.lack_for_memory_target(candidate, case.memory_peak_with(record, more)) > 0.0
    };

    let is_known_today = change.origin == Origin::User && holds_pods(change.today, 1.0);
    fail_if(
        !is_known_today && holds_pods(change.new, change.more_load()),
        || "the memory target could then hold more pods than the minimum",
    )
}
