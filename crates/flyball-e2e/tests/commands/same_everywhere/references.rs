//! Every command, and the engine of the web UI, finds the same autoscalers and the same targets in the same files.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flyball_e2e::process::{flyball, run};
use serde_json::{Value, json};

use super::{deployment, hpa};

/// Six cores at 60% need 5 pods of the right workload, which requests 2 cores, and all 30 of one that requests 100m.
const LOAD: &str = "6";

struct Case {
    name: &'static str,
    files: Vec<(&'static str, Vec<Value>)>,
    /// The `namespace/name` of each HPA. The first is simulated.
    autoscalers: &'static [&'static str],
    /// Whether a controller would find the targets.
    works: bool,
}

fn placed(mut object: Value, namespace: &str) -> Value {
    if !namespace.is_empty() {
        object["metadata"]["namespace"] = namespace.into();
    }
    object
}

fn workload(kind: &str, namespace: &str, cpu: &str) -> Value {
    let mut workload = deployment();
    workload["kind"] = kind.into();
    let spec = &mut workload["spec"];
    spec.as_object_mut().unwrap().remove("replicas");
    spec["selector"]["matchLabels"]["app"] = kind.into();
    spec["template"]["metadata"]["labels"]["app"] = kind.into();
    spec["template"]["spec"]["containers"][0]["resources"]["requests"]["cpu"] = cpu.into();
    placed(workload, namespace)
}

fn autoscaler(name: &str, kind: &str, namespace: &str) -> Value {
    let mut hpa = hpa();
    hpa["metadata"]["name"] = name.into();
    hpa["spec"]["maxReplicas"] = 30.into();
    hpa["spec"]["scaleTargetRef"]["kind"] = kind.into();
    placed(hpa, namespace)
}

fn rollout() -> Vec<Value> {
    let version = "argoproj.io/v1alpha1";
    let spec = json!({"selector": {"matchLabels": {"app": "Deployment"}}, "workloadRef": hpa()["spec"]["scaleTargetRef"]});
    let rollout = json!({"apiVersion": version, "kind": "Rollout", "metadata": {"name": "web"}, "spec": spec});
    let mut hpa = autoscaler("web", "Rollout", "prod");
    hpa["spec"]["scaleTargetRef"]["apiVersion"] = version.into();
    vec![
        workload("Deployment", "staging", "100m"),
        workload("Deployment", "prod", "2"),
        placed(rollout, "prod"),
        hpa,
    ]
}

/// A Deployment, its ScaledObject, and the HPA that KEDA has created.
fn keda() -> Vec<Value> {
    let trigger = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "60"}});
    let spec = json!({"scaleTargetRef": {"name": "web"}, "minReplicaCount": 2, "maxReplicaCount": 30, "triggers": [trigger]});
    let scaled = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"}, "spec": spec});
    let mut hpa = autoscaler("keda-hpa-web", "Deployment", "shop");
    hpa["metadata"]["uid"] = "1".into();
    hpa["metadata"]["ownerReferences"] = json!([{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "web", "uid": "2", "controller": true}]);
    vec![
        workload("Deployment", "shop", "2"),
        placed(scaled, "shop"),
        hpa,
    ]
}

fn cases() -> [Case; 8] {
    let case = |name, objects, autoscalers| Case {
        name,
        files: vec![("web.yaml", objects)],
        autoscalers,
        works: true,
    };
    let with_old_copy = |name, kind| {
        let mut case = case(
            name,
            vec![workload("Deployment", "", "2"), autoscaler("web", kind, "")],
            &["default/web"],
        );
        case.files
            .insert(0, ("a-old.yaml", vec![workload("Deployment", "", "100m")]));
        case
    };
    let in_shop = |kind| {
        vec![
            workload("Deployment", "shop", "2"),
            autoscaler("web", kind, ""),
        ]
    };
    let namesakes = vec![
        workload("StatefulSet", "", "100m"),
        workload("Deployment", "", "2"),
        autoscaler("front", "Deployment", ""),
        autoscaler("store", "StatefulSet", ""),
    ];
    [
        case(
            "a workloadRef with a namesake in another namespace",
            rollout(),
            &["prod/web"],
        ),
        case(
            "a ScaledObject with its HPA",
            keda(),
            &["shop/keda-hpa-web"],
        ),
        with_old_copy("an old copy of the target", "Deployment"),
        with_old_copy("the same with a kind in lower case", "deployment"),
        case(
            "a kind in lower case and no namespace",
            in_shop("deployment"),
            &["shop/web"],
        ),
        Case {
            works: false,
            ..case("a kind in capitals", in_shop("DEPLOYMENT"), &["shop/web"])
        },
        case(
            "a ScaledObject alone",
            keda()[..2].to_vec(),
            &["shop/keda-hpa-web"],
        ),
        case(
            "two kinds with one name",
            namesakes,
            &["default/front", "default/store"],
        ),
    ]
}

/// The address of a Prometheus that knows autoscalers, but has no past of any.
fn empty_prometheus() -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let mut reader = BufReader::new(&stream);
            let head: Vec<_> = reader
                .by_ref()
                .lines()
                .map_while(Result::ok)
                .take_while(|line| !line.is_empty())
                .collect();
            let length = head.iter().find_map(|line| {
                line.to_lowercase()
                    .strip_prefix("content-length: ")?
                    .parse()
                    .ok()
            });
            let _ = reader.read_exact(&mut vec![0; length.unwrap_or(0)]);
            let body = if head.concat().contains("query_range") {
                json!({"resultType": "matrix", "result": []})
            } else {
                json!({"resultType": "vector", "result": [{"metric": {}, "value": [1, "1"]}]})
            };
            let body = json!({"status": "success", "data": body}).to_string();
            let _ = write!(
                stream,
                "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
                body.len()
            );
        }
    });
    address
}

