//! The steps of a sync that count busy pods and mark idle ones, before it scales down.

use flyball_hpa::pod_load::ProtectedPods;

use super::{ListedPods, LoadReader, Loads};
use crate::sync::act::Actor;
use crate::sync::report::SyncReport;

/// The pods of a target that is about to be scaled down, with the load of each.
pub(crate) struct TargetPods<'a> {
    pub(crate) reader: LoadReader,
    /// Sends the warnings.
    pub(crate) actor: &'a Actor,
    /// The replica count before the scale-down.
    pub(crate) replicas: i32,
    pub(crate) loads: Loads,
}

impl TargetPods<'_> {
    /// The pods that the scale-down waits for; `None` without `busy-above`.
    pub(crate) fn protected(&self) -> Option<ProtectedPods> {
        self.loads.protected()
    }

    /// Reads the pods from the API server.
    pub(crate) async fn list(&self) -> ListedPods {
        self.reader.marker.list(&self.reader, self.replicas).await
    }

    /// The smallest replica count that keeps the protected pods once the idle ones are marked; `None` without `busy-above`.
    pub(crate) fn safe_replicas_once_marked(&self, listed: &ListedPods) -> Option<i32> {
        self.reader.order.busy?;
        Some(if self.reader.marker.may_mark {
            listed.safe_replicas_with_marks(&self.loads)
        } else {
            listed.safe_replicas(&self.loads)
        })
    }

    /// Reads the pods and their loads again. Returns the smallest replica count that keeps the protected pods with the marks as
    /// they are, and the new loads; `None` without `busy-above`.
    pub(crate) async fn read_again(&self) -> Option<(i32, Loads)> {
        self.reader.order.busy?;

        // The loads come last: if pods come or go, the write has a conflict, but nothing shows a new job.
        let listed = self.list().await;
        let loads = Box::pin(self.reader.confirm(&self.loads)).await;
        Some((listed.safe_replicas(&loads), loads))
    }

    /// Marks the pods that a scale-down `to` this replica count should remove.
    pub(crate) async fn mark(&self, listed: &ListedPods, to: i32, report: &mut SyncReport) {
        let marking = self
            .reader
            .marker
            .mark(&self.reader, listed, &self.loads, to);
        if let Some(warning) = marking.await {
            self.actor.emit(&self.reader.hpa, warning, report);
        }
    }
}
