//! Whether a VerticalPodAutoscaler works against an autoscaler. `explain`, `doctor` and `lint` all ask here.
//!
//! The caller checks that both have the same target.

pub mod policy;

use serde_json::Value;

use self::policy::changes_request;
use crate::autoscaling::v2::MetricSpec;

/// With this annotation, GKE's VPA takes the HPA's CPU target into account.
const GKE_RIGHTSIZING: &str = "gke.io/autoscaling-hpa-rightsizing-mode";
const GKE_RIGHTSIZING_ON: &str = "gke-hpa-rightsizing-mode-policy";

/// The metrics that are a percentage of a request which `vertical` changes, each as its index and resource. `containers`
/// has the names of the target's containers, or is empty if they are not known.
pub fn conflicts<'m>(
    vertical: &Value,
    metrics: &'m [MetricSpec],
    containers: &[&str],
) -> Vec<(usize, &'m str)> {
    let is_rightsizing = vertical["metadata"]["annotations"][GKE_RIGHTSIZING] == GKE_RIGHTSIZING_ON;

    let conflict = |(index, metric): (usize, &'m MetricSpec)| {
        let (resource, target, own) = match metric.r#type.as_str() {
            "Resource" => metric
                .resource
                .as_ref()
                .map(|one| (&one.name, &one.target, None))?,
            "ContainerResource" => {
                let one = metric.container_resource.as_ref()?;
                (&one.name, &one.target, Some([one.container.as_str()]))
            }
            _ => return None,
        };

        if is_rightsizing && resource == "cpu" {
            return None;
        }

        // The controller prefers `averageValue`, whatever the type of the target says.
        let is_percentage = target.average_utilization.is_some() && target.average_value.is_none();
        let containers = own.as_ref().map_or(containers, |own| own);
        (is_percentage && changes_request(vertical, resource, containers))
            .then_some((index, resource.as_str()))
    };

    metrics.iter().enumerate().filter_map(conflict).collect()
}
