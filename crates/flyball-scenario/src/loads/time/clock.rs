//! Reads times without a date: those of a day, such as `23:59`, and those of a stopwatch.

use flyball_sim::number::integer;
use jiff::civil::Time;

use super::{Candidate, DAY_MS, TIMES};
use crate::loads::Meaning;

const HOUR_MS: i64 = 3_600_000;

/// All formats in which every cell can be read.
pub(super) fn candidates(cells: &[&str]) -> Vec<Candidate> {
    let pairs: Option<Vec<_>> = cells.iter().map(|cell| two_parts(cell)).collect();
    let Some(pairs) = pairs else {
        return TIMES
            .iter()
            .filter_map(|pattern| of_day(pattern, cells))
            .collect();
    };

    let stopwatch: Vec<i64> = pairs
        .iter()
        .map(|(minutes, rest_ms)| minutes * 60_000 + rest_ms)
        .collect();
    let has_fractions = cells.iter().any(|cell| cell.contains(['.', ',']));
    let hours = (!has_fractions).then(|| Candidate {
        meaning: Some(Meaning::HoursMinutes),
        at_ms: continued(stopwatch.iter().map(|ms| ms * 60).collect(), DAY_MS),
    });
    let minutes = Candidate {
        meaning: Some(Meaning::MinutesSeconds),
        at_ms: continued(stopwatch, HOUR_MS),
    };
    hours.into_iter().chain([minutes]).collect()
}

/// What a heading such as `Time (mm:ss)` says.
pub(super) fn of_heading(heading: &str) -> Option<Meaning> {
    let heading = heading.to_lowercase();
    let has = |any: &[&str]| any.iter().any(|part| heading.contains(part));

    if has(&["h:m", "hour", "time of day"]) {
        Some(Meaning::HoursMinutes)
    } else {
        has(&["m:s", "min:s", "minutes:s"]).then_some(Meaning::MinutesSeconds)
    }
}

/// Whether cells with two parts are times of day. A stopwatch begins at 0, and has no reason to end where a day does.
pub(super) fn are_of_day(cells: &[&str]) -> bool {
    let hours = || cells.iter().filter_map(|cell| Some(two_parts(cell)?.0));

    hours().all(|hour| hour <= 24)
        && (hours().all(|hour| hour > 0) || hours().any(|hour| hour >= 23))
}

/// The position of the first time that goes against the order of the others by more than an hour.
pub(super) fn jump_back(at_ms: &[i64]) -> Option<usize> {
    let steps = || at_ms.windows(2).map(|pair| pair[1] - pair[0]);
    let direction = if steps().map(i64::signum).sum::<i64>() < 0 {
        -1
    } else {
        1
    };

    let before = steps().position(|ms| ms * direction < -HOUR_MS)?;
    Some(before + 1)
}

/// The number before the colon, and the one after it in thousandths.
fn two_parts(cell: &str) -> Option<(i64, i64)> {
    let (first, second) = cell.trim().split_once(':')?;
    let first: u16 = first.parse().ok()?;
    let second: f64 = second.replace(',', ".").parse().ok()?;

    let is_valid = (0.0..60.0).contains(&second);
    is_valid.then(|| (first.into(), integer((second * 1000.0).round())))
}

fn of_day(pattern: &str, cells: &[&str]) -> Option<Candidate> {
    let millis = |cell: &&str| {
        let time = Time::strptime(pattern, cell.trim()).ok()?;
        i64::try_from(time.duration_since(Time::midnight()).as_millis()).ok()
    };

    Some(Candidate {
        meaning: None,
        at_ms: continued(cells.iter().map(millis).collect::<Option<_>>()?, DAY_MS),
    })
}

/// The times of a clock that begins again after `period_ms`. Each is put as near as possible to the one before it.
fn continued(mut at_ms: Vec<i64>, period_ms: i64) -> Vec<i64> {
    if at_ms.is_sorted() || at_ms.iter().any(|ms| *ms > period_ms) {
        return at_ms;
    }

    for next in 1..at_ms.len() {
        let ahead_ms = (at_ms[next] - at_ms[next - 1]).rem_euclid(period_ms);
        let back_ms = i64::from(ahead_ms > period_ms / 2) * period_ms;
        at_ms[next] = at_ms[next - 1] + ahead_ms - back_ms;
    }

    let periods = at_ms.iter().min().map_or(0, |ms| ms.div_euclid(period_ms));
    at_ms.iter().map(|ms| ms - periods * period_ms).collect()
}
