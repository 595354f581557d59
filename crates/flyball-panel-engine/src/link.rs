//! The scenario that goes into a link or a file for a colleague: everything that a simulation reads, and nothing else of the manifests.

use flyball_api::json::{annotate, items};
use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_api::simulation::annotations::METRIC_NAMES;
use flyball_explain::input::export::{OMITTED, share_scenario};
use flyball_manifest::{keda, yaml};
use flyball_scenario::scenario::read::Document;
use serde_json::{Value, json};

use crate::answer::Question;
use crate::prepared::Prepared;

/// `None` if the scenario has problems.
pub(crate) fn scenario(question: &Question) -> Option<String> {
    let prepared = Prepared::of(&question.text, &question.changes);
    let (document, _) = prepared.runnable.ok()?;
    let mut value = document.value().clone();
    value.as_object_mut()?.remove("description");
    share_scenario(&mut value);

    for (index, workload) in value["workloads"].as_array_mut()?.iter_mut().enumerate() {
        if workload["hpa"]["kind"] == keda::SCALED_OBJECT {
            workload["hpa"] = scaled_object(&document, index, workload["hpa"].take());
        }
    }
    Some(yaml::write(&value))
}

/// Whether an entry of a scenario's `workloads` has been through [`scenario`].
pub(crate) fn is_reduced(workload: &Value) -> bool {
    workload["deployment"]["spec"]["template"]["spec"]["containers"][0]["image"] == OMITTED
}

fn retain(value: &mut Value, pointer: &str, is_kept: impl Fn(&str) -> bool) {
    if let Some(Value::Object(fields)) = value.pointer_mut(pointer) {
        fields.retain(|name, _| is_kept(name));
    }
}

/// The triggers of a ScaledObject have addresses, queries and credentials, and each scaler has other fields. So each field is left out, or
/// else replaced, if the simulator then gets the same autoscaler.
fn scaled_object(document: &Document, workload: usize, mut hpa: Value) -> Value {
    // Otherwise a query would stay, because it shows the kind of its metric.
    if let Some(kinds) = MetricKind::annotation(&keda::ScaledObject::read(&hpa).unpaused, &hpa) {
        annotate(&mut hpa, METRIC_KIND, kinds);
    }

    let mut trial = document.clone();
    let mut simulated = |hpa: &Value| {
        let path = format!("workloads[{workload}].hpa");
        trial.try_set(&path, hpa.clone()).ok()?;
        Some(trial.scenario().ok()?.workloads.get(workload)?.hpa.clone())
    };

    // Otherwise a URL or a connection string would stay, because KEDA makes the name of a metric from a part of it.
    let derived = json!(simulated(&hpa));
    let metrics = items(&derived["spec"]["metrics"]);
    let names: Vec<_> = metrics
        .filter_map(|metric| metric["external"]["metric"]["name"].as_str())
        .collect();
    if !names.is_empty() {
        annotate(&mut hpa, METRIC_NAMES, names.join(" "));
    }

    let wanted = simulated(&hpa);

    for (parent, name) in trigger_fields(&hpa) {
        let mut without = hpa.clone();
        let mut replaced = hpa.clone();
        retain(&mut without, &parent, |other| other != name);
        if let Some(fields) = replaced.pointer_mut(&parent) {
            fields[&name] = OMITTED.into();
        }
        let mut shorter = [without, replaced].into_iter();
        if let Some(same) = shorter.find(|other| simulated(other) == wanted) {
            hpa = same;
        }
    }

    hpa
}

/// The fields of all triggers, each with the pointer to its parent.
fn trigger_fields(object: &Value) -> Vec<(String, String)> {
    let triggers = object["spec"]["triggers"].as_array().into_iter().flatten();
    let mut found = Vec::new();
    for (index, trigger) in triggers.enumerate() {
        let parent = format!("/spec/triggers/{index}");
        let names = trigger["metadata"].as_object().into_iter().flatten();
        found.extend(names.map(|(name, _)| (format!("{parent}/metadata"), name.clone())));
        if trigger.get("authenticationRef").is_some() {
            found.push((parent, "authenticationRef".to_owned()));
        }
    }
    found
}
