//! The scenario that goes into a link: everything that a simulation reads, and nothing else of the
//! manifests. Fields are kept by name, so an unknown one never leaves the machine.

use std::collections::BTreeSet;

use flyball_api::autoscaling::annotations;
use flyball_api::json::annotate;
use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_api::simulation::annotations::{Purpose, SimulationAnnotation};
use flyball_manifest::{keda, yaml};
use flyball_sim::scenario::read::Document;
use serde_json::{Value, json};

use crate::answer::Question;
use crate::control::Changes;
use crate::prepared::Prepared;

/// Stands for a text that must be there, and that no simulation reads.
const OMITTED: &str = "omitted";

/// The scenario without the changes of the controls, which a link has by themselves. `None` if it
/// has problems.
pub(crate) fn scenario(question: &Question) -> Option<String> {
    let prepared = Prepared::of(&question.text, &Changes::new());
    let (document, _) = prepared.runnable.ok()?;
    let mut value = document.value().clone();
    value.as_object_mut()?.remove("description");
    let workloads = value["workloads"].as_array_mut()?;
    let selected: BTreeSet<_> = workloads.iter().flat_map(selected_labels).collect();
    for (index, workload) in workloads.iter_mut().enumerate() {
        workload["deployment"] = target(&workload["deployment"], &selected);
        if !workload["hpa"].is_null() {
            workload["hpa"] = autoscaler(&document, index);
        }
    }
    Some(yaml::write(&value))
}

/// Whether this workload of a scenario comes from [`scenario`], so that its manifests are not the user's whole ones.
pub(crate) fn has_left_out_fields(workload: &Value) -> bool {
    workload["deployment"]["spec"]["template"]["spec"]["containers"][0]["image"] == OMITTED
}

/// The parts of a value that the shape has. `true` keeps everything below, and a list has one shape
/// for its items.
fn kept(value: &Value, shape: &Value) -> Value {
    match (value, shape) {
        (Value::Object(fields), Value::Object(shapes)) => {
            let fields = fields.iter();
            let known = fields.filter_map(|(name, it)| Some((name, kept(it, shapes.get(name)?))));
            known.map(|(name, it)| (name.clone(), it)).collect()
        }
        (Value::Array(items), _) => items.iter().map(|item| kept(item, shape)).collect(),
        _ => value.clone(),
    }
}

/// Kind, name, the annotations that change a simulation, and these parts of the spec.
fn object(value: &Value, spec: &Value) -> Value {
    let metadata = json!({"name": true, "namespace": true, "annotations": true});
    let shape = json!({"apiVersion": true, "kind": true, "metadata": metadata, "spec": spec});
    let mut object = kept(value, &shape);
    retain(&mut object, "/metadata/annotations", |name| {
        let is_listed =
            SimulationAnnotation::named(name).is_some_and(|it| it.purpose != Purpose::Query);
        is_listed || annotations::decides(name) || name.starts_with(keda::ANNOTATION_PREFIX)
    });
    object
}

fn retain(value: &mut Value, pointer: &str, is_kept: impl Fn(&str) -> bool) {
    if let Some(Value::Object(fields)) = value.pointer_mut(pointer) {
        fields.retain(|name, _| is_kept(name));
    }
}

/// The names of the labels in the selector of a workload.
fn selected_labels(workload: &Value) -> Vec<String> {
    let selector = &workload["deployment"]["spec"]["selector"];
    let labels = selector.get("matchLabels").unwrap_or(selector).as_object();
    let expressions = selector["matchExpressions"].as_array().into_iter();
    let keys = expressions.flatten().filter_map(|it| it["key"].as_str());
    let labels = labels.into_iter().flatten().map(|(name, _)| name.as_str());
    labels.chain(keys).map(str::to_owned).collect()
}

fn target(manifest: &Value, selected: &BTreeSet<String>) -> Value {
    let probe =
        json!({"initialDelaySeconds": true, "periodSeconds": true, "successThreshold": true});
    let container = json!({
        "name": true, "resources": {"requests": true, "limits": true}, "restartPolicy": true,
        "readinessProbe": probe, "startupProbe": probe,
    });
    let pod = json!({
        "containers": container, "initContainers": container, "resources": true, "terminationGracePeriodSeconds": true,
    });
    let spec = json!({
        "replicas": true, "selector": true, "minReadySeconds": true, "podManagementPolicy": true,
        "strategy": {"type": true, "rollingUpdate": true},
        "template": {"metadata": {"labels": true}, "spec": pod},
    });

    let mut target = object(manifest, &spec);
    retain(&mut target, "/spec/template/metadata/labels", |name| {
        selected.contains(name)
    });

    for list in ["containers", "initContainers"] {
        let containers = target.pointer_mut(&format!("/spec/template/spec/{list}"));
        let containers = containers.and_then(Value::as_array_mut);
        for container in containers.into_iter().flatten() {
            // An API server requires an image, and an action for each probe.
            container["image"] = OMITTED.into();
            for probe in ["readinessProbe", "startupProbe"] {
                if let Some(probe @ Value::Object(_)) = container.get_mut(probe) {
                    probe["tcpSocket"] = json!({"port": 1});
                }
            }
        }
    }

    target
}

/// The autoscaler of a workload. The triggers of a ScaledObject have addresses, queries and
/// credentials, and each scaler has other fields. So each field is left out, or else replaced, if
/// the simulator then gets the same autoscaler.
fn autoscaler(document: &Document, workload: usize) -> Value {
    let mut hpa = object(
        &document.value()["workloads"][workload]["hpa"],
        &json!(true),
    );
    if hpa["kind"] != keda::SCALED_OBJECT {
        return hpa;
    }

    retain(&mut hpa, "/spec/scaleTargetRef", |name| {
        name != "envSourceContainerName"
    });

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
