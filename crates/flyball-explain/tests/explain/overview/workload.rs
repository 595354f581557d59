//! The objects of one autoscaled Deployment, as the built-in controller leaves them.

use flyball_api::time::Time;
use flyball_core::time::Instant;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::report::{LintFinding, Options, Report};
use flyball_hpa::settings::Controller;
use serde_json::{Value, json};

pub(crate) const DAY: i64 = 86_400;
pub(crate) const NOW_MS: i64 = 1_800_000_000_000;
pub(crate) const TARGET: i64 = 70;

/// Times are seconds ago, and CPU is in millicores for each pod.
#[derive(Clone, Copy)]
pub(crate) struct Workload {
    pub(crate) min: i64,
    pub(crate) max: i64,
    pub(crate) replicas: i64,
    pub(crate) request: i64,
    pub(crate) limit: i64,
    pub(crate) used: i64,
    /// The length of the queue on which it scales, in place of CPU.
    pub(crate) queue: Option<i64>,
    /// Whether it has a second metric, for which the API returns no value.
    pub(crate) has_failing_metric: bool,
    /// When its conditions last changed.
    pub(crate) since: i64,
    pub(crate) pod_age: i64,
    pub(crate) unready: i64,
    /// Whether its unready pods are new, and wait for a node.
    pub(crate) lacks_nodes: bool,
    /// How often each pod was killed for its memory, and when last.
    pub(crate) killed: Option<(i64, i64)>,
    /// How many pods that is about, and for how long each had run.
    pub(crate) killed_pods: i64,
    pub(crate) last_run: i64,
    /// Further pods in CrashLoopBackOff, and further ones that have been starting since `since`.
    pub(crate) crashing: i64,
    pub(crate) starting: i64,
    /// Replicas without a pod.
    pub(crate) missing: i64,
    pub(crate) applies_replicas: bool,
    /// It went to this count and back three times in the last hour.
    pub(crate) peak: Option<i64>,
    pub(crate) lint: Option<&'static str>,
}

pub(crate) const CALM: Workload = Workload {
    min: 2,
    max: 60,
    replicas: 3,
    request: 500,
    limit: 1500,
    used: 340,
    queue: None,
    has_failing_metric: false,
    since: 30 * DAY,
    pod_age: 40 * DAY,
    unready: 0,
    lacks_nodes: false,
    killed: None,
    killed_pods: i64::MAX,
    last_run: 300,
    crashing: 0,
    starting: 0,
    missing: 0,
    applies_replicas: false,
    peak: None,
    lint: None,
};

impl Workload {
    pub(crate) fn report(&self, name: &str) -> Report {
        let mut options = Options::new(Controller::default());
        options.at = Some(Instant(NOW_MS));

        let findings = self.lint.map(|rule| LintFinding {
            rule,
            ..LintFinding::default()
        });
        options.lint = [(format!("shop/{name}"), Vec::from_iter(findings))].into();
        Report::new(&Bundle::new(self.objects(name)), name, &options).unwrap()
    }

