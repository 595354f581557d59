//! A sine wave. It is computed with an integer polynomial, because floating-point sines differ in
//! the last bit between machines.

use super::{Nano, cut};

/// One in the polynomial's numbers.
const ONE: i64 = 1_000_000_000;
/// The coefficients of the series of sin(x * pi / 2) for x, x^3, x^5 and so on, in 10^-9. The last
/// one is adjusted so that the sum, the value at 1, is 1; the error is always below 10^-7.
const SERIES: [i64; 6] = [
    1_570_796_327,
    -645_964_098,
    79_692_626,
    -4_681_754,
    160_441,
    -3_542,
];

/// A wave between `low` and `high` with its maximum at `peak_ms`, repeated every `period_ms`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Sine {
    pub low: Nano,
    pub high: Nano,
    /// Positive.
    pub period_ms: i64,
    pub peak_ms: i64,
}

impl Sine {
    pub(super) fn at(&self, at_ms: i64) -> Nano {
        let since_peak = (at_ms - self.peak_ms).rem_euclid(self.period_ms);
        let height = Nano::from(ONE + cosine(since_peak, self.period_ms));
        cut(self.low + (self.high - self.low) * height / (2 * Nano::from(ONE)))
    }
}

/// The cosine of `part / whole` of a full period, in 10^-9.
fn cosine(part: i64, whole: i64) -> i64 {
    // The second half of a period mirrors the first. `quarters` is the distance from the zero
    // crossing in quarter periods: 1 at the maximum, -1 at the minimum.
    let from_top = part.min(whole - part);
    let quarters = Nano::from(whole - 4 * from_top) * Nano::from(ONE) / Nano::from(whole);
    let quarters = quarters as i64;
    let square = quarters * quarters / ONE;
    let sum = SERIES
        .iter()
        .rev()
        .fold(0, |sum, factor| sum * square / ONE + factor);
    sum * quarters / ONE
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_polynomial_is_a_cosine_to_seven_digits() {
        for part in 0..=3600 {
            let expected = (f64::from(part) / 3600.0 * std::f64::consts::TAU).cos();
            let error = cosine(part.into(), 3600) as f64 / ONE as f64 - expected;
            assert!(error.abs() < 1e-7, "{part}: {error}");
        }
    }
}
