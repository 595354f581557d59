//! Keeps the past values of the loads in step with the store.

use flyball_api::time::UnixMs;
use flyball_workloads::load::ledger::Ledger;

use crate::changes::Cursor;
use crate::snapshot::Snapshot;

#[derive(Debug, Default)]
pub(crate) struct PastLoads {
    ledger: Ledger,
    cursor: Cursor,
}

impl PastLoads {
    /// The ledger with all changes that `view` shows. With an older one, a pod that has just become
    /// ready would get a share of the load while the other pods still have all of it.
    pub(crate) fn update(&mut self, view: &Snapshot<'_>, now_ms: UnixMs) -> &mut Ledger {
        loop {
            let changes = self.cursor.read(view.state);
            if changes.is_empty() {
                return &mut self.ledger;
            }

            for change in &changes {
                self.ledger.observe(view, change, now_ms);
            }
        }
    }
}
