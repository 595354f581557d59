//! Finds what is too small today, and proposes the values that end that: a raise, or taking an earlier cut back.

use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::number::{float, integer};
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use super::{at_minimum, memory};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::record::cuts::{Cut, CutState};
use crate::case::record::memory::{MemoryRecord, memory_in_words};
use crate::load::{HELD_LOAD, Load, WORN_LOAD};
use crate::rules::change::Change;
use crate::rules::memory::RESERVE;
use crate::sized_value::{Resource, SizedValue};

/// A CPU request is too small if the busiest pod is above it for so many minutes a week. With one hour, daily bursts were raised for nothing.
const SHORT_MINUTES: f64 = 500.0;

/// The multiple of its memory limit that a container gets after an OOM kill. No sample shows the fatal peak, and 1.2 was often too little.
const AFTER_KILL: f64 = 1.5;

/// One thing that is too small.
#[derive(Clone, Debug)]
pub(crate) struct Fix {
    /// What shows that, as a sentence.
    pub finding: String,
    /// The least amounts that end it. There are none if no size helps.
    pub amounts: Vec<(SizedValue, i64)>,
    /// Whether it takes an earlier cut back.
    pub is_take_back: bool,
    /// What a rule has against those amounts, as a clause.
    pub obstacle: Option<String>,
}

impl Fix {
    fn raise(finding: String, container: &ContainerResources, amounts: &[(Resource, i64)]) -> Self {
        let higher = amounts
            .iter()
            .filter(|(resource, amount)| *amount > resource.of(container));
        Self {
            finding,
            amounts: higher
                .map(|(resource, amount)| {
                    (
                        SizedValue::Container(container.name.clone(), *resource),
                        *amount,
                    )
                })
                .collect(),
            is_take_back: false,
            obstacle: None,
        }
    }

    fn take_back(finding: String, value: &SizedValue, amount: i64) -> Self {
        Self {
            finding,
            amounts: vec![(value.clone(), amount)],
            is_take_back: true,
            obstacle: None,
        }
    }

    /// Whether the advice has its amounts.
    pub(crate) const fn is_applied(&self) -> bool {
        self.obstacle.is_none() && !self.amounts.is_empty()
    }
}

/// All that is too small, the most urgent first. The rules judge each together with those before it.
pub(super) fn propose(case: &Case, settings: &Candidate) -> Vec<Fix> {
    let is_worn = has_worn_cpu(case);
    let cuts = case
        .record
        .cuts
        .iter()
        .filter(|cut| case.unchanged.value(&cut.value) < cut.before);
    let take_backs = cuts.filter_map(|cut| take_back(case, cut, is_worn));

    let raises = case.declared_containers().flat_map(|container| {
        let today = &container.resources;
        [
            after_oom_kill(case, today),
            above_memory_request(case, today),
            at_cpu_limit(case, today),
            short_of_cpu(case, today),
        ]
    });

    let mut fixes: Vec<_> = take_backs.chain(raises.flatten()).collect();
    for index in 0..fixes.len() {
        let new = with_fixes(case, settings, &fixes[..=index]);
        let objection = fixes[index]
            .is_applied()
            .then(|| Change::advised(case, &new, &new).objection());
        fixes[index].obstacle = objection.flatten().map(|objection| objection.why());
    }
    fixes
}

/// The candidate with the amounts of the fixes that no rule is against.
pub(super) fn with_fixes(case: &Case, candidate: &Candidate, fixes: &[Fix]) -> Candidate {
    let amounts = fixes
        .iter()
        .filter(|fix| fix.is_applied())
        .flat_map(|fix| &fix.amounts);
    amounts.fold(candidate.clone(), |candidate, (value, amount)| {
        case.with_at_least(&candidate, value, *amount)
    })
}

/// A worn cut of CPU gets its old value. The searches then size it again from there.
fn take_back(case: &Case, cut: &Cut, has_worn_cpu: bool) -> Option<Fix> {
    let name = cut.value.words();
    match (&cut.state, &cut.value) {
        (CutState::Ended, _) => None,
        (CutState::DidHarm(harm), value) => Some(Fix::take_back(format!("The cut of {name} has caused {}.", harmless(harm)), value, cut.before)),
        (CutState::Stands, value @ SizedValue::Container(container, Resource::MemoryRequest)) => {
            let record = case.record.container(container).memory.read()?;
            let peak = peak_without_cache(case, container)?;
            let finding = format!("Since the cut of {name}, its peak has grown to {}.", memory_in_words(peak));

            (RESERVE * peak > float(case.unchanged.value(value)))
                .then(|| Fix::take_back(finding, value, memory::rounded_up(record.margin() * peak).min(cut.before)))
        }
        (CutState::Stands, value) => (has_worn_cpu && value.is_of_cpu())
            .then(|| Fix::take_back(format!("Since the cut of {name}, the load has grown, and the pods no longer hold {WORN_LOAD} times as much."), value, cut.before)),
    }
}

