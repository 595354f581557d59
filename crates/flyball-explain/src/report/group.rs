//! The heading under which a summary lists an autoscaler. `explain`, `doctor` and the web UI all take it from here.

use std::fmt;

use flyball_core::final_reason::FinalReason;
use flyball_core::step::Hold;

use crate::report::Report;
use crate::report::explanation::Explanation;
use crate::state::State;
use crate::statement::Id;
use crate::view::View;

/// How an autoscaler is doing, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    /// There is harm now. Only this changes the exit code of `doctor`.
    Problem(State),
    /// The load needs more replicas, and a window, a policy or an unready pod makes it wait.
    Delayed,
    /// Something can do harm later, or may be intended.
    Risk,
    /// There is too little evidence.
    Unknown,
    /// The workload was set to zero more than a day ago, and no work waits for it.
    LongOff,
    /// The pods and metrics were read and show no symptom, and no rule has a finding.
    Healthy,
}

impl Group {
    /// The group of an autoscaler.
    pub fn of(report: &Report) -> Self {
        report.grounds.assess().group
    }

    pub(crate) const fn is_problem(self) -> bool {
        matches!(self, Self::Problem(_))
    }

    pub(crate) fn of_explanation(explanation: &Explanation) -> Self {
        Self::new(explanation.state, &explanation.answer.ids)
    }

    /// `ids` are those of the answer.
    pub(crate) fn new(state: State, ids: &[&str]) -> Self {
        match state {
            _ if state < State::Unknown => Self::Problem(state),
            _ if Id::ScaleUpDelayed.is_in(ids) => Self::Delayed,
            _ if Id::Doubtful.is_in(ids) => Self::Risk,
            State::Fine => Self::Healthy,
            _ => Self::Unknown,
        }
    }

    /// The nearest state, which is only `Fine` for a healthy autoscaler.
    pub const fn state(self) -> State {
        match self {
            Self::Problem(state) => state,
            Self::Delayed | Self::Risk | Self::Unknown => State::Unknown,
            Self::LongOff => State::Off,
            Self::Healthy => State::Fine,
        }
    }
}

impl fmt::Display for Group {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Problem(State::AtMaximum) => f.write_str("At maximum"),
            Self::Problem(State::Overridden) => f.write_str("Other writer"),
            Self::Delayed => f.write_str("Delayed"),
            Self::Risk => f.write_str("Risk"),
            _ => self.state().fmt(f),
        }
    }
}

/// Whether only a window or a policy keeps this decision from scaling up.
pub(crate) fn is_delayed(view: &View<'_>) -> bool {
    let waits = match view.verdict.outcome.final_reason() {
        Some(FinalReason::Hold(hold)) => {
            matches!(hold, Hold::StabilizationWindow | Hold::RateLimit)
        }
        Some(
            FinalReason::Schedule
            | FinalReason::Fallback
            | FinalReason::BusyPods
            | FinalReason::Pause,
        )
        | None => false,
    };
    waits && view.recommended > Some(view.from()) && view.from() < view.inputs.policy.replicas_max
}
