//! What the status of an HPA shows about the last decision of the acting controller.

use flyball_api::autoscaling::is_scaling_disabled;
use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition, HorizontalPodAutoscalerStatus,
    MetricStatus, MetricValueStatus,
};
use flyball_api::quantity::Quantity;
use flyball_core::options::OVERRIDDEN;
use flyball_core::outcome::Slot;
use flyball_core::release::{Change, Release};
use flyball_core::time::Instant;

/// How earlier decisions influenced this one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Influence {
    /// Not at all.
    None,
    /// A stabilization window replaced the recommendation.
    Window,
    /// A rate policy limited the change. Or the target was scaled, and then the status does not
    /// show whether a stabilization window had an effect.
    Possible,
}

/// A decision that became visible in a status.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Published {
    /// The replicas before the decision.
    pub from: i32,
    /// The replicas after the decision.
    pub to: i32,
    /// The value of each metric of the specification; `Empty` if it had none.
    pub values: Vec<Slot>,
    /// When the target was last scaled.
    pub last_scale: Option<Instant>,
    /// Whether earlier decisions limited this one.
    pub past: Influence,
    /// Whether the autoscaler itself scaled the target to zero.
    pub asleep: bool,
    /// Whether the decision was made with the present specification.
    pub current_spec: bool,
}

impl Published {
    /// Reads the status. `None` if it shows no decision about replicas: the HPA is new, the scale
    /// could not be read or written, or no metric worked.
    pub(crate) fn read(hpa: &HorizontalPodAutoscaler) -> Option<Self> {
        let status = &hpa.status;
        let condition = |name: &str| status.conditions.iter().find(|c| c.r#type == name);
        let able = condition("AbleToScale").filter(|able| able.status == "True")?;
        let failed = |active: &HorizontalPodAutoscalerCondition| {
            active.status != "True" && !is_scaling_disabled(&active.reason)
        };
        if condition("ScalingActive").is_some_and(failed) {
            return None;
        }
        let limited = condition("ScalingLimited").map_or("", |limited| &*limited.reason);

        let past = match (&*able.reason, limited) {
            ("ScaleUpStabilized" | "ScaleDownStabilized", _) => Influence::Window,
            ("SucceededRescale", _) | (_, "ScaleUpLimit" | "ScaleDownLimit") => Influence::Possible,
            _ => Influence::None,
        };
        let observed = status.observed_generation;
        Some(Self {
            from: status.current_replicas,
            to: status.desired_replicas,
            values: (0..hpa.spec.metrics.len())
                .map(|index| status.current_metrics.get(index).map_or(Slot::Empty, slot))
                .collect(),
            last_scale: status.last_scale_time.map(|time| Instant(time.millis())),
            past,
            asleep: is_asleep(status),
            current_spec: observed.is_none_or(|seen| seen == hpa.metadata.generation),
        })
    }
}

impl Published {
    /// Whether the replica count was outside the bounds. Such a sync reads no metrics, and leaves
    /// no recommendation.
    pub(super) fn is_clamped(&self) -> bool {
        self.from != self.to && self.values.iter().all(|value| *value == Slot::Empty)
    }

    /// Whether the status lacks a value that the decision was made with. It does for the average of
    /// a total while the target's status has zero replicas.
    pub(crate) fn hides_value(&self) -> bool {
        self.values.contains(&Slot::Average(i64::MIN))
    }

    /// The same for a controller of any release. Some write 0 in place of such a value.
    pub(super) fn hides_value_in(&self, release: Release) -> bool {
        let may_be_zero = release.has(Change::AverageOfNoPods) && self.from == 0;
        self.hides_value() || may_be_zero && self.values.contains(&Slot::Average(0))
    }
}

/// Why the other controller can't read the scale or the metrics, if its status says so.
pub(super) fn failure(status: &HorizontalPodAutoscalerStatus) -> Option<&str> {
    let has_failed = |one: &&HorizontalPodAutoscalerCondition| {
        one.reason == "FailedGetScale"
            || one.r#type == "ScalingActive"
                && one.status == "False"
                && !is_scaling_disabled(&one.reason)
    };
    Some(&status.conditions.iter().find(has_failed)?.message)
}

/// Whether an option of another Flyball has changed the result. Then the status says nothing about that controller's settings.
pub(super) fn is_overridden(status: &HorizontalPodAutoscalerStatus) -> bool {
    let mut conditions = status.conditions.iter();
    conditions.any(|one| one.r#type == OVERRIDDEN && one.status == "True")
}

/// Whether the autoscaler itself has scaled the target to zero.
pub(super) fn is_asleep(status: &HorizontalPodAutoscalerStatus) -> bool {
    let mut conditions = status.conditions.iter();
    conditions.any(|one| one.r#type == "ScaledToZero" && one.status == "True")
}

/// The value of one metric in the status.
pub(super) fn slot(metric: &MetricStatus) -> Slot {
    let current = match metric.r#type.as_str() {
        "Object" => metric.object.as_ref().map(|one| &one.current),
        "Pods" => metric.pods.as_ref().map(|one| &one.current),
        "Resource" => metric.resource.as_ref().map(|one| &one.current),
        "ContainerResource" => metric.container_resource.as_ref().map(|one| &one.current),
        "External" => metric.external.as_ref().map(|one| &one.current),
        _ => None,
    };
    current.map_or(Slot::Empty, value)
}

fn average(quantity: &Quantity) -> i64 {
    if flyball_hpa::raise::is_average_of_no_pods(quantity) {
        i64::MIN
    } else {
        quantity.milli_value()
    }
}

fn value(current: &MetricValueStatus) -> Slot {
    let average = current.average_value.as_ref().map(average);
    let total = current.value.as_ref().map(Quantity::milli_value);
    match (current.average_utilization, average, total) {
        (Some(percent), average, _) => Slot::Utilization {
            percent,
            average: average.unwrap_or_default(),
        },
        (None, Some(average), _) => Slot::Average(average),
        (None, None, Some(total)) => Slot::Value(total),
        (None, None, None) => Slot::Empty,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_average_over_zero_replicas_is_not_a_value() {
        let average = flyball_hpa::raise::quantity(i64::MIN, "").to_string();
        let name = json!({"name": "queue"});
        let target = json!({"type": "AverageValue", "averageValue": "5"});
        let hpa = json!({
            "metadata": {"namespace": "shop", "name": "web"},
            "spec": {"scaleTargetRef": {"kind": "Deployment", "name": "web"}, "maxReplicas": 3,
                "metrics": [{"type": "External", "external": {"metric": name, "target": target}}]},
            "status": {"currentReplicas": 1, "desiredReplicas": 2,
                "currentMetrics": [{"type": "External", "external": {"metric": name, "current": {"averageValue": average}}}],
                "conditions": [{"type": "AbleToScale", "status": "True", "reason": "SucceededRescale"}]},
        });
        let hpa = serde_json::from_value(hpa).expect("an HPA");
        let published = Published::read(&hpa).expect("a decision");
        assert!(published.hides_value(), "{published:?}");
    }
}
