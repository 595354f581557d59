//! Objects for a colleague: only the fields that decide about replicas, and on request with other names.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::autoscaling;
use flyball_api::options::SYNC_PERIOD;
use serde_json::{Map, Value};

use crate::input::situation::own_period;

/// The kind of the object that names the autoscaler that a file was made for, and when.
pub const COLLECTED: &str = "CollectedAutoscaler";

const METADATA: [&str; 9] = [
    "name",
    "namespace",
    "uid",
    "generation",
    "labels",
    "creationTimestamp",
    "deletionTimestamp",
    "ownerReferences",
    "selfLink",
];
const POD_SPEC: [&str; 4] = ["containers", "initContainers", "resources", "overhead"];
const POD_STATUS: [&str; 4] = ["phase", "conditions", "startTime", "containerStatuses"];
const CONTAINER: [&str; 4] = ["name", "resources", "restartPolicy", "readinessProbe"];
const CONTAINER_STATUS: [&str; 4] = ["name", "resources", "restartCount", "state"];
const PROBE: [&str; 5] = [
    "initialDelaySeconds",
    "periodSeconds",
    "timeoutSeconds",
    "successThreshold",
    "failureThreshold",
];

/// Words that say nothing about whose cluster it is.
const COMMON: &[&str] = &[
    "apis",
    "app",
    "apps",
    "as",
    "average",
    "beta",
    "com",
    "component",
    "container",
    "containers",
    "controller",
    "cpu",
    "custom",
    "default",
    "dev",
    "external",
    "flyball",
    "hash",
    "in",
    "ingresses",
    "instance",
    "io",
    "k8s",
    "kubernetes",
    "managed",
    "memory",
    "metric",
    "metrics",
    "name",
    "namespaces",
    "networking",
    "not",
    "notin",
    "of",
    "part",
    "per",
    "pod",
    "pods",
    "second",
    "seconds",
    "service",
    "services",
    "template",
    "tier",
    "v1",
    "v1beta1",
    "v1beta2",
    "v2",
    "version",
];

/// The object without environments, arguments, addresses, images, and annotations other than the sync period.
pub fn share(mut object: Value) -> Value {
    if let Value::Array(items) = &mut object["items"] {
        for item in items {
            *item = share(item.take());
        }
    }
    let period = annotated_period(&object);
    keep(&mut object["metadata"], &METADATA);
    if let Some(seconds) = period {
        object["metadata"]["annotations"][SYNC_PERIOD] = seconds.to_string().into();
    }
    let is_pod = object["kind"] == "Pod" || object["spec"]["containers"].is_array();
    if is_pod {
        keep(&mut object["status"], &POD_STATUS);
        each(
            &mut object["status"]["containerStatuses"],
            &CONTAINER_STATUS,
        );
        let statuses = object["status"]["containerStatuses"].as_array_mut();
        for status in statuses.into_iter().flatten() {
            // The other states have messages, which can name images.
            keep(&mut status["state"], &["running"]);
        }
        share_pod(&mut object["spec"]);
    } else if object["spec"]["template"].is_object() {
        keep(&mut object["spec"]["template"], &["metadata", "spec"]);
        keep(&mut object["spec"]["template"]["metadata"], &["labels"]);
        share_pod(&mut object["spec"]["template"]["spec"]);
    }
    remove_nulls(&mut object);
    object
}

/// The sync period of an autoscaler, if an annotation sets it.
fn annotated_period(object: &Value) -> Option<i32> {
    object["metadata"]["annotations"].get(SYNC_PERIOD)?;
    let hpa = autoscaling::stored(object).ok()?;
    own_period(&hpa).filter(|_| hpa.spec.sync_period_seconds.is_none())
}

fn share_pod(spec: &mut Value) {
    keep(spec, &POD_SPEC);
    for list in ["containers", "initContainers"] {
        each(&mut spec[list], &CONTAINER);
        for container in spec[list].as_array_mut().into_iter().flatten() {
            keep(&mut container["readinessProbe"], &PROBE);
        }
    }
}

fn keep(object: &mut Value, fields: &[&str]) {
    if let Value::Object(object) = object {
        object.retain(|field, _| fields.contains(&field.as_str()));
    }
}

fn each(list: &mut Value, fields: &[&str]) {
    for one in list.as_array_mut().into_iter().flatten() {
        keep(one, fields);
    }
}

/// Reading a missing field of a `Value` for a change adds it.
fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

/// Gives objects other names. The same word gets the same new word everywhere, so that selectors still match and pods still
/// belong to their owners.
pub fn redact(objects: &mut [Value]) {
    let mut words = BTreeSet::new();
    for object in objects.iter() {
        private(object, "", &mut words);
    }
    let words = words.into_iter().enumerate();
    let names: BTreeMap<String, String> = words
        .map(|(number, word)| (word, format!("x{}", number + 1)))
        .collect();
    for object in objects {
        rename(object, "", &names);
    }
}

