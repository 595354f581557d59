//! The objects of a bundle as the rules of a linter need them, and the targets that only a status shows.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::object;
use flyball_api::pod::running::RunningPods;
use flyball_api::simulation::kinds::CONTROLLER_FLAGS;
use flyball_hpa::shown::{CONTROLLER_NAMESPACE, ControllerFlags};
use serde_json::{Value, json};

use super::{Bundle, KIND};
use crate::input::gaps::{self, Gap, Gaps};

/// Kinds that have settings of scaling, besides autoscalers and workloads.
const KINDS: [&str; 4] = [
    "ScaledObject",
    "PodDisruptionBudget",
    "VerticalPodAutoscaler",
    "LimitRange",
];

impl Bundle {
    /// The flags of the built-in controller, as far as the objects show them.
    pub fn controller_flags(&self) -> ControllerFlags {
        let pods = self.in_namespace("Pod", CONTROLLER_NAMESPACE, None);
        ControllerFlags::of(self.of(CONTROLLER_FLAGS).iter().chain(pods))
    }

    /// The objects with settings, and one pod of each workload, once or twice. If a text did not show some fields, the second list has other placeholders there,
    /// so only what is true of both lists is known. An object that a server has accepted has a `uid`.
    pub fn settings(&self) -> Vec<Vec<Value>> {
        let is_wanted = |one: &&Value| {
            let kind = one["kind"].as_str().unwrap_or_default();
            kind == KIND
                || KINDS.contains(&kind) && !Gaps::of_object(one).has(Gap::Details)
                || !self.lacks_targets && one["spec"]["template"].is_object()
        };

        let objects = self
            .objects()
            .filter(is_wanted)
            .chain(self.manifests.values());
        let objects = objects.cloned().map(|mut one| {
            if is_stored(&one) && object::uid(&one).is_empty() {
                object::set_meta(&mut one, "uid", "unknown");
            }
            one
        });
        let mut objects: Vec<_> = objects.collect();

        let running = RunningPods::new(self.of("Pod"));
        let pods: Vec<_> = objects
            .iter()
            .filter_map(|one| running.usual(one))
            .cloned()
            .collect();
        objects.extend(pods);
        objects.extend(self.controller_flags().unusual().object());

        let others: Vec<_> = objects
            .iter()
            .map(|one| {
                (one["kind"] == KIND)
                    .then(|| gaps::filled_otherwise(one))
                    .flatten()
            })
            .collect();
        if others.iter().all(Option::is_none) {
            return vec![objects];
        }

        let others = others
            .into_iter()
            .zip(&objects)
            .map(|(other, one)| other.unwrap_or_else(|| one.clone()));
        let others = others.collect();
        vec![objects, others]
    }
}

fn is_stored(object: &Value) -> bool {
    object["status"]
        .as_object()
        .is_some_and(|status| !status.is_empty())
}

/// The target as the last sync has found it; `None` if there was none, or if it could not read the scale.
pub(super) fn target_in_status(hpa: &HorizontalPodAutoscaler) -> Option<Value> {
    let status = &hpa.status;
    let target = &hpa.spec.scale_target_ref;
    let size = status.current_replicas;
    let is_synced = size > 0 || !status.conditions.is_empty();
    let has_failed = status
        .conditions
        .iter()
        .any(|one| one.reason == "FailedGetScale");
    (is_synced && !has_failed).then(|| {
        json!({
            "apiVersion": target.api_version,
            "kind": target.kind,
            "metadata": {"name": target.name, "namespace": hpa.metadata.namespace},
            "spec": {"replicas": size, "selector": {"matchLabels": {"app": target.name}}},
            "status": {"replicas": size},
        })
    })
}
