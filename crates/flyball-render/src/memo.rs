//! Results that are kept for the length of one command.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

#[derive(Debug)]
pub(crate) struct Memo<K, V>(Mutex<BTreeMap<K, Arc<OnceLock<V>>>>);

impl<K, V> Default for Memo<K, V> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Ord + Clone, V: Clone> Memo<K, V> {
    /// Another thread that asks for the same key waits. So `make` must not start parallel work, during which its own thread could ask again.
    pub(crate) fn get(&self, key: K, make: impl FnOnce() -> V) -> V {
        let cell = self.cells().entry(key).or_default().clone();
        cell.get_or_init(make).clone()
    }

    pub(crate) fn entries(&self) -> Vec<(K, V)> {
        let cells = self.cells();
        let all = cells.iter();
        all.filter_map(|(key, cell)| Some((key.clone(), cell.get()?.clone())))
            .collect()
    }

    fn cells(&self) -> MutexGuard<'_, BTreeMap<K, Arc<OnceLock<V>>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
