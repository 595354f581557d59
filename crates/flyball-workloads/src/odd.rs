//! Pods that behave differently from the others of their workload. The annotation
//! `flyball.dev/odd-pods` has a JSON list:
//!
//! ```json
//! [
//!   {"every": 4, "from": 3, "load": 3},
//!   {"only": [2], "readySeconds": "never"},
//!   {"every": 10, "readySeconds": "120..300"},
//!   {"only": [0, 1], "unready": [["2026-01-01T00:05:00Z", "2026-01-01T00:06:30Z"]]}
//! ]
//! ```
//!
//! Pods are selected by their numbers, and only the first matching entry applies. `every: 4`
//! selects each fourth pod, beginning with number `from` (if not set, number `every` - 1, which is
//! the fourth pod, as numbers begin with 0). `only` lists numbers. `load` is the pod's share of the
//! load, as a multiple of an ordinary pod's share; the default is 1. `readySeconds` replaces
//! `flyball.dev/ready-seconds`. `unready` are times in which the pod's readiness probe fails: from
//! the first up to the second time it is not Ready and has no load.
//!
//! Pods without a number behave like the others. That includes all pods that `flyball
//! metrics-server` reads from another cluster.

use std::ops::Range;

use flyball_api::InputError;
use flyball_api::time::{self, UnixMs};
use serde::Deserialize;
use serde_json::Value;

use super::pod_life::spread::Readiness;

/// The annotation that describes the odd pods.
pub const ODD_PODS: &str = "flyball.dev/odd-pods";

/// The content of the annotation; by default there are no odd pods.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OddPods(Vec<Odd>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Odd {
    which: Which,
    load: u32,
    ready: Option<Readiness>,
    /// In order; none of them touch.
    outages: Vec<Range<UnixMs>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Which {
    Only(Vec<u64>),
    Every { step: u64, from: u64 },
}

/// An entry as written in the annotation.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Entry {
    every: Option<u64>,
    from: Option<u64>,
    only: Option<Vec<u64>>,
    load: Option<u32>,
    ready_seconds: Option<Value>,
    #[serde(default)]
    unready: Vec<(String, String)>,
}

impl OddPods {
    /// Reads the annotation. The error names the entry and the problem.
    pub fn read(text: &str) -> Result<Self, InputError> {
        Self::from_json(&serde_json::from_str(text).map_err(InputError::new)?)
    }

    /// The same from its JSON.
    pub fn from_json(list: &Value) -> Result<Self, InputError> {
        let entries = Vec::<Entry>::deserialize(list).map_err(InputError::new)?;
        let read =
            |(index, entry)| Odd::of(entry).map_err(|why| why.at(format_args!("entry {index}")));
        let read: Result<Vec<Odd>, InputError> =
            entries.into_iter().enumerate().map(read).collect();
        read.map(Self)
    }

    /// True when all pods are alike.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The pod's share of the load, as a multiple of an ordinary pod's share.
    pub fn load_of(&self, number: u64) -> u32 {
        self.of(number).map_or(1, |odd| odd.load)
    }

    /// How long the pod takes to become ready, if that differs from the other pods.
    pub(crate) fn ready_of(&self, number: u64) -> Option<&Readiness> {
        self.of(number)?.ready.as_ref()
    }

    /// True if the readiness probe of any pod fails at some time.
    pub fn has_outages(&self) -> bool {
        self.0.iter().any(|odd| !odd.outages.is_empty())
    }

    /// The times in which the pod's readiness probe fails, in order.
    pub(crate) fn outages_of(&self, number: u64) -> &[Range<UnixMs>] {
        self.of(number).map_or(&[], |odd| &odd.outages)
    }

    /// The first time after `now_ms` at which the readiness probe of any pod begins to fail.
    pub fn next_outage(&self, now_ms: UnixMs) -> Option<UnixMs> {
        let outages = self.0.iter().flat_map(|odd| &odd.outages);
        let starts = outages.map(|outage| outage.start);
        starts.filter(|start| *start > now_ms).min()
    }

    /// The time from which on a pod is ready whose start-up ends at `started_ms`.
    pub fn ready_from(&self, number: u64, started_ms: UnixMs) -> UnixMs {
        let mut outages = self.outages_of(number).iter();
        let outage = outages.find(|outage| outage.contains(&started_ms));
        outage.map_or(started_ms, |outage| outage.end)
    }

    /// Since when a pod whose start-up ended at `started_ms` was ready at `at_ms`; `None` if it was
    /// not ready then.
    pub fn ready_since(&self, number: u64, started_ms: UnixMs, at_ms: UnixMs) -> Option<UnixMs> {
        let mut latest_first = self.outages_of(number).iter().rev();
        let last = latest_first.find(|outage| outage.start <= at_ms);
        let since_ms = last.map_or(started_ms, |last| last.end.max(started_ms));
        (since_ms <= at_ms).then_some(since_ms)
    }

    fn of(&self, number: u64) -> Option<&Odd> {
        self.0.iter().find(|odd| odd.which.matches(number))
    }
}

