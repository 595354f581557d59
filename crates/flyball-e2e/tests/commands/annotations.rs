//! Options and annotations for simulations: in a manifest, with `--set` and `--sweep`, in a bundle, and in `lint`.

use std::fs;

use flyball_api::options::names::{OPTIONS, short};
use flyball_api::simulation::annotations::SIMULATION_ANNOTATIONS;
use flyball_e2e::pod_forms::as_list;
use flyball_e2e::process::workspace;
use flyball_e2e::project::{printed, typed};
use serde_json::{Value, json};
use tempfile::TempDir;

const SCHEDULE: &str = "20 from 5 8 * * * to 20 8 * * * in UTC";
const QUEUE: &str = "--arrivals 1..4 --job-time 20s";

fn deployment(annotations: &Value) -> Value {
    let container =
        json!({"name": "app", "image": "web", "resources": {"requests": {"cpu": "500m"}}});
    let template =
        json!({"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [container]}});
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "annotations": annotations},
        "spec": {"selector": {"matchLabels": {"app": "web"}}, "template": template}})
}

fn hpa(annotations: &Value) -> Value {
    let metric = json!({"metric": {"name": "things"}, "target": {"type": "AverageValue", "averageValue": "5"}});
    json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "annotations": annotations},
        "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 30,
            "metrics": [{"type": "External", "external": metric}]}})
}

fn scaled_object(annotations: &Value) -> Value {
    let trigger = json!({"type": "prometheus", "name": "things", "metadata": {"query": "sum(things)", "threshold": "5"}});
    json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web", "annotations": annotations},
        "spec": {"scaleTargetRef": {"name": "web"}, "maxReplicaCount": 30, "triggers": [trigger]}})
}

/// A folder with `web.json`, and with `load.csv`, which begins at 8:00 and jumps at 8:10.
fn folder(objects: &[Value]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    let row = |minute| {
        format!(
            "2026-03-02T08:{minute:02}:00Z,{}\n",
            if minute < 10 { 10 } else { 60 }
        )
    };
    let rows: String = (0..30).map(row).collect();

    fs::write(
        folder.path().join("load.csv"),
        format!("time,things\n{rows}"),
    )
    .unwrap();
    fs::write(folder.path().join("web.json"), as_list(objects)).unwrap();
    folder
}

fn simulated(autoscaler: Value, flags: &str) -> String {
    let folder = folder(&[deployment(&json!({})), autoscaler]);
    printed(folder.path(), &format!("simulate web.json {flags}"))
}

/// Sets of annotations that take effect together. Each option and each simulated annotation is in one.
fn annotation_sets() -> Vec<Value> {
    let of_options = [
        json!({"schedule": SCHEDULE}),
        json!({"paused": "up", "paused-until": "2026-03-02T08:15:00Z"}),
        json!({"fallback-replicas": "9", "fallback-after": "1m", "safer-rules": "reject-negative-values"}),
        json!({"scale-down-order": "least-loaded", "scale-down-metric": "cpu", "busy-above": "1", "busy-timeout": "5m"}),
        json!({"manage-scale-down": "true", "sync-period-seconds": "5"}),
    ];
    let is_tried = |option: &&str| {
        of_options
            .iter()
            .any(|set| set.get(short(option)).is_some())
    };
    assert!(OPTIONS.iter().all(is_tried));

    let with_prefix = |set: &Value| {
        let all = set.as_object().unwrap().iter();
        all.map(|(name, value)| (format!("autoscaling.flyball.dev/{name}"), value.clone()))
            .collect()
    };
    let listed = SIMULATION_ANNOTATIONS
        .iter()
        .filter(|it| it.purpose.is_simulated());
    let listed = listed.map(|annotation| {
        let mut values = ["8", "5m", "waiting+running", "2026-03-02T06:30", "lag=1m"].into_iter();
        json!({annotation.name: values.find(|it| (annotation.check)(it).is_ok()).unwrap()})
    });

    let of_keda = json!({"autoscaling.keda.sh/paused-replicas": "3"});
    of_options
        .iter()
        .map(with_prefix)
        .chain(listed)
        .chain([of_keda])
        .collect()
}

