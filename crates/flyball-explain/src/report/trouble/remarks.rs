//! Details of the arithmetic that surprise people, and that are neither harm nor a risk. Only `--details` shows them.
//!
//! A remark must be about this autoscaler now. General advice belongs in the manual, or in a lint rule.

mod behavior;
mod pods;
mod requests;
mod status;
mod values;

use super::Finding;
use super::subject::Subject;
use crate::evidence::last_sync::Cause;
use crate::evidence::memory_metric;

pub(super) fn all(subject: &Subject<'_>) -> Vec<Finding> {
    let Some(view) = subject.case.view.filter(|_| !is_set_by_option(subject)) else {
        return Vec::new();
    };

    let all = [
        status::before(view),
        pods::number_of_pods(view),
        requests::notes(view),
        Vec::from_iter(memory_metric::notes(view)),
        values::notes(view),
        pods::load(view),
        behavior::notes(view),
        status::after(view),
    ];
    all.into_iter().flatten().map(Finding::remark).collect()
}

/// Then the arithmetic doesn't give the replica count.
fn is_set_by_option(subject: &Subject<'_>) -> bool {
    let sync = subject.sync;
    sync.last_sync
        .as_ref()
        .is_some_and(|last| last.has(Cause::Option))
        || sync
            .explanation
            .steps
            .iter()
            .any(|step| step.about == "options")
}