fn text(objects: &[Value]) -> String {
    objects
        .iter()
        .map(Value::to_string)
        .collect::<Vec<_>>()
        .join("\n---\n")
}

/// Checks the JSON of `explain`, from the CLI or from the web UI.
fn check_explained(case: &Case, reports: &[&Value]) {
    let names: Vec<_> = reports.iter().map(|report| &report["autoscaler"]).collect();
    assert_eq!(names, case.autoscalers, "{}", case.name);
    let answer = reports[0]["answer"]["text"].as_str().unwrap();
    assert!(
        !answer.contains("not in the files"),
        "{}: {answer}",
        case.name
    );
    assert_eq!(
        answer.contains("scales nothing"),
        !case.works,
        "{}: {answer}",
        case.name
    );
}

fn check_commands(case: &Case, folder: &Path, prometheus: &str) {
    let output = |line: &str, code: i32| {
        let (found, out, error) = run(flyball()
            .args(line.split(' '))
            .current_dir(folder)
            .env("XDG_CACHE_HOME", folder));
        assert_eq!(
            found,
            Some(code),
            "{}: flyball {line}\n{error}{out}",
            case.name
        );
        (out, error)
    };
    let json = |line: &str| {
        serde_json::from_str::<Value>(&output(&format!("{line} -o json"), 0).0).unwrap()
    };
    let first = case.autoscalers[0].split('/').nth(1).unwrap();

    let (simulated, notes) = output(&format!("simulate in --hpa {first} --load {LOAD}"), 0);
    assert!(
        simulated.starts_with("Scales up from 2 to 5 pods"),
        "{}: {simulated}",
        case.name
    );
    assert!(!notes.contains("both scale"), "{}: {notes}", case.name);
    assert_eq!(
        notes.contains("would scale nothing"),
        !case.works,
        "{}: {notes}",
        case.name
    );
    output(&format!("tune in --hpa {first} --load {LOAD} --runs 5"), 0);
    output("lint in", i32::from(!case.works));
    output("validate in", 0);
    output("convert --to v2 in", 0);
    check_explained(
        case,
        &json("explain -f in")
            .as_array()
            .unwrap()
            .iter()
            .collect::<Vec<_>>(),
    );
    assert_eq!(
        json("capacity -f in")["controllers"][0]["autoscalers"],
        case.autoscalers.len(),
        "{}",
        case.name
    );
    let (_, replayed) = output("replay records.jsonl --with in", 6);
    assert!(replayed.contains(first), "{}: {replayed}", case.name);
    let tested = json(&format!("backtest -f in --prometheus {prometheus}"));
    let tested = tested["autoscalers"].as_array().unwrap().iter();
    let namespaces: Vec<_> = tested.map(|row| row["namespace"].as_str()).collect();
    let expected: Vec<_> = case
        .autoscalers
        .iter()
        .map(|name| name.split('/').next())
        .collect();
    assert_eq!(namespaces, expected, "{}", case.name);
}

fn check_web_ui(case: &Case) {
    let respond = |route, request| {
        serde_json::from_str::<Value>(&flyball_panel_engine::respond(route, request).unwrap().text)
            .unwrap()
    };
    let file = |name: &str, objects: &[Value]| json!({"name": name, "base64": STANDARD.encode(text(objects))});
    let files: Vec<_> = case
        .files
        .iter()
        .map(|(name, objects)| file(name, objects))
        .collect();
    // The web UI has no --hpa, and an amount is for one autoscaler.
    let load = if case.autoscalers.len() == 1 {
        LOAD
    } else {
        "x1"
    };
    let read = respond("service", json!({"files": files, "load": load}));
    let understood = read["understood"].to_string();
    assert_eq!(
        understood.matches(" is scaled ").count(),
        case.autoscalers.len(),
        "{}: {read}",
        case.name
    );
    assert!(
        load != LOAD || !read["text"].as_str().unwrap().contains("100m"),
        "{}: {read}",
        case.name
    );
    let has_error = read["lint"]["findings"]
        .as_array()
        .unwrap()
        .iter()
        .any(|one| one["severity"] == "error");
    assert_eq!(has_error, !case.works, "{}: {read}", case.name);

    let all: Vec<_> = case
        .files
        .iter()
        .flat_map(|(_, objects)| objects.clone())
        .collect();
    let explained = respond("explain", json!({"file": file("paste", &all)}));
    let reports = explained["reports"].as_array().unwrap().iter();
    check_explained(case, &reports.map(|one| &one["report"]).collect::<Vec<_>>());
}

#[test]
fn every_command_and_the_web_ui_follow_references_in_the_same_way() {
    let prometheus = empty_prometheus();
    for case in cases() {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("in")).unwrap();
        fs::write(folder.path().join("records.jsonl"), "").unwrap();
        for (name, objects) in &case.files {
            fs::write(folder.path().join("in").join(name), text(objects)).unwrap();
        }
        check_commands(&case, folder.path(), &prometheus);
        check_web_ui(&case);
    }
}
