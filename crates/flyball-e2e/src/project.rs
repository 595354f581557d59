//! A folder with a Deployment and its autoscaler, and the commands that a user types in it.

use std::path::Path;

use tempfile::TempDir;

use crate::process::{flyball, run};
use crate::words::words;

/// The autoscaler of [`project`].
pub const HPA: &str = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
    spec: {maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}\n";

/// A shadow's report on one autoscaler.
pub const REPORT: &str = r#"{"since": "a", "until": "b", "decisions": 4, "agreed": 4, "settings": [], "autoscalers": [
    {"namespace": "shop", "name": "web", "since": "a", "decisions": 4, "agreed": 4, "differences": []}]}"#;

/// A folder with `k8s`, which has a Deployment and its autoscaler, and with `report.json`.
pub fn project() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    std::fs::create_dir(folder.path().join("k8s")).unwrap();
    for (name, text) in [
        ("k8s/hpa.yaml", HPA),
        (
            "k8s/web.yaml",
            include_str!("../tests/e2e/manifests/measured.yaml"),
        ),
        ("report.json", REPORT),
    ] {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    folder
}

/// Exit code, stdout and stderr of a command in a folder. Its cluster is that of `data/kubeconfig` there, if any.
pub fn typed(folder: &Path, line: &str) -> (Option<i32>, String, String) {
    let mut command = flyball();
    command.args(words(line)).current_dir(folder);
    run(command.env("KUBECONFIG", folder.join("data/kubeconfig")))
}

/// The stdout of a command that must succeed.
#[track_caller]
pub fn printed(folder: &Path, line: &str) -> String {
    let (code, out, error) = typed(folder, line);
    assert_eq!(code, Some(0), "{line}\n{out}{error}");
    out
}

/// Runs a command that must fail with this code and this text.
#[track_caller]
pub fn fails(folder: &Path, line: &str, code: i32, expected: &str) {
    let (found, out, error) = typed(folder, line);
    assert_eq!(found, Some(code), "{line}\n{out}{error}");
    assert!(error.contains(expected), "{line}\n{error}");
}
