//! Durations in scenarios: `90`, `"1m30s"`, and for pods `"20s..3m"`. They are whole seconds, as
//! the simulated time is.

use std::borrow::Cow;
use std::fmt;

use flyball_api::InputError;
use flyball_api::duration::written::parse_duration;
use flyball_sim::Second;
use flyball_workloads::pod_life::spread::Spread;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Error, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The longest duration, in seconds: 35 days.
pub const SECONDS_MAX: Second = 35 * 86_400;

/// The regular expression for a duration in the schema.
const PATTERN: &str = "([0-9]+(\\.[0-9]+)?(h|m|s))+";

/// A duration in whole seconds, from 0 to [`SECONDS_MAX`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Seconds(pub Second);

impl Seconds {
    /// Parses a text such as `1m30s`, `5 minutes` or `7d`. The error describes the problem.
    pub fn read(text: &str) -> Result<Self, InputError> {
        let millis = parse_duration(text)
            .ok_or_else(|| format!("{text:?} is not a time such as 90s or 1m30s"))?;
        if millis % 1000 != 0 {
            return Err(format!("{text:?} is not a whole number of seconds").into());
        }
        Self::new(millis / 1000)
            .ok_or_else(|| format!("{text:?} is not between 0s and 35 days").into())
    }

    /// [`Self::read`] with the error as text.
    pub fn parse(text: &str) -> Result<Self, String> {
        Ok(Self::read(text)?)
    }

    fn new(seconds: i64) -> Option<Self> {
        let seconds = Second::try_from(seconds).ok()?;
        (0..=SECONDS_MAX)
            .contains(&seconds)
            .then_some(Self(seconds))
    }
}

/// The shortest form, such as `1m30s`.
impl fmt::Display for Seconds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = [
            (self.0 / 3600, 'h'),
            (self.0 / 60 % 60, 'm'),
            (self.0 % 60, 's'),
        ];
        for (count, unit) in parts.iter().filter(|(count, _)| *count > 0) {
            write!(f, "{count}{unit}")?;
        }
        if self.0 == 0 {
            f.write_str("0s")
        } else {
            Ok(())
        }
    }
}

impl Serialize for Seconds {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Seconds {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SecondsVisitor)
    }
}

struct SecondsVisitor;

impl Visitor<'_> for SecondsVisitor {
    type Value = Seconds;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a whole number of seconds, or a time such as 1m30s")
    }

    fn visit_i64<E: Error>(self, seconds: i64) -> Result<Seconds, E> {
        Seconds::new(seconds).ok_or_else(|| {
            E::custom(format!(
                "{seconds} is not between 0 and {SECONDS_MAX} seconds"
            ))
        })
    }

    fn visit_u64<E: Error>(self, seconds: u64) -> Result<Seconds, E> {
        self.visit_i64(i64::try_from(seconds).unwrap_or(i64::MAX))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Seconds, E> {
        Seconds::read(text).map_err(E::custom)
    }
}

impl JsonSchema for Seconds {
    fn schema_name() -> Cow<'static, str> {
        "Seconds".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"anyOf": [
            {"type": "integer", "minimum": 0, "maximum": SECONDS_MAX},
            {"type": "string", "pattern": format!("^{PATTERN}$")},
        ]})
    }
}

/// The time that something takes for a pod: a duration, evenly spaced quantiles separated by `..`,
/// or `never`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait(Vec<Seconds>);

impl Wait {
    /// The same time for every pod.
    pub fn fixed(seconds: Second) -> Self {
        Self(vec![Seconds(seconds)])
    }

    /// Parses `45s`, `20s..3m` or `never`. The error describes the problem.
    pub fn read(text: &str) -> Result<Self, InputError> {
        if text == "never" {
            return Ok(Self(Vec::new()));
        }
        let quantiles: Vec<_> = text
            .split("..")
            .map(Seconds::read)
            .collect::<Result<_, _>>()?;
        if quantiles.is_sorted() {
            Ok(Self(quantiles))
        } else {
            Err(format!("{text:?} must be in ascending order").into())
        }
    }

    /// [`Self::read`] with the error as text.
    pub fn parse(text: &str) -> Result<Self, String> {
        Ok(Self::read(text)?)
    }

