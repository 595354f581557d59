//! All that managed scale-down remembers of one workload, in the place of the built-in controller's own memory, which can't be read.
//! It sends no request and reads no clock.
//!
//! There are three inputs: each version of the HPA, each sync of Flyball, and each early scale-up. A sync gets a copy, and takes its
//! policy and its history from it.
//!
//! | part | remembers | after a restart |
//! |---|---|---|
//! | [`changes`] | each change of the replicas, for the scaling policies | is read from an event ([`stored_changes`]) |
//! | [`window`] | the recommendations, and how long the cluster's window is | keeps the replicas for one window |
//! | [`status_age`] | what the status is about, and for how long it has not changed | distrusts the status for one period |

pub(crate) mod changes;
mod status_age;
pub(crate) mod stored_changes;
mod window;

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::condition::{Condition, ConditionKind};
use flyball_core::history::History;
use flyball_core::message::Reason;
use flyball_core::options::{METRICS_FAILING, is_memory};
use flyball_core::policy::Policy;
use flyball_core::snapshot::ScaleView;
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::scale_up::longest_gap;
use flyball_hpa::reading::Gathered;

use crate::sync::built_in_status::{BuiltInStatus, PodCounts, is_per_pod};
use crate::sync::gather::{TimedReading, first_failure};
use crate::sync::report::SyncReport;
use changes::ScaleChanges;
pub(crate) use status_age::StaleStatus;
use status_age::StatusAge;
use window::{StatusOfWindow, Window};

#[derive(Clone)]
pub(crate) struct ScaleDownMemory {
    built_in_period: Span,
    pub(crate) changes: ScaleChanges,
    window: Window,
    status: StatusAge,
    behind_status: BehindStatus,
    /// The timers of the options, which a twin has in its status.
    pub(crate) timers: Vec<Condition>,
    last_sync: LastSync,
    /// When a read has last found a value for each pod.
    all_values_at: Instant,
}

/// The last sync that has made a decision.
#[derive(Clone, Default)]
struct LastSync {
    began: Instant,
    /// The version of the HPA that it has used.
    hpa: Option<Arc<HorizontalPodAutoscaler>>,
    /// The replica count after it; `None` before the first one.
    replicas: Option<i32>,
    /// `status.replicas` of the scale.
    pods: i32,
    ready_pods: i32,
}

/// The highest figures that the built-in controller can have used for its present status: those of Flyball's syncs since just
/// before the status has changed.
#[derive(Clone, Default)]
struct BehindStatus {
    pods: i32,
    ready_pods: i32,
    /// By the index of a metric, a total that has the average in the status.
    totals: BTreeMap<usize, i128>,
}

impl ScaleDownMemory {
    pub(crate) fn new(
        hpa: &Arc<HorizontalPodAutoscaler>,
        built_in_period: Span,
        now: Instant,
    ) -> Self {
        Self {
            built_in_period,
            changes: ScaleChanges::new(hpa, now),
            window: Window::new(built_in_period),
            status: StatusAge::new(hpa, built_in_period, now),
            behind_status: BehindStatus::default(),
            timers: Vec::new(),
            last_sync: LastSync::default(),
            all_values_at: Instant::default(),
        }
    }

    /// Keeps `replicas` for a window from the time `at`, when they were last scaled up, instead of from now.
    pub(crate) fn take_over(&mut self, replicas: i32, at: Instant) {
        self.window.begin_with(replicas, at);
        self.last_sync.replicas = Some(replicas);
    }

    /// Takes the newest version of the HPA.
    pub(crate) fn observe(&mut self, hpa: &Arc<HorizontalPodAutoscaler>, now: Instant) {
        let before = self.status.hpa();
        if hpa.status != before.status {
            self.window.observe_status(before, hpa, now);
            self.changes.observe_status(hpa, now);
            self.behind_status = BehindStatus {
                pods: self.last_sync.pods,
                ready_pods: self.last_sync.ready_pods,
                totals: BTreeMap::new(),
            };
        }
        self.status.observe(hpa, now);
    }

    /// Takes the result of a sync that `began` at this time. `period` is Flyball's sync period for the HPA.
    pub(crate) fn observe_sync(
        &mut self,
        policy: &Policy,
        report: &SyncReport,
        period: Span,
        began: Instant,
        now: Instant,
    ) {
        let found = &report.managed;
        let (Some(outcome), Some(scale), Some(hpa)) = (&report.outcome, report.scale, &found.hpa)
        else {
            return;
        };
        let replicas = report.replicas_after.unwrap_or(scale.spec);

        if (self.last_sync.replicas).is_some_and(|before| scale.spec > before) {
            (self.changes).observe_rise(scale.spec, self.last_sync.began);
        }
        self.changes.add_own(replicas - scale.spec, now);

        self.timers.clone_from(&outcome.status.conditions);
        self.timers.retain(is_memory);

        let recommended = outcome.recommendation.as_ref().map(|best| best.replicas);
        let failing = ConditionKind::Other(METRICS_FAILING.into());
        let has_own_entry = self.has_grown_to(scale.spec, hpa, period)
            || recommended > Some(found.built_in_most)
            || self.timers.iter().any(|timer| timer.kind == failing);
        (self.window).observe_sync(&outcome.history, has_own_entry.then_some(now));

        if !report.readings.is_empty() && first_failure(&report.readings).is_none() {
            let can_shrink = recommended.is_some_and(|one| one.max(policy.min()) < replicas);
            self.status.observe_own_read(can_shrink, now);
        }
        self.observe_readings(hpa, policy, &report.readings, scale, began);

        let behind = &mut self.behind_status;
        behind.pods = behind.pods.max(scale.status);
        behind.ready_pods = behind.ready_pods.max(found.ready_pods);
        self.last_sync = LastSync {
            began,
            hpa: Some(hpa.clone()),
            replicas: Some(replicas),
            pods: scale.status,
            ready_pods: found.ready_pods,
        };
    }

