//! core/v1 Pod. Source: registry/core/pod/strategy.go, core/v1 defaults.go `SetDefaults_Pod`.

use flyball_api::field::FieldError;
use flyball_api::object;
use flyball_api::object::default_field;
use flyball_manifest::kind::{DeleteAnswer, Kind, Strategy};
use serde_json::{Map, Value, json};

use super::reading::number;
use super::{pod_spec, pod_template, pod_update};

#[derive(Debug)]
struct Pod;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("", "v1", "Pod", Pod)
        .short(&["po"])
        .in_all()
        .with_status();
    Kind {
        delete: DeleteAnswer::Object,
        ..kind
    }
}

impl Strategy for Pod {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        // In templates, a negative value is kept.
        let grace = spec
            .get("terminationGracePeriodSeconds")
            .and_then(Value::as_i64);
        if grace.is_some_and(|seconds| seconds < 0) {
            spec.insert("terminationGracePeriodSeconds".to_owned(), 1.into());
        }

        pod_template::default_spec(spec);
        default_field(spec, "enableServiceLinks", true);

        let is_on_host = spec.get("hostNetwork") == Some(&Value::Bool(true));
        for field in ["containers", "initContainers"] {
            for container in spec
                .get_mut(field)
                .and_then(Value::as_array_mut)
                .into_iter()
                .flatten()
            {
                request_limits(container);
                if is_on_host {
                    share_ports(container);
                }
            }
        }
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"phase": "Pending"}))
    }

    fn prepare_create(&self, object: &mut Value) {
        let class = qos_class(object);
        object::child(object, "status").insert("qosClass".to_owned(), class.into());
    }

    fn prepare_status(&self, object: &mut Value, old: &Value) {
        if let Some(class) = old.pointer("/status/qosClass").cloned() {
            object::child(object, "status").insert("qosClass".to_owned(), class);
        }
        object::remove_meta(object, "deletionTimestamp");
        // Upstream does this because old kubelets damage the owner references.
        match old.pointer("/metadata/ownerReferences").cloned() {
            Some(owners) => object::set_meta(object, "ownerReferences", owners),
            None => object::remove_meta(object, "ownerReferences"),
        }
    }

    fn validate(&self, object: &Value) -> Vec<FieldError> {
        pod_spec::of_pod(object)
    }

    fn validate_update(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        pod_update::problems(object, old)
    }

    fn grace_seconds(&self, object: &Value, asked: Option<i64>) -> Option<i64> {
        let text = |pointer| {
            object
                .pointer(pointer)
                .and_then(Value::as_str)
                .unwrap_or_default()
        };
        let own = object
            .pointer("/spec/terminationGracePeriodSeconds")
            .and_then(Value::as_i64);
        let finished = ["Failed", "Succeeded"].contains(&text("/status/phase"));
        if text("/spec/nodeName").is_empty() || finished {
            return Some(0);
        }
        let seconds = asked.or(own).unwrap_or(30);
        Some(if seconds < 0 { 1 } else { seconds })
    }

    fn selectable_fields(&self) -> &'static [&'static str] {
        &[
            "spec.nodeName",
            "spec.restartPolicy",
            "spec.schedulerName",
            "spec.serviceAccountName",
            "spec.hostNetwork",
            "status.phase",
            "status.podIP",
            "status.podIPs",
            "status.nominatedNodeName",
        ]
    }

    fn field_value(&self, object: &Value, field: &str) -> String {
        match object.pointer(&format!("/{}", field.replace('.', "/"))) {
            Some(Value::String(text)) => text.clone(),
            Some(Value::Bool(flag)) => flag.to_string(),
            _ if field == "spec.hostNetwork" => "false".to_owned(),
            _ => String::new(),
        }
    }
}

/// With `hostNetwork`, the host ports are the container ports. Upstream: `defaultHostNetworkPorts`.
fn share_ports(container: &mut Value) {
    let ports = container.get_mut("ports").and_then(Value::as_array_mut);
    for port in ports.into_iter().flatten() {
        let own = number(port, "containerPort");
        if own != 0 && number(port, "hostPort") == 0 {
            object::fields(port).insert("hostPort".to_owned(), own.into());
        }
    }
}

/// In pods, but not in templates, requests default to limits.
fn request_limits(container: &mut Value) {
    let Some(limits) = container
        .pointer("/resources/limits")
        .and_then(Value::as_object)
        .cloned()
    else {
        return;
    };
    let resources = object::child(container, "resources");
    let requests = object::fields(resources.entry("requests").or_insert_with(|| json!({})));
    for (resource, limit) in limits {
        requests.entry(resource).or_insert(limit);
    }
}

/// A container's requests or limits.
fn amounts<'a>(
    container: &'a Value,
    which: &str,
    empty: &'a Map<String, Value>,
) -> &'a Map<String, Value> {
    let amounts = container
        .get("resources")
        .and_then(|resources| resources.get(which));
    amounts.and_then(Value::as_object).unwrap_or(empty)
}

/// Upstream: pkg/apis/core/helper/qos `ComputePodQOS`, over cpu and memory.
fn qos_class(object: &Value) -> &'static str {
    const COUNTED: [&str; 2] = ["cpu", "memory"];

    let empty = Map::new();
    let lists =
        ["initContainers", "containers"].map(|field| object.pointer(&format!("/spec/{field}")));
    let containers = || {
        lists
            .iter()
            .flatten()
            .filter_map(|list| list.as_array())
            .flatten()
    };

    let has_resources = containers().any(|container| {
        COUNTED.iter().any(|resource| {
            amounts(container, "requests", &empty).contains_key(*resource)
                || amounts(container, "limits", &empty).contains_key(*resource)
        })
    });
    if !has_resources {
        return "BestEffort";
    }

    let is_guaranteed = containers().all(|container| {
        COUNTED.iter().all(|resource| {
            let limit = amounts(container, "limits", &empty).get(*resource);
            limit.is_some() && amounts(container, "requests", &empty).get(*resource) == limit
        })
    });
    if is_guaranteed {
        "Guaranteed"
    } else {
        "Burstable"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quality_of_service_follows_requests_and_limits() {
        let pod = |resources: Value| json!({"spec": {"containers": [{"resources": resources}]}});
        let table = [
            (json!({}), "BestEffort"),
            (json!({"requests": {"cpu": "1"}}), "Burstable"),
            (
                json!({"requests": {"cpu": "1", "memory": "1"}, "limits": {"cpu": "1", "memory": "1"}}),
                "Guaranteed",
            ),
        ];
        for (resources, class) in table {
            assert_eq!(qos_class(&pod(resources)), class);
        }
    }
}
