//! An annotation of Flyball has a name or a value that Flyball ignores.

use std::collections::BTreeMap;

use flyball_api::options::names::is_for_flyball;
use flyball_api::options::{Annotated, sync_period_path};
use flyball_api::simulation::annotations::{SIMULATION_PREFIX, SimulationAnnotation};
use serde_json::Value;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "option-invalid",
    severity: Severity::Warning,
    summary: "An annotation of Flyball has a name or a value that Flyball ignores",
    reason: "An API server accepts any text in an annotation. The controller then goes on without that annotation, or \
        holds scale-downs if it was meant to protect pods. The rule also finds a pause whose `paused-until` has passed, and checks the annotations for \
        simulations, such as `flyball.dev/jobs-per-pod`.",
    also: &[],
    bad: "\
metadata: {annotations: {autoscaling.flyball.dev/sync-period-seconds: 1m}}
",
    good: "\
metadata: {annotations: {autoscaling.flyball.dev/sync-period-seconds: '60'}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let problem = subject.options().problem();
    let found = problem
        .map(|(text, help)| Violation::new(sync_period_path(&subject.written), text).help(help));
    let others = annotated(subject)
        .problems
        .into_iter()
        .map(Violation::of_option);
    let mut found: Vec<_> = found.into_iter().chain(others).collect();
    found.extend(of_simulations(&subject.item.value, ""));

    if let Some(item) = subject.target.as_ref().map(|target| target.item) {
        let of_workload = of_simulations(&item.value, "");
        let of_pods = of_simulations(&item.value["spec"]["template"], "spec.template.");
        found.extend(of_workload.chain(of_pods).map(|one| one.of(item)));
    }
    found
}

/// The unknown names and the invalid values among the annotations for simulations. `path` leads to the `object`.
fn of_simulations<'r>(object: &Value, path: &str) -> impl Iterator<Item = Violation<'r>> {
    let all = object["metadata"]["annotations"].as_object();
    // Options with a wrong prefix are reported as options.
    let own = all
        .into_iter()
        .flatten()
        .filter(|(name, _)| name.starts_with(SIMULATION_PREFIX) && !is_for_flyball(name));

    own.filter_map(move |(name, value)| {
        let (message, help) = mistake(name, value)?;
        Some(Violation::new(format!("{path}metadata.annotations.{name}"), message).help(help))
    })
}

/// What is wrong with one of them, and what to do.
fn mistake(name: &str, value: &Value) -> Option<(String, String)> {
    let Some(listed) = SimulationAnnotation::named(name) else {
        let meant = SimulationAnnotation::meant(name);
        return Some((
            format!("the annotation {name:?} is not known, and has no effect"),
            meant.map_or_else(|| "remove it".to_owned(), |meant| format!("write {meant}")),
        ));
    };

    let help = match value.as_str() {
        Some(text) => (listed.check)(text).err()?.0,
        None => "write it in quotes, because an annotation is a text".to_owned(),
    };
    Some((format!("the annotation {name} can't be {value}"), help))
}

/// The options in the annotations of the object, which may be a ScaledObject.
pub(super) fn annotated(subject: &Subject<'_>) -> Annotated {
    let options = Annotated::read(&annotations(&subject.item.value), &subject.complete.spec);
    options.at(subject.now_ms.unwrap_or(i64::MIN))
}

/// The annotations of an object or a pod template, without those that are no text.
pub(super) fn annotations(object: &Value) -> BTreeMap<String, String> {
    let all = object["metadata"]["annotations"].as_object();
    let text = |(name, value): (&String, &Value)| Some((name.clone(), value.as_str()?.to_owned()));
    all.into_iter().flatten().filter_map(text).collect()
}
