//! Conversions between the number types of a run. They do what `as` does, and each has the reason
//! why no information is lost.

use flyball_workloads::load::curve::Nano;

use crate::Second;

/// The nearest floating-point number. Integers up to 2^53 are exact.
#[expect(
    clippy::cast_precision_loss,
    reason = "loads are limited to 2^53, see `table`, and results are rounded when they are printed"
)]
pub const fn float(x: i64) -> f64 {
    x as f64
}

/// An amount in billionths as a number of units.
#[expect(
    clippy::cast_precision_loss,
    reason = "results are rounded when they are printed"
)]
pub const fn units(nano: Nano) -> f64 {
    nano as f64 / 1e9
}

/// The integer part. Numbers that are too large become the largest integer.
#[expect(
    clippy::cast_possible_truncation,
    reason = "the fraction is not wanted"
)]
pub const fn integer(x: f64) -> i64 {
    x as i64
}

/// Like [`integer`], with the range of `i32`.
#[expect(
    clippy::cast_possible_truncation,
    reason = "the fraction is not wanted"
)]
pub const fn integer32(x: f64) -> i32 {
    x as i32
}

/// Seconds of a run.
#[expect(
    clippy::cast_possible_truncation,
    reason = "durations in scenarios are limited to 35 days"
)]
pub const fn second(x: i64) -> Second {
    x as Second
}

/// The number of pods or seconds in a list.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_possible_wrap,
    reason = "there are at most 150,000 pods and 35 days"
)]
pub const fn count(length: usize) -> i32 {
    length as i32
}

/// A length as a signed number.
#[expect(clippy::cast_possible_wrap, reason = "no list in memory is that long")]
pub const fn signed(length: usize) -> i64 {
    length as i64
}

/// An index or a length; 0 if the number is negative.
pub fn index(x: impl TryInto<usize>) -> usize {
    x.try_into().unwrap_or(0)
}
