//! The store's changes in the form that workload controllers and metrics APIs read.

use std::sync::Arc;

use flyball_workloads::view::Change;

use crate::store::{Action, Event, Revision, State};

/// The most changes that are read from the history at once.
const READ_MAX: usize = 256;

/// How far somebody has read the store's history.
#[derive(Debug, Default)]
pub(crate) struct Cursor(Option<Revision>);

impl Cursor {
    /// The next changes; empty if all have been read. Every object counts as new in the first
    /// call, and if the history doesn't go back far enough.
    pub(crate) fn read(&mut self, state: &State) -> Vec<Change> {
        let events_after = |revision| state.all_events_after(revision, READ_MAX).ok();
        let Some(events) = self.0.and_then(events_after) else {
            self.0 = Some(state.revision());
            return all_as_new(state);
        };

        if let Some(last) = events.last() {
            self.0 = Some(last.revision);
        }

        events.iter().map(of_event).collect()
    }
}

pub(crate) fn all_as_new(state: &State) -> Vec<Change> {
    let changes = state.iter().map(|(_, entry)| Change {
        old: None,
        new: Some(Arc::clone(&entry.object)),
    });
    changes.collect()
}

pub(crate) fn of_event(event: &Event) -> Change {
    let old = event.previous.as_ref();
    Change {
        old: old.map(|previous| Arc::clone(&previous.object)),
        new: (event.action == Action::Put).then(|| Arc::clone(&event.object)),
    }
}
