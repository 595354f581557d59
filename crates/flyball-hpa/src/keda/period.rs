//! Which sync period a KEDA HPA has: that of its ScaledObject, or else one that was set on the HPA itself.
//!
//! KEDA copies the annotation to the HPA, and can leave that copy there after the original is gone. The name of its field manager
//! depends on the build, so it is recognized by the owner reference, which it has also written.
//!
//! Source: KEDA 2.21.0, controllers/keda/hpa.go (newHPAForScaledObject, updateHPAIfNeeded).

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::meta::ObjectMeta;
use flyball_api::options::SYNC_PERIOD;
use serde_json::{Value, json};

/// The annotation in `fieldsV1`.
const PERIOD_KEY: &str = "f:autoscaling.flyball.dev/sync-period-seconds";

/// The one of the two whose period applies. `with_options` is `stored` with the options of its ScaledObject, if that is known.
pub fn period_source<'h>(
    stored: &'h HorizontalPodAutoscaler,
    with_options: &'h HorizontalPodAutoscaler,
) -> &'h HorizontalPodAutoscaler {
    if has_period_only_on_hpa(stored, with_options) {
        stored
    } else {
        with_options
    }
}

/// Whether the ScaledObject has no period, and the HPA has one that is not known to be KEDA's copy.
pub fn has_period_only_on_hpa(
    stored: &HorizontalPodAutoscaler,
    with_options: &HorizontalPodAutoscaler,
) -> bool {
    let is_annotated =
        |hpa: &HorizontalPodAutoscaler| hpa.metadata.annotations.contains_key(SYNC_PERIOD);
    is_annotated(stored) && !is_annotated(with_options) && !has_copied_period(&stored.metadata)
}

/// Whether only KEDA has set the HPA's period. A user who applies the same value becomes a second manager of the annotation.
pub fn has_copied_period(hpa: &ObjectMeta) -> bool {
    let mut writers = period_writers(hpa).peekable();
    writers.peek().is_some() && writers.all(is_of_keda)
}

/// Whether `managedFields` show who has set the HPA's period. By default, kubectl leaves them out.
pub fn shows_period_writer(hpa: &ObjectMeta) -> bool {
    period_writers(hpa).next().is_some()
}

/// The part of a manager's `fieldsV1` that tells KEDA's copy from a user's period. Code that drops these lists must keep it.
pub fn fields_of_period(fields: &Value) -> Option<Value> {
    if !has_period(fields) {
        return None;
    }

    let mut kept = json!({"f:metadata": {"f:annotations": {PERIOD_KEY: {}}}});
    if is_of_keda(fields) {
        kept["f:metadata"]["f:ownerReferences"] = json!({});
    }
    Some(kept)
}

fn period_writers(hpa: &ObjectMeta) -> impl Iterator<Item = &Value> {
    let lists = hpa.managed_fields.iter().flat_map(|entry| &entry.fields_v1);
    lists.filter(|fields| has_period(fields))
}

fn has_period(fields: &Value) -> bool {
    fields["f:metadata"]["f:annotations"][PERIOD_KEY].is_object()
}

fn is_of_keda(fields: &Value) -> bool {
    fields["f:metadata"]["f:ownerReferences"].is_object()
}
