//! What an earlier version has written: today's program reads it and goes on with it. `upgrade/README.md` says how the files were
//! made.

mod replay;

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use serde_json::Value;
use tempfile::TempDir;

use crate::deadline::until;
use crate::kubectl::Cluster;
use crate::process::{Process, flyball, run};

/// The kinds in `objects.json`: all that are served, without events and leases, which end with time.
const KINDS: &str =
    "ns,secret,cm,svc,quota,sa,pdb,deploy,rs,sts,controllerrevisions,pod,hpa,crd,fhpa,widget";

fn unpack(folder: &Path) {
    let archives = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/e2e/upgrade");

    for name in ["files.tar.gz", "records.tar.gz", "6cb816d3.tar.gz"] {
        let mut tar = Command::new("tar");
        tar.args(["--extract", "--gzip", "--file"])
            .arg(archives.join(name));
        let unpacked = tar.arg("--directory").arg(folder).status().unwrap();
        assert!(unpacked.success());
    }
}

fn files() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    unpack(folder.path());
    folder
}

/// A cluster with the data directory of the earlier version. Nothing serves it yet.
fn cluster() -> Cluster {
    let cluster = Cluster::empty();
    unpack(&cluster.path(""));
    // Tests run at the same time, so each server takes a free port.
    fs::remove_file(cluster.data().join("port")).unwrap();
    cluster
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
fn a_data_directory_of_an_earlier_version_keeps_every_object() {
    let mut cluster = cluster();
    cluster.serve_again();
    let now = cluster.ok(&format!("get {KINDS} -A -o json --show-managed-fields"));
    let before = fs::read_to_string(cluster.path("objects.json")).unwrap();
    let [before, now] = [before, now].map(|list| {
        let list: Value = serde_json::from_str(&list).unwrap();
        list["items"].as_array().unwrap().clone()
    });
    assert_eq!(before.len(), now.len());
    for (before, now) in before.iter().zip(&now) {
        assert_eq!(before, now);
    }
}

#[test]
fn autoscalers_and_twins_of_an_earlier_version_go_on_scaling() {
    /// Each pod has a request of 500m and a target of 80%.
    const LOAD_OF_FOUR_PODS: &str = "--cpu=1600m";
    let mut cluster = cluster();
    cluster.autoscale();
    let mut twins = flyball();
    twins.args([
        "controller",
        "--kinds=twin",
        "--admin-address=127.0.0.1:0",
        "--kubeconfig",
    ]);
    twins.arg(cluster.data().join("kubeconfig"));
    let _twins = Process::start(&mut twins, &cluster.path("twins"));
    for workload in ["deploy/till", "sts/ledger"] {
        let mut load = flyball();
        load.args([
            "load",
            workload,
            LOAD_OF_FOUR_PODS,
            "--namespace=shop",
            "--data-dir",
        ]);
        let (code, _, err) = run(load.arg(cluster.data()));
        assert_eq!(code, Some(0), "{err}");
        until(Duration::from_mins(1), || {
            let found = cluster.object(&format!("{workload} -n shop"));
            if found["status"]["readyReplicas"] == 4 {
                Ok(())
            } else {
                Err(format!("{found:#}"))
            }
        });
    }
}

/// These need no kubectl.
mod files {
    use super::*;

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
            assert_keeps(name, &written(&files, &results).into(), &now.into());
        }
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
}
