//! Situations that people asked about, with what the controller decides and what an explanation must say. Cases are data:
//! neither their names nor their order mean anything here. `fixtures/cases/README.md` describes the form.

mod advice;
mod case;
mod course;
mod differ;
mod outcome;
mod safer;
mod schedule;

use std::fs;
use std::io::Write;
use std::path::Path;

use anyhow::{Context as _, Result};
use flyball_explain::input::inputs::Inputs;
use serde_json::Value;

use crate::cases::{folders, read};
use crate::report::{Tally, Verdict};
use case::{Case, Input};

/// Runs every case below `folder`, and writes a line for each that differs.
///
/// # Errors
/// The folder or a case in it can't be read.
pub fn run(folder: &Path, out: &mut dyn Write) -> Result<Tally> {
    let mut tally = Tally::default();
    for place in folders(folder)? {
        let (case, bundle): (Case, String) = read(&place)?;
        if case.input == Input::Manifest {
            continue;
        }
        let objects = documents(&bundle)?;
        let course = fs::read_to_string(place.join("timeline.yaml"))
            .ok()
            .map(|text| serde_saphyr::from_str(&text))
            .transpose()?;
        let differences = check(&case, &objects, course.as_ref())?;
        let verdict = if differences.is_empty() {
            Verdict::Passed
        } else {
            Verdict::Failed(differences.join("\n"))
        };
        tally.count(&verdict);
        if let Verdict::Failed(differences) = verdict {
            writeln!(out, "{} {}:\n{differences}\n", case.id, case.title)?;
        }
    }
    Ok(tally)
}

/// The documents of a YAML file.
fn documents(text: &str) -> Result<Vec<Value>> {
    let documents = text.split("\n---");
    let documents = documents
        .map(|document| serde_saphyr::from_str(document).context("a document can't be read"));
    documents.collect()
}

/// Everything that isn't as the case says.
fn check(case: &Case, objects: &[Value], course: Option<&Value>) -> Result<Vec<String>> {
    let mut differences = Vec::new();
    let mut explanations = Vec::new();
    let situation = case.situation(objects.to_vec())?;
    let inputs = Inputs::new(&situation);
    let verdict = Inputs::new(&situation).decide();
    if let Some(expected) = &case.expected.upstream {
        let found = outcome::summary(&situation, &inputs, &verdict);
        differ::compare(expected, &found, "upstream", &mut differences);
        let explanation =
            case.explain(objects.to_vec(), situation.now, situation.memory.clone())?;
        if explanation.to != verdict.to {
            differences.push(format!("  the answer is: {}", explanation.answer.text));
        }
        explanations.push(explanation);
    }
    if let Some(expected) = &case.expected.fresh {
        let fresh = outcome::fresh(&situation);
        differ::compare(expected, &fresh, "fresh", &mut differences);
    }
    let mut extra = Vec::new();
    if let Some(course) = course {
        if course["kind"] == "queue" {
            extra = schedule::run(course, &mut differences);
        } else {
            explanations.extend(course::run(case, objects, course, &mut differences)?);
        }
    }
    advice::check(case, &explanations, &extra, &mut differences);
    if let Some(expected) = &case.expected.safer {
        safer::check(expected, &situation, &mut differences)?;
    }
    Ok(differences)
}
