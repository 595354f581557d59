//! Metrics that contradict the CPU usage of the pods.

use super::subject::Subject;
use super::{Finding, unexplained};
use crate::change::{Next, Purpose};
use crate::report::impact::may_be_backlog;
use crate::report::symptoms::mismatch::Mismatch;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::view::MetricView;
use crate::words::number;

/// Busy pods are a risk. Idle ones often only wait for I/O, so they matter only at the maximum.
pub(super) fn finding(subject: &Subject<'_>) -> Option<Finding> {
    match subject.symptoms.mismatch? {
        Mismatch::Busy(_) => unexplained::busy_pods(subject),
        Mismatch::Idle { metric } if is_at_maximum(subject) => Some(idle(subject, metric)),
        Mismatch::Idle { .. } | Mismatch::Working { .. } => None,
    }
}

/// The fact for pods that may be too busy for a scale-down.
pub(super) fn note(subject: &Subject<'_>) -> Option<Finding> {
    let Mismatch::Working { percent } = subject.symptoms.mismatch? else {
        return None;
    };
    let text = format!(
        "the metrics recommend fewer pods, but the pods use {}% of their CPU request, so fewer may be overloaded",
        number(percent)
    );
    Some(Finding::note(Statement::new(
        Id::PodsBusierThanMetric,
        text,
    )))
}

fn is_at_maximum(subject: &Subject<'_>) -> bool {
    subject.sync.explanation.state == State::AtMaximum
}

fn idle(subject: &Subject<'_>, metric: &MetricView<'_>) -> Finding {
    let text = format!(
        "Most pods of {} use almost no CPU, although {} recommends more pods.",
        subject.name,
        metric.name()
    );
    let advice = if may_be_backlog(subject, metric) {
        "First look for a stuck partition or a slow dependency. If the backlog grows in only a few \
         partitions, or their offsets don't move, a consumer is stuck. If all jobs take longer than \
         usual, a service that the pods call is slow."
    } else {
        "First look for a slow dependency. If requests take longer than usual, the pods wait for a \
         service that they call."
    };

    let next = Next::new(Id::IdlePodsAboveTarget, advice).for_purpose(Purpose::Check);
    Finding::advice(text, next)
}
