//! What a decision was based on. With it, the decision can be computed again.

use flyball_core::failure::{ComputeError, ScaleProblem};
use flyball_core::groups::Sums;
use flyball_core::history::History;
use flyball_core::policy::{Settings, Text};
use flyball_core::snapshot::{Reading, ScaleView, Snapshot};
use flyball_core::time::Instant;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

/// The key in [`Inputs::hpa`] for the number of busy pods.
const BUSY_PODS: &str = "busyPods";
/// The key there for the replica count that keeps them.
const SAFE_REPLICAS: &str = "safeReplicas";
/// The same for [`Inputs::unknown_pods`].
const UNKNOWN_PODS: &str = "unknownPods";

/// What a decision was based on, and what became of its write.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Inputs {
    /// The autoscaler: `metadata` with name, namespace, generation and the annotations of its
    /// options, `spec` and `status`.
    pub hpa: Value,
    /// The settings of the controller.
    pub settings: Settings,
    /// The two counts of the scale, or why it could not be read.
    pub scale: Result<ScaleView, ScaleProblem>,
    /// Why the pods of the target were not known, if so.
    pub selection: Result<(), ComputeError>,
    /// One for each metric; empty if no metrics were needed.
    pub readings: Vec<Summed>,
    /// What the controller remembered of earlier syncs.
    pub history: History,
    /// When the replica count had been written, or was not to be written.
    pub written_at: Instant,
    /// Why the replica count could not be written, if so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub write_error: Option<Text>,
}

/// The reading of one metric, with sums in place of pods.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Summed {
    /// Samples of pods.
    PerPod(Sums),
    /// The value of an object in thousandths, and the pods.
    Object(i64, Sums),
    /// The series of an external metric in thousandths, and the pods.
    External(Vec<i64>, Sums),
    /// The metric's selector cannot be parsed.
    BadSelector(Text),
    /// There is no value.
    Unavailable(Text),
}

impl Inputs {
    /// The inputs of a decision on the autoscaler `hpa` that is not written yet.
    pub fn new(
        hpa: Value,
        settings: &Settings,
        snapshot: &Snapshot<'_>,
        history: &History,
    ) -> Self {
        Self {
            hpa,
            settings: settings.clone(),
            scale: snapshot.scale.clone(),
            selection: snapshot.selection.clone(),
            readings: snapshot.readings.iter().map(Summed::new).collect(),
            history: history.clone(),
            written_at: snapshot.now,
            write_error: None,
        }
    }

    /// The number of busy pods, if they were counted.
    pub fn busy_pods(&self) -> Option<i32> {
        self.hpa[BUSY_PODS].as_i64()?.try_into().ok()
    }

    /// The same inputs with the number of busy pods, if they were counted.
    #[must_use]
    pub fn with_busy_pods(self, pods: Option<i32>) -> Self {
        self.with_count(BUSY_PODS, pods)
    }

    /// The smallest replica count that was sure to keep the busy pods, if the pods were listed for
    /// that.
    pub fn safe_replicas(&self) -> Option<i32> {
        self.hpa[SAFE_REPLICAS].as_i64()?.try_into().ok()
    }

    /// The same inputs with [`Self::safe_replicas`].
    #[must_use]
    pub fn with_safe_replicas(self, replicas: Option<i32>) -> Self {
        self.with_count(SAFE_REPLICAS, replicas)
    }

    /// How many of [`Self::busy_pods`] were kept only because their load was unknown.
    pub fn unknown_pods(&self) -> i32 {
        let count = self.hpa[UNKNOWN_PODS].as_i64().unwrap_or(0);
        count.try_into().unwrap_or(0)
    }

    /// The same inputs with [`Self::unknown_pods`].
    #[must_use]
    pub fn with_unknown_pods(self, count: i32) -> Self {
        self.with_count(UNKNOWN_PODS, (count > 0).then_some(count))
    }

    fn with_count(mut self, key: &str, count: Option<i32>) -> Self {
        if let Some((hpa, count)) = self.hpa.as_object_mut().zip(count) {
            hpa.insert(key.to_owned(), count.into());
        }
        self
    }
}

impl Summed {
    fn new(reading: &Reading<'_>) -> Self {
        match reading {
            Reading::PerPod(groups) => Self::PerPod(groups.sums()),
            Reading::Object { value, groups } => Self::Object(*value, groups.sums()),
            Reading::External { values, groups } => Self::External(values.to_vec(), groups.sums()),
            Reading::AtMost(replicas) => Self::Unavailable(
                format!("the HPA's status recommends at most {replicas} replicas").into(),
            ),
            Reading::BadSelector(text) => Self::BadSelector(text.clone()),
            Reading::Unavailable(text) => Self::Unavailable(text.clone()),
        }
    }
}

/// Inputs that a later version has written may have unknown words. The rest of the record is still
/// of use.
pub(crate) fn known<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Option<Box<Inputs>>, D::Error> {
    let value = Option::<Value>::deserialize(deserializer)?;
    Ok(value.and_then(|value| serde_json::from_value(value).ok()))
}
