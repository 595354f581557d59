//! CPU is a metric, and a container has no readiness probe.

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "readiness-probe-missing",
    severity: Severity::Info,
    summary: "CPU is a metric, and a container has no readiness probe",
    reason: "A pod without a readiness probe is measured as soon as its containers run. The CPU that it needs to start then \
        looks like load, and more pods are added, which start as well.",
    also: &["no-readiness-probe", "pod-probes", "readinessProbeMissing"],
    bad: "\
spec: {minReplicas: 2}
---
kind: Deployment
spec:
  template:
    spec:
      containers:
      - {name: app, resources: {requests: {cpu: 250m}}}
",
    good: "\
spec: {minReplicas: 2}
---
kind: Deployment
spec:
  template:
    spec:
      containers:
      - {name: app, readinessProbe: {tcpSocket: {port: 80}}, resources: {requests: {cpu: 250m}}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let counts = subject
        .metrics()
        .any(|metric| metric.resource() == Some("cpu"));
    let target = subject.target.as_ref().filter(|_| counts);
    let Some((target, template)) = target.and_then(|target| Some((target, target.template?)))
    else {
        return Vec::new();
    };
    // One container with a probe is enough to keep the pod out until it is ready.
    let mut containers = target.containers().peekable();
    let Some((path, first)) = containers.peek() else {
        return Vec::new();
    };
    let text = format!(
        "{} has no readiness probe, so the CPU that it needs to start counts as load",
        first.name
    );
    let found = Violation::new(path.clone(), text)
        .help("add a readinessProbe")
        .of(template);
    let has_none = containers.all(|(_, one)| one.readiness_probe.is_none());
    has_none.then_some(found).into_iter().collect()
}
