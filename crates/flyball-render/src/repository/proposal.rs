//! Finds what a repository would change about a live service, as far as the rules for proposals read it.

use flyball_api::json::text;
use flyball_api::options::PREFIX;
use flyball_api::pod::availability::Availability;
use flyball_manifest::objects::Object;
use flyball_manifest::scaled_workload::{ObjectSource, ScaledWorkload, WorkloadObjects};
use serde_json::Value;

use super::Repository;
use super::fields::Identity;
use super::matching::{applied_replicas, differences, hpa_spec, resources, settings};
use super::release::Release;

/// The kinds besides the workload that such a rule reads.
pub const POLICIES: [&str; 4] = [
    "PodDisruptionBudget",
    "LimitRange",
    "ResourceQuota",
    "ConfigMap",
];

impl Repository {
    /// The autoscaler, the workload and the policies that the repository has for a live service, if they have other settings than the
    /// live ones. `None` if it does not have that service. `autoscaler` is null if the workload has none, and `live_policies` are those of the cluster.
    pub fn proposal_for(
        &self,
        autoscaler: &Value,
        workload: &Value,
        live_policies: &[&Value],
    ) -> Result<Option<Vec<Value>>, String> {
        let mut proposal = Vec::new();
        let mut differs;

        let releases = if autoscaler.is_null() {
            if !self.has(workload) {
                return Ok(None);
            }
            let releases = self.releases_of_live(workload)?;
            let first = self.autoscaler_of(&releases[0], workload);
            proposal.extend(first.map(|object| as_applied(&object, workload)));
            differs = !proposal.is_empty();
            Some(releases)
        } else {
            if self.candidates(autoscaler).is_empty() {
                return Ok(None);
            }
            let releases = self.releases_of_live(autoscaler)?;
            proposal.push(self.rendered_like(&releases[0], autoscaler)?);
            differs = scales_differently(&proposal[0], autoscaler);
            self.releases_of_workload(releases, workload).ok()
        };

        if let Some(releases) = releases {
            let mut rendered = self.rendered_like(&releases[0], workload)?;
            if autoscaler.is_null() {
                let live = workload["spec"]["replicas"].as_i64();
                let replicas = applied_replicas(&releases[0], &rendered, workload).or(live);
                rendered["spec"]["replicas"] = replicas.into();
                differs |= replicas != live;
            }

            let policies = policies_for(workload, &self.objects(&releases[0]).unwrap_or_default());
            differs |= has_other_pods(&rendered, workload)
                || policies
                    .iter()
                    .any(|policy| is_new_policy(policy, live_policies));
            proposal.push(rendered);
            proposal.extend(policies);
        }
        Ok(Some(if differs { proposal } else { Vec::new() }))
    }

    /// What a release has in place of a live object.
    pub(super) fn rendered_like(&self, release: &Release, live: &Value) -> Result<Value, String> {
        let object = self.object(release, &Identity::of(live));
        let object = object.map_err(|why| format!("{}: {why}", self.title(release)))?;
        Ok(as_applied(&object, live))
    }
}

/// A rendered object in the namespace of a live one.
fn as_applied(object: &Object, live: &Value) -> Value {
    let mut object = object.whole();
    object["metadata"]["namespace"] = live["metadata"]["namespace"].clone();
    flyball_manifest::upgrade(&mut object);
    object
}

fn scales_differently(rendered: &Value, live: &Value) -> bool {
    !is_equal(&settings(rendered), &settings(live))
        || hpa_spec(rendered)["behavior"] != hpa_spec(live)["behavior"]
        || options(rendered) != options(live)
}

/// The annotations with Flyball's options.
fn options(autoscaler: &Value) -> Vec<(&String, &Value)> {
    let annotations = autoscaler["metadata"]["annotations"].as_object();
    let all = annotations.into_iter().flatten();
    let mut own: Vec<_> = all.filter(|(name, _)| name.starts_with(PREFIX)).collect();
    own.sort_by_key(|(name, _)| *name);
    own
}

/// Whether the rules see other pods in a rendered workload than in the live one. Their fields can't be compared: only the live one has defaults.
fn has_other_pods(rendered: &Value, live: &Value) -> bool {
    let as_rules_see = |workload: &Value| {
        let parsed = ScaledWorkload::new(WorkloadObjects {
            workload,
            autoscaler: None,
            others: &[],
            source: ObjectSource::Files,
            recorded_pod: None,
        });
        (
            parsed.containers,
            parsed.progress_deadline,
            parsed.needs_own_nodes,
            Availability::of(workload, []),
        )
    };
    !is_equal(&resources(rendered), &resources(live))
        || as_rules_see(rendered) != as_rules_see(live)
}

/// The policies and ConfigMaps of a release that are in the namespace of a live workload.
fn policies_for(workload: &Value, release: &[Object]) -> Vec<Value> {
    let is_own = |object: &&Object| {
        let namespace = text(&object.value["metadata"]["namespace"]);
        POLICIES.contains(&text(&object.value["kind"]))
            && (namespace.is_empty() || workload["metadata"]["namespace"] == namespace)
    };
    release
        .iter()
        .filter(is_own)
        .map(|policy| as_applied(policy, workload))
        .collect()
}

/// The ConfigMaps of a cluster are not listed, so they never count as new.
fn is_new_policy(policy: &Value, live_policies: &[&Value]) -> bool {
    let is_live = |live: &&Value| {
        Identity::of(live) == Identity::of(policy)
            && is_equal(&stored_spec(policy), &stored_spec(live))
    };
    policy["kind"] != "ConfigMap" && !live_policies.iter().any(is_live)
}

/// The `spec` of a policy with the defaults of an API server. Upstream: `SetDefaults_LimitRangeItem`, 1.37.2.
fn stored_spec(policy: &Value) -> Value {
    let mut spec = policy["spec"].clone();
    let limits = spec.get_mut("limits").and_then(Value::as_array_mut);
    for limit in limits
        .into_iter()
        .flatten()
        .filter(|limit| limit["type"] == "Container")
    {
        for (field, source) in [
            ("default", "max"),
            ("defaultRequest", "default"),
            ("defaultRequest", "min"),
        ] {
            let mut amounts = limit[source].as_object().cloned().unwrap_or_default();
            amounts.extend(limit[field].as_object().cloned().unwrap_or_default());
            limit[field] = amounts.into();
        }
    }
    spec
}

fn is_equal(rendered: &Value, live: &Value) -> bool {
    differences(rendered, live).is_empty()
}
