//! Several replicas of `flyball controller`: only the holder of the Lease acts, and a shadow never
//! does.

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::http::get;
use flyball_e2e::process::{self, Process, flyball};
use serde_json::Value;

use crate::kubectl::Cluster;
use crate::tools::controller::admin_address;

/// A lease lasts eight seconds here; the rest is for a busy machine.
const SOON: Duration = Duration::from_mins(1);

impl Cluster {
    /// Starts a controller for this plane.
    pub(crate) fn controller(&self, name: &str, flags: &[&str]) -> Process {
        let mut command = flyball();
        command
            .args([
                "controller",
                "--admin-address=127.0.0.1:0",
                "-v=2",
                "--kubeconfig",
            ])
            .arg(self.data().join("kubeconfig"))
            .args([
                "--horizontal-pod-autoscaler-sync-period=1s",
                "--horizontal-pod-autoscaler-downscale-stabilization=4s",
                "--leader-elect-lease-duration=8s",
                "--leader-elect-renew-deadline=6s",
                "--leader-elect-retry-period=500ms",
            ])
            .args(flags);
        Process::start(&mut command, &self.path(name))
    }

    /// Waits for a holder of the Lease that is not `before`.
    fn until_leader_other_than(&self, before: &str) -> String {
        until(SOON, || {
            let leases = self.object("leases -n kube-system");
            let holder = leases["items"][0]["spec"]["holderIdentity"]
                .as_str()
                .unwrap_or_default();
            if holder.is_empty() || holder == before {
                Err(format!("{leases:#}"))
            } else {
                Ok(holder.to_owned())
            }
        })
    }
}

#[test]
fn when_the_leader_dies_another_replica_takes_over() {
    let cluster = Cluster::plane();
    cluster.ok("apply -f shop.yaml");
    let first = cluster.controller("first", &[]);
    let leader = cluster.until_leader_other_than("");
    let _second = cluster.controller("second", &[]);
    cluster.until_size("deploy shop", "shop", 5);
    first.kill_9();
    cluster.until_leader_other_than(&leader);
    cluster.load("deploy/shop", "100m");
    cluster.until_size("deploy shop", "shop", 1);
}

#[test]
fn a_leader_that_is_stopped_releases_the_lease() {
    let cluster = Cluster::plane();
    let leader = cluster.controller("leader", &[]);
    cluster.until_leader_other_than("");
    leader.signal("TERM");
    assert_eq!(leader.wait().code(), Some(0));
    let holder = &cluster.object("leases -n kube-system")["items"][0]["spec"]["holderIdentity"];
    assert_eq!(holder.as_str().unwrap_or_default(), "");
}

#[test]
fn a_shadow_prints_what_it_would_do_and_writes_nothing() {
    let cluster = Cluster::plane();
    cluster.ok("apply -f shop.yaml");
    let shadow = cluster.controller("shadow", &["--mode=shadow"]);
    until(SOON, || {
        let said = shadow.stderr();
        if said.contains("would: shop 1 -> ") {
            Ok(())
        } else {
            Err(said)
        }
    });
    let deployment = cluster.object("deploy shop");
    assert_eq!(deployment["spec"]["replicas"], 1);
    assert_eq!(
        cluster.object("hpa shop")["status"]["conditions"],
        Value::Null
    );
    for kind in [
        "leases -n kube-system",
        "events --field-selector=involvedObject.kind=HorizontalPodAutoscaler",
    ] {
        assert_eq!(
            cluster.object(kind)["items"],
            Value::Array(Vec::new()),
            "{kind}"
        );
    }
}

#[test]
fn a_replica_that_cannot_get_the_lease_is_not_ready_and_reports_why() {
    let cluster = Cluster::plane();
    let replica = cluster.controller("lost", &["--leader-elect-resource-namespace=nowhere"]);
    until(SOON, || {
        let answer = get(&admin_address(&replica)?, "/readyz");
        let why = "the lease nowhere/flyball-controller: namespaces \"nowhere\" not found";
        if answer.contains(" 503 ") && answer.contains(why) {
            Ok(())
        } else {
            Err(answer)
        }
    });
    cluster.ok("create namespace nowhere");
    until(SOON, || {
        let metrics = get(&admin_address(&replica)?, "/metrics");
        let leads = "leader_election_master_status{name=\"flyball-controller\"} 1";
        if metrics.contains(leads) {
            Ok(())
        } else {
            Err(metrics)
        }
    });
}

#[test]
fn unsafe_lease_settings_are_refused_at_the_start() {
    let cluster = Cluster::plane();
    let mut command = flyball();
    command
        .args([
            "controller",
            "--admin-address=127.0.0.1:0",
            "--leader-elect-lease-duration=10s",
        ])
        .arg("--kubeconfig")
        .arg(cluster.data().join("kubeconfig"));
    let (code, _, said) = process::run(&mut command);
    assert_eq!(code, Some(2), "{said}");
    let flags = "--leader-elect-lease-duration (10s) must be greater than --leader-elect-renew-deadline (10s)";
    assert!(said.contains(flags), "{said}");
}
