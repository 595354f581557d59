//! Names of metrics, as results print them.

use flyball_core::metric::{Metric, Source};

/// The name of a metric, with its container or object if it has one.
pub fn name(metric: &Metric) -> String {
    match &metric.source {
        Source::Resource { resource } => resource.to_string(),
        Source::ContainerResource {
            resource,
            container,
        } => format!("{resource} of container {container}"),
        Source::Pods { name } | Source::Object { name, .. } | Source::External { name, .. } => {
            name.to_string()
        }
        Source::Unknown { kind } => kind.to_string(),
    }
}
