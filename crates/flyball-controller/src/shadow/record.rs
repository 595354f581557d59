//! The comparison of one HPA: the last published decision, what the shadow saw, and how often both
//! agreed.
//!
//! **Bound:** one record for each HPA, which is removed with the HPA.

mod search;
mod skips;

use std::collections::BTreeMap;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus};
use flyball_core::history::History;
use flyball_core::outcome::Slot;
use flyball_core::policy::Policy;
use flyball_core::release::Release;
use flyball_core::time::{Instant, Span};
use flyball_hpa::reading::Gathered;

use crate::metrics::totals::{self, KnownTotal};
use crate::schedule::adapter_budget::reads::reported_error;
use crate::shadow::cause::Cause;
use crate::shadow::past::{self, Past};
use crate::shadow::published::{self, Published};
use crate::shadow::release;
use crate::shadow::replay::{Question, Sight};
use crate::shadow::settings::Evidence;
use skips::SkippedSyncs;

/// **Bound:** by how many seconds a status can be late on a busy cluster.
const SECONDS_LATE_MAX: i64 = 5;

/// What all HPAs share: the sync period, and what is known about the other controller's settings.
#[derive(Debug)]
pub(super) struct Common<'a> {
    pub(super) period: Span,
    pub(super) evidence: &'a mut [Evidence],
    pub(super) other_is_slower: bool,
    /// The cluster's release, or the shadow's own if that is not known.
    pub(super) release: Release,
}

/// One HPA. **Bound:** one waiting decision, two sights, one count for each cause, and its past.
#[derive(Debug)]
pub(super) struct Record {
    pub(super) since: Instant,
    pub(super) policy: Policy,
    pub(super) status: HorizontalPodAutoscalerStatus,
    pub(super) changed_at: Option<Instant>,
    /// When the spec was changed, as long as the other controller may not have synced since.
    pub(super) unseen_edit: Option<Instant>,
    pub(super) last: Option<Published>,
    pub(super) last_at: Instant,
    pub(super) past: Past,
    /// Whether there may have been decisions that no status showed.
    pub(super) has_gap: bool,
    skips: SkippedSyncs,
    /// When the last sync of the shadow was, and the time between its last two syncs.
    synced_at: Option<Instant>,
    pub(super) pace: Span,
    /// Whether a decision was published after the shadow's last sync.
    is_fresh: bool,
    /// Whether the shadow's last sync decided on a different replica count than the published one.
    in_doubt: bool,
    waiting: Option<PendingDecision>,
    sight: Option<Sight>,
    /// The last total of each metric that the shadow has read with the present spec, by its index.
    totals: BTreeMap<usize, i64>,
    /// The replicas that the last sync of the shadow decided on; `None` if it has failed.
    decided: Option<i32>,
    pub(super) decisions: u64,
    pub(super) agreed: u64,
    pub(super) not_compared: u64,
    pub(super) differences: BTreeMap<Cause, (u64, Disagreement)>,
}

/// A published decision that the shadow cannot explain yet. Its next sync may.
#[derive(Debug)]
struct PendingDecision {
    /// The spec that it was made with.
    policy: Policy,
    published: Published,
    before: Before,
    at: Instant,
}

impl PendingDecision {
    /// How it differs from the replica count that the shadow has decided on.
    const fn difference(&self, shadow: i32) -> Disagreement {
        Disagreement {
            at: self.at,
            from: self.published.from,
            other: self.published.to,
            shadow,
        }
    }
}

/// What a sync of the shadow saw, and the replicas that it decided on; `None` if it has failed.
type OwnSync<'a> = (&'a Sight, Option<i32>);

/// What the other controller had done before this decision.
#[derive(Clone, Debug)]
struct Before {
    history: History,
    desired: i32,
}

/// One difference.
#[derive(Clone, Copy, Debug)]
pub(super) struct Disagreement {
    pub(super) at: Instant,
    pub(super) from: i32,
    pub(super) other: i32,
    pub(super) shadow: i32,
}

impl Record {
    pub(super) fn new(
        policy: Policy,
        status: HorizontalPodAutoscalerStatus,
        past: Past,
        now: Instant,
    ) -> Self {
        Self {
            since: now,
            policy,
            status,
            changed_at: None,
            unseen_edit: None,
            last: None,
            last_at: now,
            past,
            has_gap: false,
            skips: SkippedSyncs::default(),
            synced_at: None,
            pace: Span::default(),
            is_fresh: false,
            in_doubt: false,
            waiting: None,
            sight: None,
            totals: BTreeMap::new(),
            decided: None,
            decisions: 0,
            agreed: 0,
            not_compared: 0,
            differences: BTreeMap::new(),
        }
    }

