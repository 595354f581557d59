//! Divides the time into stretches: one for each change, edit and gap, and one for all scrapes in a row with the same answer.

use std::ops::Range;

use flyball_core::behavior::stabilize::Windows;
use flyball_core::time::Span;
use flyball_hpa::lower;

use super::history::History;
use super::period::Period;
use super::reason::Reason;
use super::times::MINUTE_MS;
use super::writer::{UnseenChange, Writer};

pub(super) struct Stretch {
    pub(super) period: Period,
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

impl Stretch {
    pub(super) const fn reason(&self) -> Option<Reason> {
        match self.kind {
            Kind::Stay { reason, .. } => Some(reason),
            _ => None,
        }
    }
}

/// Returns the time of some stretches.
pub(super) fn period(stretches: &[Stretch]) -> Option<Period> {
    stretches.iter().map(|one| one.period).reduce(Period::with)
}

/// Returns the stretches of the question's time, in the order of their ends.
pub(super) fn all(history: &History<'_>) -> Vec<Stretch> {
    let question = history.question;
    let policy = lower::policy(&question.hpa, &question.controller.settings);
    let created = question.hpa.metadata.creation_timestamp;
    let created_ms = created.map_or(i64::MIN, flyball_api::time::Time::millis);
    let is_new = history
        .scrapes
        .all
        .iter()
        .all(|scrape| scrape.at_ms >= created_ms);

    let mut divider = Divider {
        history,
        down_window: Windows::of_policy(&policy).down,
        stretches: Vec::new(),
        reached_ms: question.since_ms,
        known: None,
    };
    if is_new {
        divider.reached_ms = created_ms.max(question.since_ms);
    }

    for index in 0..history.moments.len() {
        divider.add(index);
    }
    divider.finish()
}

struct Divider<'a> {
    history: &'a History<'a>,
    down_window: Span,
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
        let moment = &self.history.moments[index];
        let at_ms = moment.scrape.at_ms;
        let previous_ms = self.reached_ms.min(at_ms);

        if self.history.scrapes.is_gap(previous_ms, at_ms) {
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
                None => self.history.question.sync_period_ms(),
            };
            let at_ms = at_ms - delay_ms;
            self.known = Some(KnownCount { replicas, at_ms });
        }

        let stay = Kind::Stay {
            reason: Reason::of(moment, self.history),
            lacks_pods: moment.lacks_pods,
            is_frozen: moment.is_frozen,
        };
        let counts = moment.replicas().map(|count| (count, count));
        self.push(stay, counts, self.reached_ms, index);
    }

    /// Whether a scrape shows a sync that came after the last scrape.
    fn is_news(&self, index: usize) -> bool {
        !self.history.moments[index].is_repeat && !self.has_late_status(index)
    }

    /// The controller writes the scale first, so one scrape can show the new count, and only the next one the sync.
    fn has_late_status(&self, index: usize) -> bool {
        let Some([.., previous, moment]) = self.history.moments.get(..=index) else {
            return false;
        };
        previous.is_sync_outdated()
            && moment.sync.counts == previous.sync.to().zip(previous.replicas())
    }

    fn add_unseen_change(&mut self, to: i32, index: usize) {
        if let Some(known) = self.known.filter(|known| known.replicas != to) {
            let change = UnseenChange {
                history: self.history,
                index,
                period: Period::new(known.at_ms, self.history.moments[index].scrape.at_ms),
                from: known.replicas,
                to,
            };
            let kind = Kind::Change(change.writer(self.down_window));
            self.push(kind, Some((known.replicas, to)), known.at_ms, index);
        }
    }

    fn add_gap(&mut self, until_ms: i64, index: usize) {
        let since_ms = self.reached_ms.max(self.history.question.since_ms);
        self.reached_ms = until_ms;
        if until_ms <= since_ms {
            return;
        }

        let scrapes = self.history.scrapes;
        let is_paused = |at_ms| scrapes.nearest(&scrapes.keda_paused, at_ms) == Some(true);
        let inside = since_ms + MINUTE_MS..until_ms - MINUTE_MS;
        let is_pause = !inside.is_empty() && inside.step_by(MINUTE_MS as usize).all(is_paused);

        self.stretches.push(Stretch {
            period: Period::new(since_ms, until_ms),
            kind: if is_pause { Kind::Pause } else { Kind::Gap },
            counts: None,
            moments: index..index,
        });
    }

    /// Adds what has happened until the moment at `index`.
    fn push(&mut self, kind: Kind, counts: Option<(i32, i32)>, since_ms: i64, index: usize) {
        let until_ms = self.history.moments[index].scrape.at_ms;
        self.reached_ms = until_ms;
        if until_ms < self.history.question.since_ms {
            return;
        }

        let is_stay = matches!(kind, Kind::Stay { .. });
        let since_ms = if is_stay {
            since_ms.max(self.history.question.since_ms)
        } else {
            since_ms
        };

        match self.stretches.last_mut() {
            Some(last) if is_stay && last.kind == kind && last.counts == counts => {
                last.period.until_ms = until_ms;
                last.moments.end = index + 1;
            }
            _ => self.stretches.push(Stretch {
                period: Period::new(since_ms, until_ms),
                kind,
                counts,
                moments: index..index + 1,
            }),
        }
    }

    fn finish(mut self) -> Vec<Stretch> {
        // The newest samples may still be on their way to a remote store.
        let until_ms = self.history.question.until_ms;
        if self
            .history
            .scrapes
            .is_gap(self.reached_ms, until_ms - MINUTE_MS)
        {
            self.add_gap(until_ms, self.history.moments.len());
        }

        // After each change, it takes one period until the status shows the next sync.
        let usual_ms = 2 * self.history.question.sync_period_ms();
        self.stretches.retain(|stretch| match stretch.reason() {
            Some(Reason::Unsynced | Reason::RepeatedAction) => stretch.period.length().0 > usual_ms,
            // One ordinary scrape between two changes adds nothing to their lines.
            Some(Reason::NearTarget | Reason::DownWindow | Reason::Unknown) => {
                stretch.period.length().0 > 0
            }
            _ => true,
        });
        self.stretches
    }
}
