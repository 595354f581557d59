//! Selects the autoscaler to tune, by its namespace and name.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::keda::HPA_PREFIX;
use flyball_manifest::keda::{SCALED_OBJECT, ScaledObject};
use flyball_scenario::scenario::Scenario;
use flyball_sim::world::{Autoscaler, World};
use serde_json::Value;

use crate::error::TuneError;

/// Whether `wanted` means the autoscaler or ScaledObject `name`. KEDA puts a prefix before the name
/// of a ScaledObject.
pub(crate) fn is_named(name: &str, wanted: &str) -> bool {
    name.trim_start_matches(HPA_PREFIX) == wanted.trim_start_matches(HPA_PREFIX)
}

/// Like [`is_named`], but `wanted` can also be `NAMESPACE/NAME`. An empty `namespace` is the default one.
pub fn is_selected(namespace: &str, name: &str, wanted: &str) -> bool {
    match wanted.split_once('/') {
        Some((wanted_namespace, wanted)) => {
            wanted_namespace == or_default(namespace) && is_named(name, wanted)
        }
        None => is_named(name, wanted),
    }
}

/// The text that selects only this autoscaler: `NAMESPACE/NAME`.
pub fn full_name(autoscaler: &Autoscaler) -> String {
    format!(
        "{}/{}",
        autoscaler.policy.target.namespace, autoscaler.hpa.metadata.name
    )
}

/// The index of the one autoscaler that `wanted` selects.
pub(super) fn find(world: &World, wanted: Option<&str>) -> Result<usize, TuneError> {
    let metadata = |at: &usize| &world.autoscalers[*at].hpa.metadata;
    let mut found: Vec<usize> = (0..world.autoscalers.len()).collect();

    if let Some(wanted) = wanted {
        found.retain(|at| is_selected(&metadata(at).namespace, &metadata(at).name, wanted));

        // The HPA `web` comes before that of a ScaledObject `web`.
        let is_exact = |at: &usize| wanted.rsplit('/').next() == Some(&metadata(at).name);
        if found.iter().any(is_exact) {
            found.retain(is_exact);
        }
    }

    match (found.as_slice(), wanted) {
        ([only], _) => Ok(*only),
        _ if world.autoscalers.is_empty() => Err(TuneError::NoAutoscaler),
        ([], Some(wanted)) => Err(TuneError::Autoscaler {
            wanted: wanted.to_owned(),
            known: names(world),
        }),
        _ => Err(TuneError::Unnamed {
            known: names(world),
        }),
    }
}

/// The names of the autoscalers, with their namespaces if those differ.
fn names(world: &World) -> Vec<String> {
    let all = &world.autoscalers;
    if all
        .windows(2)
        .all(|pair| pair[0].policy.target.namespace == pair[1].policy.target.namespace)
    {
        all.iter()
            .map(|one| one.hpa.metadata.name.clone())
            .collect()
    } else {
        all.iter().map(full_name).collect()
    }
}

/// The index of the workload with this autoscaler in a scenario's document.
pub fn workload_of(document: &Value, hpa: &HorizontalPodAutoscaler) -> Option<usize> {
    let is_tuned = |manifest: &Value| {
        if manifest["kind"] == SCALED_OBJECT {
            is_manifest_of(&ScaledObject::read(manifest).unpaused, hpa)
        } else {
            is_manifest_of(manifest, hpa)
        }
    };
    let workloads = document["workloads"].as_array()?;
    workloads
        .iter()
        .position(|workload| is_tuned(&workload["hpa"]))
}

/// Whether a manifest has the namespace and the name of this autoscaler.
pub(crate) fn is_manifest_of(manifest: &Value, hpa: &HorizontalPodAutoscaler) -> bool {
    let namespace = manifest["metadata"]["namespace"]
        .as_str()
        .unwrap_or_default();
    manifest["metadata"]["name"] == hpa.metadata.name
        && or_default(namespace) == or_default(&hpa.metadata.namespace)
}

const fn or_default(namespace: &str) -> &str {
    if namespace.is_empty() {
        "default"
    } else {
        namespace
    }
}

/// Checks that the autoscalers of these worlds are the same, and have the fields that matter.
pub(super) fn check_alike(
    scenarios: &[Scenario],
    worlds: &[(World, usize)],
) -> Result<(), TuneError> {
    let mut hpas = worlds.iter().map(|(world, at)| &world.autoscalers[*at].hpa);
    let first = hpas.next().ok_or(TuneError::Nothing)?;
    if scenarios.iter().any(|it| is_first_version(it, first)) {
        return Err(TuneError::FirstVersion);
    }
    if hpas.any(|other| other.spec != first.spec) {
        return Err(TuneError::Unlike);
    }
    Ok(())
}

fn is_first_version(scenario: &Scenario, hpa: &HorizontalPodAutoscaler) -> bool {
    let mut manifests = scenario.workloads.iter().map(|workload| &workload.hpa);
    manifests
        .any(|manifest| is_manifest_of(manifest, hpa) && manifest["apiVersion"] == "autoscaling/v1")
}
