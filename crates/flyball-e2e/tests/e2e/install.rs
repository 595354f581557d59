//! The Helm chart on the real API server, and the commands of `docs/install.md`. `cargo xtask conform install`
//! starts the servers and runs this; without them it cannot run.

mod adoption;
mod goals;
mod ignored_values;
mod pod_metrics;

use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::markdown::blocks;
use flyball_e2e::process::{run, workspace};
use serde_json::json;

use crate::genuine;
use crate::kubectl::Cluster;
use crate::node::{Node, Server};

/// The image that the page names.
const IMAGE: &str = "--set=image.repository=registry.example.com/flyball";

fn tools() -> PathBuf {
    workspace().canonicalize().unwrap().join("target/tools/bin")
}

fn cluster() -> Cluster {
    let state = genuine::state_file()
        .unwrap_or_else(|| panic!("needs the real servers: run `cargo xtask conform install`"));
    Cluster::referee_without_pods(&state)
}

/// What Helm prints for these values.
fn rendered(cluster: &Cluster, values: &[&str]) -> (Option<i32>, String, String) {
    let mut helm = Command::new(tools().join("helm"));
    helm.args(["template", "flyball"])
        .arg(workspace().join("deploy/chart"))
        .arg(format!(
            "--namespace={}",
            cluster.genuine_namespace().unwrap()
        ))
        .args(values);
    run(&mut helm)
}

#[test]
fn the_api_server_takes_every_mode_and_option() {
    let cluster = cluster();
    cluster.ok("apply -f prometheus-operator.yaml");
    cluster.ok(
        "wait --for=condition=Established crd/servicemonitors.monitoring.coreos.com \
         crd/prometheusrules.monitoring.coreos.com",
    );
    let namespace = cluster.genuine_namespace().unwrap();
    let watched = format!("--set=mode=twin,watchNamespace={namespace}");
    for values in [
        "--set=mode=shadow",
        "--set=mode=twin",
        "--set=mode=replace",
        "--set=mode=metrics,podMetrics.serve.preview=true,hostNetwork=true,podMetrics.serve.port=8443,adminPort=8444,dnsConfig.searches={a}",
        "--set=enabled=true,strategy.type=Recreate,deploymentAnnotations.a=b,readinessProbe.timeoutSeconds=5,hooks.podLabels.a=b,hooks.env[0].name=A",
        "--set=mode=twin,extraContainers[0].name=a,extraContainers[0].image=a,podDisruptionBudget.unhealthyPodEvictionPolicy=AlwaysAllow",
        "--set=mode=metrics,podMetrics.rules.default=true,podMetrics.prometheus.main=http://main:9090,podMetrics.serve.preferred=true,podMetrics.serve.v1beta1=true",
        &watched,
        "--set=prometheus.serviceMonitor.enabled=true,prometheus.serviceMonitor.interval=30s,prometheus.prometheusRules.enabled=true",
        "--set=prometheus.dashboard.enabled=true,networkPolicy.enabled=true,mode=twin,podDisruptionBudget.minAvailable=1",
        "--set=serviceAccount.create=false,serviceAccount.name=default,rbac.create=false,crds.install=false,returnTwins=false",
        "--set=extraArgs[0]=-v=4,featureGates=HPAConfigurableSyncPeriod=true,bindAddress=0.0.0.0,priorityClassName=system-cluster-critical",
        "--set=podMetrics.enabled=true,podMetrics.serve.enabled=true,networkPolicy.enabled=true,podMetrics.prometheus.main=http://main:9090",
        &format!(
            "{watched},podMetrics.enabled=true,podMetrics.serve.enabled=true,podMetrics.serve.secretName=own,podMetrics.serve.caBundle=PEM"
        ),
        // A release of an earlier chart has no such values.
        "--set=podMetrics=null",
        "--set=rbac.scaledRefKinds[0].apiGroup=argoproj.io,rbac.scaledRefKinds[0].kind=Rollout",
        r#"--set-json=extraObjects=[{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"{{ .Release.Name }}-own"}}]"#,
    ] {
        let (code, objects, error) = rendered(&cluster, &[IMAGE, values]);
        assert_eq!(code, Some(0), "{values}: {error}");
        let file = cluster.path("rendered.yaml");
        fs::write(&file, objects).unwrap();
        cluster.ok(&format!("apply --dry-run=server -f {}", file.display()));
    }
}

