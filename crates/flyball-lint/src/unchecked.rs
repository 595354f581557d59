//! What no rule could look at: a target that is not among the objects, and KEDA's ScaledJobs.

use std::collections::BTreeSet;

use flyball_explain::input::unread::{NotRead, SCALED_JOB, WhyNotRead};

use crate::finding::Violation;
use crate::repository::Repository;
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
    if subject.target.is_some() || target.name.is_empty() || is_reported {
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

/// Overlays share their bases, so each name counts once.
pub(crate) fn scaled_jobs(repositories: &[(&str, Repository)]) -> Option<NotRead> {
    let items = repositories.iter().flat_map(|(_, one)| &one.items);
    let jobs = items.filter(|item| item.kind == SCALED_JOB);
    let names: BTreeSet<_> = jobs.map(|job| (job.namespace(), job.name())).collect();

    NotRead::scaled_jobs(names.len())
}