    /// Called when the spec has changed.
    pub(super) fn edit(&mut self, policy: Policy, at: Instant) {
        self.policy = policy;
        self.changed_at = Some(at);
        self.unseen_edit = Some(at);
        self.in_doubt = false;
        self.totals.clear();
    }

    /// The total of a metric in the status of `hpa`, or else the last one. `None` for other metrics, and if the shadow has not read it yet.
    pub(super) fn known_total(
        &self,
        hpa: &HorizontalPodAutoscaler,
        index: usize,
    ) -> Option<KnownTotal> {
        let metric = self.policy.metrics.get(index)?;
        if !metric.is_external() && !metric.is_object() {
            return None;
        }

        let last = self.totals.get(&index).copied().map(KnownTotal::Exact);
        let status = &hpa.status;
        let entry = status.current_metrics.get(index);
        let slot = entry.map_or(Slot::Empty, published::slot);
        if slot == Slot::Empty && reported_error(hpa, index).is_some() {
            return Some(KnownTotal::Failed);
        }

        // After an edit, the entry may be that of another metric.
        let of_status = KnownTotal::of_slot(slot, status.current_replicas, status.desired_replicas);
        last.map(|last| {
            of_status
                .filter(|_| self.unseen_edit.is_none())
                .unwrap_or(last)
        })
    }

    /// Called when the status shows no decision.
    pub(super) fn withdraw(&mut self) {
        self.in_doubt &= self.last.take().is_none();
    }

    /// Called when a decision becomes visible at `at`, while `status` is still the one before it.
    pub(super) fn publish(&mut self, published: Published, at: Instant, common: &mut Common<'_>) {
        if let Some(waiting) = self.waiting.take() {
            self.judge(&waiting, None, common);
        }
        if self.last.as_ref().is_some_and(|last| !last.is_clamped()) {
            self.past
                .end_repeats(at.minus(common.period).max(self.last_at));
        }
        if std::mem::take(&mut self.has_gap) {
            self.past.miss(&self.policy, at);
        }

        let effect = Span(past::longest(&self.policy).0 + common.period.0);
        self.skips.add_decision(&published, at, effect);

        let before = Before {
            history: self.past.history().clone(),
            desired: self.last.as_ref().map_or(published.from, |last| last.to),
        };
        self.last = Some(published.clone());
        // A decision depends on the condition that the status had before it.
        let asleep = published.asleep || published::is_asleep(&self.status);
        let waiting = PendingDecision {
            policy: self.policy.clone(),
            published: Published {
                asleep,
                ..published
            },
            before,
            at,
        };

        let Published { from, to, .. } = waiting.published;
        let sights: Vec<&Sight> = self.sight.iter().collect();
        let recommended = self.recommended(&waiting, &sights, common).unwrap_or(to);
        self.past.seed(from, at);
        if !waiting.published.is_clamped() {
            self.past.recommend(&self.policy, recommended, at);
        }
        self.past.scale(&self.policy, (from, to), at);

        self.last_at = at;
        self.is_fresh = true;
        self.in_doubt = false;
        self.unseen_edit = None;
        self.waiting = Some(waiting);
    }

    /// Called after a sync of the shadow, which would scale the target to `shadow` replicas; `None` if it has failed.
    pub(super) fn sync(
        &mut self,
        sight: Sight,
        shadow: Option<i32>,
        at: Instant,
        common: &mut Common<'_>,
    ) {
        if let Some(before) = self.synced_at.replace(at) {
            self.pace = at.since(before);
        }
        if self.changed_at.is_none_or(|changed| changed <= at) {
            let readings = sight.readings.iter().enumerate();
            let read = readings
                .filter_map(|(index, one)| Some((index, totals::of_reading(&one.gathered)?)));
            self.totals.extend(read);
        }

        self.end_edit(at, common);
        if let Some(waiting) = self.waiting.take() {
            self.judge(&waiting, Some((&sight, shadow)), common);
        } else if !self.is_fresh && self.unseen_edit.is_none() {
            match self.last.clone() {
                Some(last) => self.compare_standing(&last, &sight, shadow, at, common),
                None => self.compare_failure(&sight, shadow, at, common),
            }
        }
        self.is_fresh = false;
        self.skips.is_skipping = false;
        self.decided = shadow;
        self.sight = Some(sight);
    }

