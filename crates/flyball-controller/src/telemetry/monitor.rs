//! The controller's own Prometheus metrics, with upstream's names, help texts and buckets.
//!
//! Source: pkg/controller/podautoscaler/monitor/metrics.go and monitor.go, v1.37.2; component-base
//! puts the stability level in front of the help texts.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use flyball_core::outcome::{Action, Fault};
use prometheus::core::Collector;
use prometheus::{
    HistogramOpts, HistogramVec, IntCounterVec, IntGauge, IntGaugeVec, Opts, Registry,
    exponential_buckets,
};

use super::held_scale_downs::HeldScaleDowns;
use super::scale_downs::ScaleDowns;
use crate::key::ObjectKey;

/// A problem of a backend.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Trouble {
    /// Responses take longer than a second, or there are none.
    Slow,
    /// It cannot be reached, or responds with 429 or 5xx.
    Failing,
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Slow => "slow",
            Self::Failing => "failing",
        })
    }
}

/// The metrics. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Monitor {
    reconciliations: IntCounterVec,
    reconciliation_seconds: HistogramVec,
    computations: IntCounterVec,
    computation_seconds: HistogramVec,
    objects: IntGauge,
    desired_replicas: IntGaugeVec,
    stale_skips: IntCounterVec,
    troubles: IntGaugeVec,
    unsynced: IntGaugeVec,
    failing_requests: IntGaugeVec,
    pub(crate) in_rounds: IntGauge,
    pub(crate) status_wait_seconds: IntGauge,
    pub(crate) scale_downs: ScaleDowns,
    pub(crate) held_scale_downs: HeldScaleDowns,
    /// The HPAs that have finished a sync since [`Self::take_finished`].
    finished: Arc<Mutex<BTreeSet<ObjectKey>>>,
}

const SUBSYSTEM: &str = "horizontal_pod_autoscaler_controller";
const RECONCILIATION_LABELS: &[&str] = &["action", "error"];
const COMPUTATION_LABELS: &[&str] = &["action", "error", "metric_type"];

impl Monitor {
    /// Registers the metrics.
    pub fn register(registry: &Registry) -> prometheus::Result<Self> {
        let monitor = Self {
            reconciliations: IntCounterVec::new(
                options(
                    "reconciliations_total",
                    "[BETA] Number of reconciliations of HPA controller. The label 'action' should be either \
                     'scale_down', 'scale_up', or 'none'. Also, the label 'error' should be either 'spec', \
                     'internal', or 'none'. Note that if both spec and internal errors happen during a \
                     reconciliation, the first one to occur is reported in `error` label.",
                ),
                RECONCILIATION_LABELS,
            )?,
            reconciliation_seconds: histogram(
                "reconciliation_duration_seconds",
                "[BETA] The time(seconds) that the HPA controller takes to reconcile once. The label 'action' \
                 should be either 'scale_down', 'scale_up', or 'none'. Also, the label 'error' should be either \
                 'spec', 'internal', or 'none'. Note that if both spec and internal errors happen during a \
                 reconciliation, the first one to occur is reported in `error` label.",
                RECONCILIATION_LABELS,
            )?,
            computations: IntCounterVec::new(
                options(
                    "metric_computation_total",
                    "[BETA] Number of metric computations. The label 'action' should be either 'scale_down', \
                     'scale_up', or 'none'. Also, the label 'error' should be either 'spec', 'internal', or \
                     'none'. The label 'metric_type' corresponds to HPA.spec.metrics[*].type",
                ),
                COMPUTATION_LABELS,
            )?,
            computation_seconds: histogram(
                "metric_computation_duration_seconds",
                "[BETA] The time(seconds) that the HPA controller takes to calculate one metric. The label \
                 'action' should be either 'scale_down', 'scale_up', or 'none'. The label 'error' should be \
                 either 'spec', 'internal', or 'none'. The label 'metric_type' corresponds to \
                 HPA.spec.metrics[*].type",
                COMPUTATION_LABELS,
            )?,
            objects: IntGauge::with_opts(options(
                "num_horizontal_pod_autoscalers",
                "[ALPHA] Current number of controlled HPA objects.",
            ))?,
            desired_replicas: IntGaugeVec::new(
                options(
                    "desired_replicas",
                    "[ALPHA] Current desired replica count for HPA objects.",
                ),
                &["namespace", "hpa_name"],
            )?,
            stale_skips: IntCounterVec::new(
                options(
                    "stale_sync_skips_total",
                    "[ALPHA] Total number of HPA syncs skipped due to a stale watch cache.",
                ),
                &["group", "resource"],
            )?,
            troubles: IntGaugeVec::new(
                options(
                    "backend_trouble",
                    "[ALPHA] 1 while a backend that HPAs need has a problem, else 0. The label 'trouble' is either \
                     'slow' or 'failing'. The label 'namespace' is empty unless only requests for one namespace are affected.",
                ),
                &["backend", "namespace", "trouble"],
            )?,
            scale_downs: ScaleDowns::new(options(
                "scale_down_managed",
                "[ALPHA] For each HPA that leaves scale-down to Flyball: 1 if this controller manages it, and 0 if not.",
            ))?,
            held_scale_downs: HeldScaleDowns::new(options(
                "scale_down_held",
                "[ALPHA] 1 for each autoscaler whose scale-downs are held, because a pause, busy-above or a schedule is invalid, or \
                 because it is an outdated twin.",
            ))?,
            unsynced: IntGaugeVec::new(
                options(
                    "unsynced_autoscalers",
                    "[ALPHA] Number of autoscalers that have not finished a sync for five minutes plus two sync periods. The label \
                     'cause' is 'late' for those of this controller, and 'no-controller' for twins that no controller syncs.",
                ),
                &["cause"],
            )?,
            failing_requests: IntGaugeVec::new(
                options(
                    "failing_requests",
                    "[ALPHA] Number of objects for which a request keeps failing, with any status code. The label 'operation' is \
                     'write' or 'read-scale'. A target that does not exist or has no scale is not counted.",
                ),
                &["operation"],
            )?,
            in_rounds: IntGauge::with_opts(options(
                "autoscalers_in_rounds",
                "[ALPHA] Number of autoscalers that share one list of pod metrics in each sync period; 0 while each sync reads its own.",
            ))?,
            status_wait_seconds: IntGauge::with_opts(options(
                "oldest_waiting_status_seconds",
                "[ALPHA] How long the oldest status has waited that only has new metric values. Scaling does not wait for it.",
            ))?,
            finished: Arc::default(),
        };

        for collector in monitor.collectors() {
            registry.register(collector)?;
        }
        Ok(monitor)
    }

