//! The one reason for the result of a sync, after the options have been applied.

use crate::condition::Condition;
use crate::decide::Decision;
use crate::options::{Override, overridden};
use crate::outcome::Outcome;
use crate::step::Hold;

/// The option that chose the replica count of a sync, or else why the sync did not scale.
///
/// Match it without a wildcard, so that the compiler finds every place that must know a new
/// option. [`Override`] is not exhaustive, so each option has a variant of its own here.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FinalReason {
    /// The decision kept the replica count, and no option changed that.
    Hold(Hold),
    /// The schedule required more replicas.
    Schedule,
    /// The fallback required more replicas.
    Fallback,
    /// Busy pods prevented a scale-down, or a part of it.
    BusyPods,
    /// The option `paused` prevented scaling.
    Pause,
}

impl FinalReason {
    /// The name in records and reports, such as `inside-tolerance` or `option-paused`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Hold(hold) => hold.id(),
            Self::Schedule => Override::Schedule.id(),
            Self::Fallback => Override::Fallback.id(),
            Self::BusyPods => Override::Busy.id(),
            Self::Pause => Override::Pause.id(),
        }
    }

    /// The reason with this name; `None` if this version doesn't know it.
    pub fn of_id(id: &str) -> Option<Self> {
        let holds = Hold::ALL.into_iter().map(Self::Hold);
        let options = Override::ALL.into_iter().map(Self::of_option);
        holds.chain(options).find(|reason| reason.id() == id)
    }

    /// The reason of a sync in which this option chose the replica count.
    pub const fn of_option(option: Override) -> Self {
        match option {
            Override::Schedule => Self::Schedule,
            Override::Fallback => Self::Fallback,
            Override::Busy => Self::BusyPods,
            Override::Pause => Self::Pause,
        }
    }

    /// An option that changes the replica count clears `hold`, and reports itself in a condition.
    fn of(hold: Option<Hold>, conditions: &[Condition]) -> Option<Self> {
        let option = || overridden(conditions).map(|(option, _)| Self::of_option(option));
        hold.map(Self::Hold).or_else(option)
    }
}

impl Decision {
    /// The reason for its result; `None` if it scales, and no option chose the replica count.
    pub fn final_reason(&self) -> Option<FinalReason> {
        FinalReason::of(self.hold, &self.status.conditions)
    }
}

impl Outcome {
    /// The reason for its result; `None` if it scales, and no option chose the replica count.
    pub fn final_reason(&self) -> Option<FinalReason> {
        FinalReason::of(self.hold, &self.status.conditions)
    }
}
