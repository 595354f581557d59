//! What the status of an HPA shows about the last sync of the built-in controller, and how many pods its values can mean. Pure functions.
//!
//! An unchanged status is not written again, so its age says nothing.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (normalizeDesiredReplicasWithBehaviors) and replica_calculator.go, v1.37.2.

use flyball_api::autoscaling::is_scaling_disabled;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::groups::Groups;
use flyball_core::message::Reason;
use flyball_core::metric::{Aim, Metric};
use flyball_core::policy::Policy;
use flyball_core::ratio::Band;
use flyball_core::snapshot::Reading;
use flyball_hpa::raise::is_average_of_no_pods;

#[derive(Clone, Copy)]
pub(crate) struct BuiltInStatus<'h>(pub(crate) &'h HorizontalPodAutoscaler);

/// The pods that a sync may have counted.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PodCounts {
    /// `status.replicas` of the scale, which includes the surge of a rollout: now, and at most.
    pub(crate) now: i32,
    pub(crate) most: i32,
    /// Those that are ready, even if they are terminating.
    pub(crate) ready: i32,
    /// Whether Flyball has just read a value for each of them, so that no correction is to be expected.
    pub(crate) have_values: bool,
}

/// Whether the metric has a value for each pod. The status has their average from before the correction for pods without one.
pub(crate) const fn is_per_pod(metric: &Metric) -> bool {
    !(metric.is_external() || metric.is_object())
}

/// The value of an Object or External metric, in thousandths.
fn total(reading: &Reading<'_>) -> Option<i128> {
    match reading {
        Reading::Object { value, .. } => Some((*value).into()),
        Reading::External { values, .. } => Some(values.iter().copied().map(i128::from).sum()),
        _ => None,
    }
}

