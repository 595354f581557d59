//! The changes that the default admission plugins make to a new pod, in upstream's order. Source:
//! plugin/pkg/admission {serviceaccount, priority, defaulttolerationseconds}.

use flyball_api::object::default_field;
use flyball_api::{InputError, object};
use serde_json::{Map, Value, json};

use super::surroundings::Surroundings;
use crate::refusal::{Refusal, Subject};

/// The prefix of volumes with the token of the pod's service account.
const TOKEN_VOLUME: &str = "kube-api-access-";
const TOKEN_PATH: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// Source: serviceaccount `WarnOnlyBoundTokenExpirationSeconds`.
const TOKEN_SECONDS: u32 = 3607;
/// Source: `--default-not-ready-toleration-seconds`, `--default-unreachable-toleration-seconds`.
const TOLERATED_SECONDS: u32 = 300;
/// Taints of nodes that may recover.
const TOLERATED: [&str; 2] = [
    "node.kubernetes.io/not-ready",
    "node.kubernetes.io/unreachable",
];
/// The built-in priority classes. Source: apis/scheduling `SystemPriorityClasses`.
const CLASSES: [(&str, u32); 2] = [
    ("system-node-critical", 2_000_001_000),
    ("system-cluster-critical", 2_000_000_000),
];

/// Applies the plugins to a changed pod.
pub(super) fn admit_update(pod: &mut Value, old: &Value) {
    let spec = object::child(pod, "spec");
    for field in ["priority", "preemptionPolicy"] {
        if let Some(before) = old.pointer(&format!("/spec/{field}")) {
            default_field(spec, field, before.clone());
        }
    }
    tolerations(spec);
}

/// Applies the plugins to a new pod.
///
/// # Errors
/// 403 if its service account does not exist.
pub(super) fn admit(pod: &mut Value, around: &Surroundings<'_>) -> Result<(), Refusal> {
    let name = object::name(pod).to_owned();
    let subject = Subject {
        group: "",
        resource: "pods",
        name: &name,
    };
    account(pod, around).map_err(|why| Refusal::forbidden(subject, &why.0))?;
    let spec = object::child(pod, "spec");
    priority(spec);
    tolerations(spec);
    Ok(())
}

fn account(pod: &mut Value, around: &Surroundings<'_>) -> Result<(), InputError> {
    let namespace = object::namespace(pod).to_owned();
    let spec = object::child(pod, "spec");
    default_field(spec, "serviceAccountName", "default");
    let name = spec["serviceAccountName"].clone();
    spec.insert("serviceAccount".to_owned(), name.clone());

    let name = name.as_str().unwrap_or_default();
    let Some(account) = around.object("serviceaccounts", &namespace, name) else {
        return Err(format!(
            "error looking up service account {namespace}/{name}: serviceaccount {name:?} not found"
        )
        .into());
    };

    let automounts = |object: &Map<String, Value>| {
        object
            .get("automountServiceAccountToken")
            .and_then(Value::as_bool)
    };
    let secrets = account.get("imagePullSecrets").cloned();
    if automounts(spec)
        .or_else(|| account.as_object().and_then(automounts))
        .unwrap_or(true)
    {
        mount_token(spec, around);
    }

    if let Some(secrets) = secrets {
        default_field(spec, "imagePullSecrets", secrets);
    }
    Ok(())
}

fn mount_token(spec: &mut Map<String, Value>, around: &Surroundings<'_>) {
    let volumes = spec.get("volumes").and_then(Value::as_array);
    let existing = volumes
        .into_iter()
        .flatten()
        .filter_map(|volume| volume.get("name")?.as_str())
        .find(|name| name.starts_with(TOKEN_VOLUME))
        .map(str::to_owned);
    let is_new = existing.is_none();
    let volume = existing.unwrap_or_else(|| format!("{TOKEN_VOLUME}{}", around.suffix()));
    let mut used = false;
    for list in ["initContainers", "containers"] {
        let containers = spec.get_mut(list).and_then(Value::as_array_mut);
        for container in containers.into_iter().flatten() {
            used |= mount(container, &volume);
        }
    }
    if is_new
        && used
        && let Value::Array(volumes) = spec.entry("volumes").or_insert_with(|| json!([]))
    {
        volumes.push(token_volume(&volume));
    }
}

/// Mounts the volume, unless the container has another one at the same path.
fn mount(container: &mut Value, volume: &str) -> bool {
    let mounts = object::fields(container)
        .entry("volumeMounts")
        .or_insert_with(|| json!([]));
    let Value::Array(mounts) = mounts else {
        return false;
    };
    if mounts.iter().any(|mount| mount["mountPath"] == TOKEN_PATH) {
        return false;
    }
    mounts.push(json!({"name": volume, "readOnly": true, "mountPath": TOKEN_PATH}));
    true
}

fn token_volume(name: &str) -> Value {
    json!({
        "name": name,
        "projected": {
            "defaultMode": 420,
            "sources": [
                {"serviceAccountToken": {"expirationSeconds": TOKEN_SECONDS, "path": "token"}},
                {"configMap": {"name": "kube-root-ca.crt", "items": [{"key": "ca.crt", "path": "ca.crt"}]}},
                {"downwardAPI": {"items": [
                    {"path": "namespace", "fieldRef": {"apiVersion": "v1", "fieldPath": "metadata.namespace"}},
                ]}},
            ],
        },
    })
}

/// Sets the priority of the class, or zero if the class is not built in. The embedded API server does not use it.
fn priority(spec: &mut Map<String, Value>) {
    let class = spec.get("priorityClassName").and_then(Value::as_str);
    let known = CLASSES.iter().find(|(name, _)| Some(*name) == class);
    default_field(spec, "priority", known.map_or(0, |(_, value)| *value));
    default_field(spec, "preemptionPolicy", "PreemptLowerPriority");
}

fn tolerations(spec: &mut Map<String, Value>) {
    let Value::Array(list) = spec.entry("tolerations").or_insert_with(|| json!([])) else {
        return;
    };

    let text = |toleration: &Value, field: &str| {
        toleration
            .get(field)
            .and_then(Value::as_str)
            .unwrap_or_default()
            .to_owned()
    };

    for key in TOLERATED {
        let is_tolerated = list.iter().any(|one| {
            [key, ""].contains(&text(one, "key").as_str())
                && ["NoExecute", ""].contains(&text(one, "effect").as_str())
        });
        if !is_tolerated {
            list.push(json!({
                "key": key,
                "operator": "Exists",
                "effect": "NoExecute",
                "tolerationSeconds": TOLERATED_SECONDS,
            }));
        }
    }
}
