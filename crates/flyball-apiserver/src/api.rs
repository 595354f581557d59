//! The data that all requests share: the objects, the limits, and the signal to stop.

use std::sync::{Arc, Mutex, MutexGuard};

use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

use crate::past_loads::PastLoads;
use crate::registry::Registry;
use crate::telemetry::Telemetry;
use crate::verbs::Frames;

/// Requests at the same time, without watches; more get 429. Upstream: `--max-requests-inflight` 400 and
/// `--max-mutating-requests-inflight` 200, here in one.
pub(crate) const REQUESTS_MAX: usize = 600;
/// Watches open at the same time; more get 429. A controller opens one for each kind, so this is enough for some fifty clients.
pub(crate) const WATCHES_MAX: usize = 1024;

/// The shared parts of the API.
#[derive(Debug)]
pub(crate) struct Api {
    pub(crate) registry: Registry,
    /// Locked after the store, never across an await.
    past_loads: Mutex<PastLoads>,
    pub(crate) telemetry: Arc<Telemetry>,
    pub(crate) requests: Semaphore,
    pub(crate) watches: Arc<Semaphore>,
    /// What watchers have in common.
    pub(crate) frames: Frames,
    /// Ends watches and loops.
    pub(crate) stopping: CancellationToken,
}

impl Api {
    pub(crate) fn new(registry: Registry) -> Arc<Self> {
        Arc::new(Self {
            telemetry: Telemetry::new(registry.clock.clone()),
            registry,
            past_loads: Mutex::default(),
            requests: Semaphore::new(REQUESTS_MAX),
            watches: Arc::new(Semaphore::new(WATCHES_MAX)),
            frames: Frames::default(),
            stopping: CancellationToken::new(),
        })
    }

    pub(crate) fn past_loads(&self) -> MutexGuard<'_, PastLoads> {
        self.past_loads
            .lock()
            .expect("no holder of this lock panics")
    }
}
