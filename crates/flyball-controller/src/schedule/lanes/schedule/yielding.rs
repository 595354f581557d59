//! Lets reads that Kubernetes alone would not make wait until their adapter has capacity to spare.

use flyball_api::time::UnixMs;

use super::super::adapter::{Adapter, Released};
use super::super::place::Place;
use super::super::{MetricRead, MetricsApi, Yielding};
use super::{Schedule, Sync, SyncId};
use crate::schedule::adapter_budget::spare_capacity::{Response, Slowdown};

/// Why the first read of a sync could go to an adapter. Its other metrics follow without a wait, or that read would be wasted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Admission {
    SpareCapacity,
    Deadline,
}

impl Sync {
    /// The current request, if it reads a metric of an adapter.
    fn adapter_read(&self) -> Option<(MetricsApi, MetricRead)> {
        self.lane.as_ref()?.backend.adapter().zip(self.read)
    }
}

impl Schedule {
    /// Returns whether the request of a sync has to wait for spare capacity.
    pub(super) fn yield_to_others(&mut self, id: SyncId, now_ms: UnixMs) -> bool {
        let Some(sync) = self.syncs.get_mut(&id) else {
            return false;
        };
        let Some((api, read)) = sync.adapter_read() else {
            return false;
        };
        let Some(adapter) = self.adapters.get_mut(&api) else {
            return false;
        };

        let until_ms = match read.yielding {
            Yielding::Never => return false,
            Yielding::Until(until_ms) => until_ms,
            Yielding::UntilBuiltInWould(due_ms) => {
                due_ms + adapter.capacity.built_in_lateness_ms(now_ms)
            }
            Yielding::OrSkip { patience_ms } => now_ms + patience_ms,
        };

        match sync.admissions.get(&api) {
            Some(Admission::Deadline) => false,
            None if !adapter.is_free(now_ms) => {
                adapter.wait(id, read.metric, until_ms, now_ms);
                self.seated.remove(&id);
                self.put(id, Place::InLine);
                true
            }
            None | Some(Admission::SpareCapacity) => {
                sync.admissions.insert(api, Admission::SpareCapacity);
                adapter.begin(id, now_ms);
                false
            }
        }
    }

    /// Lets the reads continue that have room now, or whose time is up.
    pub(super) fn release_yielding(&mut self, now_ms: UnixMs) {
        if self.closed {
            let adapters = self.adapters.values_mut();
            let waiting: Vec<_> = adapters.flat_map(Adapter::dismiss_all).collect();
            for id in waiting {
                self.put(id, Place::Abandoned);
            }
        }

        for api in MetricsApi::ADAPTERS {
            while let Some(adapter) = self.adapters.get_mut(&api)
                && let Some(released) = adapter.release(now_ms)
            {
                let slowdown = adapter.capacity.slowdown(now_ms);
                self.end_wait(api, &released, slowdown, now_ms);
            }
        }
    }

    fn end_wait(
        &mut self,
        api: MetricsApi,
        released: &Released,
        slowdown: Option<Slowdown>,
        now_ms: UnixMs,
    ) {
        let id = released.id;
        let Some(sync) = self.syncs.get_mut(&id) else {
            return;
        };
        sync.waits.yielding_ms += released.waited_ms;
        sync.waits.note_adapter(api, slowdown);

        let Some(read) = sync.read else {
            return;
        };
        let admission = match read.yielding {
            _ if released.has_room => Admission::SpareCapacity,
            Yielding::OrSkip { .. } => return self.put(id, Place::Skipped),
            _ => Admission::Deadline,
        };
        sync.admissions.insert(api, admission);

        if !self.throttle(id, read.due, now_ms) {
            self.stand_in_line(id);
        }
    }

    /// Lets an adapter learn from the request of a sync, which has just ended.
    pub(super) fn observe_response(&mut self, id: SyncId, has_value: bool, now_ms: UnixMs) {
        let Some(sync) = self.syncs.get_mut(&id) else {
            return;
        };
        let Some((api, read)) = sync.adapter_read() else {
            return;
        };
        let Some(adapter) = self.adapters.get_mut(&api) else {
            return;
        };

        let response = Response {
            metric: read.metric,
            sent_ms: sync.sent_ms,
            has_value,
        };
        adapter.finish(id, response, now_ms);
        sync.waits
            .note_adapter(api, adapter.capacity.slowdown(now_ms));
    }

    /// Frees what a sync has of the adapters' capacity.
    pub(super) fn leave_adapters(&mut self, id: SyncId) {
        for adapter in self.adapters.values_mut() {
            adapter.forget(id);
        }
    }

    /// When a read that yields may continue although no response has come.
    pub(in crate::schedule::lanes) fn next_release_ms(&self, now_ms: UnixMs) -> Option<UnixMs> {
        let adapters = self.adapters.values();
        adapters
            .filter_map(|adapter| adapter.next_release_ms(now_ms))
            .min()
    }
}
