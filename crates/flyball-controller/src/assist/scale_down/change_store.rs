//! When the changes of a managed scale-down are read from their event, and when they are written to it.
//!
//! A sync announces its change there before it scales, in case the process ends right afterwards. Whatever is wrong after that is corrected at
//! the end of a turn, where it delays no scale-up.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};

use crate::assist::Assistant;
use crate::cache::hpa_cache::key_of;
use crate::sync::report::SyncReport;
use crate::sync::scale_down_memory::changes::{ChangeLists, KEEP, ScaleChanges, has_long_policy};
use crate::sync::scale_down_memory::stored_changes::Announcement;

/// **Bound:** the wait after a failed write doubles from the first of these times up to the second.
const WAIT_MIN: Span = Span::seconds(1);
const WAIT_MAX: Span = Span::seconds(30);

pub(super) struct ChangeStore {
    shared: Arc<Assistant>,
    /// What the event has, or is about to get.
    lists: ChangeLists,
    /// Whether the scaling policies are so long that a later process needs the changes.
    is_needed: bool,
    /// Whether the event was read. An earlier write would replace the changes of the last process.
    is_restored: bool,
    /// Set when an announced change was not made. Otherwise a refused scale would cost two writes of the event in each turn.
    no_announcement_until: Instant,
    /// Set while the event may have another list. After this time, no policy counts the difference.
    wrong_until: Option<Instant>,
    /// The last wait after a failed write, and its end.
    wait: Span,
    no_retry_until: Instant,
}

impl ChangeStore {
    pub(super) fn new(shared: Arc<Assistant>) -> Self {
        Self {
            shared,
            lists: ChangeLists::default(),
            is_needed: false,
            is_restored: false,
            no_announcement_until: Instant::default(),
            wrong_until: None,
            wait: Span(0),
            no_retry_until: Instant::default(),
        }
    }

    /// Adds the changes of an earlier process, if `policy` needs them and they are not read yet.
    /// A step may be waiting for them, so each turn tries.
    pub(super) async fn restore(
        &mut self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        changes: &mut ScaleChanges,
    ) {
        self.is_needed = has_long_policy(policy, self.shared.built_in.sync_period);
        if !self.is_needed || self.is_restored {
            return;
        }

        match ChangeLists::read(&self.shared.reconciler.actor, hpa).await {
            Ok(earlier) => {
                self.lists = earlier.clone().unwrap_or_default();
                changes.restore(earlier);
                self.is_restored = true;
            }
            Err(error) => {
                tracing::warn!(hpa = %key_of(hpa), %error, "the changes from before the start can't be read");
                self.is_restored = error.code() == Some(403);
            }
        }
    }

    /// Whether the next sync should store its change before it scales.
    pub(super) fn may_announce(&self) -> bool {
        self.may_write() && self.shared.now() >= self.no_announcement_until
    }

    /// Takes a sync, and the `lists` after it.
    pub(super) fn observe_sync(&mut self, report: &SyncReport, lists: &ChangeLists) {
        let now = self.shared.now();
        let has_scaled = report.replicas_after != report.replicas_before;

        match report.managed.announcement {
            Announcement::NotMade => {}
            Announcement::Stored if has_scaled => {
                self.lists.clone_from(lists);
                self.wrong_until = None;
            }
            Announcement::Failed if has_scaled => {}
            Announcement::Stored | Announcement::Failed => {
                self.no_announcement_until = now.plus(WAIT_MAX);
                self.wrong_until = Some(now.plus(KEEP));
            }
        }
    }

    /// Writes the event if it lacks a change, or has one that was not made.
    pub(super) async fn correct(&mut self, hpa: &HorizontalPodAutoscaler, lists: &ChangeLists) {
        let now = self.shared.now();
        if !self.may_write() {
            return;
        }
        if self.lists != *lists {
            self.lists.clone_from(lists);
            self.wrong_until = Some(now.plus(KEEP));
        }

        let is_wrong = self.wrong_until.is_some_and(|end| now < end);
        if !is_wrong || now < self.no_retry_until {
            return;
        }

        if lists.store(&self.shared.reconciler.actor, hpa).await {
            self.wrong_until = None;
            self.wait = Span(0);
        } else {
            self.wait = Span(2 * self.wait.0).clamp(WAIT_MIN, WAIT_MAX);
            self.no_retry_until = now.plus(self.wait);
        }
    }

    fn may_write(&self) -> bool {
        self.is_needed && self.is_restored
    }
}
