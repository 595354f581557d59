//! Whether an API server would accept an object that a fix has changed.

use flyball_api::gates::{Gate, Gates};
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::schema::{Gvk, Schema};
use flyball_manifest::{Checker, Problem, is_autoscaler, keda};
use serde_json::Value;

/// Why an API server would refuse an object that advice has changed. Unlike a fix, advice need not repair an object, such as one with
/// a removed API version.
pub fn new_problem(before: &Value, after: &Value) -> Option<String> {
    let checker = Checker::new(Gates::default().with(Gate::ConfigurableSyncPeriod, true));
    problem_of(&checker, after).filter(|_| problem_of(&checker, before).is_none())
}

pub(super) fn problem_of(checker: &Checker, object: &Value) -> Option<String> {
    let objects = Contents::read("", object.to_string().as_bytes()).objects;
    problem(checker, objects.first()?)
}

/// The first reason to refuse it. Autoscalers and Deployments are checked with all rules of a server, other kinds
/// with their fields and types.
pub(super) fn problem(checker: &Checker, object: &Object) -> Option<String> {
    let api_version = object.api_version.as_str();
    let kind = object.kind.as_str();
    let whole = object.whole();
    let first = |problems: Vec<Problem>| {
        let first = problems.first()?;
        Some(format!("{}: {}", first.field, first.message))
    };

    if kind == keda::SCALED_OBJECT {
        return first(keda::problems(object.node()));
    }
    if is_autoscaler(api_version, kind) || (api_version, kind) == ("apps/v1", "Deployment") {
        return first(if whole == object.value {
            checker.object(object.node())
        } else {
            checker.object(&object.node().with_value(&whole))
        });
    }

    let (group, version) = api_version.rsplit_once('/')?;
    let schema = Schema::builtin();
    let gvk = Gvk::new(group, version, kind);
    if schema.kind(gvk).is_none() {
        // Only custom resources have a dot in their group.
        return (!group.contains('.')).then(|| format!("there is no {kind} in {api_version}"));
    }

    match schema.decode(gvk, whole.to_string().as_bytes()) {
        Err(error) => Some(error.to_string()),
        Ok(_) if group == "apps" && whole["spec"]["selector"].is_null() => {
            Some("spec.selector: Required value".to_owned())
        }
        Ok(decoded) => decoded.strict.into_iter().next(),
    }
}
