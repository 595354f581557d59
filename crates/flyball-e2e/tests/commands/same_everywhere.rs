//! What one command understands, every command understands in the same way: the options of an autoscaler, and the ways in
//! which people save a file.

mod assumptions;
mod references;

use std::fs;
use std::path::Path;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, flyball, run};
use serde_json::{Value, json};

const ANNOTATION: &str = "autoscaling.flyball.dev/sync-period-seconds";

fn deployment() -> Value {
    let labels = json!({"app": "web"});
    let container = json!({
        "name": "app", "image": "web",
        "resources": {"requests": {"cpu": "500m"}}, "readinessProbe": {"tcpSocket": {"port": 80}},
    });
    json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
        "spec": {
            "replicas": 2, "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
        },
    })
}

fn hpa() -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": 60});
    json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": 2, "maxReplicas": 9,
            "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
        },
    })
}

/// The exit code and stdout of a command in `folder`, without a diff and the places of findings, which depend on the file's layout.
fn result(folder: &Path, line: &str) -> (Option<i32>, String) {
    let (code, out, errors) = run(flyball().args(line.split(' ')).current_dir(folder));
    assert_eq!(code, Some(0), "flyball {line}: {errors}{out}");
    let is_place = |line: &&str| {
        ["\"line\"", "\"column\"", "\"source\""]
            .iter()
            .any(|name| line.contains(name))
    };
    let lines = out.lines().take_while(|line| !line.starts_with("--- "));
    let lines: Vec<_> = lines.filter(|line| !is_place(line)).collect();
    (code, lines.join("\n"))
}

fn clean() -> String {
    format!("{}\n---\n{}\n", deployment(), hpa())
}

/// The same objects as in [`clean`], saved in other ways.
fn files() -> [(&'static str, Vec<u8>); 12] {
    let deployment = deployment();
    let hpa = hpa();
    let clean = clean();
    let list = json!({"apiVersion": "v1", "kind": "List", "items": [deployment, hpa]});
    let mut untyped = hpa.clone();
    untyped
        .as_object_mut()
        .unwrap()
        .retain(|name, _| name != "kind" && name != "apiVersion");
    let typed = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscalerList", "items": [untyped]});
    let utf16 = format!("\u{feff}{clean}");
    [
        (
            "an end marker between documents",
            format!("{deployment}\n...\n{hpa}\n").into(),
        ),
        (
            "a directive",
            format!("%YAML 1.1\n---\n{clean}...\n").into(),
        ),
        (
            "empty documents",
            format!("---\n# none\n---\n{clean}---\nnull\n---\n").into(),
        ),
        (
            "more than 10,000 documents",
            format!("{}{clean}", "---\n# none\n".repeat(10_001)).into(),
        ),
        (
            "JSON objects in a row",
            format!("{deployment:#}{hpa:#}").into(),
        ),
        ("a list", format!("{list:#}").into()),
        (
            "a list in a list",
            json!({"kind": "List", "items": [list]}).to_string().into(),
        ),
        (
            "the list of one kind",
            format!("{deployment}\n---\n{typed}").into(),
        ),
        ("line ends of Windows", clean.replace('\n', "\r\n").into()),
        ("a byte order mark", format!("\u{feff}{clean}").into()),
        (
            "UTF-16",
            utf16.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        ),
        ("a code block", format!("```yaml\n{clean}```\n").into()),
    ]
}

#[test]
fn a_file_that_one_command_reads_is_read_by_every_command() {
    let commands = [
        "validate web.yaml",
        "lint web.yaml -o json",
        "simulate web.yaml --load x3",
        "explain -f web.yaml",
        "capacity -f web.yaml",
        "tune web.yaml --load x3 --runs 20",
    ];
    let folder = tempfile::tempdir().unwrap();
    let results = |bytes: &[u8]| {
        fs::write(folder.path().join("web.yaml"), bytes).unwrap();
        // It prints the file again in the form that it has.
        let (_, converted) = result(folder.path(), "convert --to v2 web.yaml");
        assert!(converted.contains("averageUtilization"), "{converted}");
        commands.map(|line| result(folder.path(), line))
    };
    let expected = results(clean().as_bytes());
    assert!(
        expected[1].1.contains("replicas-in-manifest"),
        "{expected:?}"
    );
    assert!(
        expected[2..].iter().all(|(_, out)| !out.is_empty()),
        "{expected:?}"
    );
    for (form, bytes) in files() {
        assert_eq!(results(&bytes), expected, "{form}");
    }
}

#[test]
fn a_manifest_that_is_not_unicode_is_refused_with_its_line_and_never_rewritten() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("web.yaml");
    let bytes = [b"# f\xC3\xBCr\n# Gr\xF6\xDFe\n", clean().as_bytes()].concat();
    fs::write(&file, &bytes).unwrap();

    for line in [
        "validate web.yaml",
        "convert --to v2 web.yaml",
        "lint web.yaml --fix --write",
        "tune web.yaml --load x3 --runs 20 --write",
    ] {
        let mut command = flyball();
        let done = command
            .args(line.split(' '))
            .current_dir(&folder)
            .output()
            .unwrap();
        let printed = String::from_utf8([done.stdout, done.stderr].concat()).unwrap();

        assert!(!done.status.success(), "{line}");
        assert!(
            printed.contains("web.yaml:2:") && printed.contains("save the file as UTF-8"),
            "{line}: {printed}"
        );
        assert_eq!(fs::read(&file).unwrap(), bytes, "{line}");
    }
}

