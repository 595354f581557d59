//! The data that a sync has read, in the form in which API servers would return it. It is used to
//! ask other implementations for the same decision, and computed only on request.

use flyball_core::pod::{PodFacts, Sample};
use flyball_core::policy::Text;
use flyball_core::snapshot::ScaleView;

/// The data of one sync.
#[derive(Clone, Debug, PartialEq)]
pub struct Seen {
    /// The scale of the target.
    pub scale: ScaleView,
    /// The data of each metric; empty if the sync needed no metrics.
    pub metrics: Vec<SeenMetric>,
}

/// The data of one metric.
#[derive(Clone, Debug, PartialEq)]
pub struct SeenMetric {
    /// The pods that the metric considers, in the same order for all metrics.
    pub pods: Vec<SeenPod>,
    /// The values of a metric that is not one of pods, in thousandths. Empty if none were
    /// available.
    pub totals: Vec<i64>,
}

/// One pod.
#[derive(Clone, Debug, PartialEq)]
pub struct SeenPod {
    /// The pod's fields.
    pub facts: PodFacts,
    /// Its latest sample.
    pub sample: Option<Sample>,
    /// The usage of each container in thousandths, for resource metrics.
    pub containers: Vec<(Text, i64)>,
}
