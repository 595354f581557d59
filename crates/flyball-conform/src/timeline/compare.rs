//! Finds the first sync in which two timelines differ, and prints it.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::report::difference;

/// The first difference between the upstream controller's records and ours, if there is one.
pub(crate) fn first_difference(expected: &[Value], actual: &[Value]) -> Option<String> {
    let expected: Vec<Value> = expected.iter().map(comparable).collect();
    let length = expected.len().max(actual.len());
    let index = (0..length).find(|index| expected.get(*index) != actual.get(*index))?;
    let when = expected
        .get(index)
        .or_else(|| actual.get(index))
        .and_then(|record| record.get("t"))
        .map_or_else(String::new, |ms| format!(", {ms} ms after the start"));
    let title = format!(
        "sync {index} of {}{when} (- the upstream controller, + this one)\n",
        expected.len()
    );
    Some(title + &difference(&lines(expected.get(index)), &lines(actual.get(index))))
}

/// The records without what depends on how often the usage is written to the status, and without the times of the syncs: upstream's
/// periods count from the end of a sync, and rounds don't. Each sync must still be in the same step.
pub(crate) fn decisions_only(mut records: Vec<Value>) -> Vec<Value> {
    let mut last_events = BTreeMap::new();
    for record in records.iter_mut().filter_map(Value::as_object_mut) {
        // `=` stands for the last events of the same autoscaler.
        let last: &mut Value = last_events
            .entry(record.get("h").and_then(Value::as_u64))
            .or_default();
        match record.get_mut("e") {
            Some(events) if events == "=" => events.clone_from(last),
            Some(events) => last.clone_from(events),
            None => {}
        }
        record.retain(|key, value| match (key.as_str(), value) {
            // A failed write replaces other errors, which are also in the events.
            ("t" | "w" | "cm" | "err", _) => false,
            ("e", Value::Array(entries)) => {
                entries.retain(|entry| entry[1] != "FailedUpdateStatus");
                !entries.is_empty()
            }
            _ => true,
        });
    }
    records
}

/// The record without an empty list of metrics, which means the same as none in the API.
fn comparable(record: &Value) -> Value {
    let mut record = record.clone();
    if record["cm"] == Value::Array(Vec::new()) {
        record["cm"] = Value::Null;
    }
    record
}

/// A record as text: one line for each key, condition and event.
fn lines(record: Option<&Value>) -> String {
    let Some(fields) = record.and_then(Value::as_object) else {
        return "(no sync)\n".to_owned();
    };
    let mut lines = Vec::new();
    for (key, value) in fields {
        let name = legend(key);
        match value
            .as_array()
            .filter(|rows| rows.iter().any(Value::is_array))
        {
            Some(rows) => lines.extend(rows.iter().map(|row| format!("{name}: {row}\n"))),
            None => lines.push(format!("{name}: {value}\n")),
        }
    }
    lines.concat()
}

/// The meaning of a record's key.
fn legend(key: &str) -> &str {
    match key {
        "k" => "step",
        "t" => "began at, ms",
        "h" => "autoscaler",
        "b" => "spec.replicas before",
        "a" => "spec.replicas after",
        "puts" => "scale writes",
        "prop" => "proposal",
        "w" => "status writes",
        "cr" => "status.currentReplicas",
        "dr" => "status.desiredReplicas",
        "ls" => "status.lastScaleTime, s",
        "og" => "status.observedGeneration",
        "cm" => "status.currentMetrics",
        "c" => "condition",
        "e" => "event",
        "err" => "error",
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn equal_timelines_have_no_difference() {
        let records = [json!({"t": 0}), json!({"t": 1})];
        assert_eq!(first_difference(&records, &records), None);
    }

    #[test]
    fn the_first_differing_sync_is_shown() {
        let expected = [
            json!({"t": 0, "a": 1}),
            json!({"t": 15, "a": 2}),
            json!({"t": 30, "a": 3}),
        ];
        let actual = [
            json!({"t": 0, "a": 1}),
            json!({"t": 15, "a": 4}),
            json!({"t": 30, "a": 5}),
        ];
        let text = first_difference(&expected, &actual).unwrap();
        assert!(text.starts_with("sync 1 of 3, 15 ms"), "{text}");
        assert!(
            text.contains("-spec.replicas after: 2\n+spec.replicas after: 4"),
            "{text}"
        );
    }

    #[test]
    fn a_decision_may_have_another_time_but_no_other_step_or_replica_count() {
        let expected = decisions_only(vec![json!({"k": 1, "t": 15_040, "a": 2})]);

        for (actual, differs) in [
            (json!({"k": 1, "t": 15_000, "a": 2}), false),
            (json!({"k": 2, "t": 30_000, "a": 2}), true),
            (json!({"k": 1, "t": 15_040, "a": 3}), true),
        ] {
            let difference = first_difference(&expected, &decisions_only(vec![actual]));
            assert_eq!(difference.is_some(), differs, "{difference:?}");
        }
    }

    #[test]
    fn a_sync_too_many_is_a_difference() {
        let text = first_difference(&[], &[json!({"t": 15})]).unwrap();
        assert!(text.contains("-(no sync)"), "{text}");
    }
}
