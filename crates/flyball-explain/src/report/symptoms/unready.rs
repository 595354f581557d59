//! Tells pods that should be ready from those that are still starting.

use flyball_api::pod::Pod;
use flyball_core::time::Span;
use serde_json::Value;

use crate::evidence::symptom::{MISSING_MAX, START_MAX, WAKING_MAX};
use crate::evidence::usage;
use crate::report::trouble::subject::{Subject, condition, items, text};

/// The kubelet marks a new pod as not ready within this time. A later change shows that the pod was ready in between.
const FIRST_STATUS: Span = Span::seconds(5);
/// A busy kubelet can take longer. The HPA allows for this much.
pub(super) const FIRST_STATUS_MAX: Span = Span::seconds(30);
/// A start may take this much longer than that of the workload's fastest pod.
const START_SPREAD: Span = Span::seconds(30);
/// Reasons of the kubelet for a waiting container that more time doesn't help with.
const FAILURES: [&str; 7] = [
    "CrashLoopBackOff",
    "ImagePullBackOff",
    "ErrImagePull",
    "ErrImageNeverPull",
    "InvalidImageName",
    "CreateContainerConfigError",
    "CreateContainerError",
];

/// Why a pod is not ready; the most useful to know comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Why<'a> {
    Unschedulable,
    Container { name: &'a str, reason: &'a str },
    Volume,
    Pending,
    Unready,
}

impl Why<'_> {
    pub(crate) fn is_crash(self) -> bool {
        matches!(self, Self::Container { reason, .. } if reason == "CrashLoopBackOff")
    }
}

/// A pod that should be ready by now.
pub(crate) struct UnreadyPod<'a> {
    pub(crate) name: &'a str,
    pub(crate) why: Why<'a>,
    /// How long that has been so.
    pub(crate) age: Span,
    /// Whether it was never ready, and none of its containers has failed.
    pub(crate) is_starting: bool,
    /// Whether it certainly was ready once.
    pub(crate) has_served: bool,
    /// Whether its first start goes on, and its probes allow for that.
    pub(crate) is_expected: bool,
}

impl<'a> UnreadyPod<'a> {
    /// `None` if the pod is ready, or may still be starting.
    pub(super) fn of(subject: &Subject<'a>, pod: &'a Pod, has_ready_pod: bool) -> Option<Self> {
        if usage::is_ready(pod) {
            return None;
        }

        let name = pod.metadata.name.as_str();
        // Only the whole object has the reasons.
        let object = subject.object("Pod", name)?;
        if let Some(why) = failed_container(&object["status"]) {
            return Some(Self {
                name,
                why,
                age: Span(0),
                is_starting: false,
                has_served: false,
                is_expected: false,
            });
        }

        // Without a ready pod, nothing serves the load during a start.
        let patience = if has_ready_pod {
            time_to_start(object).clamp(START_MAX, WAKING_MAX)
        } else {
            MISSING_MAX
        };

        if pod.status.phase != "Pending" {
            let age = subject.age(&condition(object, "Ready")["lastTransitionTime"])?;
            let after_start =
                usage::age(subject.present, pod).map(|running| Span(running.0 - age.0));
            let was_ready = after_start > Some(FIRST_STATUS);
            let why = Why::Unready;
            return (was_ready || age >= patience).then_some(Self {
                name,
                why,
                age,
                is_starting: !was_ready,
                has_served: after_start > Some(FIRST_STATUS_MAX),
                is_expected: !was_ready && !has_restarted(pod) && age < time_to_start(object),
            });
        }

        let (why, patience) = if condition(object, "PodScheduled")["reason"] == "Unschedulable" {
            (Why::Unschedulable, MISSING_MAX)
        } else if waits_for_volume(subject, name) {
            (Why::Volume, patience.min(START_MAX))
        } else {
            (Why::Pending, patience.min(START_MAX))
        };
        let age = subject.age(&object["metadata"]["creationTimestamp"])?;
        (age >= patience).then_some(Self {
            name,
            why,
            age,
            is_starting: true,
            has_served: false,
            is_expected: false,
        })
    }