    /// Called if the shadow has skipped a sync. What it saw before is too old to explain a decision.
    pub(super) fn skip(&mut self) {
        self.waiting = None;
        self.sight = None;
        self.synced_at = None;
        self.in_doubt = false;
        self.skips.is_skipping = true;
        self.not_compared += 1;
    }

    /// Before Kubernetes 1.37, a controller sees a change of the spec only at its next sync, and writes no status if the result is
    /// the same. So one period after the change, the old status is also its decision with the new spec.
    fn end_edit(&mut self, now: Instant, common: &mut Common<'_>) {
        let seen = self.unseen_edit.map(|at| at.plus(self.period(common)));
        let is_due = |seen: &Instant| seen.plus(Span::seconds(SECONDS_LATE_MAX)) <= now;
        let Some(seen) = seen.filter(is_due) else {
            return;
        };
        self.unseen_edit = None;
        if let Some(last) = self.last.clone().filter(|last| last.from == last.to) {
            self.publish(last, seen, common);
        }
    }

    /// The status shows no decision. That is a difference if the other controller keeps failing, and the shadow doesn't.
    fn compare_failure(
        &mut self,
        sight: &Sight,
        shadow: Option<i32>,
        at: Instant,
        common: &Common<'_>,
    ) {
        let Some((message, shadow)) = published::failure(&self.status).zip(shadow) else {
            self.in_doubt = false;
            return;
        };

        let change = release::in_failure(common.release, &self.policy, message)
            .or_else(|| release::in_pods(common.release, &self.policy, &[sight]));

        // The other controller may recover at its next sync.
        if std::mem::replace(&mut self.in_doubt, true) {
            let size = sight.scale.spec;
            let why = change.map_or(Cause::OtherFails, Cause::Release);
            let difference = Disagreement {
                at,
                from: size,
                other: size,
                shadow,
            };
            self.differ(why, difference);
        }
    }

    /// The status has not changed for a whole period, so the other controller has made the same
    /// decision again.
    fn compare_standing(
        &mut self,
        last: &Published,
        sight: &Sight,
        own: Option<i32>,
        at: Instant,
        common: &mut Common<'_>,
    ) {
        let periods = at.since(self.last_at).0 / common.period.0.max(1);
        let repeated = Span(periods.saturating_mul(common.period.0));
        self.past.repeat(self.last_at.plus(repeated));

        if !self.skips.is_comparable(at) {
            self.not_compared += 1;
            return;
        }

        let failure = self.own_failure(sight, own.is_none(), last, common);
        let shadow = own.unwrap_or(sight.scale.spec);
        if shadow == last.to && sight.scale.spec == last.to && failure.is_none() {
            self.in_doubt = false;
            self.agree();
            return;
        }

        // The other controller may see the same change only at its next sync.
        if !std::mem::replace(&mut self.in_doubt, true) {
            return;
        }

        let standing = PendingDecision {
            policy: self.policy.clone(),
            published: Published {
                from: last.to,
                ..last.clone()
            },
            before: Before {
                history: self.past.history().clone(),
                desired: last.to,
            },
            at,
        };

        let why = if let Some(failure) = failure {
            failure
        } else if sight.scale.spec != last.to {
            Cause::ScaledByOther
        } else if common.other_is_slower {
            Cause::SyncPeriod
        } else if !sight.values.is_empty() && sight.values != last.values {
            release::in_decision(common.release, &self.question(&standing, common), &[sight])
                .or_else(|| release::in_pods(common.release, &self.policy, &[sight]))
                .map_or(Cause::OtherSample, Cause::Release)
        } else {
            self.why(&standing, &[sight], shadow, common)
        };
        self.differ(why, standing.difference(shadow));
    }

    /// Why the shadow has no result, or none for a metric, where the other controller has one.
    fn own_failure(
        &self,
        sight: &Sight,
        has_failed: bool,
        published: &Published,
        common: &Common<'_>,
    ) -> Option<Cause> {
        if misses_metric(sight, published) {
            return Some(Cause::MissingMetric);
        }
        let mut pairs = sight.values.iter().zip(&published.values);
        let lacks = pairs.any(|(own, other)| *own == Slot::Empty && *other != Slot::Empty);
        (has_failed || lacks).then(|| {
            release::in_pods(common.release, &self.policy, &[sight])
                .map_or(Cause::ShadowFails, Cause::Release)
        })
    }

