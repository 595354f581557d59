//! The answer for a manifest, which shows settings and no sync.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;

use crate::evidence::keda;
use crate::input::gaps::{Gap, Gaps};
use crate::statement::Statement;

/// `absent` is a clause about what else is missing, or empty.
pub(super) fn answer(hpa: &HorizontalPodAutoscaler, absent: &str) -> Statement {
    let name = &hpa.metadata.name;
    let spec = &hpa.spec;
    let min = spec.min_replicas.unwrap_or(1);
    let bounds = if Gaps::of(hpa).has_any(&[Gap::MinReplicas, Gap::MaxReplicas])
        || min > spec.max_replicas
    {
        String::new()
    } else if min == spec.max_replicas {
        format!(": its minimum and its maximum are both {min}")
    } else {
        // KEDA can go below the minimum of its HPA.
        let who = keda::owner(hpa).map_or("it", |_| "the HPA");
        format!(": {who} allows {min} to {} replicas", spec.max_replicas)
    };
    Statement::of(
        &[],
        format!("{name} has no status{absent}, so only its settings can be checked{bounds}."),
    )
}
