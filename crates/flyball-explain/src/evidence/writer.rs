//! Who else writes `spec.replicas` of a target, by its field managers and the manifest that was applied last.

use flyball_api::autoscaling::BUILT_IN_MANAGERS;
use flyball_api::{keda, time};
use serde_json::Value;

/// The manifest that kubectl applied last.
pub(crate) const APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// The status of an autoscaler is written this much after the replicas, at most.
const STATUS_LATER_MS: i64 = 5000;

/// The step against a manifest that has `spec.replicas`.
pub(crate) const STOP_APPLYING: &str = "Remove spec.replicas from the manifest as docs/migrate.md shows; otherwise pods can be gone for a moment.";
/// The step against any other writer.
pub(crate) const STOP_WRITING: &str = "Let only the autoscaler write it: set minReplicas in place of `kubectl scale`, and leave replicas out of templates.";

/// An autoscaler and its target, as they were read.
pub(crate) struct Writers<'a> {
    pub(crate) hpa: &'a Value,
    pub(crate) target: &'a Value,
}

impl<'a> Writers<'a> {
    /// Who applies a manifest that has `spec.replicas`.
    pub(crate) fn applying(&self) -> Option<&'a str> {
        let on_server = self.owner().filter(|owner| owner["operation"] == "Apply");
        let on_client = || {
            last_applied(self.target)["spec"]["replicas"]
                .is_number()
                .then_some("kubectl apply")
        };
        on_server
            .and_then(|owner| owner["manager"].as_str())
            .or_else(on_client)
    }

    /// The field manager of `spec.replicas`, unless it is a part of the autoscaler.
    pub(crate) fn other(&self) -> Option<&'a str> {
        let owner = self.owner()?;
        let manager = owner["manager"].as_str()?;

        // KEDA writes the HPA and the scale under the same name.
        let may_be_keda =
            keda::owner_of_object(self.hpa).is_some() && owner["subresource"] == "scale";
        let is_own = managers(self.hpa).any(|entry| {
            entry["manager"] == manager && (may_be_keda || entry["subresource"] == "status")
        });
        let is_known = manager.starts_with("flyball") || BUILT_IN_MANAGERS.contains(&manager);
        (!is_own && !is_known).then_some(manager)
    }

    /// Who has replaced the replica count that the autoscaler wants now.
    pub(crate) fn overriding(&self) -> Option<&'a str> {
        let status = &self.hpa["status"];
        let replicas = self.target["spec"]["replicas"]
            .as_i64()
            .filter(|replicas| *replicas > 0)?;
        let differs = status["desiredReplicas"].as_i64()? != replicas;

        // After a failed sync, desiredReplicas is that of an earlier one.
        let mut conditions = status["conditions"].as_array()?.iter();
        let has_decided = conditions.any(|one| {
            one["type"] == "AbleToScale"
                && one["status"] == "True"
                && one["reason"] != "SucceededGetScale"
        });
        self.other()
            .filter(|_| differs && has_decided && self.scaled_at().is_some())
    }

    /// Who has written the replica count after the autoscaler did.
    pub(crate) fn later(&self) -> Option<&'a str> {
        let by_time = || {
            let is_later = millis(&self.owner()?["time"])? > self.scaled_at()? + STATUS_LATER_MS;
            self.other().filter(|_| is_later)
        };
        self.overriding().or_else(by_time)
    }

    /// When the autoscaler last scaled this object. Before that, its creator manages all fields.
    fn scaled_at(&self) -> Option<i64> {
        let created = millis(&self.target["metadata"]["creationTimestamp"])?;
        millis(&self.hpa["status"]["lastScaleTime"]).filter(|scaled| *scaled >= created)
    }

    /// The entry of `managedFields` that has `spec.replicas`.
    fn owner(&self) -> Option<&'a Value> {
        managers(self.target).find(|entry| entry["fieldsV1"]["f:spec"]["f:replicas"].is_object())
    }
}

/// The manifest of the last client-side apply; null if there was none.
pub(crate) fn last_applied(object: &Value) -> Value {
    let manifest = object["metadata"]["annotations"][APPLIED].as_str();
    serde_json::from_str(manifest.unwrap_or_default()).unwrap_or_default()
}

fn managers(object: &Value) -> impl Iterator<Item = &Value> {
    object["metadata"]["managedFields"]
        .as_array()
        .into_iter()
        .flatten()
}

fn millis(timestamp: &Value) -> Option<i64> {
    time::parse(timestamp.as_str()?)
}
