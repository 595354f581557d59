//! How a load in short form gets from today's amount to another one: in a rise or in a spike, and in what time.

use flyball_sim::Second;
use flyball_workloads::load::curve::amount;
use serde_json::{Value, json};

use super::{WATCHED, factor, is_amount};
use crate::scenario::unit::{SECONDS_MAX, Seconds};

/// The second at which the load begins to change.
pub(super) const START: Second = 60;

/// The seconds that a rise or a spike takes, unless the user gives a time.
const USUAL_SECONDS: Second = 300;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Shape {
    /// The length of the rise or of the spike.
    seconds: Second,
    /// Whether the load jumps to the other amount and back.
    is_spike: bool,
    /// Whether the user has given its length.
    pub(super) has_time: bool,
}

impl Shape {
    pub(super) const USUAL: Self = Self {
        seconds: USUAL_SECONDS,
        is_spike: false,
        has_time: false,
    };

    /// Splits a text such as `1..3..1@2m` into its two amounts, here `1..3`, and its shape. Any other text, such as the name of a
    /// file, stays as it is.
    ///
    /// # Errors
    /// The time is invalid or has no change to apply to, or a spike ends with another amount than it began with.
    pub(super) fn split(load: &str) -> Result<(&str, Self), String> {
        let (amounts, time) = match load.split_once('@') {
            Some((amounts, time)) => (amounts, Some(time)),
            None => (load, None),
        };

        let parts: Vec<_> = amounts.split("..").collect();
        if !parts.iter().all(|it| is_amount(it) || factor(it).is_some()) {
            return Ok((load, Self::USUAL));
        }

        let (amounts, is_spike) = match parts[..] {
            [only] if time.is_some() && is_amount(only) => {
                return Err(format!("a time needs a change, as in {only}..x3@10s"));
            }
            [first, second] if is_today(first) && factor(second).is_some() => (second, false),
            [peak, last] if factor(peak).is_some() && is_today(last) => (peak, true),
            [first, peak, last] if is_today(first) && is_today(last) => (peak, true),
            [first, peak, last] if is_today(last) || is_same(first, last) => {
                (&amounts[..first.len() + "..".len() + peak.len()], true)
            }
            [first, peak, _, ..] => {
                return Err(format!(
                    "a spike ends where it began, as in {first}..{peak}..{first}; other shapes need a file"
                ));
            }
            _ => (amounts, false),
        };

        let seconds = time.map_or(Ok(USUAL_SECONDS), seconds)?;
        Ok((
            amounts,
            Self {
                seconds,
                is_spike,
                has_time: time.is_some(),
            },
        ))
    }

    /// The seconds to simulate: as long after the change as usual.
    pub(super) fn watched(self) -> Second {
        let longer = (self.seconds - USUAL_SECONDS).max(0);
        (WATCHED + longer).min(SECONDS_MAX)
    }

    /// The curve of a scenario.
    pub(super) fn curve(self, from: &Value, to: &Value) -> Value {
        let [start, end] = [START, START + self.seconds].map(|at| Seconds(at).to_string());

        if self.is_spike {
            json!({"spike": {"base": from, "peak": to, "start": start, "end": end}})
        } else {
            json!({"ramp": {"from": from, "to": to, "start": start, "end": end}})
        }
    }
}

fn seconds(time: &str) -> Result<Second, String> {
    match Seconds::parse(time)?.0 {
        0 => Err("the time must be at least 1s".to_owned()),
        seconds => Ok(seconds.min(SECONDS_MAX - START)),
    }
}

fn is_today(text: &str) -> bool {
    factor(text) == Some(1.0)
}

fn is_same(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|text| amount(&text.into()).ok());
    one.is_some() && one == other
}
