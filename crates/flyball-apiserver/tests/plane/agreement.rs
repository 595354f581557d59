//! `flyball validate`, a server with the manifest as autoscaling/v2, and one with the manifest as
//! the twin (`deploy/crds`) must accept the same manifests. Error messages are not compared here.
//! `flyball-conform` compares the embedded API server with the real server.
#![expect(
    clippy::unwrap_used,
    reason = "a test that cannot go on fails by panicking"
)]

use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use flyball_api::gates::{Gate, Gates};
use flyball_apiserver::{Config, Plane};
use flyball_clock::Clock;
use flyball_manifest::Checker;
use http::{Method, Request};
use http_body_util::{BodyExt as _, Full};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use serde_json::{Value, json};
use tokio::runtime::Runtime;

const NATIVE: &str = "autoscaling/v2";
const TWIN: &str = "autoscaling.flyball.dev/v2";
const DEFINITION: &str = "deploy/crds/horizontalpodautoscalers.autoscaling.flyball.dev.yaml";

/// With this number, each field is changed in several ways; `PROPTEST_CASES` sets another number.
const CASES: u32 = 1_000;

/// A plane in memory that knows both kinds, and the rules of `flyball validate` with its gates.
struct World {
    runtime: Runtime,
    plane: Plane,
    checker: Checker,
}

impl World {
    fn new() -> Self {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .start_paused(true)
            .build()
            .unwrap();
        let gates = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
        let config = Config {
            gates,
            ..Config::in_memory(1)
        };
        let plane = runtime.block_on(Plane::open(config, Clock::starting_at(0)));
        let world = Self {
            runtime,
            plane: plane.unwrap(),
            checker: Checker::new(gates),
        };
        let file = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("../..")
            .join(DEFINITION);
        let definition: Value =
            serde_saphyr::from_str(&std::fs::read_to_string(file).unwrap()).unwrap();
        let all = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        assert_eq!(world.post(all, &definition).0, 201);
        // The new kind is served a moment later.
        let moment = Duration::from_secs(10);
        world
            .runtime
            .block_on(async { tokio::time::sleep(moment).await });
        world
    }

    fn post(&self, uri: &str, object: &Value) -> (u16, Value) {
        let request = Request::builder()
            .method(Method::POST)
            .uri(uri)
            .header("content-type", "application/json")
            .body(Full::new(Bytes::from(object.to_string())))
            .unwrap();
        self.runtime.block_on(async {
            let (parts, body) = self.plane.service().answer(request).await.into_parts();
            let bytes = body.collect().await.unwrap().to_bytes();
            (
                parts.status.as_u16(),
                serde_json::from_slice(&bytes).unwrap(),
            )
        })
    }

    /// Why a server refuses the manifest as an object of that version.
    fn refusal(&self, api_version: &str, manifest: &Value) -> Option<String> {
        let uri = format!(
            "/apis/{api_version}/namespaces/default/horizontalpodautoscalers?dryRun=All&fieldValidation=Strict"
        );
        let (code, answer) = self.post(&uri, &of_version(api_version, manifest));
        (code != 201).then(|| answer["message"].to_string())
    }

    /// The problems that `flyball validate` reports.
    fn problems(&self, api_version: &str, manifest: &Value) -> Option<String> {
        let text = of_version(api_version, manifest).to_string();
        let report = self.checker.check(text.as_bytes());
        assert_eq!(report.autoscalers, 1);
        let reported = report.problems.iter();
        let reported: Vec<_> = reported.map(|problem| problem.message.as_str()).collect();
        (!reported.is_empty()).then(|| reported.join("; "))
    }
}

fn of_version(api_version: &str, manifest: &Value) -> Value {
    let mut object = manifest.clone();
    object["apiVersion"] = api_version.into();
    object["kind"] = "HorizontalPodAutoscaler".into();
    object
}

/// A valid autoscaler with every field.
fn whole() -> Value {
    let rules = json!({
        "stabilizationWindowSeconds": 30,
        "selectPolicy": "Min",
        "tolerance": "0.1",
        "policies": [{"type": "Pods", "value": 2, "periodSeconds": 60}, {"type": "Percent", "value": 50, "periodSeconds": 15}],
    });
    let metric = json!({"name": "hits", "selector": {"matchLabels": {"a": "b"}, "matchExpressions": [{"key": "c", "operator": "In", "values": ["d"]}]}});
    let object = json!({"apiVersion": "v1", "kind": "Service", "name": "web"});
    json!({
        "metadata": {"name": "web", "labels": {"app": "web"}, "annotations": {"a": "b"}},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": 2,
            "maxReplicas": 9,
            "syncPeriodSeconds": 5,
            "behavior": {"scaleUp": rules, "scaleDown": rules},
            "metrics": [
                {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}},
                {"type": "ContainerResource", "containerResource": {"name": "memory", "container": "app", "target": {"type": "AverageValue", "averageValue": "1Gi"}}},
                {"type": "Pods", "pods": {"metric": metric, "target": {"type": "AverageValue", "averageValue": "1500m"}}},
                {"type": "Object", "object": {"metric": metric, "describedObject": object, "target": {"type": "Value", "value": 7}}},
                {"type": "External", "external": {"metric": metric, "target": {"type": "AverageValue", "averageValue": "1"}}},
            ],
        },
    })
}

