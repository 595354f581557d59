//! A symptom that no rule explains is a problem if it lasts, and else a risk. Its sentence has the fact, and no cause.

use std::collections::BTreeSet;

use super::pods::condition_for_new_limit;
use super::subject::Subject;
use super::{Finding, OF_MISSING_PODS, OF_UNREADY_PODS, Place, metrics, server};
use crate::change::Next;
use crate::evidence::keda;
use crate::evidence::symptom::Symptom;
use crate::evidence::usage::AtLimit;
use crate::input::question::api;
use crate::report::group::Group;
use crate::report::routine::Routine;
use crate::report::symptoms::MissingPods;
use crate::report::symptoms::busy::Unseen;
use crate::report::symptoms::lasting::Lasting;
use crate::report::symptoms::mismatch::{LowReading, Mismatch};
use crate::report::symptoms::restart::Restart;
use crate::state::State;
use crate::statement::Id;
use crate::view::MetricView;
use crate::words::{Unit, ago, count, in_prose, list, number, resource_amount, rounded};

/// The problem that a lasting symptom is, unless the sync or one of these findings has a problem that covers it.
pub(super) fn problem(subject: &Subject<'_>, findings: &[(Place, Finding)]) -> Option<Finding> {
    let symptoms = &subject.symptoms;
    let lasting = symptoms.lasting?;
    let states = findings.iter().map(|(_, one)| one.state);
    let worst = states.fold(subject.sync.explanation.state, State::min);

    // Any problem keeps pods from coming, and so explains a high load. It doesn't explain pods that fail.
    let is_of_load = matches!(lasting, Lasting::Throttled | Lasting::AboveTarget);
    if worst == State::Failing || is_of_load && worst < State::Unknown {
        return None;
    }

    let (risk, evidence) = match lasting {
        Lasting::Unready(age) => (
            unready_pods(subject).or_else(|| recovered_pods(subject))?,
            format!(
                " Pods have failed their probes for {}. If they are overloaded, the metric doesn't show that.",
                rounded(age)
            ),
        ),
        Lasting::Restarts => (restarts(subject)?, " The restarts go on.".to_owned()),
        Lasting::Throttled => {
            let is_unseen = matches!(symptoms.mismatch, Some(Mismatch::Busy(_)));
            let busy = busy_pods(subject).filter(|_| is_unseen);
            (
                busy.or_else(|| at_limit(subject, &symptoms.at_cpu_limit, Unit::Cpu))?,
                " The autoscaler adds no pod for that.".to_owned(),
            )
        }
        Lasting::AboveTarget => (above_target(subject.present.winner()?)?, String::new()),
    };

    let mut said = risk
        .said
        .clone()?
        .reworded(|text| format!("{text}{evidence}"));
    said.ids.retain(|id| *id != Id::Doubtful);
    Some(Finding::of(State::Failing, risk.short, said, risk.next))
}

/// The risks for the symptoms that are left after these findings.
pub(super) fn risks(subject: &Subject<'_>, findings: &[(Place, Finding)]) -> Vec<Finding> {
    let symptoms = &subject.symptoms;
    let is_found = |ids: &[Id]| findings.iter().any(|(_, one)| one.is_for_any(ids));
    let of_sync = Group::of_explanation(&subject.sync.explanation);
    let causes = findings.iter().filter(|(place, _)| *place != Place::Risk);
    let worst = causes
        .map(|(place, one)| one.group(*place))
        .fold(of_sync, Group::min);

    let mut risks = Vec::new();
    if worst != Group::Problem(State::Failing) && !is_found(&[Id::SetReplicasOnce]) {
        risks.extend(failing_metric(subject));
    }
    let only_lacks_pods =
        is_found(&[Id::RaiseMaxReplicas]) && findings.iter().all(|(_, one)| one.obstacle.is_none());
    let of_cpu = [
        Id::CpuAtLimit,
        Id::HotSubsetHiddenByAverage,
        Id::SymptomAtLimit,
    ];
    if !only_lacks_pods && !is_found(&of_cpu) {
        let busy = || busy_pods(subject).filter(|_| !is_found(&[Id::StartupCpuCounted]));
        risks.extend(at_limit(subject, &symptoms.at_cpu_limit, Unit::Cpu).or_else(busy));
    }
    if !is_found(OF_UNREADY_PODS) {
        risks.extend(unready_pods(subject).or_else(|| recovered_pods(subject)));
    }
    if !is_found(OF_MISSING_PODS) {
        risks.extend(missing_pods(subject));
    }
    let was_killed = symptoms.restarts.iter().any(Restart::is_out_of_memory);
    if !is_found(&[Id::ContainerOutOfMemory, Id::SymptomRestarts])
        && (was_killed || !is_found(&[Id::PodsUnready]))
    {
        risks.extend(restarts(subject).map(|risk| risk.routine(Routine::RareRestarts)));
    }
    if !was_killed {
        risks.extend(at_limit(subject, &symptoms.at_memory_limit, Unit::Memory));
    }
    // Whatever keeps pods from coming also keeps the value high.
    if worst > Group::Risk {
        let metric = symptoms.above_target;
        risks.extend(metric.and_then(above_target));
    }
    risks
}

