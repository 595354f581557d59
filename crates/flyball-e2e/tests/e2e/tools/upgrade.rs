//! Today's program goes on with the data directory of an earlier release.

use std::fs;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::old_data::unpack;
use flyball_e2e::process::{Process, flyball, run};
use serde_json::Value;

use crate::kubectl::Cluster;

/// The kinds in `objects.json`: all that are served, without events and leases, which end with time.
const KINDS: &str =
    "ns,secret,cm,svc,quota,sa,pdb,deploy,rs,sts,controllerrevisions,pod,hpa,crd,fhpa,widget";

/// A cluster with the data directory of the earlier version. Nothing serves it yet.
fn cluster() -> Cluster {
    let cluster = Cluster::empty();
    unpack(&cluster.path(""));
    // Tests run at the same time, so each server takes a free port.
    fs::remove_file(cluster.data().join("port")).unwrap();
    cluster
}

#[test]
fn a_data_directory_of_an_earlier_version_keeps_every_object() {
    assert_serves(cluster(), KINDS, "objects.json");
}

#[test]
fn a_data_directory_of_a_later_release_keeps_its_workloads_and_autoscalers() {
    for release in [
        "6cb816d3", "a92ff04f", "db70f4c6", "28c8dc36", "3dea3657", "d2967a1c", "3222fa05",
    ] {
        let cluster = cluster();
        fs::remove_dir_all(cluster.data()).unwrap();
        fs::rename(cluster.path(&format!("{release}/data")), cluster.data()).unwrap();

        assert_serves(cluster, "deploy,hpa", &format!("{release}/objects.json"));
    }
}

/// Starts the API server, which must have exactly the objects of `file` for these kinds.
#[track_caller]
fn assert_serves(mut cluster: Cluster, kinds: &str, file: &str) {
    cluster.serve_again();

    let now = cluster.ok(&format!("get {kinds} -A -o json --show-managed-fields"));
    let before = fs::read_to_string(cluster.path(file)).unwrap();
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