/// A twin, because Kubernetes 1.37 refuses the field in its own kind. Its window is shorter than the period of the test.
fn twin(field: Option<i32>, annotation: Option<&str>) -> Value {
    let mut twin = hpa();
    twin["apiVersion"] = json!("autoscaling.flyball.dev/v2");
    twin["spec"]["behavior"] = json!({"scaleUp": {"stabilizationWindowSeconds": 60}});
    if let Some(seconds) = field {
        twin["spec"]["syncPeriodSeconds"] = json!(seconds);
    }
    if let Some(text) = annotation {
        twin["metadata"]["annotations"] = json!({ANNOTATION: text});
    }
    twin
}

/// Writes `web.yaml` with the manifests, and `dump.json` with two pods at twice the target.
fn save(folder: &Path, twin: &Value) {
    let pod = |name: &str| {
        let since = "2026-01-01T00:00:00Z";
        let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": since});
        json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "labels": {"app": "web"}},
            "spec": deployment()["spec"]["template"]["spec"],
            "status": {"phase": "Running", "startTime": since, "conditions": [ready]},
        })
    };
    let usage = |name: &str| {
        json!({
            "metadata": {"name": name, "labels": {"app": "web"}}, "timestamp": "2026-01-02T00:00:00Z", "window": "15s",
            "containers": [{"name": "app", "usage": {"cpu": "600m"}}],
        })
    };
    let usage = json!({"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetricsList", "items": [usage("a"), usage("b")]});
    let mut deployment = deployment();
    fs::write(folder.join("web.yaml"), format!("{deployment}{twin}")).unwrap();
    deployment["status"] = json!({"replicas": 2});
    let dump = format!("{deployment}{twin}{}{}{usage}", pod("a"), pod("b"));
    fs::write(folder.join("dump.json"), dump).unwrap();
}

#[test]
fn the_annotation_and_the_field_give_the_same_result_in_every_command() {
    let folder = tempfile::tempdir().unwrap();
    let results = |twin: Value| {
        save(folder.path(), &twin);
        [
            "simulate web.yaml --load x3",
            "lint web.yaml --show info -o json",
            "explain -f dump.json",
            "capacity -f web.yaml",
        ]
        .map(|line| {
            // Only the command that shortens the period depends on where that is set.
            let (code, text) = result(folder.path(), line);
            let text = text.replace(
                "annotate fhpa/web --overwrite autoscaling.flyball.dev/sync-period-seconds=15",
                r#"patch fhpa/web --type=merge -p '{"spec":{"syncPeriodSeconds":15}}'"#,
            );
            (line, code, text)
        })
    };
    let neither = results(twin(None, None));
    let field = results(twin(Some(300), None));
    for (without, with) in neither.iter().zip(&field) {
        assert_ne!(without, with, "the period has no effect");
    }
    assert_eq!(results(twin(None, Some("300"))), field);
    assert_eq!(results(twin(Some(300), Some("5"))), field);
    for hpa in [twin(Some(3), None), twin(None, Some("3"))] {
        let gaps = seconds_between_decisions(hpa);
        assert!(gaps.iter().all(|gap| (3..15).contains(gap)), "{gaps:?}");
    }
}

