//! Go's number conversions on amd64, so that every processor gives the values of the released
//! controller.
//!
//! In Go, the result of a float conversion that is out of range depends on the processor: amd64
//! returns the smallest integer, while Rust's `as` returns the nearest number in range, and zero
//! for NaN.

/// `int32(x)`: truncates; anything out of range, infinite or NaN becomes `i32::MIN`.
#[expect(
    clippy::cast_possible_truncation,
    reason = "the range is checked, and Go truncates"
)]
pub(crate) fn f64_to_i32(x: f64) -> i32 {
    if x > -2_147_483_649.0 && x < 2_147_483_648.0 {
        x as i32
    } else {
        i32::MIN
    }
}

/// `int64(x)`: truncates; anything out of range, infinite or NaN becomes `i64::MIN`.
#[expect(
    clippy::cast_possible_truncation,
    reason = "the range is checked, and Go truncates"
)]
pub(crate) fn f64_to_i64(x: f64) -> i64 {
    if (-9_223_372_036_854_775_808.0..9_223_372_036_854_775_808.0).contains(&x) {
        x as i64
    } else {
        i64::MIN
    }
}

/// `int32(x)` of an integer: the low 32 bits.
#[expect(clippy::cast_possible_truncation, reason = "Go keeps the low 32 bits")]
pub(crate) const fn i64_to_i32(x: i64) -> i32 {
    x as i32
}

/// `float64(x)` of an integer: the nearest number, which is exact up to 2^53.
#[expect(
    clippy::cast_precision_loss,
    reason = "Go rounds to the nearest number, too"
)]
pub(crate) const fn i64_to_f64(x: i64) -> f64 {
    x as f64
}

/// `int32(math.Ceil(x))`.
pub(crate) fn ceil_to_i32(x: f64) -> i32 {
    f64_to_i32(x.ceil())
}

/// `int32(math.Ceil(x))`, but at most the largest `int32`. Upstream limits some results like this,
/// and only at the upper end.
pub fn ceil_to_i32_capped(x: f64) -> i32 {
    if x > f64::from(i32::MAX) {
        i32::MAX
    } else {
        ceil_to_i32(x)
    }
}

/// `int32(math.Ceil(x))`, limited as in [`ceil_to_i32_capped`] if `is_capped`.
pub(crate) fn ceil_to_i32_if(is_capped: bool, x: f64) -> i32 {
    if is_capped {
        ceil_to_i32_capped(x)
    } else {
        ceil_to_i32(x)
    }
}

/// `a / b` of Go integers: rounds towards zero and wraps if the result is too large; `None` where
/// Go panics.
pub(crate) const fn divide(a: i64, b: i64) -> Option<i64> {
    if b == 0 {
        None
    } else {
        Some(a.wrapping_div(b))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_does_not_fit_becomes_the_smallest_integer() {
        for x in [
            2_147_483_648.0,
            -2_147_483_649.0,
            f64::INFINITY,
            f64::NEG_INFINITY,
            f64::NAN,
        ] {
            assert_eq!(f64_to_i32(x), i32::MIN, "{x}");
        }
        for x in [9_223_372_036_854_775_808.0, f64::INFINITY, f64::NAN] {
            assert_eq!(f64_to_i64(x), i64::MIN, "{x}");
        }
    }

    #[test]
    fn what_fits_is_truncated() {
        assert_eq!(f64_to_i32(2_147_483_647.9), i32::MAX);
        assert_eq!(f64_to_i32(-2_147_483_648.9), i32::MIN);
        assert_eq!(f64_to_i32(-1.9), -1);
        assert_eq!(f64_to_i64(1e18), 1_000_000_000_000_000_000);
    }

    #[test]
    fn large_integers_become_the_nearest_float() {
        for (integer, nearest) in [
            (9_007_199_254_740_993, 9_007_199_254_740_992.0_f64),
            (i64::MAX, 9_223_372_036_854_775_808.0),
        ] {
            assert_eq!(i64_to_f64(integer).to_bits(), nearest.to_bits());
        }
    }

    #[test]
    fn only_the_capped_form_saturates() {
        assert_eq!(ceil_to_i32(3e9), i32::MIN);
        assert_eq!(ceil_to_i32_capped(3e9), i32::MAX);
        assert_eq!(ceil_to_i32_capped(-3e9), i32::MIN);
    }
}
