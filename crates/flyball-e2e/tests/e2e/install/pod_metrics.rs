//! The commands of `docs/pod-metrics.md`, with the chart's permissions: first Flyball scales on a MetricSource, and then the real
//! autoscaler does, through the real aggregator, alone and with `--assist`.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::time::{Duration, Instant};

use flyball_e2e::deadline::until;
use flyball_e2e::markdown::{blocks, commands};
use flyball_e2e::process::{run, workspace};
use serde_json::{Value, json};

use super::{IMAGE, cluster, node, prepare_folder, rendered};
use crate::genuine;
use crate::kubectl::Cluster;

const SOON: Duration = Duration::from_mins(2);
const API: &str = "/apis/custom.metrics.k8s.io/v1beta2";
const SERVICE: &str = "apiservice/v1beta2.custom.metrics.k8s.io";
const SERVING: &str = "--set=podMetrics.enabled=true,podMetrics.serve.enabled=true";
/// The account of the built-in autoscaler in a cluster made with kubeadm.
const BUILT_IN: &str = "--as=system:serviceaccount:kube-system:horizontal-pod-autoscaler";

#[test]
fn the_page_leads_to_both_controllers_scaling_and_uninstalling_leaves_no_api() {
    let cluster = cluster();
    let _node = node();
    let page = fs::read_to_string(workspace().join("docs/pod-metrics.md")).unwrap();
    let [install, adopt, serve] = blocks(&page, "sh").collect::<Vec<_>>()[..] else {
        panic!("the page has other blocks");
    };
    let port = busy_pods(&cluster).to_string();
    for (line, text) in blocks(&page, "console").flat_map(commands) {
        if let Some(file) = line.strip_prefix("cat ") {
            fs::write(cluster.path(file), text.replace("8080", &port)).unwrap();
        }
    }
    // The pods are on loopback.
    prepare_folder(&cluster, "podMetrics: {hostNetwork: true}");
    typed(&cluster, install);
    typed(&cluster, adopt);
    grows(&cluster);
    let explained = typed(&cluster, "flyball explain web | tr -s ' \n' ' '");
    assert!(explained.contains("2 of 2 pods answered"), "{explained}");

    typed(&cluster, "kubectl delete fhpa web");
    typed(&cluster, &format!("{} --set mode=assist", serve.trim_end()));
    // An upgrade keeps the certificate.
    let authority = cluster.object(SERVICE)["spec"]["caBundle"].take();
    let again = "helm upgrade flyball deploy/chart -n flyball --reuse-values --dry-run=server";
    assert!(typed(&cluster, again).contains(authority.as_str().unwrap()));
    each_replica_serves(&cluster);
    only_allowed_users_get_values(&cluster);
    typed(
        &cluster,
        "kubectl scale deployment web --replicas=2; kubectl apply -f hpa.yaml",
    );
    grows(&cluster);
    is_assisted(&cluster);

    // The HPA still needs its source.
    typed(&cluster, "! helm uninstall flyball -n flyball");
    cluster.ok("delete metricsource web");
    typed(&cluster, "helm uninstall flyball -n flyball");
    let left =
        cluster.ok("get apiservices,priorityclasses,clusterrolebindings,rolebindings -A -o name");
    assert!(!left.contains("custom.metrics"), "{left}");
    assert!(!left.contains("/flyball"), "{left}");
    cluster.ok("delete namespace flyball --timeout=2m");
    cluster.ok("delete crd -l app.kubernetes.io/name=flyball");
}

#[test]
fn a_serving_shadow_may_write_statuses_and_reach_a_dns_cache_and_nodes() {
    let values = "--set=networkPolicy.enabled=true,podMetrics.prometheus.main=http://main:9090";
    let nodes = "--set=networkPolicy.egress[0].to[0].ipBlock.cidr=192.0.2.0/24";
    let (_, objects, error) = rendered(&cluster(), &[IMAGE, SERVING, values, nodes]);
    for part in [
        "--mode=shadow",
        "resources: [metricsources/status]",
        "port: 53",
        "cidr: 192.0.2.0/24",
    ] {
        assert!(objects.contains(part), "{part}\n{objects}{error}");
    }
}

