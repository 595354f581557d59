//! What an API server does with an autoscaler after decoding and before storing it: it resets the
//! part that the request may not change, counts the generation, removes fields whose feature gate
//! is off, and chooses how strictly to validate.
//!
//! Upstream: kubernetes v1.37.2 pkg/registry/autoscaling/horizontalpodautoscaler/strategy.go.

use crate::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus};
use crate::field::FieldError;
use crate::gates::{Gate, Gates, Lack};
use crate::validation::metadata::{self, Scope};
use crate::validation::{
    self, Options, declarative, validate_create, validate_status_update, validate_update,
};

/// Prepares the object of a create request. Upstream: `PrepareForCreate`.
pub fn prepare_create(new: &mut HorizontalPodAutoscaler, gates: Gates) {
    new.status = HorizontalPodAutoscalerStatus::default();
    if gates.enabled(Gate::Generation) {
        new.metadata.generation = 1;
    }
    drop_disabled_fields(new, None, gates);
}

/// Prepares the object of an update request. Upstream: `PrepareForUpdate`, registry/rest/update.go
/// `BeforeUpdate`.
pub fn prepare_update(
    new: &mut HorizontalPodAutoscaler,
    old: &HorizontalPodAutoscaler,
    gates: Gates,
) {
    new.status = old.status.clone();
    new.metadata.generation = old.metadata.generation;
    drop_disabled_fields(new, Some(old), gates);
    if gates.enabled(Gate::Generation) && new.spec != old.spec {
        new.metadata.generation += 1;
    }
}

/// Prepares the object of a status update. Upstream: status strategy `PrepareForUpdate`.
pub fn prepare_status_update(new: &mut HorizontalPodAutoscaler, old: &HorizontalPodAutoscaler) {
    new.metadata.generation = old.metadata.generation;
    new.spec = old.spec.clone();
}

/// All problems that an API server reports for a prepared new object.
pub fn check_create(new: &HorizontalPodAutoscaler, gates: Gates) -> Vec<FieldError> {
    let options = validation_options(new, None, gates);
    let by_hand = validate_create(new, &options);
    declarative::merge(
        by_hand,
        declarative::check(new, None, options.min_replicas_lower_bound),
    )
}

/// All problems that an API server reports for a prepared update.
pub fn check_update(
    new: &HorizontalPodAutoscaler,
    old: &HorizontalPodAutoscaler,
    gates: Gates,
) -> Vec<FieldError> {
    let options = validation_options(new, Some(old), gates);
    let mut by_hand = metadata::check_common(&new.metadata, &old.metadata, Scope::Namespaced);
    by_hand.extend(validate_update(new, old, &options));
    declarative::merge(
        by_hand,
        declarative::check(new, Some(old), options.min_replicas_lower_bound),
    )
}

/// All problems that an API server reports for a prepared status update.
pub fn check_status_update(
    new: &HorizontalPodAutoscaler,
    old: &HorizontalPodAutoscaler,
) -> Vec<FieldError> {
    let mut by_hand = metadata::check_common(&new.metadata, &old.metadata, Scope::Namespaced);
    by_hand.extend(validate_status_update(new, old));
    // The spec has not changed, and declarative rules check only what has.
    declarative::merge(by_hand, Vec::new())
}

/// How strictly to validate a new object, or one that replaces `old`. A value that was stored
/// before may stay.
///
/// Upstream: `validationOptionsForHorizontalPodAutoscaler`.
pub fn validation_options(
    new: &HorizontalPodAutoscaler,
    old: Option<&HorizontalPodAutoscaler>,
    gates: Gates,
) -> Options {
    let mut options = Options::default();

    let may_be_zero =
        gates.enabled(Gate::ScaleToZero) || old.is_some_and(|old| old.spec.min_replicas == Some(0));
    if may_be_zero {
        options.min_replicas_lower_bound = 0;
    }

    let target = &new.spec.scale_target_ref;
    let same_kind = old.is_some_and(|old| {
        let old = &old.spec.scale_target_ref;
        (&old.api_version, &old.kind) == (&target.api_version, &target.kind)
    });
    let is_unchecked = gates.lacks(Lack::ApiVersionCheck);
    if same_kind || is_unchecked {
        options.scale_target_ref.allow_invalid_api_version = true;
    } else if target.kind == "ReplicationController" {
        // The one kind of the core group with a scale subresource.
        options.scale_target_ref.allow_empty_api_group = true;
    }

    let strict = options.object_metrics;
    let old_metrics = old.map_or_default(|old| old.spec.metrics.as_slice());
    let sources = old_metrics
        .iter()
        .filter(|metric| metric.r#type == "Object");
    let mut objects = sources.filter_map(|metric| Some(&metric.object.as_ref()?.described_object));
    options.object_metrics.allow_invalid_api_version = is_unchecked
        || objects
            .any(|object| validation::check_api_version(&object.api_version, strict).is_err());

    options
}

/// Removes each field whose feature gate is off, unless the old object has the field. Upstream:
/// `dropDisabledFields`.
fn drop_disabled_fields(
    new: &mut HorizontalPodAutoscaler,
    old: Option<&HorizontalPodAutoscaler>,
    gates: Gates,
) {
    if !gates.enabled(Gate::ConfigurableTolerance) && !old.is_some_and(uses_tolerance) {
        drop_tolerances(new);
    }
    if !gates.enabled(Gate::ConfigurableSyncPeriod) && !old.is_some_and(uses_sync_period) {
        new.spec.sync_period_seconds = None;
    }
}

fn drop_tolerances(new: &mut HorizontalPodAutoscaler) {
    if let Some(behavior) = &mut new.spec.behavior {
        for rules in [&mut behavior.scale_up, &mut behavior.scale_down]
            .into_iter()
            .flatten()
        {
            rules.tolerance = None;
        }
    }
}

fn uses_sync_period(hpa: &HorizontalPodAutoscaler) -> bool {
    hpa.spec.sync_period_seconds.is_some()
}

/// Upstream: `toleranceInUse`.
fn uses_tolerance(hpa: &HorizontalPodAutoscaler) -> bool {
    let behavior = hpa.spec.behavior.iter();
    let mut rules = behavior
        .flat_map(|behavior| [&behavior.scale_up, &behavior.scale_down])
        .flatten();
    rules.any(|rules| rules.tolerance.is_some())
}

#[cfg(test)]
mod tests;
