//! The result of a run in one sentence, which is the first line of the output.

use flyball_core::final_reason::FinalReason;
use flyball_core::request::{PodLevel, RequestProblem};
use flyball_core::step::Hold;
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::{Figures, MetricFigures, name};
use flyball_sim::number::count;
use flyball_sim::recording::Decided;
use flyball_sim::world::{Autoscaler, Workload, World};
use flyball_text::screen::duration::duration_in_words;
use flyball_trace::step::{Failure, Step};

use super::{SyncReport, Syncs};

/// The number of flaps from which the sentence mentions them.
const FLAPS: i64 = 3;

/// The sentence, such as `Scales up from 2 to 8 pods; overloaded for 7 min`.
pub(super) fn sentence(
    world: &World,
    index: usize,
    figures: &Figures,
    usage: &Usage,
    syncs: &Syncs,
) -> String {
    if let Some(why) = standstill(world, index, syncs) {
        return format!("Can't scale: {why}");
    }

    let autoscaler = &world.autoscalers[index];
    let first = syncs
        .reports
        .first()
        .map_or(figures.replicas_final, |sync| sync.from);
    let most = figures.replicas_max;
    let last = figures.replicas_final;
    let is_stuck = most == autoscaler.policy.replicas_max && figures.held(Hold::BoundMax) > 0;

    let bound = if is_stuck { ", its maximum" } else { "" };
    let grown = format!("Scales up from {first} to {}{bound}", pods(most));
    let size = match (most > first, last < most) {
        (true, false) => grown,
        (true, true) if is_stuck => format!("{grown}, and back down to {last}"),
        (true, true) => format!("{grown} and back down to {last}"),
        (false, true) => format!("Scales down from {first} to {}", pods(last)),
        (false, false) => format!("Stays at {}{bound}", pods(first)),
    };

    let flaps = if figures.flaps >= FLAPS {
        format!(
            "; {} scaling actions were reversed within 10 minutes",
            figures.flaps
        )
    } else {
        String::new()
    };

    let size = shortage(&world.workloads[autoscaler.target], most).unwrap_or(size);
    let overload = overload(autoscaler, figures, usage, &syncs.reports, is_stuck);
    let is_other_overloaded =
        usage.overload_seconds > 0 && usage.line.as_ref().is_some_and(|it| !it.is_queue);
    let overload = match usage.waits {
        Some(waits) if is_other_overloaded => format!("{}; {overload}", waits.in_words()),
        Some(waits) => waits.in_words(),
        None => overload,
    };
    let pause = pause(&syncs.reports);
    format!("{size}{pause}{flaps}; {overload}")
}

/// The part of the sentence about the option `paused`; empty if that had no effect.
fn pause(syncs: &[SyncReport]) -> String {
    let reasons = syncs.iter().filter_map(SyncReport::reason_for_staying);
    let paused = reasons.filter(|reason| match reason {
        FinalReason::Pause => true,
        // The other options never cause overload, because they only keep or add replicas.
        FinalReason::Hold(_)
        | FinalReason::Schedule
        | FinalReason::Fallback
        | FinalReason::BusyPods => false,
    });
    match paused.count() {
        0 => String::new(),
        1 => "; a pause prevented scaling in 1 sync".to_owned(),
        count => format!("; a pause prevented scaling in {count} syncs"),
    }
}

/// Why no sync had a usable metric, if so.
fn standstill(world: &World, index: usize, syncs: &Syncs) -> Option<String> {
    let first = syncs.reports.first()?;
    let has_no_metric = |sync: &SyncReport| sync.recommendation.is_none() && sync.from == sync.to;
    let waits_for_a_trigger = first.from == 0 && first.hold.is_none();
    if waits_for_a_trigger || !syncs.reports.iter().all(has_no_metric) {
        return None;
    }

    let first = syncs.first.as_ref()?;
    match first.record.final_reason() {
        Some(FinalReason::Hold(Hold::Paused)) => {
            return Some(
                "the replica count of the target is zero, which disables autoscaling".to_owned(),
            );
        }
        // The autoscaler would have scaled without the option.
        Some(
            FinalReason::Schedule
            | FinalReason::Fallback
            | FinalReason::BusyPods
            | FinalReason::Pause,
        ) => return None,
        Some(FinalReason::Hold(_)) | None => {}
    }

    let autoscaler = &world.autoscalers[index];
    let workload = &world.workloads[autoscaler.target];
    let unrequested = autoscaler.policy.metrics.iter().find_map(|metric| {
        let request = metric.resource().map(|resource| {
            workload
                .requests
                .of(resource, metric.container(), PodLevel::Honoured)
        });
        match request?.err()? {
            RequestProblem::Container {
                resource,
                container,
            } => Some(format!("container {container} has no {resource} request")),
            RequestProblem::PodLevel { resource } => {
                Some(format!("the pods have no {resource} request"))
            }
            RequestProblem::NoContainer { container } => {
                Some(format!("there is no container {container}"))
            }
        }
    });
    unrequested.or_else(|| reason(autoscaler, first))
}

