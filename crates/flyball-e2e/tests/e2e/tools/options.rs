//! The options of one autoscaler. One table goes through the controller, `simulate`, `tune`, the web UI's engine,
//! `explain`, `lint` and `replay`, which must agree.

mod evidence;

use std::fs;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::run;
use serde_json::{Map, Value, json};

use crate::kubectl::Cluster;

const SOON: Duration = Duration::from_mins(2);

/// Always open: it opens every day, and closes only on 29 February when it opens again.
const SCHEDULE: &str = "schedule=8 from 0 0 * * * to 0 0 29 2 * in Asia/Kolkata";

const IDLE_FIRST: &str = "scale-down-order=least-loaded";

/// An autoscaler between 1 and 9 replicas. Its pods use 2 cores together, which asks for 4 of them.
struct Row {
    name: &'static str,
    /// `name=value`, without the prefix.
    annotations: &'static [&'static str],
    from: i64,
    to: i64,
    /// The option that keeps the replica count at `to`, by its id in reports.
    kept_by: Option<&'static str>,
    /// A part of what `kubectl describe` and `explain` print.
    says: &'static str,
    /// The rules about options that `lint` reports for a cluster in which Flyball scales all autoscalers.
    findings: &'static [&'static str],
}

#[rustfmt::skip]
const ROWS: &[Row] = &[
    Row { name: "plain", annotations: &[], from: 2, to: 4, kept_by: None, says: "cpu", findings: &[] },
    Row { name: "paused", annotations: &["paused=all", "paused-until=2999-01-01T00:00:00Z"], from: 2, to: 2, kept_by: Some("option-paused"),
        says: "scaling is paused until 2999-01-01T00:00:00Z; otherwise the replica count would be 4", findings: &[] },
    Row { name: "paused-down", annotations: &["paused=down"], from: 6, to: 6, kept_by: Some("option-paused"),
        says: "scaling down is paused; otherwise the replica count would be 4", findings: &["option-paused"] },
    Row { name: "other-way", annotations: &["paused=down"], from: 2, to: 4, kept_by: None, says: "scaling down is paused", findings: &["option-paused"] },
    Row { name: "above-max", annotations: &["paused=all"], from: 12, to: 12, kept_by: Some("option-paused"),
        says: "scaling is paused; otherwise the replica count would be 9", findings: &["option-paused"] },
    Row { name: "resumed", annotations: &["paused=all", "paused-until=2020-01-01T00:00:00Z"], from: 2, to: 4, kept_by: None,
        says: "the pause ended at 2020", findings: &["option-invalid"] },
    Row { name: "scheduled", annotations: &[SCHEDULE], from: 2, to: 8, kept_by: Some("option-schedule"), says: "the schedule requires at least 8 until", findings: &[] },
    Row { name: "both", annotations: &[SCHEDULE, "paused=up"], from: 5, to: 5, kept_by: Some("option-paused"), says: "scaling up is paused; the schedule requires",
        findings: &["option-paused"] },
    Row { name: "off", annotations: &[SCHEDULE], from: 0, to: 0, kept_by: None, says: "replica", findings: &[] },
    Row { name: "failing", annotations: &["fallback-replicas=20", "fallback-after=2s"], from: 2, to: 9, kept_by: None,
        says: "a metric has failed for 2s, so the fallback requires at least 20", findings: &["option-outside-bounds"] },
    Row { name: "failing-large", annotations: &["fallback-replicas=3", "fallback-after=0s"], from: 6, to: 6, kept_by: None,
        says: "the fallback requires at least 3", findings: &[] },
    Row { name: "shared", annotations: &["safer-rules=count-owned-pods-only"], from: 4, to: 4, kept_by: None,
        says: "the replica count is computed with count-owned-pods-only", findings: &[] },
    Row { name: "idle", annotations: &[IDLE_FIRST, "busy-above=1"], from: 5, to: 4, kept_by: None, says: "cpu", findings: &[] },
    Row { name: "busy", annotations: &[IDLE_FIRST, "busy-above=100m"], from: 6, to: 6, kept_by: Some("option-busy-pods"),
        says: "6 pods are busy", findings: &[] },
    Row { name: "wrong", annotations: &["paused=yes"], from: 2, to: 4, kept_by: None, says: "is not valid for paused", findings: &["option-invalid"] },
    Row { name: "held", annotations: &["busy-above=none"], from: 6, to: 6, kept_by: Some("option-busy-pods"),
        says: "Flyball makes no scale-down, because", findings: &["option-invalid"] },
    Row { name: "misspelled", annotations: &["pause=all"], from: 2, to: 4, kept_by: None, says: "write autoscaling.flyball.dev/paused",
        findings: &["option-invalid"] },
    Row { name: "tried", annotations: &["trial=1"], from: 2, to: 4, kept_by: None, says: "cpu", findings: &[] },
];

