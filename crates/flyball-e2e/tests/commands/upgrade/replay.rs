//! The decisions that each release has recorded are computed again as the same.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use flyball_e2e::process::{flyball, run};
use serde_json::{Value, json};

use super::{files, written};

/// The autoscalers for which a release decided by rules that were corrected later. The upgrade steps list those rules.
fn corrected(release: &str) -> &'static [&'static str] {
    match release {
        "9bcad23" => &[],
        "c36b3652" => &[
            "busy-policy",
            "fallback-zero",
            "wrong",
            "wrong-after",
            "wrong-until",
        ],
        // It has `paused: "true"`, which was invalid, and paused nothing.
        _ => &["wrong"],
    }
}

fn name(record: &Value) -> &str {
    record["autoscaler"]["name"].as_str().unwrap()
}

/// The exit code and stdout of `flyball replay`.
fn replay(records: &Path, format: &str) -> (Option<i32>, String) {
    let (code, out, _) = run(flyball()
        .arg("replay")
        .arg(records)
        .args(["-A", "-o", format]));
    (code, out)
}

#[test]
fn the_records_of_each_release_replay_without_a_difference() {
    let files = files();

    for release in [
        "9bcad23", "c36b3652", "bb5ceff8", "6cb816d3", "a92ff04f", "db70f4c6", "28c8dc36",
        "3dea3657", "d2967a1c", "3222fa05",
    ] {
        let mut all = written(&files, &format!("{release}/records.jsonl"));
        all.retain(|record| !corrected(release).contains(&name(record)));
        let count = all.len();
        let records = files.path().join("chosen.jsonl");
        fs::write(
            &records,
            all.iter()
                .map(|record| record.to_string() + "\n")
                .collect::<String>(),
        )
        .unwrap();

        let (code, out) = replay(&records, "text");

        assert_eq!(
            out,
            format!("decisions that are the same: {count}\n"),
            "{release}"
        );
        assert_eq!(code, Some(0), "{release}");
    }
}

#[test]
fn only_decisions_by_rules_that_were_corrected_are_reported() {
    let files = files();

    for release in ["c36b3652", "3222fa05"] {
        let (code, out) = replay(&files.path().join(release).join("records.jsonl"), "json");

        let outcome: Value = serde_json::from_str(&out).unwrap();
        let pairs = outcome["different"].as_array().unwrap().iter();
        let names: BTreeSet<_> = pairs.map(|pair| name(&pair["recorded"])).collect();
        assert_eq!(Vec::from_iter(names), corrected(release));
        assert_eq!(code, Some(6));
    }
}

#[test]
fn the_records_of_the_first_release_have_no_inputs_and_are_counted() {
    let files = files();
    let count = written(&files, "records.jsonl").len();

    let (code, out) = replay(&files.path().join("records.jsonl"), "json");

    assert_eq!(code, Some(0));
    assert_eq!(
        serde_json::from_str::<Value>(&out).unwrap()["withoutInputs"],
        count
    );
}

#[test]
fn another_replica_count_reason_or_state_fails_and_is_shown() {
    let files = files();
    let records = written(&files, "c36b3652/records.jsonl");
    let scheduled = records
        .iter()
        .find(|record| record["hold"] == "option-schedule")
        .unwrap();
    let file = files.path().join("changed.jsonl");

    for (pointer, value, shown) in [
        ("/to", json!(7), "to was 7, and is now 8"),
        (
            "/hold",
            json!("rate-limit"),
            r#"hold was "rate-limit", and is now "option-schedule""#,
        ),
        (
            "/conditions/0/status",
            json!("False"),
            r#"conditions.AbleToScale.status was "False""#,
        ),
        (
            "/conditions/0/reason",
            json!("Other"),
            r#"conditions.AbleToScale.reason was "Other""#,
        ),
        (
            "/steps/0/spec_replicas",
            json!(1),
            "steps[0].spec_replicas was 1, and is now 8",
        ),
    ] {
        let mut changed = scheduled.clone();
        *changed.pointer_mut(pointer).unwrap() = value;
        fs::write(&file, format!("{changed}\n")).unwrap();

        let (code, out) = replay(&file, "text");

        assert_eq!(code, Some(6), "{pointer}");
        assert!(out.contains(shown), "{out}");
    }
}

#[test]
fn all_differences_are_counted_and_json_has_each() {
    let files = files();
    let mut record = written(&files, "3222fa05/records.jsonl").remove(0);
    record["to"] = json!(999);
    let file = files.path().join("many.jsonl");
    fs::write(&file, format!("{record}\n").repeat(25)).unwrap();

    let (_, out, error) = run(flyball().arg("replay").arg(&file).arg("-A"));
    assert_eq!(out.matches("computed again").count(), 20, "{out}");
    assert!(out.ends_with("further ones that differ: 5\n"), "{out}");
    assert!(error.contains("decisions that differ: 25;"), "{error}");

    let outcome: Value = serde_json::from_str(&replay(&file, "json").1).unwrap();
    assert_eq!(outcome["different"].as_array().unwrap().len(), 25);
}
