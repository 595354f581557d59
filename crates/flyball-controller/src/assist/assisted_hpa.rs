//! The loop of one HPA: once in each period it reads the metrics, and wakes the built-in controller
//! or writes the replica count if a scale-up is due.
//!
//! Without `behavior`, each sync can scale up once more. So there is at
//! most one change of the spec in a period: the mark stays until the next turn, and its removal is
//! the next wake.

use std::hash::{Hash as _, Hasher as _};
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::Annotated;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_client::api_error::ApiError;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::period::assisted_period;
use flyball_hpa::assist::triggers::{limit_of_reads, limit_of_values};
use flyball_hpa::assist::{ASSISTED, FAILED, Limit, Way, mark};
use flyball_hpa::keda::Owner;
use flyball_hpa::lower;
use flyball_hpa::write_record::{Direction, ScaleWrite, WriteKind};
use siphasher::sip::SipHasher13;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use super::Assistant;
use super::estimate::{EstimatedHistory, EstimatedSync, NoEstimate};
use super::metrics::{AssistState, EarlyScaleUpResult};
use super::scale_down::ScaleDownManager;
use super::wake::{MarkChange, PatchResult};
use super::zero::ScaleToZeroGuard;
use crate::cache::hpa_cache::key_of;
use crate::events::event::{Event, EventType};
use crate::events::reminders::Reminders;
use crate::key::ObjectKey;
use crate::schedule::adapter_budget::wake_backoff::{RetryBackoff, UnansweredWakes};
use crate::schedule::lanes::Yielding;
use crate::sync::act::regarding;
use crate::sync::built_in_status::BuiltInStatus;
use crate::sync::built_in_syncs::BuiltInSyncTimes;
use crate::sync::idle::LoadReader;
use crate::sync::report::SyncReport;

/// How long a sync of the built-in controller may take, apart from its metrics.
const SYNC_MAX: Duration = Duration::from_secs(3);

/// What became of a change of the mark.
enum WakeResult {
    /// There was nothing to change.
    NotAsked,
    /// It is not safe at the moment, or the built-in controller has too many such syncs to do.
    Postponed,
    /// The built-in controller has not synced in time.
    Silent,
    /// It has synced, and desires this replica count.
    Synced(i32),
}

/// What is known of one HPA.
pub(super) struct AssistedHpa {
    shared: Arc<Assistant>,
    key: ObjectKey,
    uid: String,
    /// Ends the wait for the next turn, because the period may be another one now.
    changed: Arc<Notify>,
    /// The start of the last turn, or the time of its write.
    last_turn: Instant,
    estimated: EstimatedHistory,
    backoff: RetryBackoff,
    built_in_syncs: BuiltInSyncTimes,
    unanswered: UnansweredWakes,
    zero: ScaleToZeroGuard,
    scale_down: Option<ScaleDownManager>,
    /// How long the last read of the metrics took.
    read_time: Duration,
    state: Option<AssistState>,
    /// Whether a wake may have left something that the cache does not show yet.
    is_waking: bool,
    /// Whether there will be no further read of the metrics.
    is_ending: bool,
    reminders: Reminders,
}

impl AssistedHpa {
    pub(super) fn new(
        shared: Arc<Assistant>,
        hpa: &HorizontalPodAutoscaler,
        changed: Arc<Notify>,
    ) -> Self {
        Self {
            last_turn: shared.now(),
            shared,
            key: key_of(hpa),
            uid: hpa.metadata.uid.clone(),
            changed,
            estimated: EstimatedHistory::default(),
            backoff: RetryBackoff::default(),
            built_in_syncs: BuiltInSyncTimes::default(),
            unanswered: UnansweredWakes::default(),
            zero: ScaleToZeroGuard::default(),
            scale_down: None,
            read_time: Duration::ZERO,
            state: None,
            is_waking: false,
            is_ending: false,
            reminders: Reminders::default(),
        }
    }

