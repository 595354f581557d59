//! Makes the rows of an overview from the diagnosis.

use std::cmp::Reverse;

use serde::Serialize;

use super::brief::shown_steps;
use super::overview::Row;
use crate::evidence::harm::Harm;
use crate::report::Report;
use crate::report::facts::Cells;
use crate::report::group::Group;
use crate::report::impact::Impact;
use crate::report::routine::Routine;
use crate::state::State;
use crate::words::{count, short_age};

/// What follows the number of healthy autoscalers.
const HEALTHY: &str = "with no problem found";

/// The row of an autoscaler with its worst finding, and the step for that.
pub fn row_of_report(report: &Report) -> Row {
    let mut row = Row {
        cluster_cause: report.cluster_cause.clone(),
        cells: report.cells.clone(),
        next: shown_steps(report).into_iter().cloned().collect(),
        unread: report.unread.clone(),
        ..Row::assessed(&report.explanation, &report.grounds)
    };

    // A row shows only its first step, which should be the relief.
    row.next.sort_by_key(|next| next.purpose);

    let mut others: Vec<_> = report.findings.iter().collect();
    if let Some(risk) = report.findings.first().filter(|_| row.group == Group::Risk) {
        row.cause = risk.id;
        row.finding.clone_from(&risk.text);
        row.next
            .retain(|next| next.id == risk.id || next.purpose.is_general());
        others.remove(0);
    } else {
        others.retain(|one| !one.is_in_answer);
    }
    row.others = others
        .iter()
        .map(|one| (one.id, one.text.clone()))
        .collect();

    if row.cause.is_empty() && row.group != Group::Healthy {
        // The step for a risk doesn't help against the harm.
        let is_for_other = |id| others.iter().any(|one| one.id == id && !one.is_harm);
        row.next.retain(|next| !is_for_other(next.id));
        let mut own = row.next.iter().filter(|next| !next.purpose.is_general());
        row.cause = own.next().map_or("", |next| next.id);
    }

    row
}

/// A row for the web UI, with the same order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct WebRow {
    #[serde(skip)]
    harm: Reverse<Harm>,
    /// How the autoscaler is doing.
    #[serde(skip)]
    pub group: Group,
    cause: &'static str,
    /// `namespace/name`.
    pub autoscaler: String,
    state: State,
    /// The group in words.
    label: String,
    /// The risk, or else the answer.
    answer: String,
    /// The same in a few words; empty if there is no finding.
    finding: String,
    #[serde(flatten)]
    cells: Cells,
    /// If `explain -A` only counts it: what follows the number of such autoscalers.
    #[serde(skip_serializing_if = "Option::is_none")]
    counted: Option<&'static str>,
}

impl WebRow {
    /// The row of a report.
    pub fn of(report: &Report) -> Self {
        let row = row_of_report(report);
        let is_healthy = row.group == Group::Healthy;
        let counted = row.routine.map(Routine::words);

        let finding = match row.age.map(short_age) {
            None => row.short_finding,
            Some(age) => format!("{} (for {age})", row.short_finding),
        };

        Self {
            harm: row.harm,
            cause: row.cause,
            finding,
            cells: row.cells,
            counted: counted.or_else(|| is_healthy.then_some(HEALTHY)),
            ..Self::new(row.group, row.autoscaler, row.finding)
        }
    }

    /// A row with only an answer.
    pub fn new(group: Group, autoscaler: String, answer: String) -> Self {
        Self {
            harm: Reverse(Impact::harm(&Impact::of_group(group))),
            group,
            cause: "",
            autoscaler,
            state: group.state(),
            label: group.to_string(),
            answer,
            finding: String::new(),
            cells: Cells::default(),
            counted: None,
        }
    }
}

/// How many autoscalers each group has. `explain`, `doctor` and the web UI all show this line.
pub fn headline(groups: impl Iterator<Item = Group>) -> String {
    let label = |group: &Group| match group {
        Group::Problem(_) => "with problems",
        Group::Delayed => "delayed",
        Group::Risk => "at risk",
        Group::Unknown => "not known",
        Group::LongOff => "long off",
        Group::Healthy => HEALTHY,
    };
    let mut groups: Vec<_> = groups.collect();
    groups.sort();

    let alike = groups.chunk_by(|one, next| label(one) == label(next));
    let counts: Vec<_> = alike
        .map(|all| format!("{} {}", all.len(), label(&all[0])))
        .collect();
    let total = count(groups.len() as i64, "autoscaler");
    if counts.is_empty() {
        total
    } else {
        format!("{total}: {}", counts.join(", "))
    }
}
