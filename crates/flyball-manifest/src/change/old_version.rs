//! Writes new settings into an HPA of an older API version, as far as that version has the fields.

use flyball_api::autoscaling::{TWIN, annotations};
use flyball_api::gates::Gates;
use flyball_api::json::text;
use serde_json::Value;

use super::{Fields, PERIOD, entry, patched};
use crate::first_beta;
use crate::keda::SCALED_OBJECT;
use crate::version::{self, Target};

/// Whether a manifest has a place for every field.
pub(super) fn is_current(manifest: &Value) -> bool {
    manifest["kind"] == SCALED_OBJECT
        || ["autoscaling/v2", TWIN].contains(&text(&manifest["apiVersion"]))
}

/// An HPA of an older version as autoscaling/v2; any other manifest as it is.
pub(super) fn as_current(manifest: &Value) -> Value {
    let own = text(&manifest["apiVersion"]);
    let is_old = !is_current(manifest) && version::is_known(own);

    let converted =
        is_old.then(|| version::convert(manifest, own, Target::V2, Gates::default()).ok());
    converted
        .flatten()
        .map_or_else(|| manifest.clone(), |(object, _)| object)
}

/// The manifest with the new fields, in its own version. `None` if that is no older one, or lacks one of them.
pub(super) fn patched_in_own_version(manifest: &Value, set: &Fields) -> Option<Value> {
    let version = manifest["apiVersion"]
        .as_str()
        .filter(|_| !is_current(manifest))?;
    let mut new = manifest.clone();

    if version == "autoscaling/v2beta2" {
        if set
            .keys()
            .any(|field| field.ends_with("tolerance") || field == PERIOD)
        {
            return None;
        }

        new["apiVersion"] = "autoscaling/v2".into();
        new = patched(&new, set).ok()?;
        new["apiVersion"] = version.into();
        return Some(new);
    }

    // autoscaling/v1 has any other metric in an annotation.
    let has_only_cpu = manifest["metadata"]["annotations"][annotations::METRICS].is_null();
    for (field, value) in set {
        let path = match (version, field.as_str()) {
            (_, "spec.minReplicas" | "spec.maxReplicas") => field.clone(),
            ("autoscaling/v1", "spec.metrics[0].resource.target.averageUtilization")
                if has_only_cpu =>
            {
                "spec.targetCPUUtilizationPercentage".to_owned()
            }
            (first_beta::VERSION, _) => {
                Some(first_beta::written(manifest, field)).filter(|it| it != field)?
            }
            _ => return None,
        };
        *entry(&mut new, &path)? = value.clone();
    }
    Some(new)
}