#[test]
fn values_leave_out_what_a_team_does_not_want() {
    let cluster = cluster();
    for (values, unwanted) in [
        ("mode=metrics", "/scale"),
        ("mode=metrics", "leases"),
        (
            "mode=metrics,podMetrics.serve.preview=true",
            "group: custom.metrics.k8s.io",
        ),
        (
            "mode=metrics,podMetrics.serve.certManager.enabled=true",
            "kind: Secret",
        ),
        ("rbac.create=false", "rbac.authorization.k8s.io"),
    ] {
        let (_, usual, _) = rendered(&cluster, &[IMAGE, SERVING, "--set=mode=twin"]);
        let (_, objects, error) = rendered(
            &cluster,
            &[IMAGE, SERVING, "--set=mode=twin", "--set", values],
        );
        assert!(
            usual.contains(unwanted) && objects.contains("kind: Deployment"),
            "{error}"
        );
        assert!(!objects.contains(unwanted), "{values}: {unwanted}");
    }
}

#[test]
fn another_adapter_keeps_the_api() {
    let cluster = cluster();
    let other = json!({
        "apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1beta1.custom.metrics.k8s.io"},
        "spec": {
            "group": "custom.metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
            "service": {"namespace": "monitoring", "name": "adapter"},
        },
    });
    cluster.apply(&other.to_string());

    let (_, objects, _) = rendered(&cluster, &[IMAGE, SERVING]);
    let mut objects = objects.split("\n---\n");
    cluster.apply(
        objects
            .find(|one| one.contains("kind: APIService"))
            .unwrap(),
    );
    let group = until(SOON, || {
        let (_, group, _) = cluster.run("get --raw /apis/custom.metrics.k8s.io");
        let has_both = group.contains("v1beta1") && group.contains("v1beta2");
        serde_json::from_str::<Value>(&group)
            .ok()
            .filter(|_| has_both)
            .ok_or(group)
    });
    assert_eq!(group["preferredVersion"]["version"], "v1beta1");

    // A release in another namespace can't have the same version.
    let mut helm = cluster.shell(&format!(
        "helm install flyball deploy/chart -n other {IMAGE} {SERVING}"
    ));
    let (_, _, error) = run(helm.current_dir(workspace()));
    assert!(error.contains("/flyball-metrics serves v1beta2"), "{error}");

    cluster.ok(&format!(
        "delete {SERVICE} apiservice/v1beta1.custom.metrics.k8s.io"
    ));
}

/// Runs commands in the folder with the page's files, and returns what they print.
#[track_caller]
fn typed(cluster: &Cluster, commands: &str) -> String {
    let (code, out, error) = run(cluster.shell(commands).current_dir(cluster.path("")));
    assert_eq!(code, Some(0), "{commands}\n{out}{error}");
    out
}

/// The Deployment `web`, with two running pods that count 100 requests each second. Returns their port.
#[expect(
    clippy::disallowed_methods,
    reason = "another process computes the rate in real time"
)]
fn busy_pods(cluster: &Cluster) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let start = Instant::now();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let mut lines = BufReader::new(&stream).lines().map_while(Result::ok);
            lines.find(String::is_empty);
            let page = format!("http_requests_total {}\n", start.elapsed().as_millis() / 10);
            let head = format!("connection: close\r\ncontent-length: {}", page.len());
            let _ = write!(stream, "HTTP/1.1 200 OK\r\n{head}\r\n\r\n{page}");
        }
    });
    cluster.ok("create deployment web --image=example/web --replicas=2");
    for pod in pods(cluster, "pods") {
        let mut status = genuine::status(&pod);
        status["podIP"] = json!("127.0.0.1");
        status["podIPs"] = json!([{"ip": "127.0.0.1"}]);
        let name = pod["metadata"]["name"].as_str().unwrap();
        let patch = json!({"status": status});
        cluster.ok(&format!(
            "patch pod {name} --subresource=status --type=merge -p '{patch}'"
        ));
    }
    port
}

