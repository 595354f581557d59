//! Whether an autoscaler needs somebody.

use std::fmt;

use flyball_core::behavior::bounds::Limit;
use flyball_core::step::Hold;
use serde::Serialize;

use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::status::{End, Status};
use crate::input::gaps::Gap;
use crate::input::served::Answer;
use crate::statement::Id;
use crate::view::View;

/// What is wrong with an autoscaler, the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// Its target, its pods or a metric can't be read.
    Failing,
    /// The load needs more than `maxReplicas`.
    AtMaximum,
    /// Somebody else writes the number of replicas, too.
    Overridden,
    /// It grows and shrinks all the time.
    Flapping,
    /// The target was set to 0 replicas.
    Off,
    /// There are no figures to decide with, or no conditions that say whether it works.
    Unknown,
    /// No problem was found.
    Fine,
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Failing => "Failing",
            Self::AtMaximum => "At the maximum, and the load needs more",
            Self::Overridden => "Also changed by a user or another controller",
            Self::Flapping => "Up and down",
            Self::Off => "Switched off",
            Self::Unknown => "Not known",
            Self::Fine => "No problem found",
        })
    }
}

impl State {
    /// What the status shows. Only conditions can show that nothing is wrong.
    pub(crate) fn observed(status: &Status<'_>, last: &LastSync) -> Self {
        let is_above = status.asks_above_max();
        let is_full = is_above && status.current == status.max;
        let is_complete = status.is_clamped() == Some(true)
            || status.limit().is_some() && !status.gaps.has(Gap::Metrics);
        match (status.end(), status.limit()) {
            _ if last.has(Cause::Failure) || status.failure().is_some() => Self::Failing,
            (End::Paused, _) => Self::Off,
            (_, Some(Limit::Max)) if is_above || !last.has(Cause::Window) => Self::AtMaximum,
            (End::Unknown | End::Kept(None), None) if is_full => Self::AtMaximum,
            (End::Kept(_) | End::Scaled, _) if is_complete => Self::Fine,
            _ => Self::Unknown,
        }
    }

    /// `said` are the ids of all statements.
    pub(crate) fn new(view: &View<'_>, said: &[&str]) -> Self {
        let hold = view.hold();
        let has_failed = view
            .metrics
            .iter()
            .any(|metric| metric.failure.is_some() && !matches!(metric.answer, Answer::Unknown));
        let is_stuck = matches!(
            hold,
            Some(Hold::Selector | Hold::ScaleUnreadable | Hold::TargetTaken)
        );

        if view.verdict.from.is_none() && !Id::TargetUnreadable.is_in(said) {
            Self::Unknown
        } else if view.verdict.from.is_none()
            || is_stuck
            || has_failed
            || Id::MetricFailed.is_in(said)
        {
            Self::Failing
        } else if hold == Some(Hold::BoundMax)
            || view.limited.is_some_and(|limited| limited.by == Limit::Max)
                && view.recommended > Some(view.inputs.policy.replicas_max)
        {
            Self::AtMaximum
        } else if hold == Some(Hold::Paused) {
            Self::Off
        } else if view.metrics.iter().any(|metric| metric.failure.is_some()) {
            Self::Unknown
        } else {
            Self::Fine
        }
    }
}