#[test]
fn each_annotation_gives_the_same_result_with_set_as_in_the_manifest() {
    for annotations in annotation_sets() {
        let all = annotations.as_object().unwrap().iter();
        let flags: Vec<_> = all
            .map(|(name, value)| {
                format!(
                    "--set 'metadata.annotations.{name}={}'",
                    value.as_str().unwrap()
                )
            })
            .collect();

        for autoscaler in [hpa, scaled_object] {
            for load in ["--load things=load.csv", QUEUE] {
                let line = format!("{load} -o json {}", flags.join(" "));
                let expected = simulated(autoscaler(&annotations), &format!("{load} -o json"));
                assert!(
                    simulated(autoscaler(&json!({})), &line) == expected,
                    "{line}"
                );
            }
        }
    }
}

#[test]
fn a_tried_schedule_or_pause_goes_by_the_dates_of_the_load() {
    for (options, second, replicas) in [
        (format!("'schedule={SCHEDULE}'"), 300, 20),
        (
            "paused=up --option paused-until=2026-03-02T08:15:00Z".to_owned(),
            900,
            4,
        ),
    ] {
        let out = simulated(
            hpa(&json!({})),
            &format!("--load things=load.csv -o json --option {options}"),
        );
        let report: Value = serde_json::from_str(&out).unwrap();

        let mut syncs = report["autoscalers"][0]["syncs"].as_array().unwrap().iter();
        let first = syncs
            .find(|sync| sync["to"].as_i64() > sync["from"].as_i64())
            .unwrap();
        assert_eq!(
            [&first["at"], &first["to"]],
            [second, replicas],
            "{options}"
        );
    }
}

#[test]
fn a_sweep_of_an_annotation_has_the_rows_of_its_manifests() {
    let rows = |annotations: Value, flags: &str| -> Vec<String> {
        let out = simulated(
            hpa(&annotations),
            &format!("{QUEUE} -o csv {flags} --sweep max=10,30"),
        );
        out.lines().skip(1).map(str::to_owned).collect()
    };
    let expected = ["1", "8"].map(|jobs| {
        let own = rows(json!({"flyball.dev/jobs-per-pod": jobs}), "");
        own.iter()
            .map(|row| format!("{jobs},{row}"))
            .collect::<Vec<_>>()
    });

    assert_ne!(expected[0][0][1..], expected[1][0][1..]);
    assert_eq!(
        rows(json!({}), "--sweep jobs-per-pod=1,8"),
        expected.concat()
    );
}

