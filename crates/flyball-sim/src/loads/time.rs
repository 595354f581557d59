//! Reads a column of times. The format is detected from the whole column, because a date such as
//! `01/02/2026` alone does not show which number is the month.

use jiff::Timestamp;
use jiff::civil::{Date, DateTime, Time};
use jiff::fmt::strtime;
use jiff::tz::TimeZone;

use super::{MeasuredError, file};
use crate::number::integer;

const DAY_MS: i64 = 86_400_000;
/// The number of 1970-01-01 in a spreadsheet.
const SPREADSHEET_DAY_OF_1970: f64 = 25_569.0;
/// Formats of dates, after `T` and commas were replaced by spaces.
const DATES: [&str; 11] = [
    "%Y-%m-%d", "%Y/%m/%d", "%d.%m.%Y", "%d/%m/%Y", "%m/%d/%Y", "%d-%m-%Y", "%m-%d-%Y", "%d.%m.%y",
    "%m/%d/%y", "%b %d %Y", "%d %b %Y",
];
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
        && readings(&[cell]).next().is_some()
}

/// Reads a column of times with this heading.
///
/// # Errors
/// A cell is not a time, or the column is ambiguous.
pub(super) fn column(heading: &str, cells: &[&str]) -> Result<Times, MeasuredError> {
    if let Some(times) = numbers(heading, cells) {
        return Ok(times);
    }

    let mut found: Vec<Vec<i64>> = readings(cells).collect();
    if found.len() > 1 && found.iter().any(|one| is_steady(one)) {
        found.retain(|one| is_steady(one));
    }
    // Only the distances matter: 22/12/2026 10:00 and 10:01 are a minute apart in either order of
    // day and month.
    found.dedup_by_key(|one| one.iter().map(|at_ms| at_ms - one[0]).collect::<Vec<i64>>());

    let mut found = found.into_iter();
    match (found.next(), found.next()) {
        (Some(at_ms), None) => Ok(Times {
            at_ms,
            from_zero: false,
            lacks_zone: !names_zone(heading) && !cells.first().is_some_and(|cell| names_zone(cell)),
        }),
        (Some(_), Some(_)) => Err(file(format!(
            "{:?} can mean day/month or month/day; write dates as 2026-12-31",
            cells.first().copied().unwrap_or_default()
        ))),
        (None, _) => Err(file(
            "the times have an unknown format, or more than one; write them as 2026-12-31 10:00:00, or as seconds",
        )),
    }
}

fn names_zone(text: &str) -> bool {
    with_zone(text).is_some() || text.to_lowercase().contains("utc")
}

/// Whether the times only increase or only decrease.
fn is_steady(at_ms: &[i64]) -> bool {
    at_ms.is_sorted() || at_ms.iter().rev().is_sorted()
}

fn numbers(heading: &str, cells: &[&str]) -> Option<Times> {
    let number = |cell: &&str| {
        cell.trim()
            .replace(',', ".")
            .parse::<f64>()
            .ok()
            .filter(|number| number.abs() < 1e19)
    };
    let values: Vec<f64> = cells.iter().map(number).collect::<Option<_>>()?;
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

    // Spreadsheets count days from 1899-12-30. These are the years 2009 to 2064, with a time of day.
    let is_serial = unit.is_none()
        && values
            .iter()
            .all(|value| (40_000.0..60_000.0).contains(value))
        && values.iter().any(|value| value.fract() > 0.0);
    if is_serial {
        let at_ms = values
            .iter()
            .map(|days| integer(((days - SPREADSHEET_DAY_OF_1970) * 86_400.0).round()) * 1000);
        return Some(Times {
            at_ms: at_ms.collect(),
            from_zero: false,
            lacks_zone: !names_zone(heading),
        });
    }

    let millis = since_1970.or(unit).unwrap_or(1000.0);
    Some(Times {
        at_ms: values
            .iter()
            .map(|value| integer((value * millis).round()))
            .collect(),
        from_zero: since_1970.is_none(),
        lacks_zone: false,
    })
}

/// All formats in which every cell can be read, with the resulting times.
fn readings<'a>(cells: &'a [&'a str]) -> impl Iterator<Item = Vec<i64>> + 'a {
    let zoned = move || {
        cells
            .iter()
            .map(|cell| with_zone(cell))
            .collect::<Option<Vec<i64>>>()
    };

    let patterns = DATES
        .into_iter()
        .flat_map(|date| TIMES.map(|time| format!("{date} {time}")));
    let dated = patterns.filter_map(move |pattern| {
        let pattern = pattern.trim_end();
        cells
            .iter()
            .map(|cell| date_time(pattern, cell))
            .collect::<Option<Vec<i64>>>()
    });

    let hours = TIMES.into_iter().filter(|time| !time.is_empty());
    let hours = hours.filter_map(move |pattern| {
        let times = cells
            .iter()
            .map(|cell| Time::strptime(pattern, cell.trim()).ok());
        times
            .collect::<Option<Vec<Time>>>()
            .map(|times| over_midnight(&times))
    });

    std::iter::once_with(zoned)
        .flatten()
        .chain(dated)
        .chain(hours)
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
    at.to_zoned(TimeZone::UTC)
        .ok()
        .map(|at| at.timestamp().as_millisecond())
}

/// Times of day in milliseconds. If a time is earlier than the one before it, it is on the next
/// day.
fn over_midnight(times: &[Time]) -> Vec<i64> {
    let millis = |time: &Time| {
        let seconds = i64::from(time.hour()) * 3600
            + i64::from(time.minute()) * 60
            + i64::from(time.second());
        seconds * 1000 + i64::from(time.millisecond())
    };
    let mut days = 0;
    let mut before = i64::MIN;
    let falls = times.windows(2).filter(|pair| pair[1] < pair[0]).count();
    let newest_first = falls * 2 > times.len();
    times
        .iter()
        .map(|time| {
            let at_ms = millis(time);
            if at_ms < before && !newest_first {
                days += 1;
            }
            before = at_ms;
            at_ms + days * DAY_MS
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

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
    fn small_numbers_are_relative_times() {
        assert!(column("s", &["5", "10"]).unwrap().from_zero);
        assert!(!column("s", &["1798000000"]).unwrap().from_zero);
    }
}
