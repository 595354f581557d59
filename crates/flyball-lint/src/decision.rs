//! What the decision makes of a load: the rules with arithmetic ask it, so that they can't disagree with the controller.

use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HpaScalingRules, MetricSpec, MetricTarget, ResourceMetricSource,
};
use flyball_api::defaults;
use flyball_api::pod::Pod;
use flyball_api::scale::{Scale, ScaleSpec, ScaleStatus};
use flyball_core::history::History;
use flyball_core::time::Instant;
use flyball_explain::input::inputs::Inputs;
use flyball_explain::input::served::Served;
use flyball_explain::input::situation::{Around, Memory, Situation};
use flyball_hpa::metrics_list::PodMetricsList;
use serde_json::{Value, json};

use crate::subject::Subject;

/// Long after the pods have started, so that all of them count.
const NOW: Instant = Instant(86_400_000);
/// The largest size that is tried.
pub(crate) const PODS_MAX: i32 = 100;

/// The replica count after a sync of `replicas` pods that each use `used` percent of what they request, if the only metric is a target of
/// `percent`. Windows are empty and bounds far away.
pub(crate) fn size(subject: &Subject<'_>, percent: i32, replicas: i32, used: i64) -> Option<i32> {
    let replicas = replicas.clamp(1, PODS_MAX);
    let mut hpa: HorizontalPodAutoscaler = subject.complete.clone();
    hpa.spec.min_replicas = Some(1);
    hpa.spec.max_replicas = 10 * PODS_MAX;

    // Only the tolerance belongs to the question; rates and windows would hide the answer.
    if let Some(behavior) = &mut hpa.spec.behavior {
        for rules in [&mut behavior.scale_up, &mut behavior.scale_down] {
            *rules = rules.take().map(|rules| HpaScalingRules {
                tolerance: rules.tolerance,
                ..HpaScalingRules::default()
            });
        }
    }
    defaults::apply(&mut hpa);

    hpa.spec.metrics = vec![MetricSpec {
        r#type: "Resource".to_owned(),
        resource: Some(ResourceMetricSource {
            name: "cpu".to_owned(),
            target: MetricTarget {
                r#type: "Utilization".to_owned(),
                average_utilization: Some(percent),
                ..MetricTarget::default()
            },
            ..ResourceMetricSource::default()
        }),
        ..MetricSpec::default()
    }];

    let names: Vec<String> = (0..replicas).map(|pod| format!("pod-{pod}")).collect();
    let pods: Option<Vec<Pod>> = names.iter().map(|name| read(pod(name))).collect();
    let samples: Vec<Value> = names.iter().map(|name| sample(name, used)).collect();

    let situation = Situation {
        now: NOW,
        hpa,
        controller: subject.built_in(),
        memory: Memory::Known(History {
            recommendations: Some(Vec::new()),
            ..History::default()
        }),
        scale: Ok(Scale {
            spec: ScaleSpec {
                replicas,
                ..ScaleSpec::default()
            },
            status: ScaleStatus {
                replicas,
                selector: "app=it".to_owned(),
                ..ScaleStatus::default()
            },
            ..Scale::default()
        }),
        pods: pods?,
        served: Served {
            resource: Some(read::<PodMetricsList>(json!({"items": samples}))?),
            ..Served::default()
        },
        around: Around::default(),
    };
    Inputs::new(&situation).size()
}

/// The highest utilization at which a workload of `replicas` pods shrinks.
pub(crate) fn shrinks_at(subject: &Subject<'_>, percent: i32, replicas: i32) -> Option<i64> {
    let shrinks =
        |used: i64| size(subject, percent, replicas, used).is_some_and(|size| size < replicas);
    let mut yes = 0;
    let mut no = i64::from(percent) + 1;
    if !shrinks(yes) {
        return None;
    }
    while no - yes > 1 {
        let middle = i64::midpoint(yes, no);
        if shrinks(middle) {
            yes = middle;
        } else {
            no = middle;
        }
    }
    Some(yes)
}

fn read<T: serde::de::DeserializeOwned>(value: Value) -> Option<T> {
    serde_json::from_value(value).ok()
}

fn pod(name: &str) -> Value {
    json!({
        "metadata": {"name": name, "labels": {"app": "it"}},
        "spec": {"containers": [{"name": "it", "resources": {"requests": {"cpu": "1"}}}]},
        "status": {
            "phase": "Running",
            "startTime": "1970-01-01T00:00:00Z",
            "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "1970-01-01T00:00:10Z"}],
        },
    })
}

fn sample(name: &str, percent: i64) -> Value {
    json!({
        "metadata": {"name": name},
        "timestamp": "1970-01-01T23:59:50Z",
        "window": "15s",
        "containers": [{"name": "it", "usage": {"cpu": format!("{}m", percent * 10)}}],
    })
}
