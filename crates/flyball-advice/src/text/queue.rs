//! The words and the table for the results of a queue: the wait and the cost.

use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::waits::{LATE_PERCENT_MAX, Waits};
use flyball_sim::number::float;
use flyball_text::screen::duration::duration_in_words;

use super::difference::percent_more;
use crate::advice::Advice;
use crate::candidate::{MAXIMUM, MINIMUM};
use crate::case::queue::QueueSummary;

/// The answer, such as `2% of the jobs wait longer than 1 min instead of 41%, for 7% more cost`.
pub(super) fn sentence(advice: &Advice, queue: &QueueSummary) -> String {
    if let Some(why) = &queue.obstacle {
        return format!("no advice, because {why}");
    }

    let kills = queue.kills();
    if !advice.set.is_empty() {
        let kills = kills.map(|kills| format!("; {kills}"));
        return of_change(advice, queue) + &kills.unwrap_or_default();
    }

    match (advice.today.waits, kills) {
        (None, _) => "no advice, because no job arrives".to_owned(),
        (_, Some(kills)) => format!("{kills}, so raise the grace period"),
        (Some(waits), _) if waits.is_met() => format!("keep your settings; {}", waits.in_words()),
        (Some(waits), _) => format!("{}, but no change is advised", waits.in_words()),
    }
}

impl QueueSummary {
    /// That scale-downs kill many jobs with the advised settings, as a clause.
    pub fn kills(&self) -> Option<String> {
        let percent = self.killed_percent.filter(|it| *it >= 1.0)?;
        Some(format!("scale-downs kill {percent:.0}% of the jobs"))
    }
}

/// The answer if fields change.
fn of_change(advice: &Advice, queue: &QueueSummary) -> String {
    let Advice { advised, today, .. } = advice;
    let is_met = |usage: &Usage| usage.waits.is_some_and(|waits| waits.is_met());

    let is_cheaper = percent_more(float(advised.pod_seconds), float(today.pod_seconds)) < 0;
    let only_adds_room =
        advice.set.keys().eq([MAXIMUM]) || advice.set.contains_key(MAXIMUM) && !is_cheaper;
    if only_adds_room && is_met(today) {
        return format!("room for more load, for {}", cost(advised, today));
    }

    // A higher minimum may only be cheaper because the load lacks its quiet hours.
    let seems_cheaper = advised.pod_seconds <= today.pod_seconds && !queue.has_a_day;
    match advised.waits.zip(today.waits) {
        Some((new, old)) if seems_cheaper && advice.set.contains_key(MINIMUM) => {
            let cost = advice.pods_at_lowest_load.difference();
            let cost = cost.as_deref().unwrap_or("a higher minimum");
            format!("{}, for {cost}", gain(new, old))
        }
        _ => difference(advised, today),
    }
}

/// How the results `new` differ from `old`. What they gain comes first.
pub(crate) fn difference(new: &Usage, old: &Usage) -> String {
    let is_cheaper = percent_more(float(new.pod_seconds), float(old.pod_seconds)) < 0;
    let cost = cost(new, old);

    match new.waits.zip(old.waits) {
        None => cost,
        Some((new, old)) if is_cheaper && old.is_met() => format!("{cost}, and {}", new.in_words()),
        Some((new, old)) => format!("{}, for {cost}", gain(new, old)),
    }
}

fn cost(new: &Usage, old: &Usage) -> String {
    match percent_more(float(new.pod_seconds), float(old.pod_seconds)) {
        0 => "the same cost".to_owned(),
        percent @ ..0 => format!("{}% less cost", -percent),
        percent => format!("{percent}% more cost"),
    }
}

/// The late jobs of both. If most are late either way, only the length of their waits shows the difference.
fn gain(new: Waits, old: Waits) -> String {
    if new.late_percent > 50.0 && new.p95_seconds < old.p95_seconds {
        let [new, old] = [new, old].map(|it| duration_in_words(it.p95_seconds));
        format!("95% of the jobs wait at most {new} instead of {old}")
    } else {
        format!("{} instead of {}", new.late_in_words(), old.late())
    }
}

/// The headings over [`cells`]; `None` without waits.
pub(super) fn headings(usage: &Usage) -> Option<Vec<String>> {
    let acceptable = duration_in_words(usage.waits?.acceptable_seconds);
    Some(vec![
        format!("wait over {acceptable}"),
        "95% wait at most".to_owned(),
    ])
}

pub(super) fn cells(usage: &Usage) -> Option<Vec<String>> {
    let waits = usage.waits?;
    Some(vec![waits.late(), duration_in_words(waits.p95_seconds)])
}

pub(super) fn legend() -> String {
    format!(
        "A job waits from its arrival until a pod starts it. The wait is met if at most {LATE_PERCENT_MAX}% of the jobs wait longer \
         than --wait. Advice meets three quarters of that time, so that it has a reserve for other days."
    )
}
