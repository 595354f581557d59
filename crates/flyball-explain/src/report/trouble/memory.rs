//! A memory metric that keeps pods which the load doesn't need. Most programs keep their memory when they become idle.

use flyball_core::metric::Aim;
use flyball_manifest::field::pointer;
use serde_json::json;

use super::choice::Obstacle;
use super::low_target::USUAL_TARGET;
use super::subject::Subject;
use super::trial::giving;
use super::{Finding, keda};
use crate::change::Next;
use crate::evidence::doubts::meant_in_mebibytes;
use crate::evidence::memory_metric::keeping_pods;
use crate::evidence::status::End;
use crate::report::symptoms::busy::{IDLE_SHARE, PodUsage};
use crate::statement::{Id, Statement};
use crate::view::MetricView;

pub(super) const ID: Id = Id::MemoryFloorAboveTarget;

/// Only memory keeps the pods, and they are idle. At the maximum, it is enough that the other metrics need fewer.
pub(super) fn keeps_pods(subject: &Subject<'_>) -> Option<Finding> {
    // A table shows the values, but not how the sync has ended.
    let has_only_values =
        || subject.status.end() == End::Unknown && subject.replicas_needed().is_some();
    let view = subject
        .view()
        .or_else(|| has_only_values().then_some(subject.present))?;
    let metric = keeping_pods(view).filter(|metric| !lacks_unit(metric))?;
    let has_others = view.metrics.len() > 1;

    let said = if has_others && subject.status.max == Some(view.from()) {
        Statement::new(
            Id::MemoryKeepsMaximum,
            "Only memory keeps these pods, and it rarely falls with the load.",
        )
    } else if are_idle(subject) {
        Statement::new(
            Id::MemoryDoesNotFallWithLoad,
            "The pods use almost no CPU. Only memory keeps them, and it rarely falls with the load.",
        )
    } else {
        return None;
    };

    let field = format!("spec.metrics[{}]", metric.index);
    let next = if has_others {
        remove(subject, metric, &field)
    } else {
        use_cpu(subject, &field)
    };
    let finding = Finding::risk("only memory keeps the pods", said.field(field), Some(next));
    Some(finding.with_obstacle(Obstacle::MorePodsDontHelp))
}

/// Such a target has its own finding.
fn lacks_unit(metric: &MetricView<'_>) -> bool {
    matches!(metric.metric.aim(), Aim::AverageValue(target) if meant_in_mebibytes(target).is_some())
}

/// False if the CPU usage is not known.
fn are_idle(subject: &Subject<'_>) -> bool {
    if let Some(measure) = subject.present.cpu_utilization().and_then(|cpu| cpu.first) {
        return measure.value < 100.0 * IDLE_SHARE;
    }

    let pods = &subject.symptoms.usage;
    !pods.is_empty() && pods.iter().all(PodUsage::is_idle)
}

fn remove(subject: &Subject<'_>, metric: &MetricView<'_>, field: &str) -> Next {
    let trial = subject.trial(|changed| {
        changed.hpa.spec.metrics.remove(metric.index);
        let values = &mut changed.hpa.status.current_metrics;
        if metric.index < values.len() {
            values.remove(metric.index);
        }
    });

    let advice = "If idle pods need this memory, more pods don't help: remove the memory metric.";
    let next = giving(Next::new(ID, advice), trial);
    let removal = json!({"op": "remove", "path": pointer(field)});
    keda::remove_trigger(subject, &next, metric.spec)
        .unwrap_or_else(|| subject.patch_metrics(next, vec![removal]))
}

fn use_cpu(subject: &Subject<'_>, field: &str) -> Next {
    let target = json!({"type": "Utilization", "averageUtilization": USUAL_TARGET});
    let cpu = json!({"type": "Resource", "resource": {"name": "cpu", "target": target}});
    if subject.replicas_with(field, &cpu).is_none() {
        return Next::new(
            ID,
            "If idle pods need this memory, scale on CPU instead. Each container needs a CPU request for that.",
        );
    }

    let advice = format!(
        "If idle pods need this memory, scale on CPU instead, for example at {USUAL_TARGET}%."
    );
    subject.replace(Next::new(ID, advice), field, &cpu)
}
