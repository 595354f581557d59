//! Where the values of a trigger come from: a timetable, or the load of the target.

use flyball_manifest::keda::{Timetable, Trigger};
use jiff::{SignedDuration, Timestamp, ZonedDateTime};

use crate::Second;
use crate::clock;
use crate::fleet::Fleet;
use crate::readings::{self, TotalSource};
use crate::table::milli;
use crate::world::Workload;

pub(super) enum Source<'w> {
    /// The sum of these series. A trigger without any fails.
    Load(Vec<TotalSource<'w>>),
    Timetable {
        timetable: Timetable,
        /// The time of second 0 in its zone.
        start: ZonedDateTime,
        /// The last value, and the second up to which it holds.
        known: (i64, i64),
    },
}

impl<'w> Source<'w> {
    /// Labels don't matter, because KEDA finds a trigger by its ScaledObject and the name of its
    /// metric.
    pub(super) fn of(trigger: &Trigger, workload: &'w Workload, start: &ZonedDateTime) -> Self {
        if let Some(timetable) = trigger.timetable.clone() {
            return Self::Timetable {
                start: start.with_time_zone(clock::zone(&timetable.zone)),
                timetable,
                known: (0, 0),
            };
        }
        let series = workload.loads.external.get(&trigger.metric);
        let tables = series.into_iter().flatten();
        let queue = workload.queue_of(&trigger.metric);
        let tables = tables.map(|one| TotalSource::Table(&one.table));
        let queue = queue.map(|(name, _)| TotalSource::Queue(name));
        Self::Load(tables.chain(queue).collect())
    }

    pub(super) fn is_queue(&self) -> bool {
        let is_queue = |one: &TotalSource<'_>| matches!(one, TotalSource::Queue(_));
        matches!(self, Self::Load(all) if all.iter().any(is_queue))
    }

    /// What the scaler reports, in thousandths; `None` if it fails. The seconds of calls must not
    /// decrease.
    pub(super) fn read(&mut self, fleet: &Fleet<'_>, now: Second) -> Option<i64> {
        let Self::Load(all) = self else {
            return self.demand(now);
        };
        let values = all.iter().map(|one| readings::value(*one, fleet, now));
        values.reduce(|sum, next| Some(sum? + next?))?.map(milli)
    }

    /// The value in thousandths, without the delays and gaps of scrapes, and without queues.
    pub(super) fn demand(&mut self, now: Second) -> Option<i64> {
        match self {
            Self::Load(all) => {
                let values = all.iter().filter_map(|one| match one {
                    TotalSource::Table(table) => Some(table.at(now)),
                    TotalSource::Queue(_) => None,
                });
                values.reduce(i64::saturating_add)
            }
            Self::Timetable {
                timetable,
                start,
                known,
            } => {
                if i64::from(now) >= known.1 {
                    let time = start.saturating_add(SignedDuration::from_secs(now.into()));
                    let (is_active, until) = state(timetable, &time);
                    let until =
                        until.map(|until| until.duration_since(start.timestamp()).as_secs());
                    let replicas = if is_active { timetable.replicas } else { 0 };
                    *known = (i64::from(replicas.max(0)) * 1000, until.unwrap_or(i64::MAX));
                }

                Some(known.0)
            }
        }
    }
}

/// Whether a timetable is active, and until when at least that stays so.
fn state(timetable: &Timetable, now: &ZonedDateTime) -> (bool, Option<Timestamp>) {
    let zone = now.time_zone();
    let (is_active, until) = timetable.at(now.datetime());

    let until = until.and_then(|until| zone.to_timestamp(until).ok());
    let clock_change = zone
        .following(now.timestamp())
        .next()
        .map(|it| it.timestamp());
    (is_active, until.into_iter().chain(clock_change).min())
}
