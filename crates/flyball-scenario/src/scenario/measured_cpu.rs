//! Whether a CPU load is the measured usage of pods.

use flyball_manifest::objects::Object;
use flyball_sim::figures::yardstick::Yardstick;

use crate::scenario::load_argument::Wish;

/// Where the measured CPU usage of a load is from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MeasuredCpu {
    /// A file, or Prometheus.
    Recording,
    /// The status of an autoscaler, from a cluster or a bundle.
    Status,
}

impl MeasuredCpu {
    /// `None` if the load is assumed, or if it `is_converted` from another metric.
    pub fn of(objects: &[Object], wishes: &[Wish], is_converted: bool) -> Option<Self> {
        let mut amounts = wishes.iter().filter(|wish| !wish.is_factor());
        let is_cpu_file =
            |wish: &Wish| wish.note.is_some() && wish.metric.as_deref() == Some("cpu");

        if wishes.iter().any(is_cpu_file) {
            return (!is_converted).then_some(Self::Recording);
        }
        if amounts.any(|wish| wish.metric.as_deref().is_none_or(|name| name == "cpu")) {
            return None;
        }
        objects
            .iter()
            .any(has_cpu_in_status)
            .then_some(Self::Status)
    }

    /// Tells a yardstick about it.
    pub fn apply_to(self, yardstick: &mut Yardstick) {
        yardstick.is_recorded = true;
        yardstick.is_from_status = self == Self::Status;
    }
}

fn has_cpu_in_status(object: &Object) -> bool {
    let metrics = object.value["status"]["currentMetrics"].as_array();

    metrics.into_iter().flatten().any(|metric| {
        metric["resource"]["name"] == "cpu" || metric["containerResource"]["name"] == "cpu"
    })
}
