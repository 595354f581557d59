//! Compares the command with what KEDA's own code has done. `conformance/keda` has the recordings.

use std::fs;

use flyball_e2e::process::workspace;
use serde_json::{Value, json};

use super::{lint, on_file, simulate, sizes, summary};

fn recorded(name: &str) -> Vec<Value> {
    let file = workspace().join(format!("conformance/keda/recorded/{name}.jsonl"));
    let text = fs::read_to_string(file).unwrap();
    let rows = text.lines().map(|line| serde_json::from_str(line).unwrap());
    rows.collect()
}

fn scenario(object: &Value, replicas: &Value, seconds: &Value, load: &Value) -> Value {
    let labels = json!({"app": "web"});
    let pod = json!({"containers": [{"name": "app", "image": "app"}]});
    let template = json!({"metadata": {"labels": labels}, "spec": pod});
    let deployment = json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": object["metadata"],
        "spec": {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template},
    });
    let workload = json!({"load": {"external": load}, "deployment": deployment, "hpa": object});
    json!({"duration": format!("{seconds}s"), "workloads": [workload]})
}

/// A scenario is recognized by a line that begins with `workloads:`.
fn text(scenario: &Value) -> String {
    let duration = &scenario["duration"];
    let workloads = &scenario["workloads"];
    format!("duration: {duration}\nworkloads: {workloads}\n")
}

/// A quantity as KEDA writes the targets of external metrics, in thousandths.
fn milli(quantity: &str) -> f64 {
    let (digits, factor) = match quantity.split_at(quantity.len() - 1) {
        (digits, "m") => (digits, 1.0),
        (digits, "k") => (digits, 1e6),
        _ => (quantity, 1e3),
    };
    (digits.parse::<f64>().unwrap() * factor).round()
}

#[test]
fn the_autoscalers_have_the_names_bounds_and_targets_of_keda() {
    for row in recorded("hpas").iter().filter(|row| row["hpa"].is_object()) {
        let name = &row["hpa"]["name"];
        let spec = &row["hpa"]["spec"];
        let metrics = spec["metrics"].as_array().unwrap().iter();
        let externals: Vec<_> = metrics.filter_map(|one| one.get("external")).collect();
        // Two pods share these loads, which the triggers of a formula need by their own names.
        let metric = |one: &Value| one["metric"]["name"].as_str().unwrap().to_owned();
        let mut load: Value = externals.iter().map(|one| (metric(one), 1000)).collect();
        if load.get("composite-metric").is_some() {
            load = json!({"jobs": 1000, "mail": 0, "open": 1000});
        }
        let scenario = scenario(&row["object"], &json!(2), &json!(1), &load);
        let (report, _) = simulate(&text(&scenario), "--set hpa.spec.initialCooldownPeriod=9");
        let found = &report["autoscalers"][0];
        assert_eq!(found["name"], *name, "{row}");
        assert_eq!(found["replicas_min"], spec["minReplicas"], "{row}");
        assert_eq!(found["replicas_max"], spec["maxReplicas"], "{row}");
        assert_eq!(found["has_behavior"], spec["behavior"].is_object(), "{row}");
        // A timetable has no load, so it has no results.
        let externals = externals.iter().filter(|one| !metric(one).contains("cron"));
        for (at, external) in externals.enumerate() {
            let target = &external["target"];
            let result = &found["metrics"][at];
            let allowed = match target["value"].as_str() {
                Some(total) => milli(total),
                None => 2.0 * milli(target["averageValue"].as_str().unwrap()),
            };
            let percent = (1e9 / allowed).round() / 10.0;
            assert_eq!(result["name"], metric(external), "{row}");
            assert_eq!(result["peak_percent"], percent, "{row}");
        }
    }
}

