//! Makes manifests of a bundle, so that it can be simulated.

use flyball_api::keda::{SCALED_OBJECT, manages};
use flyball_api::simulation::kinds::is_simulated_with;
use flyball_manifest::objects::{AUTOSCALER, Object};
use serde_json::{Value, json};

use super::{COLLECTED, OMITTED, scaled_object};

/// If the objects are a bundle, only its autoscaler and what a simulation reads around it, as manifests. Otherwise all of them.
/// `notes` gets a warning if the bundle lacks something that changes the simulation.
pub fn manifests_of_bundle(mut objects: Vec<Object>, notes: &mut Vec<String>) -> Vec<Object> {
    let Some(subject) = objects.iter().find(|object| object.kind == COLLECTED) else {
        return objects;
    };
    let is_subject =
        |object: &&Object| object.kind == AUTOSCALER && object.name() == subject.name();
    let autoscaler = objects.iter().find(is_subject).cloned();

    for scaled in objects.iter_mut().filter(|one| one.kind == SCALED_OBJECT) {
        notes.extend(scaled_object::replace_formula(&mut scaled.value));
    }
    // The bundle of a ScaledObject that has no HPA has nothing else.
    let Some(mut autoscaler) = autoscaler else {
        return objects;
    };

    objects.retain_mut(|object| {
        if object.kind != SCALED_OBJECT {
            return is_simulated_with(&autoscaler.value, &object.kind, &object.value);
        }
        if !manages(&object.value, &autoscaler.value) {
            return false;
        }

        let is_usable = scaled_object::explains(&object.value, &autoscaler.value);
        if is_usable {
            scaled_object::add_metric_names(&mut object.value, &autoscaler.value);
        } else {
            notes.push(scaled_object::leave_out(
                &object.value,
                &mut autoscaler.value,
            ));
        }
        is_usable
    });

    for object in &mut objects {
        complete_containers(&mut object.value);
    }
    objects.push(autoscaler);
    objects
}

/// Adds what a server requires of a workload's containers and a bundle leaves out. No simulation reads it.
pub(super) fn complete_containers(workload: &mut Value) {
    for list in ["containers", "initContainers"] {
        let containers = workload.pointer_mut(&format!("/spec/template/spec/{list}"));
        let containers = containers.and_then(Value::as_array_mut);
        containers.into_iter().flatten().for_each(complete);
    }
}

fn complete(container: &mut Value) {
    let Some(fields) = container.as_object_mut() else {
        return;
    };
    fields.entry("image").or_insert_with(|| OMITTED.into());
    for probe in ["readinessProbe", "startupProbe"] {
        if let Some(Value::Object(probe)) = fields.get_mut(probe) {
            probe.insert("tcpSocket".to_owned(), json!({"port": 80}));
        }
    }
}
