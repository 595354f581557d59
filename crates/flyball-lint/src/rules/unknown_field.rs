//! A field does not exist in this version.

use flyball_manifest::field;
use flyball_manifest::schema::node::Shape;
use flyball_manifest::schema::{Gvk, Schema};

use super::refused_by_server::upgraded_source;
use super::{Check, Fault, Problem, Rule, Severity, Subject, Violation, refused};
use crate::finding::Edit;

pub(super) const RULE: Rule = Rule {
    id: "unknown-field",
    severity: Severity::Error,
    summary: "A field does not exist in this version",
    reason: "`kubectl` refuses the object. Clients that ignore unknown fields apply it without the setting, and show no error.",
    also: &[],
    bad: "\
spec: {minReplica: 3}
",
    good: "\
spec: {minReplicas: 3}
",
    check: Check::Refused(check),
};

fn check(problem: &Problem, subject: &Subject<'_>) -> Option<Violation<'static>> {
    if problem.fault != Fault::UnknownField {
        return None;
    }

    let (around, name) = problem
        .field
        .rsplit_once('.')
        .unwrap_or(("", &problem.field));
    let mut found = refused(problem);
    if let Some(upgrade) = upgraded_source(subject.item, &problem.field) {
        found.fix.push(upgrade);
        return Some(found);
    }

    let known = fields(subject, around);
    // An older release of Kubernetes lacks it.
    if known.iter().any(|one| one == name) {
        return Some(found);
    }

    let [meant] = flyball_manifest::advice::spellings(name, known.iter().map(String::as_str))[..]
    else {
        return Some(found);
    };
    let new = format!("{around}.{meant}").trim_matches('.').to_owned();
    let written = |path: &str| subject.item.value.pointer(&field::pointer(path));
    if written(&new).is_some() {
        return Some(found.help(format!("write {meant}, and only once: it is there already")));
    }

    let mut found = found.help(format!("write {meant}"));
    if let Some(value) = written(&problem.field) {
        found = found.remove();
        found.fix.push(Edit {
            field: new,
            value: Some(value.clone()),
        });
    }
    Some(found)
}

/// The fields that exist at `path`.
fn fields(subject: &Subject<'_>, path: &str) -> Vec<String> {
    if subject.scaled.is_some() {
        return flyball_manifest::keda::fields(path)
            .into_iter()
            .map(str::to_owned)
            .collect();
    }

    let version = if subject.item.api_version == "autoscaling/v1" {
        "v1"
    } else {
        "v2"
    };
    let root = Schema::builtin().kind(Gvk::new("autoscaling", version, "HorizontalPodAutoscaler"));

    let mut steps = path.split(['.', '[']).filter(|step| !step.is_empty());
    let found = root.and_then(|root| {
        steps.try_fold(root, |node, step| match node.shape() {
            Shape::List => node.element(),
            Shape::Map => node.value(),
            _ => node.field(step),
        })
    });

    let names = found.into_iter().flat_map(|node| {
        node.field_names()
            .map(ToOwned::to_owned)
            .collect::<Vec<_>>()
    });
    names.collect()
}
