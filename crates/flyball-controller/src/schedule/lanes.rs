//! Queues for requests ("lanes"), one for each backend and namespace, so that a slow backend delays only the HPAs that need it.
//!
//! `--concurrent-horizontal-pod-autoscaler-syncs` is the number of seats. A sync needs a seat to
//! work and to send requests, so there are never more requests than seats. If its backend is slow,
//! a sync waits without a seat. A request that takes long loses its seat if others need it; it is
//! cancelled and sent again later. That is safe for every request of a sync: reads change nothing,
//! and writes contain the resourceVersion they are based on.
//!
//! A read that Kubernetes alone would not make also waits until its adapter has capacity to spare, and until a pause after failed reads
//! has ended ([`Yielding`]).
//!
//! [`schedule`] has the rules.

mod adapter;
pub(crate) mod health;
mod line;
mod place;
mod record;
mod schedule;

use std::fmt;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::CrossVersionObjectReference;
use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use thiserror::Error;
use tokio::sync::{Notify, Semaphore, SemaphorePermit};
use tokio_util::sync::CancellationToken;

pub(crate) use super::adapter_budget::spare_capacity::{MetricId, Slowdown};
use crate::schedule::limit::Rates;
use crate::schedule::overdue::Due;
use crate::schedule::queue::millis;
use crate::schedule::waits::Waits;
use place::Place;
use schedule::{Answer, Schedule, SyncId};

/// The time limit for all attempts of a request together. The API server itself ends requests after 60 s. Waiting for a seat
/// doesn't count, because it says nothing about the backend.
const TIME_LIMIT: Duration = Duration::from_secs(65);

/// How many syncs that Flyball has caused may wait for the built-in controller's five workers, or keep them busy. Its waits are only seen
/// seconds later, which is too late for a burst of wakes.
const CAUSED_SYNCS_MAX: usize = 6;

/// A server, or a part of one, that responds to requests.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Backend {
    /// A metrics API.
    Metrics(MetricsApi),
    /// Reads of the scale of a kind.
    ReadScale(TargetKind),
    /// Writes of the scale of a kind. Admission webhooks can slow them down while reads are fast.
    WriteScale(TargetKind),
    /// Writes of the status of HPAs.
    WriteStatus,
}

/// One of the three metrics APIs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MetricsApi {
    /// `metrics.k8s.io`
    Resource,
    /// `custom.metrics.k8s.io`
    Custom,
    /// `external.metrics.k8s.io`
    External,
}

impl fmt::Display for MetricsApi {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Resource => "resource",
            Self::Custom => "custom",
            Self::External => "external",
        })
    }
}

impl MetricsApi {
    /// Those that an adapter serves. Priority and Fairness doesn't protect them.
    pub(crate) const ADAPTERS: [Self; 2] = [Self::Custom, Self::External];

    /// The API that has metrics of a type (`spec.metrics[*].type`).
    pub(crate) fn of_type(metric_type: &str) -> Self {
        match metric_type {
            "Pods" | "Object" => Self::Custom,
            "External" => Self::External,
            _ => Self::Resource,
        }
    }
}

/// The kind of a scale target, as `spec.scaleTargetRef` has it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TargetKind {
    /// `apiVersion`
    pub api_version: String,
    /// `kind`
    pub kind: String,
}

impl From<&CrossVersionObjectReference> for TargetKind {
    fn from(target: &CrossVersionObjectReference) -> Self {
        Self {
            api_version: target.api_version.clone(),
            kind: target.kind.clone(),
        }
    }
}

impl Backend {
    /// The API, if an adapter serves it.
    pub(crate) fn adapter(&self) -> Option<MetricsApi> {
        match self {
            Self::Metrics(api) => MetricsApi::ADAPTERS.contains(api).then_some(*api),
            _ => None,
        }
    }

    /// The lane for requests about HPAs in `namespace`.
    pub(crate) fn lane(self, namespace: &str) -> Lane {
        Lane {
            backend: self,
            namespace: namespace.to_owned(),
        }
    }
}

/// A backend and a namespace. Requests of one lane are expected to be equally fast.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Lane {
    /// The backend.
    pub backend: Backend,
    /// The namespace of the HPA.
    pub namespace: String,
}

