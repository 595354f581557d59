//! A value that changes over time. A curve is a quantity (constant) or one of these forms. Times
//! are numbers of seconds, or strings such as `1m30s`.
//!
//! | form | meaning |
//! |---|---|
//! | `{"points": [[0, 1], [60, 3]], "shape": "linear", "repeatSeconds": 3600}` | points joined by lines (`linear`, the default) or steps (`step`), optionally repeated |
//! | `{"steps": [[0, 1], [60, 3]]}` | short for `points` with `"shape": "step"` |
//! | `{"ramp": {"from": "2400m", "to": "7200m", "start": 60, "end": 360}}` | rises or falls evenly from one value to another |
//! | `{"spike": {"base": "2400m", "peak": "9600m", "start": 60, "end": 240}}` | `peak` from `start` until just before `end`, otherwise `base` |
//! | `{"sine": {"low": 1, "high": 5, "period": "1h", "peak": "15m"}}` | a sine wave with its maximum at `peak`, repeated every `period` |
//! | `{"daily": {"00:00": 1, "09:00": 5, "18:00": 3}}` | points joined by lines, the same every day; 00:00 is second 0 |
//! | `{"noise": {"amplitude": "200m", "every": 15}}` | a random value between minus and plus `amplitude`, which changes every `every` |
//! | `{"sum": [6, {"noise": {"amplitude": 1, "every": 15}}]}` | the sum of curves |
//!
//! Values are computed with integers and rounded down to thousandths, so that results are the same
//! on every machine. Values below zero count as 0; in a sum, this applies to the total only.

mod line;
mod noise;
mod reading;
mod sine;

use flyball_api::InputError;
use serde_json::Value;

use self::line::Line;
use self::noise::Noise;
pub use self::reading::amount;
pub(crate) use self::reading::read_amount;
pub(super) use self::reading::{read_exact_amount, time as read_millis};
use self::sine::Sine;

/// 10^-9 of a unit: nanocores for cpu, nanobytes for memory.
pub type Nano = i128;

/// One unit.
pub const UNIT: Nano = 1_000_000_000;
/// A thousandth of a unit; values of curves are multiples of it.
pub const MILLI: Nano = UNIT / 1000;

/// A value over time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Curve(Form);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Form {
    Line(Line),
    Sine(Sine),
    Noise(Noise),
    Sum(Vec<Form>),
}

impl Curve {
    /// Reads a curve in one of the forms above. The error describes the problem, but not which
    /// curve it is.
    pub fn read(value: &Value) -> Result<Self, InputError> {
        reading::form(value, read_amount).map(Self)
    }

    /// The curve times [`MILLI`], which so keeps the billionths of its amounts; `None` if they are all whole thousandths.
    pub(super) fn read_magnified(value: &Value) -> Result<Option<Self>, InputError> {
        let exact = reading::form(value, |it| Ok(read_exact_amount(it)? * MILLI))?;
        let rounded = reading::form(value, |it| Ok(read_amount(it)? * MILLI))?;

        Ok((exact != rounded).then_some(Self(exact)))
    }

    /// The value at `at_ms`: a multiple of [`MILLI`], and at least 0. `seed` determines the noise;
    /// two noises with the same period and seed rise and fall together.
    pub fn at(&self, at_ms: i64, seed: u64) -> Nano {
        self.0.at(at_ms, seed).max(0)
    }
}

impl Form {
    fn at(&self, at_ms: i64, seed: u64) -> Nano {
        match self {
            Self::Line(line) => line.at(at_ms),
            Self::Sine(sine) => sine.at(at_ms),
            Self::Noise(noise) => noise.at(at_ms, seed),
            Self::Sum(parts) => parts.iter().map(|part| part.at(at_ms, seed)).sum(),
        }
    }
}

