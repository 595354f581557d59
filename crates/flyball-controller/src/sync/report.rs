//! The result of one sync as a value. Logs, records and tests print it.

use std::sync::Arc;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus};
use flyball_api::time::UnixMs;
use flyball_core::history::History;
use flyball_core::outcome::Outcome;
use flyball_core::snapshot::ScaleView;
use flyball_trace::record::DecisionRecord;

use crate::cache::watch::Change;
use crate::events::event::Event;
use crate::key::ObjectKey;
use crate::metrics::totals::KnownTotal;
use crate::sync::gather::TimedReading;
use crate::sync::scale_down_memory::stored_changes::Announcement;

/// The report of one sync.
#[derive(Clone, Debug)]
pub struct SyncReport {
    /// The HPA.
    pub hpa: ObjectKey,
    /// When the sync started, in milliseconds since the Unix epoch.
    pub started_ms: UnixMs,
    /// How far the sync got.
    pub course: Course,
    /// The scale of the target; `None` if it was not read.
    pub scale: Option<ScaleView>,
    /// One reading for each metric; empty if no metric was needed.
    pub readings: Arc<Vec<TimedReading>>,
    /// `spec.replicas` of the target before the sync; `None` if it was not read.
    pub replicas_before: Option<i32>,
    /// `spec.replicas` of the target after the sync; `None` if it was not read.
    pub replicas_after: Option<i32>,
    /// Number of attempts to write the scale.
    pub scale_puts: u32,
    /// The status that was written; `None` if none was.
    pub status_written: Option<HorizontalPodAutoscalerStatus>,
    /// Events in the order in which they were sent, before any are combined or dropped.
    pub events: Vec<Event>,
    /// Error texts in the order they were reported.
    pub errors: Vec<String>,
    /// The decision and its outcome; `None` if the sync did not get that far.
    pub outcome: Option<Outcome>,
    /// The decision as a record with every step, if the configuration asks for it.
    pub record: Option<DecisionRecord>,
    pub(crate) managed: ManagedFindings,
}

/// What only a sync of a managed scale-down finds out.
#[derive(Clone, Debug, Default)]
pub(crate) struct ManagedFindings {
    /// The version of the HPA that it has decided on.
    pub(crate) hpa: Option<Arc<HorizontalPodAutoscaler>>,
    /// The most pods that the built-in controller can have recommended in that version.
    pub(crate) built_in_most: i32,
    /// 0 if no metric depends on the pods.
    pub(crate) ready_pods: i32,
    pub(crate) announcement: Announcement,
}

/// How far a sync got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Course {
    /// To its end.
    Reconciled,
    /// Not started, because the cache does not contain the last status write; or given up, because the HPA kept changing, the
    /// controller stops, or a shadow's adapter is busy.
    Stale,
    /// Not started, because another controller owns the HPA's status.
    Foreign,
    /// Not started, because the HPA does not exist any more.
    Gone,
}

impl SyncReport {
    /// An empty report.
    pub fn new(hpa: ObjectKey, started_ms: UnixMs, course: Course) -> Self {
        Self {
            hpa,
            started_ms,
            course,
            scale: None,
            readings: Arc::default(),
            replicas_before: None,
            replicas_after: None,
            scale_puts: 0,
            status_written: None,
            events: Vec::new(),
            errors: Vec::new(),
            outcome: None,
            record: None,
            managed: ManagedFindings::default(),
        }
    }

    /// The largest replica count that a metric proposed, and the name of this metric (empty if
    /// there is none); `None` if no replica count could be computed.
    pub fn proposal(&self) -> Option<(i32, String)> {
        let best = self.outcome.as_ref()?.recommendation.as_ref()?;
        let named = best
            .metric
            .as_ref()
            .map(|metric| flyball_core::metric::Named(metric).to_string());
        Some((best.replicas, named.unwrap_or_default()))
    }
}

/// Receives reports.
pub trait Observer: Send + Sync {
    /// Called with the report of a sync that has just ended.
    fn synced(&self, report: SyncReport);

    /// Called with a change of the HPAs before the controller sees it.
    fn watched(&self, _change: &Change<HorizontalPodAutoscaler>) {}

    /// The history for the next sync of an HPA, if the controller should not use its own.
    fn history(&self, _hpa: &ObjectKey) -> Option<History> {
        None
    }

    /// The value of the metric with this `index` in the spec, if the controller should not read it.
    fn known_total(&self, _hpa: &HorizontalPodAutoscaler, _index: usize) -> Option<KnownTotal> {
        None
    }

    /// A page of the admin endpoint as JSON; `None` if there is none at this path.
    fn page(&self, _path: &str) -> Option<serde_json::Value> {
        None
    }
}

/// Ignores all reports.
#[derive(Clone, Copy, Debug)]
pub struct Unobserved;

impl Observer for Unobserved {
    fn synced(&self, _report: SyncReport) {}
}
