//! Reads a column of times. The format is detected from the whole column, because a date such as
//! `01/02/2026` alone does not show which number is the month.

mod clock;

use flyball_sim::number::integer;
use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::fmt::strtime;
use jiff::tz::TimeZone;

use super::join::span;
use super::number::Decimal;
use super::{Meaning, MeasuredError, Reading, file};

const DAY_MS: i64 = 86_400_000;
/// A longer gap between two rows is more than a month.
const GAP_MAX_MS: i64 = 35 * DAY_MS;
/// The number of 1970-01-01 in a spreadsheet.
const SPREADSHEET_DAY_OF_1970: f64 = 25_569.0;
/// Formats of dates, after `T` and commas were replaced by spaces.
const DATES: [(&str, Option<Meaning>); 20] = [
    ("%Y-%m-%d", None),
    ("%Y/%m/%d", None),
    ("%Y.%m.%d", None),
    ("%Y%m%d", None),
    ("%d.%m.%Y", None),
    ("%d.%m.%y", None),
    ("%d/%m/%Y", Some(Meaning::DayFirst)),
    ("%d/%m/%y", Some(Meaning::DayFirst)),
    ("%d-%m-%Y", Some(Meaning::DayFirst)),
    ("%d-%m-%y", Some(Meaning::DayFirst)),
    ("%m/%d/%Y", Some(Meaning::MonthFirst)),
    ("%m/%d/%y", Some(Meaning::MonthFirst)),
    ("%m-%d-%Y", Some(Meaning::MonthFirst)),
    ("%m-%d-%y", Some(Meaning::MonthFirst)),
    ("%y/%m/%d", Some(Meaning::YearFirst)),
    ("%y-%m-%d", Some(Meaning::YearFirst)),
    ("%b %d %Y", None),
    ("%d %b %Y", None),
    ("%d-%b-%Y", None),
    ("%d-%b-%y", None),
];
/// A short year at the beginning is not before Kubernetes, so `13/03/26` is in 2026.
const FIRST_SHORT_YEAR: i16 = 2015;
const TIMES: [&str; 5] = ["%H:%M:%S%.f", "%H:%M", "%I:%M:%S %p", "%I:%M %p", ""];
/// Times with their zone, as JavaScript, Go and web servers write them.
const ZONED: [&str; 3] = [
    "%a %b %d %Y %H:%M:%S GMT%z",
    "%Y-%m-%d %H:%M:%S%.f %z",
    "%d/%b/%Y:%H:%M:%S %z",
];
/// Units in the heading of relative times, with their length in milliseconds.
const UNITS: [(&[&str], f64); 5] = [
    (
        &["ms", "msec", "millis", "milliseconds", "millisecond"],
        1.0,
    ),
    (&["s", "sec", "secs", "second", "seconds"], 1000.0),
    (&["m", "min", "mins", "minute", "minutes"], 60_000.0),
    (&["h", "hour", "hours"], 3_600_000.0),
    (&["d", "day", "days"], 86_400_000.0),
];
/// Other headings of columns that have the time.
const NAMES: [&str; 11] = [
    "elapsed",
    "timestamps",
    "time",
    "timestamp",
    "date",
    "datetime",
    "epoch",
    "unix",
    "ts",
    "t",
    "zeit",
];

/// The times of a column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Times {
    pub(super) at_ms: Vec<i64>,
    /// Whether the times are relative, and not dates or times of day.
    pub(super) from_zero: bool,
    /// Whether they are dates without a time zone, which are read as if it were UTC.
    pub(super) lacks_zone: bool,
    /// The question for the user, if the cells have several readings that only differ in their first day.
    pub(super) unclear_date: Option<String>,
}

/// A column of texts in one format.
struct Candidate {
    /// `None` if no other format looks the same.
    meaning: Option<Meaning>,
    at_ms: Vec<i64>,
}

/// The words of a heading: `Time (ms)` has `time` and `ms`.
fn words(heading: &str) -> Vec<String> {
    let parts = heading.split(|c: char| !c.is_alphanumeric());
    parts
        .filter(|part| !part.is_empty())
        .map(str::to_lowercase)
        .collect()
}

