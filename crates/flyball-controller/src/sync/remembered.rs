//! What the controller remembers of one HPA between syncs.

use flyball_core::step::Hold;
use flyball_core::{Decision, History, Snapshot};

/// What the last sync has left.
#[derive(Clone, Debug, Default)]
pub struct Remembered {
    /// For windows and rates.
    pub history: History,
    /// The last decision; `None` before the first one.
    pub last: Option<Gist>,
}

/// A decision in short. While it stays the same, there is nothing new to report.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gist {
    from: Option<i32>,
    to: Option<i32>,
    hold: Option<Hold>,
}

impl Gist {
    /// The gist of a decision on `snapshot`.
    pub fn new(snapshot: &Snapshot<'_>, decision: &Decision) -> Self {
        Self {
            from: snapshot.scale.as_ref().ok().map(|scale| scale.spec),
            to: decision.scale_to,
            hold: decision.hold,
        }
    }
}
