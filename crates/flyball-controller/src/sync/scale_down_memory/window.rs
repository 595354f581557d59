//! The stabilization window of a managed scale-down: the most pods that each recent sync of either controller can have recommended.
//!
//! An HPA without a window of its own has that of a flag of kube-controller-manager, which Flyball can only assume. So it measures how
//! long the status holds a scale-down. Until it has, no entry ends by its age alone.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::behavior::stabilize::Windows;
use flyball_core::history::{History, Recommendation};
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::scale_down::{keep_replicas, lengthen_short_window};
use flyball_hpa::assist::scale_up::longest_gap;

use crate::sync::built_in_status::BuiltInStatus;

/// **Bound:** the longest window that an HPA can have, with one entry for each sync in it.
const LONGEST: Span = Span::seconds(3600);

#[derive(Clone)]
pub(super) struct Window {
    built_in_period: Span,
    /// `None` until the first sync.
    entries: Option<Vec<Recommendation>>,
    /// The last time at which it has got an entry that the built-in controller can't have: for a scale-up, a fallback, or a load that
    /// has come between its syncs.
    own_entry_at: Instant,
    /// The last replica count that the built-in controller has recommended to keep, and when its status stopped saying so.
    held: Option<Recommendation>,
    /// The cluster's window, as the last such hold has shown it.
    measured: Option<Span>,
}

/// What is known about the length of the built-in controller's window.
#[derive(Clone, Copy)]
pub(super) struct WindowLengths {
    pub(super) likely: Span,
    pub(super) longest: Span,
}

/// What the status and the replica count say about the window of the built-in controller.
#[derive(Clone, Copy)]
pub(super) struct StatusOfWindow {
    pub(super) replicas: i32,
    /// Whether it may have got an entry with all these replicas since Flyball's last sync.
    pub(super) may_need_all: bool,
    pub(super) allows_scale_down: bool,
    /// Whether it has nothing above the present recommendation.
    pub(super) has_only_lower_entries: bool,
    /// The latest time of its entries for the status before this one.
    pub(super) earlier_values_until: Option<Instant>,
}

impl Window {
    pub(super) fn new(built_in_period: Span) -> Self {
        Self {
            built_in_period,
            entries: None,
            own_entry_at: Instant::default(),
            held: None,
            measured: None,
        }
    }

    pub(super) fn begin_with(&mut self, replicas: i32, at: Instant) {
        self.entries = Some(vec![Recommendation { replicas, at }]);
        self.own_entry_at = at;
    }

    pub(super) fn observe_sync(&mut self, history: &History, own_entry_at: Option<Instant>) {
        self.entries.clone_from(&history.recommendations);
        self.own_entry_at = own_entry_at.unwrap_or(self.own_entry_at);
    }

    /// Takes a change of the status, and measures the cluster's window if that has just ended.
    pub(super) fn observe_status(
        &mut self,
        before: &HorizontalPodAutoscaler,
        hpa: &HorizontalPodAutoscaler,
        now: Instant,
    ) {
        if BuiltInStatus(before).is_working() && !BuiltInStatus(before).recommends_fewer() {
            let replicas = before.status.desired_replicas;
            self.held = Some(Recommendation { replicas, at: now });
        }

        let Some(replicas) = BuiltInStatus(hpa).scales_down_from() else {
            return;
        };
        let held = self.held.take().filter(|held| held.replicas == replicas);
        let rules = (hpa.spec.behavior.as_ref()).and_then(|both| both.scale_down.as_ref());
        let has_own_window = rules.is_some_and(|one| one.stabilization_window_seconds.is_some());

        // The last high recommendation was one period before the first low one. A new minimum allows a scale-down at once, too.
        if let Some(held) = held.filter(|held| held.at < now && !has_own_window) {
            let period = self.built_in_period.0;
            let periods = (now.since(held.at).0 + period / 2) / period + 1;
            self.measured = Some(Span(periods * period));
        }
    }

    pub(super) fn lengths(&self, policy: &Policy) -> WindowLengths {
        let assumed = Windows::of_policy(policy).down;
        let has_own_window =
            (policy.behavior.as_ref()).is_some_and(|one| one.down.window.is_some());

        // A stalled controller can make a hold look shorter than it was, and a window that ends between two syncs lasts until the next.
        let is_longer = |measured: &Span| measured.0 - assumed.0 >= self.built_in_period.0;
        let likely = match self.measured.filter(is_longer) {
            Some(measured) if !has_own_window => measured.min(LONGEST),
            _ => assumed,
        };
        let is_known = has_own_window || self.measured.is_some();

        WindowLengths {
            likely,
            longest: if is_known {
                likely
            } else {
                likely.max(LONGEST)
            },
        }
    }

    /// Gives `policy` the length of the window, and `history` its entries. `period` is Flyball's sync period for the HPA.
    pub(super) fn recall(
        &self,
        policy: &mut Policy,
        history: &mut History,
        status: Option<StatusOfWindow>,
        period: Span,
        now: Instant,
    ) {
        let lengths = self.lengths(policy);
        if let Some(behavior) = &mut policy.behavior {
            behavior.down.window = Some(lengths.longest);
        }
        lengthen_short_window(policy, period, self.built_in_period);

        history.recommendations.clone_from(&self.entries);
        let Some(status) = status else {
            return;
        };

        let own_from = now.minus(lengths.likely.max(longest_gap(self.built_in_period)));
        let is_own = |entry: &Recommendation| own_from < entry.at && entry.at <= self.own_entry_at;

        if let Some(until) = status.earlier_values_until {
            let entries = history.recommendations.iter_mut().flatten();
            for entry in entries.filter(|entry| entry.at > self.own_entry_at) {
                entry.at = entry.at.min(until);
            }
        }
        if status.may_need_all {
            keep_replicas(history, policy, status.replicas, now);
        }

        // The built-in controller's own window settles whatever was rounded up here.
        let entries = history.recommendations.as_mut();
        let Some(entries) = entries.filter(|_| status.allows_scale_down) else {
            return;
        };
        if status.has_only_lower_entries {
            entries.retain(is_own);
        }

        // In any case, it allows one pod less. Entries that end within a period are left, so that their pods go in one step.
        let window_start = now.minus(Windows::of_policy(policy).down);
        let ends_soon =
            |entry: &Recommendation| entry.at <= window_start.plus(self.built_in_period);
        for entry in entries
            .iter_mut()
            .filter(|one| !is_own(one) && !ends_soon(one))
        {
            entry.replicas = entry.replicas.min(status.replicas - 1);
        }
    }
}
