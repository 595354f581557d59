//! Finds the user's file and line for a problem of the scenario that was made of manifests.

use std::sync::Arc;

use flyball_manifest::objects::{AUTOSCALER, Object};
use flyball_manifest::{Problem, keda};
use serde_json::Value;

/// The name in messages about fields that are in none of the user's files.
pub const MADE: &str = "the scenario";

/// A problem of the scenario that was made of `objects`, with the file and line of its object.
pub fn placed(objects: &[Object], scenario: &Value, problem: &Problem) -> (Arc<str>, Problem) {
    let (name, field, is_of_workload) = subject(scenario, problem);
    let is_meant = |object: &&Object| {
        let has_right_kind = if is_of_workload {
            !object.value["spec"]["template"].is_null()
        } else {
            [AUTOSCALER, keda::SCALED_OBJECT].contains(&object.kind.as_str())
        };
        has_right_kind && object.name() == name
    };
    let found = objects.iter().find(is_meant);

    let problem = Problem {
        line: found.map_or(0, |object| object.line_of(field)),
        column: 1,
        field: field.to_owned(),
        ..problem.clone()
    };
    let file = found.map_or_else(|| MADE.into(), |object| object.file.clone());
    (file, problem)
}

/// The name of the object that a problem is about, the field in it, and whether it is a workload.
fn subject<'p>(scenario: &'p Value, problem: &'p Problem) -> (&'p str, &'p str, bool) {
    const OF_AUTOSCALER: [&str; 5] = [
        "scaleTargetRef",
        "minRepl",
        "maxRepl",
        "metrics",
        "behavior",
    ];

    let field = problem.field.as_str();
    let listed = field.strip_prefix("workloads[");
    let Some((index, rest)) = listed.and_then(|rest| rest.split_once("].")) else {
        let name = problem.object.rsplit(['/', ' ']).next().unwrap_or_default();
        let in_spec = field.trim_start_matches("spec.");
        return (
            name,
            field,
            !OF_AUTOSCALER.iter().any(|one| in_spec.starts_with(one)),
        );
    };

    let workload = &scenario["workloads"][index.parse().unwrap_or(0_usize)];
    let (part, field) = match rest.split_once('.').unwrap_or((rest, "")) {
        (part @ ("deployment" | "hpa"), field) => (part, field),
        _ => ("hpa", rest),
    };
    let name = workload[part]["metadata"]["name"].as_str();
    (name.unwrap_or_default(), field, part == "deployment")
}