/// Whether the pods with an earlier cut of CPU have too little reserve left.
fn has_worn_cpu(case: &Case) -> bool {
    let today = &case.unchanged;
    let mut standing = case
        .record
        .cuts
        .iter()
        .filter(|cut| cut.state == CutState::Stands);

    let is_too_small = standing.any(|cut| {
        let container = match &cut.value {
            SizedValue::Minimum => Some(today.main()),
            SizedValue::Container(name, resource) => today
                .container(name)
                .filter(|_| *resource == Resource::CpuRequest),
        };
        container.is_some_and(|container| {
            case.load_of_pod(today, &container.name)
                .is_some_and(|load| WORN_LOAD * load > float(container.cpu_request))
        })
    });
    let can_replay = today.has_cpu_target() && case.has_cpu_usage() && !case.record.is_misfit;
    is_too_small && (!can_replay || case.is_overloaded_by(today, Load::HalfMore))
}

/// The kernel frees page cache when it has to, so the program's own memory counts if the record has that.
fn peak_without_cache(case: &Case, container: &str) -> Option<f64> {
    let record = case.record.container(container);
    let working_set = record.memory.read()?.peak();
    Some(
        record
            .peak_without_cache
            .read()
            .map_or(working_set, |own| own.min(working_set)),
    )
}

/// Under a memory target, a higher request would only make the autoscaler run fewer pods, so the limit rises alone.
fn after_oom_kill(case: &Case, container: &ContainerResources) -> Option<Fix> {
    let name = harmless(&container.name);
    let record = case.record.container(&container.name);
    let limit = container.memory_limit?;

    // A present pod has today's limit, but its kill can be older than a record without any.
    let kills = record.oom_kills.read();
    let is_recorded = kills.into_iter().flatten().any(|kill| {
        kill.limit
            .map_or(!case.record.was_changed, |then| then >= float(limit))
    });
    if !(is_recorded
        || case.has_oom_killed_pod(&container.name) && kills.is_none_or(|kills| !kills.is_empty()))
    {
        return None;
    }

    let killed = format!(
        "The container {name} was OOM-killed at its limit of {}",
        memory_in_words(float(limit))
    );
    if record.memory.read().is_some_and(MemoryRecord::climbs) {
        let finding = format!(
            "{killed}. Its memory climbs through its whole life, so a higher limit would only delay that: find the leak."
        );
        return Some(Fix::raise(finding, container, &[]));
    }

    let bytes = memory::rounded_up(AFTER_KILL * float(limit));
    let request = if case.unchanged.scales_on("memory") {
        0
    } else {
        bytes
    };
    Some(Fix::raise(
        format!("{killed}."),
        container,
        &[
            (Resource::MemoryRequest, request),
            (Resource::MemoryLimit, bytes),
        ],
    ))
}

/// A full node first evicts the pods that use more than they request. For a memory target, [`memory::letting_idle_pods_go`] finds the request.
fn above_memory_request(case: &Case, container: &ContainerResources) -> Option<Fix> {
    let margin = case
        .record
        .container(&container.name)
        .memory
        .read()?
        .margin();
    let peak = peak_without_cache(case, &container.name)?;
    if peak <= float(container.memory_request) || case.unchanged.scales_on("memory") {
        return None;
    }

    let (name, used) = (harmless(&container.name), memory_in_words(peak));
    let finding = match container.memory_request {
        0 => format!("The container {name} uses up to {used} of memory, but requests none."),
        request => format!(
            "The container {name} uses up to {used} of memory, but only requests {}.",
            memory_in_words(float(request))
        ),
    };
    let bytes = memory::rounded_up(margin * peak).min(container.memory_limit.unwrap_or(i64::MAX));
    Some(Fix::raise(
        finding,
        container,
        &[(Resource::MemoryRequest, bytes)],
    ))
    .filter(Fix::is_applied)
}

/// For a main container whose CPU limit leaves it little room above its request.
fn at_cpu_limit(case: &Case, container: &ContainerResources) -> Option<Fix> {
    let seconds = case
        .seconds_at_cpu_limit()
        .filter(|_| container == case.unchanged.main())?;
    let limit = container
        .cpu_limit
        .filter(|limit| *limit < 2 * container.cpu_request)?;

    let finding = format!(
        "The container {} was at its CPU limit for {}.",
        harmless(&container.name),
        duration_in_words(seconds)
    );
    Some(Fix::raise(
        finding,
        container,
        &[(Resource::CpuLimit, 2 * limit)],
    ))
}

/// Under a CPU target, a higher request would only make the autoscaler run fewer pods.
fn short_of_cpu(case: &Case, container: &ContainerResources) -> Option<Fix> {
    let cpu = case
        .record
        .container(&container.name)
        .cpu
        .read()
        .filter(|cpu| cpu.has_a_day())?;
    let minutes = cpu.weekly_minutes_above(float(container.cpu_request) / 1000.0);
    if minutes <= SHORT_MINUTES || case.unchanged.has_cpu_target() {
        return None;
    }

    let name = harmless(&container.name);
    let finding = match container.cpu_request {
        0 => format!("The container {name} uses CPU, but requests none."),
        _ => format!(
            "The container {name} is above its CPU request for {:.0} hours a week.",
            minutes / 60.0
        ),
    };
    let multiples = (1000.0 * HELD_LOAD * cpu.hourly_level(f64::INFINITY)
        / float(at_minimum::ROUNDED_TO))
    .ceil();
    let milli =
        (integer(multiples) * at_minimum::ROUNDED_TO).min(container.cpu_limit.unwrap_or(i64::MAX));
    Some(Fix::raise(
        finding,
        container,
        &[(Resource::CpuRequest, milli)],
    ))
    .filter(Fix::is_applied)
}
