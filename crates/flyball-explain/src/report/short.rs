//! Short findings for what the sentence about a sync says. A rule writes its own.

use super::Report;
use super::explanation::Explanation;
use super::group::Group;
use super::trouble::settings;
use super::trouble::subject::Subject;
use crate::input::gaps::Gap;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::in_prose;

const FAILURES: [(Id, &str); 9] = [
    (Id::TargetUnreadable, "can't read its target"),
    (Id::WriteRefused, "can't write the replica count"),
    (Id::AmbiguousSelector, "another HPA selects its pods"),
    (Id::TargetTaken, "another HPA has its target"),
    (Id::SelectorMissing, "its target has no selector"),
    (Id::MetricOverflow, "a metric overflows"),
    (Id::ReplicaCountOverflows, "the replica count overflows"),
    (Id::NegativeMetric, "a metric is negative"),
    (Id::MetricFailed, "can't read a metric"),
];

const DOUBTS: [(Id, &str); 8] = [
    (Id::NegativeMetric, "a metric is negative"),
    (Id::QuantityUnitSuspicious, "the target has the wrong unit"),
    (Id::TimeDividedByPods, "a time is divided by the pods"),
    (Id::LagCappedByPartitions, "partitions may cap the lag"),
    (Id::MemoryKeepsMaximum, "only memory keeps the pods"),
    (Id::MemoryDoesNotFallWithLoad, "only memory keeps the pods"),
    (Id::StartupCpuCounted, "start-up CPU counts as load"),
    (
        Id::HotSubsetHiddenByAverage,
        "a few pods have most of the load",
    ),
];

/// The short finding of a sync in this group.
pub(super) fn of_sync(subject: &Subject<'_>, report: &Report, group: Group) -> String {
    let target = &subject.hpa.spec.scale_target_ref;
    let has_step = |id: Id| report.next.iter().any(|next| next.id == id);
    let needed = has_step(Id::RaiseMaxReplicas).then(|| settings::short_finding(subject));

    match (group, needed.flatten()) {
        (Group::Problem(State::Failing), _)
            if subject.is_target_missing() && !subject.lacks(Gap::Target) =>
        {
            match subject.case.situation.around.other_group {
                Some(_) => "wrong apiVersion of its target".to_owned(),
                None => format!("no {} {}", target.kind, target.name),
            }
        }
        (Group::Problem(State::AtMaximum), _) if has_step(Id::TargetIsLow) => {
            "a low target keeps the maximum".to_owned()
        }
        (Group::Problem(State::AtMaximum), Some(needed)) => needed,
        (Group::Problem(State::AtMaximum), _) if has_step(Id::PreferAverageValue) => {
            "a Value target multiplies pods".to_owned()
        }
        (Group::Unknown, _) if report.is_manifest => "no status".to_owned(),
        _ => of_explanation(&report.explanation, group).to_owned(),
    }
}

/// Empty for a healthy autoscaler.
pub(crate) fn of_explanation(explanation: &Explanation, group: Group) -> &'static str {
    let answer = &explanation.answer;
    let among = |table: &[(Id, &'static str)]| {
        table
            .iter()
            .find_map(|(id, short)| answer.has(*id).then_some(*short))
    };

    match group {
        Group::Problem(State::AtMaximum) => among(&DOUBTS).unwrap_or("limited by maxReplicas"),
        Group::Problem(State::Off) | Group::LongOff if explanation.from == Some(0) => {
            "its target has 0 replicas"
        }
        Group::Problem(State::Off) | Group::LongOff => "scaling is paused",
        Group::Problem(_) => among(&FAILURES).unwrap_or("its sync fails"),
        Group::Delayed => "the scale-up has to wait",
        Group::Risk => among(&DOUBTS).unwrap_or("a metric is doubtful"),
        Group::Unknown => "too little is known",
        Group::Healthy => "",
    }
}

/// `said` is why the metric `name` fails.
pub(super) fn of_failed_metric(name: &str, said: &Statement) -> String {
    let name = in_prose(name);
    match said.containers.first() {
        Some(container) if said.has(Id::MissingRequest) => {
            format!("container {container} has no {name} request")
        }
        Some(container) if said.has(Id::ContainerUnknown) => {
            format!("pods lack container {container}")
        }
        Some(container) if said.has(Id::ContainerNotInSample) => {
            format!("no metrics of container {container}")
        }
        _ if said.has(Id::MissingRequest) => format!("pods have no {name} request"),
        _ if said.has(Id::NoPods) => "its selector matches no pods".to_owned(),
        _ if said.has(Id::AllPodsUnready) => "no ready pod has metrics".to_owned(),
        _ if said.has(Id::NoSamplesYet) => "the pods have no metrics yet".to_owned(),
        _ if said.has(Id::IncompleteSample) => "some containers lack metrics".to_owned(),
        _ if said.has(Id::SimilarMetricServed) => format!("no metric {name}"),
        _ if said.has(Id::TargetTypeMismatch) => format!("wrong target type for {name}"),
        _ if said.has(Id::MetricSourceMissesPods) => "its MetricSource misses the pods".to_owned(),
        _ if said.has(Id::MetricSourceNotRead) => "nothing reads its MetricSource".to_owned(),
        _ if said.has(Id::MetricSourceNotServed) => "no API serves its MetricSource".to_owned(),
        _ if said.has(Id::MetricSourceFailed) => "its MetricSource has no value".to_owned(),
        _ => format!("can't read {name}"),
    }
}