/// Why a request got no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub(crate) enum Unanswered {
    /// It was sent, but there was no response in time.
    #[error("no answer within {} s", TIME_LIMIT.as_secs())]
    TooLate,
    /// It was not sent, because the backend responds to no request.
    #[error("not requested, because other requests have had no response for {seconds} s")]
    NotAsked {
        /// Seconds since the first request without a response.
        seconds: i64,
    },
}

/// How long the metrics of a sync wait for an adapter to have spare capacity, or for the end of a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Yielding {
    /// They don't, because Kubernetes would read them now, too.
    Never,
    /// Up to this time. Then they are read anyway.
    Until(UnixMs),
    /// The same, but up to one more global period if the built-in controller is seen to be that late itself.
    UntilBuiltInWould(UnixMs),
    /// Then the sync is skipped.
    OrSkip { patience_ms: i64 },
}

/// A request that reads a metric.
#[derive(Clone, Copy, Debug)]
struct MetricRead {
    metric: MetricId,
    due: Due,
    yielding: Yielding,
}

/// Why a sync was dropped while it waited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unfinished {
    /// The controller stops.
    Stopped,
    /// Its adapter had no capacity to spare, or its reads are paused.
    Skipped,
}

/// The seats, and the syncs that wait for one. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Lanes {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    schedule: Mutex<Schedule>,
    clock: Clock,
    /// Notified when a sync waits that may continue after some time, even if nothing else happens.
    waiting: Notify,
    closed: CancellationToken,
    caused_syncs: Semaphore,
}

tokio::task_local! {
    /// The seat of the sync in this task.
    static SEAT: Arc<Seat>;
}

impl Lanes {
    /// Makes `seats` seats. The `rates` apply to each backend separately, so that a failing one
    /// does not use up the limit of the others.
    pub(crate) fn with_rates(
        seats: usize,
        rates: Rates,
        global_period: Duration,
        clock: Clock,
    ) -> Self {
        let shared = Shared {
            schedule: Mutex::new(Schedule::new(seats, rates, millis(global_period))),
            clock,
            waiting: Notify::new(),
            closed: CancellationToken::new(),
            caused_syncs: Semaphore::new(CAUSED_SYNCS_MAX),
        };
        Self {
            shared: Arc::new(shared),
        }
    }

    /// Lets all reads go ahead, however busy their adapter is.
    pub(crate) fn never_yield(&self) {
        self.lock().adapters.clear();
    }

    /// Waits for a seat for a new sync.
    pub(crate) async fn seat(&self) -> Seat {
        let bell = Arc::new(Notify::new());
        let id = self.schedule(|schedule, now_ms| schedule.begin(bell.clone(), now_ms));
        let seat = Seat {
            lanes: self.clone(),
            id,
            bell,
            due: Due {
                at_ms: 0,
                period_ms: 0,
            },
            yielding: Yielding::Never,
            paused_until_ms: 0,
            waited_ms: AtomicI64::new(0),
            abandoned: CancellationToken::new(),
        };
        // A new sync has not sent a request yet, so it cannot be refused.
        let _ = seat.turn().await;
        seat
    }

    /// Lets waiting syncs continue when their time has come. Never returns.
    pub(crate) async fn run(&self) {
        loop {
            let next_ms = self.schedule(Schedule::settle);
            tokio::select! {
                biased;
                () = self.shared.waiting.notified() => {}
                () = self.sleep_until(next_ms) => {}
            }
        }
    }

    /// Called when the controller stops: syncs that wait for a slow backend, a rate limit or a pause end.
    pub(crate) fn close(&self) {
        self.shared.closed.cancel();
        self.schedule(Schedule::close);
    }

    /// Sets the number of reads that the built-in controller sends to an adapter in each global period.
    pub(crate) fn set_built_in_reads(&self, api: MetricsApi, reads: usize) {
        if let Some(adapter) = self.lock().adapters.get_mut(&api) {
            adapter.capacity.set_built_in_reads(reads);
        }
    }

    /// Takes the time between two status writes of the built-in controller for an HPA that has so many `reads` of each API.
    pub(crate) fn add_built_in_interval(
        &self,
        interval_ms: i64,
        reads: impl Fn(MetricsApi) -> usize,
    ) {
        let now_ms = self.shared.clock.now_ms();
        let adapters = &mut self.lock().adapters;

        let times = adapters
            .iter()
            .map(|(api, one)| one.capacity.usual_time_ms(reads(*api)));
        let own_ms = times.sum();
        for adapter in adapters.values_mut() {
            adapter
                .capacity
                .add_built_in_interval(interval_ms, own_ms, now_ms);
        }
    }

