//! Keeps one record of writes for each autoscaler. `sync/reconcile/resets.rs` fills them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_core::time::{Instant, Span};
use flyball_hpa::write_record::{Direction, ScaleWrite, WriteRecord};

use super::writers::TargetWatch;
use crate::events::reminders::Reminders;
use crate::key::ObjectKey;

/// **Bound:** one entry for each autoscaler, removed with it. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct WriteRecords {
    all: Arc<Mutex<BTreeMap<ObjectKey, TargetWrites>>>,
    /// A tool that resets every write must not use up the warnings of an autoscaler.
    pub(crate) reminders: Reminders,
}

/// The writes to one target.
#[derive(Debug, Default)]
pub(crate) struct TargetWrites {
    pub(crate) record: WriteRecord,
    /// In assist mode, the built-in controller can overwrite a reset before the next sync. So a watch follows each write there.
    pub(crate) watch: Option<TargetWatch>,
    /// Whether any write was undone so far, by whichever client.
    pub(crate) was_undone: bool,
}

impl WriteRecords {
    pub(crate) fn wrote(&self, key: &ObjectKey, write: ScaleWrite, watch: Option<TargetWatch>) {
        let mut all = self.all();
        let writes = all.entry(key.clone()).or_default();

        writes.record.wrote(write);
        writes.watch = watch;
    }

    /// Uses the entry of an autoscaler. Without one, the result is the default.
    pub(crate) fn with<T: Default>(
        &self,
        key: &ObjectKey,
        action: impl FnOnce(&mut TargetWrites) -> T,
    ) -> T {
        self.all().get_mut(key).map_or_default(action)
    }

    /// Whether there is a reason to look for a reset, if the target was last seen with these `replicas`.
    pub(crate) fn needs_check(&self, key: &ObjectKey, replicas: Option<i32>) -> bool {
        self.with(key, |writes| {
            writes.watch.is_some()
                || replicas.is_some_and(|count| writes.record.is_new_count(count))
        })
    }

    /// See [`WriteRecord::backoff`].
    pub(crate) fn backoff(
        &self,
        key: &ObjectKey,
        direction: Direction,
        now: Instant,
    ) -> Option<Span> {
        self.with(key, |writes| writes.record.backoff(direction, now))
    }

    pub(crate) fn forget(&self, key: &ObjectKey) {
        self.all().remove(key);
    }

    fn all(&self) -> MutexGuard<'_, BTreeMap<ObjectKey, TargetWrites>> {
        self.all.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
