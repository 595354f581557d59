//! Each assumption has the value of a flag, else that of the input, else its default. A cluster, its export, its bundle and the web UI agree.

use std::time::SystemTime;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flyball_api::time;
use flyball_e2e::pod_forms::as_list;
use flyball_e2e::repository::Repository;
use flyball_e2e::static_cluster::serve;
use serde_json::{Value, json};

use super::{ANNOTATION, deployment, hpa};

const LOAD: &str = "3..12";

/// One assumption.
struct Row {
    /// Objects that don't show its value.
    plain: Vec<Value>,
    /// The same objects with the evidence.
    shown: Vec<Value>,
    /// The flag that gives the plain objects the value of the evidence.
    same: &'static str,
    /// A flag with another value.
    other: &'static str,
    /// The beginning of the note on its default.
    default: Option<&'static str>,
}

fn ago(seconds: i64) -> String {
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis();
    time::print(i64::try_from(now).unwrap() - seconds * 1000)
}

/// Ten pods at their target, which the built-in controller scales. The HPA is first.
fn running() -> Vec<Value> {
    let mut hpa = hpa();
    hpa["spec"]["maxReplicas"] = 60.into();
    hpa["metadata"]["managedFields"] = json!([{"manager": "kube-controller-manager", "operation": "Update", "subresource": "status", "time": ago(10)}]);
    hpa["status"] = json!({"currentReplicas": 10, "desiredReplicas": 10});

    let mut web = deployment();
    web["spec"]["replicas"] = 10.into();
    web["status"] = json!({"replicas": 10, "readyReplicas": 10, "updatedReplicas": 10});

    let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": ago(1020)});
    let pod = |number| {
        json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": {"name": format!("web-{number}"), "labels": {"app": "web"}},
            "spec": web["spec"]["template"]["spec"],
            "status": {"phase": "Running", "startTime": ago(1200), "conditions": [ready]},
        })
    };
    let pods: Vec<_> = (0..10).map(pod).collect();

    let mut all = [vec![hpa, web], pods].concat();
    for object in &mut all {
        let metadata = &mut object["metadata"];
        metadata["namespace"] = "shop".into();
        metadata["uid"] = metadata["name"].clone();
        metadata["creationTimestamp"] = ago(1200).into();
    }
    all
}

fn slow_pods() -> Vec<Value> {
    let [created, ready] = [2_000_000_000, 2_000_180_000].map(time::print);
    let condition =
        |kind, time| json!({"type": kind, "status": "True", "lastTransitionTime": time});

    let mut all = running();
    for pod in &mut all[2..] {
        pod["metadata"]["creationTimestamp"] = json!(created);
        pod["status"]["conditions"] = json!([
            condition("PodScheduled", &created),
            condition("Ready", &ready)
        ]);
        pod["status"]["containerStatuses"] =
            json!([{"name": "app", "state": {"running": {"startedAt": created}}}]);
    }
    all
}

fn sampled(window: &str, cpu: &str) -> Vec<Value> {
    let mut all = running();
    let sample = |pod: &Value| {
        json!({"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetrics", "metadata": pod["metadata"], "timestamp": ago(5),
            "window": window, "containers": [{"name": "app", "usage": {"cpu": cpu}}]})
    };
    all.extend(all[2..].iter().map(sample).collect::<Vec<_>>());
    all
}

fn with_controller(mut all: Vec<Value>, flag: &str) -> Vec<Value> {
    let name = "kube-controller-manager";
    let command = [name, &format!("--horizontal-pod-autoscaler-{flag}")];
    all.push(json!({
        "apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": "kube-system", "labels": {"component": name}},
        "spec": {"containers": [{"name": name, "image": name, "command": command}]},
    }));
    all
}

fn annotated(name: &str, value: &str) -> Vec<Value> {
    let mut all = running();
    all[0]["metadata"]["annotations"] = json!({name: value});
    all
}

fn with_query(series: &str) -> Vec<Value> {
    let query = format!("sum(rate({series}[1m]))");
    let trigger = json!({"type": "prometheus", "metadata": {"query": query, "threshold": "0.3"}});
    let metric = json!({"metric": {"name": "s0-prometheus"}, "target": {"type": "AverageValue", "averageValue": "300m"}});

    let mut all = running();
    all[0]["metadata"]["name"] = "keda-hpa-web".into();
    all[0]["metadata"]["labels"] = json!({"scaledobject.keda.sh/name": "web"});
    all[0]["spec"]["metrics"] = json!([{"type": "External", "external": metric}]);
    all.push(json!({
        "apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web", "namespace": "shop"},
        "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 2, "maxReplicaCount": 60, "triggers": [trigger]},
    }));
    all
}

#[rustfmt::skip]
fn rows() -> Vec<Row> {
    let row = |shown, same, other, default| Row { plain: running(), shown, same, other, default };
    vec![
        row(slow_pods(), "--set startup=3m", "--set startup=20s", Some("assuming that pods start")),
        row(sampled("58s", "300m"), "--metric-resolution 60s", "--metric-resolution 30s", Some("assuming the delays")),
        row(with_controller(running(), "tolerance=0.3"), "--set tolerance=0.3", "--set tolerance=0.1", None),
        row(with_controller(running(), "sync-period=1m"), "--set controller.syncPeriod=1m", "--set controller.syncPeriod=5s", None),
        row(annotated("autoscaling.flyball.dev/paused", "up"), "", "--option paused=up", None),
        row(annotated(ANNOTATION, "60"), "", "--set period=60", None),
        Row {
            plain: with_query("requests_total"),
            ..row(with_query("run_googleapis_com:request_count"), "--set metric-delay=interval=1m,lag=2m", "--set metric-delay=lag=20s", None)
        },
    ]
}

