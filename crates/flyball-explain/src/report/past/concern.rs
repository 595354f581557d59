//! What makes a stretch stand out, and how much. That decides which stretches keep their own lines, and which one is the worst.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use flyball_core::time::Span;

use super::reason::Reason;
use super::stretch::{Kind, Stretch, Writer};
use super::times::MINUTE_MS;
use crate::words::{count, span};

/// Stretches with the same concern are one episode if they are at most this far apart.
const APART_MS: i64 = 15 * MINUTE_MS;
/// An edit or a change weighs as much as a stretch of this length.
const EVENT_MS: i64 = 2 * MINUTE_MS;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Concern {
    FailingScale,
    FailingMetrics,
    Stuck,
    AtMax,
    OtherWriter,
    UnreadyPods,
    DelayedScaleUp,
    Off,
    Frozen,
    Gap,
    Pause,
    Edit,
    /// A scale-up by half or more.
    Jump,
}

/// Stretches with one concern that are close to each other.
pub(super) struct Episode {
    pub(super) concern: Concern,
    /// Their positions, including those of the stretches between them.
    pub(super) stretches: Range<usize>,
    weight: i64,
}

impl Concern {
    pub(super) fn of(stretch: &Stretch) -> Vec<Self> {
        let is_jump = |(from, to): (i32, i32)| to - from >= (from / 2).max(3);

        match stretch.kind {
            Kind::Stay {
                reason,
                lacks_pods,
                is_frozen,
            } => {
                let mut all = Vec::from_iter(Self::of_reason(reason, stretch.length_ms()));
                all.extend(lacks_pods.then_some(Self::UnreadyPods));
                all.extend(is_frozen.then_some(Self::Frozen));
                all
            }
            Kind::Change(Writer::Other) => vec![Self::OtherWriter],
            Kind::Change(_) if stretch.counts.is_some_and(is_jump) => vec![Self::Jump],
            Kind::Change(_) => Vec::new(),
            Kind::Edit => vec![Self::Edit],
            Kind::Gap => vec![Self::Gap],
            Kind::Pause => vec![Self::Pause],
        }
    }

    const fn of_reason(reason: Reason, length_ms: i64) -> Option<Self> {
        match reason {
            Reason::ScaleFailed => Some(Self::FailingScale),
            Reason::MetricsFailed | Reason::OneMetricFailed => Some(Self::FailingMetrics),
            Reason::Unsynced | Reason::RepeatedAction => Some(Self::Stuck),
            Reason::Max | Reason::AtMax => Some(Self::AtMax),
            Reason::UpPolicy | Reason::UpWindow => Some(Self::DelayedScaleUp),
            // KEDA's series are scraped at other times than the replicas.
            Reason::KedaActive if length_ms > EVENT_MS => Some(Self::DelayedScaleUp),
            Reason::Off => Some(Self::Off),
            Reason::KedaPaused => Some(Self::Pause),
            _ => None,
        }
    }

    /// Whether it is known to be bad.
    pub(super) fn is_trouble(self) -> bool {
        self <= Self::Off
    }

    fn weight(self, stretch: &Stretch) -> i64 {
        match self {
            Self::FailingScale | Self::FailingMetrics | Self::Stuck | Self::AtMax => {
                4 * stretch.length_ms()
            }
            Self::OtherWriter | Self::Edit => 4 * EVENT_MS,
            Self::UnreadyPods | Self::Gap => 2 * stretch.length_ms(),
            Self::DelayedScaleUp | Self::Off | Self::Frozen | Self::Pause => stretch.length_ms(),
            Self::Jump => EVENT_MS / 4,
        }
    }

    /// Says how much of it these stretches have; `None` if they have none, or if their replica counts say it.
    pub(super) fn clause(self, stretches: &[Stretch]) -> Option<String> {
        let own = stretches.iter().filter(|one| Self::of(one).contains(&self));
        let times = own.clone().count() as i64;
        let time = match own.map(Stretch::length_ms).reduce(|sum, next| sum + next)? {
            0 => "one scrape".to_owned(),
            length_ms => span(Span(length_ms + 500)),
        };

        Some(match self {
            Self::FailingScale => format!("the scale could not be read or written for {time}"),
            Self::FailingMetrics => format!("metrics were missing for {time}"),
            Self::Stuck => format!("the controller made no progress for {time}"),
            Self::AtMax => format!("at maxReplicas for {time}"),
            Self::OtherWriter => format!("probably {} by another writer", count(times, "change")),
            Self::UnreadyPods => format!("pods were not ready for {time}"),
            Self::DelayedScaleUp => format!("a scale-up was probably delayed for {time}"),
            Self::Off => format!("at zero replicas for {time}"),
            Self::Frozen => format!("the status did not change at all for {time}"),
            Self::Gap => format!("Prometheus has no samples for {time}"),
            Self::Pause => format!("the ScaledObject was paused for {time}"),
            Self::Edit => format!("{} of the spec", count(times, "edit")),
            Self::Jump => return None,
        })
    }
}

/// Returns the episodes, the weightiest first.
pub(super) fn episodes(stretches: &[Stretch]) -> Vec<Episode> {
    let mut by_concern: BTreeMap<Concern, Vec<Episode>> = BTreeMap::new();

    for (index, stretch) in stretches.iter().enumerate() {
        let is_near = |episode: &Episode| {
            stretch.since_ms - stretches[episode.stretches.end - 1].until_ms <= APART_MS
        };

        for concern in Concern::of(stretch) {
            let episodes = by_concern.entry(concern).or_default();
            let weight = concern.weight(stretch);
            match episodes.last_mut() {
                Some(last) if is_near(last) => {
                    last.stretches.end = index + 1;
                    last.weight += weight;
                }
                _ => episodes.push(Episode {
                    concern,
                    stretches: index..index + 1,
                    weight,
                }),
            }
        }
    }

    let mut all: Vec<_> = by_concern.into_values().flatten().collect();
    all.sort_by_key(|episode| Reverse(episode.weight));
    all
}