impl Odd {
    fn of(entry: Entry) -> Result<Self, InputError> {
        let which = match (entry.every, entry.only) {
            (Some(0), _) => return Err("every must be positive".into()),
            (Some(step), None) => Which::Every {
                step,
                from: entry.from.unwrap_or(step - 1),
            },
            (None, Some(only)) if entry.from.is_none() => Which::Only(only),
            _ => return Err("must have either every, with or without from, or only".into()),
        };

        let ready = entry.ready_seconds.map(|seconds| match &seconds {
            Value::String(text) => Readiness::read(text),
            other => Readiness::read(&other.to_string()),
        });
        let outages: Option<Vec<_>> = entry
            .unready
            .iter()
            .map(|(start, end)| Some(time::parse(start)?..time::parse(end)?))
            .collect();

        Ok(Self {
            which,
            outages: joined(
                outages.ok_or("unready: must have times such as 2026-01-01T00:00:00Z")?,
            ),
            load: entry.load.unwrap_or(1),
            ready: ready.transpose().map_err(|why| why.at("readySeconds"))?,
        })
    }
}

/// The same times in order, without empty ones; those that touch are joined.
fn joined(mut times: Vec<Range<UnixMs>>) -> Vec<Range<UnixMs>> {
    times.retain(|time| !time.is_empty());
    times.sort_by_key(|time| time.start);
    times.dedup_by(|next, last| {
        let touches = next.start <= last.end;
        if touches {
            last.end = last.end.max(next.end);
        }
        touches
    });
    times
}

impl Which {
    fn matches(&self, number: u64) -> bool {
        match self {
            Self::Only(numbers) => numbers.contains(&number),
            Self::Every { step, from } => number >= *from && (number - from).is_multiple_of(*step),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_entry_that_matches_a_number_counts() {
        let odd = r#"[
            {"every": 4, "from": 3, "load": 3},
            {"only": [2, 7], "readySeconds": "never", "load": 0},
            {"every": 5, "readySeconds": 300}
        ]"#;
        let odd = OddPods::read(odd).unwrap();
        let loads: Vec<u32> = (0..12).map(|number| odd.load_of(number)).collect();
        assert_eq!(loads, [1, 1, 0, 3, 1, 1, 1, 3, 1, 1, 1, 3]);
        let late = Readiness::read("300").unwrap();
        let rows = [
            (2, Some(&Readiness::Never)),
            (3, None),
            (4, Some(&late)),
            (7, None),
            (8, None),
            (9, Some(&late)),
        ];
        for (number, expected) in rows {
            assert_eq!(odd.ready_of(number), expected, "{number}");
        }
    }

    #[test]
    fn a_pod_is_ready_between_its_outages() {
        let at = |second: i64| time::print(second * 1000);
        let unready = [(40, 50), (20, 30), (25, 40), (70, 80), (60, 60)];
        let unready = unready.map(|(start, end)| [at(start), at(end)]);
        let odd = serde_json::json!([{"only": [1], "unready": unready}]).to_string();
        let odd = OddPods::read(&odd).unwrap();
        assert_eq!(odd.outages_of(1), [20_000..50_000, 70_000..80_000]);
        assert_eq!(odd.outages_of(0), []);
        assert_eq!(
            [0, 20, 70].map(|second| odd.next_outage(second * 1000)),
            [Some(20_000), Some(70_000), None]
        );
        // When the start-up ends, and since when the pod is ready at 10 s, 25 s, 50 s and 90 s.
        let rows = [
            (5, [Some(5), None, Some(50), Some(80)]),
            (20, [None, None, Some(50), Some(80)]),
            (60, [None, None, None, Some(80)]),
            (85, [None, None, None, Some(85)]),
        ];
        for (started, expected) in rows {
            let since = [10, 25, 50, 90].map(|at| odd.ready_since(1, started * 1000, at * 1000));
            assert_eq!(
                since,
                expected.map(|at| at.map(|at| at * 1000)),
                "{started}"
            );
        }
        assert_eq!(
            [5, 20].map(|at| odd.ready_from(1, at * 1000)),
            [5_000, 50_000]
        );
    }

    #[test]
    fn the_error_for_invalid_odd_pods_names_the_entry_and_the_problem() {
        let rows = [
            ("{}", "invalid type"),
            (r#"[{"load": -1}]"#, "invalid value"),
            (r#"[{"loads": 1}]"#, "unknown field `loads`"),
            (r#"[{"every": 0}]"#, "entry 0: every must be positive"),
            (r#"[{"only": [1]}, {}]"#, "entry 1: must have either every"),
            (
                r#"[{"only": [1], "from": 1}]"#,
                "entry 0: must have either every",
            ),
            (
                r#"[{"only": [1], "readySeconds": "x"}]"#,
                "entry 0: readySeconds: \"x\" is not a number of seconds",
            ),
            (
                r#"[{"only": [1], "unready": [["60", "90"]]}]"#,
                "entry 0: unready: must have times such as",
            ),
        ];
        for (text, expected) in rows {
            let error = OddPods::read(text).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{text}: {error}");
        }
    }
}