    /// Why the shadow could not have made a published decision, whatever the same values would give.
    fn one_sided(
        &self,
        waiting: &PendingDecision,
        after: &Sight,
        shadow: Option<i32>,
        common: &Common<'_>,
    ) -> Option<Cause> {
        let published = &waiting.published;
        if waiting.policy != self.policy {
            return None;
        }

        let Some(failure) = self.own_failure(after, shadow.is_none(), published, common) else {
            let is_kept = published.from == published.to && after.scale.spec == published.to;
            let differs = is_kept && shadow != Some(published.to);
            let change = || release::in_pods(common.release, &self.policy, &[after]);
            return differs.then(change)?.map(Cause::Release);
        };

        // In its first sync, a controller may not know yet that another HPA selects the same pods.
        if failure == Cause::ShadowFails && waiting.before.history.recommendations.is_none() {
            return None;
        }

        // Pods may have changed since the other controller saw them, so one failure proves little.
        let fails = |before| self.own_failure(before, self.decided.is_none(), published, common);
        let is_lasting = self.sight.as_ref().is_none_or(|one| fails(one).is_some());
        (is_lasting || failure == Cause::MissingMetric).then_some(failure)
    }

    /// Compares a published decision with the shadow's decision from the same values.
    fn judge(
        &mut self,
        waiting: &PendingDecision,
        after: Option<OwnSync<'_>>,
        common: &mut Common<'_>,
    ) {
        if let Some((sight, shadow)) = after
            && let Some(why) = self.one_sided(waiting, sight, shadow, common)
        {
            self.differ(
                why,
                waiting.difference(shadow.unwrap_or(waiting.published.from)),
            );
            return;
        }

        let before = self.sight.clone();
        let mut sights: Vec<&Sight> = before.iter().chain(after.unzip().0).collect();
        // The pods belong to the values, so try a sight with the published values first.
        sights.sort_by_key(|sight| sight.values != waiting.published.values);
        let Some(answer) = self.question(waiting, common).answer(&sights) else {
            return;
        };

        if !self.skips.is_comparable(waiting.at) {
            self.not_compared += u64::from(after.is_some());
        } else if answer.desired == waiting.published.to {
            for index in 0..common.evidence.len() {
                if common.evidence[index].is_suspected() {
                    self.weigh(index, waiting, &sights, common);
                }
            }
            self.agree();
        } else {
            let why = self.why(waiting, &sights, answer.desired, common);
            self.differ(why, waiting.difference(answer.desired));
        }

        // The sight after the decision may explain it better than the one before it.
        if let Some(recommended) = self.recommended(waiting, &sights, common) {
            self.past.correct(recommended, waiting.at);
        }
    }

    /// What the other controller recommended, as far as its settings are known.
    fn recommended(
        &self,
        waiting: &PendingDecision,
        sights: &[&Sight],
        common: &Common<'_>,
    ) -> Option<i32> {
        let mut policy = release::policy_in(common.release, &waiting.policy);
        for evidence in common.evidence.iter() {
            policy = evidence.believed(&policy).unwrap_or(policy);
        }
        let question = Question {
            policy: &policy,
            ..self.question(waiting, common)
        };
        Some(question.answer(sights)?.recommended?.max(0))
    }

    fn question<'a>(&self, waiting: &'a PendingDecision, common: &Common<'_>) -> Question<'a> {
        Question {
            policy: &waiting.policy,
            published: &waiting.published,
            desired_before: waiting.before.desired,
            history: &waiting.before.history,
            at: waiting.at,
            slack: self.period(common),
        }
    }

    /// The sync period; more if the shadow itself is late.
    fn period(&self, common: &Common<'_>) -> Span {
        common.period.max(self.pace)
    }

    fn agree(&mut self) {
        self.decisions += 1;
        self.agreed += 1;
    }

    fn differ(&mut self, why: Cause, last: Disagreement) {
        self.decisions += 1;
        let (count, latest) = self.differences.entry(why).or_insert((0, last));
        *count += 1;
        *latest = last;
    }
}

/// Whether the shadow could not read a metric for which the other controller has a value.
fn misses_metric(sight: &Sight, published: &Published) -> bool {
    let pairs = sight.readings.iter().zip(&published.values);
    pairs
        .filter(|(_, value)| **value != Slot::Empty)
        .any(|(timed, _)| matches!(timed.gathered, Gathered::Unavailable(_)))
}
