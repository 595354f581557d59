//! The one measure that orders every overview, of the present and of the past. It knows symptoms, and no causes or names.

use std::mem::discriminant;

use flyball_core::time::Span;

use super::symptom::{JUMP_MIN, STANDING};
use crate::input::rescales::OFTEN;

/// A symptom that lasted this long has half of its weight.
const HALF_WEIGHT: Span = Span::seconds(300);
/// What users have lived with for long keeps this share of its weight.
const STANDING_SHARE: f64 = 0.25;
/// Further symptoms add this share of their weight, because they often follow from the worst one.
const FURTHER_SHARE: f64 = 0.25;

/// How badly a workload is hurt. An outage has 100.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Harm(u32);

/// What a symptom does to a workload. A `share` is one of its pods, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Effect {
    NotServing {
        share: f64,
    },
    Restarts {
        share: f64,
        times: u64,
    },
    AtCpuLimit {
        share: f64,
    },
    /// That memory is often a cache.
    AtMemoryLimit {
        share: f64,
    },
    /// The load is this multiple of its target.
    AboveTarget {
        ratio: f64,
    },
    /// The same for work that may only wait in a queue. A batch is far above the target, and hurts no pod.
    Backlog {
        ratio: f64,
    },
    /// The replicas changed suddenly.
    Jump {
        from: i32,
        to: i32,
    },
    /// The autoscaler can't see the load, or can't act on it.
    UnknownLoad,
    /// The replicas flap, or another writer keeps changing them.
    Unsteady,
    /// Scaling is hindered, and nothing shows how much that matters.
    Hindered,
    /// Something may do harm later, or was not read.
    Doubt,
}

/// How a symptom lies in time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Course {
    /// It is recent, or its age is not known.
    New,
    Standing,
    /// It is in the past.
    Lasted(Span),
}

impl Harm {
    /// A short symptom of the past needs this much to get a row.
    pub(crate) const NOTABLE: Self = Self(20);
    pub(crate) const OUTAGE: Self = Self(100);

    /// Whether the difference is more than a third of an outage.
    pub(crate) const fn is_far_above(self, other: Self) -> bool {
        self.0 > other.0 + Self::OUTAGE.0.div_ceil(3)
    }

    /// Only the worst symptom with each kind of effect counts.
    pub(crate) fn of(symptoms: impl IntoIterator<Item = (Effect, Course)>) -> Self {
        let mut weights: Vec<_> = symptoms
            .into_iter()
            .map(|(effect, course)| (discriminant(&effect), effect.weight() * course.factor()))
            .collect();
        weights.sort_by(|(_, one), (_, other)| other.total_cmp(one));

        let mut kinds = Vec::new();
        let mut total = 0.0;
        for (kind, weight) in weights {
            if !kinds.contains(&kind) {
                total += weight * if kinds.is_empty() { 1.0 } else { FURTHER_SHARE };
                kinds.push(kind);
            }
        }
        Self((100.0 * total).ceil() as u32)
    }
}

impl Effect {
    pub(crate) fn of_restarts(times: u64, pods: i64) -> Self {
        let share = share(times as i64, OFTEN as i64 * pods);
        Self::Restarts { share, times }
    }

    pub(crate) const fn is_rare_restart(self) -> bool {
        matches!(self, Self::Restarts { times, .. } if times < OFTEN)
    }

    fn weight(self) -> f64 {
        match self {
            Self::NotServing { share } => share,
            Self::Restarts { share, times } if times >= OFTEN => 0.7 * share,
            Self::Restarts { share, .. } | Self::AtMemoryLimit { share } => 0.1 * share,
            Self::AtCpuLimit { share } => 0.6 * share,
            Self::AboveTarget { ratio } => 0.8 * share_above(ratio),
            Self::Backlog { ratio } => 0.2 * share_above(ratio),
            Self::Jump { from, to } => {
                // The same factor matters less in a small workload.
                0.3 * share(from.abs_diff(to), from.max(to).saturating_add(JUMP_MIN))
            }
            Self::UnknownLoad => 0.35,
            Self::Unsteady => 0.3,
            Self::Hindered => 0.12,
            Self::Doubt => 0.02,
        }
    }
}

impl Course {
    /// The course of a symptom that is still there. This is the rule for what is old, now and in a timeline.
    pub(crate) fn of_age(age: Option<Span>) -> Self {
        if age > Some(STANDING) {
            Self::Standing
        } else {
            Self::New
        }
    }

    fn factor(self) -> f64 {
        match self {
            Self::New => 1.0,
            Self::Standing => STANDING_SHARE,
            Self::Lasted(time) => time.0 as f64 / (time.0 + HALF_WEIGHT.0) as f64,
        }
    }
}

/// The part of a load that is above its target.
fn share_above(ratio: f64) -> f64 {
    1.0 - 1.0 / ratio.max(1.0)
}

/// Returns a fraction from 0 to 1.
pub(crate) fn share(part: impl Into<i64>, whole: impl Into<i64>) -> f64 {
    (part.into() as f64 / whole.into().max(1) as f64).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::Course::{Lasted, New, Standing};
    use super::Effect::{AboveTarget, Hindered, Jump, NotServing, Restarts, UnknownLoad};
    use super::*;

    const OUTAGE: Effect = NotServing { share: 1.0 };

    #[test]
    fn large_new_and_long_symptoms_come_first() {
        let restarts = |times| Restarts { share: 1.0, times };
        let worst_first = [
            (OUTAGE, New),
            (OUTAGE, Lasted(Span::seconds(1800))),
            (restarts(9), New),
            (AboveTarget { ratio: 3.0 }, New),
            (UnknownLoad, New),
            (Jump { from: 10, to: 90 }, New),
            (OUTAGE, Lasted(Span::seconds(95))),
            (Effect::Backlog { ratio: 14.0 }, New),
            (Jump { from: 2, to: 9 }, New),
            (AboveTarget { ratio: 3.0 }, Standing),
            (Hindered, New),
            (restarts(1), New),
            (UnknownLoad, Lasted(Span::seconds(45))),
        ];

        for pair in worst_first.windows(2) {
            assert!(Harm::of([pair[0]]) > Harm::of([pair[1]]), "{pair:?}");
        }
    }

    #[test]
    fn only_a_symptom_of_another_kind_adds_harm() {
        let with = |effect| Harm::of([(OUTAGE, New), (effect, New)]);

        assert_eq!(with(NotServing { share: 0.5 }), Harm(100));
        assert!(with(UnknownLoad) > Harm(100));
    }
}
