//! The selectors of a backtest and a timeline, and the PromQL that only a timeline sends. Names become quoted text, and never a part of the
//! query's syntax.
//!
//! That PromQL removes duplicates with `max` before it adds anything, because a series is often recorded twice.

use super::names;
use super::place::Place;
use crate::metric::{Aim, Metric, MetricType};
use crate::subject::Subject;

pub(crate) const DESIRED: &str = "kube_horizontalpodautoscaler_status_desired_replicas";
pub(crate) const CURRENT: &str = "kube_horizontalpodautoscaler_status_current_replicas";
pub(crate) const MIN: &str = "kube_horizontalpodautoscaler_spec_min_replicas";
pub(crate) const MAX: &str = "kube_horizontalpodautoscaler_spec_max_replicas";
pub(crate) const TARGET: &str = "kube_horizontalpodautoscaler_spec_target_metric";
pub(crate) const STATUS: &str = "kube_horizontalpodautoscaler_status_target_metric";
pub(crate) const CONDITION: &str = "kube_horizontalpodautoscaler_status_condition";
pub(crate) const TOLERANCE_UP: &str =
    "kube_horizontalpodautoscaler_spec_behavior_scale_up_tolerance";
pub(crate) const TOLERANCE_DOWN: &str =
    "kube_horizontalpodautoscaler_spec_behavior_scale_down_tolerance";
pub(crate) const KEDA_ACTIVE: &str = "keda_scaler_active";
pub(crate) const KEDA_PAUSED: &str = "keda_scaled_object_paused";
pub(crate) const DEPLOYMENT_WANTED: &str = "kube_deployment_spec_replicas";
pub(crate) const STATEFUL_SET_WANTED: &str = "kube_statefulset_replicas";
pub(crate) const READY: &str = "kube_deployment_status_replicas_ready";
pub(crate) const PODS: &str = "kube_deployment_status_replicas";
pub(crate) const UPDATED: &str = "kube_deployment_status_replicas_updated";
pub(crate) const STATEFUL_SET_READY: &str = "kube_statefulset_status_replicas_ready";
pub(crate) const SET_CREATED: &str = "kube_replicaset_created";
pub(crate) const SET_OWNER: &str = "kube_replicaset_owner";
pub(crate) const LIMITS: &str = "kube_pod_container_resource_limits";
pub(crate) const REQUESTS: &str = "kube_pod_container_resource_requests";
pub(crate) const CREATED: &str = "kube_pod_created";
pub(crate) const READY_TIME: &str = "kube_pod_status_ready_time";
pub(crate) const POD_READY: &str = "kube_pod_status_ready";
pub(crate) const CONTAINER_READY: &str = "kube_pod_container_status_ready";
pub(crate) const CONTAINER_STARTED: &str = "kube_pod_container_state_started";
pub(crate) const RESTARTS: &str = "kube_pod_container_status_restarts_total";
pub(crate) const POD_REASON: &str = "kube_pod_status_reason";
pub(crate) const PROBES: &str = "prober_probe_total";
pub(crate) const PHASE: &str = "kube_pod_status_phase";
pub(crate) const CPU: &str = "container_cpu_usage_seconds_total";
pub(crate) const MEMORY: &str = "container_memory_working_set_bytes";
pub(crate) const RSS: &str = "container_memory_rss";
pub(crate) const CACHE: &str = "container_memory_cache";
pub(crate) const PERIODS: &str = "container_cpu_cfs_periods_total";
pub(crate) const THROTTLED: &str = "container_cpu_cfs_throttled_periods_total";
pub(crate) const LAST_TERMINATED: &str = "kube_pod_container_status_last_terminated_reason";

/// The labels in which usual stacks name the node of a cAdvisor series.
pub(crate) const NODE_LABELS: [&str; 3] = ["node", "instance", "kubernetes_io_hostname"];

/// How much older than its scrape a sample of cAdvisor can be, in seconds.
const HOUSEKEEPING: i64 = 15;
/// How far back, and how closely, it is checked whether an unready pod has ever been ready.
const WAS_READY: &str = "[3h:5m]";