    /// Runs until the HPA is gone or has no option any more, or until `stop`. It leaves a mark behind only if its removal could
    /// leave the workload at zero.
    pub(super) async fn run(mut self, stop: CancellationToken) {
        stop.run_until_cancelled(Box::pin(self.follow())).await;
        self.is_ending = true;
        if self.is_waking {
            if self.hpa().is_some_and(|hpa| can_reach_zero(&hpa)) {
                self.shared.await_sync(&self.key, 0, self.patience()).await;
            }
            self.tidy().await;
        }
        self.shared.metrics.moved(self.state, None);
        self.shared.lateness.forget(&self.key);
        self.shared.delays.forget(&self.key);
        self.shared.reconciler.writes().forget(&self.key);
        if self.shared.hpas.get(&self.key).is_none() {
            self.shared.recorder.forget(&self.key);
        }
    }

    async fn follow(&mut self) {
        // An earlier process may have ended during a wake. The cache would not show a receipt that is left alone.
        if let Some(hpa) = self.hpa()
            && (self.shared.way == Way::Wake || mark::is_waking(&hpa))
        {
            self.shared.wait_for_api_server(&hpa).await;
            if !self.tidy().await {
                self.shared
                    .clock
                    .sleep_until(self.shared.now().plus(self.built_in()).0)
                    .await;
            }
        }

        let mut is_first = true;
        while let Some(hpa) = self.hpa().filter(|hpa| self.has_work(hpa)) {
            let period = assisted_period(&hpa)
                .map_or_else(|| self.built_in(), |own| own.min(self.built_in()));
            let now = self.shared.now();
            if std::mem::take(&mut is_first) {
                self.last_turn = now.minus(share_of(period, &self.key));
                // The first turn can be a period away, and a status that is written until then would be of unknown age.
                self.start_or_end_scale_down(&hpa, &self.shared.options(&hpa));
            }

            let due = self.last_turn.plus(period);
            let is_awaited = (self.scale_down.as_mut()).is_some_and(|one| one.observe(&hpa));
            if now >= due {
                self.last_turn = due.max(now.minus(Span(period.0 / 10)));
                self.turn(&hpa, period).await;
            } else if is_awaited {
                Box::pin(self.sync_scale_down(&hpa, period)).await;
            } else {
                tokio::select! {
                    biased;
                    () = self.changed.notified() => continue,
                    () = self.shared.clock.sleep_until(due.0) => continue,
                }
            }

            if let Some(scale_down) = &mut self.scale_down {
                Box::pin(scale_down.end_turn(&hpa)).await;
            }
        }
    }

    fn has_work(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let own = self.shared.hpas.get(&self.key);
        own.is_some_and(|own| self.shared.has_options(&own)) || self.needs_reads_to_tidy(hpa)
    }

    fn needs_reads_to_tidy(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        self.is_waking && can_reach_zero(hpa)
    }

