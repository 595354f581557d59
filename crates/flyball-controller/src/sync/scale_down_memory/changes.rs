//! The changes of the replica count that a scaling policy can still count, whichever controller has made them.
//!
//! Kubernetes alone would have all of them in one list. Now each controller makes some, and the built-in one knows only its own.
//!
//! Source: pkg/controller/podautoscaler/horizontal.go (storeScaleEvent, getReplicasChangePerPeriod), v1.37.2.

use std::ops::Range;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::history::{History, ScaleEvent, change_within};
use flyball_core::message::Reason;
use flyball_core::policy::{Policy, PolicyKind, Rules, ScalingPolicy, SelectPolicy};
use flyball_core::time::{Instant, Span};
use serde::{Deserialize, Serialize};

use crate::sync::built_in_status::BuiltInStatus;

/// **Bound:** the longest period that a scaling policy can have, with one change for each sync in it.
pub(crate) const KEEP: Span = Span::seconds(1800);
/// Stands for the scale-downs that are not known. It uses up each policy whose period has it.
const UNKNOWN_SCALE_DOWN: i32 = 1 << 24;
/// `lastScaleTime` has whole seconds.
const TIME_ERROR: Span = Span::seconds(1);

#[derive(Clone, Debug)]
pub(crate) struct ScaleChanges {
    pub(super) lists: ChangeLists,
    /// The replica count after the last known scale-up.
    raised_to: Option<i32>,
    /// The lists may lack scale-downs from before this time.
    complete_since: Instant,
    /// The last scale of the built-in controller before this process began. It may have been a scale-down.
    last_scale_at_start: Instant,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ChangeLists {
    /// Those of Flyball's managed syncs.
    pub(super) own: Vec<ScaleChange>,
    /// Those of the built-in controller, and the early scale-ups that Flyball has written in its place.
    pub(super) built_in: Vec<ScaleChange>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ScaleChange {
    /// Negative for a scale-down, and 0 for what may have been a scale-up of unknown size.
    added: i32,
    unix_ms: i64,
}

/// Whether a policy of either direction still counts a change at the next sync of the built-in controller.
pub(crate) fn has_long_policy(policy: &Policy, built_in_period: Span) -> bool {
    policy.behavior.as_ref().is_some_and(|behavior| {
        (behavior.up.longest_period()).max(behavior.down.longest_period()) > built_in_period
    })
}

impl ScaleChanges {
    pub(super) fn new(hpa: &HorizontalPodAutoscaler, now: Instant) -> Self {
        let mut changes = Self {
            lists: ChangeLists::default(),
            raised_to: None,
            complete_since: now,
            last_scale_at_start: last_scale(hpa).unwrap_or_default(),
        };
        changes.observe_status(hpa, now);
        changes
    }

    pub(crate) const fn lists(&self) -> &ChangeLists {
        &self.lists
    }

    /// Adds what an earlier process has stored; `None` if it has stored nothing.
    pub(crate) fn restore(&mut self, earlier: Option<ChangeLists>) {
        let Some(mut earlier) = earlier else {
            self.complete_since = self.last_scale_at_start;
            return;
        };

        let is_stored = |change: &ScaleChange| {
            (earlier.built_in.iter()).any(|stored| stored.unix_ms == change.unix_ms)
        };
        self.lists.built_in.retain(|change| !is_stored(change));
        earlier.built_in.append(&mut self.lists.built_in);
        earlier.own.append(&mut self.lists.own);

        self.lists = earlier;
        self.complete_since = Instant::default();
    }

    /// Adds the last change of the built-in controller. Only the status of that very sync shows its size.
    pub(super) fn observe_status(&mut self, hpa: &HorizontalPodAutoscaler, now: Instant) {
        let is_known = |at: &Instant| self.lists.built_in.iter().any(|one| one.unix_ms == at.0);
        let Some(at) = last_scale(hpa).filter(|at| *at > now.minus(KEEP) && !is_known(at)) else {
            return;
        };

        let status = &hpa.status;
        if BuiltInStatus(hpa).has(Reason::SucceededRescale) {
            self.add_built_in(status.current_replicas, status.desired_replicas, at);
        } else {
            add(&mut self.lists.built_in, 0, at);
        }
    }

    /// Takes a rise to these `replicas` after the time `since`. Unless its status was seen, it was a user's, or that status was lost.
    pub(super) fn observe_rise(&mut self, replicas: i32, since: Instant) {
        if self.raised_to.take() != Some(replicas) {
            add(&mut self.lists.built_in, 0, since.minus(TIME_ERROR));
        }
    }

    pub(crate) fn add_built_in(&mut self, from: i32, to: i32, at: Instant) {
        self.raised_to = Some(to);
        add(&mut self.lists.built_in, to - from, at);
    }

    pub(crate) fn add_own(&mut self, added: i32, at: Instant) {
        if added != 0 {
            add(&mut self.lists.own, added, at);
        }
    }

    /// How many more pods Flyball has removed than added within the period of the scale-up policies.
    pub(crate) fn owed_pods(&self, up: &Rules, now: Instant) -> i32 {
        let since = now.minus(up.longest_period());
        let changes = self.lists.own.iter().filter(|one| one.unix_ms > since.0);
        changes.fold(0, |owed: i32, change| owed.saturating_sub(change.added))
    }

    /// Whether one of Flyball's scale-downs has left the period of a policy in this `time`, so that the next step may be due.
    pub(crate) fn has_period_ended(
        &self,
        down: &Rules,
        built_in_period: Span,
        time: Range<Instant>,
    ) -> bool {
        let mut down = down.clone();
        wait_for_whole_syncs(&mut down, built_in_period);

        let mut steps = self.lists.own.iter().filter(|one| one.added < 0);
        steps.any(|step| {
            down.policies.iter().any(|policy| {
                let end = Instant(step.unix_ms).plus(Span::seconds(policy.period_seconds.into()));
                time.start < end && end <= time.end
            })
        })
    }

    /// Gives `history` the changes, and `policy` the limits of Flyball's part. Unless a scale-down `is_due`, it allows none.
    pub(super) fn recall(
        &self,
        policy: &mut Policy,
        history: &mut History,
        is_due: bool,
        built_in_period: Span,
        now: Instant,
    ) {
        let Some(behavior) = &mut policy.behavior else {
            return;
        };
        let up_period = behavior.up.longest_period();

        let all = || self.lists.own.iter().chain(&self.lists.built_in);
        history.downs = all().filter(|one| one.added < 0).map(event).collect();
        history.ups = all().filter(|one| one.added >= 0).map(event).collect();

        // Kubernetes overwrites a scale-up with a later one as soon as no scale-up policy needs it. Alone, it would have made them
        // at least one of its periods apart.
        if let Some(last) = history.ups.iter().map(|up| up.at).max() {
            let oldest = last.minus(up_period).plus(built_in_period).min(last);
            history.ups.retain(|up| up.at >= oldest);
        }

        wait_for_whole_syncs(&mut behavior.down, built_in_period);
        if behavior.down.longest_period() > built_in_period {
            history.downs.push(ScaleEvent {
                change: UNKNOWN_SCALE_DOWN,
                at: self.complete_since,
                outdated: false,
            });
        }
        if !is_due {
            behavior.down.select = SelectPolicy::Disabled;
        }

        if up_period > built_in_period {
            let owed = self.owed_pods(&behavior.up, now);
            only_give_back(&mut behavior.up, owed, history, now);
        } else {
            behavior.up.select = SelectPolicy::Disabled;
        }
    }
}

fn last_scale(hpa: &HorizontalPodAutoscaler) -> Option<Instant> {
    Some(Instant(hpa.status.last_scale_time?.millis()))
}

fn add(list: &mut Vec<ScaleChange>, added: i32, at: Instant) {
    list.retain(|change| change.unix_ms > at.minus(KEEP).0);
    list.push(ScaleChange {
        added,
        unix_ms: at.0,
    });
}

const fn event(change: &ScaleChange) -> ScaleEvent {
    ScaleEvent {
        change: change.added.saturating_abs(),
        at: Instant(change.unix_ms),
        outdated: false,
    }
}

/// The built-in controller makes its next step at its first sync after the period of a policy. With a shorter sync period, Flyball
/// would gain a few seconds on it with each step.
fn wait_for_whole_syncs(rules: &mut Rules, built_in_period: Span) {
    let sync = built_in_period.whole_seconds().max(1) as i32;
    for policy in &mut rules.policies {
        policy.period_seconds = (policy.period_seconds + sync - 1) / sync * sync;
    }
}

/// Limits scale-ups to the pods that are `owed`.
///
/// A policy counts from the replica count at the start of its period, so Kubernetes alone would add those pods again at once. But
/// the built-in controller doesn't know of Flyball's scale-downs.
fn only_give_back(up: &mut Rules, owed: i32, history: &History, now: Instant) {
    let period = up.longest_period();
    let period_seconds = period.whole_seconds() as i32;
    let net_change = change_within(&history.ups, period_seconds, now)
        .saturating_sub(change_within(&history.downs, period_seconds, now));

    // With `Min`, the shorter policies must allow a step, too.
    let is_min = up.select == SelectPolicy::Min;
    up.policies
        .retain(|policy| is_min && Span::seconds(policy.period_seconds.into()) < period);

    up.policies.push(ScalingPolicy {
        kind: PolicyKind::Pods,
        value: net_change.saturating_add(owed),
        period_seconds,
    });
}
