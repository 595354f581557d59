//! Joins equal decisions of an autoscaler into one line. Lines are in the order of their first decisions, so a line waits until all
//! earlier ones have ended.

use std::cmp::Ordering;
use std::collections::{BTreeMap, VecDeque};
use std::fmt::Write as _;
use std::io;

use flyball_api::time::Time;
use flyball_core::final_reason::FinalReason;
use flyball_trace::record::DecisionRecord;
use flyball_trace::text;

use super::lines::{Counted, decision};
use crate::output;

/// **Bound:** bytes of the lines that wait. With more, the oldest is printed, and its autoscaler gets a new line.
const BYTES_MAX: usize = 16 << 20;

/// Namespace and name.
type Key = (String, String);

/// The lines that are not printed yet.
#[derive(Default)]
pub(super) struct Runs {
    has_steps: bool,
    waiting: VecDeque<Run>,
    /// The number of the first one that waits.
    printed: usize,
    /// The number of the run that can go on, for each autoscaler.
    open: BTreeMap<Key, usize>,
    bytes: usize,
}

/// Equal decisions of one autoscaler in a row.
struct Run {
    key: Key,
    what: Outcome,
    line: String,
    steps: String,
    last_ms: i64,
    more: usize,
    /// The last decision that could read the replica count.
    counted: Option<Counted>,
}

/// What the decisions of one line have in common.
#[derive(PartialEq)]
struct Outcome {
    from: Option<i32>,
    to: Option<i32>,
    reason: Option<FinalReason>,
    /// How the recommendation compares with the replica count. The same window can delay a scale-down, and then a scale-up.
    direction: Option<Ordering>,
    /// How often the replica count would have to double to reach the recommendation, so that a growing overload gets a new line.
    doublings: Option<u32>,
}

impl Outcome {
    fn of(record: &DecisionRecord) -> Self {
        let counts = record
            .recommendation
            .as_ref()
            .map(|one| one.replicas)
            .zip(record.from);
        Self {
            from: record.from,
            to: record.to,
            reason: record.final_reason(),
            direction: counts.map(|(recommended, from)| recommended.cmp(&from)),
            doublings: counts
                .and_then(|(recommended, from)| recommended.checked_div(from)?.checked_ilog2()),
        }
    }
}

impl Run {
    /// With the key in [`Runs::open`].
    fn bytes(&self) -> usize {
        let key = self.key.0.len() + self.key.1.len();
        size_of::<Self>() + 2 * key + self.line.len() + self.steps.len()
    }
}

impl Runs {
    pub(super) fn new(has_steps: bool) -> Self {
        Self {
            has_steps,
            ..Self::default()
        }
    }

    /// Takes the next decision, and returns the lines that can be printed now.
    pub(super) fn add(&mut self, record: &DecisionRecord) -> io::Result<String> {
        let autoscaler = &record.autoscaler;
        let key = (autoscaler.namespace.clone(), autoscaler.name.clone());
        let what = Outcome::of(record);

        let number = self.open.get(&key);
        let open = number.and_then(|number| self.waiting.get_mut(number - self.printed));
        let earlier = open.as_ref().and_then(|run| run.counted);
        let counted = Counted::of(record).or(earlier);
        if let Some(run) = open.filter(|run| run.what == what) {
            run.last_ms = record.at_ms;
            run.more += 1;
            run.counted = counted;
            return Ok(String::new());
        }

        let time = Time::from_millis(record.at_ms);
        let change = earlier.and_then(|earlier| earlier.change_until(record));
        let lines = change.into_iter().chain([decision(record)]);
        let lines = lines.map(|line| output::harmless(&format!("{time}  {line}")));

        let steps = if self.has_steps {
            text::steps(&output::harmless_copy(record)?).to_string()
        } else {
            String::new()
        };
        let run = Run {
            key: key.clone(),
            what,
            line: lines.collect::<Vec<_>>().join("\n"),
            steps,
            last_ms: record.at_ms,
            more: 0,
            counted,
        };

        self.open.insert(key, self.printed + self.waiting.len());
        self.bytes += run.bytes();
        self.waiting.push_back(run);
        Ok(self.print(BYTES_MAX))
    }

    /// The remaining lines.
    pub(super) fn finish(mut self) -> String {
        self.print(0)
    }

