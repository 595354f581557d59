//! The latest decision of an autoscaler, and its line in the list of all autoscalers. The line is
//! only made when a page asks for it, so that a sync doesn't wait for it.

use std::sync::OnceLock;

use flyball_explain::change::Next;
use flyball_explain::print::brief::{shown_facts, shown_steps};
use flyball_explain::print::summary::WebRow as Row;
use flyball_explain::report::Report;
use flyball_explain::report::facts::Fact;
use flyball_explain::report::group::Group;
use flyball_trace::record::DecisionRecord;
use flyball_trace::text;
use serde::Serialize;

/// A decision with its inputs.
pub(super) struct Latest {
    pub(super) record: DecisionRecord,
    row: OnceLock<Row>,
}

/// What `flyball explain` says about one autoscaler.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Diagnosis {
    #[serde(skip)]
    pub(super) row: Row,
    answer: String,
    facts: Vec<Fact>,
    next: Vec<Next>,
}

impl Latest {
    pub(super) const fn new(record: DecisionRecord) -> Self {
        Self {
            record,
            row: OnceLock::new(),
        }
    }

    pub(super) fn row(&self) -> &Row {
        self.row
            .get_or_init(|| match Report::recorded(&self.record) {
                Ok(report) => Row::of(&report),
                Err(_) => Row::new(
                    Group::Unknown,
                    super::name(&self.record),
                    text::line(&self.record).to_string(),
                ),
            })
    }
}

impl Diagnosis {
    pub(super) fn of(report: &Report) -> Self {
        Self {
            row: Row::of(report),
            answer: report.explanation.answer.text.clone(),
            facts: shown_facts(report),
            next: shown_steps(report).into_iter().cloned().collect(),
        }
    }
}