    fn observe_readings(
        &mut self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        readings: &[TimedReading],
        scale: ScaleView,
        at: Instant,
    ) {
        let metrics = policy.metrics.iter().zip(readings);
        let mut of_pods = (metrics.clone())
            .filter(|(metric, _)| is_per_pod(metric))
            .peekable();
        let is_complete = |timed: &TimedReading| matches!(&timed.gathered, Gathered::PerPod(groups) if groups.missing().count == 0);
        if of_pods.peek().is_some() && of_pods.all(|(_, timed)| is_complete(timed)) {
            self.all_values_at = at;
        }

        let status = BuiltInStatus(hpa);
        for (index, (metric, timed)) in metrics.enumerate() {
            let own = timed.gathered.as_reading();
            if let Some(total) = status.exact_total(&own, (index, metric), scale.status) {
                let highest = self.behind_status.totals.entry(index).or_insert(total);
                *highest = total.max(*highest);
            }
        }
    }

    /// When the last sync that has made a decision began.
    pub(crate) const fn last_sync(&self) -> Instant {
        self.last_sync.began
    }

    /// The replica count after that sync.
    pub(crate) const fn replicas(&self) -> Option<i32> {
        self.last_sync.replicas
    }

    /// The pods that the built-in controller may have counted for its status, if the workload now has this `scale` and these `ready` pods.
    pub(crate) fn pod_counts(&self, scale: ScaleView, ready: i32, now: Instant) -> PodCounts {
        PodCounts {
            now: scale.status,
            most: scale.status.max(self.behind_status.pods),
            ready,
            have_values: now.since(self.all_values_at).0 <= 2 * longest_gap(self.built_in_period).0,
        }
    }

    /// Whether fewer pods are `ready` than the built-in controller may have counted, as in a drain. Flyball's own reads then recommend less.
    pub(crate) fn has_lost_pods(&self, scale: ScaleView, ready: i32) -> bool {
        ready < self.behind_status.ready_pods.min(scale.spec)
    }

    /// The highest total of the metric with this `index` that has the average in the status, if Flyball has read one.
    pub(crate) fn total_behind_status(&self, index: usize) -> Option<i128> {
        self.behind_status.totals.get(&index).copied()
    }

    /// Whether the status of `hpa` is about its spec and these `replicas`, and shows that the built-in controller would scale down.
    pub(crate) fn is_scale_down_due(
        &self,
        hpa: &HorizontalPodAutoscaler,
        replicas: i32,
        now: Instant,
    ) -> bool {
        self.status.is_about_spec(hpa, now)
            && BuiltInStatus(hpa).scales_down_from() == Some(replicas)
    }

    /// Why no scale-down comes, if Flyball's own reads have recommended one for longer than the built-in controller can take to agree.
    pub(crate) fn stale_status(&self, policy: &Policy, now: Instant) -> Option<StaleStatus> {
        let replicas = self.last_sync.replicas?;
        if self.is_scale_down_due(self.status.hpa(), replicas, now) {
            return None;
        }
        (self.status).stale(replicas, self.window.lengths(policy), now)
    }

    /// The policy and the history with which the core decides now. `wanted` has the HPA's own window and scaling policies.
    pub(crate) fn recall(
        &self,
        hpa: &HorizontalPodAutoscaler,
        wanted: &Policy,
        scale: Option<ScaleView>,
        period: Span,
        now: Instant,
    ) -> (Policy, History) {
        let replicas = scale.map(|scale| scale.spec);
        let is_due = replicas.is_some_and(|replicas| self.is_scale_down_due(hpa, replicas, now));
        let has_grown = replicas.is_some_and(|replicas| self.has_grown_to(replicas, hpa, period));
        let built_in = BuiltInStatus(hpa);
        let has_gap = now.since(self.last_sync.began) > longest_gap(self.built_in_period);

        let status = replicas.map(|replicas| StatusOfWindow {
            replicas,
            may_need_all: has_grown
                || has_gap
                || (built_in.is_working() && !built_in.recommends_fewer()),
            allows_scale_down: is_due && !has_grown,
            has_only_lower_entries: built_in.has(Reason::ReadyForNewScale),
            earlier_values_until: self.end_of_last_status(hpa, now),
        });

        let mut policy = wanted.clone();
        let mut history = History::default();
        (self.window).recall(&mut policy, &mut history, status, period, now);
        (self.changes).recall(&mut policy, &mut history, is_due, self.built_in_period, now);
        (policy, history)
    }

    /// Whether the workload was scaled up to these `replicas` since the last sync, and Flyball has to keep them.
    fn has_grown_to(&self, replicas: i32, hpa: &HorizontalPodAutoscaler, period: Span) -> bool {
        // The built-in controller keeps its own scale-ups. But after a wake, its next sync can come within seconds.
        let is_kept = period >= self.built_in_period
            && hpa.status.desired_replicas == replicas
            && hpa.status.current_replicas < replicas;

        (self.last_sync.replicas).is_none_or(|before| replicas > before && !is_kept)
    }

    /// If the status has changed since the last sync, the latest time at which the built-in controller can have read the earlier values.
    fn end_of_last_status(&self, hpa: &HorizontalPodAutoscaler, now: Instant) -> Option<Instant> {
        let before = &self.last_sync.hpa.as_ref()?.status;

        // Only a change of the spec causes a sync before the period has ended.
        let is_periodic =
            *before != hpa.status && before.observed_generation == hpa.status.observed_generation;
        is_periodic.then(|| self.status.since(hpa, now).minus(self.built_in_period))
    }
}
