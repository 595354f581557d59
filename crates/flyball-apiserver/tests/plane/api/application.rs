//! An ordinary application is returned as a Kubernetes server stores it. `application.json` has the
//! responses of the real kube-apiserver; `cargo xtask conform plane --script applications`
//! compares with it again.

use serde::Deserialize;
use serde_json::{Value, json};

use super::world::World;

const REQUESTS: &str =
    include_str!("../../../../../conformance/plane/scripts/applications/web.yaml");
const STORED: &str = include_str!("application.json");

#[derive(Deserialize)]
struct File {
    scripts: Vec<Script>,
}

#[derive(Deserialize)]
struct Script {
    steps: Vec<Step>,
}

#[derive(Deserialize)]
struct Step {
    #[serde(rename = "do")]
    request: String,
    #[serde(default)]
    body: Value,
}

/// Replaces what differs from run to run, and checks its range.
fn normalise(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(normalise),
        Value::Object(fields) => {
            for (name, value) in fields {
                match (name.as_str(), &*value) {
                    (
                        "uid"
                        | "resourceVersion"
                        | "creationTimestamp"
                        | "controller-uid"
                        | "batch.kubernetes.io/controller-uid",
                        Value::String(_),
                    ) => {
                        *value = json!("<set>");
                    }
                    ("clusterIP", Value::String(text)) if text.starts_with("10.96.") => {
                        *value = json!("<address>");
                    }
                    ("clusterIPs", _) if value[0] != "None" => {
                        *value = json!(["<address>"]);
                    }
                    ("nodePort" | "healthCheckNodePort", Value::Number(port)) => {
                        let port = port.as_u64().unwrap_or_default();
                        assert!((30_000..32_768).contains(&port), "{port}");
                        *value = json!("<port>");
                    }
                    _ => normalise(value),
                }
            }
        }
        _ => {}
    }
}

#[tokio::test(start_paused = true)]
async fn an_ordinary_application_reads_back_as_the_genuine_server_stores_it() {
    let world = World::new().await;
    let file: File = serde_saphyr::from_str(REQUESTS).unwrap();
    let expected: Vec<Value> = serde_json::from_str(STORED).unwrap();
    let mut created = 0;
    for step in &file.scripts[0].steps {
        let Some(path) = step.request.strip_prefix("POST ") else {
            continue;
        };
        let path = path.replace("{ns}", "default");
        let mut answer = world.post(&path, &step.body).await.ok();
        let name = answer["metadata"]["name"].as_str().unwrap();
        let mut found = world.get(&format!("{path}/{name}")).await.ok();
        for object in [&mut answer, &mut found] {
            // The requests of the recording had another manager.
            object["metadata"]
                .as_object_mut()
                .unwrap()
                .remove("managedFields");
            normalise(object);
        }
        assert_eq!(answer, expected[created], "{path}");
        assert_eq!(found, answer, "{path}");
        created += 1;
    }
    assert_eq!(created, expected.len());
}
