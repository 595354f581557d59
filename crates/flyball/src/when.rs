//! Times on the command line: whole ones, times of day, and times before now.

use std::time::Duration;

use flyball_api::duration;
use flyball_api::time::Time;
use flyball_clock::Clock;
use flyball_core::time::Instant;

const DAY_MS: i64 = 86_400_000;

/// Reads `2026-09-14T10:00:00Z`, `14:05` for the last time when it was 14:05 UTC, or `10m` for ten minutes ago.
pub(crate) fn instant(text: &str) -> Result<Instant, String> {
    parse(text, Clock::system().now_ms()).ok_or_else(|| {
        "must be a time such as 10m (ago), 14:05 (UTC) or 2026-09-14T10:00:00Z".to_owned()
    })
}

/// Reads `7d` or `2w`. Go's durations have no days, but those of Prometheus do.
pub(crate) fn days(text: &str) -> Option<Duration> {
    let days = [('d', 1), ('w', 7)].into_iter().find_map(|(unit, days)| {
        Some(days * u64::from(text.strip_suffix(unit)?.parse::<u16>().ok()?))
    });
    days.map(|days| Duration::from_hours(24 * days))
}

fn parse(text: &str, now_ms: i64) -> Option<Instant> {
    if let Ok(time) = Time::parse(text) {
        return Some(Instant(time.millis()));
    }
    if let Ok(ago_ms) = duration::parse_millis(text) {
        return Some(Instant(now_ms - ago_ms.abs()));
    }
    if let Some(ago) = days(text) {
        return Some(Instant(now_ms - ago.as_millis() as i64));
    }

    let today = Time::from_millis(now_ms - now_ms.rem_euclid(DAY_MS)).to_string();
    let (date, _) = today.split_once('T')?;
    let seconds = if text.matches(':').count() == 1 {
        ":00"
    } else {
        ""
    };
    let at = Time::parse(&format!("{date}T{text}{seconds}Z"))
        .ok()?
        .millis();
    Some(Instant(if at > now_ms { at - DAY_MS } else { at }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_without_a_date_is_in_the_past() {
        let time = |text: &str| Time::parse(text).unwrap().millis();
        let now = time("2026-03-02T12:00:00Z");
        for (text, meant) in [
            ("2026-03-01T09:00:00+01:00", "2026-03-01T08:00:00Z"),
            ("1h30m", "2026-03-02T10:30:00Z"),
            ("7d", "2026-02-23T12:00:00Z"),
            ("11:59", "2026-03-02T11:59:00Z"),
            ("12:00:01", "2026-03-01T12:00:01Z"),
        ] {
            assert_eq!(parse(text, now), Some(Instant(time(meant))), "{text}");
        }
        for text in ["", "25:00", "noon", "12"] {
            assert_eq!(parse(text, now), None, "{text}");
        }
    }
}
