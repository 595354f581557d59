//! A process in virtual time. Each has a tokio runtime of its own with a paused clock, so it can be
//! paused and killed with all its tasks, like a process of an operating system.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::Result;
use flyball_clock::Clock;
use flyball_sim::world::START;
use tokio::runtime::{Builder, Runtime};
use tokio::task::JoinHandle;

/// The time in one process. All times without another explanation are milliseconds since the day began, which no
/// process can measure.
#[derive(Clone)]
pub(super) struct Time {
    clock: Clock,
    started_ms: u64,
    suspended_ms: Arc<AtomicU64>,
}

impl Time {
    /// What the process takes for the time.
    pub(super) fn clock(&self) -> Clock {
        self.clock.clone()
    }

    /// The time since the process started, including the time while its machine was suspended.
    pub(super) fn uptime(&self) -> Duration {
        self.clock.elapsed() + Duration::from_millis(self.suspended_ms.load(Ordering::Relaxed))
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.started_ms + self.uptime().as_millis() as u64
    }

    pub(super) async fn sleep_until(&self, at_ms: u64) {
        while let Some(left) = at_ms.checked_sub(self.now_ms()).filter(|left| *left > 0) {
            self.clock.sleep(Duration::from_millis(left)).await;
        }
    }
}

/// How a process stands still.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pause {
    /// It gets no processor, as after `kill -STOP`. Its clock continues.
    Process,
    /// Its machine is suspended, so its clock stands still, too.
    Machine,
}

pub(super) struct Process {
    runtime: Runtime,
    time: Time,
    paused: Option<(Pause, u64)>,
}

impl Process {
    /// A process whose clock is wrong by `skew_ms`.
    pub(super) fn start(now_ms: u64, skew_ms: i64) -> Result<Self> {
        let runtime = Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()?;
        let time = runtime.block_on(async {
            Time {
                clock: Clock::starting_at(START.0 + now_ms as i64 + skew_ms),
                started_ms: now_ms,
                suspended_ms: Arc::default(),
            }
        });
        Ok(Self {
            runtime,
            time,
            paused: None,
        })
    }

    pub(super) fn time(&self) -> Time {
        self.time.clone()
    }

    pub(super) fn spawn<F>(&self, task: F) -> JoinHandle<F::Output>
    where
        F: Future<Output: Send + 'static> + Send + 'static,
    {
        self.runtime.spawn(task)
    }

    /// Runs `task` now, with everything else that is due before it ends.
    pub(super) fn block_on<T>(&self, task: impl Future<Output = T>) -> T {
        self.runtime.block_on(task)
    }

    pub(super) fn pause(&mut self, pause: Pause, until_ms: u64) {
        self.paused = Some((pause, until_ms));
    }

    pub(super) fn is_paused(&self) -> bool {
        self.paused.is_some()
    }

    /// Runs everything that is due until `at_ms`, unless the process is paused.
    pub(super) fn run_until(&mut self, at_ms: u64) {
        if let Some((pause, until_ms)) = self.paused {
            if at_ms < until_ms {
                return;
            }
            self.paused = None;
            // Outside of the runtime, its clock is the real one.
            let now_ms = self.block_on(async { self.time.now_ms() });
            let missed_ms = at_ms.saturating_sub(now_ms);
            match pause {
                Pause::Process => {
                    let missed = Duration::from_millis(missed_ms);
                    self.runtime.block_on(tokio::time::advance(missed));
                }
                Pause::Machine => {
                    let suspended_ms = &self.time.suspended_ms;
                    suspended_ms.fetch_add(missed_ms, Ordering::Relaxed);
                }
            }
        }
        self.runtime.block_on(self.time.sleep_until(at_ms));
    }
}
