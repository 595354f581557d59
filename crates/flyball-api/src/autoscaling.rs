//! The API group `autoscaling`, by version. Use version 2 to compute; version 1 is converted to it.

pub mod annotations;
pub mod v1;
pub mod v2;
pub mod zero;

use serde::Deserialize as _;
use serde_json::Value;

/// The `apiVersion` of the twin: a copy of the kind with additional fields, for any cluster.
pub const TWIN: &str = "autoscaling.flyball.dev/v2";

/// The field managers of the built-in controller: that of Kubernetes, and the one that users of GKE report.
pub const BUILT_IN_MANAGERS: [&str; 2] = ["kube-controller-manager", "vpa-recommender"];

/// Whether this reason of the condition `ScalingActive` says that the target has zero replicas. GKE adds words to the reason of
/// Kubernetes, as in `ScalingDisabledReplicaCountZero`.
pub fn is_scaling_disabled(reason: &str) -> bool {
    reason.starts_with("ScalingDisabled")
}

/// An autoscaler of version 1 or 2 as an API server would store it: in version 2, with defaults and a namespace.
///
/// # Errors
/// A field has a wrong type. The rules of validation are not checked.
pub fn stored(manifest: &Value) -> serde_json::Result<v2::HorizontalPodAutoscaler> {
    let mut hpa = if manifest["apiVersion"] == "autoscaling/v1" {
        let mut old = v1::HorizontalPodAutoscaler::deserialize(manifest)?;
        v1::apply_defaults(&mut old);
        v1::convert::to_v2(old)
    } else {
        v2::HorizontalPodAutoscaler::deserialize(manifest)?
    };
    if hpa.metadata.namespace.is_empty() {
        "default".clone_into(&mut hpa.metadata.namespace);
    }
    crate::defaults::apply(&mut hpa);
    Ok(hpa)
}
