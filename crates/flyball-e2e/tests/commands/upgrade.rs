//! Today's program reads the files that earlier releases have written.

mod annotations;
mod replay;

use std::fs;

use flyball_e2e::old_data::unpack;
use flyball_e2e::process::{flyball, run};
use serde_json::{Value, json};
use tempfile::TempDir;

fn files() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    unpack(folder.path());
    folder
}

/// Runs the program in `folder` and returns the values that it prints, one for each line.
#[track_caller]
fn values(folder: &TempDir, arguments: &[&str]) -> Vec<Value> {
    let (code, out, err) = run(flyball().args(arguments).current_dir(folder));
    assert_eq!(code, Some(0), "{arguments:?}: {err}");
    lines(&out)
}

fn lines(text: &str) -> Vec<Value> {
    let value = |line| serde_json::from_str(line).unwrap();
    text.lines().map(value).collect()
}

fn written(folder: &TempDir, name: &str) -> Vec<Value> {
    lines(&fs::read_to_string(folder.path().join(name)).unwrap())
}

/// Fails unless `now` has every value of `before` in its place. Fields may be added.
#[track_caller]
fn assert_keeps(place: &str, before: &Value, now: &Value) {
    match (before, now) {
        (Value::Object(before), Value::Object(now)) => {
            for (name, value) in before {
                let place = format!("{place}.{name}");
                assert_keeps(&place, value, now.get(name).unwrap_or(&Value::Null));
            }
        }
        (Value::Array(before), Value::Array(now)) if before.len() == now.len() => {
            for (index, (before, now)) in before.iter().zip(now).enumerate() {
                assert_keeps(&format!("{place}[{index}]"), before, now);
            }
        }
        _ => assert_eq!(before, now, "{place}"),
    }
}

#[test]
fn scenarios_of_an_earlier_version_give_the_same_results() {
    let files = files();
    for name in [
        "flapping",
        "nodes-full",
        "retry-storm",
        "rollout-under-load",
    ] {
        let [scenario, results] = ["yaml", "json"].map(|end| format!("scenarios/{name}.{end}"));
        let now = values(&files, &["simulate", &scenario, "--output=json"]);

        let [before, now] = [written(&files, &results), now].map(with_one_hold_for_the_minimum);
        assert_keeps(name, &before, &now);
    }
}

/// Earlier versions wrongly named the stabilization window for a sync at the minimum, so both count as one hold here.
fn with_one_hold_for_the_minimum(mut results: Vec<Value>) -> Value {
    const BOTH: [&str; 2] = ["stabilization-window", "bound-min"];
    let autoscalers = results
        .iter_mut()
        .filter_map(|result| result["autoscalers"].as_array_mut());

    for autoscaler in autoscalers.flatten() {
        let holds = autoscaler["figures"]["holds"].as_object_mut().unwrap();
        let counts = BOTH.map(|hold| holds.remove(hold));
        let sum: u64 = counts.iter().flatten().filter_map(Value::as_u64).sum();
        holds.insert("window or minimum".to_owned(), sum.into());

        for sync in autoscaler["syncs"].as_array_mut().into_iter().flatten() {
            if BOTH.iter().any(|hold| sync["hold"] == *hold) {
                sync["hold"] = "window or minimum".into();
            }
        }
    }
    results.into()
}

#[test]
fn decision_records_of_an_earlier_version_are_read_whole() {
    let files = files();
    let now = values(&files, &["timeline", "records.jsonl", "--output=json"]);
    assert_keeps("", &written(&files, "records.jsonl").into(), &now.into());
}

#[test]
fn parts_of_searches_and_sweeps_of_an_earlier_version_are_combined() {
    let files = files();
    for kind in ["sweep", "tune"] {
        let [one, other] = [0, 1].map(|part| format!("parts/{kind}-{part}.json"));
        let (code, out, err) = run(flyball().args(["merge", &other, &one]).current_dir(&files));
        assert_eq!(code, Some(0), "{err}");
        let before = written(&files, &format!("parts/{kind}.json"));
        assert_keeps(kind, &before.into(), &lines(&out).into());
        assert!(
            err.contains("a file that was cut off is not noticed"),
            "{err}"
        );
    }
}

#[test]
fn a_bundle_of_an_earlier_version_gets_the_same_answer() {
    let files = files();

    for (bundle, mut before) in [
        (
            "6cb816d3/bundle.json",
            json!({"from": 6, "to": 6, "hold": "bound-min"}),
        ),
        (
            "a92ff04f/bundle.json",
            json!({"from": 6, "to": 6, "hold": "stabilization-window"}),
        ),
        ("db70f4c6/bundle.json", json!({"from": 8, "to": 6})),
        ("28c8dc36/bundle.json", json!({"from": 6, "to": 8})),
        (
            "3dea3657/bundle.json",
            json!({"from": 6, "to": 6, "hold": "bound-min"}),
        ),
        (
            "d2967a1c/bundle.json",
            json!({"from": 6, "to": 6, "hold": "bound-min"}),
        ),
        (
            "3222fa05/bundle.json",
            json!({"from": 6, "to": 6, "hold": "stabilization-window"}),
        ),
    ] {
        let arguments = ["explain", "-f", bundle, "-o", "json"];

        let (code, out, err) = run(flyball().args(arguments).current_dir(&files));

        assert_eq!(code, Some(0), "{err}");
        before["autoscaler"] = "default/at-min".into();
        assert_keeps("", &json!([before]), &serde_json::from_str(&out).unwrap());
    }
}
