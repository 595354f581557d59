//! A metrics adapter with limited capacity, and a model of the built-in controller that reads from it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use flyball_clock::Clock;
use tokio::sync::Semaphore;

pub(super) const GLOBAL_SECONDS: f64 = 15.0;
const WORKERS: usize = 5;
/// What a sync takes apart from its adapter.
const SYNC: Duration = Duration::from_millis(10);

/// It serves one request after the other. Then each metric has its own latency, which takes no capacity.
#[derive(Clone, Debug)]
pub(super) struct Adapter {
    clock: Clock,
    state: Arc<Mutex<State>>,
}

#[derive(Debug)]
struct State {
    per_second: f64,
    free_at: Duration,
}

impl Adapter {
    pub(super) fn new(per_second: f64, clock: Clock) -> Self {
        let state = State {
            per_second,
            free_at: Duration::ZERO,
        };
        Self {
            clock,
            state: Arc::new(Mutex::new(state)),
        }
    }

    pub(super) fn set_capacity(&self, per_second: f64) {
        self.state.lock().unwrap().per_second = per_second;
    }

    /// Takes a request, and returns the time until its response.
    pub(super) fn serve(&self, latency: Duration) -> Duration {
        let now = self.clock.elapsed();
        let mut state = self.state.lock().unwrap();

        let start = state.free_at.max(now);
        state.free_at = start + Duration::from_secs_f64(state.per_second.recip());
        state.free_at.saturating_sub(now) + latency
    }
}

/// The seconds at which each autoscaler was synced, by its number. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(super) struct SyncTimes(Arc<Mutex<BTreeMap<usize, Vec<f64>>>>);

impl SyncTimes {
    pub(super) fn add(&self, hpa: usize, clock: &Clock) {
        let mut times = self.0.lock().unwrap();
        let own = times.entry(hpa).or_default();
        own.push(clock.elapsed().as_secs_f64());
    }

    fn within(&self, hpa: usize, seconds: (u64, u64)) -> Vec<f64> {
        let mut times = self
            .0
            .lock()
            .unwrap()
            .get(&hpa)
            .cloned()
            .unwrap_or_default();
        times.retain(|time| (seconds.0..seconds.1).contains(&(*time as u64)));
        times
    }

    /// The mean time between two syncs; infinite if there were not two.
    pub(super) fn interval(&self, hpa: usize, seconds: (u64, u64)) -> f64 {
        match &self.within(hpa, seconds)[..] {
            all @ [first, .., last] => (last - first) / (all.len() - 1) as f64,
            _ => f64::INFINITY,
        }
    }

    pub(super) fn per_second(&self, hpa: usize, seconds: (u64, u64)) -> f64 {
        self.within(hpa, seconds).len() as f64 / (seconds.1 - seconds.0) as f64
    }
}

/// As in Kubernetes, each sync keeps one of five workers until it has its metric, and the next one is due a period after its end.
///
/// Each autoscaler has its number, and the latency of its metric if it reads one from the adapter.
pub(super) fn start_built_in(
    autoscalers: impl Iterator<Item = (usize, Option<Duration>)>,
    adapter: &Adapter,
) -> SyncTimes {
    let times = SyncTimes::default();
    let workers = Arc::new(Semaphore::new(WORKERS));

    for (hpa, latency) in autoscalers {
        let adapter = adapter.clone();
        let times = times.clone();
        let workers = workers.clone();

        tokio::spawn(async move {
            let clock = &adapter.clock;
            loop {
                let worker = workers.acquire().await.unwrap();
                let read = latency.map(|latency| adapter.serve(latency));
                clock.sleep(SYNC + read.unwrap_or_default()).await;
                drop(worker);

                times.add(hpa, clock);
                clock.sleep(Duration::from_secs_f64(GLOBAL_SECONDS)).await;
            }
        });
    }
    times
}