/// Whether the heading is one of a column with times.
pub(super) fn is_named(heading: &str) -> bool {
    words(heading)
        .iter()
        .any(|word| NAMES.contains(&word.as_str()))
}

/// Whether the heading names the time and nothing else, unlike `response time`.
pub(super) fn is_only_named(heading: &str) -> bool {
    let is_known =
        |word: &String| NAMES.contains(&word.as_str()) || has_unit(word) || word == "utc";
    is_named(heading) && words(heading).iter().all(is_known)
}

/// Whether a heading is only a unit of time. `min` may also mean the minimum.
pub(super) fn is_unit(heading: &str) -> bool {
    words(heading).len() == 1 && has_unit(heading)
}

/// Whether a heading has a unit of time.
pub(super) fn has_unit(heading: &str) -> bool {
    unit(heading).is_some()
}

/// The length of the unit in a heading, in milliseconds.
fn unit(heading: &str) -> Option<f64> {
    let words = words(heading);
    let is_there = |names: &[&str]| words.iter().any(|word| names.contains(&word.as_str()));
    let found = UNITS.into_iter().find(|(names, _)| is_there(names));
    found.map(|(_, millis)| millis)
}

/// Whether a cell is a date, a time of day, or both.
pub(super) fn is_text(cell: &str) -> bool {
    cell.contains([':', '/', '.', '-', ' '])
        && cell.parse::<f64>().is_err()
        && candidates(&[cell]).next().is_some()
}

/// Whether there is a format for all cells, even if there are several.
pub(super) fn has_format(cells: &[&str], decimal: Decimal) -> bool {
    plain_numbers(cells, decimal).is_some() || candidates(cells).next().is_some()
}

/// Reads a column of times with this heading. `decimal` is for numbers.
///
/// # Errors
/// A cell is not a time, or the column is ambiguous.
pub(super) fn column(
    heading: &str,
    cells: &[&str],
    decimal: Decimal,
    reading: &Reading,
) -> Result<Times, MeasuredError> {
    if let Some(values) = plain_numbers(cells, decimal) {
        return Ok(of_numbers(heading, &values));
    }

    let mut found = likely(allowed(heading, cells, reading)?);
    let distances = |one: &Candidate| -> Vec<i64> {
        let all = one.at_ms.iter();
        all.map(|at_ms| at_ms - one.at_ms[0]).collect()
    };
    let question = (found.len() > 1).then(|| question(cells, &found, reading));
    if let Some(question) = &question
        && found
            .iter()
            .any(|one| distances(one) != distances(&found[0]))
    {
        return Err(file(question));
    }

    let Candidate { meaning, mut at_ms } = found.swap_remove(0);
    let first_ms = at_ms.iter().copied().min().unwrap_or(0);
    if let Some(row) = clock::jump_back(&at_ms).filter(|_| first_ms < DAY_MS) {
        return Err(file(format!(
            "{:?} follows {:?}, which can mean another day or rows that are out of order; add the dates, or sort the rows by time",
            cells[row],
            cells[row - 1]
        )));
    }

    let from_zero = meaning == Some(Meaning::MinutesSeconds);
    for ms in at_ms.iter_mut().filter(|_| from_zero) {
        *ms -= first_ms;
    }
    Ok(Times {
        at_ms,
        from_zero,
        lacks_zone: !names_zone(heading) && !names_zone(cells[0]),
        unclear_date: question,
    })
}

/// The formats of the cells that agree with the user, or else with the heading. There is at least one.
fn allowed(
    heading: &str,
    cells: &[&str],
    reading: &Reading,
) -> Result<Vec<Candidate>, MeasuredError> {
    let mut found: Vec<_> = candidates(cells).collect();
    let unknown = "the times have an unknown format, or more than one; write them as 2026-12-31 10:00:00, or as seconds";
    let first = found.first().ok_or_else(|| file(unknown))?.meaning;

    let is_open = first == Some(Meaning::HoursMinutes);
    let of_day = || clock::are_of_day(cells).then_some(Meaning::HoursMinutes);
    let shown = is_open.then(|| clock::of_heading(heading).or_else(of_day));
    let given = first.and_then(|meaning| reading.answer(meaning));
    let Some(wanted) = given.or_else(|| shown.flatten()) else {
        return Ok(found);
    };

    found.retain(|one| one.meaning == Some(wanted));
    if found.is_empty() {
        let option = reading.option("as", wanted.name());
        return Err(file(format!("the times don't fit {option}")));
    }
    Ok(found)
}

