//! Says in words how the results of two settings differ: what is gained, and at what price.

use std::fmt;

use flyball_sim::figures::capacity::overload_words;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::{float, integer};
use flyball_text::screen::duration::duration_in_words;

use crate::advice::maximum_outcome::MaximumOutcome;
use crate::cells::grouped;
use crate::cost::has_slight_overload;

/// A smaller change of the overload, in percent, is not named.
const NOTICEABLE_PERCENT: i64 = 5;

/// The differences between two results, a few words each. Overload is a time, as in every command, and its amount is the excess load.
#[derive(Debug, Default)]
pub(crate) struct Difference {
    gains: Vec<String>,
    losses: Vec<String>,
    has_same_cost: bool,
}

impl Difference {
    pub(crate) fn of(new: &Usage, old: &Usage) -> Self {
        let mut all = Self::default();
        all.add_overload(new, old);

        let cost = percent_more(float(new.pod_seconds), float(old.pod_seconds));
        all.has_same_cost = cost == 0;
        all.add_percent(cost, "cost");

        // Flaps are not part of the cost, so they only explain a change that gains nothing else.
        if all.gains.is_empty() && new.flaps < old.flaps {
            let flaps = if new.flaps == 1 { "flap" } else { "flaps" };
            let [count, before] = [new.flaps, old.flaps].map(grouped);
            all.add(true, format!("{count} {flaps} instead of {before}"));
        }
        all
    }

    /// Names what a higher maximum does, unless there is another gain.
    pub(crate) fn or_outcome(mut self, outcome: Option<&MaximumOutcome>) -> Self {
        if let Some(outcome) = outcome.filter(|_| self.gains.is_empty()) {
            self.gains.push(outcome.gain.clone());
            self.losses.extend(outcome.missed_target.clone());
        }
        self
    }

    /// If the pods were measured at their limit, more of them would have used more CPU than was recorded.
    pub(crate) fn at_limit(mut self, is_at_limit: bool) -> Self {
        let cost = self.losses.iter_mut().find(|it| it.ends_with("more cost"));
        if let Some(cost) = cost.filter(|_| is_at_limit) {
            cost.insert_str(0, "at least ");
        }

        self.has_same_cost &= !is_at_limit;
        self
    }

    fn add_overload(&mut self, new: &Usage, old: &Usage) {
        if new.settled_seconds.is_some() && old.stays_overloaded() {
            return self.add(true, "settles within the tolerance".to_owned());
        }

        let words = overloaded(old);
        let seconds = new.overload_seconds;
        let before = old.overload_seconds;

        let longer = percent_more(float(seconds), float(before));
        let excess = percent_more(new.missing_pod_seconds, old.missing_pod_seconds);
        // The times of different metrics can't be compared.
        let [after, today] = [new, old].map(|it| it.line.as_ref().map(|line| &line.metric));
        let is_comparable = after == today || seconds == 0 || before == 0;
        let has_ended = !(new.stays_overloaded() && old.stays_overloaded());
        let names_time = is_comparable && has_ended && longer.abs() >= NOTICEABLE_PERCENT;

        if names_time {
            let time = duration_in_words(before);
            let instead = match before {
                0 => "never".to_owned(),
                _ if old.stays_overloaded() => "until the end".to_owned(),
                _ if seconds == 0 || new.stays_overloaded() => format!("for {time}"),
                _ => time,
            };
            let sentence = match seconds {
                0 if old.stays_overloaded() => format!("no longer {words}"),
                0 => format!("never {words} instead of {instead}"),
                _ => format!(
                    "{} instead of {instead}",
                    new.overload_in_words(overloaded(new))
                ),
            };
            self.add(seconds < before, sentence);
        }

        if has_slight_overload(old) || names_time && longer.signum() == excess.signum() {
            return;
        }
        if excess.abs() >= NOTICEABLE_PERCENT {
            self.add_percent(excess, &format!("load {}", above(old)));
        }
        if !names_time && new.stays_overloaded() {
            self.add(false, new.overload_in_words(overloaded(new)));
        } else if !names_time && excess.abs() < NOTICEABLE_PERCENT {
            self.add(
                false,
                format!("still {}", new.overload_in_words(overloaded(new))),
            );
        }
    }

    fn add_percent(&mut self, percent: i64, what: &str) {
        match percent {
            0 => {}
            ..0 => self.add(true, format!("{}% less {what}", (-percent).min(99))),
            _ => self.add(false, format!("{}% more {what}", grouped(percent))),
        }
    }

    fn add(&mut self, is_gain: bool, words: String) {
        if is_gain {
            self.gains.push(words);
        } else {
            self.losses.push(words);
        }
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let gains = self.gains.join(", ");
        let losses = self.losses.join(", ");

        match (gains.is_empty(), losses.is_empty()) {
            (true, true) => return f.write_str("the same results"),
            (false, false) => write!(f, "{gains}, but {losses}")?,
            _ => write!(f, "{gains}{losses}")?,
        }

        if self.has_same_cost {
            f.write_str(", at the same cost")?;
        }
        Ok(())
    }
}

/// By how many percent `new` is higher than `old`; negative if it is lower.
pub(crate) fn percent_more(new: f64, old: f64) -> i64 {
    integer(((new - old) / old.max(f64::MIN_POSITIVE) * 100.0).round())
}

/// What a pod with too much load is called, such as `above the request`.
pub(crate) fn overloaded(usage: &Usage) -> &'static str {
    let line = usage.line.as_ref();
    line.map_or("overloaded", overload_words)
}

/// Where the excess load is, such as `above the request`.
pub(crate) fn above(usage: &Usage) -> &'static str {
    match overloaded(usage) {
        "overloaded" => "above the capacity",
        words => words,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn week(overload_seconds: i64, pod_seconds: i64, flaps: i64) -> Usage {
        let mut usage = Usage::default();
        (usage.seconds, usage.pod_seconds, usage.flaps) = (604_800, pod_seconds, flaps);
        usage.overload_seconds = overload_seconds;
        usage.missing_pod_seconds = float(overload_seconds);
        usage.overload_percent = float(overload_seconds) / 1000.0;
        usage
    }

    #[test]
    fn overload_is_a_time_and_gains_come_first() {
        for (new, old, words) in [
            (
                week(1, 100, 0),
                week(58, 100, 0),
                "overloaded for 1 s instead of 58 s, at the same cost",
            ),
            (
                week(30, 90, 0),
                week(0, 100, 0),
                "10% less cost, but overloaded for 30 s instead of never",
            ),
            (
                week(0, 100, 0),
                week(58, 100, 0),
                "never overloaded instead of for 58 s, at the same cost",
            ),
            (
                week(900, 103, 1),
                week(9000, 100, 7),
                "overloaded for 15 min instead of 2 h 30 min, but 3% more cost",
            ),
            (
                week(9000, 80, 0),
                week(9000, 100, 0),
                "20% less cost, but still overloaded for 2 h 30 min",
            ),
            (
                week(0, 103, 1),
                week(0, 100, 7),
                "1 flap instead of 7, but 3% more cost",
            ),
            (week(0, 100, 2), week(0, 100, 2), "the same results"),
        ] {
            assert_eq!(Difference::of(&new, &old).to_string(), words);
        }
    }
}
