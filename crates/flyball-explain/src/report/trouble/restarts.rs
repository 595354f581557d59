//! Containers that were started again. Their pods are ready, and their metrics look normal.

use super::Finding;
use super::subject::Subject;
use crate::change::Next;
use crate::report::routine::Routine;
use crate::statement::{Id, Statement};
use crate::words::ago;

/// A container ran out of memory in the last hour.
pub(super) fn out_of_memory(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::ContainerOutOfMemory;

    let restart = subject
        .symptoms
        .restarts
        .iter()
        .find(|restart| restart.is_out_of_memory())?;

    let text = format!(
        "Container {} of pod {} ran out of memory {} (OOMKilled).",
        restart.container,
        restart.pod,
        ago(Some(restart.age))
    );
    let said = Statement::new(ID, text)
        .pods(&[restart.pod])
        .containers(&[restart.container]);

    let advice = "Give the container more memory, or find out why it needs so much. An HPA sees \
                  only averages, so it can't prevent that. This shows the pod:";
    let pod = format!("pod/{}", restart.pod);
    let next = subject.kubectl(Next::new(ID, advice), &["describe", &pod]);
    let short = subject.symptoms.of_restarts().to_string();
    Some(Finding::risk(short, said, Some(next)).routine(Routine::RareRestarts))
}
