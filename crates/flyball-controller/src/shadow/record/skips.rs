//! Which decisions of one HPA can't be compared, because the shadow has skipped syncs.

use flyball_core::time::{Instant, Span};

use crate::shadow::published::{Influence, Published};

#[derive(Debug, Default)]
pub(super) struct SkippedSyncs {
    /// Whether the shadow has skipped its last sync.
    pub(super) is_skipping: bool,
    /// Whether the last recommendation in the past is a guess because of that, and until when decisions depend on a guess.
    has_guessed: bool,
    incomparable_until: Option<Instant>,
}

impl SkippedSyncs {
    /// Takes a decision that became visible `at`. Later ones depend on its recommendation for the time `effect`.
    pub(super) fn add_decision(&mut self, published: &Published, at: Instant, effect: Span) {
        // If a window or a policy may have changed a recommendation, only the pods show what it was. It lasts until the next decision.
        let is_guess = self.is_skipping && published.past != Influence::None;
        let was_guess = std::mem::replace(&mut self.has_guessed, is_guess);

        if is_guess || was_guess {
            self.incomparable_until = Some(at.plus(effect));
        }
    }

    pub(super) fn is_comparable(&self, at: Instant) -> bool {
        self.incomparable_until.is_none_or(|until| at > until)
    }
}