/// Leaves out the formats that give the same times as another, or much stranger ones.
fn likely(mut found: Vec<Candidate>) -> Vec<Candidate> {
    found.dedup_by(|one, other| one.at_ms == other.at_ms);

    // With day and month swapped, each midnight becomes a gap of a month.
    let strangeness = |one: &Candidate| {
        let mut sorted = one.at_ms.clone();
        sorted.sort_unstable();
        let longest_ms = sorted.windows(2).map(|pair| pair[1] - pair[0]).max();

        let is_steady = one.at_ms.is_sorted() || one.at_ms.iter().rev().is_sorted();
        (
            !is_steady,
            longest_ms > Some(GAP_MAX_MS),
            longest_ms >= Some(DAY_MS) && one.at_ms[0] >= DAY_MS,
        )
    };
    let least = found.iter().map(strangeness).min();
    found.retain(|one| Some(strangeness(one)) == least);
    found
}

/// Names the readings of the first cell in which they differ.
fn question(cells: &[&str], found: &[Candidate], reading: &Reading) -> String {
    let differs = |row: &usize| found[0].at_ms[*row] != found[1].at_ms[*row];
    let row = (0..cells.len()).find(differs).unwrap_or(0);

    let readings = found.iter().filter_map(|one| {
        let meaning = one.meaning?;
        let text = if matches!(meaning, Meaning::HoursMinutes | Meaning::MinutesSeconds) {
            span(one.at_ms[row])
        } else {
            let at = Timestamp::from_millisecond(one.at_ms[row]).ok()?;
            at.strftime("%-d %B %Y").to_string()
        };
        Some((meaning, text))
    });
    reading.ask(&format!("{:?}", cells[row]), &readings.collect::<Vec<_>>())
}

fn names_zone(text: &str) -> bool {
    with_zone(text).is_some() || text.to_lowercase().contains("utc")
}

/// `None` unless all cells are numbers. `22.12.2026` is none, although dots can group thousands.
fn plain_numbers(cells: &[&str], decimal: Decimal) -> Option<Vec<f64>> {
    if cells.first().is_some_and(|cell| is_text(cell)) {
        return None;
    }

    let number = |cell: &&str| {
        let digits = decimal.without_groups(cell);
        digits
            .parse()
            .ok()
            .filter(|number: &f64| number.abs() < 1e19)
    };
    cells.iter().map(number).collect()
}

/// A date without separators, such as `20260302` or `202603021030`.
fn compact_date(number: f64) -> Option<i64> {
    let digits = number.to_string();
    let is_date = digits.starts_with("20") && [8, 10, 12, 14].contains(&digits.len());

    is_date.then(|| date_time("%Y%m%d%H%M%S", &format!("{digits:0<14}")))?
}

fn of_numbers(heading: &str, values: &[f64]) -> Times {
    let dates = |at_ms| Times {
        at_ms,
        from_zero: false,
        lacks_zone: !names_zone(heading),
        unclear_date: None,
    };
    if let Some(at_ms) = values.iter().map(|value| compact_date(*value)).collect() {
        return dates(at_ms);
    }

    let most = values
        .iter()
        .fold(0.0_f64, |most, value| most.max(value.abs()));

    // For dates after 1973, the size of the number shows whether it is in seconds, milliseconds,
    // microseconds or nanoseconds.
    let since_1970 = match most {
        _ if most >= 1e17 => Some(1e-6),
        _ if most >= 1e14 => Some(1e-3),
        _ if most >= 1e11 => Some(1.0),
        _ if most >= 1e8 => Some(1000.0),
        _ => None,
    };
    let unit = unit(heading);

    // Spreadsheets count days from 1899-12-30. These are the years 2009 to 2064.
    let names_date = words(heading).iter().any(|word| word == "date");
    let is_serial = unit.is_none()
        && values
            .iter()
            .all(|value| (40_000.0..60_000.0).contains(value))
        && (names_date || values.iter().any(|value| value.fract() > 0.0));
    if is_serial {
        let at_ms = values
            .iter()
            .map(|days| integer(((days - SPREADSHEET_DAY_OF_1970) * 86_400.0).round()) * 1000);
        return dates(at_ms.collect());
    }

    let millis = since_1970.or(unit).unwrap_or(1000.0);
    Times {
        at_ms: values
            .iter()
            .map(|value| integer((value * millis).round()))
            .collect(),
        from_zero: since_1970.is_none(),
        lacks_zone: false,
        unclear_date: None,
    }
}

