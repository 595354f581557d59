//! Searches for the cause of a difference: it repeats the decision with other pods, at another time and with other settings.

use flyball_core::time::Span;
use flyball_hpa::reading::Gathered;

use super::{Common, PendingDecision, Record, SECONDS_LATE_MAX};
use crate::shadow::cause::Cause;
use crate::shadow::published::Influence;
use crate::shadow::release;
use crate::shadow::replay::{PodsBetween, Question, Sight};

/// **Bound:** how many states of the pods between two syncs are tried.
const PODS_TRIED_MAX: i64 = 12;

impl Record {
    /// Why the same values led to different replicas.
    pub(super) fn why(
        &self,
        waiting: &PendingDecision,
        sights: &[&Sight],
        shadow: i32,
        common: &mut Common<'_>,
    ) -> Cause {
        let PendingDecision { published, at, .. } = waiting;
        let question = self.question(waiting, common);
        if let Some(change) = release::in_decision(common.release, &question, sights) {
            return Cause::Release(change);
        }

        let recently = at.minus(self.period(common)).minus(self.period(common));
        if !published.current_spec || self.changed_at.is_some_and(|changed| changed >= recently) {
            return Cause::ChangedInBetween;
        }

        let low = published.from.min(shadow);
        let high = published.from.max(shadow);
        let moved_less = (low..=high).contains(&published.to);
        if !self.past.is_complete(*at) && published.past != Influence::None && moved_less {
            return Cause::WindowNotSeen;
        }

        match release::in_pods(common.release, &waiting.policy, sights) {
            Some(change) => Cause::Release(change),
            None => self.cause(waiting, sights, common),
        }
    }

    /// The first of other pods, another time and other settings that explains the decision.
    fn cause(
        &self,
        waiting: &PendingDecision,
        sights: &[&Sight],
        common: &mut Common<'_>,
    ) -> Cause {
        if self.fits_pods_between(waiting, sights, common) {
            return Cause::OtherSample;
        }
        if self.fits_other_time(waiting, sights, common) {
            return Cause::OtherTime;
        }

        for index in 0..common.evidence.len() {
            if self.weigh(index, waiting, sights, common) {
                return common.evidence[index].cause();
            }
        }

        if waiting.published.from != waiting.before.desired {
            return Cause::ScaledByOther;
        }
        if self.fits_other_initialization(waiting, sights, common) {
            return Cause::InitializationPeriods;
        }
        Cause::Unexplained
    }

    /// Whether a different value of a setting leads to the published replicas.
    pub(super) fn weigh(
        &self,
        index: usize,
        waiting: &PendingDecision,
        sights: &[&Sight],
        common: &mut Common<'_>,
    ) -> bool {
        let question = self.question(waiting, common);
        common.evidence[index].weigh(&waiting.policy, |policy| {
            Question { policy, ..question }.explains(sights)
        })
    }

    /// Whether the pods changed between the two sights, and some state between them explains the decision.
    fn fits_pods_between(
        &self,
        waiting: &PendingDecision,
        sights: &[&Sight],
        common: &Common<'_>,
    ) -> bool {
        let from = i64::from(waiting.published.from);
        let (fewest, most) = sights
            .iter()
            .map(|sight| pods(sight))
            .fold((from, from), |(fewest, most), (counted, listed)| {
                (fewest.min(counted), most.max(listed))
            });
        let most = most.min(fewest + PODS_TRIED_MAX);
        let question = self.question(waiting, common);
        (fewest..=most).any(|counted| {
            (0..=most - counted).any(|unready| {
                let pods = PodsBetween { counted, unready };
                fewest < most && sights.iter().any(|sight| question.fits_with(sight, pods))
            })
        })
    }

    /// Whether the decision is explained if it was made some seconds earlier or later, when another
    /// window or policy applied.
    fn fits_other_time(
        &self,
        waiting: &PendingDecision,
        sights: &[&Sight],
        common: &Common<'_>,
    ) -> bool {
        let question = self.question(waiting, common);
        (1..=SECONDS_LATE_MAX).map(Span::seconds).any(|slack| {
            let question = Question { slack, ..question };
            question.explains(sights)
        })
    }

    /// Whether the decision is explained if the pods that the shadow leaves out as too young are
    /// counted, or the other way round.
    fn fits_other_initialization(
        &self,
        waiting: &PendingDecision,
        sights: &[&Sight],
        common: &Common<'_>,
    ) -> bool {
        let question = self.question(waiting, common);
        sights.iter().any(|sight| {
            let (_, listed) = pods(sight);
            let first = listed.saturating_sub(PODS_TRIED_MAX).max(1);
            (first..=listed).any(|counted| {
                let unready = listed - counted;
                question.fits_with(sight, PodsBetween { counted, unready })
            })
        })
    }
}

/// The smallest number of pods that count for a metric, and the number of all pods.
fn pods(sight: &Sight) -> (i64, i64) {
    let status = i64::from(sight.scale.status);
    let counts = sight
        .readings
        .iter()
        .filter_map(|timed| match &timed.gathered {
            Gathered::PerPod(groups) => Some((
                groups.counted().count,
                groups.listed() - groups.ignored().count,
            )),
            Gathered::Object(_, groups) | Gathered::External(_, groups) => {
                (groups.listed() > 0).then(|| (groups.running_and_ready(), groups.listed()))
            }
            Gathered::BadSelector(_) | Gathered::Unavailable(_) => None,
        });
    counts.fold((status, status), |(fewest, most), (counted, listed)| {
        (fewest.min(counted), most.max(listed))
    })
}