/// Waits until there are two of these pods.
fn pods(cluster: &Cluster, which: &str) -> Vec<Value> {
    until(SOON, || {
        let pods = cluster.object(which)["items"].as_array().cloned().unwrap();
        let number = pods.len();
        (number == 2)
            .then_some(pods)
            .ok_or_else(|| format!("{number} pods"))
    })
}

#[track_caller]
fn grows(cluster: &Cluster) {
    until(SOON, || {
        let replicas = cluster.object("deployment web")["spec"]["replicas"].as_i64();
        let why = || cluster.run("describe hpa,fhpa,metricsource").1;
        (replicas > Some(2)).then_some(()).ok_or_else(why)
    });
}

/// The built-in controller's own sync can come first. Then the workload is made too small again.
fn is_assisted(cluster: &Cluster) {
    cluster.ok(r#"patch hpa web --type=merge -p {"spec":{"behavior":null}}"#);
    cluster.ok("annotate hpa web autoscaling.flyball.dev/sync-period-seconds=3");
    until(SOON, || {
        let events = cluster.ok("get events --field-selector reason=Assisted");
        if events.contains("Flyball has woken the built-in controller") {
            return Ok(());
        }
        cluster.ok("scale deployment web --replicas=2");
        grows(cluster);
        Err(cluster.run("describe hpa").1)
    });
}

fn values(cluster: &Cluster) -> String {
    let namespace = cluster.genuine_namespace().unwrap();
    format!("get --raw {API}/namespaces/{namespace}/pods/*/http_requests_per_second")
}

/// Only one of them has the Lease. Without kube-proxy, the Service has to name the pod.
fn each_replica_serves(cluster: &Cluster) {
    for pod in pods(cluster, "pods -n flyball") {
        let address = pod["status"]["podIP"].as_str().unwrap();
        let patch = json!({"spec": {"type": "ExternalName", "externalName": address}});
        cluster.ok(&format!(
            "patch service flyball-metrics -n flyball -p '{patch}'"
        ));
        let direct = format!("--server=https://{address}:10250 --insecure-skip-tls-verify");
        until(SOON, || {
            let (_, ready, _) = cluster.run(&format!("get --raw /readyz {direct}"));
            let (_, list, error) = cluster.run(&format!("{} {BUILT_IN}", values(cluster)));
            let has_values = ready == "ok" && list.matches("describedObject").count() == 2;
            has_values.then_some(()).ok_or(ready + &list + &error)
        });
        let (_, _, error) = cluster.run(&format!("{} {direct}", values(cluster)));
        assert!(error.contains("Unauthorized"), "{error}");
    }
}

fn only_allowed_users_get_values(cluster: &Cluster) {
    let namespace = cluster.genuine_namespace().unwrap();
    let total = format!(
        "{API}/namespaces/{namespace}/metricsources.metrics.flyball.dev/web/http_requests_per_second"
    );
    let total = cluster.ok(&format!("get --raw {total} {BUILT_IN}"));
    assert!(total.contains(r#""kind":"MetricSource""#), "{total}");
    let (_, _, error) = cluster.run(&format!("{} --as=guest", values(cluster)));
    assert!(error.contains("Forbidden"), "{error}");
    let state = genuine::read(&genuine::state_file().unwrap());
    let audit = fs::read_to_string(state["audit_log"].as_str().unwrap()).unwrap();
    let own = || {
        (audit.lines())
            .filter(|line| line.contains(r#""username":"system:serviceaccount:flyball:flyball""#))
    };
    assert!(own().any(|line| line.contains("/subjectaccessreviews")));
    let refused =
        own().find(|line| line.contains("metricsources") && line.contains(r#""code":403"#));
    assert_eq!(refused, None);
}