impl BuiltInStatus<'_> {
    /// Whether the sync has read the scale and all metrics that it needed.
    pub(crate) fn is_working(self) -> bool {
        let status = &self.0.status;
        let has_failed = status.conditions.iter().any(|condition| {
            ["AbleToScale", "ScalingActive"].contains(&condition.r#type.as_str())
                && condition.status == "False"
                // The workload was at zero, and KEDA may have started it since.
                && !is_scaling_disabled(&condition.reason)
        });
        let mut values = status.current_metrics.iter();

        !(status.conditions.is_empty() || has_failed || values.any(|one| one.r#type.is_empty()))
    }

    pub(crate) fn has(self, reason: Reason) -> bool {
        let mut conditions = self.0.status.conditions.iter();
        conditions.any(|one| one.reason == reason.name())
    }

    /// Whether each metric has recommended fewer pods than there were.
    pub(crate) fn recommends_fewer(self) -> bool {
        // A sync that finds no replicas, or only enforces `maxReplicas`, leaves the conditions of an earlier one.
        let status = &self.0.status;
        let has_decided =
            status.current_replicas > 0 && status.desired_replicas == status.current_replicas;

        has_decided
            && self.is_working()
            && (self.has(Reason::ScaleDownLimit) || self.has(Reason::ScaleDownStabilized))
    }

    /// The replica count from which the sync would have scaled down, if that were not disabled.
    pub(crate) fn scales_down_from(self) -> Option<i32> {
        let status = &self.0.status;
        let generation = self.0.metadata.generation;

        let is_due = self.recommends_fewer()
            && self.has(Reason::ScaleDownLimit)
            && (status.observed_generation).is_none_or(|observed| observed == generation);
        is_due.then_some(status.current_replicas)
    }

    /// The most pods that the metric with this `index` can have recommended, if the status [recommends fewer](Self::recommends_fewer).
    ///
    /// `earlier` is a result of [`Self::exact_total`].
    pub(crate) fn most_replicas(
        self,
        policy: &Policy,
        index: usize,
        pods: PodCounts,
        earlier: Option<i128>,
    ) -> i32 {
        let metric = &policy.metrics[index];
        let earlier =
            earlier.filter(|total| self.has_average_of(*total, (index, metric), pods.most));
        let value = self.value(metric, index).map(|value| value as f64);
        let counted = f64::from(pods.most.max(pods.ready));

        let exact = match (value, metric.aim()) {
            _ if pods.most == 0 || (is_per_pod(metric) && !pods.have_values) => f64::INFINITY,
            (Some(average), Aim::AverageValue(target)) if !is_per_pod(metric) => {
                if Band::of(policy).contains(average / target as f64) {
                    pods.most.into()
                } else {
                    // The average is rounded up, so the total was no higher than this product.
                    let highest = average * f64::from(pods.most);
                    earlier.map_or(highest, |total| total as f64) / target as f64
                }
            }
            (Some(value), Aim::Value(target) | Aim::AverageValue(target)) => {
                value / target as f64 * counted
            }
            (Some(percent), Aim::Utilization(target)) => percent / f64::from(target) * counted,
            _ => f64::INFINITY,
        };
        (exact.ceil() as i32).min(self.0.status.current_replicas - 1)
    }

    /// The total in a reading of Flyball, if the status has its rounded average over so many `pods`.
    pub(crate) fn exact_total(
        self,
        own: &Reading<'_>,
        metric: (usize, &Metric),
        pods: i32,
    ) -> Option<i128> {
        total(own).filter(|total| self.has_average_of(*total, metric, pods))
    }

    fn has_average_of(self, total: i128, (index, metric): (usize, &Metric), pods: i32) -> bool {
        let pods = i128::from(pods);
        let average = self.value(metric, index).map(i128::from);

        matches!(metric.aim(), Aim::AverageValue(_))
            && average.is_some_and(|it| total > (it - 1) * pods && total <= it * pods)
    }

    /// Whether a reading of Flyball can take the place of the value in the status, because it is no lower.
    pub(crate) fn is_covered_by(
        self,
        own: &Reading<'_>,
        (index, metric): (usize, &Metric),
        pods: PodCounts,
    ) -> bool {
        let Some(total) = total(own) else {
            return matches!(own, Reading::PerPod(_));
        };

        match (self.value(metric, index).map(i128::from), metric.aim()) {
            (None, _) => true,
            (Some(average), Aim::AverageValue(_)) => total > (average - 1) * i128::from(pods.now),
            (Some(value), _) => total >= value,
        }
    }

    /// The pods of a reading of Flyball, with at least the average in the status.
    pub(crate) fn raise(self, own: &Groups, (index, metric): (usize, &Metric)) -> Groups {
        let counted = own.counted();
        let value = self.value(metric, index).unwrap_or_default();

        let usage = match metric.aim() {
            Aim::Utilization(_) => value.saturating_mul(counted.request).saturating_add(99) / 100,
            _ => value.saturating_mul(counted.count),
        };
        own.with_counted_usage(usage.max(counted.usage))
    }

    /// The value that was compared with the target, in percent or thousandths. A negative one gives no bound.
    fn value(self, metric: &Metric, index: usize) -> Option<i64> {
        let entry = self.0.status.current_metrics.get(index)?;
        let current = (entry.external.as_ref().map(|one| &one.current))
            .or_else(|| Some(&entry.object.as_ref()?.current))
            .or_else(|| Some(&entry.pods.as_ref()?.current))
            .or_else(|| Some(&entry.resource.as_ref()?.current))
            .or_else(|| Some(&entry.container_resource.as_ref()?.current))?;

        let value = match metric.aim() {
            Aim::Utilization(_) => current.average_utilization?.into(),
            Aim::AverageValue(_) => {
                let average = current.average_value.as_ref();
                average
                    .filter(|one| !is_average_of_no_pods(one))?
                    .milli_value()
            }
            Aim::Value(_) => current.value.as_ref()?.milli_value(),
            Aim::Nothing => return None,
        };
        (value >= 0).then_some(value)
    }
}

#[cfg(test)]
mod tests;