#[test]
fn a_list_or_an_object_can_be_yaml_and_a_text_stays_a_text() {
    let with = |flag: &str| {
        simulated(
            hpa(&json!({})),
            &format!("--load things=100..5 -o csv {flag}"),
        )
    };
    let set = |value: &str| with(&format!("--set 'spec.behavior.scaleDown{value}'"));

    let expected = set(r#".policies=[{"type": "Pods", "value": 1, "periodSeconds": 60}]"#);
    assert_ne!(expected, with(""));
    for value in [
        ".policies=[{type: Pods, value: 1, periodSeconds: 60}]",
        ".policies=- {type: Pods, value: 1, periodSeconds: 60}",
        "=policies: [{type: Pods, value: 1, periodSeconds: 60}]",
    ] {
        assert_eq!(set(value), expected, "{value}");
    }

    assert_eq!(
        with("--set 'description=[draft]'"),
        with("--set 'description=a: b'")
    );
    let swept = with(
        "--sweep 'spec.behavior.scaleDown={selectPolicy: Max, stabilizationWindowSeconds: 0},{selectPolicy: Disabled}'",
    );
    assert_eq!(swept.lines().count(), 3, "{swept}");
}

#[test]
fn a_scenario_cannot_move_its_syncs_with_the_private_annotation() {
    let run = |flag: &str| {
        printed(
            &workspace(),
            &format!("simulate article-spike -o json {flag}"),
        )
    };
    assert_eq!(
        run("--set deployment.metadata.annotations.flyball.dev/sync-wait=7"),
        run("")
    );
}

#[test]
fn a_bundle_keeps_its_quota_and_its_scaled_object() {
    let figure = |line: &str, name: &str| {
        let out = printed(
            &workspace(),
            &format!("simulate fixtures/diagnosis/{line} -o json"),
        );
        let report: Value = serde_json::from_str(&out).unwrap();
        let syncs = report["autoscalers"][0]["syncs"].as_array().unwrap();
        syncs.last().unwrap()[name].clone()
    };

    assert_eq!(figure("quota.yaml --load x3", "existing"), 2);
    assert_eq!(figure("keda-stays-active.yaml --load 0..40..0", "to"), 0);
}

#[test]
fn another_request_warns_that_the_quota_stays_until_that_is_set_too() {
    let quota = json!({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team"}, "spec": {"hard": {"cpu": "20"}}});
    let folder = folder(&[deployment(&json!({})), hpa(&json!({})), quota]);

    for (flags, is_warned) in [
        ("--set request=2", true),
        ("--sweep request=1,2", true),
        ("--set request=2 --set quota=10", false),
        ("--set max=20", false),
    ] {
        let line = format!("simulate web.json --load load.csv {flags}");
        let (_, out, notes) = typed(folder.path(), &line);
        assert!(out.contains("pod-hours"), "{flags}: {notes}");
        assert_eq!(
            notes.contains("the quota stays at 40 pods"),
            is_warned,
            "{flags}: {notes}"
        );
    }
}

#[test]
fn lint_finds_unknown_names_bad_values_and_wrong_objects() {
    let none = json!({});
    let one = |name: &str, value: Value| json!({format!("flyball.dev/{name}"): value});

    #[rustfmt::skip]
    let rows = [
        (hpa(&one("jobsPerPod", json!("4"))), none.clone(), Some(["option-invalid", "write flyball.dev/jobs-per-pod"])),
        (hpa(&one("sync-wait", json!("4"))), none.clone(), Some(["option-invalid", "is not known"])),
        (hpa(&one("jobs-per-pod", json!("four"))), none.clone(), Some(["option-invalid", "write a whole number"])),
        (hpa(&one("finished-jobs", json!("rate(done[5m])"))), none.clone(), Some(["option-invalid", "without rate"])),
        (scaled_object(&one("acceptable-wait", json!("five"))), none.clone(), Some(["option-invalid", "write a time"])),
        (scaled_object(&one("acceptable-wait", json!(30))), none.clone(), Some(["option-invalid", "in quotes"])),
        (hpa(&none), one("ready-seconds", json!("slow")), Some(["option-invalid", "write seconds"])),
        (hpa(&none), one("jobs-per-pod", json!("4")), Some(["option-on-wrong-object", "to the autoscaler"])),
        (hpa(&one("ready-seconds", json!("4"))), none.clone(), Some(["option-on-wrong-object", "to the workload"])),
        (hpa(&one("jobs-per-pod", json!("4"))), one("ready-seconds", json!("20..60")), None),
    ];
    for (autoscaler, of_workload, expected) in rows {
        let folder = folder(&[deployment(&of_workload), autoscaler]);
        let (_, out, _) = typed(folder.path(), "lint web.json -o json");
        let report: Value = serde_json::from_str(&out).unwrap();

        let all = report["findings"]
            .as_array()
            .unwrap()
            .iter()
            .map(Value::to_string);
        let found: Vec<_> = all.filter(|it| it.contains("\"option-")).collect();
        assert_eq!(found.len(), usize::from(expected.is_some()), "{out}");
        assert!(
            expected
                .iter()
                .flatten()
                .all(|words| found[0].contains(words)),
            "{out}"
        );
    }
}
