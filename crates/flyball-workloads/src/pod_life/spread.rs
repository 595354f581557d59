//! A time that is different for each pod: `20..60` is evenly distributed between 20 and 60 seconds,
//! `20..35..180` has the median 35. In general, the values are evenly spaced quantiles, joined by
//! lines.

use flyball_api::InputError;
use flyball_api::simulation::values::parse_quantiles;

/// A duration that is the same for all pods, or random within a range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spread {
    /// At least one, in order.
    quantiles_ms: Vec<i64>,
}

impl Spread {
    /// The same time for every pod.
    pub(super) fn fixed(wait_ms: i64) -> Self {
        Self {
            quantiles_ms: vec![wait_ms],
        }
    }

    /// A duration with these quantiles; `None` if there are none, or if they are not in order.
    pub fn new(quantiles_ms: Vec<i64>) -> Option<Self> {
        (!quantiles_ms.is_empty() && quantiles_ms.is_sorted()).then_some(Self { quantiles_ms })
    }

    /// Reads numbers of seconds, separated by `..`. The error describes the problem.
    pub fn read(text: &str) -> Result<Self, InputError> {
        let quantiles_ms = parse_quantiles(text)?;
        Ok(Self { quantiles_ms })
    }

    /// True when pods differ.
    pub(crate) fn varies(&self) -> bool {
        self.quantiles_ms.len() > 1
    }

    /// The duration for a random number, in whole seconds. A duration that is the same for all pods
    /// is not rounded.
    pub fn wait_ms(&self, drawn: u32) -> i64 {
        let segments = self.quantiles_ms.len() as u64 - 1;
        let position = u64::from(drawn) * segments;
        let index = (position >> 32) as usize;
        let low = self.quantiles_ms[index];
        let Some(high) = self.quantiles_ms.get(index + 1) else {
            return low;
        };
        let part = i128::from(position & u64::from(u32::MAX));
        let wait_ms = low + ((i128::from(high - low) * part) >> 32) as i64;
        wait_ms - wait_ms % 1000
    }
}

/// How long a running pod takes to become ready.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Readiness {
    /// So long.
    After(Spread),
    /// It runs but never gets any load.
    Never,
}

impl Readiness {
    /// Reads `never`, or the format of [`Spread`].
    pub fn read(text: &str) -> Result<Self, InputError> {
        if text == "never" {
            return Ok(Self::Never);
        }
        Spread::read(text).map(Self::After)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_random_number_selects_a_time_between_the_quantiles() {
        const HALF: u32 = 1 << 31;
        let rows = [
            ("1.5", [1500, 1500, 1500, 1500]),
            ("20..60", [20_000, 30_000, 40_000, 59_000]),
            ("20..35..180", [20_000, 27_000, 35_000, 179_000]),
            ("0..0..0..10..60", [0, 0, 0, 59_000]),
            ("5..5", [5000, 5000, 5000, 5000]),
        ];
        for (text, expected) in rows {
            let spread = Spread::read(text).unwrap();
            let picked = [0, HALF / 2, HALF, u32::MAX].map(|drawn| spread.wait_ms(drawn));
            assert_eq!(picked, expected, "{text}");
        }
    }

    #[test]
    fn the_error_for_invalid_times_describes_the_problem() {
        let rows = [
            ("soon", "\"soon\" is not a number of seconds"),
            ("20..", "\"\" is not a number of seconds"),
            ("-1..5", "\"-1\" is not a number of seconds"),
            (
                "60..20",
                "\"60..20\" must go from the lowest to the highest",
            ),
        ];
        for (text, expected) in rows {
            assert_eq!(Readiness::read(text).unwrap_err().to_string(), expected);
        }
        assert_eq!(Readiness::read("never").unwrap(), Readiness::Never);
    }
}
