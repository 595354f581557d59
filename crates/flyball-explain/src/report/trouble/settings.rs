//! Next steps for a size that a setting holds: `maxReplicas`, or 0 replicas. The first line names these problems already.

use std::collections::BTreeSet;

use serde_json::json;

use super::choice::Obstacle;
use super::subject::Subject;
use super::{Finding, memory};
use crate::change::{NeededMaximum, Next, Purpose, enough, needed_maximum};
use crate::evidence::keda::trigger_index;
use crate::evidence::memory_metric::is_floor_above_target;
use crate::evidence::usage;
use crate::input::gaps::Gap;
use crate::input::served::Answer;
use crate::report::symptoms::busy::PodUsage;
use crate::report::symptoms::mismatch::Mismatch;
use crate::report::symptoms::rollout::Rollout;
use crate::statement::Id;
use crate::view::MetricView;
use crate::words::{Unit, count, resource_amount};

const MAXIMUM: &str = "spec.maxReplicas";
/// Ends each advice for a higher maximum, with a space in front.
pub(super) const DEPENDENCIES: &str = " Databases and other backends must handle that many pods.";
pub(super) const WARM_UP: &str = "Pods have just started, and may still be warming up.";
/// Many programs use so many millicores without any load.
const TINY_CPU: i64 = 100;
/// New pods mislead if they raise the average usage to this multiple of that of the older ones.
const INFLATED: f64 = 1.5;
/// A maximum above this multiple of today's gets no command, because it often comes from a wrong target.
const LEAP: i32 = 5;
/// For that rule, a lower maximum counts as this one.
const FEW_PODS: i32 = 10;
const AVERAGE: Id = Id::PreferAverageValue;

pub(super) fn finding(subject: &Subject<'_>) -> Option<Finding> {
    if subject.lacks_scale() {
        None
    } else if subject.is_at_zero() {
        switched_off(subject).map(Finding::step)
    } else if let Some(next) = value_target(subject) {
        Some(Finding::step(next).with_obstacle(Obstacle::MorePodsDontHelp))
    } else {
        maximum(subject).map(Finding::step)
    }
}