/// Whether the keys of the map are names, too.
fn has_names(field: &str, map: &Map<String, Value>) -> bool {
    // The labels of a LabelSelector are one level deeper.
    map.values().all(Value::is_string)
        && matches!(
            field,
            "labels"
                | "matchLabels"
                | "metricLabels"
                | "selector"
                | "requests"
                | "limits"
                | "usage"
        )
}

/// Collects the words of all names.
fn private(value: &Value, field: &str, words: &mut BTreeSet<String>) {
    let mut add = |text: &str| {
        let parts = text.split(|c: char| !c.is_ascii_alphanumeric());
        let parts = parts.filter(|part| is_private(part));
        words.extend(parts.map(str::to_owned));
    };
    match value {
        Value::String(text)
            if matches!(
                field,
                "name" | "namespace" | "metricName" | "container" | "key" | "values"
            ) =>
        {
            add(text);
        }
        Value::Object(fields) if has_names(field, fields) => {
            for (key, value) in fields {
                add(key);
                add(value.as_str().unwrap_or_default());
            }
        }
        Value::Object(fields) => fields
            .iter()
            .for_each(|(field, value)| private(value, field, words)),
        Value::Array(items) => items.iter().for_each(|item| private(item, field, words)),
        _ => {}
    }
}

/// Words that begin with a digit are quantities, times and hashes.
fn is_private(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_lowercase()) && word.len() > 1 && !COMMON.contains(&word)
}

fn rename(value: &mut Value, field: &str, names: &BTreeMap<String, String>) {
    match value {
        Value::String(text) if !matches!(field, "apiVersion" | "kind") => {
            *text = renamed(text, names);
        }
        Value::Object(fields) if has_names(field, fields) => {
            let renamed = std::mem::take(fields).into_iter().map(|(key, mut value)| {
                rename(&mut value, "", names);
                (renamed(&key, names), value)
            });
            *fields = renamed.collect::<Map<_, _>>();
        }
        Value::Object(fields) => fields
            .iter_mut()
            .for_each(|(field, value)| rename(value, field, names)),
        Value::Array(items) => items.iter_mut().for_each(|item| rename(item, field, names)),
        _ => {}
    }
}

fn renamed(text: &str, names: &BTreeMap<String, String>) -> String {
    let mut result = String::with_capacity(text.len());
    let mut word = String::new();
    for c in text.chars().chain(['\0']) {
        if c.is_ascii_alphanumeric() {
            word.push(c);
            continue;
        }
        result += names.get(&word).unwrap_or(&word);
        word.clear();
        result.extend(Some(c).filter(|c| *c != '\0'));
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn pod() -> Value {
        json!({
            "apiVersion": "v1", "kind": "Pod",
            "metadata": {
                "name": "checkout-7b9d-0", "namespace": "acme", "labels": {"app": "checkout", "acme.example/team": "payments"},
                "annotations": {"token": "s3cret"}, "managedFields": [],
            },
            "spec": {"nodeName": "ip-10-0-0-1", "containers": [{
                "name": "app", "image": "registry.acme.example/checkout:1", "args": ["--password=s3cret"], "env": [{"name": "KEY", "value": "s3cret"}],
                "resources": {"requests": {"cpu": "250m"}},
                "readinessProbe": {"httpGet": {"httpHeaders": [{"name": "Authorization", "value": "s3cret"}]}, "periodSeconds": 5},
            }]},
            "status": {"phase": "Running", "podIP": "10.0.0.7"},
        })
    }

    #[test]
    fn nothing_is_shared_that_does_not_decide_about_replicas() {
        assert_eq!(
            share(json!({"kind": "List", "items": [pod()]}))["items"][0],
            json!({
                "apiVersion": "v1", "kind": "Pod",
                "metadata": {
                    "name": "checkout-7b9d-0", "namespace": "acme",
                    "labels": {"app": "checkout", "acme.example/team": "payments"},
                },
                "spec": {"containers": [{
                    "name": "app", "resources": {"requests": {"cpu": "250m"}}, "readinessProbe": {"periodSeconds": 5},
                }]},
                "status": {"phase": "Running"},
            })
        );
    }

    #[test]
    fn the_same_word_gets_the_same_name_everywhere() {
        let hpa = json!({
            "kind": "HorizontalPodAutoscaler", "metadata": {"name": "checkout"},
            "status": {"conditions": [{"message": "the pods of checkout use 250m cpu"}]},
        });
        let mut objects = [share(pod()), hpa];
        redact(&mut objects);
        let text = serde_json::to_string(&objects).unwrap();
        for word in ["checkout", "acme", "payments", "team"] {
            assert!(!text.contains(word), "{word} in {text}");
        }
        let name = objects[1]["metadata"]["name"].as_str().unwrap();
        assert_eq!(objects[0]["metadata"]["labels"]["app"], name);
        assert_eq!(objects[0]["metadata"]["name"], format!("{name}-7b9d-0"));
        let message = &objects[1]["status"]["conditions"][0]["message"];
        assert_eq!(*message, format!("the pods of {name} use 250m cpu"));
        assert_eq!(
            objects[0]["spec"]["containers"][0]["resources"]["requests"]["cpu"],
            "250m"
        );
    }
}
