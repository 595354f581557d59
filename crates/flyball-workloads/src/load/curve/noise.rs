//! Noise: reproducible random values.

use super::super::super::draw::{Purpose, draw};
use super::{MILLI, Nano};

/// A random value between minus and plus `amplitude`, which changes every `every_ms`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Noise {
    pub amplitude: Nano,
    /// Positive.
    pub every_ms: i64,
}

impl Noise {
    /// A whole number of thousandths, equally often negative and positive.
    pub(super) fn at(&self, at_ms: i64, seed: u64) -> Nano {
        let period = at_ms.div_euclid(self.every_ms);
        // Periods before time 0 have negative numbers, which can be read as unsigned ones here.
        let drawn = Nano::from(draw(seed, period.cast_unsigned(), Purpose::Noise));
        let most = self.amplitude / MILLI;
        ((((2 * most + 1) * drawn) >> 32) - most) * MILLI
    }
}
