//! The objects of one resource at an earlier revision: the present ones with the later changes
//! undone.

use std::collections::BTreeMap;

use super::key::{Key, ResourceName};
use super::state::{Compacted, Entry, Revision, State};

/// The objects that have changed since a revision, with their state at that time. At most as many as the history has changes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Past(BTreeMap<Key, Option<Entry>>);

impl Past {
    /// The objects of `resource` that have changed since `revision`.
    ///
    /// # Errors
    /// [`Compacted`] if the history does not go back that far.
    pub(crate) fn of(
        state: &State,
        resource: &ResourceName,
        revision: Revision,
    ) -> Result<Self, Compacted> {
        let changes = state.events_after(resource, revision, usize::MAX)?;
        // The oldest change of an object is inserted last, because the state before it is the one at that revision.
        Ok(Self(
            changes
                .into_iter()
                .rev()
                .map(|event| (event.key, event.previous))
                .collect(),
        ))
    }

    /// [`State::range`] as it was then.
    pub(crate) fn range<'a>(
        &'a self,
        state: &'a State,
        resource: &ResourceName,
        namespace: Option<&'a str>,
        from: Option<&Key>,
    ) -> impl Iterator<Item = (&'a Key, &'a Entry)> + use<'a> {
        let within = State::within(resource, namespace);
        let mut undone = self
            .0
            .range(State::first(resource, namespace, from)..)
            .take_while(move |(key, _)| within(key))
            .filter_map(|(key, entry)| Some((key, entry.as_ref()?)))
            .peekable();
        let mut kept = state
            .range(resource, namespace, from)
            .filter(|(key, _)| !self.0.contains_key(*key))
            .peekable();
        std::iter::from_fn(move || match (kept.peek(), undone.peek()) {
            (Some((present, _)), Some((past, _))) if past < present => undone.next(),
            (None, Some(_)) => undone.next(),
            _ => kept.next(),
        })
    }
}
