//! What a data directory keeps and refuses, seen with kubectl.

use std::os::unix::fs::PermissionsExt as _;

use flyball_e2e::process::flyball;
use flyball_e2e::process::refused;

use crate::kubectl::Cluster;

#[test]
fn a_directory_in_use_is_refused_and_not_wiped() {
    let cluster = Cluster::plane();
    let mut command = flyball();
    command.args(["up", "--data-dir"]).arg(cluster.data());
    refused(&mut command, 4, "in use by another process");
    refused(command.arg("--reset"), 4, "in use by another process");
    assert!(cluster.ok("get namespaces").contains("default"));
}

#[test]
fn the_kubeconfig_is_private_and_stays_the_same() {
    let mut cluster = Cluster::plane();
    let kubeconfig = cluster.data().join("kubeconfig");
    let before = std::fs::read_to_string(&kubeconfig).unwrap();
    let mode = kubeconfig.metadata().unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o600);
    cluster.ok("create configmap kept");
    cluster.process().signal("TERM");
    assert_eq!(cluster.take_process().wait().code(), Some(0));
    cluster.serve_again();
    assert_eq!(std::fs::read_to_string(&kubeconfig).unwrap(), before);
    cluster.ok("get configmap kept");
}

#[test]
fn a_reset_deletes_all_objects() {
    let mut cluster = Cluster::plane();
    cluster.ok("create configmap old");
    cluster.process().signal("TERM");
    assert_eq!(cluster.take_process().wait().code(), Some(0));
    cluster.start(&["up", "--reset"]);
    cluster
        .process()
        .decision_that(|line| line.starts_with("web "));
    assert_eq!(
        cluster.ok("get configmaps,hpa -o name"),
        "horizontalpodautoscaler.autoscaling/web\n"
    );
}
