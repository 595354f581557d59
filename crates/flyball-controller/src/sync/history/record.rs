//! What is kept of one HPA, and when a sync has to wait for a write. No requests, and no clock.
//!
//! A new leader doesn't know the recommendations after the last write. Without a promise about them
//! it must assume the current replica count, as Kubernetes does, and the windows start anew. That
//! is always safe, so only an HPA that waits for a window gets a promise ([`Range`]), and an HPA at
//! rest needs no entry.

use std::cmp::Reverse;
use std::ops::RangeInclusive;

use flyball_core::behavior::stabilize::Windows;
use flyball_core::history::{History, Recommendation, ScaleEvent};
use flyball_core::outcome::Action;
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};

use super::format::{Entry, Range};

/// The longest period that a policy can have.
const PERIOD_MAX: Span = Span::seconds(1800);
/// A promise includes the recommendations of this part of the window, so that the usual noise doesn't break it.
const RECENT_PART: i64 = 5;

/// What a sync has decided.
pub(crate) struct Latest<'a> {
    pub(crate) uid: &'a str,
    pub(crate) policy: &'a Policy,
    /// With the recommendation of this sync.
    pub(crate) history: &'a History,
    /// The current replica count, if it is known.
    pub(crate) size: Option<i32>,
    /// The replica count that is about to be written.
    pub(crate) next_size: Option<i32>,
}

/// Pods that were added, or below zero removed, and when.
type Step = (i32, Instant);

#[derive(Debug, Default)]
pub(super) struct Record {
    uid: String,
    is_synced: bool,
    /// Only those that can still decide a window, the newest first.
    recommendations: Vec<Recommendation>,
    /// The promise that fits the last sync.
    fitting: Option<Range>,
    /// The promise of the next write, and of one that is under way.
    promised: Option<Range>,
    /// The promise in the ConfigMap.
    stored: Option<Range>,
    /// The replica count after the last sync, or after the step that is about to be made.
    replicas: Option<i32>,
    /// The replica counts that an earlier leader may have left, until a sync has read the scale.
    left: Option<RangeInclusive<i32>>,
    steps: Vec<Step>,
    /// The steps of earlier leaders.
    inherited: Vec<Step>,
    /// A step that is about to be made.
    pending: Option<i32>,
    /// How long a scaling action matters for a policy.
    period: Span,
}

impl Record {
    /// The record of an entry that was read at `now`.
    pub(super) fn of(entry: Entry, now: Instant) -> Self {
        // All of it is before `now`, which sets it apart from the steps of this leader.
        let at = |age: u32| now.minus(Span(age.max(1).into()));
        let recommendation = |(replicas, age)| Recommendation {
            replicas,
            at: at(age),
        };

        // Without the count in the entry, any that its recommendations explain is possible.
        let recommended = entry.recommendations.iter().map(|(replicas, _)| *replicas);
        let highest = entry
            .later
            .map(|later| recommended.fold(later.at_most, i32::max));
        let left = entry.replicas.map(|replicas| replicas..=replicas);

        let recommendations = entry.recommendations;
        let steps = entry.steps.into_iter();
        Self {
            uid: entry.uid,
            recommendations: recommendations.into_iter().map(recommendation).collect(),
            fitting: entry.later,
            promised: entry.later,
            stored: entry.later,
            replicas: entry.replicas,
            left: left.or_else(|| Some(0..=highest?)),
            inherited: steps.map(|(change, age)| (change, at(age))).collect(),
            period: PERIOD_MAX,
            ..Self::default()
        }
    }

    /// The entry for a write at `now`; `None` if a new leader would do the same without one.
    pub(super) fn entry(&self, now: Instant) -> Option<Entry> {
        let age = |at| u32::try_from(now.since(at).0.max(0)).unwrap_or(u32::MAX);
        let steps = self.inherited.iter().chain(&self.steps);
        let steps = steps.filter(|(_, at)| now.since(*at) < self.period);
        let steps = steps.map(|(change, at)| (*change, age(*at)));
        let recommendations = self.recommendations.iter();
        let recommendations = recommendations.filter(|_| self.promised.is_some());
        let mut entry = Entry {
            uid: String::new(),
            recommendations: recommendations
                .map(|one| (one.replicas, age(one.at)))
                .collect(),
            later: self.promised,
            replicas: self.promised.and(self.replicas),
            steps: steps.chain(self.pending.map(|step| (step, 0))).collect(),
        };
        (entry != Entry::default()).then(|| {
            entry.uid.clone_from(&self.uid);
            entry
        })
    }

    /// The history for the first sync, without the steps: see [`Self::inherit`].
    pub(super) fn restored(&self, read_at: Instant) -> Option<History> {
        let recommendations = self.promised.map(|later| {
            let assumed = later.at_least.into_iter().chain([later.at_most]);
            let at = read_at;
            let assumed = assumed.map(|replicas| Recommendation { replicas, at });
            let known = self.recommendations.iter().copied();
            known.chain(assumed).collect()
        });
        let history = History {
            recommendations,
            ..History::default()
        };
        (!self.is_synced).then_some(history)
    }

    /// See [`super::Keeper::was_scaled_meanwhile`].
    pub(super) fn was_scaled_meanwhile(&self, replicas: i32) -> bool {
        (self.left.as_ref()).is_some_and(|left| !left.contains(&replicas))
    }