    /// Counts one sync.
    pub fn observe_reconciliation(&self, action: Action, fault: Fault, took: Duration) {
        let labels = [action.name(), fault.name()];
        self.reconciliations.with_label_values(&labels).inc();
        self.reconciliation_seconds
            .with_label_values(&labels)
            .observe(took.as_secs_f64());
    }

    /// Notes that an HPA has finished a sync, with or without an error.
    pub(crate) fn observe_finished(&self, hpa: &ObjectKey) {
        let mut finished = self.finished.lock().unwrap_or_else(PoisonError::into_inner);
        finished.insert(hpa.clone());
    }

    /// The HPAs that have finished a sync since the last call.
    pub(crate) fn take_finished(&self) -> BTreeSet<ObjectKey> {
        std::mem::take(&mut *self.finished.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// The gauge of the autoscalers that have not finished a sync lately, for one cause.
    pub(crate) fn unsynced(&self, cause: &str) -> IntGauge {
        self.unsynced.with_label_values(&[cause])
    }

    /// The gauge of the requests that keep failing, for one operation.
    pub(crate) fn failing_requests(&self, operation: &str) -> IntGauge {
        self.failing_requests.with_label_values(&[operation])
    }

    /// Counts one computed metric; `metric_type` is the text in `spec.metrics[*].type`.
    pub fn observe_computation(&self, metric_type: &str, outcome: (Action, Fault), took: Duration) {
        let labels = [outcome.0.name(), outcome.1.name(), metric_type];
        self.computations.with_label_values(&labels).inc();
        self.computation_seconds
            .with_label_values(&labels)
            .observe(took.as_secs_f64());
    }

    /// Counts an HPA that was created.
    pub fn observe_addition(&self) {
        self.objects.inc();
    }

    /// Counts an HPA that was deleted.
    pub fn observe_deletion(&self) {
        self.objects.dec();
    }

    /// Reports the desired replica count of an HPA.
    pub fn observe_desired_replicas(&self, hpa: &ObjectKey, replicas: i32) {
        let labels = [hpa.namespace.as_str(), hpa.name.as_str()];
        self.desired_replicas
            .with_label_values(&labels)
            .set(i64::from(replicas));
    }

    /// Removes the series of a deleted HPA. Upstream keeps it, so its memory grows with each new name.
    pub(crate) fn forget_desired_replicas(&self, hpa: &ObjectKey) {
        let labels = [hpa.namespace.as_str(), hpa.name.as_str()];
        // An error only means that this series did not exist.
        let _ = self.desired_replicas.remove_label_values(&labels);
    }

    /// Counts a sync that was skipped because the cache was older than the last write.
    pub fn observe_stale_skip(&self) {
        self.stale_skips
            .with_label_values(&["autoscaling", "horizontalpodautoscalers"])
            .inc();
    }

    /// Adds a backend, at first without a problem.
    pub(crate) fn show_backend(&self, backend: &str) {
        for trouble in [Trouble::Slow, Trouble::Failing] {
            let labels = [backend, "", &trouble.to_string()];
            self.troubles.with_label_values(&labels);
        }
    }

    /// Reports whether a backend, or one namespace of it, has a problem.
    pub(crate) fn observe_trouble(&self, place: (&str, &str), trouble: Trouble, exists: bool) {
        let trouble = trouble.to_string();
        let labels = [place.0, place.1, &trouble];
        if exists || place.1.is_empty() {
            self.troubles.with_label_values(&labels).set(exists.into());
        } else {
            // An error only means that this series did not exist.
            let _ = self.troubles.remove_label_values(&labels);
        }
    }

    /// All metrics.
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.reconciliations.clone()),
            Box::new(self.reconciliation_seconds.clone()),
            Box::new(self.computations.clone()),
            Box::new(self.computation_seconds.clone()),
            Box::new(self.objects.clone()),
            Box::new(self.desired_replicas.clone()),
            Box::new(self.stale_skips.clone()),
            Box::new(self.troubles.clone()),
            Box::new(self.unsynced.clone()),
            Box::new(self.failing_requests.clone()),
            Box::new(self.in_rounds.clone()),
            Box::new(self.status_wait_seconds.clone()),
            Box::new(self.scale_downs.gauge.clone()),
            Box::new(self.held_scale_downs.gauge.clone()),
        ]
    }
}