/// Something odd in one place.
#[derive(Clone, Debug)]
enum Oddity {
    Missing,
    /// An unknown field, or an additional item.
    Surplus,
    Other(Value),
}

fn oddity() -> impl Strategy<Value = Oddity> {
    let values = vec![
        json!(null),
        json!(true),
        json!(-1),
        json!(0),
        json!(1),
        json!(3600),
        json!(3601),
        json!(2_147_483_648_u32),
        json!(1.5),
        json!(""),
        json!("7"),
        json!("1e3"),
        json!("-1m"),
        json!("0.0000000001"),
        json!("A b"),
        json!(".."),
        json!("a/b"),
        json!("a/b/c"),
        json!("a%b"),
        json!("x".repeat(64)),
        json!("x".repeat(300)),
        json!("cpu"),
        json!("hugepages-2Mi"),
        json!("Pods"),
        json!("External"),
        json!("Max"),
        json!("Disabled"),
        json!("Value"),
        json!("ReplicationController"),
        json!({}),
        json!([]),
        json!([null]),
        json!([{}]),
    ];
    prop_oneof![
        2 => Just(Oddity::Missing),
        1 => Just(Oddity::Surplus),
        8 => select(values).prop_map(Oddity::Other),
    ]
}

/// The paths of all values below `tree`.
fn places(tree: &Value, path: &str, found: &mut Vec<String>) {
    let mut enter = |name: &str, value: &Value| {
        let path = format!("{path}/{}", name.replace('~', "~0").replace('/', "~1"));
        places(value, &path, found);
        found.push(path);
    };
    match tree {
        Value::Object(fields) => fields.iter().for_each(|(name, value)| enter(name, value)),
        Value::Array(items) => (0..)
            .zip(items)
            .for_each(|(at, item)| enter(&i32::to_string(&at), item)),
        _ => {}
    }
}

fn change(manifest: &mut Value, at: Index, oddity: &Oddity) {
    let mut found = Vec::new();
    places(manifest, "", &mut found);
    if found.is_empty() {
        return;
    }
    let path = at.get::<String>(&found);
    let (around, name) = path.rsplit_once('/').unwrap();
    let value = manifest.pointer(path).unwrap().clone();
    match (manifest.pointer_mut(around).unwrap(), oddity) {
        (around, Oddity::Other(value)) => match around {
            Value::Array(items) => items[name.parse::<usize>().unwrap()] = value.clone(),
            fields => fields[name] = value.clone(),
        },
        (Value::Object(fields), Oddity::Missing) => {
            fields.remove(name);
        }
        (Value::Object(fields), _) => {
            fields.insert(format!("{name}X"), value);
        }
        (Value::Array(items), Oddity::Missing) => {
            items.remove(name.parse().unwrap());
        }
        (Value::Array(items), _) => items.push(value),
        _ => unreachable!("a place is in something"),
    }
}

/// Whether `tree` contains something that only the twin refuses. `docs/twin.md` lists these differences.
fn is_listed(tree: &Value, name: &str) -> bool {
    let is_quantity = ["value", "averageValue", "tolerance"].contains(&name);
    match tree {
        Value::Object(fields) => fields.iter().any(|(inner, value)| {
            name == "matchLabels" && value.is_null() || is_listed(value, inner)
        }),
        Value::Array(items) => items
            .iter()
            .any(|item| item.is_null() || is_listed(item, name)),
        Value::String(text) => text.len() > 253,
        Value::Number(number) => is_quantity && number.is_f64(),
        _ => false,
    }
}

#[test]
fn validate_and_a_server_take_the_same_manifests_as_either_kind() {
    let world = World::new();
    let sound = whole();
    for version in [NATIVE, TWIN] {
        assert_eq!(world.refusal(version, &sound), None);
        assert_eq!(world.problems(version, &sound), None);
    }
    // A failure prints the manifest, so no file is needed.
    let mut config = ProptestConfig {
        failure_persistence: None,
        ..ProptestConfig::default()
    };
    if std::env::var_os("PROPTEST_CASES").is_none() {
        config.cases = flyball_testkit::cases(CASES);
    }
    proptest!(config, |(oddities in vec((any::<Index>(), oddity()), 1..4))| {
        let mut manifest = sound.clone();
        for (at, oddity) in &oddities {
            change(&mut manifest, *at, oddity);
        }
        let [native, twin] = [NATIVE, TWIN].map(|version| world.refusal(version, &manifest));
        for (version, refusal) in [(NATIVE, &native), (TWIN, &twin)] {
            let reported = world.problems(version, &manifest);
            prop_assert!(reported.is_some() == refusal.is_some(), "{version}: {reported:?}, {refusal:?}: {manifest}");
        }
        let is_stricter = native.is_none() && is_listed(&manifest["spec"], "spec");
        prop_assert!(twin.is_some() == native.is_some() || is_stricter, "{twin:?}, {native:?}: {manifest}");
    });
}
