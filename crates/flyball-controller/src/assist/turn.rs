//! Runs the reads of one turn in the scheduler's lanes, and reports HPAs that can't keep their period.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::time::UnixMs;
use flyball_core::time::Span;

use super::Assistant;
use crate::cache::hpa_cache::key_of;
use crate::schedule::adapter_budget::reads::reads_of_sync;
use crate::schedule::lanes::{self, Backend, MetricsApi, Unfinished, Yielding};
use crate::schedule::overdue::Due;
use crate::schedule::queue::PeriodSource;
use crate::sync::act::regarding;

impl Assistant {
    /// Runs `reads`, which belong to the turn of an HPA with this `period`. They first wait for the end of a pause, as far as `yielding` allows.
    pub(super) async fn take_turn<T>(
        &self,
        hpa: &HorizontalPodAutoscaler,
        period: Span,
        yielding: Yielding,
        paused_until_ms: UnixMs,
        reads: impl Future<Output = T>,
    ) -> Result<T, Unfinished> {
        let began = self.due_now(period);
        let seat = self.lanes.seat().await;
        let seated_ms = self.clock.now_ms();

        let seat = seat.paused_until(paused_until_ms);
        let (result, mut waits) = seat.run(began, yielding, reads).await;
        waits.total_ms += seated_ms - began.at_ms;

        // A wait that is shorter than the period only shifts the reads. A longer one is the time between two of them.
        let next = Due {
            at_ms: began.at_ms + period.0,
            ..began
        };
        let key = key_of(hpa);
        let now_ms = self.clock.now_ms();
        let event = match result {
            Ok(_) => {
                self.delays.ended(&key, period, self.source(period), waits);
                self.lateness.ended(&key, next, waits, now_ms)
            }
            // Without a short period, nothing waits for these reads.
            Err(Unfinished::Skipped) if period >= self.built_in.sync_period => None,
            Err(Unfinished::Skipped) => {
                self.delays.skipped(&key, waits);
                self.lateness.skipped(&key, next, waits, now_ms)
            }
            Err(Unfinished::Stopped) => None,
        };

        if let Some(event) = event {
            self.recorder.record(&regarding(hpa), event);
        }
        result
    }

    /// Runs `work` that doesn't yield, and that doesn't count as a turn. Returns `None` if the controller stops.
    pub(super) async fn with_seat<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        let seat = self.lanes.seat().await;
        seat.hold(self.due_now(self.built_in.sync_period), work)
            .await
    }

    /// Waits for the API server's rate limit, so that the loops of many HPAs don't all begin at once.
    pub(super) async fn wait_for_api_server(&self, hpa: &HorizontalPodAutoscaler) {
        let backend = Backend::ReadScale((&hpa.spec.scale_target_ref).into());
        let lane = backend.lane(&hpa.metadata.namespace);

        self.with_seat(lanes::ask(lane, || async {})).await;
    }

    /// Counts the reads of a sync that Flyball has made the built-in controller run.
    pub(super) fn count_caused_sync(&self, hpa: &HorizontalPodAutoscaler) {
        for api in MetricsApi::ADAPTERS {
            self.lanes.count_caused_reads(api, reads_of_sync(hpa, api));
        }
    }

    fn source(&self, period: Span) -> PeriodSource {
        if period < self.built_in.sync_period {
            PeriodSource::Spec
        } else {
            PeriodSource::Global
        }
    }

    fn due_now(&self, period: Span) -> Due {
        Due {
            at_ms: self.clock.now_ms(),
            period_ms: period.0,
        }
    }
}