    pub(crate) fn objects(&self, name: &str) -> Vec<Value> {
        let pods = self.replicas - self.missing;
        let mut target = json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": name, "namespace": "shop"},
            "spec": {"replicas": self.replicas, "selector": {"matchLabels": {"app": name}}},
            "status": {"replicas": pods},
        });
        if self.applies_replicas {
            let fields = json!({"f:spec": {"f:replicas": {}}});
            target["metadata"]["managedFields"] =
                json!([{"manager": "helm", "operation": "Apply", "fieldsV1": fields}]);
        }

        let mut all = vec![self.hpa(name), target];
        all.extend((0..pods).flat_map(|index| self.pod_and_usage(name, index)));

        if let Some(length) = self.queue {
            let item =
                json!({"metricName": "jobs", "timestamp": ago(5), "value": length.to_string()});
            all.push(json!({"kind": "ExternalMetricValueList", "items": [item]}));
        }
        if self.has_failing_metric {
            self.add_failing_metric(&mut all[0]);
            all.push(json!({"kind": "ExternalMetricValueList", "items": []}));
        }
        if let Some(peak) = self.peak {
            all.push(rescaled(name, peak, "cpu above target", 900));
            all.push(rescaled(
                name,
                self.replicas,
                "All metrics below target",
                300,
            ));
        }
        all
    }

    pub(crate) fn hpa(&self, name: &str) -> Value {
        let value = match self.queue {
            Some(length) => length / self.replicas.max(1),
            None => self.used * 100 / self.request,
        };

        json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": name, "namespace": "shop"},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                "minReplicas": self.min,
                "maxReplicas": self.max,
                "metrics": [self.metric("target", TARGET)],
            },
            "status": {
                "currentReplicas": self.replicas,
                "desiredReplicas": self.replicas,
                "currentMetrics": (self.replicas > 0).then(|| [self.metric("current", value)]),
                "lastScaleTime": ago(self.since),
                "conditions": self.conditions(value),
            },
        })
    }

    /// A failed metric leaves an empty entry in the status.
    fn add_failing_metric(&self, hpa: &mut Value) {
        let on_queue = Self {
            queue: Some(0),
            ..*self
        };
        hpa["spec"]["metrics"] =
            json!([hpa["spec"]["metrics"][0], on_queue.metric("target", TARGET)]);
        hpa["status"]["currentMetrics"] = json!([hpa["status"]["currentMetrics"][0], {"type": ""}]);
    }

    fn metric(&self, field: &str, value: i64) -> Value {
        if self.queue.is_some() {
            let amount = json!({"type": "AverageValue", "averageValue": value.to_string()});
            json!({"type": "External", "external": {"metric": {"name": "jobs"}, field: amount}})
        } else {
            let amount = json!({"type": "Utilization", "averageUtilization": value});
            json!({"type": "Resource", "resource": {"name": "cpu", field: amount}})
        }
    }

    fn conditions(&self, value: i64) -> Vec<Value> {
        let condition = |kind, status, reason| json!({"type": kind, "status": status, "reason": reason, "lastTransitionTime": ago(self.since)});
        if self.replicas == 0 {
            return vec![
                condition("AbleToScale", "True", "SucceededGetScale"),
                condition("ScalingActive", "False", "ScalingDisabled"),
            ];
        }

        let (is_limited, reason) = match (self.replicas * value + TARGET - 1) / TARGET {
            wanted if wanted > self.max => ("True", "TooManyReplicas"),
            wanted if wanted < self.min => ("True", "TooFewReplicas"),
            _ => ("False", "DesiredWithinRange"),
        };
        vec![
            condition("AbleToScale", "True", "ReadyForNewScale"),
            condition("ScalingActive", "True", "ValidMetricFound"),
            condition("ScalingLimited", is_limited, reason),
        ]
    }

    fn pod_and_usage(&self, name: &str, index: i64) -> [Value; 2] {
        let metadata = json!({
            "name": format!("{name}-7b9d-{index}"),
            "namespace": "shop",
            "labels": {"app": name, "pod-template-hash": "7b9d"},
            "ownerReferences": [{"kind": "ReplicaSet", "name": format!("{name}-7b9d"), "controller": true}],
        });
        let cpu = |amount| json!({"cpu": format!("{amount}m")});
        let resources = json!({"requests": cpu(self.request), "limits": cpu(self.limit)});

        let failed = self.unready + self.crashing;
        let (ready, since) = if index < failed + self.starting {
            ("False", self.since)
        } else {
            ("True", 40 * DAY)
        };
        let killed = self.killed.filter(|_| index < self.killed_pods);
        let restart = killed.map(|(times, last)| {
            let began = ago(last + self.last_run);
            let end = json!({"reason": "OOMKilled", "startedAt": began, "finishedAt": ago(last)});
            json!({"name": "app", "restartCount": times, "lastState": {"terminated": end}})
        });

        let mut pod = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": metadata,
            "spec": {"containers": [{"name": "app", "resources": resources}]},
            "status": {
                "phase": "Running",
                "startTime": ago(self.pod_age),
                "conditions": [{"type": "Ready", "status": ready, "lastTransitionTime": ago(since)}],
                "containerStatuses": Vec::from_iter(restart),
            },
        });
        pod["spec"]["nodeName"] = format!("node-{index}").into();
        if (self.unready..failed).contains(&index) {
            let mut status = pod["status"]["containerStatuses"]
                .get(0)
                .cloned()
                .unwrap_or_default();
            status["state"] = json!({"waiting": {"reason": "CrashLoopBackOff"}});
            pod["status"]["containerStatuses"] = json!([status]);
        }
        if (failed..failed + self.starting).contains(&index) {
            pod["status"]["startTime"] = ago(since).into();
            pod["spec"]["containers"][0]["startupProbe"] = json!({"failureThreshold": 60});
        }
        if self.lacks_nodes && index < self.unready {
            let condition =
                json!({"type": "PodScheduled", "status": "False", "reason": "Unschedulable"});
            pod["metadata"]["creationTimestamp"] = ago(since).into();
            pod["status"] = json!({"phase": "Pending", "conditions": [condition]});
        }

        let usage = json!({
            "kind": "PodMetrics",
            "metadata": metadata,
            "timestamp": ago(5),
            "window": "15s",
            "containers": [{"name": "app", "usage": cpu(self.used)}],
        });
        [pod, usage]
    }
}

fn rescaled(name: &str, size: i64, reason: &str, last: i64) -> Value {
    json!({
        "kind": "Event",
        "involvedObject": {"kind": "HorizontalPodAutoscaler", "name": name, "namespace": "shop"},
        "reason": "SuccessfulRescale",
        "message": format!("New size: {size}; reason: {reason}"),
        "count": 3,
        "firstTimestamp": ago(last + 2400),
        "lastTimestamp": ago(last),
    })
}

fn ago(seconds: i64) -> String {
    Time::from_millis(NOW_MS - seconds * 1000).to_string()
}
