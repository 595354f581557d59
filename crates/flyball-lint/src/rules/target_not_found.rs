//! The target doesn't exist.

use flyball_api::target::is_kind;
use flyball_manifest::target;

use super::{Check, Rule, Severity, Subject, Violation};
use crate::repository::{Key, Scope};
use crate::unchecked::unread_target;

pub(super) const RULE: Rule = Rule {
    id: "target-not-found",
    severity: Severity::Error,
    summary: "The target doesn't exist",
    reason: "The controller can't read the number of pods, and the autoscaler does nothing. Since \
        the target may be deployed from elsewhere, the rule needs a sign of a mistake: a \
        workload without an autoscaler that is applied together with this autoscaler, or \
        that has nearly the target's name.",
    also: &[
        "dangling-horizontalpodautoscaler",
        "horizontalpodautoscaler-has-target",
    ],
    bad: "\
spec: {scaleTargetRef: {name: webb}}
",
    good: "\
spec: {scaleTargetRef: {name: web}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let reference = &subject.written.spec.scale_target_ref;
    if let Some(meant) =
        super::target_kind_case::meant(subject).filter(|meant| !is_kind(&reference.kind, meant))
    {
        let text = format!(
            "the controller knows no kind {}, so the autoscaler scales nothing",
            reference.kind
        );
        return vec![
            Violation::new("spec.scaleTargetRef.kind", text)
                .help(format!("write {meant}"))
                .write(meant),
        ];
    }

    if subject.target.is_some() || reference.name.is_empty() {
        return Vec::new();
    }

    let repository = subject.repository;
    let item = subject.item;
    // The target may be a workload that was not read, or come from another folder of the same cluster.
    if repository.scope == Scope::Part
        || unread_target(subject).is_some()
        || repository.beside(item, &Key::Unknown).next().is_some()
        || repository
            .nearest(item, &reference.kind, &reference.name)
            .is_some()
    {
        return Vec::new();
    }

    let mut free = repository.unscaled_like(item, &reference.kind, &reference.name);
    if free.is_empty() && !may_be_made(subject) {
        free = repository.unscaled_with(item, &reference.kind);
    }
    let nearest = free
        .into_iter()
        .min_by_key(|item| target::distance(item.name(), &reference.name));

    // From a cluster, all workloads of these kinds are read, so a missing one doesn't exist.
    let is_listed = ["Deployment", "StatefulSet"].contains(&reference.kind.as_str());
    let is_gone = *subject.item.file == *crate::CLUSTER && is_listed;
    let help = match nearest {
        Some(nearest) => format!(
            "write the name of a workload that exists, such as {}",
            nearest.name()
        ),
        None if is_gone => "remove the autoscaler, or name another target".to_owned(),
        None => match of_other_kind(subject) {
            Some(kind) => format!("if the {kind} with this name is meant, write kind: {kind}"),
            None => return Vec::new(),
        },
    };

    let text = format!("there is no {} {}", reference.kind, reference.name);
    vec![Violation::new("spec.scaleTargetRef.name", text).help(help)]
}

/// Whether the target's name begins with that of a custom resource, as the names of an operator's workloads do.
fn may_be_made(subject: &Subject<'_>) -> bool {
    let name = &subject.written.spec.scale_target_ref.name;
    let starts = name.match_indices('-').map(|(end, _)| &name[..end]);
    starts.chain([name.as_str()]).any(|start| {
        let key = Key::Custom(start.to_owned());
        subject
            .repository
            .beside(subject.item, &key)
            .next()
            .is_some()
    })
}

/// The kind of a workload with the target's name. Other kinds than these two often share their name with a Deployment.
fn of_other_kind(subject: &Subject<'_>) -> Option<&'static str> {
    let reference = &subject.written.spec.scale_target_ref;
    let kind = match reference.kind.as_str() {
        "Deployment" => "StatefulSet",
        "StatefulSet" => "Deployment",
        _ => return None,
    };
    let key = Key::object(kind, &reference.name);
    let mut others = subject.repository.beside(subject.item, &key);
    others.next().map(|_| kind)
}
