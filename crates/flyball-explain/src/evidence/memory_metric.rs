//! Memory as a metric: it rarely falls when the load does, so more pods don't help and fewer don't hurt.

use flyball_core::behavior::bounds::Limit;

use crate::input::served::Answer;
use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::{Unit, amount, list, number, quantity};

/// Whether memory asks for more pods than anything else does, above its target whatever the number of pods is.
pub(crate) fn is_floor_above_target(view: &View<'_>) -> bool {
    let Some(winner) = view.winner().filter(|metric| metric.unit() == Unit::Memory) else {
        return false;
    };
    let at_max = view.limited.is_some_and(|limited| limited.by == Limit::Max);
    let is_above = winner.ratio().is_some_and(|ratio| ratio > 1.0);
    at_max && is_above && view.metrics.len() > 1 && others_are_idle(view, winner)
}

/// Whether every other metric asks for fewer pods than there are.
fn others_are_idle(view: &View<'_>, winner: &MetricView<'_>) -> bool {
    let mut others = view
        .metrics
        .iter()
        .filter(|metric| metric.index != winner.index);
    others.all(|other| {
        other
            .replicas
            .is_some_and(|replicas| replicas < view.from())
    })
}

/// What a pod uses in thousandths of a byte, if memory keeps the maximum.
fn idle_usage(view: &View<'_>) -> Option<i64> {
    let winner = view
        .winner()
        .filter(|metric| metric.is_utilization() && is_floor_above_target(view))?;
    let measure = winner.first?;
    let used = match &winner.answer {
        Answer::InStatus(figure) => figure.average_value.as_ref()?.milli_value(),
        _ => measure.usage.checked_div(measure.entries)?,
    };
    (used > 0).then_some(used)
}

/// The memory metric, if it alone keeps pods above the minimum.
pub(crate) fn keeping_pods<'v, 'a>(view: &'v View<'a>) -> Option<&'v MetricView<'a>> {
    let winner = view
        .winner()
        .filter(|metric| metric.unit() == Unit::Memory)?;
    let keeps_pods = winner.replicas? >= view.from() && view.from() > view.inputs.policy.min();
    (keeps_pods && others_are_idle(view, winner)).then_some(winner)
}

/// What to know about a memory metric that decides alone.
pub(crate) fn notes(view: &View<'_>) -> Option<Statement> {
    let winner = keeping_pods(view).filter(|_| view.metrics.len() > 1)?;
    let measure = winner.last()?;
    let others = view
        .metrics
        .iter()
        .filter(|metric| metric.index != winner.index);
    let others: Vec<_> = others.map(MetricView::name).collect();

    if let Some(used) = idle_usage(view) {
        // A status has no request, and its percentage is rounded.
        let request = match measure.request.checked_div(measure.entries) {
            Some(request) if view.knows_pods() => quantity(request, Unit::Memory),
            _ => format!(
                "about {}",
                amount(used as f64 * 100.0 / measure.value, Unit::Memory)
            ),
        };
        let text = format!(
            "an idle pod already uses {}% of its memory request ({} of {request}), so no number of pods gets below {}%",
            number(measure.value),
            amount(used as f64, Unit::Memory),
            measure.target
        );
        return Some(
            Statement::new(Id::MemoryFloorAboveTarget, text)
                .field("spec.template.spec.containers[].resources.requests.memory"),
        );
    }

    let text = format!(
        "memory rarely falls with the load, so it can keep pods that {} no longer needs",
        list(&others)
    );
    Some(
        Statement::new(Id::MemoryDoesNotFallWithLoad, text)
            .field(format!("spec.metrics[{}]", winner.index)),
    )
}
