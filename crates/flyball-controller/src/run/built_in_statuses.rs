//! Learns from the statuses that the built-in controller writes whether it is late, and whether its reads fail.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;

use crate::cache::watch::Change;
use crate::schedule::adapter_budget::reads::{reads_of_sync, reports_failed_read};
use crate::schedule::lanes::Lanes;
use crate::sync::built_in_syncs::BuiltInSyncTimes;
use crate::sync::reconcile::Reconciler;

/// What the last status of one HPA has shown.
struct LastStatus {
    syncs: BuiltInSyncTimes,
    has_failed: bool,
}

impl LastStatus {
    fn of(hpa: &HorizontalPodAutoscaler) -> Self {
        let mut syncs = BuiltInSyncTimes::default();
        syncs.observe(hpa);

        Self {
            syncs,
            has_failed: reports_failed_read(hpa),
        }
    }
}

/// Follows one watch of HPAs. **Bound:** one entry for each of them.
pub(super) struct BuiltInStatuses {
    lanes: Lanes,
    reconciler: Arc<Reconciler>,
    by_uid: BTreeMap<String, LastStatus>,
}

impl BuiltInStatuses {
    pub(super) const fn new(lanes: Lanes, reconciler: Arc<Reconciler>) -> Self {
        Self {
            lanes,
            reconciler,
            by_uid: BTreeMap::new(),
        }
    }

    pub(super) fn notice(&mut self, change: &Change<HorizontalPodAutoscaler>) {
        match change {
            Change::Replaced(hpas) => {
                self.by_uid.clear();
                for hpa in hpas {
                    self.observe(hpa);
                }
            }
            Change::Applied(hpa) => self.observe(hpa),
            Change::Deleted(hpa) => drop(self.by_uid.remove(&hpa.metadata.uid)),
            Change::Reached => {}
        }
    }

    fn observe(&mut self, hpa: &HorizontalPodAutoscaler) {
        let Some(last) = self.by_uid.get_mut(&hpa.metadata.uid) else {
            self.by_uid
                .insert(hpa.metadata.uid.clone(), LastStatus::of(hpa));
            return;
        };

        if let Some(interval) = last.syncs.observe(hpa) {
            self.lanes
                .add_built_in_interval(interval.0, |api| reads_of_sync(hpa, api));
        }

        let Reconciler {
            clock, read_pauses, ..
        } = &*self.reconciler;
        let had_failed = std::mem::replace(&mut last.has_failed, reports_failed_read(hpa));
        match (had_failed, last.has_failed) {
            (false, true) => read_pauses.built_in_fails(hpa, clock.now_ms()),
            (true, false) => read_pauses.built_in_recovers(hpa, clock.now_ms()),
            _ => {}
        }
    }
}