    /// Whether the syncs of the built-in controller wait for a worker. A wake would then delay all its HPAs.
    pub(crate) fn built_in_waits_for_workers(&self) -> bool {
        let now_ms = self.shared.clock.now_ms();
        let adapters = &self.lock().adapters;

        (adapters.values()).any(|one| one.capacity.built_in_waits_for_workers(now_ms))
    }

    /// Whether Flyball may make the built-in controller run one more sync now.
    pub(crate) fn may_cause_sync(&self) -> bool {
        self.shared.caused_syncs.available_permits() > 0 || self.lock().adapters.is_empty()
    }

    /// Counts such a sync until the result is dropped.
    pub(crate) fn begin_caused_sync(&self) -> Option<SemaphorePermit<'_>> {
        self.shared.caused_syncs.try_acquire().ok()
    }

    /// Takes reads that Flyball has made the built-in controller send out of an adapter's spare capacity.
    pub(crate) fn count_caused_reads(&self, api: MetricsApi, reads: usize) {
        self.schedule(|schedule, now_ms| {
            if let Some(adapter) = schedule.adapters.get_mut(&api) {
                adapter.capacity.count_caused_reads(reads, now_ms);
            }
        });
    }

    async fn sleep_until(&self, at_ms: Option<UnixMs>) {
        match at_ms {
            Some(at_ms) => self.shared.clock.sleep_until(at_ms).await,
            None => std::future::pending().await,
        }
    }

    /// Changes the schedule, and notifies [`Lanes::run`] if it has more to wait for.
    fn schedule<T>(&self, change: impl FnOnce(&mut Schedule, UnixMs) -> T) -> T {
        let now_ms = self.shared.clock.now_ms();
        let mut schedule = self.lock();
        let waits = schedule.waits();
        let release_ms = schedule.next_release_ms(now_ms);

        let result = change(&mut schedule, now_ms);

        if schedule.waits() > waits || schedule.next_release_ms(now_ms) != release_ms {
            self.shared.waiting.notify_one();
        }
        result
    }

    fn lock(&self) -> MutexGuard<'_, Schedule> {
        let schedule = self.shared.schedule.lock();
        schedule.unwrap_or_else(PoisonError::into_inner)
    }
}

/// Allows one sync to send requests. Dropping it ends the sync.
pub(crate) struct Seat {
    lanes: Lanes,
    id: SyncId,
    /// Notified when the place of the sync has changed.
    bell: Arc<Notify>,
    /// Both are set when the sync begins.
    due: Due,
    yielding: Yielding,
    paused_until_ms: UnixMs,
    /// How long it has stood in line since then, for whatever reason.
    waited_ms: AtomicI64,
    abandoned: CancellationToken,
}

impl Seat {
    /// Runs a sync whose requests go through [`ask`]. Returns `None` if the controller stopped
    /// while the sync was waiting.
    pub(crate) async fn hold<T>(self, due: Due, sync: impl Future<Output = T>) -> Option<T> {
        let (result, _) = self.run(due, Yielding::Never, sync).await;
        result.ok()
    }

    /// Makes the sync wait for this time before it begins, as far as its [`Yielding`] allows.
    pub(crate) const fn paused_until(mut self, until_ms: UnixMs) -> Self {
        self.paused_until_ms = until_ms;
        self
    }

    /// Like [`Self::hold`], for a sync whose metrics may yield. Also returns what it has waited for.
    pub(crate) async fn run<T>(
        mut self,
        due: Due,
        yielding: Yielding,
        sync: impl Future<Output = T>,
    ) -> (Result<T, Unfinished>, Waits) {
        self.due = due;
        self.yielding = yielding;
        let began_ms = self.now_ms();

        let mut admitted = Ok(());
        if self.paused_until_ms > began_ms {
            admitted = Box::pin(self.wait_for_end_of_pause()).await;
        }
        let paused_ms = self.now_ms() - began_ms;

        self.waited_ms = AtomicI64::new(0);
        let seat = Arc::new(self);
        let result = match admitted {
            Ok(()) => tokio::select! {
                biased;
                result = SEAT.scope(seat.clone(), sync) => Ok(result),
                () = seat.abandoned.cancelled() => Err(match seat.place() {
                    Place::Skipped => Unfinished::Skipped,
                    _ => Unfinished::Stopped,
                }),
            },
            Err(unfinished) => Err(unfinished),
        };

        let now_ms = seat.now_ms();
        let mut waits = seat.lanes.lock().waits_of(seat.id);
        waits.paused_ms = paused_ms;
        waits.pause_left_ms = (seat.paused_until_ms - now_ms).max(0);
        waits.total_ms = paused_ms + seat.waited_ms.load(Ordering::Relaxed);
        waits.working_ms = now_ms - began_ms - waits.total_ms;
        (result, waits)
    }

