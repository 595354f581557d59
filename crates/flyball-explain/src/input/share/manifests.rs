//! Makes manifests of a bundle, so that it can be simulated.

use flyball_manifest::objects::{AUTOSCALER, Object};
use serde_json::{Value, json};

use super::COLLECTED;

/// If the objects are a bundle, only its autoscaler, that one's target, pods and VPAs, as manifests. Otherwise
/// all of them.
pub fn as_manifests(mut objects: Vec<Object>) -> Vec<Object> {
    let subject = objects.iter().find(|object| object.kind == COLLECTED);
    let is_subject = |object: &&Object| {
        object.kind == AUTOSCALER && Some(object.name()) == subject.map(Object::name)
    };
    let Some(autoscaler) = objects.iter().find(is_subject).cloned() else {
        return objects;
    };
    let target = &autoscaler.value["spec"]["scaleTargetRef"]["name"];
    objects.retain(|object| {
        let is_target = target == object.name() && object.value["spec"]["template"].is_object();
        let kinds = [
            "Pod",
            "PodMetrics",
            "PodMetricsList",
            "VerticalPodAutoscaler",
        ];
        is_target || kinds.contains(&&*object.kind)
    });
    for object in &mut objects {
        for list in ["containers", "initContainers"] {
            let place = format!("/spec/template/spec/{list}");
            let containers = object.value.pointer_mut(&place);
            let containers = containers.and_then(Value::as_array_mut);
            containers.into_iter().flatten().for_each(complete);
        }
    }
    objects.push(autoscaler);
    objects
}

/// Adds what a server requires of a container and a bundle leaves out. No simulation reads it.
fn complete(container: &mut Value) {
    let Some(fields) = container.as_object_mut() else {
        return;
    };
    fields.entry("image").or_insert_with(|| "unknown".into());
    for probe in ["readinessProbe", "startupProbe"] {
        if let Some(Value::Object(probe)) = fields.get_mut(probe) {
            probe.insert("tcpSocket".to_owned(), json!({"port": 80}));
        }
    }
}
