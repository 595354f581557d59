//! Multiplies a curve by a factor: three times the traffic is the same curve with larger numbers.

use flyball_workloads::load::curve::{MILLI, Nano, amount};
use serde_json::Value;

/// Fields of curves that are amounts. All others are times and shapes.
const AMOUNTS: [&str; 7] = ["from", "to", "base", "peak", "low", "high", "amplitude"];

/// The curve with every amount multiplied. Invalid values are left as they are; reading the
/// scenario reports them.
pub fn scaled(curve: &Value, factor: f64) -> Value {
    match curve {
        Value::Array(parts) => parts.iter().map(|part| scaled(part, factor)).collect(),
        Value::Object(fields) => {
            let is_wave = fields.contains_key("sine");
            let fields = fields.iter().map(|(name, value)| {
                let value = match (name.as_str(), value) {
                    ("points" | "steps", Value::Array(points)) => {
                        points.iter().map(|point| second(point, factor)).collect()
                    }
                    ("daily", Value::Object(times)) => {
                        let times = times.iter();
                        let times =
                            times.map(|(at, value)| (at.clone(), times_factor(value, factor)));
                        Value::Object(times.collect())
                    }
                    ("ramp" | "spike" | "sine" | "noise", Value::Object(fields)) => {
                        let fields = fields.iter().map(|(name, value)| {
                            // The `peak` of a sine wave is a time.
                            let is_amount =
                                AMOUNTS.contains(&name.as_str()) && !(is_wave && name == "peak");
                            let value = if is_amount {
                                times_factor(value, factor)
                            } else {
                                value.clone()
                            };
                            (name.clone(), value)
                        });
                        Value::Object(fields.collect())
                    }
                    ("sum", parts) => scaled(parts, factor),
                    _ => value.clone(),
                };
                (name.clone(), value)
            });

            Value::Object(fields.collect())
        }
        quantity => times_factor(quantity, factor),
    }
}

/// A point such as `[60, "2"]` with its second part multiplied.
fn second(point: &Value, factor: f64) -> Value {
    match point.as_array().map(Vec::as_slice) {
        Some([at, value]) => Value::Array(vec![at.clone(), times_factor(value, factor)]),
        _ => point.clone(),
    }
}

fn times_factor(quantity: &Value, factor: f64) -> Value {
    amount(quantity).map_or_else(
        |_| quantity.clone(),
        |nano| written(thousandths(nano) * factor).into(),
    )
}

/// An amount in thousandths, rounded down.
#[expect(
    clippy::cast_precision_loss,
    reason = "amounts of loads have fewer than 16 digits"
)]
pub(super) const fn thousandths(nano: Nano) -> f64 {
    (nano / MILLI) as f64
}

/// Thousandths as a quantity: `1500m`, `2`.
#[expect(clippy::cast_possible_truncation, reason = "the number is rounded")]
pub fn written(milli: f64) -> String {
    let milli = milli.round() as i128;
    if milli % 1000 == 0 {
        (milli / 1000).to_string()
    } else {
        format!("{milli}m")
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn amounts_are_multiplied_and_times_are_not() {
        for (curve, expected) in [
            (json!("900m"), json!("2700m")),
            (
                json!({"points": [[0, 1], [60, "1500m"]], "shape": "step"}),
                json!({"points": [[0, "3"], [60, "4500m"]], "shape": "step"}),
            ),
            (
                json!({"ramp": {"from": 1, "to": "2", "start": "1m", "end": 60}}),
                json!({"ramp": {"from": "3", "to": "6", "start": "1m", "end": 60}}),
            ),
            (
                json!({"spike": {"base": 1, "peak": 2, "start": 1, "end": 2}}),
                json!({"spike": {"base": "3", "peak": "6", "start": 1, "end": 2}}),
            ),
            (
                json!({"sine": {"low": 1, "high": 2, "period": 9, "peak": 4}}),
                json!({"sine": {"low": "3", "high": "6", "period": 9, "peak": 4}}),
            ),
            (
                json!({"sum": [1, {"noise": {"amplitude": 1, "every": 15}}]}),
                json!({"sum": ["3", {"noise": {"amplitude": "3", "every": 15}}]}),
            ),
            (
                json!({"daily": {"09:00": 2}}),
                json!({"daily": {"09:00": "6"}}),
            ),
        ] {
            assert_eq!(scaled(&curve, 3.0), expected);
        }
    }
}