    /// The form in the embedded API server's annotations, in seconds: `20..180`.
    pub fn annotation(&self) -> String {
        let quantiles: Vec<String> = self
            .0
            .iter()
            .map(|quantile| quantile.0.to_string())
            .collect();
        if quantiles.is_empty() {
            "never".to_owned()
        } else {
            quantiles.join("..")
        }
    }

    /// This time as `flyball_workloads` needs it; `None` for `never`.
    pub(crate) fn spread(&self) -> Option<Spread> {
        Spread::new(
            self.0
                .iter()
                .map(|quantile| i64::from(quantile.0) * 1000)
                .collect(),
        )
    }

    /// The median; `None` for `never`.
    pub fn median(&self) -> Option<Second> {
        let low = self.0.get(self.0.len().checked_sub(1)? / 2)?;
        let high = self.0.get(self.0.len() / 2)?;
        Some(Second::midpoint(low.0, high.0))
    }
}

impl fmt::Display for Wait {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quantiles: Vec<String> = self.0.iter().map(ToString::to_string).collect();
        f.write_str(if quantiles.is_empty() { "never" } else { "" })?;
        f.write_str(&quantiles.join(".."))
    }
}

impl Serialize for Wait {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Wait {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(WaitVisitor)
    }
}

struct WaitVisitor;

impl Visitor<'_> for WaitVisitor {
    type Value = Wait;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a time such as 45s, a range such as 20s..3m, or never")
    }

    fn visit_i64<E: Error>(self, seconds: i64) -> Result<Wait, E> {
        SecondsVisitor
            .visit_i64(seconds)
            .map(|seconds| Wait(vec![seconds]))
    }

    fn visit_u64<E: Error>(self, seconds: u64) -> Result<Wait, E> {
        SecondsVisitor
            .visit_u64(seconds)
            .map(|seconds| Wait(vec![seconds]))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Wait, E> {
        Wait::read(text).map_err(E::custom)
    }
}

impl JsonSchema for Wait {
    fn schema_name() -> Cow<'static, str> {
        "Wait".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"anyOf": [
            {"type": "integer", "minimum": 0, "maximum": SECONDS_MAX},
            {"type": "string", "pattern": format!("^(never|{PATTERN}(\\.\\.{PATTERN})*)$")},
        ]})
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, from_value, json};

    use super::*;

    #[test]
    fn times_are_parsed_and_printed() {
        for (written, seconds, printed) in [
            (json!(90), 90, "1m30s"),
            (json!("90s"), 90, "1m30s"),
            (json!("1h0.5m"), 3630, "1h30s"),
            (json!("0"), 0, "0s"),
        ] {
            let read: Seconds = from_value(written).unwrap();
            assert_eq!((read.0, read.to_string().as_str()), (seconds, printed));
        }
    }

    #[test]
    fn a_wait_is_a_time_or_quantiles_or_never() {
        for (written, annotation, median) in [
            (json!(45), "45", Some(45)),
            (json!("20s..1m"), "20..60", Some(40)),
            (json!("20s..35s..3m"), "20..35..180", Some(35)),
            (json!("never"), "never", None),
        ] {
            let read: Wait = from_value(written).unwrap();
            assert_eq!(
                (read.annotation().as_str(), read.median()),
                (annotation, median)
            );
            assert_eq!(Wait::parse(&read.to_string()), Ok(read));
        }
    }

    #[test]
    fn a_time_can_be_in_days() {
        assert_eq!(Seconds::parse("7d"), Seconds::parse("168h"));
    }

    #[test]
    fn an_invalid_time_is_an_error_with_the_cause() {
        let error = |written: Value| from_value::<Wait>(written).unwrap_err().to_string();
        for (written, expected) in [
            (json!("soon"), "\"soon\" is not a time such as 90s or 1m30s"),
            (json!("500ms"), "\"500ms\" is not a whole number of seconds"),
            (json!(-1), "-1 is not between 0 and 3024000 seconds"),
            (json!("9000h"), "\"9000h\" is not between 0s and 35 days"),
            (json!("3m..20s"), "\"3m..20s\" must be in ascending order"),
            (
                json!([]),
                "invalid type: sequence, expected a time such as 45s, a range such as 20s..3m, or never",
            ),
        ] {
            assert_eq!(error(written), expected);
        }
    }
}
