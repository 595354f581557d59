//! Makes a scenario of manifests or of a bundle, and finds the user's file and line for a problem
//! in it.

use std::path::Path;
use std::sync::Arc;

use flyball_api::metric_kind::kind::MetricKind;
use flyball_manifest::objects::{AUTOSCALER, Object};
use flyball_manifest::{Problem, keda};
use flyball_sim::scenario::load_argument::Wish;
use flyball_sim::scenario::of_manifests::{self, Made, Missing};
use flyball_sim::scenario::read::Document;
use flyball_text::command_line::CommandLine;
use serde_json::Value;

use super::load::Loads;
use super::print_problems;
use crate::exit::ManifestsRefused;
use crate::output;

/// The name in messages about fields that are in none of the user's files.
const MADE: &str = "the scenario";

/// The scenario of these objects, and its loads. What it assumes is added to `assumed`.
pub(super) fn document(
    objects: &[Object],
    loads: &Loads<'_>,
    assumed: &mut Vec<String>,
) -> crate::Result<(Document, Vec<Wish>)> {
    let wishes = loads.for_manifests(&of_manifests::today(objects))?;
    let mut made = made(objects, &wishes)?;
    if loads.args.no_delays || loads.args.resolution.metric_resolution.is_some() {
        made.notes.retain(|note| note != of_manifests::DELAYS);
    }
    assumed.append(&mut made.notes);
    let document = made.document(&wishes);
    let document = document.map_err(|refused| print_problems(Path::new(MADE), &refused))?;
    Ok((document, wishes))
}

fn made(objects: &[Object], wishes: &[Wish]) -> crate::Result<Made> {
    of_manifests::scenario(objects, wishes).map_err(|missing| match missing {
        Missing::Refused(problems) => {
            for (file, problem) in &problems {
                output::to_stderr(output::problem(file, problem));
            }
            let problems = problems.len();
            ManifestsRefused { problems }.into()
        }
        Missing::Load => NoLoad(for_trigger(objects).unwrap_or_else(|| missing.to_string())).into(),
        missing @ Missing::Asked(_) => crate::CommandError::from(missing),
    })
}

/// The manifests need a load. The text says how to give one.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct NoLoad(String);

crate::exit::exit_code!(Usage: NoLoad);

/// Asks for the load of the first trigger of a ScaledObject that has its own scaler.
fn for_trigger(objects: &[Object]) -> Option<String> {
    let scaled = objects.iter().find(|one| one.kind == keda::SCALED_OBJECT)?;
    let mut triggers = scaled.value["spec"]["triggers"]
        .as_array()?
        .iter()
        .enumerate();
    let (index, trigger) = triggers.find(|(_, one)| one["type"] != "cron")?;
    let kind = trigger["type"].as_str();
    let kind = kind.filter(|kind| !["cpu", "memory"].contains(kind))?;
    if MetricKind::of_trigger_in(index, &scaled.value) == MetricKind::Backlog {
        return Some(output::harmless(&format!(
            "the {kind} trigger is a queue, so add the jobs that arrive each second and the time of a job, \
             as in --arrivals 2..10 --job-time 20s; --load 0..200 only shows the reaction to a given length"
        )));
    }

    let name = trigger["name"].as_str();
    let name = name.map_or_else(String::new, |name| format!("{name}="));
    let [rise, export] = ["0..200", "export.csv"]
        .map(|load| CommandLine::new("--load").arg(format!("{name}{load}")));
    Some(output::harmless(&format!(
        "add a load for the {kind} trigger, which is the value that its scaler reports: {rise} for a rise, or {export}"
    )))
}

/// A problem of the scenario that was made of `objects`, with the file and line of its object.
pub(super) fn placed(
    objects: &[Object],
    scenario: &Value,
    problem: &Problem,
) -> (Arc<str>, Problem) {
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
