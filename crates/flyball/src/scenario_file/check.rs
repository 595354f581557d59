//! Checks a scenario file for `flyball validate`.

use std::path::Path;

use flyball_manifest::resolve::read::is_scenario;
use flyball_manifest::{Fault, Problem, Report};
use flyball_scenario::scenario::read::Refused;

use super::files::document;
use super::load::{LoadArgs, Loads};
use super::notes::print_notes;
use crate::output;

/// The problems of a scenario; `None` for any other file. Settings without an effect are printed as
/// notes, because they may be intended.
pub(crate) fn check(file: &Path, bytes: &[u8]) -> Option<Report> {
    if !is_scenario(bytes) {
        return None;
    }

    let checked = document(file, bytes).and_then(|document| {
        print_notes(document.notes());
        Loads::new(&LoadArgs::default()).doubt(&document, &[]);
        let scenario = document.scenario()?;
        Ok((document.doubts(&scenario), scenario))
    });

    let mut report = Report::default();
    match checked {
        Ok((doubts, scenario)) => {
            let is_twice = |doubt: &Problem| doubt.fault == Fault::DuplicateField;
            let (twice, doubts): (Vec<_>, Vec<_>) = doubts.into_iter().partition(is_twice);
            for doubt in &doubts {
                note(file, doubt);
            }
            report.problems = twice;
            report.autoscalers = scenario.autoscalers().len();
        }
        Err(Refused(problems)) => report.problems = problems,
    }
    Some(report)
}

fn note(file: &Path, doubt: &Problem) {
    let text = output::problem(&file.display().to_string(), doubt);
    output::to_stderr(format_args!("note: {text}"));
}
