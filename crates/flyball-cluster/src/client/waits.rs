//! What a command waits for at the moment, so that a terminal can show it.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use crate::client::Cluster;

/// Each name counts until its request ends or is dropped. Clones share the names.
#[derive(Clone, Debug, Default)]
pub(crate) struct Waits(Arc<Mutex<Vec<Weak<str>>>>);

impl Waits {
    /// Runs a request for a resource or a metrics API.
    pub(crate) async fn during<T>(&self, name: &str, request: impl Future<Output = T>) -> T {
        let name = Arc::<str>::from(name);
        self.open().push(Arc::downgrade(&name));

        request.await
    }

    fn open(&self) -> MutexGuard<'_, Vec<Weak<str>>> {
        let mut names = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        names.retain(|name| name.strong_count() > 0);
        names
    }
}

/// The resources and metrics APIs whose responses have not arrived yet, in alphabetical order.
pub fn awaited(cluster: &Cluster) -> Vec<String> {
    let open = cluster.waits.open();
    let names: BTreeSet<_> = open.iter().filter_map(Weak::upgrade).collect();

    names.iter().map(ToString::to_string).collect()
}