    async fn turn(&mut self, hpa: &Arc<HorizontalPodAutoscaler>, period: Span) {
        let options = self.shared.options(hpa);
        let policy = lower::policy(hpa, &self.shared.built_in.settings);
        self.start_or_end_scale_down(hpa, &options);

        let owner = self.shared.hpas.scaled_objects.owner(hpa);
        let is_paused = owner.as_deref().is_some_and(pauses_scale_up);
        // KEDA disables scale-ups in the spec for its pause, which is no reason for a warning.
        let obstacle = self.obstacle(hpa, &policy).filter(|_| !is_paused);
        let of_values = || limit_of_values(&policy, assisted_period(hpa)?, owner.as_deref());
        let limit = match obstacle {
            // Managed scale-down is not worth advising if the period would still gain nothing.
            None | Some(Limit::NoWake) => of_values().or(obstacle),
            Some(_) => obstacle,
        };

        let warnings = self.shared.warnings(hpa, limit, &options);
        for warning in self
            .reminders
            .due(&hpa.metadata, warnings, self.shared.now().0)
        {
            self.emit(hpa, warning);
        }

        self.built_in_syncs.observe(hpa);
        let is_assisted = assisted_period(hpa).is_some() && obstacle.is_none();
        let is_read =
            (is_assisted || options.least_loaded.is_some() || self.needs_reads_to_tidy(hpa))
                && !is_paused
                && !self.shared.hpas.scaled_objects.may_hide_lag(hpa)
                && BuiltInStatus(hpa).is_working()
                && !self.shared.has_just_failed(hpa);
        let estimate = self.read(hpa, &policy, period, is_read).await;
        self.zero
            .read(estimate.as_ref().is_some_and(|estimate| estimate.has_load));

        // A sync has already passed on the count that it has read.
        let replicas = self.estimated.size.filter(|_| self.scale_down.is_none());
        self.shared
            .reconciler
            .check_for_reset(&self.key, replicas)
            .await;
        if is_assisted && self.backoff_after_reset().is_some() {
            return;
        }

        let state = assisted_period(hpa).map(|_| match estimate {
            _ if !is_assisted => AssistState::LeftOut,
            Some(_) => AssistState::Assisted,
            None => AssistState::Waiting,
        });
        let before = std::mem::replace(&mut self.state, state);
        self.shared.metrics.moved(before, state);
        self.react(
            hpa,
            &policy,
            estimate.as_ref().filter(|_| is_assisted),
            period,
        )
        .await;

        if let (Some(marker), Some(order), Some(estimate)) =
            (&self.shared.marker, options.least_loaded, estimate)
            && let Some(selector) = estimate.selector
        {
            let reader = LoadReader {
                marker: marker.clone(),
                gatherer: self.shared.gatherer.clone(),
                hpa: hpa.clone(),
                selector,
                order,
            };
            let scale_down = estimate.floor.map(|floor| (estimate.size, floor));
            let marking = marker.mark_ahead(&reader, scale_down);
            if let Some(Some(warning)) = Box::pin(self.shared.with_seat(marking)).await {
                self.emit(hpa, warning);
            }
        }
    }

    /// Manages scale-down if that is turned on. Returns an estimate if one `is_wanted` and the metrics can be read.
    async fn read(
        &mut self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        policy: &Policy,
        period: Span,
        is_wanted: bool,
    ) -> Option<EstimatedSync> {
        let estimate = if self.scale_down.is_some() {
            Box::pin(self.manage_scale_down(hpa, policy, period)).await
        } else if is_wanted {
            Box::pin(self.read_and_estimate(hpa, policy, period)).await
        } else {
            None
        };

        estimate.filter(|_| is_wanted)
    }

    fn start_or_end_scale_down(&mut self, hpa: &Arc<HorizontalPodAutoscaler>, options: &Annotated) {
        if ManagedScaleDown::of(options).is_none() {
            self.scale_down = None;
        } else if self.scale_down.is_none() {
            let mut scale_down = ScaleDownManager::new(self.shared.clone(), hpa);
            if let Some(replicas) = self.estimated.size {
                scale_down.take_over(replicas, self.estimated.grown_at);
            }
            self.scale_down = Some(scale_down);
        }
    }

    async fn sync_scale_down(
        &mut self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        period: Span,
    ) -> Option<SyncReport> {
        let sync = self.scale_down.as_mut()?.turn(hpa, period).await?;

        // Otherwise the turn that is one period of a scaling policy later would come just too early for the next step.
        if sync.replicas_after < sync.replicas_before {
            self.last_turn = self.shared.now();
        }
        Some(sync)
    }

