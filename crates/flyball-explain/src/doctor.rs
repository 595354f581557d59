//! Is the cluster fine for autoscalers? What was read of it goes in, findings come out. Each is one sentence, and if something
//! is wrong, it has the next step.

pub mod apis;
pub(crate) mod assist;
pub(crate) mod autoscalers;
pub mod diagnosis;
pub mod late;
pub mod rights;
pub mod scalers;
pub mod server;
pub mod sources;

use std::fmt::{self, Write as _};

use flyball_text::screen::Screen;
use flyball_text::words::harmless;
use serde::Serialize;

use crate::change::Next;
use crate::statement::Id;

/// Version of the JSON form. Fields may be added to a version, nothing else changes.
const SCHEMA: u32 = 1;

/// The ids of findings that are neither healthy nor a problem.
const DELAYED: &str = Id::ScaleUpDelayed.as_str();
const WARNING: &str = "autoscaler-warning";
const UNKNOWN: &str = "autoscaler-unknown";
const NOT_CHECKED: &str = "not-checked";
const SCOPE: &str = "scope";

const PASSED: &str = "Checked";
/// The headings of the text, in their order.
const SECTIONS: [&str; 6] = [
    "Problems",
    "Scale-up is delayed",
    "Risks",
    "Not known",
    PASSED,
    "Scope",
];

/// What one check found.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// What it is about, by a name that doesn't change between releases.
    pub id: &'static str,
    /// The sentence.
    pub text: String,
    /// What to do; absent if nothing is wrong. A second line is a command for a shell.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

impl Finding {
    /// Nothing is wrong.
    pub(crate) fn fine(id: &'static str, text: impl Into<String>) -> Self {
        Self {
            id,
            text: text.into(),
            next: None,
        }
    }

    /// Something is wrong, and `next` is what to do.
    pub(crate) fn problem(
        id: &'static str,
        text: impl Into<String>,
        next: impl Into<String>,
    ) -> Self {
        Self {
            next: Some(next.into()),
            ..Self::fine(id, text)
        }
    }

    /// Something could not be checked, so the result is no pass. The text also says what to do.
    pub fn not_checked(text: impl Into<String>) -> Self {
        Self::fine(NOT_CHECKED, text)
    }

    /// Whether it is such a finding.
    pub fn is_not_checked(&self) -> bool {
        self.id == NOT_CHECKED
    }

    fn section(&self) -> &'static str {
        let [problems, delayed, warnings, unknown, healthy, scope] = SECTIONS;
        match self.id {
            _ if self.is_problem() => problems,
            DELAYED => delayed,
            WARNING | diagnosis::RULE_WARNING | "replicas" | "vertical" => warnings,
            UNKNOWN | NOT_CHECKED => unknown,
            SCOPE => scope,
            _ => healthy,
        }
    }

    /// Whether something is wrong.
    pub fn is_problem(&self) -> bool {
        self.next.is_some()
    }
}

/// A step as the text of [`Finding::next`].
fn step(next: &Next) -> String {
    // Names can have line breaks, which must not start a command.
    let text = harmless(&next.text);
    match &next.command {
        Some(command) => format!("{text}\n{command}"),
        None => text,
    }
}

/// The reverse of [`step`].
fn parsed(id: &'static str, step: &str) -> Next {
    let (text, command) = match step.split_once('\n') {
        Some((text, command)) => (text, Some(command.to_owned())),
        None => (step, None),
    };
    Next {
        id,
        command,
        ..Next::new(Id::SeeMore, text)
    }
}

/// Why a request has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trouble {
    /// There is nothing at this path.
    Missing,
    /// The server doesn't know who asks.
    LoggedOut,
    /// The user may not do this.
    Forbidden,
    /// Another error; the text is the server's.
    Failed(String),
    /// There was no response; the text says why.
    Silent(String),
}

impl Trouble {
    /// The trouble of a response with this status code.
    pub fn of_status(code: u16, message: String) -> Self {
        match code {
            401 => Self::LoggedOut,
            403 => Self::Forbidden,
            404 => Self::Missing,
            _ => Self::Failed(message),
        }
    }
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing => f.write_str("there is no such resource"),
            Self::LoggedOut => f.write_str("the credentials are not valid"),
            Self::Forbidden => f.write_str("this user may not do that"),
            Self::Failed(text) | Self::Silent(text) => f.write_str(text),
        }
    }
}

/// All findings. As JSON it is a stable interface.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Report {
    /// Version of this form.
    pub schema: u32,
    /// How many findings are problems.
    pub problems: usize,
    /// The findings, problems first.
    pub findings: Vec<Finding>,
}

impl Report {
    /// Puts the problems first; otherwise the order stays.
    pub fn new(mut findings: Vec<Finding>) -> Self {
        findings.sort_by_key(|finding| !finding.is_problem());
        Self {
            schema: SCHEMA,
            problems: findings.iter().filter(|one| one.is_problem()).count(),
            findings,
        }
    }

    /// Gives the commands flags such as `--context prod`.
    pub fn add_flags(&mut self, flags: &[String]) {
        for finding in &mut self.findings {
            if let Some(text) = &mut finding.next {
                let mut next = parsed(finding.id, text);
                next.add_flags(flags);
                *text = step(&next);
            }
        }
    }

    fn on_screen(&self, screen: Screen) -> String {
        let mut out = String::new();
        for title in SECTIONS {
            let findings: Vec<_> = self
                .findings
                .iter()
                .filter(|one| one.section() == title)
                .collect();
            if findings.is_empty() {
                continue;
            }
            let gap = if out.is_empty() { "" } else { "\n" };
            let _ = writeln!(out, "{gap}{}", screen.bold(title));
            for finding in findings {
                out += &screen.paragraph("  - ", &finding.text);
                if let Some(next) = &finding.next {
                    out += &parsed(finding.id, next).print("    ", screen);
                }
            }
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn problems_come_first_and_have_the_next_step_below() {
        let report = Report::new(vec![
            Finding::fine("a", "A is there."),
            Finding::problem("b", "B is missing.", "Install B."),
            Finding::fine("c", "C is there."),
        ]);
        assert_eq!(
            report.on_screen(Screen::PIPE),
            "Problems\n  - B is missing.\n    Next: Install B.\n\nChecked\n  - A is there.\n  - C is there.\n"
        );
        assert_eq!(report.problems, 1);
    }
}
