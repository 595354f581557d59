//! Drops the labels of pods that no selector uses. They can name customers, teams and versions.

use std::collections::BTreeSet;

use flyball_api::json::items;
use flyball_api::keda::SCALED_OBJECT;
use flyball_manifest::objects::AUTOSCALER;
use serde_json::{Map, Value};

/// They show which revision of a workload a pod belongs to.
const REVISIONS: [&str; 3] = [
    "pod-template-hash",
    "rollouts-pod-template-hash",
    "controller-revision-hash",
];

const OF_TEMPLATE: &str = "/spec/template/metadata/labels";

pub(super) fn drop_unselected(objects: &mut [Value]) {
    let mut used = BTreeSet::from(REVISIONS.map(str::to_owned));
    for object in objects.iter() {
        add_selected(object, &mut used);
    }

    for index in 0..objects.len() {
        let mark = mark_pods_of_template(objects, index, &used);
        used.extend(mark);
    }

    for object in objects {
        retain(object, &used);
    }
}

/// A pod is known to come from a workload's present template because it has all its labels. If only an unused one such as `version` tells
/// other pods apart, this adds a label that does the same and says nothing else. Returns its name.
fn mark_pods_of_template(
    objects: &mut [Value],
    workload: usize,
    used: &BTreeSet<String>,
) -> Option<String> {
    let all = objects[workload].pointer(OF_TEMPLATE)?.as_object()?.clone();
    let mut kept = all.clone();
    kept.retain(|name, _| used.contains(name));
    let has = |labels: &Value, wanted: &Map<String, Value>| {
        wanted.iter().all(|(name, value)| labels[name] == *value)
    };

    if !labels_of_pods(objects).any(|labels| has(labels, &kept) && !has(labels, &all)) {
        return None;
    }

    let mark = format!("flyball.dev/template-{workload}");
    for labels in labels_of_pods(objects).filter(|labels| has(labels, &all)) {
        labels[&mark] = "true".into();
    }
    objects[workload].pointer_mut(OF_TEMPLATE)?[&mark] = "true".into();
    Some(mark)
}

fn labels_of_pods(objects: &mut [Value]) -> impl Iterator<Item = &mut Value> {
    let pods = objects.iter_mut().flat_map(|object| {
        if object["kind"] == "Pod" {
            return std::slice::from_mut(object);
        }
        let is_list = object["kind"] == "PodList";
        let listed = object.get_mut("items").and_then(Value::as_array_mut);
        listed.filter(|_| is_list).map_or_default(Vec::as_mut_slice)
    });
    pods.filter_map(|pod| pod.pointer_mut("/metadata/labels"))
}

/// Adds the names of the labels in each selector below `value`.
fn add_selected(value: &Value, used: &mut BTreeSet<String>) {
    let fields = value.as_object().into_iter().flatten();
    for inner in fields.map(|(_, inner)| inner).chain(items(value)) {
        add_selected(inner, used);
    }

    let selector = &value["selector"];
    let pairs = selector.get("matchLabels").unwrap_or(selector).as_object();
    used.extend(pairs.into_iter().flatten().map(|(name, _)| name.clone()));

    let keys = items(&selector["matchExpressions"]).filter_map(|one| one["key"].as_str());
    // Of a selector such as `app=web,tier in (a,b)`, the values are taken for names, too.
    let words = selector.as_str().unwrap_or_default();
    let words = words.split([',', '=', '!', ' ', '(', ')', '<', '>']);
    used.extend(keys.chain(words).map(str::to_owned));
}

fn retain(value: &mut Value, used: &BTreeSet<String>) {
    // The only label of an autoscaler names its ScaledObject.
    if value["kind"] == AUTOSCALER || value["kind"] == SCALED_OBJECT {
        return;
    }
    if let Some(Value::Object(labels)) = value.pointer_mut("/metadata/labels") {
        labels.retain(|name, _| used.contains(name));
    }

    match value {
        Value::Object(fields) => fields.values_mut().for_each(|inner| retain(inner, used)),
        Value::Array(items) => items.iter_mut().for_each(|inner| retain(inner, used)),
        _ => {}
    }
}