fn risk(symptom: &dyn ToString, text: String, pods: &[&str], next: Next) -> Finding {
    Finding::risk(
        symptom.to_string(),
        next.statement(text).pods(pods),
        Some(next),
    )
}

/// `1 of 3 pods is`.
fn share_of_pods(subject: &Subject<'_>, pods: &[&str]) -> String {
    let verb = if pods.len() == 1 { "is" } else { "are" };
    format!("{} {verb}", subject.symptoms.among_pods(pods))
}

fn distinct<'a>(pods: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    Vec::from_iter(pods.collect::<BTreeSet<_>>())
}

fn failing_metric(subject: &Subject<'_>) -> Option<Finding> {
    let metric = subject.symptoms.failing.first()?;
    let symptom = Symptom::FailingMetric {
        metric: metric.name(),
    };

    let api = api(&metric.spec.r#type);
    let name = metric.metric_name();
    let error = metrics::refusal(subject, api, name);
    let quoted = error
        .as_ref()
        .map(|error| format!(" (\"{}\")", error.message));
    let text = format!(
        "The request for {name} gives no value{}.",
        quoted.unwrap_or_default()
    );

    let advice = match keda::owner(subject.hpa) {
        Some(_) => {
            "Check that KEDA's operator runs, and can reach what the trigger queries. Without it, the status of the ScaledObject stays as it was."
        }
        None => "Check the source of the metric.",
    };
    let next = server::sender(Next::new(symptom.id(), advice), api);

    let cause = error.and_then(|error| server::cluster_cause(subject, &error));
    Some(risk(&symptom, text, &[], next).of_cluster(cause))
}

fn at_limit(subject: &Subject<'_>, all: &[AtLimit<'_>], unit: Unit) -> Option<Finding> {
    let first = all.first()?;
    let pods = distinct(all.iter().map(|one| one.pod));
    let affected = subject.symptoms.among_pods(&pods);
    let resource = if unit == Unit::Cpu { "cpu" } else { "memory" };
    let symptom = Symptom::AtLimit {
        pods: affected,
        resource,
    };

    let show = |milli| resource_amount(milli, unit);
    let container = first.container.map(|name| format!("container {name} of "));
    let text = format!(
        "{} at a {} limit: {}{} uses {} (limit {}).",
        share_of_pods(subject, &pods),
        in_prose(resource),
        container.unwrap_or_default(),
        first.pod,
        show(first.used),
        show(first.limit)
    );

    let next = if unit == Unit::Cpu {
        let advice = "A container at its CPU limit is throttled. If that lasts, raise the limit.";
        match condition_for_new_limit(subject) {
            Some(condition) => step_for_cpu(subject, &format!("{advice} {condition}")),
            None => step_for_cpu(subject, advice),
        }
    } else {
        let advice = "A container that needs more than its memory limit is killed. Unless that \
                      memory is a cache, raise the limit. This shows the usage:";
        subject.kubectl(
            Next::new(symptom.id(), advice),
            &["top", "pods", "--containers"],
        )
    };
    Some(risk(&symptom, text, &pods, next))
}

pub(super) fn busy_pods(subject: &Subject<'_>) -> Option<Finding> {
    let busy = subject.symptoms.busy.as_ref()?;
    let first = busy.pods.first()?;
    let pods = distinct(busy.pods.iter().map(|one| one.pod));
    let affected = subject.symptoms.among_pods(&pods);

    let contrast = match (subject.symptoms.mismatch, busy.why) {
        (Some(Mismatch::Busy(reading)), _) => match reading {
            LowReading::Zero => "although the autoscaler reads a load of 0",
            LowReading::NearZero => "although the autoscaler reads almost no load",
            LowReading::HasRemovedPods => "although the autoscaler has just removed pods",
        },
        (_, Unseen::OnlyMemory) => "but the autoscaler only reads memory",
        _ => "while other pods take much less work",
    };
    let show = |milli| resource_amount(milli, Unit::Cpu);
    let text = format!(
        "In {}, {} busy, {contrast}: {} uses {} of CPU (request {}){}.",
        subject.name,
        share_of_pods(subject, &pods),
        first.pod,
        show(first.used),
        first.request.map_or_else(|| "not set".to_owned(), show),
        if first.is_throttled {
            ", and is at a CPU limit"
        } else {
            ""
        }
    );

    let next = step_for_cpu(
        subject,
        "The pods may be overloaded, or only have a small request.",
    );
    Some(risk(
        &Symptom::BusyPods { pods: affected },
        text,
        &pods,
        next,
    ))
}

