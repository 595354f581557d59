//! What the user's flags and the workload's own objects have against other requests.

use flyball_manifest::scaled_workload::Input;
use flyball_text::command_line::CommandLine;

use super::change::{Change, Origin};
use super::finding::{Check, Finding, fail_for, fail_if, named_if_absent};
use super::steps::ONE_CORE_MILLI;
use super::when;
use crate::candidate::MAXIMUM;
use crate::case::kept::{CPU_LIMIT, CPU_REQUEST, MEMORY_REQUEST, keeps_resource};

pub(super) fn check_kept(change: Change<'_>) -> Check {
    const ASKED: &str = "you asked for that";
    let Change {
        case, today, new, ..
    } = change;

    for (resource, is_changed) in [
        (
            CPU_REQUEST,
            new.main().cpu_request != today.main().cpu_request,
        ),
        (
            MEMORY_REQUEST,
            new.main().memory_request != today.main().memory_request,
        ),
        (CPU_LIMIT, new.main().cpu_limit != today.main().cpu_limit),
    ] {
        fail_if(
            is_changed
                && case
                    .goal
                    .fixed
                    .iter()
                    .any(|path| keeps_resource(path, resource)),
            || ASKED,
        )?;
    }

    match case.kept_path(&new.set) {
        None => Ok(()),
        Some(path) if change.origin == Origin::Step => {
            let flag = CommandLine::new("--keep").arg(path).to_string();
            let sentence = format!("Leave out {flag} to get it.");
            Err(Finding::with_remedy(
                format!("it changes {path}"),
                flag,
                sentence,
            ))
        }
        Some(_) if when::lowers_cpu_request(change) && case.keeps(MAXIMUM) => Err(Finding::failed(
            "a smaller one needs a higher maximum, and you asked to keep that",
        )),
        Some(_) => Err(Finding::failed(ASKED)),
    }
}

pub(super) fn check_template(change: Change<'_>) -> Check {
    if change.workload().is_trimmed {
        return Err(Finding::unreadable(
            "the probes and variables of the pods are not known; give the workload's manifest, or use flyball backtest",
        ));
    }
    Ok(())
}

/// The rules for memory and for starts compare each container with today's.
pub(super) fn check_known_containers(change: Change<'_>) -> Check {
    if change.today.containers.is_empty() {
        return Err(Finding::missing(
            "today's manifests don't have the container that serves the load",
        ));
    }
    Ok(())
}

pub(super) fn check_vertical(change: Change<'_>) -> Check {
    let vertical = named_if_absent(
        &change.workload().vertical_autoscaler,
        "VerticalPodAutoscalers",
    )?;
    fail_for(
        vertical
            .as_ref()
            .map(|name| format!("the VerticalPodAutoscaler {name} sets the requests")),
    )
}

/// Fails if something besides the container's manifest decides its requests.
pub(super) fn check_platform_and_webhooks(change: Change<'_>) -> Check {
    let workload = change.workload();
    let recorded = &change.case.record.platform;

    let of_pods = workload.pods.read().and_then(|pods| pods.platform);
    let platform = workload
        .declared_platform
        .or(of_pods)
        .or_else(|| *recorded.read()?);
    fail_for(platform.map(|platform| {
        format!(
            "{} derives the size of a pod from both requests",
            platform.name
        )
    }))?;
    fail_if(
        workload.pod.spec().resources.is_some(),
        || "the pods have pod-level resources",
    )?;
    fail_if(
        workload.has_overwritten_requests,
        || "the pods have other requests than the manifest",
    )?;

    match &workload.pods {
        Input::Absent => named_if_absent(recorded, "Fargate or Autopilot").map(drop),
        Input::Unread(why) => Err(Finding::unreadable(why)),
        Input::Read(_) => Ok(()),
    }
}

/// Advice never changes a request together with its limit.
pub(super) fn check_guaranteed(change: Change<'_>) -> Check {
    let stays_guaranteed = when::is_proposal(change) && change.workload().is_guaranteed;
    fail_if(
        change.case.workload.is_guaranteed && !stays_guaranteed,
        || "the pods would lose the QoS class Guaranteed",
    )
}

pub(super) fn check_read_by_program(change: Change<'_>) -> Check {
    let Some(container) = change.workload().main() else {
        return Ok(());
    };
    let new = change.new.main();
    let old = change.today.main();

    [
        ("CPU", container.exposes_cpu_request && new.cpu_request != old.cpu_request),
        ("memory", container.exposes_memory_request && new.memory_request != old.memory_request),
    ]
    .into_iter()
    .try_for_each(|(resource, is_read)| {
        fail_if(is_read, || format!("the program reads its {resource} request with a resourceFieldRef, and may size itself by it"))
    })
}

/// Without a CPU limit, JDKs before 11.0.17, 17.0.5 and 19 count their processors from the request, and take exactly one core for the
/// whole node. The version rarely shows.
pub(super) fn check_jvm_processors(change: Change<'_>) -> Check {
    let new = change.new.main();
    let old = change.today.main();
    let is_jvm = change
        .workload()
        .main()
        .is_some_and(|container| container.jvm.is_present);
    let counts = new.cpu_limit.is_none() && old.cpu_request.max(new.cpu_request) >= ONE_CORE_MILLI;

    fail_if(
        is_jvm && counts && new.cpu_request != old.cpu_request,
        || "a JVM without a CPU limit may count its processors from the request",
    )
}