/// How cAdvisor's counter of CPU time becomes cores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CpuRate {
    /// From its last two samples, which shows the most peaks.
    Latest,
    /// From several samples. If they have the time of their scrape and not their own, two alone give a noisy and too high rate.
    Smoothed,
}

impl CpuRate {
    /// The seconds in which it looks for samples that are `step` seconds apart.
    pub(crate) fn window(self, step: i64) -> i64 {
        match self {
            Self::Latest => 2 * step + HOUSEKEEPING,
            Self::Smoothed => (3 * step).max(6 * HOUSEKEEPING),
        }
    }
}

/// The selectors and queries about one workload and its autoscaler.
pub(crate) struct Queries<'s> {
    subject: &'s Subject,
    place: &'s Place,
}

/// Returns the series with the ready pods of the target; `None` if kube-state-metrics doesn't know its kind.
pub(crate) fn ready_series(subject: &Subject) -> Option<&'static str> {
    match subject.target().0.as_str() {
        "deployment" => Some(READY),
        "statefulset" => Some(STATEFUL_SET_READY),
        _ => None,
    }
}

impl<'s> Queries<'s> {
    pub(crate) const fn new(subject: &'s Subject, place: &'s Place) -> Self {
        Self { subject, place }
    }

    /// A size or a bound of the autoscaler.
    pub(crate) fn size(&self, series: &str) -> String {
        format!("max({})", self.of_hpa(series, ""))
    }

    /// The selector for the target of a metric.
    pub(crate) fn of_metric(&self, series: &str, metric: &Metric) -> String {
        let name = quoted(&metric.name);
        let kind = metric.aim.label();
        self.of_hpa(
            series,
            &format!(",metric_name={name},metric_target_type=\"{kind}\""),
        )
    }

    /// The name of the series with the replicas that the workload should have; `None` if there is no such series for its kind.
    pub(crate) fn wanted_series(&self) -> Option<String> {
        if self.subject.has_autoscaler() {
            Some(DESIRED.to_owned())
        } else {
            self.workload_series("spec_replicas")
        }
    }

    /// The selector for that series.
    pub(crate) fn wanted(&self) -> Option<String> {
        if self.subject.has_autoscaler() {
            Some(self.of_hpa(DESIRED, ""))
        } else {
            self.of_workload("spec_replicas")
        }
    }

    /// What the status would have for a metric of CPU or memory: the usage of an average pod, or its utilization.
    pub(crate) fn computed_value(&self, metric: &Metric, step: i64) -> Option<String> {
        let container = &metric.container;
        let (resource, usage) = match metric.source {
            MetricType::Cpu => ("cpu", self.cpu_of_started(container, step)),
            MetricType::Memory => ("memory", self.working_sets(container)),
            _ => return None,
        };

        let usage = self.of_own_pods(&format!("sum by (pod) ({usage})"));
        if metric.aim != Aim::Utilization {
            return Some(format!("avg({usage})"));
        }

        let requests = self.amounts_of_pods("requests", resource, container);
        Some(format!(
            "100 * avg(({usage}) / sum by (pod) (max by (pod, container) ({requests})))"
        ))
    }

    /// The cores that each container uses.
    ///
    /// What a pod uses before it is first ready is no load, and the controller ignores it. It does count a pod that fails its
    /// readiness probe later. Upstream: `groupPods`, 1.37.2. A new pod of a StatefulSet has the name of an old one, but not its uid.
    fn cpu_of_started(&self, container: &str, step: i64) -> String {
        let counters = self.of_containers(CPU, container);
        let window = CpuRate::Latest.window(step);
        let rates = format!("max by (pod, container) (irate({counters}[{window}s]))");

        // The rate has the start in it for so long. A pod that became ready within this time was not ready before it.
        let recent = 2 * step;
        let unready = self.unready();
        let was_ready = format!("min_over_time({unready}{WAS_READY} offset {recent}s) == 0");
        let was_ready = self.with_own_labels(was_ready);
        let is_unready = self.with_own_labels(format!("max_over_time({unready}[{recent}s]) == 1"));
        let starting = format!("{is_unready} unless on (pod, uid) {was_ready}");
        format!("{rates} unless on (pod) ({starting})")
    }

