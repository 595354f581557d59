//! Who else writes `spec.replicas` of a target, by its field managers and the manifest that was applied last.

use flyball_api::deployer::{Deployer, Tool};
use flyball_api::meta::ObjectMeta;
use flyball_api::time;
use flyball_hpa::writer::{Writer, replicas_entry};
use serde::Deserialize as _;
use serde_json::Value;

/// The manifest that kubectl applied last.
pub(crate) const APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// The status of an autoscaler is written this much after the replicas, at most.
const STATUS_LATER_MS: i64 = 5000;

/// An autoscaler and its target, as they were read.
pub(crate) struct Writers<'a> {
    pub(crate) hpa: &'a Value,
    pub(crate) target: &'a Value,
}

impl<'a> Writers<'a> {
    /// Who applies a manifest that has `spec.replicas`.
    pub(crate) fn applying(&self) -> Option<&'a str> {
        // An apply of the present value shares the field with its last writer.
        let mut entries = self.target["metadata"]["managedFields"]
            .as_array()
            .into_iter()
            .flatten();
        let applies = |entry: &&Value| {
            entry["operation"] == "Apply" && entry["fieldsV1"]["f:spec"]["f:replicas"].is_object()
        };
        if let Some(owner) = entries.find(applies) {
            return owner["manager"].as_str();
        }

        let client = if is_of_argo_cd(self.target) {
            "Argo CD"
        } else {
            "kubectl apply"
        };
        self.applied_replicas().map(|_| client)
    }

    /// `spec.replicas` in the manifest of the last client-side apply.
    pub(crate) fn applied_replicas(&self) -> Option<i64> {
        last_applied(self.target)["spec"]["replicas"].as_i64()
    }

    /// The field manager of `spec.replicas`, unless it is a part of the autoscaler.
    pub(crate) fn other(&self) -> Option<&'a str> {
        let owner = self.owner()?;
        let is_own = Writer::of_entry(owner, &metadata(self.hpa)).is_autoscaler();
        owner["manager"].as_str().filter(|_| !is_own)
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
        replicas_entry(self.target)
    }
}

/// The manifest of the last client-side apply; null if there was none.
pub(crate) fn last_applied(object: &Value) -> Value {
    let manifest = object["metadata"]["annotations"][APPLIED].as_str();
    serde_json::from_str(manifest.unwrap_or_default()).unwrap_or_default()
}

pub(crate) fn is_of_argo_cd(object: &Value) -> bool {
    deployer_tool(object) == Some(Tool::ArgoCd)
}

/// The tool that applies an object's manifest.
pub(crate) fn deployer_tool(object: &Value) -> Option<Tool> {
    Some(Deployer::of(&metadata(object))?.tool)
}

pub(super) fn metadata(object: &Value) -> ObjectMeta {
    ObjectMeta::deserialize(&object["metadata"]).unwrap_or_default()
}

fn millis(timestamp: &Value) -> Option<i64> {
    time::parse(timestamp.as_str()?)
}
