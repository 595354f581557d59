//! Manifests for the tests of `flyball lint --fix`.

use std::path::Path;

use crate::process::{flyball, run};

/// A Deployment, and its HPA up to the list of metrics.
pub const WEB: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - name: app
        image: example/app:1
        resources: {requests: {cpu: \"1\"}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: web
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: web
  minReplicas: 2
  maxReplicas: 100
  metrics:
";

const CPU: &str = "  - type: Resource
    resource:
      name: cpu
      target: {type: Utilization, averageUtilization: 80}
";

/// [`WEB`] with a metric for CPU.
pub fn web() -> String {
    [WEB, CPU].concat()
}

/// A metric of the pods as an element of `spec.metrics`.
pub fn metric(name: &str, value: &str) -> String {
    format!(
        "  - type: Pods
    pods:
      metric: {{name: {name}}}
      target: {{type: AverageValue, averageValue: \"{value}\"}}
"
    )
}

/// The exit code, the output and the messages of `flyball LINE`.
pub fn in_folder(folder: &Path, line: &str) -> (Option<i32>, String, String) {
    run(flyball().args(line.split(' ')).current_dir(folder))
}