    async fn wait_for_end_of_pause(&self) -> Result<(), Unfinished> {
        let deadline_ms = match self.yielding {
            Yielding::Never => return Ok(()),
            Yielding::Until(at_ms) | Yielding::UntilBuiltInWould(at_ms) => at_ms,
            Yielding::OrSkip { patience_ms } => self.now_ms() + patience_ms,
        };

        let Shared { clock, closed, .. } = &*self.lanes.shared;
        let pause = clock.sleep_until(self.paused_until_ms.min(deadline_ms));
        self.step_aside();
        let ended = closed.run_until_cancelled(pause).await;
        ended.ok_or(Unfinished::Stopped)?;

        let may_skip = matches!(self.yielding, Yielding::OrSkip { .. });
        if may_skip && self.paused_until_ms > deadline_ms {
            return Err(Unfinished::Skipped);
        }
        self.come_back().await;
        Ok(())
    }

    /// Leaves the seat to others, until [`Self::come_back`].
    fn step_aside(&self) {
        self.lanes
            .schedule(|schedule, now_ms| schedule.step_aside(self.id, now_ms));
    }

    async fn come_back(&self) {
        self.lanes
            .schedule(|schedule, now_ms| schedule.come_back(self.id, now_ms));
        // It has no request that could be refused.
        let _ = self.turn().await;
    }

    async fn ask<T, F>(
        &self,
        lane: Lane,
        metric: Option<MetricId>,
        request: impl Fn() -> F,
        has_value: fn(&T) -> bool,
    ) -> Result<T, Unanswered>
    where
        F: Future<Output = T>,
    {
        let clock = &self.lanes.shared.clock;
        let read = metric.map(|metric| MetricRead {
            metric,
            due: self.due,
            yielding: self.yielding,
        });
        self.lanes
            .schedule(|schedule, now_ms| schedule.ask(self.id, lane, read, self.due, now_ms));

        let mut time_left = TIME_LIMIT;
        loop {
            self.turn().await?;

            let deadline = clock.elapsed() + time_left;
            let answer = tokio::select! {
                biased;
                // The future of a request is large. Most syncs send none, and thousands can wait for their turn.
                answer = Box::pin(request()) => Ok(answer),
                () = self.lost() => {
                    time_left = deadline.saturating_sub(clock.elapsed());
                    self.lanes.schedule(|schedule, now_ms| schedule.leave(self.id, self.due, now_ms));
                    continue;
                }
                () = clock.sleep(time_left) => Err(Unanswered::TooLate),
            };

            let kind = match &answer {
                Ok(answer) if has_value(answer) => Answer::Value,
                Ok(_) => Answer::Failure,
                Err(_) => Answer::None,
            };
            self.lanes
                .schedule(|schedule, now_ms| schedule.finish(self.id, kind, now_ms));
            return answer;
        }
    }

    /// Waits for a seat.
    async fn turn(&self) -> Result<(), Unanswered> {
        loop {
            match self.place() {
                Place::Seated => return Ok(()),
                Place::Refused { seconds } => return Err(Unanswered::NotAsked { seconds }),
                Place::Abandoned | Place::Skipped => {
                    self.abandoned.cancel();
                    // `run` drops this future.
                    std::future::pending::<()>().await;
                }
                Place::Displaced => self
                    .lanes
                    .schedule(|schedule, now_ms| schedule.leave(self.id, self.due, now_ms)),
                Place::InLine => {
                    let since_ms = self.now_ms();
                    self.bell.notified().await;
                    self.waited_ms
                        .fetch_add(self.now_ms() - since_ms, Ordering::Relaxed);
                }
            }
        }
    }

    /// Waits until the sync must give up its seat.
    async fn lost(&self) {
        while self.place() == Place::Seated {
            self.bell.notified().await;
        }
    }