/// Cut to whole thousandths.
pub(super) fn cut(value: Nano) -> Nano {
    value - value.rem_euclid(MILLI)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn milli(curve: &Value, seconds: &[i64]) -> Vec<Nano> {
        let curve = Curve::read(curve).unwrap();
        let at = |second: &i64| curve.at(second * 1000, 7) / MILLI;
        seconds.iter().map(at).collect()
    }

    #[test]
    fn each_form_of_a_curve_has_the_described_values() {
        let triple = json!({"points": [[0, 1], [60, 1], [60, 3], [120, 3], [120, 1]]});
        let saw = json!({"points": [[0, 0], [10, 10]], "repeatSeconds": 10});
        let spike = json!({"base": "2400m", "peak": "9600m", "start": "1m", "end": 240});
        let sine = json!({"low": 1, "high": 5, "period": "1h", "peak": 900});
        let daily = json!({"18:00": 3, "09:00": 5, "00:00": 1});
        let evening = json!({"12:00": 1, "20:00": 3});
        let hour = 3600;
        let rows = [
            (json!("6"), vec![0, 1_000_000], vec![6000, 6000]),
            (json!(0.5), vec![0], vec![500]),
            (
                json!({"points": [[60, "2400m"], [360, "7200m"]]}),
                vec![-5, 0, 60, 105, 120, 360, 600],
                vec![2400, 2400, 2400, 3120, 3360, 7200, 7200],
            ),
            (
                triple,
                vec![59, 60, 119, 120, 500],
                vec![1000, 3000, 3000, 1000, 1000],
            ),
            (
                saw,
                vec![0, 5, 9, 10, 25, -1],
                vec![0, 5000, 9000, 0, 5000, 9000],
            ),
            (
                json!({"points": [[0, 1], [60, 2]], "shape": "step"}),
                vec![0, 59, 60],
                vec![1000, 1000, 2000],
            ),
            (
                json!({"steps": [[0, 1], [60, 3]]}),
                vec![-1, 59, 60, 600],
                vec![1000, 1000, 3000, 3000],
            ),
            (
                json!({"ramp": {"from": 3, "to": 1, "start": 60, "end": 120}}),
                vec![0, 60, 90, 91, 120, 600],
                vec![3000, 3000, 2000, 1966, 1000, 1000],
            ),
            (
                json!({ "spike": spike }),
                vec![-60, 59, 60, 239, 240, 600],
                vec![2400, 2400, 9600, 9600, 2400, 2400],
            ),
            (
                json!({ "sine": sine }),
                vec![0, 900, 1800, 2700, 3600, 450, -900],
                vec![3000, 5000, 3000, 1000, 3000, 4414, 1000],
            ),
            (
                json!({ "daily": daily }),
                vec![0, 9 * hour, 18 * hour, 21 * hour, 24 * hour, 33 * hour],
                vec![1000, 5000, 3000, 2000, 1000, 5000],
            ),
            (
                json!({ "daily": evening }),
                vec![0, 4 * hour, 12 * hour, 28 * hour],
                vec![2500, 2000, 1000, 2000],
            ),
            (
                json!({"sum": [1, "500m", {"steps": [[0, 1], [60, 3]]}]}),
                vec![0, 60],
                vec![2500, 4500],
            ),
            (json!({"sum": []}), vec![0], vec![0]),
        ];
        for (curve, seconds, expected) in rows {
            assert_eq!(milli(&curve, &seconds), expected, "{curve}");
        }
    }

    #[test]
    fn noise_depends_on_its_period_and_seed_and_never_makes_a_value_negative() {
        let noise = json!({"noise": {"amplitude": "200m", "every": 15}});
        let around = |base: i64| Curve::read(&json!({"sum": [base, noise]})).unwrap();
        let seconds: Vec<i64> = (0..15_000).collect();
        let values = milli(&json!({"sum": [1, noise]}), &seconds);
        assert!(values.chunks(15).all(|period| period == [period[0]; 15]));
        let least = values.iter().min();
        let most = values.iter().max();
        assert_eq!((least, most), (Some(&800), Some(&1200)));
        let mean = values.iter().sum::<Nano>() / values.len() as Nano;
        assert!((990..=1010).contains(&mean), "{mean}");
        let other: Vec<Nano> = (seconds.iter())
            .map(|second| around(1).at(second * 1000, 8) / MILLI)
            .collect();
        assert_ne!(values, other);
        let alone = milli(&noise, &seconds);
        assert_eq!(alone.iter().min(), Some(&0));
        assert!(
            alone
                .iter()
                .zip(&values)
                .all(|(cut, whole)| *cut == (whole - 1000).max(0))
        );
        assert_eq!(around(0).at(0, 7), Curve::read(&noise).unwrap().at(0, 7));
    }
}