#[test]
fn the_account_may_scale_every_built_in_kind_and_its_lease_has_the_priority_of_an_election() {
    let cluster = cluster();
    let namespace = cluster.genuine_namespace().unwrap();
    let values = "--set=mode=replace,crds.install=false,fullnameOverride=own";
    let (_, objects, _) = rendered(&cluster, &[IMAGE, values, "--no-hooks"]);
    cluster.apply(&objects);
    let account = format!("--as=system:serviceaccount:{namespace}:own");
    let level = cluster.object("prioritylevelconfiguration leader-election");
    let level = format!(
        "Prioritylevel-Uid: {}",
        level["metadata"]["uid"].as_str().unwrap()
    );
    let lease = format!("/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases/own");
    until(Duration::from_mins(1), || {
        let (_, _, headers) = cluster.run(&format!("get --raw {lease} {account} -v=8"));
        headers.contains(&level).then_some(()).ok_or(headers)
    });
    for kind in [
        "deployments",
        "replicasets",
        "statefulsets",
        "replicationcontrollers",
    ] {
        cluster.ok(&format!(
            "auth can-i update {kind} --subresource=scale {account}"
        ));
    }
    cluster.ok(&format!(
        "delete -f {}",
        cluster.path("objects.yaml").display()
    ));
}

#[test]
fn the_limits_for_a_large_cluster_are_the_default_and_extra_arguments_replace_them() {
    let cluster = cluster();
    let own = ["--kube-api-qps=500", "--adapter-qps=20"];
    for (value, limits) in [
        ("mode=replace", &own[..]),
        // A release of an earlier chart has no such values.
        ("requestsPerSecond=null", &own),
        (
            "requestsPerSecond.adapters=80",
            &["--kube-api-qps=500", "--adapter-qps=80"],
        ),
        // This flag has always applied to adapters, too.
        ("extraArgs[0]=--kube-api-qps=5", &["--kube-api-qps=5"]),
        (
            "extraArgs[0]=--kube-api-qps=200,requestsPerSecond.adapters=5",
            &["--adapter-qps=5", "--kube-api-qps=200"],
        ),
    ] {
        let (_, objects, error) = rendered(&cluster, &[IMAGE, "--set", value]);
        let flags = objects
            .lines()
            .map(|line| line.trim().replace(['"', ' '], ""));
        let flags = flags.filter_map(|line| Some(line.strip_prefix('-')?.to_owned()));
        let flags: Vec<_> = flags.filter(|flag| flag.contains("-qps=")).collect();
        assert_eq!(flags, limits, "{value}: {error}");
    }
}

#[test]
fn a_low_memory_limit_lowers_the_default_request() {
    let cluster = cluster();
    for (limit, has_default) in [("128Mi", false), ("256Mi", true), ("1Gi", true)] {
        let value = format!("resources.limits.memory={limit}");
        let (_, objects, error) = rendered(&cluster, &[IMAGE, "--set", &value]);
        assert!(objects.contains(&format!("memory: {limit}")), "{error}");
        assert_eq!(objects.contains("memory: 160Mi"), has_default, "{limit}");
    }
}

#[test]
fn decisions_are_kept_to_loopback_unless_a_value_opens_them() {
    let cluster = cluster();
    // A release of an earlier chart has no such value.
    for (value, readers) in [
        ("mode=twin", "loopback"),
        ("decisionReaders=null", "loopback"),
        ("decisionReaders=any", "any"),
    ] {
        let (_, objects, error) = rendered(&cluster, &[IMAGE, "--set", value]);
        assert!(
            objects.contains(&format!("- --decision-readers={readers}\n")),
            "{value}: {error}"
        );
    }
}

