//! Manifests in which one value has a wrong type, as after a stray dash or a wrong indentation.

use std::fs;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::panic::catch_unwind;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use flyball_e2e::process::{flyball, run};
use serde_json::{Value, json};

/// The API version and kind of each kind of target.
const KINDS: [(&str, &str); 5] = [
    ("apps/v1", "Deployment"),
    ("apps/v1", "StatefulSet"),
    ("apps/v1", "ReplicaSet"),
    ("v1", "ReplicationController"),
    ("argoproj.io/v1alpha1", "Rollout"),
];

const SIMULATE: &str = "simulate web.yaml --load x3 --set duration=30s";
const TUNE: &str = "tune web.yaml --load x3 --set duration=30s";
const COMMANDS: [&str; 6] = [
    SIMULATE,
    TUNE,
    "lint web.yaml",
    "validate web.yaml",
    "explain -f web.yaml",
    "convert --to v1 web.yaml",
];

/// The exit code for manifests with problems.
const INVALID_OBJECT: i32 = 6;

const SEED: u64 = 1;

const REQUESTS: &str = "/spec/template/spec/containers/0/resources/requests";

fn target(version: &str, kind: &str) -> Value {
    let labels = json!({"app": "web"});
    let selector = match kind {
        "ReplicationController" => labels.clone(),
        _ => json!({"matchLabels": labels}),
    };
    let resources = json!({"limits": {"cpu": "1"}, "requests": {"cpu": "500m"}});

    json!({
        "apiVersion": version, "kind": kind,
        "metadata": {"name": "web", "namespace": "shop", "annotations": {"team": "a"}},
        "spec": {
            "replicas": 4, "selector": selector,
            "template": {
                "metadata": {"labels": labels},
                "spec": {"containers": [{"name": "app", "image": "web", "resources": resources}]},
            },
        },
    })
}

fn hpa(version: &str, kind: &str) -> Value {
    let cpu = json!({"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 60}});
    json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": "web", "annotations": {"team": "a"}},
        "spec": {
            "scaleTargetRef": {"apiVersion": version, "kind": kind, "name": "web"},
            "maxReplicas": 9, "metrics": [{"type": "Resource", "resource": cpu}],
        },
    })
}

fn scaled_object() -> Value {
    json!({
        "apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject",
        "metadata": {"name": "web", "annotations": {"team": "a"}},
        "spec": {
            "scaleTargetRef": {"name": "web"}, "minReplicaCount": 1,
            "triggers": [{"type": "cpu", "metricType": "Utilization", "metadata": {"value": "60"}}],
        },
    })
}

/// A file with two documents, and each field on a line of its own.
fn file(first: &Value, second: &Value) -> String {
    format!("---\n{first:#}\n---\n{second:#}\n")
}

/// The JSON pointers of a value and of all values in it.
fn pointers(value: &Value, own: &str) -> Vec<String> {
    let mut all = vec![own.to_owned()];
    for (name, field) in value.as_object().into_iter().flatten() {
        all.extend(pointers(field, &format!("{own}/{name}")));
    }
    for (index, item) in value.as_array().into_iter().flatten().enumerate() {
        all.extend(pointers(item, &format!("{own}/{index}")));
    }
    all
}

fn replaced(manifest: &Value, pointer: &str, value: Value) -> Value {
    let mut manifest = manifest.clone();
    *manifest.pointer_mut(pointer).unwrap() = value;
    manifest
}

/// For each node of each kind of target and autoscaler, files with other values in its place.
fn broken_files() -> Vec<[String; 5]> {
    let mut pairs = KINDS
        .map(|(version, kind)| (target(version, kind), hpa(version, kind)))
        .to_vec();
    for autoscaler in [hpa("apps/v1", "Deployment"), scaled_object()] {
        pairs.push((autoscaler, target("apps/v1", "Deployment")));
    }

    let mut files = Vec::new();
    for (broken, intact) in &pairs {
        for pointer in pointers(broken, "") {
            let old = broken.pointer(&pointer).unwrap();
            let values = [
                json!([old]),
                json!({"a": old}),
                json!("text"),
                json!(7),
                Value::Null,
            ];
            files.push(values.map(|value| file(&replaced(broken, &pointer, value), intact)));
        }
    }
    files
}

/// The exit code and stderr of a command that reads this text as `web.yaml`.
fn run_on(command: &str, text: &str) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("web.yaml"), text).unwrap();
    let (code, _, errors) = run(flyball().args(command.split(' ')).current_dir(&folder));
    (code, errors)
}

#[test]
fn a_stray_dash_is_reported_with_its_line() {
    for (version, kind) in KINDS {
        let target = replaced(&target(version, kind), REQUESTS, json!([{"cpu": "500m"}]));
        let text = file(&target, &hpa(version, kind));
        let line = text
            .lines()
            .position(|line| line.contains("requests"))
            .unwrap()
            + 1;

        for command in [SIMULATE, TUNE] {
            let (code, errors) = run_on(command, &text);
            assert_eq!(code, Some(INVALID_OBJECT), "{kind}: {errors}");
            assert!(
                errors.contains(&format!("web.yaml:{line}:")),
                "{kind}: {errors}"
            );
        }
    }
}

/// The engine reads, lints and explains with the same code as the commands. It needs no process,
/// so it gets every file.
#[test]
fn the_engine_of_the_web_ui_never_panics() {
    for text in broken_files().concat() {
        let file = json!({"name": "web.yaml", "base64": BASE64_STANDARD.encode(&text)});
        for (route, request) in [
            ("service", json!({"files": [file], "load": "x3"})),
            ("explain", json!({"file": file})),
        ] {
            let response = catch_unwind(|| flyball_panel_engine::respond(route, request));
            assert!(
                matches!(response, Ok(Ok(_))),
                "{route}: {response:?}\n{text}"
            );
        }
    }
}

#[test]
fn no_command_panics() {
    let valid = file(
        &target("apps/v1", "StatefulSet"),
        &hpa("apps/v1", "StatefulSet"),
    );
    for command in COMMANDS {
        let (code, errors) = run_on(command, &valid);
        assert_eq!(code, Some(0), "{command}: {errors}");
    }

    // Each node gets one value and one command.
    for (node, files) in broken_files().iter().enumerate() {
        let random = BuildHasherDefault::<DefaultHasher>::default().hash_one((SEED, node)) as usize;
        let text = &files[random % files.len()];
        let command = COMMANDS[random / files.len() % COMMANDS.len()];

        let (code, errors) = run_on(command, text);
        assert!(
            matches!(code, Some(0..=2 | INVALID_OBJECT)),
            "{command}: {errors}\n{text}"
        );
    }
}
