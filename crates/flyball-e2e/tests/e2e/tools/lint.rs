//! `flyball lint` on a running cluster.

use flyball_e2e::process::{flyball, run};

use crate::kubectl::Cluster;

#[test]
fn the_autoscalers_of_a_cluster_are_checked_with_their_targets() {
    let cluster = Cluster::plane();
    cluster.ok("create deployment shop --image=example/shop --replicas=2");
    cluster.ok("autoscale deployment shop --cpu=50% --min=2 --max=5");
    let mut command = flyball();
    command
        .args(["lint", "--live", "--kubeconfig"])
        .arg(cluster.data().join("kubeconfig"));
    let (code, out, error) = run(&mut command);
    assert_eq!(code, Some(1), "{out}{error}");
    assert!(out.contains("error[request-missing]"), "{out}");
    assert!(error.contains("autoscalers: 1, errors: 1"), "{error}");
    cluster.ok("set resources deployment shop --requests=cpu=100m");
    let (code, out, error) = run(&mut command);
    assert_eq!(code, Some(0), "{out}{error}");
}
