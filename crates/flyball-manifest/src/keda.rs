//! Converts a ScaledObject to the HorizontalPodAutoscaler that KEDA would create for it. Upstream:
//! kedacore/keda `controllers/keda/hpa.go` and the scalers.
//!
//! KEDA itself scales between 0 and 1 pods. If the ScaledObject has a minimum of 0, the autoscaler
//! therefore has 1.

use flyball_api::InputError;
use serde_json::{Map, Value, json};

use crate::objects::{AUTOSCALER, Object};

/// The kind that KEDA reads.
pub const SCALED_OBJECT: &str = "ScaledObject";

/// Fields in which scalers have the target for one pod, the more specific ones first.
const TARGETS: [&str; 14] = [
    "threshold",
    "lagThreshold",
    "queueLength",
    "listLength",
    "messageCount",
    "targetQueryValue",
    "targetMetricValue",
    "targetPendingEntriesCount",
    "pendingEntriesCount",
    "targetValue",
    "queryValue",
    "queueDepth",
    "desiredReplicas",
    "value",
];

/// Fields that scalers use for the name of their metric.
const NAMED_BY: [&str; 7] = [
    "queueName",
    "topic",
    "listName",
    "stream",
    "subscriptionName",
    "topicName",
    "queueURL",
];

/// The autoscaler as a JSON value.
///
/// # Errors
/// A trigger has no target for one pod: the path of the field, and what to do.
pub fn autoscaler(object: &Object) -> Result<Value, (String, String)> {
    let (name, spec) = (object.name(), &object.value["spec"]);
    let target = &spec["scaleTargetRef"];
    let config = &spec["advanced"]["horizontalPodAutoscalerConfig"];
    let text = |value: &Value, default: &str| value.as_str().unwrap_or(default).to_owned();
    let triggers = spec["triggers"].as_array().map_or(&[][..], Vec::as_slice);
    let metrics: Vec<Value> = triggers
        .iter()
        .enumerate()
        .map(|(index, trigger)| {
            metric(name, index, trigger)
                .map_err(|advice| (format!("spec.triggers[{index}].metadata"), advice.0))
        })
        .collect::<Result<_, _>>()?;
    let mut hpa = json!({
        "apiVersion": "autoscaling/v2",
        "kind": AUTOSCALER,
        "metadata": {"name": text(&config["name"], &format!("keda-hpa-{name}"))},
        "spec": {
            "scaleTargetRef": {
                "apiVersion": text(&target["apiVersion"], "apps/v1"),
                "kind": text(&target["kind"], "Deployment"),
                "name": target["name"],
            },
            "minReplicas": spec["minReplicaCount"].as_i64().unwrap_or(0).max(1),
            "maxReplicas": spec["maxReplicaCount"].as_i64().unwrap_or(100),
            "metrics": metrics,
        },
    });
    if !config["behavior"].is_null() {
        hpa["spec"]["behavior"] = config["behavior"].clone();
    }
    if let Some(namespace) = object.value["metadata"].get("namespace") {
        hpa["metadata"]["namespace"] = namespace.clone();
    }
    Ok(hpa)
}

/// The metric of one trigger. The error describes what is missing.
fn metric(name: &str, index: usize, trigger: &Value) -> Result<Value, InputError> {
    let scaler = trigger["type"].as_str().unwrap_or_default();
    let metadata = trigger["metadata"].as_object();
    let field = |names: &[&str]| {
        let found = names.iter().find_map(|name| metadata?.get(*name));
        found.map(|value| {
            value
                .as_str()
                .map_or_else(|| value.to_string(), str::to_owned)
        })
    };
    let wanted = field(&TARGETS);
    let kind = trigger["metricType"].as_str().map(str::to_owned);
    if let "cpu" | "memory" = scaler {
        let kind = kind.or_else(|| field(&["type"]));
        let kind = kind.unwrap_or_else(|| "Utilization".to_owned());
        let wanted = wanted.ok_or_else(|| format!("set value to the target for {scaler}"))?;
        let target = if kind == "Utilization" {
            let percent: i32 = wanted.parse().map_err(|_| {
                format!("write value as a whole number of percent, not as {wanted:?}")
            })?;
            json!({"type": kind, "averageUtilization": percent})
        } else {
            json!({"type": kind, "averageValue": wanted})
        };
        return Ok(match field(&["containerName"]) {
            None => json!({"type": "Resource", "resource": {"name": scaler, "target": target}}),
            Some(container) => json!({
                "type": "ContainerResource",
                "containerResource": {"name": scaler, "container": container, "target": target},
            }),
        });
    }
    // While a schedule is active, it asks for a fixed number of pods: a metric with this value and
    // a target of 1 per pod.
    let wanted = match scaler {
        "cron" => Some("1".to_owned()),
        _ => wanted,
    };
    let wanted = wanted.ok_or_else(|| {
        format!("add the target for one pod to the trigger {scaler}, for example threshold: \"10\"")
    })?;
    let named_by = field(&NAMED_BY).map_or_else(String::new, |named| format!("-{named}"));
    let metric = format!("s{index}-{scaler}{named_by}").replace(['/', '.', ':', '%'], "-");
    let mut labels = Map::new();
    labels.insert("scaledobject.keda.sh/name".to_owned(), name.into());
    let target = match kind.as_deref() {
        Some("Value") => json!({"type": "Value", "value": wanted}),
        _ => json!({"type": "AverageValue", "averageValue": wanted}),
    };
    Ok(json!({
        "type": "External",
        "external": {
            "metric": {"name": metric, "selector": {"matchLabels": labels}},
            "target": target,
        },
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::objects::Contents;

    fn made(triggers: &str) -> Result<Value, (String, String)> {
        let text = format!(
            "kind: ScaledObject\nmetadata: {{name: mail}}\nspec:\n  scaleTargetRef: {{name: mail}}\n  maxReplicaCount: 8\n  triggers: {triggers}\n"
        );
        autoscaler(&Contents::read("a.yaml", text.as_bytes()).objects[0])
    }

    #[test]
    fn a_scaled_object_is_converted_as_by_keda() {
        let made = made("[{type: kafka, metadata: {topic: mail.in, lagThreshold: '50'}}, {type: cpu, metricType: Utilization, metadata: {value: '70'}}]").unwrap();
        assert_eq!(made["metadata"]["name"], "keda-hpa-mail");
        let spec = &made["spec"];
        assert_eq!(
            (&spec["minReplicas"], &spec["maxReplicas"]),
            (&json!(1), &json!(8))
        );
        assert_eq!(spec["scaleTargetRef"]["kind"], "Deployment");
        let external = &spec["metrics"][0]["external"];
        assert_eq!(external["metric"]["name"], "s0-kafka-mail-in");
        assert_eq!(external["target"]["averageValue"], "50");
        let cpu = &spec["metrics"][1]["resource"]["target"];
        assert_eq!(cpu["averageUtilization"], 70);
    }

    #[test]
    fn a_trigger_without_a_target_is_an_error_with_the_field() {
        let (field, advice) = made("[{type: prometheus, metadata: {query: up}}]").unwrap_err();
        assert_eq!(field, "spec.triggers[0].metadata");
        assert!(advice.contains("threshold"), "{advice}");
    }
}