    /// Takes the place of [`Self::read_and_estimate`], so that each metric is read only once in a turn.
    async fn manage_scale_down(
        &mut self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        policy: &Policy,
        period: Span,
    ) -> Option<EstimatedSync> {
        let sync = self.sync_scale_down(hpa, period).await?;

        let mut estimate = self
            .shared
            .estimate(
                hpa,
                policy,
                sync.scale?,
                &sync.readings,
                &mut self.estimated,
            )
            .ok()?;
        self.read_time = estimate.took;
        let pause = Annotated::of(hpa).at(self.shared.now().0).pause;
        if sync.replicas_after != sync.replicas_before || pause.is_some_and(|pause| pause.up) {
            estimate.due = None;
        }
        Some(estimate)
    }

    /// If Flyball manages scale-down, the built-in controller doesn't undo a write. So it writes where it can't wake.
    fn way(&self, hpa: &HorizontalPodAutoscaler) -> Way {
        if self.scale_down.is_some() && Limit::of_waking(hpa) == Some(Limit::NoWake) {
            Way::Write
        } else {
            self.shared.way
        }
    }

    fn backoff_after_reset(&self) -> Option<Span> {
        self.shared
            .reconciler
            .writes()
            .backoff(&self.key, Direction::Up, self.shared.now())
    }

    /// Makes the one change of this turn, if any is due.
    async fn react(
        &mut self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        estimate: Option<&EstimatedSync>,
        period: Span,
    ) {
        let now = self.shared.now();
        match estimate.map(|estimate| (estimate, estimate.due)) {
            // The built-in controller has made this period's step by itself.
            Some((estimate, _)) if estimate.has_grown => return self.backoff.grown(),
            // Removing the mark causes a sync, too.
            Some((estimate, _)) if estimate.would_compound => return,
            // A wake would delay all other HPAs. The mark stays, so that its removal can be the next wake.
            Some((_, Some(_)))
                if self.way(hpa) == Way::Wake && self.shared.lanes.built_in_waits_for_workers() =>
            {
                return;
            }
            Some((estimate, Some(due))) if self.backoff.admits(now) => {
                self.last_turn = now;
                return self.act(hpa, policy, estimate.size, due, period).await;
            }
            Some((_, None)) => self.backoff.calm(now),
            _ => {}
        }
        // Removing the mark makes the built-in controller read the metrics, which can wait if that has just failed.
        if (self.is_waking || mark::is_waking(hpa)) && !self.shared.has_just_failed(hpa) {
            self.last_turn = now;
            self.tidy().await;
        }
    }

    /// Why an HPA with a period of its own is left out.
    fn obstacle(&self, hpa: &HorizontalPodAutoscaler, policy: &Policy) -> Option<Limit> {
        let way = self.way(hpa);
        let period = assisted_period(hpa)?;
        let owner = self.shared.hpas.scaled_objects.owner(hpa);

        let limit = owner
            .and_then(|owner| limit_of_reads(&owner))
            .or_else(|| Limit::of_spec(policy, period, self.built_in(), way))
            .or_else(|| self.backoff_after_reset().map(Limit::Undone));
        if limit.is_some() || way != Way::Wake {
            return limit;
        }
        let is_ignored = !self.unanswered.allow_more(self.shared.now());
        Limit::of_waking(hpa).or_else(|| is_ignored.then_some(Limit::Unanswered))
    }

    async fn read_and_estimate(
        &mut self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        period: Span,
    ) -> Option<EstimatedSync> {
        // Otherwise a mark would stay as long as the adapter is busy.
        let yielding = if self.needs_reads_to_tidy(hpa) {
            Yielding::Until(self.shared.now().plus(self.built_in()).0)
        } else {
            Yielding::OrSkip {
                patience_ms: period.0,
            }
        };

        let shared = &self.shared;
        let reads = shared.read_and_estimate(hpa, policy, &mut self.estimated);
        let paused_until_ms = shared.reconciler.read_pauses.paused_until_ms(hpa);
        let turn = shared.take_turn(hpa, period, yielding, paused_until_ms, reads);
        let estimate = turn.await.ok()?;

        if let Err(NoEstimate::Failed(error)) = &estimate {
            tracing::info!(hpa = %self.key, error, "left to the built-in controller, because a metric has no value");
        }
        estimate
            .inspect(|estimate| self.read_time = estimate.took)
            .ok()
    }

