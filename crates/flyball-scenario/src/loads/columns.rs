//! Detects which columns of a table have the time, numbers, and labels.

use std::collections::BTreeSet;

use super::cells::Row;
use super::{MeasuredError, file, name, number, time};

/// The number of cells from which a column's content is detected.
const LOOKED_AT: usize = 1000;

/// The columns of a table, by index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Columns {
    /// One column, or two: date and time of day.
    pub(super) times: Vec<usize>,
    /// Columns of numbers.
    pub(super) values: Vec<usize>,
    /// Columns of text and of identifiers.
    pub(super) labels: Vec<usize>,
}

impl Columns {
    /// Detects the columns.
    pub(super) fn find(headings: &[String], rows: &[Row]) -> Result<Self, MeasuredError> {
        let table = Table { headings, rows };
        let times = table.times()?;
        let others = (0..headings.len()).filter(|column| {
            !times.contains(column) && !table.is_clock(*column) && !table.is_index(*column)
        });
        let (values, labels): (Vec<usize>, Vec<usize>) =
            others.partition(|column| table.has_numbers(*column));
        if values.is_empty() {
            return Err(file("no column has numbers, except for the time"));
        }
        Ok(Self {
            times,
            values,
            labels,
        })
    }

    /// Keeps the labels that separate series. Others, such as the day of the week, only comment on
    /// a row.
    pub(super) fn keep_labels_of_series(
        &mut self,
        headings: &[String],
        rows: &[Row],
        at_ms: &[i64],
    ) {
        let mut ordered: Vec<(i64, &Row)> = at_ms.iter().copied().zip(rows).collect();
        let is_pod = |column: &usize| name::is_pod(&name::key(&headings[*column]));
        let pod = self.labels.iter().copied().find(is_pod);
        let pod_of = |row: &Row| pod.map(|column| row.cell(column).to_owned());
        ordered.sort_by_cached_key(|(at_ms, row)| (pod_of(row), *at_ms));

        self.labels.retain(|column| {
            let key = name::key(&headings[*column]);
            let changes = || {
                let pairs = ordered.windows(2);
                pairs.filter(|pair| pair[0].1.cell(*column) != pair[1].1.cell(*column))
            };
            let take_turns = || {
                let texts: BTreeSet<&str> = rows.iter().map(|row| row.cell(*column)).collect();
                changes().count() * 4 >= rows.len() * 3 && texts.len() * 2 <= rows.len()
            };
            name::describes(&key)
                || changes().any(|two| two[0].0 == two[1].0 && pod_of(two[0].1) == pod_of(two[1].1))
                || !name::is_part(&key) && take_turns()
        });
    }
}

struct Table<'a> {
    headings: &'a [String],
    rows: &'a [Row],
}

impl Table<'_> {
    /// The first cells of a column that have a value.
    fn filled(&self, column: usize) -> impl Iterator<Item = &str> {
        let cells = self.rows.iter().map(move |row| row.cell(column));
        cells.filter(|cell| !number::is_gap(cell)).take(LOOKED_AT)
    }

    fn times(&self) -> Result<Vec<usize>, MeasuredError> {
        let all = || (0..self.headings.len()).filter(|column| !self.is_empty(*column));
        let texts: Vec<usize> = all().filter(|column| self.has_dates(*column)).collect();
        if let [date, hour, ..] = texts[..]
            && self.filled(date).all(|cell| !cell.contains(':'))
            && self
                .filled(hour)
                .all(|cell| cell.contains(':') && !cell.contains(['/', '-']))
        {
            return Ok(vec![date, hour]);
        }

        let heading = |column: &usize| self.headings[*column].as_str();
        let clocks = all().filter(|column| self.is_clock(*column) || texts.contains(column));
        // Of a date and a timestamp, the finer one; of equal ones, the first.
        let finest = clocks.rev().max_by_key(|column| {
            let cells: BTreeSet<&str> = self.filled(*column).collect();
            cells.len()
        });

        let found = finest
            .or_else(|| all().find(|column| time::is_only_named(heading(column))))
            .or_else(|| all().find(|column| time::is_unit(heading(column))))
            .or_else(|| {
                let first = all().take(2).filter(|column| self.grows(*column));
                first.min_by_key(|column| self.is_index(*column))
            })
            .or_else(|| all().take(2).find(|one| time::is_named(heading(one))))
            // In a table of one row, no column can be seen to increase.
            .or_else(|| (self.rows.len() == 1 && self.headings.len() == 2).then_some(0));

        let missing = "no column with the time was found; export values over time, or change the heading of that column to time";
        found
            .map(|column| vec![column])
            .ok_or_else(|| file(missing))
    }

    fn is_empty(&self, column: usize) -> bool {
        self.filled(column).next().is_none()
    }

    /// Whether both the heading and the cells are those of times.
    fn is_clock(&self, column: usize) -> bool {
        let heading = &self.headings[column];
        let is_recent = |cell: &str| cell.parse().is_ok_and(|number: f64| number >= 1e9);
        time::is_named(heading)
            && !self.is_empty(column)
            && (self.has_dates(column)
                || self.filled(column).all(is_recent)
                || time::is_only_named(heading) && self.grows(column))
    }

    /// Whether the column only numbers the rows, as the first one of pandas does.
    fn is_index(&self, column: usize) -> bool {
        let names = ["", "#", "index", "unnamed:_0"];
        column == 0
            && self.headings.len() > 2
            && names.contains(&name::key(&self.headings[0]).as_str())
            && self.headings.iter().any(|heading| !heading.is_empty())
    }

    fn has_dates(&self, column: usize) -> bool {
        !self.is_empty(column) && self.filled(column).take(20).all(time::is_text)
    }

    /// Whether at least half of the cells are numbers.
    fn has_numbers(&self, column: usize) -> bool {
        let numbers = self.filled(column).filter(|cell| number::seems_one(cell));
        !name::is_identifier(&name::key(&self.headings[column]))
            && numbers.count() * 2 >= self.filled(column).count().max(1)
    }

    /// Whether all cells are numbers that only increase or only decrease, as times do.
    fn grows(&self, column: usize) -> bool {
        let numbers = self
            .filled(column)
            .map(|cell| cell.replace(',', ".").parse().ok());
        let numbers: Option<Vec<f64>> = numbers.collect();
        numbers.is_some_and(|all| {
            all.first() != all.last() && (all.is_sorted() || all.iter().rev().is_sorted())
        })
    }
}