    /// See [`super::Keeper::inherit`].
    pub(super) fn inherit(&self, history: &mut History, action: Action, read_at: Instant) -> bool {
        history.ups.retain(|event| event.at >= read_at);
        history.downs.retain(|event| event.at >= read_at);
        let is_up = action == Action::ScaleUp;
        let events = if is_up {
            &mut history.ups
        } else {
            &mut history.downs
        };
        let fits = |(change, _): &&Step| (*change > 0) == is_up;
        let inherited = self.inherited.iter().filter(fits);
        events.extend(inherited.map(|(change, at)| ScaleEvent {
            change: change.saturating_abs(),
            at: *at,
            outdated: false,
        }));
        !self.inherited.is_empty()
    }

    /// Takes over what a sync has decided. Returns whether it has to be stored now.
    pub(super) fn update(&mut self, latest: &Latest<'_>, read_at: Instant) -> bool {
        let Latest {
            policy, history, ..
        } = latest;
        latest.uid.clone_into(&mut self.uid);
        self.is_synced = true;
        let periods = policy.behavior.iter().flat_map(|one| [&one.up, &one.down]);
        let periods = periods.map(flyball_core::policy::Rules::longest_period);
        self.period = periods.max().unwrap_or_default();
        let ups = history.ups.iter().map(|one| (one.change, one.at));
        let downs = history.downs.iter().map(|one| (-one.change, one.at));
        self.steps = ups.chain(downs).filter(|(_, at)| *at >= read_at).collect();
        let sizes = latest.next_size.zip(latest.size);
        let step = sizes.map(|(to, from)| to.saturating_sub(from));
        self.pending = step.filter(|_| policy.behavior.is_some());
        let before = self.replicas;
        self.replicas = latest.next_size.or(latest.size).or(before);
        self.left.take_if(|_| latest.size.is_some());
        let is_scaled = self.replicas != before && self.promised.or(self.stored).is_some();

        let windows = Windows::of_policy(policy);
        self.recommendations = deciding(history.recommendations(), windows);
        self.fitting = fitting(&self.recommendations, windows, latest);
        let newest = self.recommendations.first().map(|one| one.replicas);
        if let Some(at) = self.recommendations.first().map(|one| one.at) {
            self.inherited.retain(|step| at.since(step.1) < self.period);
        }
        let is_broken = |range: Range| newest.is_none_or(|newest| range.with(newest) != range);
        let is_broken = self.promised.into_iter().chain(self.stored).any(is_broken);
        self.promised = self.promised.zip(newest).map(|(all, one)| all.with(one));
        self.pending.is_some() || is_broken || is_scaled
    }

    /// Makes the promise that fits now. Called now and then, because each promise can cause another write.
    pub(super) fn renew(&mut self) {
        self.promised = self.fitting;
    }

    /// Notes a write. One that has failed may have been executed, so then both promises count.
    pub(super) fn was_written(&mut self, entry: Option<&Entry>, has_succeeded: bool) {
        let old = self.stored.filter(|_| !has_succeeded);
        let both = old.into_iter().chain(entry.and_then(|entry| entry.later));
        self.stored = both.reduce(|one, other| Range {
            at_least: one.at_least.max(other.at_least),
            at_most: one.at_most.min(other.at_most),
        });
    }

    /// Whether it is of this HPA, and not of an earlier one with the same name.
    pub(super) fn is_of(&self, uid: &str) -> bool {
        self.uid == uid
    }

    /// Whether this leader has synced the HPA.
    pub(super) fn is_synced(&self) -> bool {
        self.is_synced
    }
}

impl Range {
    fn with(self, replicas: i32) -> Self {
        Self {
            at_least: self.at_least.map(|least| least.min(replicas)),
            at_most: self.at_most.max(replicas),
        }
    }
}

/// The recommendations within a window that are higher, or lower, than all later ones; the newest first.
fn deciding(all: &[Recommendation], windows: Windows) -> Vec<Recommendation> {
    let mut all = all.to_vec();
    // Of those of one instant, the last in the list is the newest.
    all.reverse();
    all.sort_by_key(|one| Reverse(one.at));
    let newest = all.first().map_or_default(|one| one.at);
    let mut lowest = i32::MAX;
    let mut highest = i32::MIN;
    all.retain(|one| {
        let age = newest.since(one.at);
        let decides = (one.replicas > highest && age <= windows.down)
            || (one.replicas < lowest && age < windows.up);
        lowest = lowest.min(one.replicas);
        highest = highest.max(one.replicas);
        decides
    });
    all
}

/// The promise for an HPA that waits for a window.
fn fitting(deciding: &[Recommendation], windows: Windows, latest: &Latest<'_>) -> Option<Range> {
    let newest = deciding.first()?.at;
    let recent = |window: Span| {
        let is_recent =
            move |one: &&Recommendation| newest.since(one.at).0 <= window.0 / RECENT_PART;
        deciding.iter().filter(is_recent).map(|one| one.replicas)
    };
    let range = Range {
        at_least: recent(windows.up).min().filter(|_| windows.up > Span(0)),
        at_most: recent(windows.down).max()?,
    };
    let policy = latest.policy;
    let size = latest.size?;
    let shrinks = range.at_most.max(policy.min()) < size;
    let grows = |least: i32| least.min(policy.replicas_max) > size;
    (shrinks || range.at_least.is_some_and(grows)).then_some(range)
}