    async fn act(
        &mut self,
        hpa: &HorizontalPodAutoscaler,
        policy: &Policy,
        from: i32,
        due: i32,
        period: Span,
    ) {
        let at = self.shared.now();
        let gained = self.built_in_syncs.next_in(self.built_in(), at);
        let answer = if self.way(hpa) == Way::Write {
            let raised = self
                .shared
                .raise(hpa, from, due, || self.is_current(hpa))
                .await;
            raised.map(|is_raised| {
                if is_raised {
                    WakeResult::Synced(due)
                } else {
                    WakeResult::NotAsked
                }
            })
        } else {
            self.change_mark(MarkChange::Toggle, from).await
        };

        let now = self.shared.now();
        let attempt = match answer {
            Ok(WakeResult::Postponed) => return,
            Ok(WakeResult::Synced(to)) if to > from => {
                self.estimated.saw(to, policy, now);
                self.estimated.series.grown(at);
                let is_written = self.way(hpa) == Way::Write;
                if let Some(scale_down) = self.scale_down.as_mut().filter(|_| is_written) {
                    scale_down.observe_early_scale_up(from, to);
                }

                let kind = WriteKind::EarlyScaleUp {
                    way: self.way(hpa),
                    built_in: self.built_in(),
                };
                self.shared.reconciler.follow_write(
                    hpa,
                    ScaleWrite {
                        from,
                        to,
                        at: now,
                        kind,
                    },
                );
                self.report(hpa, from, to, gained);
                EarlyScaleUpResult::Scaled
            }
            Ok(WakeResult::Synced(_) | WakeResult::NotAsked) => EarlyScaleUpResult::Useless,
            Ok(WakeResult::Silent) => EarlyScaleUpResult::Unanswered,
            Err(error) => {
                self.failed(&error);
                EarlyScaleUpResult::Failed
            }
        };

        self.shared.metrics.attempted(attempt);
        if attempt == EarlyScaleUpResult::Scaled {
            self.backoff.grown();
        } else {
            self.backoff.useless(period, now);
        }
    }

    /// Whether the HPA still exists with the spec and the period of `used`, and KEDA has not paused it.
    fn is_current(&self, used: &HorizontalPodAutoscaler) -> bool {
        let owner = self.shared.hpas.scaled_objects.owner(used);
        let is_same = |hpa: Arc<HorizontalPodAutoscaler>| {
            hpa.spec == used.spec && assisted_period(&hpa) == assisted_period(used)
        };
        self.hpa().is_some_and(is_same) && !owner.as_deref().is_some_and(pauses_scale_up)
    }

    /// Changes the mark of a workload with this replica count, waits for the sync, and restores the field managers.
    async fn change_mark(
        &mut self,
        change: MarkChange,
        replicas: i32,
    ) -> Result<WakeResult, ApiError> {
        self.is_waking = true;
        let shared = self.shared.clone();
        let began = self.shared.now();
        let may_change = |hpa: &HorizontalPodAutoscaler| {
            self.is_safe(hpa) && (self.is_ending || shared.lanes.may_cause_sync())
        };
        let changed = shared.change_mark(&self.key, change, &may_change).await?;
        let answer = match changed {
            PatchResult::Postponed => return Ok(WakeResult::Postponed),
            PatchResult::Unneeded => WakeResult::NotAsked,
            // Another write before the built-in controller has written the status would make that fail with a conflict.
            PatchResult::Written(generation) => {
                self.zero.changed();
                let _in_progress = shared.lanes.begin_caused_sync();
                if let Some(hpa) = self.hpa() {
                    shared.count_caused_sync(&hpa);
                }

                let desired = shared
                    .await_sync(&self.key, generation, self.patience())
                    .await;
                desired.map_or(WakeResult::Silent, WakeResult::Synced)
            }
        };

        match answer {
            WakeResult::Synced(desired) if change == MarkChange::Toggle => {
                self.unanswered.synced();
                if desired > replicas {
                    self.zero.scaled_up(began);
                }
            }
            WakeResult::Silent if change == MarkChange::Toggle => {
                self.unanswered.missed(self.built_in(), shared.now());
            }
            _ => {}
        }

        let restored = shared
            .restore_managers(&self.key, &|hpa| self.is_safe(hpa))
            .await?;
        self.is_waking = change == MarkChange::Toggle || restored == PatchResult::Postponed;
        Ok(answer)
    }

