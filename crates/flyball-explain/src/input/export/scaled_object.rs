//! Makes the ScaledObject of a bundle fit for a simulation. It lacks its formula, and the fields of which KEDA makes the names of metrics.

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_api::json::{annotate, items};
use flyball_api::metric_kind::age::METRIC_DELAY;
use flyball_api::metric_kind::kind::METRIC_KIND;
use flyball_api::object;
use flyball_api::simulation::annotations::METRIC_NAMES;
use flyball_manifest::keda::ScaledObject;
use serde::Deserialize as _;
use serde_json::Value;

/// If it had a formula, gives it one whose result is the load of its first trigger, and returns a warning.
pub(super) fn replace_formula(scaled: &mut Value) -> Option<String> {
    let modifiers = &scaled["spec"]["advanced"]["scalingModifiers"];
    if modifiers["target"].is_null() || !modifiers["formula"].is_null() {
        return None;
    }

    let has_load = |trigger: &&Value| {
        ["cpu", "memory", "cron"]
            .iter()
            .all(|it| trigger["type"] != *it)
    };
    let first = items(&scaled["spec"]["triggers"])
        .filter(has_load)
        .find_map(|trigger| trigger["name"].as_str())?
        .to_owned();

    let warning = format!(
        "warning: a bundle lacks the formula of ScaledObject {}, so the load of the trigger {first} stands for its result; \
         to simulate the formula, use the ScaledObject's manifest",
        object::name(scaled)
    );
    scaled["spec"]["advanced"]["scalingModifiers"]["formula"] = first.into();
    Some(warning)
}

/// Whether KEDA would make the metrics of this HPA from what is left of its ScaledObject, apart from their names.
pub(super) fn explains(scaled: &Value, hpa: &Value) -> bool {
    let targets = |hpa: &Value| -> Vec<_> {
        let metrics =
            items(&hpa["spec"]["metrics"]).filter_map(|it| MetricSpec::deserialize(it).ok());
        metrics
            .map(|it| {
                (
                    it.resource,
                    it.container_resource,
                    it.external.map(|it| it.target),
                )
            })
            .collect()
    };

    let read = ScaledObject::read(scaled);
    read.obstacle().is_none() && targets(&read.unpaused) == targets(hpa)
}

/// Stores in the ScaledObject what its HPA calls the metrics.
pub(super) fn add_metric_names(scaled: &mut Value, hpa: &Value) {
    let metrics = items(&hpa["spec"]["metrics"]);
    let names: Vec<_> = metrics
        .filter_map(|metric| metric["external"]["metric"]["name"].as_str())
        .collect();

    annotate(scaled, METRIC_NAMES, names.join(" "));
}

/// Lets the HPA stand for its ScaledObject, and returns a warning.
pub(super) fn leave_out(scaled: &Value, hpa: &mut Value) -> String {
    for name in [METRIC_KIND, METRIC_DELAY] {
        if let Some(text) = scaled["metadata"]["annotations"][name].as_str() {
            annotate(hpa, name, text);
        }
    }

    format!(
        "warning: the bundle has too little of ScaledObject {}, so only its HPA is simulated, which never scales to zero; \
         to simulate KEDA, use the ScaledObject's manifest",
        object::name(scaled)
    )
}
