//! Compares what two records of one sync say was decided.
//!
//! Messages are left out, because their wording changes between releases. So are errors and events, which can come from writes
//! after the decision.

use std::collections::BTreeSet;

use flyball_trace::record::DecisionRecord;
use serde::Serialize;
use serde_json::{Map, Value, json};

/// A value that is not the same in both records. It is null in a record that lacks it.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Difference {
    /// Where the value is, such as `to` or `conditions.ScalingLimited.reason`.
    pub path: String,
    /// The value that the controller recorded.
    pub recorded: Value,
    /// The value when the decision is computed again.
    pub computed: Value,
}

/// The names of the fields in which two records of one sync differ. The wording of messages, errors and events are not compared.
pub fn differences(recorded: &DecisionRecord, again: &DecisionRecord) -> Vec<&'static str> {
    different_fields(recorded, again)
        .into_iter()
        .map(|(name, ..)| name)
        .collect()
}

/// Each value that differs within the fields of [`differences`].
pub fn different_values(recorded: &DecisionRecord, again: &DecisionRecord) -> Vec<Difference> {
    let mut found = Vec::new();
    for (name, recorded, computed) in different_fields(recorded, again) {
        compare(name, &recorded, &computed, &mut found);
    }
    found
}

/// The name of each field that differs, with its recorded and its computed value.
fn different_fields(
    recorded: &DecisionRecord,
    again: &DecisionRecord,
) -> Vec<(&'static str, Value, Value)> {
    type Read = fn(&DecisionRecord) -> Value;

    // Nearly all fields are equal as they are, and converting them would make a replay much slower.
    let fields: [(_, _, Read); 7] = [
        ("from", recorded.from == again.from, |it| json!(it.from)),
        ("to", recorded.to == again.to, |it| json!(it.to)),
        (
            "recommendation",
            recorded.recommendation == again.recommendation,
            |it| json!(it.recommendation),
        ),
        ("hold", recorded.hold == again.hold, |it| json!(it.hold)),
        ("action", recorded.action == again.action, |it| {
            json!(it.action)
        }),
        (
            "conditions",
            recorded.conditions == again.conditions,
            conditions_without_messages,
        ),
        (
            "steps",
            recorded.steps == again.steps,
            steps_without_messages,
        ),
    ];

    fields
        .into_iter()
        .filter(|(_, is_equal, _)| !is_equal)
        .map(|(name, _, read)| (name, read(recorded), read(again)))
        .filter(|(_, recorded, computed)| recorded != computed)
        .collect()
}

fn conditions_without_messages(record: &DecisionRecord) -> Value {
    let by_type = record.conditions.iter().map(|one| {
        let state = json!({"status": one.status, "reason": one.reason, "since_ms": one.since_ms});
        (one.kind.clone(), state)
    });
    by_type.collect::<Map<_, _>>().into()
}

fn steps_without_messages(record: &DecisionRecord) -> Value {
    let steps = record.steps.iter().map(|step| {
        let mut step = json!(step);
        if let Some(fields) = step.as_object_mut() {
            fields.remove("text");
        }
        step
    });
    steps.collect()
}

/// Adds the innermost values below `path` that differ.
fn compare(path: &str, recorded: &Value, computed: &Value, found: &mut Vec<Difference>) {
    match (recorded, computed) {
        _ if recorded == computed => {}
        (Value::Object(one), Value::Object(other)) => {
            let names: BTreeSet<_> = one.keys().chain(other.keys()).collect();
            for name in names {
                compare(
                    &format!("{path}.{name}"),
                    &recorded[name],
                    &computed[name],
                    found,
                );
            }
        }
        (Value::Array(one), Value::Array(other)) => {
            for index in 0..one.len().max(other.len()) {
                compare(
                    &format!("{path}[{index}]"),
                    &recorded[index],
                    &computed[index],
                    found,
                );
            }
        }
        _ => found.push(Difference {
            path: path.to_owned(),
            recorded: recorded.clone(),
            computed: computed.clone(),
        }),
    }
}
