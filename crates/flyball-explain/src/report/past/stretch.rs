//! Divides the time into stretches: one for each change, edit and gap, and one for all scrapes in a row with the same answer.

use std::ops::Range;

use flyball_bridge::lower;
use flyball_core::behavior::stabilize::Windows;

use super::PastQuestion;
use super::moment::Moment;
use super::reason::Reason;
use super::scrape::Scrapes;
use super::times::MINUTE_MS;

pub(super) struct Stretch {
    pub(super) since_ms: i64,
    pub(super) until_ms: i64,
    pub(super) kind: Kind,
    /// The replica count at its beginning and at its end.
    pub(super) counts: Option<(i32, i32)>,
    /// The positions of the moments that show it.
    pub(super) moments: Range<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Stay {
        reason: Reason,
        lacks_pods: bool,
        is_frozen: bool,
    },
    Change(Writer),
    Edit,
    Gap,
    /// A gap in which the ScaledObject was paused. KEDA deletes its HPA for that time.
    Pause,
}

/// Who has changed the replica count. All but the first are guesses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Writer {
    ScrapedSync,
    Keda,
    /// The controller would not have made this change.
    Other,
    Unknown,
}

impl Stretch {
    pub(super) const fn length_ms(&self) -> i64 {
        self.until_ms - self.since_ms
    }

    pub(super) const fn reason(&self) -> Option<Reason> {
        match self.kind {
            Kind::Stay { reason, .. } => Some(reason),
            _ => None,
        }
    }
}

/// Returns the stretches of the question's time, in the order of their ends.
pub(super) fn all(
    question: &PastQuestion,
    scrapes: &Scrapes,
    moments: &[Moment<'_>],
) -> Vec<Stretch> {
    let policy = lower::policy(&question.hpa, &question.controller.settings);
    let created = question.hpa.metadata.creation_timestamp;
    let created_ms = created.map_or(i64::MIN, flyball_api::time::Time::millis);
    let is_new = scrapes.all.iter().all(|scrape| scrape.at_ms >= created_ms);

    let mut divider = Divider {
        question,
        scrapes,
        moments,
        down_window_ms: Windows::of_policy(&policy).down.0,
        stretches: Vec::new(),
        reached_ms: question.since_ms,
        known: None,
    };
    if is_new {
        divider.reached_ms = created_ms.max(question.since_ms);
    }

    for index in 0..moments.len() {
        divider.add(index);
    }
    divider.finish()
}

struct Divider<'a> {
    question: &'a PastQuestion,
    scrapes: &'a Scrapes,
    moments: &'a [Moment<'a>],
    down_window_ms: i64,
    stretches: Vec<Stretch>,
    /// The end of the time that has its stretches.
    reached_ms: i64,
    known: Option<KnownCount>,
}

/// The last replica count that is known, and a time at which the workload still had it.
#[derive(Clone, Copy)]
struct KnownCount {
    replicas: i32,
    at_ms: i64,
}

