//! What was observed of an autoscaler, whether or not a rule has a finding. A reader can find a cause here that no rule knows.
//!
//! A fact judges nothing, and is left out if the input doesn't show it.

mod directions;
mod history;
mod meaning;
mod metrics;
mod pods;
mod settings;

use serde::Serialize;
use serde_json::Value;

use super::Report;
use super::trouble::subject::Subject;

/// One line below the answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Fact {
    /// Its label, such as `Pods`.
    pub(crate) about: &'static str,
    pub(crate) text: String,
}

/// The shortest form of the facts, for a table.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct Cells {
    /// `4 (2-10)`.
    pub(crate) replicas: String,
    /// `cpu 83%/80%`.
    pub(crate) metrics: String,
}

impl Fact {
    /// The label of a line that a rule has added.
    pub(crate) const NOTE: &str = "Note";
    /// The labels of what gives more and fewer pods.
    pub(crate) const MORE: &str = "More";
    pub(crate) const FEWER: &str = "Fewer";

    pub(crate) fn new(about: &'static str, text: impl Into<String>) -> Self {
        Self {
            about,
            text: text.into(),
        }
    }

    /// One line of several parts; `None` if there is none.
    fn of_parts(about: &'static str, parts: impl IntoIterator<Item = String>) -> Option<Self> {
        let parts = Vec::from_iter(parts);
        (!parts.is_empty()).then(|| Self::new(about, parts.join("; ")))
    }
}

pub(super) fn add(subject: &Subject<'_>, report: &mut Report) {
    report.cells = Cells {
        replicas: settings::cell(subject),
        metrics: metrics::cell(subject),
    };
    if subject.case.is_only_row {
        return;
    }

    let mut facts = metrics::facts(subject);
    facts.extend(settings::facts(subject));
    facts.extend(pods::facts(subject));
    facts.extend(history::facts(subject, &report.explanation.answer.text));
    report.facts.splice(..0, facts);
    if report.grounds.follows_metrics() {
        report.facts.extend(directions::facts(subject));
    }

    report.timeline = history::timeline(subject);
    report.unseen = meaning::unseen(subject);
}

/// The facts of a ScaledObject without an HPA.
pub(super) fn of_scaled_object(scaled: &Value) -> Vec<Fact> {
    metrics::unmeasured_triggers(scaled, &[])
}
