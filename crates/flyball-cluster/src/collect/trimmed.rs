//! Drops the large parts of objects that no diagnosis reads. They would take memory, and be parsed and copied several times for each autoscaler.

use flyball_explain::input::export::parse::shared_pod;
use serde_json::{Map, Value, json};

use super::kind::{Kind, PLAIN_TARGETS, PODS};

/// Parses an object, and keeps only the fields for a diagnosis.
pub(super) type Trim = fn(&str) -> serde_json::Result<Value>;

/// Which objects are trimmed.
#[derive(Clone, Copy)]
pub(super) enum Trimming {
    Nothing,
    PodsAndWorkloads,
}

impl Trimming {
    /// `None` if the objects of this kind stay whole.
    pub(super) fn of(self, kind: &Kind) -> Option<Trim> {
        match self {
            Self::PodsAndWorkloads if *kind == PODS => Some(shared_pod),
            Self::PodsAndWorkloads if PLAIN_TARGETS.contains(kind) => Some(workload),
            _ => None,
        }
    }
}

/// A Deployment or StatefulSet without the environment of its containers. Of each manager's fields, only `spec.replicas` is left.
fn workload(json: &str) -> serde_json::Result<Value> {
    let mut workload: Value = serde_json::from_str(json)?;

    for entry in items(&mut workload, "/metadata/managedFields") {
        let fields = entry.remove("fieldsV1").unwrap_or_default();
        if fields["f:spec"]["f:replicas"].is_object() {
            entry.insert("fieldsV1".to_owned(), json!({"f:spec": {"f:replicas": {}}}));
        }
    }

    for list in ["containers", "initContainers"] {
        for container in items(&mut workload, &format!("/spec/template/spec/{list}")) {
            container.remove("env");
        }
    }
    Ok(workload)
}

fn items<'v>(
    object: &'v mut Value,
    pointer: &str,
) -> impl Iterator<Item = &'v mut Map<String, Value>> + use<'v> {
    let list = object.pointer_mut(pointer).and_then(Value::as_array_mut);
    list.into_iter().flatten().filter_map(Value::as_object_mut)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_workload_keeps_its_requests_and_the_writer_of_its_replicas() {
        let deployment = |managers: Value, container: Value| {
            json!({
                "metadata": {"name": "web", "managedFields": managers},
                "spec": {"replicas": 2, "template": {"spec": {"containers": [container]}}},
            })
        };
        let resources = json!({"requests": {"cpu": "1"}});
        let whole = deployment(
            json!([
                {"manager": "helm", "fieldsV1": {"f:spec": {"f:replicas": {}, "f:template": {}}}},
                {"manager": "other", "fieldsV1": {"f:status": {"f:replicas": {}}}},
            ]),
            json!({"resources": resources, "env": [{"name": "A", "value": "b"}]}),
        );

        let trimmed = workload(&whole.to_string()).unwrap();

        let managers = json!([
            {"manager": "helm", "fieldsV1": {"f:spec": {"f:replicas": {}}}},
            {"manager": "other"},
        ]);
        assert_eq!(
            trimmed,
            deployment(managers, json!({"resources": resources}))
        );
    }
}