impl Divider<'_> {
    fn add(&mut self, index: usize) {
        let moment = &self.moments[index];
        let at_ms = moment.scrape.at_ms;
        let previous_ms = self.reached_ms.min(at_ms);

        if self.scrapes.is_gap(previous_ms, at_ms) {
            self.add_gap(at_ms, index);
        }
        if !moment.edits.is_empty() {
            self.push(Kind::Edit, None, previous_ms, index);
        }

        if let Some((from, to)) = moment.sync.counts.filter(|_| self.is_news(index)) {
            self.add_unseen_change(from, index);
            if from != to {
                let kind = Kind::Change(Writer::ScrapedSync);
                self.push(kind, Some((from, to)), previous_ms, index);
            }
            self.known = Some(KnownCount {
                replicas: to,
                at_ms: previous_ms,
            });
        }

        if let Some(replicas) = moment.replicas() {
            self.add_unseen_change(replicas, index);

            // The status only shows another writer's change after the next sync.
            let delay_ms = match moment.scrape.replicas {
                Some(_) => 0,
                None => self.question.sync_period_ms(),
            };
            let at_ms = at_ms - delay_ms;
            self.known = Some(KnownCount { replicas, at_ms });
        }

        let stay = Kind::Stay {
            reason: Reason::of(moment, self.question, self.scrapes),
            lacks_pods: moment.lacks_pods,
            is_frozen: moment.is_frozen,
        };
        let counts = moment.replicas().map(|count| (count, count));
        self.push(stay, counts, self.reached_ms, index);
    }

    /// Whether a scrape shows a sync that came after the last scrape.
    fn is_news(&self, index: usize) -> bool {
        !self.moments[index].is_repeat && !self.has_late_status(index)
    }

    /// The controller writes the scale first, so one scrape can show the new count, and only the next one the sync.
    fn has_late_status(&self, index: usize) -> bool {
        let Some([.., previous, moment]) = self.moments.get(..=index) else {
            return false;
        };
        previous.is_sync_outdated()
            && moment.sync.counts == previous.sync.to().zip(previous.replicas())
    }

    fn add_unseen_change(&mut self, to: i32, index: usize) {
        if let Some(known) = self.known.filter(|known| known.replicas != to) {
            let kind = Kind::Change(self.writer(known.replicas, to, index));
            self.push(kind, Some((known.replicas, to)), known.at_ms, index);
        }
    }

    /// Returns who has probably made a change whose sync, if there was one, is not scraped.
    fn writer(&self, from: i32, to: i32, index: usize) -> Writer {
        let moment = &self.moments[index];
        let previous = &self.moments[index.saturating_sub(1)];
        let both = [previous.scrape, moment.scrape];

        if self.question.is_of_keda() && from.min(to) == 0 {
            return Writer::Keda;
        }
        let is_gap = self.scrapes.is_gap(both[0].at_ms, both[1].at_ms);
        if is_gap || !moment.edits.is_empty() || self.question.has_options() {
            return Writer::Unknown;
        }

        let is_out_of_bounds = moment.scrape.violated_bound(to).is_some();
        let is_after_sync = moment.is_sync_outdated()
            && moment.replicas() == Some(to)
            && !self.has_late_status(index + 1);

        let is_clamped = moment.scrape.violated_bound(from) == Some(to) && from > 0;
        let was_inactive = both.iter().all(|scrape| scrape.is_active == Some(false));
        let age_ms = both[1].at_ms - both[0].at_ms + self.question.sync_period_ms();
        let defies_window =
            to < from && age_ms < self.down_window_ms && previous.recommendation() > Some(to);

        if is_out_of_bounds || is_after_sync || !is_clamped && (was_inactive || defies_window) {
            Writer::Other
        } else {
            Writer::Unknown
        }
    }

    fn add_gap(&mut self, until_ms: i64, index: usize) {
        let since_ms = self.reached_ms.max(self.question.since_ms);
        self.reached_ms = until_ms;
        if until_ms <= since_ms {
            return;
        }

        let is_paused =
            |at_ms| self.scrapes.nearest(&self.scrapes.keda_paused, at_ms) == Some(true);
        let inside = since_ms + MINUTE_MS..until_ms - MINUTE_MS;
        let is_pause = !inside.is_empty() && inside.step_by(MINUTE_MS as usize).all(is_paused);

        self.stretches.push(Stretch {
            since_ms,
            until_ms,
            kind: if is_pause { Kind::Pause } else { Kind::Gap },
            counts: None,
            moments: index..index,
        });
    }

    /// Adds what has happened until the moment at `index`.
    fn push(&mut self, kind: Kind, counts: Option<(i32, i32)>, since_ms: i64, index: usize) {
        let until_ms = self.moments[index].scrape.at_ms;
        self.reached_ms = until_ms;
        if until_ms < self.question.since_ms {
            return;
        }

        let is_stay = matches!(kind, Kind::Stay { .. });
        match self.stretches.last_mut() {
            Some(last) if is_stay && last.kind == kind && last.counts == counts => {
                last.until_ms = until_ms;
                last.moments.end = index + 1;
            }
            _ => self.stretches.push(Stretch {
                since_ms: if is_stay {
                    since_ms.max(self.question.since_ms)
                } else {
                    since_ms
                },
                until_ms,
                kind,
                counts,
                moments: index..index + 1,
            }),
        }
    }

    fn finish(mut self) -> Vec<Stretch> {
        // The newest samples may still be on their way to a remote store.
        let until_ms = self.question.until_ms;
        if self.scrapes.is_gap(self.reached_ms, until_ms - MINUTE_MS) {
            self.add_gap(until_ms, self.moments.len());
        }

        // After each change, it takes one period until the status shows the next sync.
        let usual_ms = 2 * self.question.sync_period_ms();
        self.stretches.retain(|stretch| match stretch.reason() {
            Some(Reason::Unsynced | Reason::RepeatedAction) => stretch.length_ms() > usual_ms,
            // One ordinary scrape between two changes adds nothing to their lines.
            Some(Reason::NearTarget | Reason::DownWindow | Reason::Unknown) => {
                stretch.length_ms() > 0
            }
            _ => true,
        });
        self.stretches
    }
}