/// A folder with `export.json` and `bundle.yaml`, and the arguments for the autoscaler in the cluster itself.
fn cluster(objects: &[Value]) -> (Repository, String) {
    let name = objects[0]["metadata"]["name"].as_str().unwrap();
    let live = format!(
        "hpa/{name} -n shop -s {}",
        serve(objects.to_vec(), str::to_owned)
    );

    let folder = Repository::new(&[("export.json", &as_list(objects))]);
    let bundle = folder.flyball(&format!("bundle {live}"));
    assert_eq!(bundle.code, 0, "{bundle:?}");
    folder.write("bundle.yaml", &bundle.out);
    (folder, live)
}

fn json_of(folder: &Repository, line: &str) -> (Value, String) {
    let ended = folder.flyball(&format!("{} -o json", line.trim()));
    let json = serde_json::from_str(&ended.out).unwrap_or_else(|_| panic!("{line}: {ended:?}"));
    (json, ended.error)
}

fn in_web_ui(route: &str, request: Value) -> Value {
    serde_json::from_str(&flyball_panel_engine::respond(route, request).unwrap().text).unwrap()
}

fn dropped(folder: &Repository, name: &str) -> Value {
    json!({"name": name, "base64": STANDARD.encode(folder.read(name))})
}

#[test]
fn a_simulation_takes_each_value_from_a_flag_or_else_from_its_input() {
    for row in rows() {
        let (folder, live) = cluster(&row.shown);
        folder.write("plain.json", &as_list(&row.plain));
        let cost = |line: &str| {
            let (json, notes) = json_of(&folder, &format!("simulate {line}"));
            (json["results"][0]["pod_seconds"].as_f64().unwrap(), notes)
        };
        let loaded = |input: &str, flag: &str| cost(&format!("{input} --load {LOAD} {flag}"));

        let [same, other] = [row.same, row.other].map(|flag| loaded("plain.json", flag).0);
        assert_ne!(same.to_bits(), other.to_bits(), "{}", row.other);
        let default = row.default.unwrap_or_default();
        assert!(loaded("plain.json", "").1.contains(default), "{default}");

        for input in [&live, "export.json", "bundle.yaml"] {
            let (found, notes) = loaded(input, "");
            let both = [found, loaded(input, row.other).0];
            assert_eq!(json!(both), json!([same, other]), "{input} {}", row.other);
            assert!(row.default.is_none_or(|it| !notes.contains(it)), "{notes}");
        }

        for file in ["export.json", "bundle.yaml"] {
            let request = json!({"files": [dropped(&folder, file)], "load": LOAD});
            let read = in_web_ui("service", request);
            folder.write("web.yaml", read["text"].as_str().unwrap());
            assert_eq!(
                json!(cost("web.yaml").0),
                json!(same),
                "{file} {}",
                row.other
            );
        }
    }
}

#[test]
fn an_explanation_has_the_tolerance_of_the_controller_that_scales() {
    // The pods are 20% above their target.
    let built_in = with_controller(sampled("15s", "360m"), "tolerance=0.3");
    let mut replaced = built_in.clone();
    replaced[0]["metadata"]["managedFields"][0]["manager"] = "flyball".into();
    let given = "--horizontal-pod-autoscaler-tolerance=0.1";

    for (objects, replicas, is_assumed) in [(built_in, 10, false), (replaced, 12, true)] {
        let (folder, live) = cluster(&objects);
        let check = |report: &Value, replicas: i32, is_assumed: bool| {
            assert_eq!(report["nextSync"]["atMost"], replicas, "{report}");
            let assumed = report["assumed"].to_string();
            assert_eq!(assumed.contains("tolerance"), is_assumed, "{report}");
        };

        for input in [&live, "-f export.json", "-f bundle.yaml"] {
            let report = |flag: &str| json_of(&folder, &format!("explain {input} {flag}")).0;
            check(&report("")[0], replicas, is_assumed);
            check(&report(given)[0], 12, false);
        }
        for file in ["export.json", "bundle.yaml"] {
            let answer = in_web_ui("explain", json!({"file": dropped(&folder, file)}));
            check(&answer["reports"][0]["report"], replicas, is_assumed);
        }
    }
}

#[test]
fn lint_has_the_sync_period_of_the_controller() {
    let mut objects = running();
    objects[0]["spec"]["behavior"] = json!({"scaleDown": {"stabilizationWindowSeconds": 30}});
    let slow = with_controller(objects.clone(), "sync-period=1m");

    for (objects, is_found) in [(objects, false), (slow, true)] {
        let (folder, live) = cluster(&objects);
        let live = live.replace("hpa/web", "--live");

        for input in [&live, "export.json", "bundle.yaml"] {
            let found = json_of(&folder, &format!("lint {input} --show info")).0;
            let has_rule = found.to_string().contains("window-shorter-than-period");
            assert_eq!(has_rule, is_found, "{input}: {found}");
        }
    }
}
