//! The earliest time for an HPA's next sync in a round, so that it scales at the pace of Kubernetes.
//!
//! There, syncs are always a little more than a period apart. So a window or a scaling policy of four periods has ended at the fourth
//! sync. A round can come a moment sooner, and would miss that end by a whole period.

use std::cmp::Reverse;
use std::convert::identity;

use flyball_core::behavior::stabilize::Windows;
use flyball_core::history::History;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use flyball_hpa::lower;

use crate::key::ObjectKey;
use crate::sync::reconcile::Reconciler;
use crate::sync::remembered::Gist;

/// For an HPA whose sync has just ended; `None` if the next round may sync it at once. It is at most one and a half periods away.
pub(in crate::run) fn earliest_sync(
    reconciler: &Reconciler,
    key: &ObjectKey,
    period: Span,
) -> Option<Instant> {
    let now = Instant(reconciler.clock.now_ms());
    let policy = lower::policy(&*reconciler.cache.get(key)?, &reconciler.settings);

    let all = reconciler.remembered();
    let remembered = all.get(key)?;

    // Without `behavior`, each sync may double the replica count.
    let has_scaled_up = remembered.last.is_some_and(Gist::scales_up);
    let after_scale_up = has_scaled_up.then(|| now.plus(period));

    after_scale_up.max(nearest_end(&policy, &remembered.history, period, now))
}

/// The last end of a window or of a policy's period that is nearer to the next round than to the one after it.
fn nearest_end(policy: &Policy, history: &History, period: Span, now: Instant) -> Option<Instant> {
    let Windows { up, down } = Windows::of_policy(policy);
    let limits = policy_periods(policy, history)
        .chain(window(history, up, Reverse))
        .chain(window(history, down, identity));
    let ends = limits.map(|limit| limit.end(period));

    let latest = now.plus(period).plus(Span(period.0 / 2));
    ends.filter(|end| now < *end && *end <= latest).max()
}

/// A time in which a past change or recommendation limits the replica count.
struct TimeLimit {
    since: Instant,
    length: Span,
}

impl TimeLimit {
    /// When Kubernetes would first sync after it.
    fn end(&self, period: Span) -> Instant {
        let period_ms = period.0.max(1);
        let periods = (self.length.0 + period_ms - 1) / period_ms;
        self.since.plus(Span(periods * period_ms))
    }
}

/// The policies of both directions count both kinds of changes.
fn policy_periods(policy: &Policy, history: &History) -> impl Iterator<Item = TimeLimit> {
    let behavior = policy.behavior.iter();
    let policies = behavior.flat_map(|both| both.up.policies.iter().chain(&both.down.policies));

    policies.flat_map(|policy| {
        let changes = history.ups.iter().chain(&history.downs);
        changes.map(|change| TimeLimit {
            since: change.at,
            length: Span::seconds(policy.period_seconds.into()),
        })
    })
}

/// The window of the recommendation with the highest `rank`: the lowest one delays a scale-up, and the highest one a scale-down. `None` if
/// the newest recommendation is the same, so that nothing waits.
fn window<R: Ord>(history: &History, length: Span, rank: fn(i32) -> R) -> Option<TimeLimit> {
    let all = history.recommendations();
    let newest = all.iter().max_by_key(|one| one.at)?;

    let within = all.iter().filter(|one| one.at > newest.at.minus(length));
    let holding = within.max_by_key(|one| (rank(one.replicas), one.at))?;

    (holding.replicas != newest.replicas).then_some(TimeLimit {
        since: holding.at,
        length,
    })
}
