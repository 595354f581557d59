//! Lets `--set` and `--sweep` take `10m` or `5%` for a field that stores a plain number.

use flyball_manifest::Problem;
use flyball_scenario::scenario::unit::Seconds;
use serde_json::{Number, Value};

/// What the number in a field means.
#[derive(Clone, Copy)]
enum Unit {
    Seconds,
    Fraction,
    Percent,
}

impl Unit {
    fn of_field(path: &str) -> Option<Self> {
        // The metadata of a KEDA trigger has texts, which only its scaler understands.
        if path.contains("].metadata.") {
            return None;
        }

        match path.rsplit('.').next()? {
            "tolerance" => Some(Self::Fraction),
            "averageUtilization" | "targetCPUUtilizationPercentage" => Some(Self::Percent),
            "cooldownPeriod" | "initialCooldownPeriod" | "pollingInterval" => Some(Self::Seconds),
            name => name.ends_with("Seconds").then_some(Self::Seconds),
        }
    }

    fn number(self, text: &str) -> Option<Number> {
        match self {
            Self::Seconds => Some(Seconds::read(text).ok()?.0.into()),
            Self::Percent => text.strip_suffix('%')?.parse().ok(),
            Self::Fraction => {
                // A division would turn 0.7% into 0.006999999999999999.
                let fraction = format!("{}e-2", text.strip_suffix('%')?);
                Number::from_f64(fraction.parse().ok()?)
            }
        }
    }

    const fn advice(self) -> &'static str {
        match self {
            Self::Seconds => "write whole seconds or a duration, such as 600 or 10m",
            Self::Fraction => "write a fraction or a percentage, such as 0.05 or 5%",
            Self::Percent => "write a whole percentage, such as 60 or 60%",
        }
    }
}

/// The number that the field at `path` stores, if `value` is a text with the field's unit.
pub(super) fn number(path: &str, value: &Value) -> Option<Value> {
    let unit = Unit::of_field(path)?;
    unit.number(value.as_str()?).map(Value::Number)
}

/// The problem of a flag's value without the types of Go or Rust, which decoders name.
pub(super) fn in_plain_words(mut problem: Problem) -> Problem {
    let is_of_decoder = ["cannot unmarshal", "expected a number"]
        .iter()
        .any(|words| problem.message.contains(words));

    if is_of_decoder {
        "the value has the wrong type".clone_into(&mut problem.message);
        if let Some(unit) = Unit::of_field(&problem.field) {
            unit.advice().clone_into(&mut problem.advice);
        }
    }
    problem
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_text_becomes_a_number_only_with_the_unit_of_its_field() {
        for (path, text, expected) in [
            ("spec.syncPeriodSeconds", "1m30s", Some(json!(90))),
            ("spec.syncPeriodSeconds", "500ms", None),
            ("spec.syncPeriodSeconds", "5%", None),
            ("spec.cooldownPeriod", "10m", Some(json!(600))),
            ("controller.tolerance", "0.7%", Some(json!(0.007))),
            ("controller.tolerance", "NaN%", None),
            ("spec.behavior.scaleUp.tolerance", "50m", None),
            ("target.averageUtilization", "60%", Some(json!(60))),
            ("target.averageValue", "10m", None),
            ("spec.triggers[0].metadata.windowSeconds", "1m", None),
        ] {
            assert_eq!(number(path, &json!(text)), expected, "{path}={text}");
        }
    }
}
