//! All PromQL of a backtest, and the selectors of a timeline. Names become quoted text, and never a part of the query's syntax.
//!
//! Each query removes duplicates with `max` before it adds anything, because a series is often recorded twice: by two replicas of
//! kube-state-metrics, or by two jobs. The server adds up the pods, so that a workload is one series.

use crate::Subject;
use crate::metric::Metric;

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
pub(crate) const REQUESTS: &str = "kube_pod_container_resource_requests";
pub(crate) const CREATED: &str = "kube_pod_created";
pub(crate) const READY_TIME: &str = "kube_pod_status_ready_time";
pub(crate) const POD_READY: &str = "kube_pod_status_ready";
pub(crate) const CPU: &str = "container_cpu_usage_seconds_total";
pub(crate) const MEMORY: &str = "container_memory_working_set_bytes";
pub(crate) const PERIODS: &str = "container_cpu_cfs_periods_total";
pub(crate) const THROTTLED: &str = "container_cpu_cfs_throttled_periods_total";

/// How much older than its scrape a sample of cAdvisor can be, in seconds.
const HOUSEKEEPING: i64 = 15;
/// How far back, and how closely, it is checked whether an unready pod has ever been ready.
const WAS_READY: &str = "[3h:5m]";
/// The random end of the name of a pod.
const RANDOM: &str = "[bcdfghjklmnpqrstvwxz24-9]{5}";
/// The characters that Kubernetes keeps before that end.
const PREFIX_MAX: usize = 58;

/// The queries about one autoscaler.
pub(crate) struct Queries<'s> {
    subject: &'s Subject,
    /// The matchers for its cluster and namespace.
    place: String,
}

/// The matchers for the labels of a cluster, and for a namespace.
pub(crate) fn place(labels: &[(String, String)], namespace: Option<&str>) -> String {
    let labels = labels.iter().map(|(name, value)| (&**name, &**value));
    let all = labels.chain(namespace.map(|namespace| ("namespace", namespace)));
    let matchers = all.map(|(name, value)| format!("{name}={}", quoted(value)));
    matchers.collect::<Vec<_>>().join(",")
}

/// Returns the selectors for a series of KEDA's operator. Unless its scrape honours labels, the namespace is in `exported_namespace`.
pub(crate) fn of_scaled_object(
    series: &str,
    labels: &[(String, String)],
    namespace: &str,
    name: &str,
) -> [String; 2] {
    let selector = |exported: &str, namespace| {
        let own = [("scaledObject", name), ("exported_namespace", exported)];
        let own = own.map(|(label, value)| (label.to_owned(), value.to_owned()));
        format!("{series}{{{}}}", place(&[labels, &own].concat(), namespace))
    };
    [selector("", Some(namespace)), selector(namespace, None)]
}

/// Returns the series with the ready pods of the target; `None` if kube-state-metrics doesn't know its kind.
pub(crate) fn ready_series(subject: &Subject) -> Option<&'static str> {
    match subject.target().0.as_str() {
        "deployment" => Some(READY),
        "statefulset" => Some("kube_statefulset_status_replicas_ready"),
        _ => None,
    }
}