fn annotations(pairs: &[&str]) -> Map<String, Value> {
    let pairs = pairs.iter().filter_map(|pair| pair.split_once('='));
    let pairs =
        pairs.map(|(name, value)| (format!("autoscaling.flyball.dev/{name}"), value.into()));
    pairs.collect()
}

fn deployment(name: &str, labels: &Value, replicas: i64) -> Value {
    let container = json!({"name": "app", "image": "web", "resources": {"requests": {"cpu": "1"}}});
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
        "spec": {
            "replicas": replicas, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
        },
    })
}

fn hpa(name: &str, options: &[&str]) -> Value {
    let metric = if name.starts_with("failing") {
        json!({"type": "External", "external": {"metric": {"name": "gone"}, "target": {"type": "AverageValue", "averageValue": "1"}}})
    } else {
        json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 53}}})
    };
    json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name, "annotations": annotations(options)},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
            "minReplicas": 1, "maxReplicas": 9, "metrics": [metric],
        },
    })
}

fn scenario(rows: &[Row]) -> Value {
    let workload = |row: &Row| {
        let deployment = deployment(row.name, &json!({"app": row.name}), row.from);
        json!({"load": {"cpu": "2"}, "deployment": deployment, "hpa": hpa(row.name, row.annotations)})
    };
    let mut workloads: Vec<_> = rows.iter().map(workload).collect();
    // Without its rule, this pod would take `shared` to the maximum.
    let canary = deployment("canary", &json!({"app": "shared", "track": "canary"}), 1);
    workloads.push(json!({"load": {"cpu": "5"}, "deployment": canary}));
    let controller = json!({"syncPeriod": "1s", "downscaleStabilization": "0s"});
    json!({"duration": "10m", "controller": controller, "workloads": workloads})
}

/// The exit code and stdout of commands in the cluster's folder.
fn shell(cluster: &Cluster, commands: &str) -> (Option<i32>, String) {
    let (code, out, errors) = run(cluster.shell(commands).current_dir(cluster.path("")));
    assert!(matches!(code, Some(0 | 1)), "{commands}: {errors}{out}");
    (code, out)
}

/// What a command prints with `-o json`; of a list, the first element.
fn json_of(cluster: &Cluster, commands: &str) -> Value {
    let all: Value =
        serde_json::from_str(&shell(cluster, &format!("{commands} -o json")).1).unwrap();
    all.get(0).unwrap_or(&all).clone()
}

/// Waits until the controller has given a workload its size, and has said why.
fn described(cluster: &Cluster, name: &str, size: i64, says: &str) -> String {
    until(SOON, || {
        let text = cluster.run(&format!("describe hpa {name}")).1;
        let is_there = text.contains(says) && text.contains(&format!(" {size} current / "));
        if is_there { Ok(text) } else { Err(text) }
    })
}

/// Waits until `explain` is sure that the size stays, for the reason of the row.
fn explained(cluster: &Cluster, commands: &str, row: &Row) {
    until(SOON, || {
        let report = json_of(cluster, commands);
        let next = &report["nextSync"];
        let sizes = [&report["lastSync"]["from"], &report["lastSync"]["to"]];
        // It doesn't count busy pods, so a smaller size remains possible.
        let size = if row.name == "busy" { "atMost" } else { "to" };
        let stays = sizes == [row.to; 2] && (next.is_null() || next[size] == row.to);
        let agrees = stays && report.to_string().contains(row.says);
        if agrees {
            Ok(())
        } else {
            Err(format!("{commands}: {report:#}"))
        }
    });
}

