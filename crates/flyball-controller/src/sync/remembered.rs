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

impl Remembered {
    /// Keeps what a sync has left. While another autoscaler has the target, the history is dropped: when this one acts again, its
    /// stabilization windows must begin with the size of that time.
    pub(crate) fn update(&mut self, gist: Gist, history: &History) {
        if gist.hold == Some(Hold::TargetTaken) {
            self.history = History::default();
        } else {
            self.history.copy(history);
        }
        self.last = Some(gist);
    }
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

    /// Whether the size was known and was to stay as it is.
    pub(crate) fn keeps_size(self) -> bool {
        self.from.is_some() && self.to.is_none()
    }
}