    fn working_sets(&self, container: &str) -> String {
        format!(
            "max by (pod, container) ({})",
            self.of_containers(MEMORY, container)
        )
    }

    /// The `requests` or `limits` of a resource for each container, including native sidecars. An empty `container` stands for all.
    fn amounts_of_pods(&self, part: &str, resource: &str, container: &str) -> String {
        let mut matchers = format!(",resource=\"{resource}\"");
        if !container.is_empty() {
            matchers.extend([",", &self.place.label("container"), "=", &quoted(container)]);
        }

        let [ordinary, first] = ["container", "init_container"]
            .map(|kind| self.by_pod(&format!("kube_pod_{kind}_resource_{part}"), &matchers));
        let sidecars = self.by_pod("kube_pod_init_container_info", ",restart_policy=\"Always\"");
        format!("{ordinary} or ({first} and on (pod, container) {sidecars})")
    }

    pub(crate) fn unready(&self) -> String {
        self.of_pods(POD_READY, ",condition=\"false\"")
    }

    /// The kind of the target, in lower case.
    pub(crate) fn kind(&self) -> String {
        self.subject.target().0
    }

    /// Returns the name of the series for a field of the target, such as `spec_replicas`; `None` if its kind has no such series.
    pub(crate) fn workload_series(&self, field: &str) -> Option<String> {
        ready_series(self.subject)?;

        Some(match (self.kind().as_str(), field) {
            ("statefulset", "spec_replicas") => STATEFUL_SET_WANTED.to_owned(),
            (kind, _) => format!("kube_{kind}_{field}"),
        })
    }

    /// Returns the selector for that series.
    pub(crate) fn of_workload(&self, field: &str) -> Option<String> {
        self.of_workload_with(field, "")
    }

    pub(crate) fn of_workload_with(&self, field: &str, more: &str) -> Option<String> {
        Some(self.of_target(&self.workload_series(field)?, more))
    }

    pub(crate) fn of_target(&self, series: &str, more: &str) -> String {
        let (kind, name) = self.subject.target();
        self.of_objects(series, &format!("{kind}={}{more}", quoted(name)))
    }

    pub(crate) fn of_hpa(&self, series: &str, more: &str) -> String {
        let name = quoted(self.subject.name());
        self.of_objects(series, &format!("horizontalpodautoscaler={name}{more}"))
    }

    /// One selector for these series of the HPA and of its target. Of a condition, it only has whether it is true.
    pub(crate) fn of_hpa_and_workload(&self, series: &[String]) -> String {
        let or_absent = |label: &str, value: &str| {
            format!(
                "{label}=~{}",
                quoted(&(names::literal(value.chars()) + "|"))
            )
        };
        let (kind, name) = self.subject.target();

        let mut matchers = vec![
            format!("__name__=~{}", quoted(&series.join("|"))),
            or_absent("horizontalpodautoscaler", self.subject.name()),
            or_absent("status", "true"),
        ];
        matchers.extend(ready_series(self.subject).map(|_| or_absent(&kind, name)));
        self.of_objects("", &matchers.join(","))
    }

    /// Returns the selectors for a series of KEDA's operator, scraped with or without `honor_labels`.
    pub(crate) fn of_scaled_object(&self, series: &str, name: &str, more: &str) -> [String; 2] {
        let name = quoted(name);
        let places = self.place.both_ways(self.subject.namespace());
        places.map(|place| {
            format!("{series}{{{place},scaledObject={name},type!=\"scaledjob\"{more}}}")
        })
    }

    pub(crate) fn of_replica_sets(&self, series: &str, more: &str) -> String {
        let names = quoted(&names::replica_sets(self.subject.target().1));
        self.of_objects(series, &format!("replicaset=~{names}{more}"))
    }

