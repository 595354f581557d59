//! Validates the counts in the statuses of workloads: they must not be negative or exceed others.
//! Source: apps validation `Validate*Status` and core validation
//! `ValidateReplicationControllerStatus`.

use flyball_api::field::FieldError;
use serde_json::Value;

use crate::field;

/// A count, its upper limit, and the name of the limit in the message.
pub type AtMost = (&'static str, &'static str, &'static str);

/// The rules for the counts of a status, in upstream's order.
#[derive(Debug)]
pub struct Counts {
    /// Counts that must not be negative.
    pub natural: &'static [&'static str],
    /// Counts with an upper limit.
    pub limited: &'static [AtMost],
}

/// A count whose upper limit is `status.replicas`.
pub const fn of_replicas(count: &'static str) -> AtMost {
    (count, "replicas", "status.replicas")
}

impl Counts {
    /// The problems of a status.
    pub fn problems(&self, object: &Value) -> Vec<FieldError> {
        let negative = |name: &&str| {
            let value = count(object, name)?;
            let detail = "must be greater than or equal to 0";
            (value < 0).then(|| field::invalid(path(name), value, detail))
        };
        let above = |(name, most, shown): &AtMost| {
            let value = count(object, name).unwrap_or(0);
            let detail = format!("cannot be greater than {shown}");
            (value > count(object, most).unwrap_or(0))
                .then(|| field::invalid(path(name), value, detail))
        };
        let mut errors: Vec<_> = self.natural.iter().filter_map(negative).collect();
        errors.extend(self.limited.iter().filter_map(above));
        errors
    }
}

/// The problem of a `collisionCount` that decreases. Upstream: `IsDecremented`.
pub fn collisions(object: &Value, old: &Value) -> Option<FieldError> {
    const NAME: &str = "collisionCount";
    let before = count(old, NAME)?;
    let now = count(object, NAME);
    let value = now.unwrap_or(0);
    (now.is_none() || value < before)
        .then(|| field::invalid(path(NAME), value, "cannot be decremented"))
}

fn count(object: &Value, name: &str) -> Option<i64> {
    object.get("status")?.get(name)?.as_i64()
}

fn path(name: &str) -> String {
    format!("status.{name}")
}
