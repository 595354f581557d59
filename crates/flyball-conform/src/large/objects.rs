//! The objects of a large cluster as JSON.

use std::fmt::Write as _;
use std::ops::Range;

use flyball_api::time;
use flyball_api::time::UnixMs;
use serde_json::{Value, json};

use super::Population;

/// The time between two measurements of the usage.
const RESOLUTION_MS: i64 = 15_000;

/// The number at the end of a name or a selector.
pub(super) fn number(text: &str) -> usize {
    let digits = text.rsplit('-').next();
    digits
        .and_then(|digits| digits.parse().ok())
        .unwrap_or_default()
}

impl Population {
    fn namespace(&self, app: usize) -> usize {
        if self.one_namespace { 0 } else { app }
    }

    fn metadata(&self, app: usize) -> Value {
        let name = format!("web-{app}");
        json!({"namespace": format!("team-{}", self.namespace(app)), "name": name, "uid": name, "labels": {"app": name},
            "generation": 1, "resourceVersion": "1"})
    }

    pub(super) fn hpa(&self, app: usize) -> Value {
        let metric = if app < self.external {
            json!({"type": "External", "external": {"metric": {"name": "queue"}, "target": {"type": "AverageValue", "averageValue": "1"}}})
        } else {
            json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}})
        };
        json!({"metadata": self.metadata(app), "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": format!("web-{app}")},
            "minReplicas": 1, "maxReplicas": 100, "metrics": [metric], "syncPeriodSeconds": self.own_period_seconds(app)}})
    }

    /// `None` if this autoscaler has the global period.
    const fn own_period_seconds(&self, app: usize) -> Option<i64> {
        if app < self.fast {
            Some(3)
        } else if app >= self.hpas - self.slow {
            Some(60)
        } else {
            None
        }
    }

    /// It has the fields of a Deployment and of its scale.
    pub(super) fn target(&self, app: usize) -> Value {
        json!({"metadata": self.metadata(app),
            "spec": {"replicas": self.pods, "selector": {"matchLabels": {"app": format!("web-{app}")}}},
            "status": {"replicas": self.pods, "selector": format!("app=web-{app}")}})
    }

    /// Pods are given to the autoscalers in turn, so a new one belongs to the same autoscaler as the oldest one.
    pub(super) fn pod(&self, number: usize) -> Value {
        let mut metadata = self.metadata(number % self.hpas);
        let started = "2025-01-01T00:00:00Z";
        metadata["name"] = format!("pod-{number:08}").into();
        json!({"metadata": metadata, "spec": {"containers": [{"name": "app", "resources": {"requests": {"cpu": "100m"}}}]},
            "status": {"phase": "Running", "startTime": started,
                "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": started}]}})
    }

    /// The usage of the pods of `apps`; pods before `oldest` were deleted. It is written as text, which needs few allocations.
    pub(super) fn usage(&self, apps: Range<usize>, oldest: usize, now_ms: UnixMs) -> String {
        let measurement = now_ms / RESOLUTION_MS;
        let time = time::print(measurement * RESOLUTION_MS);
        let mut text = String::from(r#"{"items":["#);
        for app in apps {
            let namespace = self.namespace(app);
            let cpu = if self.is_moving {
                47 + (measurement as usize + app) % 7
            } else {
                50
            };
            let first = app + oldest.saturating_sub(app).next_multiple_of(self.hpas);
            for number in (first..).step_by(self.hpas).take(self.pods) {
                let _ = write!(
                    text,
                    r#"{{"metadata":{{"namespace":"team-{namespace}","name":"pod-{number:08}","labels":{{"app":"web-{app}"}}}},"#
                );
                let _ = write!(
                    text,
                    r#""timestamp":"{time}","window":"15s","containers":[{{"name":"app","usage":{{"cpu":"{cpu}m"}}}}]}},"#
                );
            }
        }
        text.pop();
        text + "]}"
    }
}
