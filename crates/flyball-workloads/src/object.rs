//! Functions for fields of JSON objects that all controllers use: owner references, times,
//! conditions.

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name, namespace, uid};
use flyball_api::time::{self, UnixMs};
use serde_json::{Map, Value, json};

use super::view::{Kind, ObjectKey};

/// The value at a JSON pointer. `Value::pointer` allocates twice for each step, for escapes that hardly any pointer has.
fn at<'a>(object: &'a Value, pointer: &str) -> Option<&'a Value> {
    if pointer.contains('~') {
        return object.pointer(pointer);
    }
    pointer
        .split('/')
        .skip(1)
        .try_fold(object, |value, step| match value {
            Value::Array(items) => items.get(step.parse::<usize>().ok()?),
            _ => value.get(step),
        })
}

/// The string at a JSON pointer; `""` if there is none.
pub fn text<'a>(object: &'a Value, pointer: &str) -> &'a str {
    at(object, pointer)
        .and_then(Value::as_str)
        .unwrap_or_default()
}

/// The integer at a JSON pointer.
pub(crate) fn int(object: &Value, pointer: &str) -> Option<i64> {
    at(object, pointer).and_then(Value::as_i64)
}

/// The integer at a JSON pointer; 0 if absent, because Kubernetes omits counters of 0 in a status.
pub(crate) fn count(object: &Value, pointer: &str) -> i64 {
    int(object, pointer).unwrap_or(0)
}

/// True when the boolean at a JSON pointer is set.
pub(crate) fn is_set(object: &Value, pointer: &str) -> bool {
    at(object, pointer)
        .and_then(Value::as_bool)
        .unwrap_or(false)
}

/// The elements of the array at a JSON pointer; none when absent.
pub fn items<'a>(object: &'a Value, pointer: &str) -> &'a [Value] {
    at(object, pointer)
        .and_then(Value::as_array)
        .map_or(&[], Vec::as_slice)
}

/// `metadata.annotations[key]`.
pub fn annotation<'a>(object: &'a Value, key: &str) -> Option<&'a str> {
    at(object, "/metadata/annotations")?.get(key)?.as_str()
}

/// The time at a JSON pointer (RFC 3339, any precision), in milliseconds.
pub(crate) fn time_at(object: &Value, pointer: &str) -> Option<UnixMs> {
    time::parse(text(object, pointer))
}

/// `metadata.creationTimestamp`; 0 when the store has not set it.
pub fn created_ms(object: &Value) -> UnixMs {
    time_at(object, "/metadata/creationTimestamp").unwrap_or(0)
}

/// Sets the value at `path`, and creates missing objects on the way.
pub(crate) fn put(object: &mut Value, path: &[&str], value: Value) {
    let Some((first, rest)) = path.split_first() else {
        *object = value;
        return;
    };
    if !object.is_object() {
        *object = Value::Object(Map::new());
    }
    // Indexing an object by a missing key adds the key.
    put(&mut object[*first], rest, value);
}

/// Sets `metadata.annotations[key]`; true if the value was different.
pub(crate) fn annotate(object: &mut Value, key: &str, value: &str) -> bool {
    if annotation(object, key) == Some(value) {
        return false;
    }
    put(object, &["metadata", "annotations", key], json!(value));
    true
}

/// An owner reference with `controller: true`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ControllerRef {
    /// Key of the owner, in the namespace of the object.
    pub key: ObjectKey,
    /// uid of the owner.
    pub uid: String,
}

/// The owner reference marked `controller: true`.
pub fn controller_of(object: &Value) -> Option<ControllerRef> {
    let owner = owners(object)
        .iter()
        .find(|owner| is_set(owner, "/controller"))?;
    let kind = Kind::of(text(owner, "/apiVersion"), text(owner, "/kind"));
    Some(ControllerRef {
        key: ObjectKey::new(kind, namespace(object), text(owner, "/name")),
        uid: text(owner, "/uid").to_owned(),
    })
}

/// `metadata.ownerReferences`.
pub(crate) fn owners(object: &Value) -> &[Value] {
    items(object, "/metadata/ownerReferences")
}

/// True when `owner` is the controller of `object`.
pub(crate) fn is_controlled_by(object: &Value, owner: &Value) -> bool {
    controller_of(object).is_some_and(|reference| reference.uid == uid(owner))
}

/// The owner reference that makes `owner` a controller (upstream metav1.NewControllerRef).
pub(crate) fn controller_reference(owner: &Value) -> Value {
    json!({
        "apiVersion": text(owner, "/apiVersion"),
        "kind": text(owner, "/kind"),
        "name": name(owner),
        "uid": uid(owner),
        "controller": true,
        "blockOwnerDeletion": true,
    })
}

/// The condition of that type in `status.conditions`.
pub(crate) fn condition<'a>(object: &'a Value, kind: &str) -> Option<&'a Value> {
    items(object, "/status/conditions")
        .iter()
        .find(|entry| text(entry, "/type") == kind)
}

/// True when the pod's Ready condition is True (upstream podutil.IsPodReady).
pub(crate) fn is_ready(pod: &Value) -> bool {
    condition(pod, "Ready").is_some_and(|ready| text(ready, "/status") == "True")
}

/// When a ready pod became ready; `None` if it is not ready or has no transition time.
pub fn ready_since(pod: &Value) -> Option<UnixMs> {
    let ready = condition(pod, "Ready").filter(|ready| text(ready, "/status") == "True")?;
    time_at(ready, "/lastTransitionTime")
}

/// When a pod is or becomes available: after being ready for `min_ready_seconds` (upstream
/// podutil.IsPodAvailable). `None` if it is not ready.
pub(crate) fn available_at(pod: &Value, min_ready_seconds: i64) -> Option<UnixMs> {
    if min_ready_seconds == 0 {
        return is_ready(pod).then_some(UnixMs::MIN);
    }
    ready_since(pod).map(|since| since.saturating_add(min_ready_seconds.saturating_mul(1000)))
}

/// True unless the pod has ended or is being deleted (upstream controller.IsPodActive).
pub(crate) fn is_active(pod: &Value) -> bool {
    !matches!(text(pod, "/status/phase"), "Succeeded" | "Failed") && !is_being_deleted(pod)
}

/// An `IntOrString` value as a number, percentages being of `total` (upstream
/// intstr.GetScaledValueFromIntOrPercent). Invalid values count as 0; validation does not let them
/// into the store.
pub(crate) fn scaled(value: Option<&Value>, total: i64, rounding: Rounding) -> i64 {
    match value {
        Some(Value::Number(number)) => number.as_i64().unwrap_or(0),
        Some(Value::String(percent)) => {
            let percent: i64 = percent.trim_end_matches('%').parse().unwrap_or(0);
            let product = percent.saturating_mul(total);
            match rounding {
                Rounding::Up => product.div_euclid(100) + i64::from(product.rem_euclid(100) > 0),
                Rounding::Down => product.div_euclid(100),
            }
        }
        _ => 0,
    }
}

/// Which way a percentage of pods is rounded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rounding {
    /// Away from zero, for surge.
    Up,
    /// Towards zero, for unavailability.
    Down,
}

/// Order by creation, then by name (upstream ReplicaSetsByCreationTimestamp and ControllersByCreationTimestamp).
pub(crate) fn by_creation(left: &Arc<Value>, right: &Arc<Value>) -> std::cmp::Ordering {
    created_ms(left)
        .cmp(&created_ms(right))
        .then_with(|| name(left).cmp(name(right)))
}
