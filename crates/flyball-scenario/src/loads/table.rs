//! Reads tables: CSV files of dashboards and spreadsheets.

mod notation;

use std::collections::BTreeMap;

use self::notation::{Notation, clear_sign};
use super::cells::{Row, rows};
use super::columns::Columns;
use super::name::{self, Name};
use super::number::{self, Decimal};
use super::{MeasuredError, ParsedFile, Reading, Remarks, Sample, Series, file, requests, time};

/// The error for a text that is no table of a load.
pub(super) const NO_DATA: &str = "the file has no line with a time and a number";

/// Reads the text of a table.
pub(super) fn read(text: &str, reading: &Reading) -> Result<ParsedFile, MeasuredError> {
    let (mut rows, separator) = rows(text)?;
    let start = rows.iter().position(is_data);
    let start = start.ok_or_else(|| file(NO_DATA))?;

    // A line with a time and a value that can't be read is no heading.
    let cells = &rows[start].cells;
    let width = cells.len();
    let filled = width - cells.iter().rev().take_while(|it| it.is_empty()).count();
    let above = rows[..start].iter().rev();
    let start = start - above.take_while(|row| is_cut_data(row, width)).count();
    let mut data = rows.split_off(start);

    let heading = rows
        .iter()
        .rposition(|row| row.cells.len() >= filled.max(2));
    let headings = heading.map(|index| take_headings(&mut rows, index));
    let mut headings = headings.unwrap_or_else(|| vec![String::new(); width]);
    // A script that appends to a file repeats the headings.
    data.retain(|row| row.cells != headings);

    // A title in the first cell, above the times, names the values.
    if let [title, empty] = &mut headings[..]
        && empty.is_empty()
        && !time::is_named(title)
        && !time::has_unit(title)
    {
        std::mem::swap(title, empty);
    }

    let mut found = of_rows(&headings, data, Some(separator), reading)?;
    if !rows.is_empty() {
        let note = format!("lines above the table that were skipped: {}", rows.len());
        found.remarks.notes.insert(0, note);
    }
    Ok(found)
}

/// Takes the headings out of the rows above a table. If the row at `index` has the units, the names
/// are in the row before it.
fn take_headings(rows: &mut Vec<Row>, index: usize) -> Vec<String> {
    let names_time = |row: &Row| row.cells.iter().any(|cell| time::is_only_named(cell));
    let lower = rows.remove(index);
    let upper = index.checked_sub(1).filter(|upper| {
        let upper = &rows[*upper];
        let has_units =
            names_time(upper) || time::is_unit(upper.cell(0)) && time::is_unit(lower.cell(0));
        upper.cells.len() == lower.cells.len() && has_units && !names_time(&lower)
    });
    let Some(upper) = upper else {
        return lower.cells;
    };
    let both = rows.remove(upper).cells.into_iter().zip(lower.cells);
    let joined = both.map(|(name, unit)| {
        if number::is_gap(&unit) {
            name
        } else {
            format!("{name} {unit}")
        }
    });
    joined.collect()
}

