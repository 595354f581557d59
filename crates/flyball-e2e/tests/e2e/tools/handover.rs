//! Who determines the size of a Deployment with an autoscaler: as long as a manifest or chart sets `spec.replicas`, each apply
//! resets it. After each documented way of handing the field over, no apply does. `docs/migrate.md` shows the same commands.

use std::path::PathBuf;
use std::process::Command;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{run, workspace};
use flyball_e2e::words::words;
use serde_json::{Value, json};

use crate::kubectl::Cluster;

/// The size for which the autoscaler of these tests asks.
const SIZE: i64 = 4;

fn manifest(cluster: &Cluster, image: &str, replicas: Option<i64>) -> String {
    let mut deployment = json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "shop"},
        "spec": {
            "selector": {"matchLabels": {"app": "shop"}},
            "template": {
                "metadata": {"labels": {"app": "shop"}},
                "spec": {"containers": [{"name": "shop", "image": image}]},
            },
        },
    });
    if let Some(replicas) = replicas {
        deployment["spec"]["replicas"] = replicas.into();
    }
    let path = cluster.path("shop.yaml");
    std::fs::write(&path, deployment.to_string()).unwrap();
    path.display().to_string()
}

/// Waits until the autoscaler has set the size.
#[track_caller]
fn until_scaled(cluster: &Cluster) {
    until(std::time::Duration::from_mins(1), || {
        let object = cluster.object("deploy shop");
        if object["spec"]["replicas"] == SIZE {
            return Ok(());
        }
        Err(object["spec"].to_string())
    });
}

/// A Deployment that was applied with two replicas and is scaled by an autoscaler.
fn scaled(options: &str) -> Cluster {
    let cluster = Cluster::autoscaled();
    let path = manifest(&cluster, "example/shop:1", Some(2));
    cluster.ok(&format!("apply {options} -f {path}"));
    cluster.ok(&format!(
        "autoscale deployment shop --cpu=50% --min={SIZE} --max=8"
    ));
    until_scaled(&cluster);
    cluster
}

/// The size right after an apply, before the autoscaler can change it again.
#[track_caller]
fn applied(cluster: &Cluster, options: &str, path: &str) -> Value {
    let object = cluster.ok(&format!("apply {options} -f {path} -o json"));
    let object: Value = serde_json::from_str(&object).unwrap();
    object["spec"]["replicas"].clone()
}

#[test]
fn client_side_apply_keeps_the_size_once_the_last_applied_configuration_has_none() {
    let cluster = scaled("");
    let path = manifest(&cluster, "example/shop:2", Some(2));
    assert_eq!(
        applied(&cluster, "", &path),
        2,
        "a manifest with replicas resets the size"
    );
    until_scaled(&cluster);
    let edit = ["apply", "edit-last-applied", "deployment/shop"];
    let edited = run(cluster
        .kubectl()
        .args(edit)
        .env("KUBE_EDITOR", "sed -i '/^  replicas:/d'"));
    assert_eq!(edited.0, Some(0), "{edited:?}");
    for image in ["example/shop:3", "example/shop:4"] {
        let path = manifest(&cluster, image, None);
        assert_eq!(applied(&cluster, "", &path), SIZE, "{image}");
    }
}

#[test]
fn server_side_apply_keeps_the_size_once_the_manifest_has_none() {
    let cluster = scaled("--server-side");
    let path = manifest(&cluster, "example/shop:2", Some(2));
    let (code, _, error) = cluster.run(&format!("apply --server-side -f {path}"));
    assert_eq!(code, Some(1));
    assert!(
        error.contains("conflict with \"flyball\" with subresource \"scale\""),
        "{error}"
    );
    assert_eq!(
        applied(&cluster, "--server-side --force-conflicts", &path),
        2
    );
    until_scaled(&cluster);
    for image in ["example/shop:3", "example/shop:4"] {
        let path = manifest(&cluster, image, None);
        assert_eq!(applied(&cluster, "--server-side", &path), SIZE, "{image}");
    }
}

fn helm(cluster: &Cluster, line: &str) -> (Option<i32>, String, String) {
    let program: PathBuf = workspace().join("target/tools/bin/helm");
    let mut helm = Command::new(&program);
    helm.env("HOME", cluster.path("helm"))
        .env("KUBECONFIG", cluster.data().join("kubeconfig"))
        .current_dir(workspace())
        .args(words(line));
    run(&mut helm)
}

#[track_caller]
fn helm_ok(cluster: &Cluster, line: &str) -> String {
    let (code, out, error) = helm(cluster, line);
    assert_eq!(code, Some(0), "helm {line}\n{out}{error}");
    out
}

pub(crate) const CHART: &str = "crates/flyball-e2e/tests/e2e/manifests/chart";

/// The sizes that the Deployment has from the beginning of `write` on. The autoscaler soon corrects a size that a write has set.
#[track_caller]
fn sizes(cluster: &Cluster, write: impl FnOnce()) -> Vec<i64> {
    let before = cluster.object("deploy shop");
    write();
    sizes_since(cluster, &before)
}

