//! Whether a HorizontalPodAutoscaler belongs to a KEDA ScaledObject. How KEDA builds it is in `flyball-manifest`.

pub mod pauses;

use serde_json::Value;

use crate::meta::ObjectMeta;
use crate::{object, target};

/// The API group of ScaledObjects.
pub const GROUP: &str = "keda.sh";
/// The kind that KEDA reads.
pub const SCALED_OBJECT: &str = "ScaledObject";
/// The label with the name of the ScaledObject. KEDA puts it on its HPAs, and into the selectors of their metrics.
pub const NAME_LABEL: &str = "scaledobject.keda.sh/name";
/// The default name of an HPA is this and the name of its ScaledObject.
pub const HPA_PREFIX: &str = "keda-hpa-";

/// The name of the ScaledObject that an HPA with this metadata belongs to. Labels are enough, because manifests and the output of
/// `kubectl describe` have no owner references.
pub fn owner(hpa: &ObjectMeta) -> Option<&str> {
    let mut owners = hpa.owner_references.iter();
    let owner = owners.find(|owner| owner.kind == SCALED_OBJECT);
    let label = |key: &str| hpa.labels.get(key).map(String::as_str);
    let owner = owner.map(|owner| owner.name.as_str());
    owner.or_else(|| owner_by_labels(&hpa.name, label))
}

/// The same as [`owner`], for a whole object as JSON.
pub fn owner_of_object(hpa: &Value) -> Option<&str> {
    let mut owners = hpa["metadata"]["ownerReferences"]
        .as_array()
        .into_iter()
        .flatten();
    let owner = owners.find(|owner| owner["kind"] == SCALED_OBJECT);
    let owner = owner.and_then(|owner| owner["name"].as_str());
    owner.or_else(|| owner_by_labels(object::name(hpa), |key| object::label(hpa, key)))
}

fn owner_by_labels<'a>(name: &'a str, label: impl Fn(&str) -> Option<&'a str>) -> Option<&'a str> {
    label(NAME_LABEL).or_else(|| {
        label("app.kubernetes.io/managed-by").filter(|manager| *manager == "keda-operator")?;
        label("app.kubernetes.io/part-of").or_else(|| name.strip_prefix(HPA_PREFIX))
    })
}

/// The stricter test of the controller, which acts on the answer: only an owner reference to KEDA's API group counts.
pub fn owner_by_reference(hpa: &ObjectMeta) -> Option<&str> {
    let mut owners = hpa.owner_references.iter();
    let owner = owners
        .find(|owner| owner.kind == SCALED_OBJECT && target::group(&owner.api_version) == GROUP)?;
    Some(&owner.name)
}

/// The name of the HPA that KEDA creates for a ScaledObject.
pub fn hpa_name(scaled_object: &Value) -> String {
    let config = &scaled_object["spec"]["advanced"]["horizontalPodAutoscalerConfig"];
    match config["name"].as_str().unwrap_or_default().trim() {
        "" => format!("{HPA_PREFIX}{}", object::name(scaled_object)),
        name => name.to_owned(),
    }
}

/// Whether a ScaledObject manages an HPA, if both are in one namespace: the HPA names it as its owner, or has the name that KEDA uses.
pub fn manages(scaled_object: &Value, hpa: &Value) -> bool {
    owner_of_object(hpa) == Some(object::name(scaled_object))
        || object::name(hpa) == hpa_name(scaled_object)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn labels_show_the_owner_but_the_controller_needs_a_reference() {
        let reference = |version| json!({"ownerReferences": [{"apiVersion": version, "kind": SCALED_OBJECT, "name": "mail"}]});
        let managed = json!({"app.kubernetes.io/managed-by": "keda-operator"});
        for (metadata, expected) in [
            (reference("keda.sh/v1alpha1"), [true, true]),
            (reference("example.com/v1"), [true, false]),
            (json!({"labels": {NAME_LABEL: "mail"}}), [true, false]),
            (
                json!({"name": "keda-hpa-mail", "labels": managed}),
                [true, false],
            ),
            (json!({"name": "keda-hpa-mail"}), [false, false]),
        ] {
            let typed: ObjectMeta = serde_json::from_value(metadata.clone()).unwrap();
            let found = [owner(&typed), owner_by_reference(&typed)];
            assert_eq!(
                found,
                expected.map(|is_found| is_found.then_some("mail")),
                "{metadata}"
            );
            assert_eq!(owner_of_object(&json!({"metadata": metadata})), found[0]);
        }
    }
}
