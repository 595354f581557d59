//! The targets that autoscalers had before a flag or a slider changed them. A capacity that follows from a target is taken from these,
//! or else a higher target would remove any overload.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::metric::Aim;

use super::name;
use crate::world::Autoscaler;

/// The autoscalers of the unchanged manifests.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OldTargets(pub Vec<HorizontalPodAutoscaler>);

impl OldTargets {
    /// The autoscaler with the old target for each metric that had one.
    pub(super) fn restore(&self, autoscaler: &Autoscaler) -> Autoscaler {
        let mut restored = autoscaler.clone();
        let Some(old) = self.predecessor(&autoscaler.hpa) else {
            return restored;
        };

        let mut old_metrics = autoscaler.with(old.clone()).policy.metrics;
        old_metrics.retain(|it| {
            matches!(
                it.aim(),
                Aim::Utilization(1..) | Aim::AverageValue(1..) | Aim::Value(1..)
            )
        });

        for metric in &mut restored.policy.metrics {
            if let Some(index) = old_metrics.iter().position(|old| name(old) == name(metric)) {
                let old = old_metrics.remove(index);
                Arc::make_mut(metric).target.clone_from(&old.target);
            }
        }
        restored
    }

    /// The autoscaler of the same workload. Of several, the one with the same name.
    fn predecessor(&self, hpa: &HorizontalPodAutoscaler) -> Option<&HorizontalPodAutoscaler> {
        let of_workload = self
            .0
            .iter()
            .filter(|old| old.spec.scale_target_ref.name == hpa.spec.scale_target_ref.name);

        of_workload.min_by_key(|old| {
            (
                old.metadata.namespace != hpa.metadata.namespace,
                old.metadata.name != hpa.metadata.name,
            )
        })
    }
}
