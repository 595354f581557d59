//! The steps of a sync that read and write the stored history. Their errors become warnings.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::conclude::conclude;
use flyball_core::decide::Decision;
use flyball_core::history::{History, Recommendation};
use flyball_core::outcome::{Action, WriteResult};
use flyball_core::policy::Policy;
use flyball_core::time::Instant;

use super::{Keeper, Latest};
use crate::key::ObjectKey;
use crate::sync::act::Actor;
use crate::sync::report::SyncReport;

/// The stored history of the HPA that is being synced.
pub(crate) struct StoredHistory<'a> {
    pub(crate) keeper: &'a Keeper,
    /// Sends the warnings.
    pub(crate) actor: &'a Actor,
    pub(crate) hpa: &'a HorizontalPodAutoscaler,
    pub(crate) policy: &'a Policy,
}

impl StoredHistory<'_> {
    /// The history that earlier leaders have left; empty if there is none, or it can't be used.
    pub(crate) async fn restore(&self, report: &mut SyncReport) -> History {
        let uid = &self.hpa.metadata.uid;
        match self.keeper.restore(&report.hpa, uid).await {
            Ok(history) => history.unwrap_or_default(),
            Err(warning) => {
                self.actor.emit(self.hpa, warning, report);
                History::default()
            }
        }
    }

    /// Gives `history` the scale-ups of earlier leaders, and removes their scale-downs.
    pub(crate) fn inherit_scale_ups(&self, key: &ObjectKey, history: &mut History) {
        self.keeper.inherit(key, history, Action::ScaleUp);
    }

    /// `history` with the scale-downs of earlier leaders in place of their scale-ups; `None` if
    /// there is nothing to inherit.
    pub(crate) fn for_scale_down(&self, key: &ObjectKey, history: &History) -> Option<History> {
        let mut history = history.clone();
        let inherits = self.keeper.inherit(key, &mut history, Action::ScaleDown);
        inherits.then_some(history)
    }

    /// If the target was scaled while no controller ran, adds its replica count to the
    /// stabilization windows, as a start without a history does.
    pub(crate) fn notice_replicas(&self, key: &ObjectKey, replicas: i32, history: &mut History) {
        if self.keeper.was_scaled_meanwhile(key, replicas) {
            let at = self.now();
            history.record(Recommendation { replicas, at }, None);
        }
    }

    /// Stores a decision before its replica count is written, so that a crash can't lose it.
    pub(crate) async fn announce(&self, decision: &Decision, report: &mut SyncReport) {
        let history = conclude(decision.clone(), &WriteResult::NotAsked, self.now()).history;
        self.store(&history, decision.scale_to, report).await;
    }

    /// Stores the history and a replica count that is about to be written, as far as the next
    /// leader needs them.
    pub(crate) async fn store(
        &self,
        history: &History,
        next_replicas: Option<i32>,
        report: &mut SyncReport,
    ) {
        let latest = Latest {
            uid: &self.hpa.metadata.uid,
            policy: self.policy,
            history,
            size: report.replicas_after,
            next_size: next_replicas,
        };

        // A sync that scales stores twice, and should warn only once.
        if let Err(warning) = self.keeper.keep(&report.hpa, latest).await
            && !report.events.contains(&warning)
        {
            self.actor.emit(self.hpa, warning, report);
        }
    }

    fn now(&self) -> Instant {
        Instant(self.actor.clock.now_ms())
    }
}
