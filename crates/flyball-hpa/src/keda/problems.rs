//! The options that have no effect, or not their whole effect, because of KEDA.
//!
//! Source: KEDA 2.21.0, pkg/scaling/executor/scale_scaledobjects.go (RequestScale, scaleToZeroOrIdle).

use flyball_api::meta::ObjectMeta;
use flyball_api::options::names::{self, BUSY_ABOVE, FALLBACK_REPLICAS, PAUSED, SCHEDULE};
use flyball_api::options::{Annotated, Problem, SYNC_PERIOD};

use super::Owner;
use super::period::has_copied_period;
use crate::assist::mark;

impl Owner {
    /// The options that a user has set on KEDA's autoscaler, which has this metadata, and not on this ScaledObject.
    pub fn misplaced_options(&self, hpa: &ObjectMeta) -> Vec<Problem> {
        let writers = hpa.managed_fields.iter();
        let mut writers = writers
            .filter(|one| one.subresource.is_empty() && one.manager != mark::MANAGER)
            .peekable();
        // KEDA's copy of an annotation stays for a while after the original has changed.
        if writers.peek().is_some() && writers.all(|one| one.manager.starts_with("keda")) {
            return Vec::new();
        }
        let differs = |(name, value): &(&String, &String)| {
            let is_copy = *name == SYNC_PERIOD && has_copied_period(hpa);
            names::is_option(name) && !is_copy && self.options.get(*name) != Some(value)
        };
        let problem = |(name, _): (&String, _)| {
            let why = "it is set on the autoscaler that KEDA manages";
            let advice = format!("move the annotation to the ScaledObject {}", self.name);
            if name == SYNC_PERIOD && !self.options.contains_key(name) {
                let option = names::short(name);
                let message =
                    format!("the option {option} has no effect in assist mode, because {why}");
                return Problem::new(name, message, advice);
            }
            Problem::without_effect(name, why, &advice)
        };
        hpa.annotations
            .iter()
            .filter(differs)
            .map(problem)
            .collect()
    }

    /// A problem for each of `options` that KEDA ignores when it scales to or from zero.
    pub fn bypassed_options(&self, options: &Annotated) -> Vec<Problem> {
        let waits = (options.least_loaded.as_ref()).is_some_and(|order| order.busy.is_some());
        let all = [
            (
                waits,
                BUSY_ABOVE,
                "does not stop KEDA from scaling to zero while pods are busy",
                "use a trigger that counts the running jobs, and then ignore this warning",
            ),
            (
                options.schedule.is_some(),
                SCHEDULE,
                "does not stop KEDA from scaling to zero, and does not start the workload again",
                "use KEDA's cron trigger",
            ),
            (
                options.fallback.is_some(),
                FALLBACK_REPLICAS,
                "does not start a workload that KEDA has scaled to zero",
                "use spec.fallback of the ScaledObject",
            ),
            (
                options.pause.is_some(),
                PAUSED,
                "does not stop KEDA from scaling to or from zero",
                "use the annotation autoscaling.keda.sh/paused",
            ),
        ];

        let set = all
            .into_iter()
            .filter(|(is_set, ..)| *is_set && self.scales_to_zero);
        set.map(|(_, name, limit, instead)| {
            let message = format!("the option {} {limit}", names::short(name));
            let advice =
                format!("set minReplicaCount to 1 or more, without idleReplicaCount; or {instead}");
            Problem::new(name, message, advice)
        })
        .collect()
    }
}

#[cfg(test)]
mod tests {
    use flyball_api::autoscaling::v2::HorizontalPodAutoscalerSpec;
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn an_option_on_the_autoscaler_is_reported_unless_it_is_a_copy_by_keda() {
        let owner: Owner =
            from_value(json!({"metadata": {"annotations": {PAUSED: "up"}}})).unwrap();
        let keda = json!({"manager": "keda"});
        let user = json!({"manager": "kubectl-annotate"});
        let status = json!({"manager": "flyball", "subresource": "status"});
        for (value, managers, expected) in [
            ("all", json!([keda, user]), 1),
            ("all", json!([status]), 1),
            ("all", json!([keda, status]), 0),
            ("up", json!([keda, user]), 0),
        ] {
            let hpa = json!({"annotations": {PAUSED: value}, "managedFields": managers});
            let found = owner.misplaced_options(&from_value(hpa.clone()).unwrap());
            assert_eq!(found.len(), expected, "{hpa}");
        }
    }

    #[test]
    fn a_period_on_the_autoscaler_works_in_other_modes_unless_the_scaled_object_has_one() {
        let hpa = from_value(json!({"annotations": {SYNC_PERIOD: "3"}})).unwrap();

        for (annotations, expected) in [
            (json!({}), "no effect in assist mode,"),
            (json!({SYNC_PERIOD: "5"}), "no effect,"),
        ] {
            let owner: Owner =
                from_value(json!({"metadata": {"annotations": annotations}})).unwrap();
            let found = owner.misplaced_options(&hpa);
            assert!(found[0].message.contains(expected), "{found:?}");
        }
    }

    #[test]
    fn options_are_bypassed_only_if_keda_scales_to_zero() {
        let redis = json!([{"type": "redis"}]);
        let cpu = json!([{"type": "cpu"}]);
        for (spec, expected) in [
            (json!({"triggers": redis}), 2),
            (
                json!({"triggers": redis, "minReplicaCount": 2, "idleReplicaCount": 0}),
                2,
            ),
            (json!({"triggers": redis, "minReplicaCount": 1}), 0),
            (json!({"triggers": cpu}), 0),
        ] {
            let annotations = json!({PAUSED: "all", FALLBACK_REPLICAS: "3"});
            let owner = json!({"metadata": {"annotations": annotations}, "spec": spec});
            let owner: Owner = from_value(owner).unwrap();
            let options = Annotated::read(&owner.options, &HorizontalPodAutoscalerSpec::default());
            assert_eq!(owner.bypassed_options(&options).len(), expected, "{spec}");
        }
    }
}
