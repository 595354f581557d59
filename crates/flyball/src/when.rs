//! Times on the command line: whole ones, times of day, and times before now.

use flyball_api::duration::written::parse_duration;
use flyball_api::time::Time;
use flyball_clock::Clock;
use flyball_core::time::Instant;

const DAY_MS: i64 = 86_400_000;

/// Reads `2026-09-14T10:00:00Z`, `14:05` for the last time when it was 14:05 UTC, or `10m` for ten minutes ago. It also reads
/// each form in which Flyball prints a time or a duration.
pub(crate) fn instant(text: &str) -> Result<Instant, String> {
    parse(text, Clock::system().now_ms()).ok_or_else(|| {
        "must be a time such as 10m (ago), 14:05 (UTC) or 2026-09-14T10:00:00Z".to_owned()
    })
}

fn parse(text: &str, now_ms: i64) -> Option<Instant> {
    if let Ok(time) = Time::parse(text) {
        return Some(Instant(time.millis()));
    }
    if let Some(ago_ms) = parse_duration(text.trim_end_matches("ago")) {
        return Some(Instant(now_ms - ago_ms.abs()));
    }

    let text = text.trim().to_uppercase();
    let text = text
        .trim_end_matches("UTC")
        .trim_end_matches('Z')
        .trim_end();
    let (date, time) = text.split_once([' ', 'T']).unwrap_or(("", text));
    let seconds = if time.matches(':').count() == 1 {
        ":00"
    } else {
        ""
    };
    let on = |date: &str| {
        Some(
            Time::parse(&format!("{date}T{time}{seconds}Z"))
                .ok()?
                .millis(),
        )
    };

    // Without a year or a date, it is the last such time. The 29th of February may be four years ago.
    let mut days = (0..4 * 366).map(|ago| Time::from_millis(now_ms - ago * DAY_MS).to_string());
    let last = || {
        days.find_map(|day| {
            let (day, _) = day.split_once('T')?;
            let is_meant = date.is_empty() || day.get("2026-".len()..) == Some(date);
            on(day).filter(|at| is_meant && *at <= now_ms)
        })
    };
    on(date).or_else(last).map(Instant)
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
            ("90min", "2026-03-02T10:30:00Z"),
            ("2 hours", "2026-03-02T10:00:00Z"),
            ("1d12h", "2026-03-01T00:00:00Z"),
            ("7d", "2026-02-23T12:00:00Z"),
            ("1 day 2 h", "2026-03-01T10:00:00Z"),
            ("2 min 30 s ago", "2026-03-02T11:57:30Z"),
            ("2026-03-01 19:15", "2026-03-01T19:15:00Z"),
            ("2026-03-01 19:15:30 UTC", "2026-03-01T19:15:30Z"),
            ("03-01 19:15", "2026-03-01T19:15:00Z"),
            ("12-31 19:15:30", "2025-12-31T19:15:30Z"),
            ("03:12:30 UTC", "2026-03-02T03:12:30Z"),
            ("11:59", "2026-03-02T11:59:00Z"),
            ("12:00:01", "2026-03-01T12:00:01Z"),
        ] {
            assert_eq!(parse(text, now), Some(Instant(time(meant))), "{text}");
        }
        for text in ["", "25:00", "noon", "12", "ago", "01 19:15", "19:15 CET"] {
            assert_eq!(parse(text, now), None, "{text}");
        }
    }
}
