//! A twin that has given way to an HPA with a newer spec only scales up when that HPA is deleted: its old `maxReplicas` could
//! remove pods at once. A condition remembers this over restarts, until the twin's spec changes or `flyball adopt` confirms it.

use std::sync::Arc;

use crate::trial;
use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition, HorizontalPodAutoscalerSpec,
};
use flyball_api::options::names::PAUSED;
use flyball_api::options::{Annotated, ScaleDownHold};
use flyball_api::time::Time;
use flyball_core::options::OVERRIDDEN;

const CONDITION: &str = "Outdated";

/// Whether this twin waits for an edit of its spec, or for `flyball adopt`.
pub fn is_outdated(twin: &HorizontalPodAutoscaler) -> bool {
    let mut conditions = twin.status.conditions.iter();
    conditions.any(|one| one.r#type == CONDITION && one.message == message(twin))
}

/// Whether this twin is outdated, and has not begun to scale in the place of a deleted HPA.
pub fn scales_nothing(twin: &HorizontalPodAutoscaler) -> bool {
    is_outdated(twin) && !has_condition(twin, OVERRIDDEN)
}

/// Adds the hold of an outdated twin to its `options`. The condition alone counts: a sync has just brought it up to date, and a
/// record of that sync lacks the annotation that [`is_outdated`] reads.
pub fn hold_scale_downs(twin: &HorizontalPodAutoscaler, options: &mut Annotated) {
    if has_condition(twin, CONDITION) {
        let name = &twin.metadata.name;
        options.hold = Some(ScaleDownHold {
            option: PAUSED,
            replicas: ScaleDownHold::ALL_REPLICAS,
            cause: "an HPA with a newer spec had replaced this twin".to_owned(),
            advice: format!("edit the twin's spec, or confirm it with `flyball adopt hpa/{name}`"),
        });
    }
}

fn has_condition(twin: &HorizontalPodAutoscaler, kind: &str) -> bool {
    twin.status.conditions.iter().any(|one| one.r#type == kind)
}

/// `twin` with the condition set or removed. `acting` is the HPA to which it gives way now.
pub fn marked(
    twin: &Arc<HorizontalPodAutoscaler>,
    acting: Option<&HorizontalPodAutoscaler>,
    now: Time,
) -> Arc<HorizontalPodAutoscaler> {
    let was_outdated = is_outdated(twin);
    // A twin that was written later is meant to replace the HPA, as after `flyball convert`. But a new label is an edit, too,
    // so the times can't clear the condition.
    let is_now = acting.map_or(was_outdated, |hpa| {
        has_other_spec(hpa, twin) && (was_outdated || !is_newer(twin, hpa))
    });
    if is_now == was_outdated && is_now == has_condition(twin, CONDITION) {
        return twin.clone();
    }

    let mut marked = HorizontalPodAutoscaler::clone(twin);
    let conditions = &mut marked.status.conditions;
    conditions.retain(|one| one.r#type != CONDITION);
    if is_now {
        conditions.push(HorizontalPodAutoscalerCondition {
            r#type: CONDITION.to_owned(),
            status: "True".to_owned(),
            last_transition_time: Some(now),
            reason: "NewerSpec".to_owned(),
            message: message(twin),
            ..HorizontalPodAutoscalerCondition::default()
        });
    }
    Arc::new(marked)
}

/// The message names the version of the twin, so the condition doesn't apply to a later one.
fn message(twin: &HorizontalPodAutoscaler) -> String {
    format!(
        "it gave way to an HPA with a newer spec (twin's generation: {}, trial: {})",
        twin.metadata.generation,
        trial::asked(twin).unwrap_or("none")
    )
}

/// The sync period and the tolerances don't count, because many clusters can't store them in an HPA.
fn has_other_spec(hpa: &HorizontalPodAutoscaler, twin: &HorizontalPodAutoscaler) -> bool {
    let comparable = |spec: &HorizontalPodAutoscalerSpec| {
        let mut spec = spec.clone();
        spec.sync_period_seconds = None;
        if let Some(behavior) = &mut spec.behavior {
            for rules in behavior.scale_up.iter_mut().chain(&mut behavior.scale_down) {
                rules.tolerance = None;
            }
        }
        spec
    };

    comparable(&hpa.spec) != comparable(&twin.spec)
}

/// The times have whole seconds. If neither the edits nor the creation show the order, it is safer that the twin waits.
fn is_newer(twin: &HorizontalPodAutoscaler, hpa: &HorizontalPodAutoscaler) -> bool {
    let times = |one: &HorizontalPodAutoscaler| (last_edit(one), one.metadata.creation_timestamp);
    times(twin) > times(hpa)
}

fn last_edit(hpa: &HorizontalPodAutoscaler) -> Option<Time> {
    let writes = hpa.metadata.managed_fields.iter();
    let edits = writes
        .filter(|entry| entry.subresource.is_empty())
        .filter_map(|entry| entry.time);
    edits.chain(hpa.metadata.creation_timestamp).max()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn edited_at(second: i64, spec: &Value) -> Arc<HorizontalPodAutoscaler> {
        let metadata = json!({"managedFields": [{"time": Time::from_millis(second * 1000)}]});
        Arc::new(serde_json::from_value(json!({"metadata": metadata, "spec": spec})).unwrap())
    }

    #[test]
    fn an_hpa_from_the_same_second_makes_a_twin_outdated() {
        let hpa = edited_at(1, &json!({"maxReplicas": 20}));
        let twin = edited_at(1, &json!({"maxReplicas": 9}));

        assert!(is_outdated(&marked(
            &twin,
            Some(&hpa),
            Time::from_millis(9000)
        )));
    }

    #[test]
    fn a_twin_stays_outdated_after_an_edit_of_its_metadata() {
        let now = Time::from_millis(9000);
        let hpa = edited_at(2, &json!({"maxReplicas": 20}));
        let mut twin = marked(&edited_at(1, &json!({"maxReplicas": 9})), Some(&hpa), now);

        Arc::make_mut(&mut twin).metadata.managed_fields[0].time = Some(now);

        assert!(is_outdated(&marked(&twin, Some(&hpa), now)));
    }

    #[test]
    fn a_tolerance_that_the_server_has_dropped_makes_no_twin_outdated() {
        let twin = edited_at(1, &json!({"behavior": {"scaleUp": {"tolerance": "50m"}}}));
        let hpa = edited_at(2, &json!({"behavior": {"scaleUp": {}}}));

        assert!(!is_outdated(&marked(
            &twin,
            Some(&hpa),
            Time::from_millis(9000)
        )));
    }
}