    /// Removes what a wake has left, if that is safe now. Returns false if a request has failed.
    async fn tidy(&mut self) -> bool {
        match self.change_mark(MarkChange::Remove, 0).await {
            Ok(_) => {}
            Err(error) if error.is_not_found() => self.is_waking = false,
            Err(error) => {
                self.failed(&error);
                return false;
            }
        }
        true
    }

    /// How long a sync of the built-in controller may take. It reads the same metrics, and may have to finish another sync first.
    fn patience(&self) -> Duration {
        SYNC_MAX + 2 * self.read_time
    }

    fn is_safe(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let guard = if self.is_ending {
            self.zero.without_more_reads()
        } else {
            self.zero
        };
        let until = self
            .shared
            .now()
            .plus(Span(self.patience().as_millis() as i64));
        guard.allows(hpa, &self.shared.built_in.settings, until)
    }

    fn report(&self, hpa: &HorizontalPodAutoscaler, from: i32, to: i32, gained: Option<Span>) {
        let (how, whose) = match self.way(hpa) {
            Way::Write => (
                "Flyball has set the replica count",
                "the built-in controller's",
            ),
            Way::Wake => ("Flyball has woken the built-in controller", "its"),
        };
        let earlier = gained.map(|time| {
            format!(
                ", about {} s before {whose} next sync",
                (time.0 + 500) / 1000
            )
        });
        let message = format!("From {from} to {to}: {how}{}", earlier.unwrap_or_default());
        if let Some(time) = gained {
            self.shared.metrics.gained(time);
        }
        self.emit(hpa, event(EventType::Normal, ASSISTED, message));
    }

    fn failed(&self, error: &ApiError) {
        if let Some(hpa) = self.hpa() {
            let message = format!(
                "a request of assist mode has failed, and the built-in controller goes on alone: {error}"
            );
            self.emit(&hpa, event(EventType::Warning, FAILED, message));
        }
    }

    fn emit(&self, hpa: &HorizontalPodAutoscaler, event: Event) {
        self.shared.recorder.record(&regarding(hpa), event);
    }

    /// The HPA with the options that count for it, unless it was deleted.
    fn hpa(&self) -> Option<Arc<HorizontalPodAutoscaler>> {
        let hpa = self.shared.hpas.get(&self.key)?;
        (hpa.metadata.uid == self.uid).then(|| self.shared.hpas.scaled_objects.with_options(&hpa))
    }

    fn built_in(&self) -> Span {
        self.shared.built_in.sync_period
    }
}

/// The annotation counts at once, before KEDA has set the condition.
fn pauses_scale_up(owner: &Owner) -> bool {
    owner.is_paused || owner.pauses.up()
}

fn can_reach_zero(hpa: &HorizontalPodAutoscaler) -> bool {
    hpa.spec.min_replicas == Some(0)
}

/// A part of `period` that depends on the name, so that HPAs are not all read at the same moment.
fn share_of(period: Span, key: &ObjectKey) -> Span {
    let mut hasher = SipHasher13::new();
    (&key.namespace, &key.name).hash(&mut hasher);
    Span((hasher.finish() % period.0.unsigned_abs().max(1)) as i64)
}

fn event(event_type: EventType, reason: &str, message: String) -> Event {
    Event {
        event_type,
        reason: reason.to_owned(),
        message,
    }
}