fn switched_off(subject: &Subject<'_>) -> Option<Next> {
    let min = subject.hpa.spec.min_replicas.unwrap_or(1);
    let mut conditions = subject.hpa.status.conditions.iter();
    let wakes = conditions.any(|one| one.r#type == "ScaledToZero" && one.status == "True");
    if wakes || subject.lacks(Gap::Target) {
        return None;
    }

    // A paste may have lost the name and the labels that show the ScaledObject.
    let mut metrics = subject.hpa.spec.metrics.iter();
    if metrics.any(|metric| trigger_index(metric).is_some()) {
        let advice = "Its metrics are named like those of a KEDA HPA, and KEDA wakes its targets itself. Look for the ScaledObject:";
        return Some(subject.kubectl(Next::new(Id::KedaAsleep, advice), &["get", "scaledobjects"]));
    }

    let size = if subject.lacks(Gap::MinReplicas) {
        1
    } else {
        min.max(1)
    };
    let advice = format!(
        "With {}, the autoscaler takes over again:",
        count(size, "replica")
    );
    Some(subject.scale(
        Next::new(Id::SetReplicasOnce, advice).leading_to(size),
        size,
    ))
}

/// Whether the step says that a higher maximum doesn't help.
pub(super) fn rules_out_maximum(next: &Next) -> bool {
    next.is_for_any(&[memory::ID, AVERAGE])
}

/// A target of type Value keeps the workload at maxReplicas. It recommends more with each new pod, so no maximum is enough.
fn value_target(subject: &Subject<'_>) -> Option<Next> {
    let spec = &subject.hpa.spec;
    let status = &subject.hpa.status;
    let gaps = [Gap::Sources, Gap::MaxReplicas, Gap::DesiredReplicas];
    if gaps.iter().any(|gap| subject.lacks(*gap)) || status.desired_replicas < spec.max_replicas {
        return None;
    }

    let mut metrics = spec.metrics.iter().zip(&status.current_metrics).enumerate();
    metrics.find_map(|(index, (spec, status))| {
        let (source, name, target, current) = match (&spec.external, &spec.object) {
            (Some(one), _) => (
                "external",
                &one.metric.name,
                &one.target,
                &status.external.as_ref()?.current,
            ),
            (_, Some(one)) => (
                "object",
                &one.metric.name,
                &one.target,
                &status.object.as_ref()?.current,
            ),
            _ => return None,
        };

        let wanted = target
            .value
            .as_ref()
            .filter(|one| target.r#type == "Value" && one.sign() > 0)?;
        let value = current.value.as_ref()?.milli_value();
        let each = wanted.milli_value();
        if value <= each {
            return None;
        }

        let advice = format!(
            "A target of type Value multiplies the pods at every sync, so a higher \
             maximum doesn't help unless more pods lower {name}. Use averageValue \
             {wanted}."
        );
        let average = json!({"type": "AverageValue", "averageValue": wanted.to_string()});
        let field = format!("spec.metrics[{index}].{source}.target");
        Some(subject.replace(Next::new(AVERAGE, advice), &field, &average))
    })
}

fn needed(subject: &Subject<'_>) -> Option<NeededMaximum> {
    match subject.case.view {
        Some(view) => enough(view),
        None => needed_maximum(subject.view()?),
    }
}

/// Why the facts suggest that a higher maximum would only do harm.
enum Doubt {
    IdlePods,
    WarmUp,
    /// Each higher maximum would fill with more idle pods, and would lead to the next.
    TinyUsage(String),
    /// The nodes may lack the memory that the pods use beyond their requests.
    FullNodes,
    Leap,
}

fn doubt(subject: &Subject<'_>) -> Option<Doubt> {
    let winner = subject.view()?.winner()?;
    if let Some(used) = tiny_cpu_usage(subject, winner) {
        Some(Doubt::TinyUsage(used))
    } else if matches!(subject.symptoms.mismatch, Some(Mismatch::Idle { .. })) {
        Some(Doubt::IdlePods)
    } else if winner.unit() == Unit::Cpu && may_be_warming_up(subject) {
        Some(Doubt::WarmUp)
    } else if may_fill_nodes(subject) {
        Some(Doubt::FullNodes)
    } else {
        let today = subject.hpa.spec.max_replicas.max(FEW_PODS);
        (needed(subject)?.replicas > today.saturating_mul(LEAP)).then_some(Doubt::Leap)
    }
}

/// Whether most pods were OOM-killed, and one uses twice the memory that its node has reserved for it.
fn may_fill_nodes(subject: &Subject<'_>) -> bool {
    let symptoms = &subject.symptoms;
    let killed = symptoms.restarts.iter().filter(|it| it.is_out_of_memory());

    symptoms.among_pods(killed.map(|it| it.pod)).share() > 0.5
        && symptoms.pods.iter().any(|pod| {
            let request = usage::request(pod, "memory", None).unwrap_or(0);
            usage::used(subject.present, pod, "memory") > Some(request.saturating_mul(2))
        })
}

/// The short finding that goes with the step for a higher maximum.
pub(crate) fn short_finding(subject: &Subject<'_>) -> Option<String> {
    let replicas = count(needed(subject)?.replicas, "replica");
    Some(match doubt(subject) {
        Some(Doubt::IdlePods) => "most pods use almost no CPU".to_owned(),
        Some(Doubt::WarmUp) => "new pods may be warming up".to_owned(),
        Some(Doubt::TinyUsage(_) | Doubt::FullNodes | Doubt::Leap) | None => {
            format!("needs at least {replicas}")
        }
    })
}

fn maximum(subject: &Subject<'_>) -> Option<Next> {
    let view = subject.view()?;
    if is_floor_above_target(view) || subject.lacks(Gap::Metrics) {
        return None;
    }
    let needed = needed(subject)?;
    let replicas = needed.replicas;
    let otherwise = if_idle(view.winner()?).unwrap_or_default();

    let trial = subject.trial_with(MAXIMUM, &replicas.into());
    let delay = trial.and_then(|trial| trial.with_policies().sentence());
    let delay = delay.map_or_default(|text| format!(" {text}"));

    let doubt = doubt(subject);
    let step = subject.set(MAXIMUM, replicas.into(), |field| {
        let raise = format!(
            "and databases and other backends can handle more, raise {field} to at least {replicas}.{delay}"
        );
        let advice = match &doubt {
            Some(Doubt::IdlePods) => format!("Only if nothing is stuck, {raise}"),
            Some(Doubt::WarmUp) => format!("{WARM_UP} Only if their CPU stays this high, {raise}"),
            Some(Doubt::TinyUsage(used)) => format!(
                "Each pod uses only {used}. If it uses that even when idle, raise its request. Otherwise {}.{DEPENDENCIES}",
                needed.advice(field)
            ),
            Some(Doubt::FullNodes) => format!(
                "The pods use far more memory than they request. Only if the nodes have enough, {raise}"
            ),
            Some(Doubt::Leap) => format!(
                "{}.{delay}{otherwise} That is many times today's, so first check the target.{DEPENDENCIES}",
                needed.advice(field)
            ),
            None => format!("{}.{delay}{otherwise}{DEPENDENCIES}", needed.advice(field)),
        };
        Next::new(Id::RaiseMaxReplicas, advice)
            .for_purpose(Purpose::HigherMaximum)
            .leading_to(replicas)
    });
    Some(match doubt {
        Some(_) => step.instead(&step.text),
        None => step,
    })
}

/// Whether the CPU usage rests on pods that are too new to show their usage after a warm-up.
pub(super) fn may_be_warming_up(subject: &Subject<'_>) -> bool {
    let view = subject.present;
    let warm_up = view.inputs.policy.settings.cpu_initialization;
    let symptoms = &subject.symptoms;
    let ready = symptoms.pods.iter().filter(|pod| usage::is_ready(pod));
    let warm: BTreeSet<_> = ready
        .filter(|pod| usage::age(view, pod).is_none_or(|age| age >= warm_up))
        .map(|pod| pod.metadata.name.as_str())
        .collect();

    if warm.is_empty() {
        // A drain, or a rollout of another kind than Deployment, replaces all pods without an event that says so.
        let existing = subject.age(&subject.raw["metadata"]["creationTimestamp"]);
        return symptoms.ready() > 0
            && (existing > Some(warm_up) || !Rollout::all(subject).is_empty());
    }

    let mut of_warm = symptoms.usage.clone();
    of_warm.retain(|one| warm.contains(one.pod));
    let mean = |pods: &[PodUsage<'_>]| {
        pods.iter().map(|one| one.used as f64).sum::<f64>() / pods.len() as f64
    };
    !of_warm.is_empty() && mean(&symptoms.usage) > INFLATED * mean(&of_warm)
}

/// The CPU usage of a pod, if an idle one may use as much, and no limit holds it down.
fn tiny_cpu_usage(subject: &Subject<'_>, metric: &MetricView<'_>) -> Option<String> {
    let used =
        usage_of_pod(metric).filter(|used| *used <= TINY_CPU && metric.unit() == Unit::Cpu)?;
    let is_throttled = !subject.symptoms.at_cpu_limit.is_empty();

    (!is_throttled).then(|| resource_amount(used, Unit::Cpu))
}

/// The mean usage of a pod in thousandths, if the metric is a utilization.
fn usage_of_pod(metric: &MetricView<'_>) -> Option<i64> {
    let measure = metric.first.filter(|_| metric.is_utilization())?;
    match &metric.answer {
        Answer::InStatus(value) => Some(value.average_value.as_ref()?.milli_value()),
        _ => measure.usage.checked_div(measure.entries),
    }
}

/// What to do if the usage of a pod is not from its load, with a space in front.
fn if_idle(metric: &MetricView<'_>) -> Option<String> {
    let used = usage_of_pod(metric)?;
    Some(format!(
        " If a pod uses {} even when idle, raise its request instead.",
        resource_amount(used, metric.unit())
    ))
}
