//! Reads tables: CSV files of dashboards and spreadsheets.

use std::collections::BTreeMap;

use super::cells::{Row, rows};
use super::columns::Columns;
use super::number::{self, Decimal, Sign};
use super::{Found, MeasuredError, Sample, Series, file, time};

/// Reads a table.
pub(super) fn read(text: &str, wanted: &str) -> Result<Found, MeasuredError> {
    let (mut rows, separator) = rows(text)?;
    let start = rows.iter().position(is_data);
    let start = start.ok_or_else(|| file("the file has no line with a time and a number"))?;
    // A line with a time and a value that can't be read is no heading.
    let width = rows[start].cells.len();
    let above = rows[..start].iter().rev();
    let start = start - above.take_while(|row| is_cut_data(row, width)).count();
    let mut data = rows.split_off(start);
    let heading = rows.pop_if(|row| row.cells.len() == width);
    let headings = heading.map_or_else(|| vec![String::new(); width], |row| row.cells);
    let columns = Columns::find(&headings, &data, wanted)?;
    let last = data
        .iter()
        .rposition(|row| !is_summary(row.cell(columns.times[0])));
    let summaries = data.split_off(last.map_or(data.len(), |last| last + 1));
    let times = times(&headings[columns.times[0]], &data, &columns.times)?;
    let decimal = decimal(&data, &columns.values, separator)?;
    let mut series = Vec::new();
    for column in &columns.values {
        let labels = if columns.values.len() == 1 {
            columns.labels.as_slice()
        } else {
            &[]
        };
        let named = (*column, headings[*column].as_str());
        series.extend(read_column(named, &data, &times.at_ms, labels, decimal)?);
    }
    let mut notes = Vec::new();
    if !rows.is_empty() {
        notes.push(format!(
            "lines above the table that were skipped: {}",
            rows.len()
        ));
    }
    if let Some(Row { line, .. }) = summaries.first() {
        notes.push(format!("totals from line {line} on were skipped"));
    }
    notes.extend(without_values(&data, &columns.values));
    if !columns.unused.is_empty() {
        let unused: Vec<&str> = columns
            .unused
            .iter()
            .map(|column| headings[*column].as_str())
            .collect();
        notes.push(format!("columns not used: {}", unused.join(", ")));
    }
    Ok(Found {
        format: "table",
        series,
        counts_from_zero: times.from_zero,
        notes,
    })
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

/// Whether a row has a time and a value.
fn is_data(row: &Row) -> bool {
    let filled = row
        .cells
        .iter()
        .filter(|cell| number::begins_like_one(cell) || time::is_text(cell));
    let filled = filled.count();
    filled >= 2 || (filled == 1 && row.cells.len() == 2 && number::is_gap(&row.cells[1]))
}

/// Whether a row of this width has a time or a value. A heading is no number.
fn is_cut_data(row: &Row, width: usize) -> bool {
    let mut cells = row.cells.iter();
    row.cells.len() == width
        && cells.any(|cell| cell.parse::<f64>().is_ok_and(f64::is_finite) || time::is_text(cell))
}

fn times(heading: &str, data: &[Row], columns: &[usize]) -> Result<time::Times, MeasuredError> {
    let join = |row: &Row| {
        columns
            .iter()
            .map(|column| row.cell(*column))
            .collect::<Vec<_>>()
            .join(" ")
    };
    let cells: Vec<String> = data.iter().map(join).collect();
    let cells: Vec<&str> = cells.iter().map(String::as_str).collect();
    time::column(heading, &cells).map_err(|error| {
        // If a column can't be read with its first n cells, more cells don't change that. A binary
        // search therefore finds the first bad cell.
        let counts: Vec<usize> = (1..=cells.len()).collect();
        let good = counts.partition_point(|count| time::column(heading, &cells[..*count]).is_ok());
        match data.get(good) {
            Some(row) if good > 0 => MeasuredError::Line {
                line: row.line,
                why: format!(
                    "{:?} is not a time in the format of the lines above; correct it or remove the line",
                    cells[good]
                ),
            },
            _ => error,
        }
    })
}

/// The series of one column: one for each set of labels.
fn read_column(
    (column, heading): (usize, &str),
    data: &[Row],
    at_ms: &[i64],
    labels: &[usize],
    decimal: Decimal,
) -> Result<Vec<Series>, MeasuredError> {
    let mut series: BTreeMap<String, Vec<Sample>> = BTreeMap::new();
    for (row, at_ms) in data.iter().zip(at_ms) {
        let text = row.cell(column);
        if number::is_gap(text) {
            continue;
        }
        let value = number::value(text, decimal).ok_or_else(|| MeasuredError::Line {
            line: row.line,
            why: unreadable(text),
        })?;
        let labels: Vec<&str> = labels.iter().map(|column| row.cell(*column)).collect();
        series.entry(labels.join(" ")).or_default().push(Sample {
            at_ms: *at_ms,
            value,
        });
    }
    let only = series.len() == 1;
    let named = series.into_iter().map(|(labels, samples)| Series {
        name: if only { heading.to_owned() } else { labels },
        samples,
    });
    Ok(named.collect())
}

fn unreadable(text: &str) -> String {
    if text.ends_with('%') {
        format!(
            "{text:?} is a percentage, but the file does not have the total; export absolute numbers (in Grafana, without \"Formatted data\")"
        )
    } else {
        format!(
            "{text:?} is not a number; correct it, or leave the cell empty if there is no value"
        )
    }
}

/// The decimal separator of the whole table, from the first number that allows only one.
fn decimal(data: &[Row], columns: &[usize], separator: u8) -> Result<Decimal, MeasuredError> {
    let mut clear: Option<(Decimal, u64)> = None;
    let mut unclear: Option<(&str, u64)> = None;
    for row in data {
        for text in columns.iter().map(|column| row.cell(*column)) {
            match (number::sign(text), clear) {
                (Sign::Only(sign), Some((other, line))) if sign != other => {
                    return Err(MeasuredError::Line {
                        line: row.line,
                        why: format!(
                            "{text:?} has another decimal separator than the number in line {line}; use the same everywhere"
                        ),
                    });
                }
                (Sign::Only(sign), None) => clear = Some((sign, row.line)),
                (Sign::Unclear, _) => unclear = unclear.or(Some((text, row.line))),
                _ => {}
            }
        }
    }
    match (clear, unclear) {
        (Some((sign, _)), _) => Ok(sign),
        (None, None) => Ok(Decimal::Point),
        // If commas separate the cells, a number with a comma is quoted, and the comma groups
        // thousands.
        (None, Some(_)) if separator != b';' => Ok(Decimal::Point),
        (None, Some((text, _))) if text.contains(',') => Ok(Decimal::Comma),
        (None, Some((text, line))) => Err(MeasuredError::Line {
            line,
            why: format!(
                "{text:?} can mean {} or {}; write the one that is correct",
                text.replace('.', ""),
                format_args!("{text}0")
            ),
        }),
    }
}
