//! Reads the values of the annotations for simulations. Flags with the same meaning use the same functions.

use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};

use crate::InputError;
use crate::duration::written::parse_duration;
use crate::metric_kind::name_among;
use crate::quantity::Quantity;

/// **Bound:** a time of a job or a wait, in milliseconds.
const TIME_MAX: i64 = 86_400_000;

/// Reads the time of a job or a wait as milliseconds: `20s`, `1m30s`, `2 min`, or a number of seconds.
pub fn parse_job_time(text: &str) -> Result<i64, InputError> {
    let millis = parse_duration(text).or_else(|| parse_seconds(text).ok());
    let millis = millis.filter(|it| (1..=TIME_MAX).contains(it));
    millis.ok_or_else(|| "write a time from 1ms to 24h, such as 20s or 2m".into())
}

/// Reads an acceptable wait as seconds.
pub fn parse_wait(text: &str) -> Result<i32, InputError> {
    let millis = parse_job_time(text)?;
    let seconds = i32::try_from(millis / 1000).ok();
    seconds.filter(|_| millis % 1000 == 0).ok_or_else(|| {
        "write whole seconds, such as 1s or 2m: the simulation has no shorter times".into()
    })
}

/// Reads the jobs that a pod runs at once.
pub fn parse_jobs_per_pod(text: &str) -> Result<i64, InputError> {
    let number = text.trim().parse().ok();
    let number = number.filter(|it| (1..=1_000_000).contains(it));
    number.ok_or_else(|| "write a whole number from 1 to 1000000".into())
}

/// Reads a counter such as `jobs_total{queue="mail"}`, and returns its name and what is between its braces. A name with dots is
/// among those, as in `{"jobs.total"}`.
pub fn parse_counter(text: &str) -> Result<(&str, &str), InputError> {
    let text = text.trim();
    let parts = match text.split_once('{') {
        Some((name, rest)) => rest.strip_suffix('}').map(|it| (name.trim_end(), it)),
        None => Some((text, "")),
    };

    let is_name = |name: &str| {
        !name.is_empty()
            && name
                .chars()
                .all(|it| it.is_ascii_alphanumeric() || "_:".contains(it))
    };
    let has_name = |(name, labels): &(&str, &str)| {
        is_name(name) || name.is_empty() && name_among(labels).is_some()
    };
    parts.filter(has_name).ok_or_else(|| {
        "write only the name of a counter and its labels, such as jobs_total{queue=\"mail\"}, without rate or sum".into()
    })
}

/// Reads a date and a time. Without an offset, it is a time in `zone`.
pub fn parse_start_time(text: &str, zone: TimeZone) -> Result<ZonedDateTime, InputError> {
    let time = match text.parse::<Timestamp>() {
        Ok(instant) => Ok(instant.to_zoned_datetime(zone)),
        Err(_) => text
            .parse::<DateTime>()
            .and_then(|it| it.to_zoned_datetime(zone)),
    };
    time.map_err(|_| "write a date and a time, such as 2026-03-02T06:30".into())
}

/// Reads a CPU request as thousandths of a core.
pub fn parse_resized_cpu(text: &str) -> Result<i64, InputError> {
    let milli = Quantity::parse(text).ok().map(|it| it.milli_value());
    let milli = milli.filter(|it| *it > 0);
    milli.ok_or_else(|| "write a number of cores, such as \"4\"".into())
}

/// Reads how long a value stays, as seconds.
pub fn parse_stale_for(text: &str) -> Result<i64, InputError> {
    let seconds = parse_duration(text).map(|it| it / 1000);
    let seconds = seconds.filter(|it| *it > 0);
    seconds.ok_or_else(|| "write a time, such as \"5m\"".into())
}

/// Reads the value of a metric as thousandths.
pub fn parse_failed_value(text: &str) -> Result<i64, InputError> {
    let milli = Quantity::parse(text).map(|it| it.milli_value());
    milli.map_err(|_| "write a number, such as \"-1\"".into())
}

/// Reads a fraction between 0 and 1 as its numerator and its denominator.
pub(crate) fn parse_fraction(text: &str) -> Result<(i32, i32), InputError> {
    let (part, whole) = text.split_once('/').unwrap_or_default();
    let numbers = part.trim().parse().ok().zip(whole.trim().parse().ok());
    let numbers = numbers.filter(|(part, whole)| 0 < *part && part < whole);
    numbers.ok_or_else(|| "write a fraction below 1, such as 1/2".into())
}

/// Reads a number of seconds, which may have a fraction, as milliseconds.
#[expect(
    clippy::cast_possible_truncation,
    reason = "a huge time becomes the largest one"
)]
pub fn parse_seconds(text: &str) -> Result<i64, InputError> {
    let seconds = text.trim().parse::<f64>().ok();
    let seconds = seconds.filter(|it| it.is_finite() && *it >= 0.0);
    let seconds = seconds.ok_or_else(|| format!("\"{text}\" is not a number of seconds"))?;
    Ok((seconds * 1000.0).round() as i64)
}

/// Reads rising numbers of seconds, such as `20..35..180`, as milliseconds.
pub fn parse_quantiles(text: &str) -> Result<Vec<i64>, InputError> {
    let quantiles = text.split("..").map(parse_seconds);
    let quantiles = quantiles.collect::<Result<Vec<_>, _>>()?;

    if quantiles.is_sorted() {
        Ok(quantiles)
    } else {
        Err(format!("\"{text}\" must go from the lowest to the highest").into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_can_be_written_as_flyball_prints_it() {
        for (text, expected) in [
            ("20", Some(20_000)),
            ("0.25", Some(250)),
            ("1 min 30 s", Some(90_000)),
            ("1H", Some(3_600_000)),
            ("4 mins", Some(240_000)),
            ("0", None),
            ("25h", None),
            ("soon", None),
        ] {
            assert_eq!(parse_job_time(text).ok(), expected, "{text}");
        }
    }
}
