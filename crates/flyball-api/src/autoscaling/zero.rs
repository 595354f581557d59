//! What the status of an HPA says about a target with zero replicas.

use super::is_scaling_disabled;
use super::v2::HorizontalPodAutoscalerStatus;

/// Whether the last sync has found the target at zero replicas, and has therefore read no metric.
pub fn reports_scaling_disabled(status: &HorizontalPodAutoscalerStatus) -> bool {
    let mut conditions = status.conditions.iter();
    conditions.any(|one| is_scaling_disabled(&one.reason))
}
