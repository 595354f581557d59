//! Relief for ready pods that need more CPU than the autoscaler sees. It would undo `kubectl scale`, so only a higher minimum lasts.

use serde_json::{Value, json};

use super::settings::{DEPENDENCIES, WARM_UP, may_be_warming_up};
use super::subject::{Subject, condition};
use crate::change::{Next, Purpose};
use crate::evidence::symptom::START_MAX;
use crate::evidence::usage;
use crate::report::symptoms::busy::PodUsage;
use crate::report::symptoms::lasting::Lasting;
use crate::report::symptoms::mismatch::Mismatch;
use crate::statement::Id;
use crate::words::{Unit, count};

/// Pods that use less than this percentage of their request are not overloaded, whatever the target is.
const BUSY_PERCENT_MIN: f64 = 50.0;

/// The pods that the load needs.
enum Need {
    /// A metric shows how many.
    Measured(i32),
    Guessed(i32),
}

/// `None` if the autoscaler adds pods itself, or if a higher minimum changes nothing.
pub(super) fn higher_minimum(subject: &Subject<'_>) -> Option<Next> {
    let current = subject.present.from();
    if subject.present.recommended > Some(current) || ignores_changes(subject) {
        return None;
    }

    let (wanted, reason) = match need(subject)? {
        Need::Measured(pods) => (pods, "the ready pods are above the target"),
        Need::Guessed(pods) => (pods, "how many the load needs is not known"),
    };

    // Equal bounds are meant to fix the replica count.
    let min = subject.status.min?;
    let max = subject.status.max?;
    let needs_maximum = wanted > max && current >= max && min < max;
    let wanted = if needs_maximum {
        wanted
    } else {
        wanted.min(max)
    };
    if wanted <= min && !super::keda::may_reach_zero(subject.scaled_object()) {
        return None;
    }

    let scaled = subject.scaled_object();
    let is_of_keda = crate::evidence::keda::owner(subject.hpa).is_some();
    let mut patch = json!({});
    // KEDA gives its HPA a minimum of 1 for one of 0.
    let old_min = match scaled {
        Value::Null => min.into(),
        _ => scaled["spec"]["minReplicaCount"].as_i64().unwrap_or(0),
    };
    let mut old = format!("it back to {old_min}");

    // With this field, KEDA ignores the minimum while no trigger is active.
    if let Some(idle) = scaled["spec"]["idleReplicaCount"].as_i64() {
        patch["spec"]["idleReplicaCount"] = Value::Null;
        old = format!("{old}, and idleReplicaCount to {idle}");
    }
    let (purpose, also, warning) = if needs_maximum {
        let field = if is_of_keda {
            "maxReplicaCount"
        } else {
            "maxReplicas"
        };
        patch["spec"][field] = wanted.into();
        old = format!("{old}, and {field} to {max}");
        (
            Purpose::HigherBounds,
            ", with an equal maximum,",
            DEPENDENCIES,
        )
    } else {
        (Purpose::HigherMinimum, "", "")
    };

    let step = subject.set_unchecked(patch, "spec.minReplicas", wanted.into(), |field| {
        let pods = count(wanted, "pod");
        let text = format!(
            "For now, a higher {field}{also} keeps {pods}; {reason}.{warning} After the repair, set {old}."
        );
        Next::new(Id::RaiseMinReplicas, text)
            .for_purpose(purpose)
            .leading_to(wanted)
    });
    Some(if wanted > current && may_be_warming_up(subject) {
        step.instead(format!("{WARM_UP} Wait until they are warm. {}", step.text))
    } else {
        step
    })
}

/// Whether most of the pods that should serve by now are throttled, or busy without a metric that shows it.
pub(super) fn are_most_pods_busy(subject: &Subject<'_>) -> bool {
    let symptoms = &subject.symptoms;
    let throttled = symptoms.at_cpu_limit.iter().map(|one| one.pod);
    let unseen = symptoms.busy.iter().flat_map(|busy| &busy.pods);
    let unmeasured = busy_while_metrics_fail(subject);

    let busy = throttled.chain(unseen.chain(&unmeasured).map(|one| one.pod));
    2 * symptoms.among_pods(busy).some > symptoms.pods.len() - symptoms.unready.len()
}

fn need(subject: &Subject<'_>) -> Option<Need> {
    let symptoms = &subject.symptoms;
    let current = subject.present.from();

    // Idle pods fail their probes for another reason than their load.
    let working = symptoms.usage.iter().filter(|pod| pod.has_work()).count();
    let fail_in_turn =
        matches!(symptoms.lasting, Some(Lasting::Unready(_))) && 2 * working > symptoms.usage.len();

    if fail_in_turn || are_most_pods_busy(subject) {
        Some(Need::Guessed(current.saturating_mul(2)))
    } else if matches!(symptoms.mismatch, Some(Mismatch::Busy(_))) {
        // More pods don't help while the work is on a few, but those must not be removed.
        Some(Need::Guessed(current))
    } else {
        let pods = lasting_excess(subject)? * f64::from(current);
        Some(Need::Measured(pods.ceil() as i32))
    }
}

/// How many times its target the load of the ready pods is, if no pod that is still starting can end that.
fn lasting_excess(subject: &Subject<'_>) -> Option<f64> {
    let symptoms = &subject.symptoms;
    let metric = symptoms.above_target?;
    let is_low = metric.is_utilization() && metric.first?.value < BUSY_PERCENT_MIN;
    if is_low || metric.unit() == Unit::Memory || metric.samples().is_none() {
        return None;
    }

    let has_failed = |name: &str| symptoms.failing_pods().any(|pod| pod.name == name);
    let mut pods = symptoms.pods.iter();
    let are_settled = pods.all(|pod| {
        usage::age(subject.present, pod) >= Some(START_MAX) || has_failed(&pod.metadata.name)
    });
    metric.ratio().filter(|_| are_settled)
}

/// The pods that use their whole CPU request, while a metric fails and none follows CPU.
fn busy_while_metrics_fail<'a>(subject: &Subject<'a>) -> Vec<PodUsage<'a>> {
    let mut metrics = subject.present.metrics.iter();
    let follows_cpu = metrics.any(|one| one.unit() == Unit::Cpu && one.first.is_some());
    if subject.symptoms.failing.is_empty() || follows_cpu {
        return Vec::new();
    }

    let mut pods = subject.symptoms.usage.clone();
    pods.retain(|pod| pod.request.is_some() && pod.is_busy());
    pods
}

/// Whether a new minimum would not reach the target.
fn ignores_changes(subject: &Subject<'_>) -> bool {
    subject.failed("AbleToScale").is_some()
        || condition(subject.scaled_object(), "Ready")["reason"] == "ScaledObjectCheckFailed"
}
