//! Checks `flyball lint` with the cases: each has the findings that a linter must report. It may report more.

use std::fmt::Write as _;
use std::io::Write;
use std::path::Path;

use anyhow::Result;
use flyball_lint::config::{Config, Controller};
use flyball_lint::{Finding, Severity, lint};
use serde::Deserialize;

use crate::cases::{folders, read};
use crate::report::{Tally, Verdict};

#[derive(Deserialize)]
struct Case {
    id: String,
    title: String,
    #[serde(default)]
    controller: Settings,
    #[serde(default)]
    expected: Expected,
}

#[derive(Default, Deserialize)]
struct Settings {
    sync_period_s: Option<f64>,
    tolerance: Option<f64>,
}

#[derive(Default, Deserialize)]
struct Expected {
    #[serde(default)]
    lint: Vec<Wanted>,
}

/// A finding that must be reported.
#[derive(Deserialize)]
struct Wanted {
    id: String,
    severity: Severity,
    field: String,
    /// `Kind/name`; the autoscaler if it is missing.
    object: Option<String>,
}

/// Runs every case below `folder` that expects findings, and writes a line for each that differs.
pub fn run(folder: &Path, out: &mut dyn Write) -> Result<Tally> {
    let mut tally = Tally::default();
    for place in folders(folder)? {
        let (case, bundle): (Case, String) = read(&place)?;
        if case.expected.lint.is_empty() {
            continue;
        }
        let verdict = check(&case, &bundle);
        tally.count(&verdict);
        if let Verdict::Failed(differences) = verdict {
            writeln!(out, "{} {}:\n{differences}", case.id, case.title)?;
        }
    }
    Ok(tally)
}

fn check(case: &Case, bundle: &str) -> Verdict {
    let default = Controller::default();
    let config = Config::of_controller(Controller {
        sync_period_seconds: case
            .controller
            .sync_period_s
            .unwrap_or(default.sync_period_seconds),
        tolerance: case.controller.tolerance.unwrap_or(default.tolerance),
    });
    let read = |_: &str| Ok(bundle.as_bytes().to_vec());
    let report = lint(&["bundle.yaml".to_owned()], &read, &config);
    let wanted = case.expected.lint.iter();
    let missing =
        wanted.filter(|wanted| !report.findings.iter().any(|found| wanted.is_met_by(found)));
    let mut text = String::new();
    for Wanted {
        severity,
        id,
        field,
        object,
        ..
    } in missing
    {
        let object = object.as_deref().unwrap_or("the autoscaler");
        let _ = writeln!(text, "- {severity}[{id}] at {field} of {object}");
    }
    if text.is_empty() {
        return Verdict::Passed;
    }
    for found in &report.findings {
        let Finding {
            severity,
            rule,
            field,
            object,
            ..
        } = found;
        let _ = writeln!(text, "+ {severity}[{}] at {field} of {object}", rule.id);
    }
    Verdict::Failed(text)
}

impl Wanted {
    /// The same rule and severity, at the field, in it, or at what is directly around it.
    fn is_met_by(&self, found: &Finding) -> bool {
        let is_in = |inner: &str, outer: &str| {
            let rest = inner.strip_prefix(outer);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
        };
        let is_object = match &self.object {
            Some(object) => found.object == *object,
            None => found.object.starts_with("HorizontalPodAutoscaler/"),
        };
        found.rule.id == self.id
            && found.severity == self.severity
            && is_object
            && (is_in(&found.field, &self.field) || is_in(&self.field, &found.field))
    }
}
