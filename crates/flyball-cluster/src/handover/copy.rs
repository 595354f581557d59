//! The new autoscaler of a handover, made from the old one. It sends no request.

use flyball_api::options::SYNC_PERIOD;
use flyball_hpa::kind::Kind;
use flyball_hpa::trial;
use serde_json::{Value, json};

const PERIOD: &str = "syncPeriodSeconds";
const DIRECTIONS: [&str; 2] = ["/spec/behavior/scaleUp", "/spec/behavior/scaleDown"];

/// The same autoscaler as the other kind. Its own sync period is a field of the twin; the native
/// kind has an annotation for it, because most servers do not know the field.
pub(super) fn copy(source: &Value, to: Kind) -> Value {
    let mut new = with_same_spec(source, to);

    match to {
        Kind::Twin => {
            // If it is not a number, keep the annotation, so that the twin reports it, too.
            let annotated = source["metadata"]["annotations"][SYNC_PERIOD].as_str();
            if let Some(seconds) = annotated.and_then(|text| text.parse::<i32>().ok()) {
                remove(&mut new["metadata"]["annotations"], SYNC_PERIOD);
                if !has_period_field(source) {
                    new["spec"][PERIOD] = seconds.into();
                }
            }
        }
        Kind::Native => {
            if let Some(period) = remove(&mut new["spec"], PERIOD) {
                new["metadata"]["annotations"][SYNC_PERIOD] = period.to_string().into();
            }
        }
    }

    new
}

pub(super) fn has_period_field(autoscaler: &Value) -> bool {
    !autoscaler["spec"][PERIOD].is_null()
}

/// Whether neither direction has a tolerance. Before Kubernetes 1.35, the API server drops those of an HPA by default.
pub(super) fn lacks_tolerances(autoscaler: &Value) -> bool {
    let mut directions = DIRECTIONS
        .iter()
        .filter_map(|direction| autoscaler.pointer(direction));
    directions.all(|rules| rules["tolerance"].is_null())
}

pub(super) fn remove_tolerances(autoscaler: &mut Value) {
    for direction in DIRECTIONS {
        if let Some(rules) = autoscaler.pointer_mut(direction) {
            remove(rules, "tolerance");
        }
    }
}

fn remove(object: &mut Value, name: &str) -> Option<Value> {
    object.as_object_mut()?.remove(name)
}

/// The same autoscaler as the other kind, with its sync period left where it is.
pub(super) fn with_same_spec(source: &Value, to: Kind) -> Value {
    let metadata = &source["metadata"];
    let mut annotations = metadata["annotations"]
        .as_object()
        .cloned()
        .unwrap_or_default();
    // `kubectl apply` compares with this annotation, but it describes the other kind.
    annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
    annotations.remove(trial::ANNOTATION);

    json!({
        "apiVersion": to.api_version(),
        "kind": "HorizontalPodAutoscaler",
        "metadata": {
            "name": metadata["name"],
            "namespace": metadata["namespace"],
            "labels": metadata["labels"],
            "annotations": annotations,
            "ownerReferences": metadata["ownerReferences"],
        },
        "spec": source["spec"],
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_period_is_a_field_of_the_twin_and_an_annotation_of_the_native_kind() {
        let object = |spec: Value, annotations: Value| json!({"metadata": {"name": "web", "annotations": annotations}, "spec": spec});
        let field = object(
            json!({"maxReplicas": 3, "syncPeriodSeconds": 5}),
            json!({"a": "b"}),
        );
        let annotation = object(
            json!({"maxReplicas": 3}),
            json!({"a": "b", SYNC_PERIOD: "5"}),
        );
        for (source, to, expected) in [
            (&annotation, Kind::Twin, &field),
            (&field, Kind::Twin, &field),
            (&field, Kind::Native, &annotation),
            (&annotation, Kind::Native, &annotation),
        ] {
            let copied = copy(source, to);
            assert_eq!(copied["apiVersion"], to.api_version());
            assert_eq!(copied["spec"], expected["spec"]);
            assert_eq!(
                copied["metadata"]["annotations"],
                expected["metadata"]["annotations"]
            );
        }
    }
}
