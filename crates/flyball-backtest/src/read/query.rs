//! All PromQL of a backtest, and the selectors of a timeline. Names become quoted text, and never a part of the query's syntax.
//!
//! Each query removes duplicates with `max` before it adds anything, because a series is often recorded twice: by two replicas of
//! kube-state-metrics, or by two jobs. The server adds up the pods, so that a workload is one series.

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
pub(crate) const PHASE: &str = "kube_pod_status_phase";
pub(crate) const CPU: &str = "container_cpu_usage_seconds_total";
pub(crate) const MEMORY: &str = "container_memory_working_set_bytes";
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

/// The queries about one autoscaler.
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

    /// The target or the current value of a metric.
    pub(crate) fn value(&self, series: &str, metric: &Metric, kind: &str) -> String {
        let more = format!(
            ",metric_name={},metric_target_type=\"{kind}\"",
            quoted(&metric.name)
        );
        format!("max({})", self.of_hpa(series, &more))
    }

    /// The ready pods of the target, or else its available ones. `None` if its kind has no such series.
    pub(crate) fn ready(&self) -> Option<String> {
        let [ready, available] = ["_ready", "_available"].map(|it| self.of_target(it));
        Some(format!("{} or {}", ready?, available?))
    }

    /// `status.replicas` of the target. `None` if its kind has no such series.
    pub(crate) fn replicas(&self) -> Option<String> {
        self.of_target("")
    }

    /// The cores that all pods use.
    pub(crate) fn cpu(&self, container: &str, step: i64, rate: CpuRate) -> String {
        format!("sum({})", self.cpu_of_started(container, step, rate))
    }

    /// What the status would have for a metric of CPU or memory: the usage of an average pod, or its utilization.
    pub(crate) fn computed_value(&self, metric: &Metric, step: i64) -> Option<String> {
        let container = &metric.container;
        let (resource, usage) = match metric.source {
            MetricType::Cpu => ("cpu", self.cpu_of_started(container, step, CpuRate::Latest)),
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
    fn cpu_of_started(&self, container: &str, step: i64, rate: CpuRate) -> String {
        let rates = self.cpu_rates(container, step, rate);
        let unready = self.unready();
        // The rate has the start in it for so long. A pod that became ready within this time was not ready before it.
        let recent = match rate {
            CpuRate::Latest => 2 * step,
            CpuRate::Smoothed => rate.window(step),
        };
        let was_ready = format!("min_over_time({unready}{WAS_READY} offset {recent}s) == 0");
        let was_ready = self.with_own_labels(was_ready);
        let is_unready = self.with_own_labels(format!("max_over_time({unready}[{recent}s]) == 1"));
        let starting = format!("{is_unready} unless on (pod, uid) {was_ready}");
        format!("{rates} unless on (pod) ({starting})")
    }

    /// The part of the pods' CPU usage that is this container's.
    pub(crate) fn cpu_share(&self, container: &str) -> String {
        let [own, all] = [container, ""].map(|it| self.cpu_of_each_pod(it));
        format!("sum({own}) / sum({all})")
    }

    /// The cores of this container in each pod, over ten minutes.
    pub(crate) fn cpu_of_each_pod(&self, container: &str) -> String {
        let series = self.of_containers(CPU, container);
        format!("max by (pod, container) (rate({series}[10m]))")
    }

    fn cpu_rates(&self, container: &str, step: i64, rate: CpuRate) -> String {
        let samples = format!(
            "{}[{}s]",
            self.of_containers(CPU, container),
            rate.window(step)
        );

        match rate {
            CpuRate::Latest => format!("max by (pod, container) (irate({samples}))"),
            // The highest of two noisy copies would be too high.
            CpuRate::Smoothed => format!("avg by (pod, container) (rate({samples}))"),
        }
    }

    /// The bytes that an average pod uses.
    pub(crate) fn memory(&self, container: &str) -> String {
        format!("avg(sum by (pod) ({}))", self.working_sets(container))
    }

    /// The highest working set of each container in the last hour, with the labels that can name its node.
    pub(crate) fn hourly_memory_peaks(&self) -> String {
        let series = self.of_containers(MEMORY, "");
        format!(
            "max by (pod, container, id, {}) (max_over_time({series}[1h]))",
            NODE_LABELS.join(", ")
        )
    }

    /// The lowest one of a single container.
    pub(crate) fn hourly_memory_lows(&self, container: &str, pod: &str, id: &str) -> String {
        let namespace = self.subject.namespace();
        let labels = [
            ("namespace", namespace),
            ("pod", pod),
            ("container", container),
            ("id", id),
        ];
        format!(
            "min(min_over_time({MEMORY}{{{}}}[1h]))",
            self.place.with(&labels)
        )
    }

    /// For each container, 1 if its last end in any pod was an OOM kill.
    pub(crate) fn hourly_oom_kills(&self) -> String {
        let kills = format!(
            "max_over_time({}[1h])",
            self.of_pods(LAST_TERMINATED, ",reason=\"OOMKilled\"")
        );
        format!("max by (container) ({})", self.with_own_labels(kills))
    }

    /// The most replicas that the autoscaler has wanted in the last hour.
    pub(crate) fn hourly_replicas(&self) -> String {
        format!("max(max_over_time({}[1h]))", self.of_hpa(DESIRED, ""))
    }

    /// Cheap queries whose values hardly ever are the same in two clusters.
    pub(crate) fn fingerprints(&self) -> [String; 2] {
        [
            self.size(DESIRED),
            format!("max({})", self.of_containers(CPU, "")),
        ]
    }

    /// A series of kube-state-metrics, once for each pod.
    pub(crate) fn of_each_pod(&self, series: &str) -> String {
        format!("max by (pod) ({})", self.by_pod(series, ""))
    }

    fn working_sets(&self, container: &str) -> String {
        format!(
            "max by (pod, container) ({})",
            self.of_containers(MEMORY, container)
        )
    }

    /// The `requests` or `limits` of a resource for each container, including native sidecars. Only pods that serve count: an evicted
    /// one keeps its series, with the amounts of an old version.
    pub(crate) fn amounts(&self, part: &str, resource: &str) -> String {
        let all = self.amounts_of_pods(part, resource, "");
        let ended = self.by_pod(PHASE, ",phase=~\"Failed|Succeeded\"");
        let unready = self.with_own_labels(self.unready());
        format!("max by (container) (({all}) unless on (pod) ({ended} == 1 or {unready} == 1))")
    }

    /// The same for each pod. An empty `container` stands for all.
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

    /// The part of the periods in which the most throttled container was throttled, over `window` seconds.
    pub(crate) fn throttled(&self, window: i64) -> String {
        let [throttled, all] = [THROTTLED, PERIODS].map(|series| {
            let series = self.of_containers(series, "");
            format!("sum by (container) (max by (pod, container) (rate({series}[{window}s])))")
        });
        format!("max({throttled} / {all})")
    }

    /// For each pod, the seconds from its creation until it last became ready.
    pub(crate) fn startups(&self) -> String {
        let [ready, created] = [READY_TIME, CREATED].map(|series| self.by_pod(series, ""));
        format!("max by (pod) ({ready}) - max by (pod) ({created})")
    }

    fn unready(&self) -> String {
        self.of_pods(POD_READY, ",condition=\"false\"")
    }

    fn of_target(&self, which: &str) -> Option<String> {
        let selector = self.of_workload(&format!("status_replicas{which}"))?;
        Some(format!("max({selector})"))
    }

    /// The kind of the target, in lower case.
    pub(crate) fn kind(&self) -> String {
        self.subject.target().0
    }

    /// Returns the name of the series for a field of the target, such as `spec_replicas`; `None` if its kind has no such series.
    pub(crate) fn workload_series(&self, field: &str) -> Option<String> {
        ready_series(self.subject)?;

        Some(match (self.kind().as_str(), field) {
            ("statefulset", "spec_replicas") => "kube_statefulset_replicas".to_owned(),
            (kind, _) => format!("kube_{kind}_{field}"),
        })
    }

    /// Returns the selector for that series.
    pub(crate) fn of_workload(&self, field: &str) -> Option<String> {
        self.of_workload_with(field, "")
    }

    pub(crate) fn of_workload_with(&self, field: &str, more: &str) -> Option<String> {
        let series = self.workload_series(field)?;
        let (kind, name) = self.subject.target();
        Some(self.of_objects(&series, &format!("{kind}={}{more}", quoted(name))))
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