/// The sizes in all later versions of a Deployment that is alone in its namespace.
#[track_caller]
pub(crate) fn sizes_since(cluster: &Cluster, before: &Value) -> Vec<i64> {
    let [namespace, revision] =
        ["namespace", "resourceVersion"].map(|field| before["metadata"][field].as_str().unwrap());
    let watch =
        format!("/apis/apps/v1/namespaces/{namespace}/deployments?watch=true&timeoutSeconds=1");
    let events = cluster.ok(&format!("get --raw {watch}&resourceVersion={revision}"));
    let size = |event: &str| {
        let event: Value = serde_json::from_str(event).unwrap();
        event["object"]["spec"]["replicas"].as_i64().unwrap()
    };
    let mut sizes: Vec<i64> = events.lines().map(size).collect();
    sizes.dedup();
    sizes
}

/// A release of the chart with two replicas, scaled by its autoscaler.
fn released(options: &str) -> Cluster {
    let cluster = Cluster::autoscaled();
    helm_ok(&cluster, &format!("install shop {CHART} {options}"));
    until_scaled(&cluster);
    cluster
}

/// Upgrades the release to another image. Returns the sizes from then on.
#[track_caller]
fn upgraded(cluster: &Cluster, image: &str, options: &str) -> Vec<i64> {
    let upgrade = format!("upgrade shop {CHART} --set image={image} {options}");
    let sizes = sizes(cluster, || _ = helm_ok(cluster, &upgrade));
    until_scaled(cluster);
    let spec = cluster.object("deploy shop")["spec"].clone();
    assert_eq!(spec["template"]["spec"]["containers"][0]["image"], image);
    sizes
}

#[test]
fn helm_keeps_the_size_once_the_chart_has_none() {
    let cluster = released("");
    let (code, _, error) = helm(&cluster, &format!("upgrade shop {CHART}"));
    assert_eq!(code, Some(1));
    assert!(error.contains(".spec.replicas"), "{error}");
    let forced = upgraded(&cluster, "example/shop:2", "--force-conflicts");
    assert!(forced.contains(&2), "a chart with replicas resets the size");
    for image in ["example/shop:3", "example/shop:4"] {
        let sizes = upgraded(&cluster, image, "--set replicas=null");
        assert_eq!(sizes, [SIZE], "{image}");
    }
    helm_ok(&cluster, "uninstall shop");
    assert_eq!(
        cluster.ok("get deploy,service,hpa -l app.kubernetes.io/managed-by=Helm -o name"),
        ""
    );
}

#[test]
fn a_release_of_helm_3_keeps_the_size_once_the_server_applies_a_chart_without_one() {
    let cluster = released("--server-side=false");
    for (options, size) in [("", 2), ("--set replicas=null", 1)] {
        let sizes = upgraded(&cluster, "example/shop:2", options);
        assert!(sizes.contains(&size), "{options}: {sizes:?}");
        helm_ok(&cluster, "rollback shop 1");
        until_scaled(&cluster);
    }
    for (image, options) in [
        ("example/shop:3", "--server-side=true"),
        ("example/shop:4", ""),
    ] {
        let sizes = upgraded(&cluster, image, &format!("--set replicas=null {options}"));
        assert_eq!(sizes, [SIZE], "{image}");
    }
}

#[test]
fn helm_installs_upgrades_and_removes_the_projects_own_chart() {
    let cluster = Cluster::plane();
    // The hook that returns twins is a Job, and the embedded API server runs none.
    let options = "deploy/chart --set image.repository=example/flyball,networkPolicy.enabled=true,returnTwins=false";
    let notes = helm_ok(
        &cluster,
        &format!("install flyball {options} --set mode=twin"),
    );
    assert!(notes.contains("flyball adopt hpa/NAME"), "{notes}");
    helm_ok(
        &cluster,
        &format!("upgrade flyball {options} --set mode=replace,replicaCount=3"),
    );
    assert_eq!(cluster.object("deploy flyball")["spec"]["replicas"], 3);
    helm_ok(&cluster, "uninstall flyball");
    assert_eq!(
        cluster.ok("get deploy,pdb,netpol,roles,clusterroles -o name"),
        ""
    );
}

#[test]
fn helm_installs_upgrades_and_removes_its_own_example_chart() {
    let cluster = Cluster::autoscaled();
    let chart = cluster.path("shop").display().to_string();
    helm_ok(&cluster, &format!("create {chart}"));
    let options = format!(
        "shop {chart} --wait --set autoscaling.enabled=true,autoscaling.minReplicas={SIZE}"
    );
    helm_ok(&cluster, &format!("install {options}"));
    until_scaled(&cluster);
    let upgrade = format!("upgrade {options},image.tag=2,ingress.enabled=true");
    assert_eq!(sizes(&cluster, || _ = helm_ok(&cluster, &upgrade)), [SIZE]);
    cluster.ok("get ingress shop");
    helm_ok(&cluster, "uninstall shop --wait");
    assert_eq!(cluster.ok("get deploy,hpa,ingress -o name"), "");
}