/// The step for pods that need more CPU than the autoscaler sees. `begin` are its first sentences.
fn step_for_cpu(subject: &Subject<'_>, begin: &str) -> Next {
    let mut metrics = subject.present.metrics.iter();
    let about_metrics = match subject.symptoms.mismatch {
        Some(Mismatch::Busy(LowReading::Zero)) => {
            " Check the metric that reads 0: it may miss the jobs in progress, or have a wrong \
             queue or query."
        }
        Some(Mismatch::Busy(_)) => {
            " Check the metric: it may miss a part of the work, or have a wrong query or target."
        }
        _ if metrics.any(|metric| metric.unit() == Unit::Cpu) => "",
        _ => " No metric follows CPU, so consider adding one.",
    };

    let advice = format!("{begin}{about_metrics} This shows the usage:");
    let next = Next::new(Id::SymptomAtLimit, advice);
    subject.kubectl(next, &["top", "pods", "--containers"])
}

fn unready_pods(subject: &Subject<'_>) -> Option<Finding> {
    let pods = distinct(subject.symptoms.unready.iter().map(|pod| pod.name));
    let first = format!("pod/{}", pods.first()?);

    let text = format!(
        "{} not ready: {}.",
        share_of_pods(subject, &pods),
        list(&pods)
    );
    let next = Next::new(
        Id::SymptomUnreadyPods,
        "The conditions and events of a pod show why:",
    );
    let next = subject.kubectl(next, &["describe", &first]);
    Some(risk(&subject.symptoms.shortage()?, text, &pods, next))
}

fn recovered_pods(subject: &Subject<'_>) -> Option<Finding> {
    let pods = &subject.symptoms.just_recovered;
    let first = format!("pod/{}", pods.first()?);
    let symptom = Symptom::UnreadyPods {
        pods: subject.symptoms.among_pods(pods),
    };

    let text = format!(
        "{} became ready late or again, less than a minute ago: {}.",
        count(pods.len() as i64, "pod"),
        list(pods)
    );
    let next = Next::new(
        symptom.id(),
        "The events of a pod show whether that repeats:",
    );
    let next = subject.kubectl(next, &["describe", &first]);
    Some(Finding::risk(
        format!("{symptom} until just now"),
        next.statement(text).pods(pods),
        Some(next),
    ))
}

fn missing_pods(subject: &Subject<'_>) -> Option<Finding> {
    let MissingPods { wanted, has } = subject.symptoms.missing?;

    let text = format!(
        "The target should have {} but has {has}, apart from any that have ended or are terminating.",
        count(wanted, "pod")
    );
    let next = Next::new(
        Id::SymptomMissingPods,
        "If that lasts, look at the target's conditions and events:",
    );
    let next = subject.kubectl(next, &["describe", &subject.target()]);
    Some(risk(&subject.symptoms.shortage()?, text, &[], next))
}

fn restarts(subject: &Subject<'_>) -> Option<Finding> {
    let all = &subject.symptoms.restarts;
    let killed = all.iter().find(|restart| restart.is_out_of_memory());
    let last = killed.or_else(|| all.first())?;
    let pods = distinct(all.iter().map(|one| one.pod));
    let symptom = subject.symptoms.of_restarts();

    let text = format!(
        "{} had a restart in the last hour: container {} of {} ended {} ({}).",
        count(pods.len() as i64, "pod"),
        last.container,
        last.pod,
        ago(Some(last.age)),
        last.reason
    );
    let next = if killed.is_some() {
        let advice = "It ran out of memory. Give it more, or find out why it needs so much. An HPA \
                      sees only averages, so it can't prevent that. This shows the pod:";
        let next = Next::new(Id::ContainerOutOfMemory, advice);
        subject.kubectl(next, &["describe", &format!("pod/{}", last.pod)])
    } else {
        let next = Next::new(symptom.id(), "This shows its log before the restart:");
        subject.kubectl(
            next,
            &["logs", last.pod, "-c", last.container, "--previous"],
        )
    };
    let said = next
        .statement(text)
        .pods(&pods)
        .containers(&[last.container]);
    Some(Finding::risk(symptom.to_string(), said, Some(next)))
}

fn above_target(metric: &MetricView<'_>) -> Option<Finding> {
    let symptom = Symptom::AboveTarget {
        metric: metric.name(),
    };

    let text = format!(
        "The value of {} stays above its target, now at {} times the target.",
        in_prose(&metric.name()),
        number(metric.ratio()?)
    );
    let next = Next::new(
        symptom.id(),
        "Add --pods and --details to see which pods count, and how.",
    );
    Some(risk(&symptom, text, &[], next))
}
