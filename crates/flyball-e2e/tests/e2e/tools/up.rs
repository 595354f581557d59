//! `flyball up` and what people try on it first: a second controller, its decisions, a quota and annotations.

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, flyball, run};

use crate::kubectl::Cluster;

const SOON: Duration = Duration::from_mins(1);

#[test]
fn a_second_controller_waits_also_after_a_restart() {
    let mut cluster = Cluster::autoscaled();
    let mut command = flyball();
    command.args(["controller", "--admin-address=127.0.0.1:0", "--kubeconfig"]);
    let second = Process::start(
        command.arg(cluster.data().join("kubeconfig")),
        &cluster.path("second"),
    );
    until(SOON, || {
        let log = second.stderr();
        log.contains("waiting, because flyball up holds the lease")
            .then_some(())
            .ok_or(log)
    });
    let lease = |cluster: &Cluster| {
        cluster.object("lease -n kube-system flyball-controller")["spec"].take()
    };
    cluster.take_process().kill_9();
    cluster.autoscale();
    let first = lease(&cluster);
    until(SOON, || {
        (lease(&cluster) != first)
            .then_some(())
            .ok_or_else(|| first.to_string())
    });
    assert_eq!(lease(&cluster)["holderIdentity"], "flyball up");
    assert!(!second.stderr().contains("became leader"));
}

#[test]
fn a_controller_of_twins_does_not_wait() {
    let mut cluster = Cluster::empty();
    cluster.autoscale();
    cluster.define_twin();
    let config = cluster.data().join("kubeconfig");
    let mut command = flyball();
    command.args([
        "controller",
        "--kinds=twin",
        "--admin-address=127.0.0.1:0",
        "--kubeconfig",
    ]);
    let _twins = Process::start(command.arg(&config), &cluster.path("twins"));
    let (code, _, error) = run(flyball()
        .args(["adopt", "hpa/web", "--kubeconfig"])
        .arg(config));
    assert_eq!(code, Some(0), "{error}");
}

#[test]
fn its_decisions_are_read_from_its_port_and_from_a_folder() {
    let mut cluster = Cluster::empty();
    let folder = cluster.path("records").display().to_string();
    cluster.start(&["up", "--record", &folder]);
    cluster
        .process()
        .decision_that(|line| line.starts_with("web "));
    let port = std::fs::read_to_string(cluster.data().join("metrics-port")).unwrap();
    let address = format!("http://127.0.0.1:{port}");
    for (words, expected) in [
        (&["timeline", &address][..], "web"),
        (&["explain", "web", "--record", &address], "web"),
        (&["timeline", &folder], "web"),
        (&["replay", &folder], ""),
    ] {
        until(SOON, || match run(flyball().args(words)) {
            (Some(0), printed, _) if printed.contains(expected) => Ok(()),
            other => Err(format!("{words:?}: {other:?}")),
        });
    }
}

#[test]
fn a_quota_limits_pods_and_an_annotation_without_effect_gets_a_warning() {
    let cluster = Cluster::plane();
    cluster.ok("create quota few --hard=pods=3");
    cluster.ok("create deployment web --image=example/web --replicas=9");
    cluster.ok("wait deployment/web --for=jsonpath={.status.readyReplicas}=3");
    cluster.ok("wait deployment/web --for=condition=ReplicaFailure");
    assert_eq!(cluster.object("quota few")["status"]["used"]["pods"], "3");
    for (field, warning) in [("ready", true), ("readySeconds", false)] {
        let odd = format!(r#"'flyball.dev/odd-pods=[{{"every": 2, "{field}": "never"}}]'"#);
        let (code, _, error) = cluster.run(&format!("annotate deployment web --overwrite {odd}"));
        assert_eq!(code, Some(0), "{error}");
        assert_eq!(
            error.contains("has no effect: unknown field `ready`"),
            warning,
            "{error}"
        );
    }
}

#[test]
fn the_printed_times_show_a_sync_period_and_lint_knows_the_stored_field() {
    let mut cluster = Cluster::empty();
    // No periodic sync comes by itself during the test, and each sync gets a line.
    cluster.start(&[
        "up",
        "--details",
        "--horizontal-pod-autoscaler-sync-period=1h",
    ]);
    cluster.process().line();

    let patch = r#"kubectl patch hpa web -p '{"spec":{"syncPeriodSeconds":3}}'"#;
    assert_eq!(run(&mut cluster.shell(patch)).0, Some(0));

    let next_second = || {
        let line = cluster.process().line();
        let (minutes, rest) = line.split_once(':').unwrap();
        minutes.parse::<i32>().unwrap() * 60 + rest[..2].parse::<i32>().unwrap()
    };
    let mut last = next_second();
    until(SOON, || {
        let before = std::mem::replace(&mut last, next_second());
        (last - before == 3)
            .then_some(())
            .ok_or_else(|| format!("{before} s, then {last} s"))
    });

    let (code, findings, _) =
        run(&mut cluster.shell("flyball lint --live && flyball bundle web | flyball lint -"));
    assert_eq!(code, Some(0), "{findings}");
    let (_, answer, _) = run(&mut cluster.shell("flyball explain web --details"));
    assert!(
        answer.contains("HPAConfigurableSyncPeriod=true"),
        "{answer}"
    );
}
