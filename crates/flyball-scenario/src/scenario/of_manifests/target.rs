//! The workload that an autoscaler scales: from the files, or assumed.

use std::collections::BTreeMap;

use flyball_api::pod::admitted::{AdmittedPod, may_share_namespace};
use flyball_api::pod::availability::{Availability, is_spread_by_zone};
use flyball_api::pod::limit_range;
use flyball_api::pod::running::RunningPods;
use flyball_manifest::objects::Object;
use flyball_manifest::resolve::{Match, Workload};
use flyball_manifest::{Problem, old_deployment};
use serde_json::{Value, json};

use super::{Missing, plain};
use crate::scenario::target_types;

/// Refuses the wrong types that can't wait for the validation of the scenario: a `spec` in which
/// no field can be set, and a template from another object, whose lines would be lost.
pub(super) fn check(objects: &[Object], workload: Workload) -> Result<(), Missing> {
    let target = &objects[workload.object];
    let spec = &target.value["spec"];
    if !(spec.is_object() || spec.is_null()) {
        let message = "the value is not an object".to_owned();
        let advice = "write its fields below it, without dashes".to_owned();
        let problem = target.problem("spec", message, advice);
        return Err(Missing::Refused(vec![(target.file.clone(), problem)]));
    }

    if workload.template != workload.object {
        check_template(&objects[workload.template])?;
    }
    Ok(())
}

/// Refuses wrong types in the pod template of an object.
fn check_template(object: &Object) -> Result<(), Missing> {
    let problems: Vec<_> = target_types::problems(object.node())
        .into_iter()
        .filter(|problem| problem.field.starts_with("spec.template"))
        .map(|problem| {
            (
                object.file.clone(),
                Problem {
                    line: object.line_of(&problem.field),
                    column: 1,
                    ..problem
                },
            )
        })
        .collect();

    if problems.is_empty() {
        Ok(())
    } else {
        Err(Missing::Refused(problems))
    }
}

/// The manifest for the scenario, with its pod template and the defaults of LimitRanges.
pub(super) fn manifest(objects: &[Object], workload: Workload, notes: &mut Vec<String>) -> Value {
    let target = &objects[workload.object];
    let mut value = plain(&target.whole());
    if workload.template != workload.object {
        for field in ["template", "selector"] {
            value["spec"][field] = objects[workload.template].value["spec"][field].clone();
        }
    }
    if let Some(note) = old_deployment::upgrade(&mut value) {
        notes.push(format!("{}: {note}", target.location("apiVersion")));
    }

    let ranges = objects.iter().filter(|one| one.kind == "LimitRange");
    for range in ranges.filter(|range| may_share_namespace(&range.value, &target.value)) {
        if limit_range::apply(&range.value, &mut value) {
            let name = target.name();
            let range = range.location("");
            notes.push(format!(
                "{name}: using the default requests and limits of the LimitRange in {range}"
            ));
        }
    }

    value
}

/// Gives the template the resources of the running pods. Returns a note if that changes anything.
pub(super) fn follow_pods(manifest: &mut Value, running: &RunningPods<'_>) -> Option<String> {
    let pod = AdmittedPod::of_spec(&running.usual(manifest)?["spec"]);
    let template = AdmittedPod::of_template(manifest, []);
    let changes = pod.changes_from(&template);

    // A template that can't be read is refused later.
    if changes.is_empty() || template.containers().next().is_none() {
        return None;
    }

    let spec = &mut manifest["spec"]["template"]["spec"];
    spec["resources"] = json!(pod.spec().resources);
    let mut resources: BTreeMap<_, _> = pod
        .containers()
        .map(|it| (it.name.clone(), json!(it.resources)))
        .collect();

    for list in ["containers", "initContainers"] {
        for container in spec[list].as_array_mut().into_iter().flatten() {
            if let Some(own) = container["name"]
                .as_str()
                .and_then(|name| resources.remove(name))
            {
                container["resources"] = own;
            }
        }
    }

    // As native sidecars, injected containers are never taken for the main one.
    let sidecar = |(name, resources): (String, Value)| json!({"name": name, "image": name, "restartPolicy": "Always", "resources": resources});
    let own = spec["initContainers"]
        .as_array()
        .cloned()
        .unwrap_or_default();
    spec["initContainers"] = own
        .into_iter()
        .chain(resources.into_iter().map(sidecar))
        .collect();

    Some(format!(
        "{}: simulating the running pods, which differ from the template: {}",
        flyball_api::object::name(manifest),
        changes.join(", ")
    ))
}

/// Lets the manifest show its disruption budgets and its zones.
pub(super) fn add_availability(objects: &[Object], manifest: &mut Value) {
    let needs_zones = is_spread_by_zone(manifest);
    let others = objects.iter().filter(|one| match &*one.kind {
        "PodDisruptionBudget" | "UnreadResource" => true,
        "Pod" | "Node" => needs_zones,
        _ => false,
    });

    let others: Vec<_> = others.map(Object::whole).collect();
    Availability::of(manifest, &others).write_to(manifest);
}

/// A warning if a cluster would leave the target at zero.
pub(super) fn disabled(hpa: &Value, manifest: &Value) -> Option<String> {
    let name = manifest["metadata"]["name"].as_str()?;
    (manifest["spec"]["replicas"] == 0 && hpa["spec"]["minReplicas"] != 0).then(|| {
        format!(
            "warning: {name} has 0 replicas, which turns its autoscaler off; simulating it as \
             if a user had started it"
        )
    })
}

/// Corrects a reference that the controller would not follow to `manifest`, and returns a warning
/// about it.
pub(super) fn correct_reference(
    hpa: &mut Value,
    matched: Match,
    manifest: &Value,
) -> Option<String> {
    let field = match matched {
        Match::WrongGroup => "apiVersion",
        Match::WrongCase => "kind",
        Match::Exact => return None,
    };
    let reference = &mut hpa["spec"]["scaleTargetRef"];
    let written = reference[field].as_str()?;
    let wanted = manifest[field].as_str()?;
    let warning = format!(
        "warning: spec.scaleTargetRef.{field} is {written}, so a cluster would scale nothing; simulating it with {wanted}"
    );
    reference[field] = wanted.into();
    Some(warning)
}

/// A workload with the container that the metrics name.
pub(super) fn assumed(kind: &str, name: &str, metrics: &[Value]) -> Value {
    let container = metrics
        .iter()
        .find_map(|one| one["containerResource"]["container"].as_str());
    let container = container.unwrap_or("app");
    json!({
        "apiVersion": "apps/v1",
        "kind": kind,
        "metadata": {"name": name},
        "spec": {
            "selector": {"matchLabels": {"app": name}},
            "template": {
                "metadata": {"labels": {"app": name}},
                "spec": {"containers": [{"name": container, "image": name, "resources": {"requests": {"cpu": "1", "memory": "1Gi"}}}]},
            },
        },
    })
}