/// All formats in which every cell can be read.
fn candidates<'a>(cells: &'a [&'a str]) -> impl Iterator<Item = Candidate> + 'a {
    let read = move |meaning, parse: &dyn Fn(&str) -> Option<i64>| {
        let at_ms = cells.iter().map(|cell| parse(cell));
        let at_ms = at_ms.collect::<Option<_>>()?;
        Some(Candidate { meaning, at_ms })
    };

    let patterns = DATES
        .into_iter()
        .flat_map(|(date, meaning)| TIMES.map(|time| (format!("{date} {time}"), meaning)));
    let dated = patterns.filter_map(move |(pattern, meaning)| {
        read(meaning, &|cell| date_time(pattern.trim_end(), cell))
    });

    std::iter::once_with(move || read(None, &with_zone))
        .flatten()
        .chain(dated)
        .chain(std::iter::once_with(|| clock::candidates(cells)).flatten())
}

/// Parses a time with its zone, such as `2026-12-22T10:00:00+01:00`.
fn with_zone(cell: &str) -> Option<i64> {
    let cell = cell.split(" (").next()?.trim();
    let cell = cell.trim_end_matches(" UTC").trim_end_matches(" GMT");
    let written = || {
        let mut patterns = ZONED.into_iter();
        patterns.find_map(|pattern| strtime::parse(pattern, cell).ok()?.to_timestamp().ok())
    };
    let at = cell.parse::<Timestamp>().ok().or_else(written)?;
    Some(at.as_millisecond())
}

fn date_time(pattern: &str, cell: &str) -> Option<i64> {
    let cell = cell
        .trim()
        .trim_end_matches(" UTC")
        .replace(['T', ','], " ");
    let cell = cell.split_whitespace().collect::<Vec<_>>().join(" ");
    let parsed = strtime::parse(pattern, cell).ok()?;
    let at: DateTime = parsed
        .to_datetime()
        .or_else(|_| parsed.to_date().map(Date::into))
        .ok()?;

    // `%Y` also takes two digits.
    if at.year() < 1970 || pattern.starts_with("%y") && at.year() < FIRST_SHORT_YEAR {
        return None;
    }
    at.to_zoned_datetime(TimeZone::UTC)
        .ok()
        .map(|at| at.timestamp().as_millisecond())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn column(heading: &str, cells: &[&str]) -> Result<Times, MeasuredError> {
        super::column(heading, cells, Decimal::Point, &Reading::default())
    }

    fn offsets(heading: &str, cells: &[&str]) -> Vec<i64> {
        let times = column(heading, cells).unwrap_or_else(|error| panic!("{cells:?}: {error}"));
        times
            .at_ms
            .iter()
            .map(|at_ms| (at_ms - times.at_ms[0]) / 1000)
            .collect()
    }

    #[test]
    fn times_are_read_in_all_usual_formats() {
        let rows = [
            ("seconds", "0 | 60 | 180"),
            ("ms", "0 | 60000 | 180000"),
            ("Time (minutes)", "0 | 1 | 3"),
            ("Time", "1798000000 | 1798000060 | 1798000180"),
            ("Time", "1798000000000 | 1798000060000 | 1798000180000"),
            (
                "Time",
                "1798000000000000000 | 1798000060000000000 | 1798000180000000000",
            ),
            (
                "Time",
                "2026-12-22 10:00:00 | 2026-12-22 10:01:00 | 2026-12-22 10:03:00",
            ),
            (
                "",
                "2026-12-22T10:00:00Z | 2026-12-22T10:01:00Z | 2026-12-22T10:03:00Z",
            ),
            (
                "",
                "2026-12-22T10:00:00+01:00 | 2026-12-22T09:01:00Z | 2026-12-22T09:03:00Z",
            ),
            (
                "Datum",
                "22.12.2026 10:00 | 22.12.2026 10:01 | 22.12.2026 10:03",
            ),
            (
                "Date",
                "12/22/2026 10:00 AM | 12/22/2026 10:01 AM | 12/22/2026 10:03 AM",
            ),
            ("Date", "1/2/2026 10:00 | 1/2/2026 10:01 | 1/2/2026 10:03"),
            (
                "Date",
                "Dec 22, 2026, 11:59:00 PM | Dec 23, 2026, 12:00:00 AM | Dec 23, 2026, 12:02:00 AM",
            ),
            ("Date", "46095.416667 | 46095.417361 | 46095.41875"),
            (
                "",
                "Tue Dec 22 2026 10:00:00 GMT+0100 (CET) | Tue Dec 22 2026 09:01:00 GMT+0000 | Tue Dec 22 2026 09:03:00 GMT+0000",
            ),
            ("", "23:59 | 00:00 | 00:02"),
            ("Time (mm:ss)", "00:00 | 01:00 | 03:00"),
            ("Time (hh:mm)", "00:00 | 00:01 | 00:03"),
            ("Time", "59:00.0 | 00:00.0 | 02:00.0"),
            ("", "13/03/26 23:59 | 14/03/26 00:00 | 14/03/26 00:02"),
            ("", "26/03/13 23:59 | 26/03/14 00:00 | 26/03/14 00:02"),
            ("", "3/7/26 23:59 | 3/8/26 0:00 | 3/8/26 0:02"),
            ("", "7/3/2026 23:59 | 8/3/2026 0:00 | 8/3/2026 0:02"),
            ("", "7-Mar-26 23:59 | 8-Mar-26 0:00 | 8-Mar-26 0:02"),
            ("", "202603072359 | 202603080000 | 202603080002"),
            ("", "20260307235900 | 20260308000000 | 20260308000200"),
            ("", "20260307 23:59 | 20260308 00:00 | 20260308 00:02"),
            ("", "10:00:00 | 10:01:00 | 10:03:00"),
            (
                "",
                "2026-12-22 10:00:00 UTC | 2026-12-22 10:01:00 UTC | 2026-12-22 10:03:00 UTC",
            ),
        ];
        for (heading, cells) in rows {
            let cells: Vec<&str> = cells.split(" | ").collect();
            assert_eq!(offsets(heading, &cells), [0, 60, 180], "{cells:?}");
        }
    }

    #[test]
    fn other_rows_show_which_number_is_the_month_or_it_is_an_error() {
        assert_eq!(
            offsets("", &["01/12/2026", "02/12/2026", "13/12/2026"]),
            [0, 86_400, 12 * 86_400]
        );
        let error = column("", &["01/02/2026", "02/02/2026", "03/02/2026"]).unwrap_err();
        assert!(error.to_string().contains("day/month"), "{error}");
    }

    #[test]
    fn the_days_of_a_spreadsheet_are_dates() {
        assert_eq!(
            column("Time", &["46156.5"]),
            column("Time", &["2026-05-14 12:00"])
        );
    }

    #[test]
    fn numbers_under_the_heading_date_are_days() {
        for cells in [["20260228", "20260301"], ["46081", "46082"]] {
            let expected = column("date", &["2026-02-28", "2026-03-01"]);
            assert_eq!(column("date", &cells), expected);
        }
    }

    #[test]
    fn times_of_day_pass_midnight_in_both_directions() {
        assert_eq!(offsets("", &["00:01", "00:00", "23:58"]), [0, -60, -180]);
        assert_eq!(offsets("", &["00:00", "12:00", "24:00"])[2], 86_400);

        // The rows of a second pod are not those of the next day.
        let of_two_pods = ["10:00", "10:05", "10:00", "10:05"];
        assert_eq!(offsets("", &of_two_pods), [0, 300, 0, 300]);

        let error = column("", &["09:00", "13:00", "17:00", "09:00"]).unwrap_err();
        assert!(error.to_string().contains("another day"), "{error}");
    }

    #[test]
    fn small_numbers_are_relative_times() {
        assert!(column("s", &["5", "10"]).unwrap().from_zero);
        assert!(!column("s", &["1798000000"]).unwrap().from_zero);
    }
}
