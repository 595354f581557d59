//! What the user's flags and the workload's own objects have against other requests.

use flyball_manifest::scaled_workload::Input;
use flyball_manifest::scaled_workload::container::{ContainerResources, WorkloadContainer};
use flyball_manifest::scaled_workload::jvm::Jvm;
use flyball_text::command_line::CommandLine;

use super::change::{Change, Origin};
use super::finding::{Check, Finding, fail_for, fail_if, named_if_absent, worst};
use super::steps::ONE_CORE_MILLI;
use super::when;
use crate::candidate::MAXIMUM;
use crate::case::kept::keeps_resource;
use crate::sized_value::Resource;

pub(super) fn check_kept(change: Change<'_>) -> Check {
    let Change {
        case, today, new, ..
    } = change;
    let of_others = |path: &str| {
        let mut kept = case.goal.fixed_by_others.iter();
        kept.find(|(own, _)| own == path)
            .map(|(_, why)| why.as_str())
    };
    let reason = |path: &str| of_others(path).unwrap_or("you asked for that");

    for (new, old) in new.containers.iter().zip(&today.containers) {
        for resource in Resource::ALL
            .into_iter()
            .filter(|resource| resource.of(new) != resource.of(old))
        {
            let path = case
                .goal
                .fixed
                .iter()
                .find(|path| keeps_resource(path, &new.name, resource));
            fail_for(path.map(|path| reason(path).to_owned()))?;
        }
    }

    let mut floors = case.goal.floors.iter();
    let floor =
        floors.find(|floor| new.value(&floor.value) < floor.amount.min(today.value(&floor.value)));
    fail_for(floor.map(|floor| floor.why.clone()))?;

    match case.kept_path(&new.set) {
        None => Ok(()),
        Some(path) if change.origin == Origin::Step && of_others(path).is_none() => {
            let flag = CommandLine::new("--keep").arg(path).to_string();
            let sentence = format!("Leave out {flag} to get it.");
            Err(Finding::with_remedy(
                format!("it changes {path}"),
                flag,
                sentence,
            ))
        }
        Some(path) if when::lowers_cpu_request(change) && case.keeps(MAXIMUM) => {
            Err(Finding::failed(match of_others(path) {
                Some(why) => format!(
                    "a smaller one needs a higher maximum, and the maximum stays because {why}"
                ),
                None => {
                    "a smaller one needs a higher maximum, and you asked to keep that".to_owned()
                }
            }))
        }
        Some(path) => Err(Finding::failed(reason(path))),
    }
}

/// Each container whose requests or limits differ from today's: its new resources, today's, and its manifest.
fn resized_containers(
    change: Change<'_>,
) -> impl Iterator<Item = (&ContainerResources, &ContainerResources, &WorkloadContainer)> {
    let all = change.new.containers.iter().filter_map(move |new| {
        let old = change.today.container(&change.old_container(new)?.name)?;
        Some((new, old, change.workload().container(&new.name)?))
    });
    all.filter(|(new, old, _)| new != old)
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
    let verticals = named_if_absent(
        &change.workload().vertical_autoscalers,
        "VerticalPodAutoscalers",
    )?;
    let vertical = resized_containers(change).find_map(|(new, ..)| verticals.get(&new.name));
    fail_for(vertical.map(|name| format!("the VerticalPodAutoscaler {name} sets the requests")))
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
        resized_containers(change)
            .any(|(new, ..)| workload.overwritten_containers.contains(&new.name)),
        || "the pods have other requests than the manifest",
    )?;

    match &workload.pods {
        Input::Absent => named_if_absent(recorded, "Fargate or Autopilot").map(drop),
        Input::Unread(why) => Err(Finding::unreadable(why)),
        Input::Read(_) => Ok(()),
    }
}

/// Advice only changes a request together with its limit after an OOM kill.
pub(super) fn check_guaranteed(change: Change<'_>) -> Check {
    let has_equal_limits = |new: &ContainerResources| {
        new.cpu_limit == Some(new.cpu_request) && new.memory_limit == Some(new.memory_request)
    };
    let stays_guaranteed =
        change.workload().is_guaranteed && change.new.containers.iter().all(has_equal_limits);

    fail_if(
        change.case.workload.is_guaranteed && !stays_guaranteed,
        || "the pods would lose the QoS class Guaranteed",
    )
}

pub(super) fn check_read_by_program(change: Change<'_>) -> Check {
    let mut requests = resized_containers(change).flat_map(|(new, old, container)| {
        [
            (
                "CPU",
                container.exposes_cpu_request && new.cpu_request != old.cpu_request,
            ),
            (
                "memory",
                container.exposes_memory_request && new.memory_request != old.memory_request,
            ),
        ]
    });
    requests.try_for_each(|(resource, is_read)| {
        fail_if(is_read, || format!("the program reads its {resource} request with a resourceFieldRef, and may size itself by it"))
    })
}

/// Without a CPU limit, JDKs before 11.0.17, 17.0.5 and 19 count their processors from the request, and take exactly one core for the
/// whole node. The version rarely shows.
pub(super) fn check_jvm_processors(change: Change<'_>) -> Check {
    worst(resized_containers(change).map(|(new, old, container)| {
        let counts = new.cpu_limit.is_none()
            && (old.cpu_request.max(new.cpu_request) >= ONE_CORE_MILLI || old.cpu_request == 0);
        if !counts || new.cpu_request == old.cpu_request {
            return Ok(());
        }

        fail_if(
            container.jvm.is_present,
            || "a JVM without a CPU limit may count its processors from the request",
        )?;
        unread_flags(&container.jvm)
    }))
}

/// The flags in a ConfigMap that was not read can be the only sign of a JVM.
pub(super) fn unread_flags(jvm: &Jvm) -> Check {
    match jvm.missing_config_map.as_ref().filter(|_| !jvm.is_present) {
        Some(name) => Err(Finding::beyond_input(format!(
            "flags of a JVM in the ConfigMap {name}"
        ))),
        None => Ok(()),
    }
}