/// Reads the rows of a table.
pub(super) fn of_rows(
    headings: &[String],
    mut data: Vec<Row>,
    separator: Option<u8>,
    reading: &Reading,
) -> Result<ParsedFile, MeasuredError> {
    if reading.columns.is_empty()
        && let Some(test) = requests::in_table(headings, &data)
    {
        let times = times("", &test.rows, &[test.time], Decimal::Point, reading)?;
        return test.count(times);
    }

    let mut columns = Columns::find(headings, &data)?;
    let last = data
        .iter()
        .rposition(|row| !is_summary(row.cell(columns.times[0])));
    let summaries = data.split_off(last.map_or(data.len(), |last| last + 1));

    let clock = &headings[columns.times[0]];
    let mut signs = columns.values.iter();
    let notation = Notation {
        usual: signs.find_map(|column| clear_sign(&data, *column).ok()?),
        separator,
        reading,
    };

    let first = data.first().map(|row| row.cell(columns.times[0]));
    let has_texts = first.is_some_and(time::is_text);
    let decimal = if has_texts {
        Decimal::Point
    } else {
        notation.decimal(&data, columns.times[0])?
    };
    let rows: Vec<_> = data.iter().collect();
    let times = times(clock, &rows, &columns.times, decimal, reading)?;
    columns.keep_labels_of_series(headings, &data, &times.at_ms);

    let mut remarks = Remarks {
        unclear_date: times.unclear_date,
        ..Remarks::default()
    };
    if times.from_zero && !time::has_unit(clock) && !has_texts {
        let name = Some(clock.as_str()).filter(|name| !name.is_empty());
        let name = name.unwrap_or("the time");
        remarks.note(format!("{name} is read as seconds"));
    }
    if let Some(Row { line, .. }) = summaries.first() {
        remarks.note(format!("totals from line {line} on were skipped"));
    }
    remarks.notes.extend(without_values(&data, &columns.values));

    let table = Table {
        headings,
        data: &data,
        at_ms: &times.at_ms,
        notation,
    };
    Ok(ParsedFile {
        format: "table",
        series: table.series(&columns),
        counts_from_zero: times.from_zero,
        lacks_zone: times.lacks_zone,
        remarks,
    })
}

/// The rows of a table with their times.
struct Table<'t> {
    headings: &'t [String],
    data: &'t [Row],
    at_ms: &'t [i64],
    notation: Notation<'t>,
}

impl Table<'_> {
    /// A series for each column of numbers and each set of labels.
    fn series(&self, columns: &Columns) -> Vec<Series> {
        let mut labelled: BTreeMap<Vec<&str>, Vec<usize>> = BTreeMap::new();
        for (index, row) in self.data.iter().enumerate() {
            let labels = columns.labels.iter().map(|column| row.cell(*column));
            labelled.entry(labels.collect()).or_default().push(index);
        }
        let mut all = Vec::new();
        for column in &columns.values {
            let decimal = self.notation.decimal(self.data, *column);
            for (labels, rows) in &labelled {
                let labels = columns.labels.iter().zip(labels);
                let labels = labels.map(|(at, text)| (name::key(&self.headings[*at]), *text));
                let name = self.name(*column, columns.values.len(), labels.collect());
                let mut series = Series::new(name, Vec::new());
                let read = |decimal| self.read(*column, rows, decimal, &mut series);
                series.fault = decimal.clone().and_then(read).err();
                all.push(series);
            }
        }
        all
    }

    /// The name of a series in one of `count` columns of numbers.
    fn name(&self, column: usize, count: usize, mut labels: Vec<(String, &str)>) -> Name {
        let heading = &self.headings[column];
        let is_plain = count == 1 || name::key(heading).ends_with("value");
        let is_twice = || {
            let same = self.headings.iter().filter(|other| *other == heading);
            let is_of_pod = Name::read(heading).meaning().to_string().contains('*');
            !heading.is_empty() && !is_of_pod && same.count() > 1
        };

        let metric = labels.iter().position(|(key, _)| name::is_metric(key));
        let mut name = match metric.filter(|_| is_plain) {
            Some(metric) => Name::read(labels.remove(metric).1),
            None if heading.is_empty() && count > 1 => Name::plain(&format!("#{}", column + 1)),
            // Two queries of a panel may have the same heading. So may two series of one pod.
            None if is_twice() => Name::plain(&format!("{heading} #{}", column + 1)),
            None if labels.is_empty() => Name::of_heading(heading),
            None => Name::read(heading),
        };

        for (key, text) in labels {
            // Exports of Prometheus have all labels in one column.
            if text.contains('{') {
                name.labels.extend(Name::read(text).labels);
            } else {
                name.add(key, text);
            }
        }
        name
    }

    /// Adds the values of these rows to the series.
    fn read(
        &self,
        column: usize,
        rows: &[usize],
        decimal: Decimal,
        series: &mut Series,
    ) -> Result<(), MeasuredError> {
        for index in rows {
            let row = &self.data[*index];
            let text = row.cell(column);
            if number::is_gap(text) {
                continue;
            }

            let (value, suffix) =
                number::read(text, decimal).ok_or_else(|| MeasuredError::Line {
                    line: row.line,
                    why: format!(
                        "{text:?} is not a number of zero or more; correct it, or leave the \
                         cell empty if there is no value"
                    ),
                })?;
            series.suffix = series.suffix.max(suffix);
            let at_ms = self.at_ms[*index];
            series.samples.push(Sample { at_ms, value });
        }
        Ok(())
    }
}