    /// A Deployment and a Rollout can have the same name, and so ReplicaSets with similar ones.
    pub(crate) fn replica_sets_of_others(&self) -> String {
        let kind = quoted(&format!("(?i){}", names::literal(self.kind().chars())));
        self.of_replica_sets(SET_OWNER, &format!(",owner_kind!~{kind}"))
    }

    /// The samples of a query without those of pods that have another owner.
    pub(crate) fn of_own_pods(&self, query: &str) -> String {
        match self.pods_of_others() {
            Some(others) => format!("({query}) unless on (pod) {others}"),
            None => query.to_owned(),
        }
    }

    /// The pods with names like those of the target's, but with another owner; `None` if its pods can have any owner.
    fn pods_of_others(&self) -> Option<String> {
        let (kind, name) = self.subject.target();
        let owners = match kind.as_str() {
            "deployment" | "rollout" => names::replica_sets(name),
            "statefulset" => names::literal(name.chars()),
            _ => return None,
        };

        let pods = |more: &str| self.by_pod("kube_pod_owner", more);
        let by_name = pods(&format!(",owner_name!~{}", quoted(&owners)));

        let sets = self.replica_sets_of_others();
        let sets = format!(r#"label_replace({sets},"owner_name","$1","replicaset","(.*)")"#);
        Some(format!(
            "({by_name} or {} and on (owner_name) {sets})",
            pods("")
        ))
    }

    /// A selector for a series of kube-state-metrics. To group or join its samples, use [`Self::with_own_labels`].
    pub(crate) fn of_pods(&self, series: &str, more: &str) -> String {
        let label = self.place.label("pod");
        self.of_objects(series, &format!("{label}=~{}{more}", self.pod_names()))
    }

    pub(crate) fn with_own_labels(&self, query: String) -> String {
        self.place.with_own_labels(query)
    }

    /// A selector for a series of cAdvisor. The series without a container is the sum of the pod, and `POD` is its sandbox.
    pub(crate) fn of_containers(&self, series: &str, container: &str) -> String {
        let place = self.place.with(&[("namespace", self.subject.namespace())]);
        let containers = match container {
            "" => "container!=\"\",container!=\"POD\"".to_owned(),
            name => format!("container={}", quoted(name)),
        };
        format!("{series}{{{place},pod=~{},{containers}}}", self.pod_names())
    }

    /// The selector for the kubelet's counters of failed probes.
    pub(crate) fn failed_probes(&self) -> String {
        let namespace = self.subject.namespace();
        let place = self
            .place
            .with(&[("namespace", namespace), ("result", "failed")]);
        format!("{PROBES}{{{place},pod=~{}}}", self.pod_names())
    }

    /// A selector for a series of cAdvisor, for one container in some pods.
    pub(crate) fn of_container_in(&self, series: &str, container: &str, pods: &[&str]) -> String {
        let namespace = self.subject.namespace();
        let place = self
            .place
            .with(&[("namespace", namespace), ("container", container)]);
        let pods: Vec<_> = pods.iter().map(|it| names::literal(it.chars())).collect();
        format!("{series}{{{place},pod=~{}}}", quoted(&pods.join("|")))
    }

    fn by_pod(&self, series: &str, more: &str) -> String {
        self.with_own_labels(self.of_pods(series, more))
    }

    fn of_objects(&self, series: &str, matchers: &str) -> String {
        let place = self.place.of_objects(self.subject.namespace());
        format!("{series}{{{place},{matchers}}}")
    }

    fn pod_names(&self) -> String {
        let (kind, name) = self.subject.target();
        quoted(&names::pods(&kind, name))
    }
}

/// A string of PromQL. The escapes of JSON are among those of Go.
pub(super) fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_stay_text() {
        let labels = [("cluster".to_owned(), "a\"} or up{b=\"\\".to_owned())];
        let matchers = r#"cluster="a\"} or up{b=\"\\",namespace="x\n""#;
        assert_eq!(
            Place::new(&labels, &[]).with(&[("namespace", "x\n")]),
            matchers
        );
    }
}