impl<'s> Queries<'s> {
    pub(crate) fn new(subject: &'s Subject, labels: &[(String, String)]) -> Self {
        let place = place(labels, Some(subject.namespace()));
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

    /// The cores that all pods use, from their last two samples. A longer window would hide peaks.
    ///
    /// What a pod uses before it is first ready is no load, and the controller ignores it. It does count a pod that fails its
    /// readiness probe later. Upstream: `groupPods`, 1.37.2. A new pod of a StatefulSet has the name of an old one, but not its uid.
    pub(crate) fn cpu(&self, container: &str, step: i64) -> String {
        let series = self.of_containers(CPU, container);
        let window = 2 * step + HOUSEKEEPING;
        let rates = format!("max by (pod, container) (irate({series}[{window}s]))");
        let unready = self.unready();
        let both = 2 * step;
        let was_ready = format!("min_over_time({unready}{WAS_READY}) == 0");
        let starting =
            format!("max_over_time({unready}[{both}s]) == 1 unless on (pod, uid) {was_ready}");
        format!("sum({rates} unless on (pod) ({starting}))")
    }

    /// The bytes that an average pod uses.
    pub(crate) fn memory(&self, container: &str) -> String {
        let series = self.of_containers(MEMORY, container);
        format!("avg(sum by (pod) (max by (pod, container) ({series})))")
    }

    /// The `requests` or `limits` of a resource for each container, including native sidecars. Only pods that serve count: an evicted
    /// one keeps its series, with the amounts of an old version.
    pub(crate) fn amounts(&self, part: &str, resource: &str) -> String {
        let resource = format!(",resource=\"{resource}\"");
        let of = |kind| self.of_pods(&format!("kube_pod_{kind}_resource_{part}"), &resource);
        let sidecars = self.of_pods("kube_pod_init_container_info", ",restart_policy=\"Always\"");
        let ordinary = of("container");
        let first = of("init_container");
        let all = format!("{ordinary} or ({first} and on (pod, container) {sidecars})");
        let ended = self.of_pods("kube_pod_status_phase", ",phase=~\"Failed|Succeeded\"");
        let unready = self.unready();
        format!("max by (container) (({all}) unless on (pod) ({ended} == 1 or {unready} == 1))")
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
        let [ready, created] = [READY_TIME, CREATED].map(|series| self.of_pods(series, ""));
        format!("max by (pod) ({ready}) - max by (pod) ({created})")
    }

    fn unready(&self) -> String {
        self.of_pods(POD_READY, ",condition=\"false\"")
    }

    fn of_target(&self, which: &str) -> Option<String> {
        let selector = self.of_workload(&format!("status_replicas{which}"))?;
        Some(format!("max({selector})"))
    }

    /// Returns the selector for a field of the target, such as `spec_replicas`; `None` if its kind has no such series.
    pub(crate) fn of_workload(&self, field: &str) -> Option<String> {
        ready_series(self.subject)?;

        let (kind, name) = self.subject.target();
        let field = match (kind.as_str(), field) {
            ("statefulset", "spec_replicas") => "replicas",
            _ => field,
        };
        let place = &self.place;
        let name = quoted(name);
        Some(format!("kube_{kind}_{field}{{{place},{kind}={name}}}"))
    }

    pub(crate) fn of_hpa(&self, series: &str, more: &str) -> String {
        let place = &self.place;
        let name = quoted(self.subject.name());
        format!("{series}{{{place},horizontalpodautoscaler={name}{more}}}")
    }

    fn of_pods(&self, series: &str, more: &str) -> String {
        let (kind, name) = self.subject.target();
        let place = &self.place;
        let pods = quoted(&pods(&kind, name));
        format!("{series}{{{place},pod=~{pods}{more}}}")
    }

    /// The series without a container is the sum of the pod, and `POD` is its sandbox.
    fn of_containers(&self, series: &str, container: &str) -> String {
        match container {
            "" => self.of_pods(series, ",container!=\"\",container!=\"POD\""),
            name => self.of_pods(series, &format!(",container={}", quoted(name))),
        }
    }
}

/// A regular expression for the names of a workload's pods. The hash of a template has only ten different characters, so the pods of
/// `web` differ from those of `web-canary`. Upstream: `ComputeHash` and `SimpleNameGenerator`, 1.37.2.
fn pods(kind: &str, name: &str) -> String {
    let literal = |length: usize| -> String {
        let start = name.chars().chain(['-']).take(length);
        let each = start.map(|c| match c {
            'a'..='z' | '0'..='9' | '-' => c.to_string(),
            _ => format!("\\x{{{:x}}}", u32::from(c)),
        });
        each.collect()
    };
    let start = literal(PREFIX_MAX);
    let hashed = if name.len() + 12 > PREFIX_MAX {
        format!("[bcdf4-9]{{0,10}}-?{RANDOM}")
    } else {
        format!("[bcdf4-9]{{5,10}}-{RANDOM}")
    };
    match kind {
        "deployment" | "rollout" => format!("{start}{hashed}"),
        "statefulset" => format!("{}[0-9]+", literal(usize::MAX)),
        _ => format!("{start}({hashed}|{RANDOM}|[0-9]+)"),
    }
}

/// A string of PromQL. The escapes of JSON are among those of Go.
fn quoted(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_stay_text() {
        let labels = [("cluster".to_owned(), "a\"} or up{b=\"\\".to_owned())];
        let matchers = r#"cluster="a\"} or up{b=\"\\",namespace="x\n""#;
        assert_eq!(place(&labels, Some("x\n")), matchers);
        assert_eq!(pods("statefulset", "a.*"), r"a\x{2e}\x{2a}-[0-9]+");
    }

    #[test]
    fn the_pods_of_a_long_name_have_only_its_beginning() {
        let pattern = pods("deployment", &"a".repeat(63));
        assert!(pattern.starts_with(&format!("{}[bcdf4-9]{{0,", "a".repeat(58))));
    }
}
