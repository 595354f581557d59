//! Changes of a world that are no settings: a shorter period, fresh metrics, a faster start, no CPU limit.

use std::sync::Arc;

use flyball_sim::Second;
use flyball_sim::world::{Workload, World};
use flyball_workloads::pod_life::spread::{Readiness, Spread};

/// The short period in seconds. Fresh metrics are also read that often, are that old, and are
/// averaged over that time.
pub(crate) const FAST: Second = 3;

/// The start-up time of a small program in seconds.
pub(crate) const STARTUP: Second = 5;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LeverChange {
    Nothing,
    FastSyncs,
    FreshMetrics,
    QuickStart,
    NoCpuLimit,
}

impl LeverChange {
    /// Changes a world for the autoscaler with this index.
    pub(super) fn apply(self, world: &mut World, at: usize) {
        match self {
            Self::Nothing => {}
            Self::FastSyncs => fast(world, at),
            Self::FreshMetrics => fresh(world, at),
            Self::QuickStart => quick(world, at),
            Self::NoCpuLimit => unlimited(world, at),
        }
    }
}

fn workload(world: &mut World, at: usize) -> &mut Workload {
    Arc::make_mut(&mut world.workloads[world.autoscalers[at].target])
}

fn fast(world: &mut World, at: usize) {
    let period = &mut world.autoscalers[at].period;
    *period = FAST.min(*period);
}

fn fresh(world: &mut World, at: usize) {
    fast(world, at);
    let scrape = &mut workload(world, at).scrape;
    for time_ms in [
        &mut scrape.interval_ms,
        &mut scrape.window_ms,
        &mut scrape.lag_ms,
    ] {
        *time_ms = (i64::from(FAST) * 1000).min(*time_ms);
    }
}

fn quick(world: &mut World, at: usize) {
    let fixed = |seconds: Second| Spread::new(vec![i64::from(seconds) * 1000]);
    if let Some((none, startup)) = fixed(0).zip(fixed(STARTUP)) {
        let pace = &mut workload(world, at).pace;
        pace.pending = none.clone();
        pace.start = none;
        pace.ready = Readiness::After(startup);
    }
}

fn unlimited(world: &mut World, at: usize) {
    for container in &mut workload(world, at).containers {
        container.cpu_limit = None;
    }
}
