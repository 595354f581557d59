//! The mark for an autoscaler that Argo CD tracks.
//!
//! Argo CD compares `spec.metrics` as a whole, and a difference there can start a sync of the whole application, with its hooks.
//! Outside lists it ignores fields that Git doesn't set. So this mark is a `tolerance` of `behavior` that was not set: the
//! controller's own tolerance, with [`NUMBER`] billionths added.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerSpec};
use flyball_api::deployer::{Deployer, Tool};
use flyball_api::options::names::ARGOCD_IGNORES_MARK;
use flyball_api::quantity::Quantity;

use super::NUMBER;
use crate::keda;

/// Whether this mark has to take the place of that in the metrics.
pub fn is_needed(hpa: &HorizontalPodAutoscaler) -> bool {
    let allowed = hpa.metadata.annotations.get(ARGOCD_IGNORES_MARK);
    // KEDA's autoscaler has a copy of the tracking annotation, but is not in Git.
    Deployer::of(&hpa.metadata).is_some_and(|deployer| deployer.tool == Tool::ArgoCd)
        && keda::owner(hpa).is_none()
        && allowed.is_none_or(|value| value != "true")
}

/// Whether the mark is set, or can be.
pub(crate) fn has_room(spec: &HorizontalPodAutoscalerSpec) -> bool {
    fields(&mut spec.clone()).any(|field| field.as_ref().is_none_or(is_mark))
}

/// Sets the mark for a controller with this `tolerance`, which is a fraction. Returns false if no field is free.
pub fn set(spec: &mut HorizontalPodAutoscalerSpec, tolerance: f64) -> bool {
    let billionths = (tolerance * 1e5).round() as i64 * 10_000 + i64::from(NUMBER);
    let free = fields(spec).find(|field| field.is_none());
    free.is_some_and(|field| {
        *field = Quantity::parse(&format!("{billionths}n")).ok();
        field.is_some()
    })
}

/// Removes the mark. Returns false if there was none.
pub fn remove(spec: &mut HorizontalPodAutoscalerSpec) -> bool {
    let removed = fields(spec).filter_map(|field| field.take_if(|value| is_mark(value)));
    removed.count() > 0
}

pub(super) fn is_set(spec: &HorizontalPodAutoscalerSpec) -> bool {
    let directions = spec
        .behavior
        .iter()
        .flat_map(|one| [&one.scale_down, &one.scale_up]);
    directions
        .flatten()
        .flat_map(|rules| &rules.tolerance)
        .any(is_mark)
}

fn is_mark(value: &Quantity) -> bool {
    value.to_string().ends_with(&format!("{NUMBER}n"))
}

/// Scaling down comes first: its tolerance can't change the scale-up that a wake is for.
fn fields(spec: &mut HorizontalPodAutoscalerSpec) -> impl Iterator<Item = &mut Option<Quantity>> {
    let directions = spec
        .behavior
        .iter_mut()
        .flat_map(|one| [&mut one.scale_down, &mut one.scale_up]);
    directions.flatten().map(|rules| &mut rules.tolerance)
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn the_mark_takes_a_free_tolerance_and_can_be_removed() {
        let own = json!({"tolerance": "50m"});
        let mark = json!({"tolerance": "100006003n"});
        let both = |down, up| json!({"scaleDown": down, "scaleUp": up});
        let free = json!({});
        for (before, after) in [
            (both(&free, &free), Some(both(&mark, &free))),
            (both(&own, &free), Some(both(&own, &mark))),
            (both(&own, &own), None),
            (json!(null), None),
        ] {
            let unmarked: HorizontalPodAutoscalerSpec =
                from_value(json!({"behavior": before})).unwrap();
            let mut spec = unmarked.clone();
            assert_eq!(has_room(&spec), after.is_some(), "{before}");
            assert_eq!(set(&mut spec, 0.1).then(|| json!(spec.behavior)), after);
            assert_eq!(
                [is_set(&spec), has_room(&spec), remove(&mut spec)],
                [after.is_some(); 3]
            );
            assert_eq!(spec, unmarked);
        }
    }

    #[test]
    fn it_is_needed_under_argo_cd_unless_keda_made_the_autoscaler_or_the_user_has_opted_in() {
        const TRACKED: &str = "argocd.argoproj.io/tracking-id";
        let keda =
            json!([{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "web"}]);
        for (metadata, expected) in [
            (json!({"annotations": {TRACKED: "shop"}}), true),
            (
                json!({"annotations": {TRACKED: "shop", ARGOCD_IGNORES_MARK: "false"}}),
                true,
            ),
            (
                json!({"annotations": {TRACKED: "shop", ARGOCD_IGNORES_MARK: "true"}}),
                false,
            ),
            (
                json!({"annotations": {TRACKED: "shop"}, "ownerReferences": keda}),
                false,
            ),
            (
                json!({"labels": {"kustomize.toolkit.fluxcd.io/name": "shop"}}),
                false,
            ),
        ] {
            let hpa = from_value(json!({"metadata": metadata})).unwrap();
            assert_eq!(is_needed(&hpa), expected, "{metadata}");
        }
    }
}
