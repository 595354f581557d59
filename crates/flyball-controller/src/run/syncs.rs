//! Starts a sync of each HPA that is due, as soon as there is a seat for it.

use std::panic::AssertUnwindSafe;
use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::time::UnixMs;
use flyball_core::time::{Instant, Span};
use futures::FutureExt as _;

use super::Loops;
use super::rounds::earliest_sync;
use crate::cache::hpa_cache::HpaHandler;
use crate::config::Mode;
use crate::key::ObjectKey;
use crate::schedule::adapter_budget::reads::{adapters, schedule_adds_pods};
use crate::schedule::lanes::{Lanes, Seat, Unfinished, Yielding};
use crate::schedule::lateness::Lateness;
use crate::schedule::overdue::Due;
use crate::schedule::queue::{Origin, Run};
use crate::schedule::workqueue::Next;
use crate::sync::act::regarding;
use crate::sync::reconcile::Reconciler;

pub(super) struct Syncs {
    handler: HpaHandler,
    reconciler: Arc<Reconciler>,
    lateness: Lateness,
    global_period: Span,
}

impl Syncs {
    pub(super) fn new(
        handler: HpaHandler,
        reconciler: Arc<Reconciler>,
        global_period: Span,
    ) -> Self {
        Self {
            lateness: Lateness::new(handler.queue.metrics().clone(), reconciler.actor.mode),
            handler,
            reconciler,
            global_period,
        }
    }

    /// Ends when the controller stops.
    pub(super) async fn run(self: Arc<Self>, lanes: &Lanes, loops: &Loops) {
        let queue = &self.handler.queue;
        let start_all = async {
            while queue.ready().await {
                let seat = lanes.seat().await;
                if let Some(run) = queue.take() {
                    loops.tasks.spawn(self.clone().sync(run, seat));
                }
            }
        };
        tokio::select! {
            biased;
            () = loops.stop.cancelled() => {}
            () = start_all => {}
        }
    }

    async fn sync(self: Arc<Self>, run: Run<ObjectKey>, seat: Seat) {
        let Reconciler {
            actor,
            cache,
            clock,
            gatherer,
            ..
        } = &*self.reconciler;
        let began_ms = clock.now_ms();
        self.handler.begin(&run.key);
        let due = self.handler.queue.due(&run);
        let place_in_line = self.handler.queue.place_in_line(&run);
        let yielding = self.yielding(&run.key, place_in_line);

        let sync = Box::pin(async {
            // After a panic, the HPA would count as running for good, and never be synced again.
            let next = AssertUnwindSafe(self.reconciler.sync(&run.key)).catch_unwind();
            next.await.unwrap_or(Next::AfterInterval)
        });
        let seat = seat.paused_until(self.paused_until_ms(&run.key));
        let (ended, waits) = seat.run(place_in_line, yielding, sync).await;

        // A skipped sync has waited for a whole period, so the next one is due.
        if ended == Err(Unfinished::Skipped) {
            self.reconciler.report_skipped(&run.key);
            self.handler.queue.add(&run.key);
        }
        let next = ended.unwrap_or(Next::Nothing);

        if let Some(lists) = gatherer.metrics.lists() {
            lists.synced(&run.key);

            let earliest = earliest_sync(&self.reconciler, &run.key, Span(due.period_ms));
            let earliest_ms = earliest.map(|earliest| earliest.0);
            self.handler.queue.set_earliest_turn(&run.key, earliest_ms);
        }

        let delay_ms = waits.delay_ms(actor.mode);
        if delay_ms > 0 {
            self.handler.queue.throttled(&run.key, delay_ms);
        }
        // A wait that is no delay must not show in the queue's duration either, which has its own alert.
        if delay_ms < waits.total_ms {
            self.handler.queue.restart_wait(&run.key);
        }

        if next == Next::Nothing {
            self.lateness.forget(&run.key);
        } else if run.origin != Origin::Event
            && let Some(event) = self.lateness.ended(&run.key, due, waits, clock.now_ms())
            && let Some(hpa) = cache.get(&run.key).filter(|_| actor.mode.acts())
        {
            actor.recorder.record(&regarding(&hpa), event);
        }

        if let Some(retry_ms) = self.next_retry_ms(&run.key, due, began_ms) {
            self.handler.queue.add_at(&run.key, retry_ms);
        }
        self.handler.queue.done(&run.key, next);
    }

    /// Syncs with a short period repeat the error of a failed metric. Its next read must not come later than that of Kubernetes.
    fn next_retry_ms(&self, key: &ObjectKey, due: Due, began_ms: UnixMs) -> Option<UnixMs> {
        if due.period_ms >= self.global_period.0 {
            return None;
        }

        let hpa = self.reconciler.cache.get(key)?;
        self.reconciler.read_pauses.next_retry_ms(&hpa, began_ms)
    }

    /// A sync yields as long as Kubernetes alone would not read its metrics.
    fn yielding(&self, key: &ObjectKey, due: Due) -> Yielding {
        if self.reconciler.actor.mode == Mode::Shadow {
            return Yielding::OrSkip {
                patience_ms: due.period_ms,
            };
        }

        if due.period_ms >= self.global_period.0 || self.has_urgent_schedule(key) {
            Yielding::Never
        } else {
            Yielding::UntilBuiltInWould(due.stretched_ms(self.global_period.0))
        }
    }

    /// The end of the pause after failed reads, if this sync has to wait for it.
    fn paused_until_ms(&self, key: &ObjectKey) -> UnixMs {
        let Reconciler {
            actor,
            cache,
            read_pauses,
            observer,
            ..
        } = &*self.reconciler;

        let waits = |hpa: &Arc<HorizontalPodAutoscaler>| match actor.mode {
            Mode::Shadow => {
                adapters(hpa).any(|(index, _)| observer.known_total(hpa, index).is_none())
            }
            // While a metric fails, syncs repeat its error, so that the other metrics keep their period. A shadow would differ with that.
            Mode::Act | Mode::Assist { .. } => !read_pauses.is_failing(hpa),
        };
        let waiting = cache.get(key).filter(waits);
        waiting.map_or(0, |hpa| read_pauses.paused_until_ms(&hpa))
    }

    fn has_urgent_schedule(&self, key: &ObjectKey) -> bool {
        let Reconciler { cache, clock, .. } = &*self.reconciler;
        let now = Instant(clock.now_ms());
        let longest_wait = Span(2 * self.global_period.0);

        cache.get(key).is_some_and(|hpa| {
            let hpa = cache.scaled_objects.with_options(&hpa);
            schedule_adds_pods(&hpa, hpa.status.desired_replicas, now, longest_wait)
        })
    }
}
