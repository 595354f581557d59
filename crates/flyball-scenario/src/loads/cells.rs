//! Splits a text table into rows and cells, with any usual separator.

use flyball_sim::number::index;

use super::{MeasuredError, file, time};

/// Possible separators. If several are equally likely, the first is used.
const SEPARATORS: [u8; 5] = *b"\t;|, ";
/// The number of rows from which the separator is detected.
const LOOKED_AT: usize = 50;

/// A row with at least one cell that is not empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Row {
    /// The number of the line, from 1.
    pub(super) line: u64,
    pub(super) cells: Vec<String>,
}

impl Row {
    /// The cell of a column; empty if the row is shorter.
    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or_default(String::as_str)
    }
}

/// The rows of a text, and the separator.
pub(super) fn rows(text: &str) -> Result<(Vec<Row>, u8), MeasuredError> {
    // Excel writes the separator into the first line, as in `sep=;`.
    let first = text.lines().next().unwrap_or_default().trim();
    let (named, skipped) = match first.strip_prefix("sep=").map(str::as_bytes) {
        Some([separator]) => (Some(*separator), 1),
        _ => (None, 0),
    };
    let text = text.splitn(skipped + 1, '\n').last().unwrap_or_default();
    let separator = named.or_else(|| separator(text)).unwrap_or(b',');

    let mut rows = Vec::new();
    for record in reader(text, separator).records() {
        let record = record.map_err(|error| file(format!("the file is not a table: {error}")))?;
        let line = record.position().map_or(0, |position| {
            // The CSV reader's position is before any empty lines that precede the record.
            let rest = &text[index(position.byte())..];
            let blank = &rest[..rest.len() - rest.trim_start().len()];
            position.line() + blank.matches('\n').count() as u64
        });
        let line = line + skipped as u64;

        let cells: Vec<String> = cells(&record, separator).map(str::to_owned).collect();
        if cells.iter().any(|cell| !cell.is_empty()) {
            rows.push(Row { line, cells });
        }
    }
    Ok((rows, separator))
}

fn reader(text: &str, separator: u8) -> csv::Reader<&[u8]> {
    csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(separator)
        .trim(csv::Trim::All)
        .from_reader(text.as_bytes())
}

/// The separator for which most rows have the same number of cells, and more than one. A quoted cell can have line breaks.
fn separator(text: &str) -> Option<u8> {
    let agreeing = |separator: u8| {
        let records = reader(text, separator).into_records().map_while(Result::ok);
        let mut counts: Vec<usize> = records
            .filter(|record| record.len() > 1 || !record.as_slice().is_empty())
            .take(LOOKED_AT)
            .map(|record| {
                // A tab after a semicolon only aligns the columns.
                let is_padding = record.len() > 1 && record[0].ends_with([';', '|', ',']);
                if is_padding {
                    1
                } else {
                    cells(&record, separator).count()
                }
            })
            .collect();
        counts.sort_unstable();

        // A wrong separator splits a quoted cell into more rows, so the result is in thousandths of the rows.
        let alike = counts.chunk_by(PartialEq::eq).filter(|same| same[0] > 1);
        alike
            .map(|same| same.len() * 1000 / counts.len())
            .max()
            .unwrap_or(0)
    };

    let most = SEPARATORS
        .into_iter()
        .map(agreeing)
        .max()
        .filter(|most| *most > 0)?;
    let best = SEPARATORS.into_iter().find(|one| agreeing(*one) == most)?;
    if best != b' ' {
        return Some(best);
    }

    // The space between a date and a time is in every line, also if the rows differ in their number of cells.
    let lines: Vec<&str> = text
        .lines()
        .filter(|line| !line.trim().is_empty())
        .take(LOOKED_AT)
        .collect();
    let follows_time = |separator: &u8| {
        let first_cells = lines
            .iter()
            .filter_map(|line| line.split_once(char::from(*separator)));
        first_cells.filter(|(cell, _)| time::is_text(cell)).count() * 2 > lines.len()
    };
    SEPARATORS.into_iter().find(follows_time).or(Some(best))
}

/// Several spaces align columns, and make no empty cells.
fn cells(record: &csv::StringRecord, separator: u8) -> impl Iterator<Item = &str> {
    record
        .iter()
        .filter(move |cell| separator != b' ' || !cell.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_separator_is_detected() {
        for (text, expected) in [
            ("a,b\n1,2\n", b','),
            ("a;b\n1,5;2,5\n", b';'),
            ("\"a, b\"\t\"c\"\n1\t2\n", b'\t'),
            ("Load of web, all pods\n\ntime;cpu\n1;2\n3;4\n", b';'),
            ("a;\tb\n1;\t2.5\n", b';'),
            ("a,\tb\n1,\t2.5\n", b','),
            ("0 2.4\n60 4.8\n", b' '),
            ("t,why\n1,\"a b\nc d\ne f\"\n2,\"a b\nc d\ne f\"\n", b','),
            (
                "time,a,b\n2026-05-14 10:00,1,2\n2026-05-14 10:01,1\n2026-05-14 10:02,1\n",
                b',',
            ),
            ("sep=|\na|b\n", b'|'),
        ] {
            let (rows, separator) = rows(text).unwrap();
            assert_eq!(char::from(separator), char::from(expected), "{text}");
            assert_eq!(rows.last().unwrap().cells.len(), 2, "{text}");
        }
    }

    #[test]
    fn a_row_has_its_line_number() {
        let (rows, _) = rows("sep=;\r\n\r\na;b\r\n\r\n1;2\r\n").unwrap();
        let lines: Vec<u64> = rows.iter().map(|row| row.line).collect();
        assert_eq!(lines, [3, 5]);
    }
}