/// Runs the controller until it has made some decisions, which `replay` must confirm.
fn seconds_between_decisions(mut hpa: Value) -> Vec<i64> {
    hpa["apiVersion"] = json!("autoscaling/v2");
    let folder = tempfile::tempdir().unwrap();
    let workload = json!({"load": {"cpu": "600m"}, "deployment": deployment(), "hpa": hpa});
    let scenario = format!("duration: 10m\nworkloads: [{workload}]\n");
    fs::write(folder.path().join("scenario.yaml"), scenario).unwrap();
    let mut command = flyball();
    command.args("up --scenario scenario.yaml --data-dir data --record records".split(' '));
    let _up = Process::start(command.current_dir(&folder), &folder.path().join("stderr"));
    let times = until(Duration::from_mins(2), || {
        let files = fs::read_dir(folder.path().join("records"))
            .into_iter()
            .flatten();
        let text: String = files
            .map(|file| fs::read_to_string(file.unwrap().path()).unwrap())
            .collect();
        let records = text
            .lines()
            .filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let times: Vec<_> = records
            .filter_map(|record| record["at_ms"].as_i64())
            .collect();
        if times.len() > 4 {
            Ok(times)
        } else {
            Err(text)
        }
    });
    let (code, replayed) = result(folder.path(), "replay records -o json");
    let replayed: Value = serde_json::from_str(&replayed).unwrap();
    assert!(
        code == Some(0) && replayed["same"].as_i64() > Some(4),
        "{replayed}"
    );
    // The first syncs follow the creation of the objects.
    times[2..]
        .windows(2)
        .map(|pair| (pair[1] - pair[0] + 500) / 1000)
        .collect()
}

#[test]
fn explain_decides_with_the_flags_of_the_controller() {
    let folder = tempfile::tempdir().unwrap();
    save(folder.path(), &hpa());
    let (_, usual) = result(folder.path(), "explain -f dump.json");
    assert!(usual.contains("would take it from 2 to 4"), "{usual}");
    let (_, tolerant) = result(
        folder.path(),
        "explain -f dump.json --horizontal-pod-autoscaler-tolerance=1.5",
    );
    assert!(tolerant.starts_with("web stays at 2"), "{tolerant}");
}

#[test]
fn a_template_is_skipped_in_a_folder_and_refused_by_name() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("web.yaml"), clean()).unwrap();
    let template = "{{- if .Values.on }}\nkind: Service\n{{- end }}\n";
    fs::write(folder.path().join("template.yaml"), template).unwrap();
    for command in ["validate", "explain -f", "capacity -f"] {
        let code = |path| {
            run(flyball()
                .args(command.split(' '))
                .arg(path)
                .current_dir(&folder))
            .0
        };
        assert_eq!(
            [code("."), code("template.yaml")],
            [Some(0), Some(6)],
            "{command}"
        );
    }
}

#[test]
fn old_versions_of_an_autoscaler_keep_their_meaning() {
    let folder = tempfile::tempdir().unwrap();
    let mut beta = hpa();
    beta["apiVersion"] = json!("autoscaling/v2beta1");
    beta["spec"]["metrics"][0]["resource"] = json!({"name": "cpu", "targetAverageUtilization": 60});
    save(folder.path(), &beta);
    let (_, explained) = result(folder.path(), "explain -f dump.json");
    assert!(
        explained.contains("would take it from 2 to 4"),
        "{explained}"
    );

    let mut first = hpa();
    first["apiVersion"] = json!("autoscaling/v1");
    first["spec"].as_object_mut().unwrap().remove("metrics");
    let policy = json!({"Type": "Pods", "Value": 1, "PeriodSeconds": 60});
    let behavior = json!({"ScaleUp": {"SelectPolicy": "Disabled", "Policies": [policy]}});
    first["metadata"]["annotations"] =
        json!({"autoscaling.alpha.kubernetes.io/behavior": behavior.to_string()});
    save(folder.path(), &first);
    let (_, simulated) = result(folder.path(), "simulate web.yaml --load x3");
    assert!(simulated.starts_with("Stays at 2 pods"), "{simulated}");
}
