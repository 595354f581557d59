//! What `--metric-resolution` changes in a scenario.

use flyball_api::InputError;

use super::metric::Metric;
use super::of_manifests;
use super::unit::Seconds;
use crate::scenario::read::Document;

/// The fields of `scrape` that follow metrics-server's resolution: each sample is the average since the one before.
pub const RESOLUTION_FIELDS: [&str; 2] = ["interval", "window"];

/// Sets the resolution for the workloads that scale on CPU or memory.
///
/// # Errors
/// A workload has a `scrape` that is no object.
pub fn set_metric_resolution(document: &mut Document, every: Seconds) -> Result<(), InputError> {
    let workloads = document.value()["workloads"].as_array().map_or(0, Vec::len);

    for index in 0..workloads {
        let metrics = of_manifests::metrics(&document.value()["workloads"][index]["hpa"]);
        if metrics.iter().any(|one| Metric::of(one).is_of_resource()) {
            for field in RESOLUTION_FIELDS {
                let path = format!("workloads[{index}].scrape.{field}");
                document.try_set(&path, every.to_string().into())?;
            }
        }
    }
    Ok(())
}
