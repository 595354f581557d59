//! Times in a timeline: seconds from its second 0, and their text in the API.

use jiff::Timestamp;

/// Second 0 of every timeline, in Unix seconds: 2000-01-01T00:00:02Z, two seconds after the real
/// controller was started.
pub(crate) const ZERO_UNIX_S: i64 = 946_684_802;

/// Seconds from second 0 to the zero time of Go, which a missing time means.
const YEAR_ONE_S: i64 = -62_135_596_800 - ZERO_UNIX_S;

/// The text of a time in the API.
pub(crate) fn text(offset_s: i64) -> String {
    Timestamp::from_second(ZERO_UNIX_S + offset_s).map_or_else(
        |_| "0001-01-01T00:00:00Z".to_owned(),
        |instant| instant.to_string(),
    )
}

/// The seconds from second 0 to a time of the API; if it is missing or invalid, to Go's zero time.
pub(crate) fn offset_s(wire: Option<&str>) -> i64 {
    wire.and_then(|text| text.parse::<Timestamp>().ok())
        .map_or(YEAR_ONE_S, |instant| instant.as_second() - ZERO_UNIX_S)
}
