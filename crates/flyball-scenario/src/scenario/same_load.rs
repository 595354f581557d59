//! Gives the two sides of a comparison one load. A load such as `x3` is derived from the requests and targets of the manifests, which
//! may be just what differs.

use flyball_sim::start::at_target;
use serde_json::Value;

use super::load_argument::curves;
use super::{BuildError, Scenario};

/// Gives each workload of `other` the loads of its namesake in `first`, or else of the workload in the same place.
///
/// # Errors
/// `other` can't be run.
pub fn share_load(first: &mut Scenario, other: &mut Scenario) -> Result<(), BuildError> {
    first.duration.0 = first.duration.0.max(other.duration.0);
    other.duration = first.duration;

    let mut changed = Vec::new();
    for (index, workload) in other.workloads.iter_mut().enumerate() {
        let name = &workload.deployment["metadata"]["name"];
        let namesake = first
            .workloads
            .iter()
            .find(|it| it.deployment["metadata"]["name"] == *name);
        let Some(original) = namesake.or_else(|| first.workloads.get(index)) else {
            continue;
        };

        let before = workload.load.clone();
        copy_curves(original.load.clone(), &mut workload.load);
        changed.extend((workload.load != before).then_some(index));
    }

    // The replicas at the start were chosen for the old load. Too few would be an overload that the settings don't cause.
    let world = other.world()?;
    for autoscaler in world
        .autoscalers
        .iter()
        .filter(|it| changed.contains(&it.target))
    {
        let target = &world.workloads[autoscaler.target];
        if target.replicas > 0 {
            let spec = &mut other.workloads[autoscaler.target].deployment["spec"];
            spec["replicas"] = at_target(target, autoscaler).into();
        }
    }
    Ok(())
}

/// Copies the curves of the metrics that both loads have.
fn copy_curves(mut from: Value, to: &mut Value) {
    if let Some((own, original)) = to.get_mut("each").zip(from.get("each")) {
        own.clone_from(original);
    }

    let mut originals = curves(&mut from);
    for (name, curve) in curves(to) {
        if let Some(index) = originals.iter().position(|(known, _)| *known == name) {
            *curve = originals.remove(index).1.take();
        }
    }
}

/// Whether a note on manifests states the amount of a load that `first` replaces.
pub fn is_note_on_load(note: &str, first: &Scenario) -> bool {
    first.workloads.iter().any(|workload| {
        let mut load = workload.load.clone();
        curves(&mut load)
            .iter()
            .any(|(name, _)| note.contains(&format!(" {name} in total")))
    })
}