/// The highest number of characters of a server's text in the sentence. The sync has all of it.
const REASON_MAX: usize = 80;

/// Why a sync has no recommendation.
fn reason(autoscaler: &Autoscaler, sync: &Decided) -> Option<String> {
    if let Some(what) = sync.intervention() {
        return Some(what.to_owned());
    }

    sync.record.steps.iter().find_map(|step| match step {
        Step::Failed {
            failure: Failure::Request,
            text,
            ..
        }
        | Step::NoScale { text, .. }
        | Step::Unselectable { text, .. } => Some(root_cause(text)),
        Step::Failed { metric, text, .. } => {
            let metric = name(autoscaler.policy.metrics.get(*metric)?);
            Some(format!("{metric} can't be read: {}", root_cause(text)))
        }
        _ => None,
    })
}

/// The innermost error of a Kubernetes error text, which has the form `outer: inner`.
fn root_cause(error: &str) -> String {
    let cause = error.rsplit_once(": ").map_or(error, |(_, cause)| cause);
    cause.chars().take(REASON_MAX).collect()
}

/// The overload. If there is none, the time above the target is added where it explains the size.
fn overload(
    autoscaler: &Autoscaler,
    figures: &Figures,
    usage: &Usage,
    syncs: &[SyncReport],
    is_stuck: bool,
) -> String {
    let mut text = usage.overload();
    let Some(line) = &usage.line else {
        return text;
    };
    if usage.overload_seconds > 0 && usage.lines() > 1 {
        text.extend([" (", &line.metric, ")"]);
    }
    let tolerated =
        |it: MetricFigures| it.target_percent * (1.0 + autoscaler.policy.settings.tolerance);
    let is_above_band = |sync: &SyncReport| {
        let both = sync.ratio.zip(sync.band);
        both.is_some_and(|(ratio, [_, highest])| ratio.0 > highest.0)
    };
    // The peak leaves out the time without pods, and the syncs leave out the time between them.
    let is_tolerated = figures.replicas_final > 0
        && !syncs.iter().any(is_above_band)
        && figures
            .worst()
            .is_some_and(|it| it.peak_percent <= tolerated(it));
    let time = duration_in_words(figures.seconds_above_target.min(usage.seconds - 1));
    match usage.overload_seconds {
        _ if figures.seconds_above_target == 0 || usage.settled_seconds.is_some() => text,
        1.. if is_tolerated && line.is_own_target() => format!("{text}, but within the tolerance"),
        0 if is_tolerated => {
            format!("{text}; above its target for {time}, but within the tolerance")
        }
        0 if is_stuck => format!("{text}, but above target for {time}"),
        _ => text,
    }
}

/// Why fewer pods ran than the autoscaler wanted, if so.
fn shortage(workload: &Workload, wanted: i32) -> Option<String> {
    let quota = workload.quota.map(|quota| (quota, "the quota allows"));
    let places = workload.pace.places().filter(|it| it.wait_ms().is_none());
    let places = places.map(|it| (count(it.count), "the nodes have room for"));
    let (most, why) = quota.into_iter().chain(places).min()?;
    (most < wanted).then(|| format!("Needs {}, but {why} {most}", pods(wanted)))
}

fn pods(count: i32) -> String {
    if count == 1 {
        "1 pod".to_owned()
    } else {
        format!("{count} pods")
    }
}
