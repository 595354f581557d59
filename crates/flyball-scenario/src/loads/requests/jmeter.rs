//! Finds the requests among the results of JMeter, which also has rows that sum up others.

use std::collections::{BTreeMap, BTreeSet};

use crate::loads::cells::Row;

/// How the message of a Transaction Controller begins.
const TRANSACTION: &str = "Number of samples in transaction";
/// The columns of a file without headings, as old versions write it.
const FIRST_COLUMNS: [&str; 6] = [
    "timeStamp",
    "elapsed",
    "label",
    "responseCode",
    "responseMessage",
    "threadName",
];

/// A table of results.
pub(super) struct Results<'r> {
    headings: Vec<&'r str>,
    rows: &'r [Row],
    /// The column of the time.
    pub(super) time: usize,
}

impl<'r> Results<'r> {
    /// `None` if the table is something else.
    pub(super) fn of(headings: &'r [String], rows: &'r [Row]) -> Option<Self> {
        // The eighth column says whether a request succeeded.
        let is_bare = headings.iter().all(String::is_empty)
            && rows
                .iter()
                .all(|row| matches!(row.cell(7), "true" | "false"));
        let headings: Vec<&str> = if is_bare {
            FIRST_COLUMNS.into()
        } else {
            headings.iter().map(String::as_str).collect()
        };

        let time = headings.iter().position(|one| *one == "timeStamp")?;
        let is_known = headings.contains(&"elapsed") || headings.contains(&"label");
        is_known.then_some(Self {
            headings,
            rows,
            time,
        })
    }

    /// For each row, the number of requests that it stands for, and that have no row of their own.
    pub(super) fn requests(&self) -> Vec<u32> {
        let has_url = |row: &Row| self.cell(row, "URL") != "null";
        let is_of_web = self.rows.iter().any(has_url);
        let singles = self.rows.iter().filter(|row| self.samples(row).is_none());
        let with_singles: BTreeSet<_> = singles.map(|row| self.cell(row, "threadName")).collect();

        let mut next_of_thread = BTreeMap::new();
        let backwards = self.rows.iter().rev().map(|row| {
            let thread = self.cell(row, "threadName");
            let next = next_of_thread.insert(thread, row);

            match self.samples(row) {
                Some(_) if with_singles.contains(thread) => 0,
                Some(samples) => samples,
                None if next.is_some_and(|next| self.is_sub_result(next, row)) => 0,
                // Scripts and Debug Samplers have no URL.
                None => u32::from(has_url(row) || !is_of_web),
            }
        });

        let mut requests: Vec<u32> = backwards.collect();
        requests.reverse();
        requests
    }

    /// The number of samples, if the row is a transaction.
    fn samples(&self, row: &Row) -> Option<u32> {
        let rest = self
            .cell(row, "responseMessage")
            .strip_prefix(TRANSACTION)?;
        let number = rest.split(',').next()?;
        number.trim_matches([' ', ':']).parse().ok()
    }

    /// Redirects and embedded resources follow the row with their sum. They are named after it, or by their URL.
    fn is_sub_result(&self, next: &Row, row: &Row) -> bool {
        let label = self.cell(next, "label");
        let rest = label.strip_prefix(self.cell(row, "label"));
        let number = rest.and_then(|rest| rest.strip_prefix('-')?.parse::<u32>().ok());

        let begins_with_it = next.cell(self.time) == row.cell(self.time)
            && label != self.cell(row, "label")
            && self.cell(row, "elapsed") != "0";
        number == Some(0) || begins_with_it && (number.is_some() || label.starts_with("http"))
    }

    /// Empty if there is no such column.
    fn cell<'c>(&self, row: &'c Row, heading: &str) -> &'c str {
        let column = self.headings.iter().position(|one| *one == heading);
        column.map_or("", |column| row.cell(column))
    }
}