#[test]
fn wrong_values_are_refused_with_their_path() {
    let cluster = cluster();
    for (value, path) in [
        ("mode=shade", "'/mode'"),
        ("replicaCount=two", "'/replicaCount'"),
        ("image.tagg=1", "'tagg'"),
        (
            "prometheus.serviceMonitor.enable=true",
            "'/prometheus/serviceMonitor'",
        ),
        (
            "podMetrics.serve.enabled=true",
            "without podMetrics.enabled",
        ),
        (
            "mode=metrics,podMetrics.serve.secretName=own",
            "also set caBundle",
        ),
        ("mode=metrics,hostNetwork=true", "the kubelet's port"),
        ("watchNamespace=Shop", "'/watchNamespace'"),
        (
            "rbac.scaledRefKinds[0].kind=rollouts",
            "'/rbac/scaledRefKinds/0'",
        ),
        (
            "image.repository=",
            "image.repository: there is no public image",
        ),
    ] {
        let (code, _, error) = rendered(&cluster, &[IMAGE, &format!("--set={value}")]);
        assert_eq!(code, Some(1), "{value}");
        assert!(error.contains(path), "{value}: {error}");
    }
}

#[test]
fn no_helm_command_strands_a_twin_or_changes_its_replicas() {
    let cluster = cluster();
    let namespace = cluster.genuine_namespace().unwrap();
    cluster.ok("create deployment web --image=example/web --replicas=3");
    cluster.ok("autoscale deployment web --min=1 --max=5 --cpu=80%");
    let before = cluster.object("deployment web");
    typed(
        &cluster,
        &format!(
            "helm install flyball deploy/chart -n flyball --create-namespace --wait {IMAGE}
            helm upgrade flyball deploy/chart -n flyball --wait --reuse-values --set mode=twin
            flyball adopt --all -n {namespace}

            refusal=$(helm upgrade flyball deploy/chart -n flyball {IMAGE} 2>&1) && exit 1
            echo \"$refusal\" | grep 'flyball adopt --to native --all --namespace {namespace}'

            helm rollback flyball 1 -n flyball --wait
            kubectl get hpa web -n {namespace}

            helm rollback flyball 2 -n flyball --wait
            flyball adopt --all -n {namespace}
            kubectl get fhpa web -n {namespace}
            helm uninstall flyball -n flyball
            kubectl delete namespace flyball"
        ),
    );
    let after = cluster.object("deployment web");
    assert_eq!(
        before["metadata"]["generation"],
        after["metadata"]["generation"]
    );
    assert_eq!(after["spec"]["replicas"], 3);
    cluster.ok("get hpa web");
    // The definition stays, without a twin.
    let twins = cluster.object("fhpa -A");
    assert_eq!(twins["items"], json!([]));
    cluster.ok("delete crd horizontalpodautoscalers.autoscaling.flyball.dev");
}

/// A node for the namespace `flyball`.
fn node() -> Node {
    let server = Server {
        kubectl: tools().join("kubectl"),
        state: genuine::read(&genuine::state_file().unwrap()),
    };
    Node::start(server, "flyball")
}

/// Gives the reader's folder `deploy`, and the page's `my-values.yaml` with `more_values`.
fn prepare_folder(cluster: &Cluster, more_values: &str) {
    let page = fs::read_to_string(workspace().join("docs/install.md")).unwrap();
    let values = blocks(&page, "yaml").next().unwrap();
    fs::write(
        cluster.path("my-values.yaml"),
        format!("{values}\n{more_values}"),
    )
    .unwrap();

    if !cluster.path("deploy").exists() {
        symlink(workspace().join("deploy"), cluster.path("deploy")).unwrap();
    }
}

/// Runs commands as the page's reader does, beside a node.
fn typed(cluster: &Cluster, commands: &str) {
    let state = genuine::read(&genuine::state_file().unwrap());
    let _node = node();
    prepare_folder(cluster, "");

    let mut shell = cluster.shell(&format!("set -x\n{commands}"));
    shell
        .current_dir(cluster.path(""))
        .env("KUBECONFIG", state["kubeconfig"].as_str().unwrap());
    let (code, output, error) = run(&mut shell);
    assert_eq!(code, Some(0), "{output}\n{error}");
}