#[test]
fn lint_reports_exactly_the_objects_that_keda_refuses() {
    let rows = recorded("hpas");
    let documents = rows.iter().enumerate().map(|(at, row)| {
        let mut object = row["object"].clone();
        object["metadata"]["namespace"] = format!("case-{at}").into();
        format!("{object}\n---\n")
    });
    let (_, out, _) = on_file(&documents.collect::<String>(), "lint -o json");
    let report: Value = serde_json::from_str(&out).unwrap();
    for (at, row) in rows.iter().enumerate() {
        let is_refusal = |finding: &&Value| {
            let is_rule =
                finding["rule"] == "keda-refuses" || finding["rule"] == "keda-field-removed";
            is_rule && finding["namespace"] == format!("case-{at}")
        };
        let found = report["findings"]
            .as_array()
            .unwrap()
            .iter()
            .find(is_refusal);
        assert_eq!(
            found.is_some(),
            row["error"].is_string(),
            "{row}\n{found:?}"
        );
    }
}

#[test]
fn there_is_no_autoscaler_while_keda_is_paused() {
    let mut rows = recorded("hpas");
    rows.retain(|row| row["hpa"].is_null() && row["error"].is_null());
    assert_eq!(rows.len(), 2);
    for row in rows {
        let (report, _) = simulate(&row["object"].to_string(), "--load x3");
        assert_eq!(
            summary(&report),
            "Can't scale: KEDA is paused by an annotation"
        );
    }
}

#[test]
fn formulas_have_the_results_of_keda() {
    for row in recorded("formulas") {
        let names = row["values"].as_object().unwrap().keys();
        let trigger = |name| json!({"type": "prometheus", "name": name, "metadata": {}});
        let object = json!({
            "apiVersion": "keda.sh/v1alpha1",
            "kind": "ScaledObject",
            "metadata": {"name": "web"},
            "spec": {
                "scaleTargetRef": {"name": "web"},
                "triggers": names.map(trigger).collect::<Value>(),
                "advanced": {"scalingModifiers": {"formula": row["formula"], "target": "10"}},
            },
        });
        let scenario = text(&scenario(&object, &json!(1), &json!(1), &row["values"]));
        if row["error"].is_string() {
            let (_, _, error) = on_file(&scenario, "simulate");
            assert!(error.contains("the formula is invalid"), "{row}\n{error}");
            continue;
        }
        let (report, _) = simulate(&scenario, "");
        // A load is never below zero.
        let result = row["milli"].as_i64().map(|milli| milli.max(0));
        let found = &report["workloads"][0]["demand_milli"]["composite-metric"][0];
        assert_eq!(found.as_i64(), result, "{row}");
    }
}

#[test]
fn replica_counts_change_in_the_same_seconds_as_with_keda() {
    for row in recorded("runs") {
        let mut object = row["object"].clone();
        object["metadata"]["annotations"]["flyball.dev/start-time"] = row["start"].clone();
        let values = row["values"].as_object().into_iter().flatten();
        let load = values.map(|(name, steps)| (name.clone(), json!({"steps": steps})));
        let mut scenario = scenario(&object, &row["replicas"], &row["seconds"], &load.collect());
        if row["gaps"].is_array() {
            scenario["workloads"][0]["scrape"] = json!({"gaps": row["gaps"]});
        }
        let (report, _) = simulate(&text(&scenario), "");
        assert_eq!(sizes(&report), row["sizes"], "{}", row["name"]);
    }
}

#[test]
fn lint_knows_each_field_of_keda() {
    let paths = recorded("fields");
    let paths: Vec<_> = paths.iter().map(|path| path.as_str().unwrap()).collect();
    let misspelled = |path: &&str| {
        let steps = format!("{path}x").replace("[0]", ".[0]");
        let mut object = steps.rsplit('.').fold(json!(1), |inner, step| match step {
            "[0]" => json!([inner]),
            name => json!({name: inner}),
        });
        object["apiVersion"] = "keda.sh/v1alpha1".into();
        object["kind"] = "ScaledObject".into();
        object["metadata"] = json!({"name": "web"});
        format!("{object}\n---\n")
    };
    let (findings, _) = lint(&paths.iter().map(misspelled).collect::<String>());
    for path in paths {
        let name = path.rsplit('.').next().unwrap();
        let expected = format!("unknown-field {path}x: write {name}");
        assert!(findings.contains(&expected), "{expected}\n{findings:#?}");
    }
}
