//! A model of the built-in controller.

use tokio::sync::Semaphore;

use super::adapter::Adapter;
use super::log::ReadLog;
use super::objects::{Objects, Synced};
use super::*;

const WORKERS: usize = 5;
/// What a sync takes apart from its adapter.
const SYNC: Duration = Duration::from_millis(10);

/// Cheap to clone.
#[derive(Clone)]
pub(super) struct BuiltIn {
    pub(super) reads: ReadLog,
    workers: Arc<Semaphore>,
    adapter: Adapter,
    objects: Objects,
    clock: Clock,
}

impl BuiltIn {
    pub(super) fn new(adapter: Adapter, objects: Objects, clock: Clock) -> Self {
        Self {
            reads: ReadLog::default(),
            workers: Arc::new(Semaphore::new(WORKERS)),
            adapter,
            objects,
            clock,
        }
    }

    /// As in Kubernetes, each sync keeps one of five workers until it has read its metrics, and the next one is due a period after its
    /// end. A change of the spec causes a sync in between.
    pub(super) async fn run(self, hpa: usize, autoscaler: Autoscaler, always_changes: bool) {
        let clock = &self.clock;
        let mut due = Duration::ZERO;
        let mut generation = 1;

        loop {
            while clock.elapsed() < due && self.objects.generation(hpa) == generation {
                tokio::select! {
                    biased;
                    () = clock.sleep(due.saturating_sub(clock.elapsed())) => {}
                    () = self.objects.edits[hpa].notified() => {}
                }
            }

            let _worker = self.workers.acquire().await.unwrap();
            let is_periodic = clock.elapsed() >= due;
            generation = self.objects.generation(hpa);
            let synced = Synced {
                generation,
                replicas_before: self.objects.replicas(hpa),
                totals: self.read(hpa, autoscaler).await,
            };
            clock.sleep(SYNC).await;
            self.objects.finish_sync(hpa, &synced, always_changes);

            if is_periodic {
                due = clock.elapsed() + Duration::from_secs_f64(GLOBAL_SECONDS);
            }
        }
    }

    /// Reads one metric after the other. The log has only the first.
    async fn read(&self, hpa: usize, autoscaler: Autoscaler) -> Vec<Option<u64>> {
        let mut totals = Vec::new();

        for metric in 0..autoscaler.metrics {
            let response = autoscaler.source.map(|source| self.adapter.serve(source));
            if metric == 0 {
                self.reads.add(hpa, response.as_ref(), &self.clock);
            }

            let has_value = response.as_ref().is_none_or(|response| response.has_value);
            let took = response.map_or_default(|response| response.after);
            self.clock.sleep(took).await;
            totals.push(has_value.then(|| self.objects.total(hpa, metric)));
        }
        totals
    }
}
