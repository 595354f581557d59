//! Containers that were started again. Their pods are ready, and their metrics look normal.

use flyball_api::pod::Pod;
use flyball_core::time::Span;

use super::subject::{Subject, items, text};
use super::{Finding, pods};
use crate::change::Next;
use crate::input::rescales::LATELY;
use crate::statement::{Id, Statement};
use crate::words::ago;

/// The last restart of a container.
pub(crate) struct Restart<'a> {
    pub(crate) age: Span,
    /// Why the container has ended, in the kubelet's words.
    pub(crate) reason: &'a str,
    pod: &'a str,
    container: &'a str,
}

impl<'a> Restart<'a> {
    /// Those of all containers of the pods, the newest first.
    pub(crate) fn all(subject: &Subject<'a>, pods: &[&Pod]) -> Vec<Self> {
        // Only the whole object has the reason.
        let objects = pods
            .iter()
            .filter_map(|pod| subject.object("Pod", &pod.metadata.name));

        let mut all = Vec::new();
        for pod in objects {
            let status = &pod["status"];
            let containers =
                items(&status["containerStatuses"]).chain(items(&status["initContainerStatuses"]));

            all.extend(containers.filter_map(|container| {
                let end = &container["lastState"]["terminated"];
                Some(Self {
                    age: subject.age(&end["finishedAt"])?,
                    reason: end["reason"].as_str()?,
                    pod: text(&pod["metadata"]["name"]),
                    container: text(&container["name"]),
                })
            }));
        }

        all.sort_by_key(|restart| restart.age);
        all
    }
}

/// A container ran out of memory in the last hour.
pub(super) fn out_of_memory(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::ContainerOutOfMemory;

    let restart = Restart::all(subject, &pods::own(subject))
        .into_iter()
        .find(|restart| restart.reason == "OOMKilled" && restart.age <= LATELY)?;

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
    Some(Finding::risk(
        format!("container {} was OOMKilled", restart.container),
        said,
        Some(next),
    ))
}