/// Whether a cell in the column of the time begins a row that spreadsheets put below a table.
fn is_summary(cell: &str) -> bool {
    const NAMES: [&str; 8] = [
        "total",
        "totals",
        "grand total",
        "sum",
        "average",
        "mean",
        "min",
        "max",
    ];
    NAMES.contains(&cell.trim_end_matches(':').to_lowercase().as_str())
}

/// A note about the rows that have a time but no value.
fn without_values(data: &[Row], columns: &[usize]) -> Option<String> {
    let is_empty = |row: &&Row| {
        columns
            .iter()
            .all(|column| number::is_gap(row.cell(*column)))
    };
    let mut empty = data.iter().filter(is_empty);
    let line = empty.next()?.line;
    Some(match empty.count() {
        0 => format!("line {line} has no value and was skipped"),
        more => format!("line {line} and {more} more have no value and were skipped"),
    })
}

/// Whether a row has a time and a value. Headings may be numbers as well, such as `95%` or `404`.
fn is_data(row: &Row) -> bool {
    let filled = row
        .cells
        .iter()
        .filter(|cell| number::seems_one(cell) || time::is_text(cell));
    let filled = filled.count();
    (filled >= 2 || filled == 1 && row.cells.len() == 2 && number::is_gap(&row.cells[1]))
        && is_cut_data(row, row.cells.len())
}

/// Whether a row of this width has a time or a value, and is no heading.
fn is_cut_data(row: &Row, width: usize) -> bool {
    let is_number = |cell: &str| cell.replace(',', ".").parse().is_ok_and(f64::is_finite);
    let mut cells = row.cells.iter();
    row.cells.len() == width
        && !time::is_only_named(row.cell(0))
        && !is_heading_of_pandas(row)
        && cells.any(|cell| is_number(cell) || time::is_text(cell))
}

/// Whether a row is `,0` or `,0,1`, as pandas writes above an index and columns without names.
fn is_heading_of_pandas(row: &Row) -> bool {
    let mut names = row.cells.iter().skip(1).enumerate();
    row.cell(0).is_empty() && names.all(|(number, name)| name.parse() == Ok(number))
}

fn times(
    heading: &str,
    data: &[&Row],
    columns: &[usize],
    decimal: Decimal,
    reading: &Reading,
) -> Result<time::Times, MeasuredError> {
    let join = |row: &&Row| {
        columns
            .iter()
            .map(|column| row.cell(*column))
            .collect::<Vec<_>>()
            .join(" ")
    };
    let cells: Vec<String> = data.iter().map(join).collect();
    let cells: Vec<&str> = cells.iter().map(String::as_str).collect();

    time::column(heading, &cells, decimal, reading).map_err(|error| {
        // If a column can't be read with its first n cells, more cells don't change that. A binary
        // search therefore finds the first bad cell.
        let counts: Vec<usize> = (1..=cells.len()).collect();
        let good = counts.partition_point(|count| time::has_format(&cells[..*count], decimal));
        match data.get(good) {
            Some(row) if good > 0 => MeasuredError::Line {
                line: row.line,
                why: format!(
                    "{:?} is not a time in the format of the lines above; correct it or \
                     remove the line",
                    cells[good]
                ),
            },
            _ => error,
        }
    })
}
