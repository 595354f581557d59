//! Answers what kubectl printed, as `flyball explain -f` does. All sentences are those of
//! `flyball-explain`.

use flyball_explain::input::bundle::{Bundle, BundleError};
use flyball_explain::input::files;
use flyball_explain::print::brief::{brief_text, shown_facts};
use flyball_explain::report::facts::Fact;
use flyball_explain::report::group::Group;
use flyball_explain::report::scaled_object::report_of_scaled_object;
use flyball_explain::report::{Options, Report};
use flyball_hpa::settings::Controller;
use flyball_manifest::resolve::read::FileOrigin;
use flyball_text::screen::Screen;
use serde::{Deserialize, Serialize};

use crate::file::{self, File};

/// **Bound:** autoscalers that are explained. Each takes some thousand decisions.
const AUTOSCALERS_MAX: usize = 200;

/// The pasted text.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Question {
    file: File,
}

/// The response.
#[derive(Debug, Default, Serialize)]
pub(crate) struct PasteResponse {
    /// The autoscalers, in the order of the command.
    reports: Vec<Explained>,
    /// What was left out, and why.
    notes: Vec<String>,
    /// Why the text, or an autoscaler in it, can't be explained.
    problems: Vec<String>,
}

#[derive(Debug, Serialize)]
struct Explained {
    /// As `-o json` prints it.
    report: Report,
    /// The lines below the answer.
    facts: Vec<Fact>,
    /// As the terminal shows it.
    text: String,
    /// Its state in words.
    state: String,
}

/// Explains each autoscaler of the text.
pub(crate) fn explain(Question { file }: &Question) -> PasteResponse {
    let mut answer = PasteResponse::default();
    let mut objects = match files::read(&file.name, &file.bytes, FileOrigin::Named) {
        Ok(read) => {
            answer.notes = [read.templates, read.notes].concat();
            read.objects
        }
        Err(problems) => {
            answer.problems = problems
                .iter()
                .map(|it| file::sentence(&file.name, it))
                .collect();
            return answer;
        }
    };

    let (stopped, notes) = files::resolve(&mut objects, report_of_scaled_object);
    answer.notes.extend(notes);

    let bundle = Bundle::of_files(objects);
    let mut names = bundle.autoscalers();
    if let Some(subject) = bundle.subject() {
        names.retain(|name| name.rsplit('/').next() == Some(subject));
    }
    if names.is_empty() && stopped.is_empty() {
        answer.problems.push(BundleError::NoAutoscaler.to_string());
    }
    if names.len() > AUTOSCALERS_MAX {
        names.truncate(AUTOSCALERS_MAX);
        answer.notes.push(format!(
            "only the first {AUTOSCALERS_MAX} autoscalers are explained; flyball explain \
             -f has no limit"
        ));
    }

    let mut options = Options::new(Controller::default());
    flyball_lint::add_findings(&bundle, &mut options);
    let mut reports = Vec::new();
    for name in names {
        match Report::new(&bundle, &name, &options) {
            Ok(report) => reports.push(report),
            Err(error) => answer.problems.push(error.to_string()),
        }
    }

    reports.extend(stopped);
    answer
        .reports
        .extend(reports.into_iter().map(|report| Explained {
            facts: shown_facts(&report),
            text: brief_text(&report, Screen::PIPE),
            state: Group::of(&report).to_string(),
            report,
        }));
    answer
}