#[test]
fn every_command_agrees_on_each_option() {
    let mut cluster = Cluster::empty();
    let [file, records] = ["scenario.yaml", "records"].map(|name| cluster.path(name));
    fs::write(&file, scenario(ROWS).to_string()).unwrap();
    fs::write(cluster.path(".flyball-lint.yaml"), "mode: replace\n").unwrap();
    let [file, records] = [&file, &records].map(|path| path.to_str().unwrap());
    cluster.start(&["up", "--scenario", file, "--record", records]);
    let simulated = json_of(&cluster, "flyball simulate scenario.yaml");
    for (index, row @ Row { name, to, .. }) in ROWS.iter().enumerate() {
        let run = &simulated["autoscalers"][index];
        assert_eq!(run["figures"]["final_replicas"], *to, "simulate {name}");

        let description = described(&cluster, name, *to, row.says);
        assert_eq!(
            cluster.object(&format!("deploy/{name}"))["spec"]["replicas"],
            *to,
            "{name}"
        );
        let is_invalid = row.findings.contains(&"option-invalid");
        assert_eq!(
            description.contains("InvalidOption"),
            is_invalid,
            "{description}"
        );

        let flags = "--horizontal-pod-autoscaler-downscale-stabilization=0s";
        explained(&cluster, &format!("flyball explain {name} {flags}"), row);
        if !is_invalid {
            explained(
                &cluster,
                &format!("kubectl describe hpa {name} | flyball explain -f -"),
                row,
            );
        }

        fs::write(
            cluster.path("hpa.yaml"),
            hpa(name, row.annotations).to_string(),
        )
        .unwrap();
        let linted = json_of(&cluster, "flyball lint hpa.yaml --show info");
        let rules = linted["findings"].as_array().unwrap().iter();
        let rules = rules.filter_map(|one| one["rule"].as_str());
        let rules: Vec<_> = rules.filter(|rule| rule.starts_with("option-")).collect();
        assert_eq!(rules, row.findings, "lint {name}");
    }
    events_and_records_name_the_option(&cluster);
    a_redacted_bundle_keeps_the_options(&cluster);
    the_printed_command_ends_a_pause(&cluster);
    the_options_of_a_scaled_object_count(&cluster);

    let (code, replayed) = shell(&cluster, "flyball replay records -o json");
    let same = serde_json::from_str::<Value>(&replayed).unwrap()["same"].as_u64();
    assert!(
        code == Some(0) && same > Some(2 * ROWS.len() as u64),
        "{replayed}"
    );
}

#[test]
fn the_totals_tune_and_the_web_ui_name_the_option() {
    let cluster = Cluster::empty();
    for row @ Row { name, kept_by, .. } in ROWS {
        let mut scenario = scenario(std::slice::from_ref(row));
        scenario["duration"] = "30s".into();
        fs::write(cluster.path("scenario.yaml"), scenario.to_string()).unwrap();
        let is_paused = *kept_by == Some("option-paused");

        let simulated = json_of(&cluster, "flyball simulate scenario.yaml");
        let run = &simulated["autoscalers"][0];
        let holds = run["figures"]["holds"].as_object().unwrap();
        let option = holds.keys().find(|id| id.starts_with("option-"));
        assert_eq!(option.map(String::as_str), *kept_by, "totals of {name}");
        let summary = run["summary"].as_str().unwrap();
        assert_eq!(summary.contains("a pause"), is_paused, "{name}: {summary}");

        let response =
            flyball_panel_engine::respond("simulate", json!({"text": scenario.to_string()}));
        let response: Value = serde_json::from_str(&response.unwrap().text).unwrap();
        let outcome = &response["outcomes"][0];
        let last = outcome["otherwise"].as_array().unwrap().last().unwrap();
        assert_eq!(last["option"].as_str(), *kept_by, "web UI for {name}");
        let lacks_pods = is_paused && row.to < 4;
        let cause = &outcome["causes"]["parts"][0][0];
        assert_eq!(cause == "paused", lacks_pods, "{name}: {cause}");

        // `tune` refuses an autoscaler whose metric has no load.
        if !name.starts_with("failing") {
            let (_, tuned) = shell(&cluster, "flyball tune scenario.yaml");
            assert_eq!(tuned.contains("A pause prevented"), is_paused, "{tuned}");
            assert!(
                !(is_paused && tuned.contains("keep your settings")),
                "{tuned}"
            );
        }
    }
}