    fn place(&self) -> Place {
        self.lanes.lock().place(self.id)
    }

    fn now_ms(&self) -> UnixMs {
        self.lanes.shared.clock.now_ms()
    }
}

impl Drop for Seat {
    fn drop(&mut self) {
        self.lanes
            .schedule(|schedule, now_ms| schedule.end(self.id, now_ms));
    }
}

impl fmt::Debug for Seat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Seat")
            .field("id", &self.id)
            .finish_non_exhaustive()
    }
}

/// Sends a request as soon as the sync of this task may send one, and again if it was cancelled to
/// make room for others. Without a [`Seat`] in this task the request is sent at once.
pub(crate) async fn ask<T, F>(lane: Lane, request: impl Fn() -> F) -> Result<T, Unanswered>
where
    F: Future<Output = T>,
{
    ask_for_metric(lane, None, request, |_| true).await
}

/// Like [`ask`]. With the `metric` that it reads from an adapter, the request yields as its sync does, and its time shows whether the
/// adapter is busy.
pub(crate) async fn ask_for_metric<T, F>(
    lane: Lane,
    metric: Option<MetricId>,
    request: impl Fn() -> F,
    has_value: fn(&T) -> bool,
) -> Result<T, Unanswered>
where
    F: Future<Output = T>,
{
    match SEAT.try_with(Arc::clone) {
        Ok(seat) => Box::pin(seat.ask(lane, metric, request, has_value)).await,
        Err(_) => Ok(Box::pin(request()).await),
    }
}

/// How long the sync of this task has waited for spare capacity so far.
pub(crate) fn yielded_ms() -> i64 {
    let waits = SEAT.try_with(|seat| seat.lanes.lock().waits_of(seat.id));
    waits.unwrap_or_default().yielding_ms
}

/// Prepares `work` for another task, where it gets its own seat in the lanes of this one. It is skipped if its adapter has no capacity to
/// spare within `patience`.
pub(crate) fn in_background<F: Future>(
    patience: Duration,
    work: F,
) -> impl Future<Output = Option<F::Output>> {
    let lanes = SEAT.try_with(|seat| seat.lanes.clone());

    async move {
        let Ok(lanes) = lanes else {
            return Some(work.await);
        };

        let patience_ms = millis(patience);
        let due = Due {
            at_ms: lanes.shared.clock.now_ms(),
            period_ms: patience_ms,
        };
        let seat = lanes.seat().await;
        let (result, _) = seat.run(due, Yielding::OrSkip { patience_ms }, work).await;
        result.ok()
    }
}

/// Waits for something that is not a request of this sync, and leaves its seat to others meanwhile.
pub(crate) async fn without_seat<T>(wait: impl Future<Output = T>) -> T {
    let Ok(seat) = SEAT.try_with(Arc::clone) else {
        return wait.await;
    };
    seat.step_aside();
    let result = wait.await;
    seat.come_back().await;
    result
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;
    use crate::config::Config;

    #[tokio::test(start_paused = true)]
    async fn a_hanging_metric_among_working_ones_is_repeated_once_and_ends_at_its_deadline() {
        let clock = Clock::starting_at(946_684_800_000);
        let rates = Rates {
            kube_api: Config::default().rate,
            adapter: None,
        };
        let lanes = Lanes::with_rates(5, rates, Config::default().sync_period, clock.clone());
        let lane = || Backend::Metrics(MetricsApi::External).lane("shop");

        let attempts = Cell::new(0);
        let hanging = || {
            attempts.set(attempts.get() + 1);
            std::future::pending::<()>()
        };
        let others = async {
            for _ in 0..10 {
                clock.sleep(Duration::from_secs(20)).await;
                let seat = lanes.seat().await;
                seat.ask(lane(), None, || async {}, |()| true)
                    .await
                    .unwrap();
            }
        };

        let seat = lanes.seat().await;
        tokio::select! {
            biased;
            answer = seat.ask(lane(), None, hanging, |()| true) => assert_eq!(answer, Err(Unanswered::TooLate)),
            () = others => panic!("the request is still pending after {} attempts", attempts.get()),
            () = lanes.run() => {}
        }

        assert_eq!(attempts.get(), 2);
        assert_eq!(clock.elapsed().as_secs(), TIME_LIMIT.as_secs());
    }
}