    /// Takes out the first lines that have ended, and more until at most `bytes_max` wait.
    fn print(&mut self, bytes_max: usize) -> String {
        let mut out = String::new();
        while let Some(run) = self.waiting.front() {
            if self.open.get(&run.key) == Some(&self.printed) {
                if self.bytes <= bytes_max {
                    break;
                }
                self.open.remove(&run.key);
            }
            out.push_str(&run.line);
            if run.more > 0 {
                let last = Time::from_millis(run.last_ms).to_string();
                let clock = last.rsplit('T').next().unwrap_or_default();
                let _ = write!(out, " (and {} more until {clock})", run.more);
            }
            out.push('\n');
            out.push_str(&run.steps);
            self.bytes -= run.bytes();
            self.printed += 1;
            self.waiting.pop_front();
        }
        out
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(crate) fn record(second: i64, name: &str, size: i32) -> DecisionRecord {
        let line = serde_json::json!({
            "schema": 1, "at_ms": second * 1000, "profile": "upstream", "action": "none", "metrics": [], "conditions": [],
            "events": [], "autoscaler": {"namespace": "default", "name": name}, "target": {"kind": "Deployment", "name": "web"},
            "from": size, "to": size, "hold": "same-count",
        });
        DecisionRecord::from_json_line(&line.to_string()).unwrap()
    }

    #[test]
    fn a_line_is_printed_when_it_and_all_earlier_ones_have_ended() {
        let mut runs = Runs::new(false);
        for (second, name, size) in [(0, "a", 1), (1, "b", 1), (2, "b", 2), (3, "a", 1)] {
            assert_eq!(runs.add(&record(second, name, size)).unwrap(), "");
        }
        assert_eq!(
            runs.add(&record(4, "a", 2)).unwrap(),
            "1970-01-01T00:00:00Z  a stays at 1: same-count (and 1 more until 00:00:03Z)\n\
             1970-01-01T00:00:01Z  b stays at 1: same-count\n"
        );
        assert_eq!(runs.finish().matches("stays at 2").count(), 2);
    }

    fn printed(records: &[DecisionRecord]) -> String {
        let mut runs = Runs::new(false);
        let first: String = records.iter().map(|one| runs.add(one).unwrap()).collect();
        first + &runs.finish()
    }

    #[test]
    fn each_change_between_two_records_has_a_line_even_after_an_unreadable_scale() {
        let mut records = [(0, 2), (15, 4), (30, 7), (45, 7), (59, 11)]
            .map(|(second, size)| record(second, "a", size));
        records[3].from = None;
        records[3].to = None;

        let out = printed(&records);
        for change in ["15Z  a 2 -> 4 ", "30Z  a 4 -> 7 ", "59Z  a 7 -> 11 "] {
            assert!(out.contains(change), "{out}");
        }
        assert!(out.contains("decision of 1970-01-01T00:00:30Z"), "{out}");
    }

    #[test]
    fn a_decision_that_took_no_effect_is_not_followed_by_a_scale_down() {
        let mut records = [record(0, "a", 2), record(15, "a", 2)];
        records[0].to = Some(4);
        assert!(printed(&records).contains("a is at 2, not at 4"));
    }

    #[test]
    fn the_zero_of_keda_is_not_called_paused() {
        for (name, mentions) in [("keda-hpa-mail", 2), ("mail", 0)] {
            let mut records = [record(0, name, 1), record(15, name, 0)];
            records[1].hold = Some("paused".to_owned());

            let out = printed(&records);
            assert_eq!(out.matches("KEDA").count(), mentions, "{out}");
            assert_eq!(out.contains("paused"), mentions == 0, "{out}");
        }
    }

    #[test]
    fn an_overload_gets_its_own_line_and_another_when_it_doubles() {
        let mut runs = Runs::new(false);
        let mut out = String::new();
        for (second, replicas) in (0..).zip([1, 2, 4, 5, 10, 11]) {
            let mut held = record(second, "a", 3);
            held.hold = Some("stabilization-window".to_owned());
            held.recommendation =
                serde_json::from_value(serde_json::json!({"replicas": replicas})).unwrap();
            out += &runs.add(&held).unwrap();
        }

        out += &runs.finish();
        assert_eq!(out.matches("(and 1 more").count(), 3, "{out}");
    }

    #[test]
    fn lines_that_never_end_are_printed_when_too_many_wait() {
        let mut runs = Runs::new(false);
        let mut printed = 0;
        for index in 0..100 {
            let name = format!("{index}{}", "x".repeat(BYTES_MAX / 250));
            printed += runs.add(&record(0, &name, 1)).unwrap().lines().count();
            assert!(runs.bytes <= BYTES_MAX && runs.open.len() == runs.waiting.len());
        }
        assert!(printed > 0);
        assert_eq!(printed + runs.finish().lines().count(), 100);
    }
}
