//! Do the autoscalers work? The answers are those of `flyball explain`.

use super::{DELAYED, Finding, UNKNOWN, WARNING};
use crate::print::overview::Row;
use crate::print::summary::headline;
use crate::report::group::Group;
use crate::statement::Id;

const ID: &str = "autoscalers";

/// One finding for each harm and risk in the order of `flyball explain`, and then the counts. An autoscaler is at most one problem.
pub(crate) fn findings(mut rows: Vec<Row>) -> Vec<Finding> {
    rows.sort();

    let mut findings: Vec<_> = rows.iter().flat_map(of_row).collect();
    if !rows.is_empty() {
        findings.push(Finding::fine(
            ID,
            headline(rows.iter().map(|row| row.group)) + ".",
        ));
    }
    findings
}

fn of_row(row: &Row) -> impl Iterator<Item = Finding> {
    let own = own_id(row.cause);
    let first = match row.group {
        Group::Problem(_) => {
            let next = row.next.first().map_or_else(
                || "`flyball explain` shows the facts.".to_owned(),
                super::step,
            );
            Some(Finding::problem(own.unwrap_or(ID), row.line(), next))
        }
        Group::Delayed => Some(Finding::fine(DELAYED, row.line())),
        Group::Risk | Group::LongOff => Some(Finding::fine(own.unwrap_or(WARNING), row.line())),
        Group::Unknown => Some(Finding::fine(UNKNOWN, row.line())),
        Group::Healthy => None,
    };

    let others = row.others.iter().map(|(id, text)| {
        Finding::fine(
            own_id(id).unwrap_or(WARNING),
            format!("{}: {text}", row.autoscaler),
        )
    });
    first.into_iter().chain(others)
}

/// The released id of a cause in the JSON of `doctor`, if it has one of its own.
fn own_id(cause: &str) -> Option<&'static str> {
    let own = [
        (Id::PossibleOtherWriter, "replicas"),
        (Id::OtherWriter, "replicas"),
        (Id::VpaOnSameResource, "vertical"),
        (Id::AssistLimited, "assist"),
    ];
    own.into_iter()
        .find_map(|(id, own)| (cause == id).then_some(own))
}
