//! Two autoscalers have the same target.

use flyball_api::keda::{self, SCALED_OBJECT};
use flyball_api::target::Reference;

use super::{Check, Item, Rule, Severity, Subject, Violation};
use crate::repository::Key;

pub(super) const RULE: Rule = Rule {
    id: "two-hpas-one-target",
    severity: Severity::Error,
    summary: "Two autoscalers have the same target",
    reason: "The built-in controller then scales for neither of them (`AmbiguousSelector`). One autoscaler can have several \
        metrics.",
    also: &[],
    bad: "\
spec: {minReplicas: 2}
---
kind: HorizontalPodAutoscaler
metadata: {name: web-memory}
",
    good: "\
spec: {minReplicas: 2}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let reference = |item: &Item| {
        let reference = Reference::read(&item.value["spec"]["scaleTargetRef"]);
        reference.with_defaults().key()
    };
    let own = reference(subject.item);

    let scalers = subject
        .repository
        .beside(subject.item, &Key::Target(own.1.clone()));
    let mut others = scalers.chain(copied(subject)).filter(|other| {
        // An object of the same kind and name is another version of this one.
        other.title() != subject.item.title()
            && other.is_scaler()
            && reference(other) == own
            && !is_of_keda(subject.item, other)
            && !is_of_keda(other, subject.item)
    });
    let Some(other) = others.next().filter(|_| !own.1.is_empty()) else {
        return Vec::new();
    };

    let effect = if [other, subject.item]
        .iter()
        .any(|one| one.kind == SCALED_OBJECT)
    {
        "KEDA refuses the ScaledObject, or neither of the two scales it"
    } else {
        "neither of the two scales it"
    };
    let text = format!("{} has the same target, so {effect}", other.title());
    vec![
        Violation::new("spec.scaleTargetRef", text)
            .help("put the metrics of both into one autoscaler"),
    ]
}

/// Autoscalers of the same target in other folders. These are often alternatives, so they only count if the namespace has
/// one such workload, and one of the two autoscalers has a workload beside it that it should scale instead.
fn copied<'r>(subject: &Subject<'r>) -> Vec<&'r Item> {
    let repository = subject.repository;
    let own = subject.item;
    let Some(target) = subject.target.as_ref().map(|target| target.item) else {
        return Vec::new();
    };
    let mut same =
        repository.in_namespace(&Key::object(&target.kind, target.name()), own.namespace());
    if own.namespace().is_empty() || same.next().is_none() || same.next().is_some() {
        return Vec::new();
    }
    let has_own_workload = |item: &'r Item| {
        let mut workloads = repository.beside(item, &Key::object(&target.kind, item.name()));
        workloads.any(|workload| !repository.is_scaled(workload))
    };
    let scalers = repository.in_namespace(&Key::Target(target.name().to_owned()), own.namespace());
    scalers
        .filter(|other| has_own_workload(own) || has_own_workload(other))
        .collect()
}

/// Whether KEDA makes the autoscaler of the ScaledObject.
fn is_of_keda(autoscaler: &Item, scaled: &Item) -> bool {
    scaled.kind == SCALED_OBJECT && keda::manages(&scaled.value, &autoscaler.value)
}