fn events_and_records_name_the_option(cluster: &Cluster) {
    for (name, event) in [
        (
            "scheduled",
            "New size: 8; reason: the schedule requires at least 8",
        ),
        ("failing", "New size: 9; reason: a metric has failed for 2s"),
    ] {
        until(SOON, || {
            let text = cluster.ok(&format!("describe hpa {name}"));
            if text.contains(event) {
                Ok(())
            } else {
                Err(text)
            }
        });
    }
    let (_, past) = shell(cluster, "flyball explain paused-down --record records");
    assert!(
        past.contains("paused-down stays at 6: scaling down is paused"),
        "{past}"
    );
}

fn a_redacted_bundle_keeps_the_options(cluster: &Cluster) {
    for name in ["paused", "both", "failing", "shared"] {
        shell(
            cluster,
            &format!("flyball bundle {name} --redact > bundle.yaml"),
        );
        let [whole, redacted] = [name, "-f bundle.yaml"].map(|what| {
            let report = json_of(cluster, &format!("flyball explain {what}"));
            json!([
                report["state"],
                report["hold"],
                report["nextSync"],
                report["answer"]["ids"]
            ])
        });
        assert_eq!(redacted, whole, "{name}");
    }
}

fn the_printed_command_ends_a_pause(cluster: &Cluster) {
    let report = json_of(cluster, "flyball explain paused");
    assert_eq!(
        (&report["state"], &report["hold"]),
        (&json!("off"), &json!("option-paused"))
    );
    shell(cluster, report["next"][0]["command"].as_str().unwrap());
    let description = described(cluster, "paused", 4, "New size: 4");
    assert!(!description.contains("ScalingOverridden"), "{description}");
}

/// KEDA doesn't pass a changed annotation on, so the autoscaler has none here.
fn the_options_of_a_scaled_object_count(cluster: &Cluster) {
    let scaled = json!({
        "apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject",
        "metadata": {"name": "jobs", "annotations": annotations(&[SCHEDULE])},
        "spec": {
            "scaleTargetRef": {"name": "plain"}, "minReplicaCount": 1, "maxReplicaCount": 9,
            "triggers": [{"type": "cpu", "metricType": "Utilization", "metadata": {"value": "53"}}],
        },
    });
    let target = deployment("plain", &json!({"app": "plain"}), 2);
    fs::write(cluster.path("target.yaml"), target.to_string()).unwrap();
    fs::write(cluster.path("scaled.yaml"), scaled.to_string()).unwrap();
    let simulated = json_of(cluster, "flyball simulate scaled.yaml target.yaml --load 2");
    assert_eq!(simulated["autoscalers"][0]["figures"]["final_replicas"], 8);

    cluster.give_to_keda("plain", &scaled);
    described(cluster, "plain", 8, "the schedule requires at least 8");
    assert!(
        !cluster.object("hpa/plain")["metadata"]
            .to_string()
            .contains("/schedule")
    );

    cluster.ok("annotate scaledobject jobs autoscaling.flyball.dev/paused=all");
    described(cluster, "plain", 8, "scaling is paused");
    let report = json_of(cluster, "flyball explain plain");
    let command = report["next"][0]["command"].as_str().unwrap();
    assert!(
        command.ends_with("annotate scaledobject/jobs autoscaling.flyball.dev/paused-"),
        "{report:#}"
    );
}
