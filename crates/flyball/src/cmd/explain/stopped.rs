//! ScaledObjects that have no autoscaler, because KEDA deletes it during a pause. "Not found" would hide the reason.

use flyball_cluster::{Cluster, collect};
use serde_json::{Value, json};

use crate::flags::names::Name;
use crate::flags::{NotFound, metadata};

/// Returns such ScaledObjects if the search for the autoscaler of one name has found none, and otherwise the `error` of that search.
pub(crate) async fn instead_of(
    error: crate::CommandError,
    cluster: &Cluster,
    namespace: Option<&str>,
    names: &[Name],
) -> crate::Result<Vec<Value>> {
    let ([name], Some(_)) = (names, error.downcast_ref::<NotFound>()) else {
        return Err(error);
    };

    let mut objects = collect::without_autoscaler(cluster, namespace).await;
    objects.retain(|object| is_named(object, name));
    if objects.is_empty() {
        Err(error)
    } else {
        Ok(objects)
    }
}

/// Whether it is the name of the object itself, or would be one of its autoscaler.
pub(super) fn is_named(object: &Value, name: &Name) -> bool {
    let own = metadata(object, "name");
    let target = &object["spec"]["scaleTargetRef"];
    let usual = flyball_api::keda::hpa_name(object);
    let autoscaler = json!({
        "metadata": {
            "namespace": metadata(object, "namespace"),
            "name": object["status"]["hpaName"].as_str().unwrap_or(&usual),
            "ownerReferences": [{"kind": "ScaledObject", "name": own}],
        },
        "spec": {"scaleTargetRef": {"kind": target["kind"].as_str().unwrap_or("Deployment"), "name": target["name"]}},
    });
    name.matches(&autoscaler) || name.matches(object)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::flags::names;

    #[test]
    fn a_scaled_object_has_the_names_of_its_autoscaler() {
        let object =
            json!({"metadata": {"name": "jobs"}, "spec": {"scaleTargetRef": {"name": "worker"}}});
        let is_meant = |word| is_named(&object, &names::parse(&[word]).unwrap()[0]);
        for word in ["jobs", "so/jobs", "hpa/keda-hpa-jobs", "deploy/worker"] {
            assert!(is_meant(word), "{word}");
        }
        assert!(!is_meant("sts/worker") && !is_meant("web"));
    }
}
