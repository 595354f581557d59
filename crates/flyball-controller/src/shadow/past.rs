//! The history of an HPA from the acting controller's view: its recommendations and changes, not
//! those of the shadow.

use flyball_core::history::{History, Recommendation, store_event};
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};

/// How much of the past is always kept, so that a window longer than the shadow's own can be
/// recognized.
const KEPT: Span = Span::seconds(900);

/// The past of one HPA. **Bound:** one recommendation for each change of it within twice the longest window.
#[derive(Clone, Debug, Default)]
pub(crate) struct Past {
    history: History,
    /// From this time on, the shadow has seen everything.
    complete_from: Option<Instant>,
}

impl Past {
    /// The past of an HPA first seen at `now` with `replicas`; `is_new` if there has been no
    /// decision yet.
    pub(crate) fn starting(policy: &Policy, replicas: i32, now: Instant, is_new: bool) -> Self {
        let mut history = History::default();
        let complete_from = if is_new {
            now
        } else {
            history.seed(replicas, now);
            now.plus(longest(policy))
        };
        Self {
            history,
            complete_from: Some(complete_from),
        }
    }

    /// The history in the form that decisions read.
    pub(crate) fn history(&self) -> &History {
        &self.history
    }

    /// Decisions before `now` were not seen.
    pub(crate) fn miss(&mut self, policy: &Policy, now: Instant) {
        self.complete_from = Some(now.plus(longest(policy)));
    }

    /// Whether everything that a decision at `now` depends on has been seen.
    pub(crate) fn is_complete(&self, now: Instant) -> bool {
        self.complete_from.is_none_or(|from| from <= now)
    }

    /// Records the replicas before the first decision about an HPA.
    pub(crate) fn seed(&mut self, replicas: i32, at: Instant) {
        self.history.seed(replicas, at);
    }

    /// The other controller made the same recommendation again at `at`; its status did not change.
    pub(crate) fn repeat(&mut self, at: Instant) {
        if let Some(last) = self.last() {
            last.at = last.at.max(at);
        }
    }

    /// A new status shows that the last recommendation was made until `at`. A sync just before that status has assumed one more.
    pub(super) fn end_repeats(&mut self, at: Instant) {
        if let Some(last) = self.last() {
            last.at = at;
        }
    }

    fn last(&mut self) -> Option<&mut Recommendation> {
        let list = self.history.recommendations.iter_mut().flatten();
        list.max_by_key(|one| one.at)
    }

    /// Records a new recommendation, and removes those that no decision needs any more.
    pub(crate) fn recommend(&mut self, policy: &Policy, replicas: i32, at: Instant) {
        let oldest = at.minus(KEPT.max(Span(longest(policy).0.saturating_mul(2))));
        let known = self.history.recommendations.get_or_insert_default();
        known.retain(|one| one.at >= oldest);
        // Of equal recommendations in a row only the last one matters. But the newest may still be corrected, so it replaces none yet.
        if let [.., before, last] = known[..]
            && before.replicas == last.replicas
        {
            known.remove(known.len() - 2);
        }
        known.push(Recommendation { replicas, at });
    }

    /// Replaces the recommendation made at `at` by a more exact one.
    pub(crate) fn correct(&mut self, replicas: i32, at: Instant) {
        let list = self.history.recommendations.iter_mut().flatten();
        if let Some(one) = list.filter(|one| one.at == at).last() {
            one.replicas = replicas;
        }
    }

    /// Records that the target was scaled.
    pub(crate) fn scale(&mut self, policy: &Policy, (from, to): (i32, i32), at: Instant) {
        let Some(behavior) = &policy.behavior else {
            return;
        };
        if to > from {
            let longest = behavior.up.longest_period();
            store_event(&mut self.history.ups, longest, to - from, at);
        } else if to < from {
            let longest = behavior.down.longest_period();
            store_event(&mut self.history.downs, longest, from - to, at);
        }
    }
}

/// How much of the past a decision with this policy depends on.
pub(super) fn longest(policy: &Policy) -> Span {
    let flag = policy.settings.downscale_window;
    let Some(behavior) = &policy.behavior else {
        return flag;
    };
    [
        behavior.up.window.unwrap_or_default(),
        behavior.down.window.unwrap_or(flag),
        behavior.up.longest_period(),
        behavior.down.longest_period(),
    ]
    .into_iter()
    .max()
    .unwrap_or(flag)
}

#[cfg(test)]
mod tests {
    use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
    use flyball_core::policy::Settings;

    use super::*;

    #[test]
    fn a_correction_keeps_the_recommendation_before_it() {
        let hpa = HorizontalPodAutoscaler::default();
        let policy = flyball_hpa::lower::policy(&hpa, &Settings::default());
        let mut past = Past::default();
        for at in [1000, 2000, 3000, 4000] {
            past.recommend(&policy, 4, Instant(at));
        }
        past.correct(3, Instant(4000));
        let known = past.history().recommendations.iter().flatten();
        let known: Vec<_> = known.map(|one| (one.replicas, one.at.0)).collect();
        assert_eq!(known, [(4, 3000), (3, 4000)]);
    }
}
