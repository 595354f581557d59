//! Makes a scenario of manifests or of a bundle.

use std::path::Path;

use flyball_api::metric_kind::kind::MetricKind;
use flyball_manifest::keda;
use flyball_manifest::objects::Object;
use flyball_scenario::scenario::load_argument::Wish;
use flyball_scenario::scenario::of_manifests::problems::MADE;
use flyball_scenario::scenario::of_manifests::{self, Made, Missing};
use flyball_scenario::scenario::read::Document;
use flyball_text::command_line::CommandLine;

use super::load::Loads;
use super::print_problems;
use crate::exit::ManifestsRefused;
use crate::output;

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
