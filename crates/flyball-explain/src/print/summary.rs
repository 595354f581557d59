//! Makes the rows of an overview from the diagnosis, and says where a summary looked and what it could not check.

use std::collections::BTreeSet;

use flyball_api::words::indented;

use super::overview::{Row, page};
use crate::report::Report;
use crate::report::group::Group;
use crate::style::Style;

/// The row of an autoscaler with its next steps and its warnings.
pub fn row_of_report(report: &Report) -> Row {
    Row {
        group: Group::of(report),
        next: report.next.clone(),
        warnings: report.warnings.clone(),
        unread: report.unread.clone(),
        ..Row::new(&report.explanation)
    }
}

/// The answer and the warnings in one line.
pub fn answer_with_warnings(report: &Report) -> String {
    let warnings = report
        .warnings
        .iter()
        .map(|text| format!(" Warning: {text}."));
    let mut line = report.explanation.answer.text.clone();
    line.extend(warnings);
    line
}

/// The overview of one namespace or of all, ending with a newline.
pub fn summary(rows: Vec<Row>, namespace: Option<&str>, style: Style) -> String {
    let scope = indented("", &scope(&rows, namespace));
    let place = namespace.map(|name| format!(" in namespace {name}"));
    format!("{}\n{scope}", page(rows, &place.unwrap_or_default(), style))
}

pub(crate) fn scope(rows: &[Row], namespace: Option<&str>) -> String {
    let place = match namespace {
        Some(name) => format!("Checked only namespace {name}; -A checks all."),
        None => "Checked all namespaces.".to_owned(),
    };

    let unread: BTreeSet<_> = rows
        .iter()
        .flat_map(|row| &row.unread)
        .map(String::as_str)
        .collect();
    if unread.is_empty() {
        return place;
    }
    format!(
        "{place} These could not be read, and were not checked: {}.",
        Vec::from_iter(unread).join(", ")
    )
}
