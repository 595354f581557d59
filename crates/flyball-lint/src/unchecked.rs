//! What no rule could look at: a target that is not among the objects, what a cluster did not return, and KEDA's ScaledJobs.

use std::collections::BTreeSet;

use flyball_explain::input::unread::{NotRead, OTHER_AUTOSCALERS, SCALED_JOB, WhyNotRead};

use crate::finding::Violation;
use crate::repository::{Item, Repository};
use crate::subject::Subject;
use crate::{CLUSTER, Report, Rule};

/// What a report says nothing about.
pub fn unchecked(report: &Report) -> &[NotRead] {
    &report.unchecked
}

/// The target of an autoscaler if it is missing, and no finding says so.
pub(crate) fn absent_target(
    subject: &Subject<'_>,
    found: &[(&Rule, Violation<'_>)],
) -> Option<NotRead> {
    let target = &subject.written.spec.scale_target_ref;
    let is_reported = found
        .iter()
        .any(|(_, it)| it.field.starts_with("spec.scaleTargetRef"));
    if subject.target.is_some()
        || target.name.is_empty()
        || is_reported
        || unread_target(subject).is_some()
    {
        return None;
    }

    let why = match &*subject.item.file {
        CLUSTER => WhyNotRead::NotListed,
        _ => WhyNotRead::NotInFiles,
    };
    Some(NotRead::new(
        why,
        format!("{}/{}", target.kind, target.name),
    ))
}

/// The mark that the workloads of the target's kind could not be read.
pub(crate) fn unread_target<'r>(subject: &Subject<'r>) -> Option<&'r Item> {
    if subject.target.is_some() {
        return None;
    }

    let kind = &subject.written.spec.scale_target_ref.kind;
    subject
        .repository
        .unread(&format!("{}s", kind.to_lowercase()))
}

/// Removes the findings that unread LimitRanges could refute. Returns their mark if there were any.
pub(crate) fn drop_unproven<'r>(
    subject: &Subject<'r>,
    found: &mut Vec<(&'static Rule, Violation<'r>)>,
) -> Option<&'r Item> {
    let mark = subject.repository.unread("limitranges")?;
    let dropped = found.extract_if(.., |(rule, _)| rule.id == "request-missing");
    (dropped.count() > 0).then_some(mark)
}

/// The marks that some autoscalers could not be listed.
pub(crate) fn unread_autoscalers(repository: &Repository) -> impl Iterator<Item = &Item> {
    OTHER_AUTOSCALERS
        .iter()
        .filter_map(|resource| repository.unread(resource))
}

/// Overlays share their bases, so each name counts once.
pub(crate) fn scaled_jobs(repositories: &[(&str, Repository)]) -> Option<NotRead> {
    let items = repositories.iter().flat_map(|(_, one)| &one.items);
    let jobs = items.filter(|item| item.kind == SCALED_JOB);
    let names: BTreeSet<_> = jobs.map(|job| (job.namespace(), job.name())).collect();

    NotRead::scaled_jobs(names.len())
}

pub(crate) fn files_with_scaled_jobs<'r>(
    repositories: &'r [(&str, Repository)],
) -> BTreeSet<&'r str> {
    let items = repositories.iter().flat_map(|(_, one)| &one.items);
    let jobs = items.filter(|item| item.kind == SCALED_JOB);
    jobs.map(|job| &*job.file).collect()
}
