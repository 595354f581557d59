//! An API server whose objects never change, so that they can have any status. Each Deployment has ten pods with the label `app`.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

use serde_json::{Value, json};

/// The resources that are served: API version, name and kind.
const RESOURCES: [[&str; 3]; 11] = [
    ["v1", "pods", "Pod"],
    ["v1", "events", "Event"],
    ["apps/v1", "deployments", "Deployment"],
    ["apps/v1", "deployments/scale", "Scale"],
    ["apps/v1", "replicasets", "ReplicaSet"],
    [
        "autoscaling/v2",
        "horizontalpodautoscalers",
        "HorizontalPodAutoscaler",
    ],
    ["keda.sh/v1alpha1", "scaledobjects", "ScaledObject"],
    ["apiregistration.k8s.io/v1", "apiservices", "APIService"],
    ["metrics.k8s.io/v1beta1", "pods", "PodMetrics"],
    [CUSTOM, "pods/jobs", "MetricValueList"],
    [EXTERNAL, "jobs", "ExternalMetricValueList"],
];
/// Even its discovery fails.
const CUSTOM: &str = "custom.metrics.k8s.io/v1beta2";
const EXTERNAL: &str = "external.metrics.k8s.io/v1beta1";

/// Makes the message of a failure at a place.
type Error = fn(&str) -> String;

/// Serves the objects on loopback, and returns the URL. The APIs for custom and external metrics fail with the `error`.
pub fn serve(objects: Vec<Value>, error: Error) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    let objects = Arc::new(objects);

    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let objects = objects.clone();
            std::thread::spawn(move || converse(&stream, &objects, error));
        }
    });
    format!("http://{address}")
}

fn converse(mut stream: &TcpStream, objects: &[Value], error: Error) -> Option<()> {
    let mut reader = BufReader::new(stream);
    let lines = (&mut reader).lines().map_while(Result::ok);
    let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
    let length = head
        .iter()
        .find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    reader.read_exact(&mut body).ok()?;

    let url = head.first()?.split(' ').nth(1)?;
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    if query.contains("watch=") {
        stream.write_all(b"HTTP/1.0 200 OK\r\n\r\n").ok()?;
        return reader.read_to_end(&mut body).ok().map(drop);
    }

    // A write seems to work, and changes nothing.
    let response = match serde_json::from_slice::<Value>(&body) {
        _ if path.ends_with("reviews") => json!({"status": {"allowed": true}}),
        Ok(written) => written,
        Err(_) => respond(path, query, objects, error).unwrap_or_else(|| failure(404, "not found")),
    };
    let code = response["code"].as_u64().unwrap_or(200);
    let head = format!("HTTP/1.0 {code} OK\r\ncontent-type: application/json");
    write!(stream, "{head}\r\n\r\n{response}").ok()
}

fn failure(code: u16, message: &str) -> Value {
    json!({"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": code, "message": message})
}

fn respond(path: &str, query: &str, objects: &[Value], error: Error) -> Option<Value> {
    let mut groups: Vec<_> = (RESOURCES.iter())
        .filter_map(|[version, ..]| {
            let (name, short) = version.split_once('/')?;
            let version = json!({"groupVersion": version, "version": short});
            Some(json!({"name": name, "versions": [version], "preferredVersion": version}))
        })
        .collect();
    groups.dedup();

    let segments: Vec<_> = path.split('/').skip(1).collect();
    let (version, rest) = match &segments[..] {
        ["version"] => return Some(json!({"major": "1", "minor": "37", "gitVersion": "v1.37.2"})),
        ["api"] => return Some(json!({"kind": "APIVersions", "versions": ["v1"]})),
        ["apis"] => return Some(json!({"kind": "APIGroupList", "groups": groups})),
        ["apis", name] => return groups.into_iter().find(|group| group["name"] == *name),
        ["api", version, rest @ ..] => ((*version).to_owned(), rest),
        ["apis", group, version, rest @ ..] => (format!("{group}/{version}"), rest),
        _ => return None,
    };

    if version == CUSTOM {
        return Some(failure(503, &error("discovery")));
    }

    let mut resources = RESOURCES.iter().filter(|[own, ..]| *own == version);
    let (["namespaces", _, resource, rest @ ..] | [resource, rest @ ..]) = rest else {
        let listed = resources.map(|[_, name, kind]| json!({"name": name, "kind": kind, "namespaced": true, "verbs": ["get", "list"]}));
        let list = json!({"kind": "APIResourceList", "groupVersion": version, "resources": listed.collect::<Value>()});
        return list["resources"][0].is_object().then_some(list);
    };
    if version == EXTERNAL {
        return Some(failure(500, &error("adapter")));
    }

    let [.., kind] = resources.find(|[_, name, _]| name == resource)?;
    let mut items = objects.iter().filter(|object| object["kind"] == *kind);
    let Some(name) = rest.first() else {
        let items: Vec<_> = items.filter(|item| is_selected(item, query)).collect();
        let metadata = json!({"resourceVersion": "1"});
        return Some(
            json!({"apiVersion": version, "kind": format!("{kind}List"), "metadata": metadata, "items": items}),
        );
    };

    let object = items.find(|object| object["metadata"]["name"] == *name)?;
    let scale = json!({
        "apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": object["metadata"],
        "spec": {"replicas": 10}, "status": {"replicas": 10, "selector": format!("app={name}")},
    });
    Some(if rest.len() > 1 {
        scale
    } else {
        object.clone()
    })
}

/// Knows only the selectors for the pods of a workload, and for the events of an object.
fn is_selected(object: &Value, query: &str) -> bool {
    let query = query.replace("%3D", "=").replace("%2C", ",");
    let fields = [
        ("app=", &object["metadata"]["labels"]["app"]),
        ("involvedObject.name=", &object["involvedObject"]["name"]),
    ];

    fields.into_iter().all(|(key, value)| {
        let wanted = query.split_once(key);
        wanted.is_none_or(|(_, rest)| rest.split([',', '&']).next() == value.as_str())
    })
}
