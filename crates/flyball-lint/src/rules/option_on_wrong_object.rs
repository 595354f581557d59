//! An option is set on an object from which Flyball doesn't read it.

use std::collections::BTreeMap;

use flyball_api::options::Problem;
use flyball_api::simulation::annotations::{Purpose, SimulationAnnotation};
use flyball_hpa::keda::{self, Owner};
use flyball_manifest::keda::SCALED_OBJECT;
use serde::Deserialize as _;

use super::option_invalid::annotations;
use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "option-on-wrong-object",
    severity: Severity::Warning,
    summary: "An option is set on an object from which Flyball doesn't read it",
    reason: "Options are annotations of the autoscaler, or with KEDA of the ScaledObject. They have no effect on the workload, on \
        its pods, or on the autoscaler that KEDA creates. Each annotation for simulations belongs on either the autoscaler or \
        the workload.",
    also: &[],
    bad: "\
kind: Deployment
metadata: {annotations: {autoscaling.flyball.dev/scale-down-order: least-loaded}}
",
    good: "\
metadata: {annotations: {autoscaling.flyball.dev/scale-down-order: least-loaded}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let owner = keda::owner(&subject.written)
        .and_then(|name| subject.repository.named(subject.item, SCALED_OBJECT, name))
        .and_then(|item| Owner::deserialize(&item.value).ok());
    let misplaced = owner.map(|owner| owner.misplaced_options(&subject.written.metadata));
    let mut found: Vec<_> = misplaced
        .into_iter()
        .flatten()
        .map(Violation::of_option)
        .collect();

    let own = annotations(&subject.item.value);
    let of_pods = misplaced_for_simulations(
        &own,
        |purpose| purpose == Purpose::Pods,
        "the autoscaler",
        "the workload",
    );
    found.extend(of_pods.into_iter().map(Violation::of_option));

    let Some(item) = subject.target.as_ref().map(|target| target.item) else {
        return found;
    };
    let place = format!("{} {}", item.kind, item.name());
    let pods = format!("the pods of {place}");
    for (object, path, place) in [
        (&item.value, "", place),
        (&item.value["spec"]["template"], "spec.template.", pods),
    ] {
        let annotations = annotations(object);
        let mut problems = Problem::of_other_object(&annotations, &place);
        problems.extend(misplaced_for_simulations(
            &annotations,
            Purpose::is_for_autoscaler,
            &place,
            "the autoscaler, or with KEDA to the ScaledObject",
        ));

        for problem in problems {
            let mut one = Violation::of_option(problem).of(item);
            one.field.insert_str(0, path);
            found.push(one);
        }
    }
    found
}

/// The annotations for simulations whose purpose `is_foreign` at this `place`, and that belong at the `right_place`.
fn misplaced_for_simulations(
    annotations: &BTreeMap<String, String>,
    is_foreign: fn(Purpose) -> bool,
    place: &str,
    right_place: &str,
) -> Vec<Problem> {
    let listed = annotations
        .keys()
        .filter_map(|name| SimulationAnnotation::named(name));
    let problem = |name: &str| {
        let message = format!("the annotation {name} has no effect, because it is set on {place}");
        Problem::new(
            name,
            message,
            format!("move the annotation to {right_place}"),
        )
    };

    listed
        .filter(|it| is_foreign(it.purpose))
        .map(|it| problem(it.name))
        .collect()
}