    /// Whether its node has stopped reporting. The node controller then leaves the containers ready.
    pub(crate) fn has_lost_node(&self, subject: &Subject<'_>) -> bool {
        let object = subject.object("Pod", self.name);
        let containers = object.map(|pod| &condition(pod, "ContainersReady")["status"]);
        let mut events = subject.events_of("Pod", self.name).into_iter();

        self.has_served && containers.is_some_and(|status| status == "True")
            || events
                .next()
                .is_some_and(|one| one.reason == "NodeNotReady")
    }

    /// Whether waiting is unlikely to help. A pod that has just failed its probe may pass the next one.
    pub(crate) fn is_stuck(&self) -> bool {
        matches!(self.why, Why::Unschedulable | Why::Container { .. })
            || self.age >= START_MAX && !self.is_expected
    }
}

/// How long the probes wait for a start.
pub(super) fn time_to_start(pod: &Value) -> Span {
    let seconds = items(&pod["spec"]["containers"]).map(|container| {
        let field = |probe: &str, name: &str| container[probe][name].as_i64();
        let period = field("startupProbe", "periodSeconds").unwrap_or(10);
        let attempts = field("startupProbe", "failureThreshold").unwrap_or(3);
        let delay = field("startupProbe", "initialDelaySeconds")
            .max(field("readinessProbe", "initialDelaySeconds"));

        period
            .saturating_mul(attempts)
            .saturating_add(delay.unwrap_or(0))
    });
    Span(seconds.fold(0, i64::max).saturating_mul(1000))
}

pub(super) fn has_restarted(pod: &Pod) -> bool {
    let mut containers = pod.status.container_statuses.iter();
    containers.any(|one| one.restart_count > 0)
}

fn waits_for_volume(subject: &Subject<'_>, pod: &str) -> bool {
    let events = subject.events_of("Pod", pod);
    events
        .first()
        .is_some_and(|newest| ["FailedAttachVolume", "FailedMount"].contains(&newest.reason))
}

/// The pods that have just become ready, too late for a start. Overloaded pods fail their probes in turn, so there are moments at
/// which all are ready, and their samples still show the time without traffic.
pub(super) fn just_recovered<'a>(subject: &Subject<'a>, pods: &[&'a Pod]) -> Vec<&'a str> {
    let ready = pods.iter().copied().filter(|pod| usage::is_ready(pod));
    let is_fresh = |pod: &&Pod| ready_for(subject, pod).is_some_and(|time| time < MISSING_MAX);
    let (fresh, steady): (Vec<_>, Vec<_>) = ready.partition(is_fresh);
    if fresh.is_empty() {
        return Vec::new();
    }

    let fastest = steady
        .iter()
        .filter_map(|pod| time_to_ready(subject, pod))
        .min();
    let patience = fastest.map_or(MISSING_MAX, |time| {
        Span(time.0 + START_SPREAD.0).min(START_MAX)
    });

    let served = subject.case.situation.served.resource.as_ref();
    let samples = served.map_or_default(|list| list.samples("cpu", None));
    let late = fresh.into_iter().filter(|pod| {
        time_to_ready(subject, pod) > Some(patience)
            && !usage::is_measured_since_ready(&samples, pod)
    });
    late.map(|pod| pod.metadata.name.as_str()).collect()
}

pub(super) fn ready_for(subject: &Subject<'_>, pod: &Pod) -> Option<Span> {
    Some(subject.present.age(usage::readiness_changed(pod)?))
}

fn time_to_ready(subject: &Subject<'_>, pod: &Pod) -> Option<Span> {
    Some(Span(
        usage::age(subject.present, pod)?.0 - ready_for(subject, pod)?.0,
    ))
}

fn failed_container(status: &Value) -> Option<Why<'_>> {
    let mut containers =
        items(&status["initContainerStatuses"]).chain(items(&status["containerStatuses"]));
    containers.find_map(|one| {
        let name = text(&one["name"]);
        let reason = text(&one["state"]["waiting"]["reason"]);
        FAILURES
            .contains(&reason)
            .then_some(Why::Container { name, reason })
    })
}
