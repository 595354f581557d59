//! The schedules of cron triggers, as the Go module robfig/cron 3.0.1 reads them. All times are those on the clock of the
//! trigger's time zone; changes to and from summer time are not known here.

use std::ops::RangeInclusive;

use jiff::ToSpan as _;
use jiff::civil::{Date, DateTime};
use serde::{Deserialize, Serialize};

/// **Bound:** the days in which the next time of a schedule is looked for: five years, as in KEDA.
const DAYS_MAX: usize = 5 * 366;

const MONTHS: [&str; 12] = [
    "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
];
const WEEKDAYS: [&str; 7] = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/// The bit of a field that is `*` or `?`.
const ANY: u64 = 1 << 63;

/// The hours in which a cron trigger asks for pods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timetable {
    /// When they begin.
    pub start: Schedule,
    /// When they end.
    pub end: Schedule,
    /// The name of the time zone.
    pub zone: String,
    /// `desiredReplicas`.
    pub replicas: i32,
}

/// A cron expression with five fields.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Schedule {
    text: String,
    /// Minutes, hours, days, months and weekdays, with a bit for each.
    fields: [u64; 5],
}

impl Timetable {
    /// Whether it asks for pods at a time, and until when at least that stays so. KEDA only compares the next start with the next end.
    pub fn at(&self, now: DateTime) -> (bool, Option<DateTime>) {
        let start = self.start.next(now);
        let end = self.end.next(now);
        let is_active = start.is_none() || end.is_some() && end <= start;
        (is_active, start.into_iter().chain(end).min())
    }
}

impl Timetable {
    /// The first start or end that has no effect, because another one follows before the opposite event. Returns whether it is an
    /// end, its time, and the time of the last one in its row, which takes effect. Only schedules with different days are searched.
    pub(super) fn overruled(&self) -> Option<(bool, DateTime, DateTime)> {
        /// **Bound:** the events that are looked at: more than a month of daily ones.
        const EVENTS: usize = 80;
        if self.start.fields[2..] == self.end.fields[2..] {
            return None;
        }
        let next = |now: DateTime| {
            let start = self.start.next(now)?;
            let end = self.end.next(now)?;
            Some((end <= start, start.min(end)))
        };
        // A Monday; any date would do.
        let first = next(jiff::civil::date(2024, 1, 1).at(0, 0, 0, 0));
        let events: Vec<_> = std::iter::successors(first, |(_, at)| next(*at))
            .take(EVENTS)
            .collect();
        // The first row may have begun before the first date.
        let mut rows = events.chunk_by(|one, next| one.0 == next.0).skip(1);
        rows.find_map(|row| match row {
            [(is_end, first), .., (_, last)] => Some((*is_end, *first, *last)),
            _ => None,
        })
    }
}

impl Schedule {
    /// Its first time after `now`.
    pub fn next(&self, now: DateTime) -> Option<DateTime> {
        let days = now.date().series(1.day()).take(DAYS_MAX);
        let times = |day: Date| {
            let hours = (0..24).filter(move |hour| self.has(1, *hour));
            hours.flat_map(move |hour| {
                let minutes = (0..60).filter(move |minute| self.has(0, *minute));
                minutes.map(move |minute| day.at(hour, minute, 0, 0))
            })
        };
        days.filter(|day| self.has_day(*day))
            .flat_map(times)
            .find(|time| *time > now)
    }

    fn has(&self, field: usize, value: i8) -> bool {
        (self.fields[field] >> value) & 1 == 1
    }

    /// If both the days and the weekdays are restricted, one of them is enough.
    fn has_day(&self, date: Date) -> bool {
        let day = self.has(2, date.day());
        let weekday = self.has(4, date.weekday().to_sunday_zero_offset());
        let needs_both = (self.fields[2] | self.fields[4]) & ANY != 0;
        self.has(3, date.month()) && (day && weekday || !needs_both && (day || weekday))
    }
}

impl TryFrom<String> for Schedule {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let is_zone = |word: &&str| word.starts_with("TZ=") || word.starts_with("CRON_TZ=");
        let words: Vec<&str> = text.split_whitespace().skip_while(is_zone).collect();
        let [minutes, hours, days, months, weekdays] = words[..] else {
            return Err("a schedule has five fields");
        };
        let invalid = "a field of the schedule is invalid";
        let fields = [
            field(minutes, 0..=59, &[]).ok_or(invalid)?,
            field(hours, 0..=23, &[]).ok_or(invalid)?,
            field(days, 1..=31, &[]).ok_or(invalid)?,
            field(months, 1..=12, &MONTHS).ok_or(invalid)?,
            field(weekdays, 0..=6, &WEEKDAYS).ok_or(invalid)?,
        ];
        Ok(Self { text, fields })
    }
}

impl From<Schedule> for String {
    fn from(schedule: Schedule) -> Self {
        schedule.text
    }
}

/// The bits of a list such as `1-5,*/20`.
fn field(list: &str, allowed: RangeInclusive<usize>, names: &[&str]) -> Option<u64> {
    let (least, most) = allowed.into_inner();
    let number = |text: &str| {
        let found = names.iter().position(|one| one.eq_ignore_ascii_case(text));
        found.map(|at| at + least).or_else(|| text.parse().ok())
    };

    let mut bits = 0;
    for part in list.split(',').filter(|part| !part.is_empty()) {
        let (range, step) = match part.split_once('/') {
            Some((range, step)) => (range, Some(step.parse::<usize>().ok()?)),
            None => (part, None),
        };
        let is_any = range == "*" || range == "?";
        let (from, to) = match range.split_once('-') {
            _ if is_any => (least, most),
            Some((from, to)) => (number(from)?, number(to)?),
            None if step.is_some() => (number(range)?, most),
            None => (number(range)?, number(range)?),
        };
        let step = step.unwrap_or(1);
        if from < least || to > most || from > to || step == 0 {
            return None;
        }

        if is_any && step == 1 {
            bits |= ANY;
        }
        for value in (from..=to).step_by(step) {
            bits |= 1 << value;
        }
    }
    Some(bits)
}
