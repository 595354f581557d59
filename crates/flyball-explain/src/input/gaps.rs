//! The fields of an autoscaler that a pasted text did not show. The object has placeholders there, which must not be used.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::object;
use serde_json::{Value, json};

/// Lists the gaps, separated by commas.
const ANNOTATION: &str = "flyball.dev/unknown";

/// Something that was not shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gap {
    Name,
    Namespace,
    Target,
    MinReplicas,
    MaxReplicas,
    CurrentReplicas,
    DesiredReplicas,
    /// There may be more metrics than those in the object.
    Metrics,
    /// The types of the metrics.
    Sources,
    /// There may be a `spec.behavior`, or more of it.
    Behavior,
    /// The tolerances in `spec.behavior`.
    Tolerance,
    /// The selectors of the metrics and the API version of the target, which only YAML and JSON show.
    Details,
    /// Of a workload: it is a manifest next to the status of its autoscaler, and says nothing about the present replicas.
    Status,
}

impl Gap {
    const fn name(self) -> &'static str {
        match self {
            Self::Name => "name",
            Self::Namespace => "namespace",
            Self::Target => "scaleTargetRef",
            Self::MinReplicas => "minReplicas",
            Self::MaxReplicas => "maxReplicas",
            Self::CurrentReplicas => "currentReplicas",
            Self::DesiredReplicas => "desiredReplicas",
            Self::Metrics => "metrics",
            Self::Sources => "metric-types",
            Self::Behavior => "behavior",
            Self::Tolerance => "tolerance",
            Self::Details => "details",
            Self::Status => "status",
        }
    }
}

/// The gaps of one autoscaler.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Gaps<'a>(&'a str);

impl<'a> Gaps<'a> {
    pub(crate) fn of(hpa: &'a HorizontalPodAutoscaler) -> Self {
        let listed = hpa.metadata.annotations.get(ANNOTATION);
        Self(listed.map_or("", String::as_str))
    }

    pub(crate) fn of_object(object: &'a Value) -> Self {
        Self(
            object["metadata"]["annotations"][ANNOTATION]
                .as_str()
                .unwrap_or_default(),
        )
    }

    pub(crate) fn has(self, gap: Gap) -> bool {
        self.0.split(',').any(|name| name == gap.name())
    }

    pub(crate) fn has_any(self, gaps: &[Gap]) -> bool {
        gaps.iter().any(|gap| self.has(*gap))
    }

    /// Whether everything that a decision reads of the autoscaler was shown.
    pub(crate) fn can_decide(self) -> bool {
        self.can_decide_without("")
    }

    /// Whether the same is true apart from the tolerances, which `kubectl describe` leaves out.
    pub(crate) fn lacks_only_tolerance(self) -> bool {
        self.has(Gap::Tolerance) && self.can_decide_without(Gap::Tolerance.name())
    }

    fn can_decide_without(self, other: &str) -> bool {
        let names = [Gap::Name, Gap::Namespace, Gap::Target, Gap::Details].map(Gap::name);
        let mut gaps = self.0.split(',');
        gaps.all(|name| names.contains(&name) || ["", other].contains(&name))
    }
}

/// Notes in an object that `gap` was not shown.
pub(crate) fn mark(hpa: &mut Value, gap: Gap) {
    let annotations = object::child(
        object::fields(hpa).entry("metadata").or_insert(Value::Null),
        "annotations",
    );
    let listed = annotations.entry(ANNOTATION).or_insert(Value::Null);
    *listed = match listed.as_str() {
        Some(others) if Gaps(others).has(gap) => return,
        Some(others) => format!("{others},{}", gap.name()),
        None => gap.name().to_owned(),
    }
    .into();
}

/// The autoscaler with very different placeholders in its gaps; `None` if it has none. What is true of both does not depend on them.
pub(crate) fn filled_otherwise(hpa: &Value) -> Option<Value> {
    let gaps = Some(Gaps::of_object(hpa)).filter(|gaps| !gaps.0.is_empty())?;
    let mut other = hpa.clone();
    let spec = &mut other["spec"];

    if gaps.has(Gap::MinReplicas) {
        spec["minReplicas"] = if spec["maxReplicas"] == 1 { 0 } else { 2 }.into();
    }
    if gaps.has(Gap::MaxReplicas) {
        spec["maxReplicas"] = (spec["minReplicas"].as_i64().unwrap_or(1) + 1).into();
    }
    if gaps.has(Gap::Target) {
        spec["scaleTargetRef"]["name"] = "other".into();
    }

    if gaps.has(Gap::Behavior) {
        let rules = json!({"stabilizationWindowSeconds": 600, "policies": [{"type": "Pods", "value": 1, "periodSeconds": 60}]});
        spec["behavior"] = json!({"scaleUp": rules, "scaleDown": rules});
    }
    if gaps.has_any(&[Gap::Behavior, Gap::Tolerance]) {
        for direction in ["scaleUp", "scaleDown"] {
            spec["behavior"][direction]["tolerance"] = "0".into();
        }
    }

    if gaps.has(Gap::Details) {
        spec["scaleTargetRef"]["apiVersion"] = "other.example/v1".into();
    }

    let metrics = spec["metrics"].as_array_mut()?;
    for (index, metric) in metrics.iter_mut().enumerate() {
        for source in metric
            .as_object_mut()?
            .values_mut()
            .filter(|one| one.is_object())
        {
            if source["name"] == "" {
                source["name"] = format!("resource-{index}").into();
            } else if source["metric"]["name"] == "" {
                source["metric"]["name"] = format!("metric-{index}").into();
            }
            if gaps.has(Gap::Details) && source["metric"].is_object() {
                source["metric"]["selector"] = json!({"matchLabels": {"index": index.to_string()}});
            }
        }
    }

    if gaps.has(Gap::Metrics) {
        let target = json!({"type": "AverageValue", "averageValue": "1"});
        metrics.push(json!({
            "type": "External",
            "external": {"metric": {"name": "other"}, "target": target},
        }));
    }
    Some(other)
}