fn options(name: &str, help: &str) -> Opts {
    Opts::new(name, help).subsystem(SUBSYSTEM)
}

fn histogram(name: &str, help: &str, labels: &[&str]) -> prometheus::Result<HistogramVec> {
    // 1 ms doubling to 16.384 s.
    let buckets = exponential_buckets(0.001, 2.0, 15)?;
    HistogramVec::new(
        HistogramOpts::new(name, help)
            .subsystem(SUBSYSTEM)
            .buckets(buckets),
        labels,
    )
}

#[cfg(test)]
mod tests {
    use prometheus::TextEncoder;

    use super::*;

    /// The text of the registry after `observe`.
    fn printed(observe: impl FnOnce(&Monitor)) -> String {
        let registry = Registry::new();
        observe(&Monitor::register(&registry).expect("a fresh registry"));
        TextEncoder::new()
            .encode_to_string(&registry.gather())
            .expect("printable")
    }

    /// Checks that every line of `expected` is printed, with the common prefix of the names.
    #[track_caller]
    fn check(text: &str, expected: &[&str]) {
        for line in expected {
            let line = format!("{SUBSYSTEM}_{line}");
            assert!(
                text.lines().any(|printed| printed == line),
                "no line {line} in\n{text}"
            );
        }
    }

    #[test]
    fn a_reconciliation_is_counted_and_timed() {
        let text = printed(|monitor| {
            let took = Duration::from_millis(150);
            monitor.observe_reconciliation(Action::ScaleDown, Fault::Internal, took);
        });
        check(
            &text,
            &[
                "reconciliations_total{action=\"scale_down\",error=\"internal\"} 1",
                "reconciliation_duration_seconds_bucket{action=\"scale_down\",error=\"internal\",le=\"0.001\"} 0",
                "reconciliation_duration_seconds_bucket{action=\"scale_down\",error=\"internal\",le=\"0.128\"} 0",
                "reconciliation_duration_seconds_bucket{action=\"scale_down\",error=\"internal\",le=\"0.256\"} 1",
                "reconciliation_duration_seconds_bucket{action=\"scale_down\",error=\"internal\",le=\"16.384\"} 1",
                "reconciliation_duration_seconds_sum{action=\"scale_down\",error=\"internal\"} 0.15",
            ],
        );
    }

    #[test]
    fn a_metric_computation_is_counted_and_timed() {
        let text = printed(|monitor| {
            let outcome = (Action::ScaleUp, Fault::None);
            monitor.observe_computation("Pods", outcome, Duration::from_millis(25));
            monitor.observe_computation("Rain", (Action::None, Fault::Spec), Duration::ZERO);
        });
        check(
            &text,
            &[
                "metric_computation_total{action=\"scale_up\",error=\"none\",metric_type=\"Pods\"} 1",
                "metric_computation_total{action=\"none\",error=\"spec\",metric_type=\"Rain\"} 1",
                "metric_computation_duration_seconds_bucket{action=\"scale_up\",error=\"none\",metric_type=\"Pods\",le=\"0.016\"} 0",
                "metric_computation_duration_seconds_bucket{action=\"scale_up\",error=\"none\",metric_type=\"Pods\",le=\"0.032\"} 1",
            ],
        );
    }

    #[test]
    fn gauges_follow_objects_and_sizes() {
        let text = printed(|monitor| {
            monitor.observe_addition();
            monitor.observe_addition();
            monitor.observe_deletion();
            monitor.observe_desired_replicas(&ObjectKey::new("kube-system", "dns"), 10);
            monitor.observe_stale_skip();
        });
        check(
            &text,
            &[
                "num_horizontal_pod_autoscalers 1",
                "desired_replicas{hpa_name=\"dns\",namespace=\"kube-system\"} 10",
                "stale_sync_skips_total{group=\"autoscaling\",resource=\"horizontalpodautoscalers\"} 1",
            ],
        );
    }
}
