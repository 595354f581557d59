//! The last decisions of a running controller, in memory.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use flyball_trace::record::DecisionRecord;
use serde_json::Value;

/// Where the admin endpoint reports them.
pub(crate) const PATH: &str = "/decisions";
/// **Bound:** bytes of all records; the oldest are removed.
const BYTES_MAX: usize = 4 << 20;

/// Decisions as lines of JSON. The controller reports only those that differ from the one before, so this is usually hours.
#[derive(Debug, Default)]
pub(crate) struct Recent(Mutex<Lines>);

#[derive(Debug, Default)]
struct Lines {
    lines: VecDeque<Box<str>>,
    bytes: usize,
}

impl Recent {
    /// Keeps a decision.
    pub(crate) fn add(&self, record: &DecisionRecord) {
        let line = super::line(record).into_boxed_str();
        let mut kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        kept.bytes += line.len();
        kept.lines.push_back(line);
        while kept.bytes > BYTES_MAX
            && let Some(oldest) = kept.lines.pop_front()
        {
            kept.bytes -= oldest.len();
        }
    }

    /// The decisions as a list, the oldest first.
    pub(crate) fn page(&self) -> Value {
        let kept = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let records = kept.lines.iter();
        let records = records.filter_map(|line| serde_json::from_str::<Value>(line).ok());
        records.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_decisions_leave_first() {
        let line = serde_json::json!({
            "schema": 1, "at_ms": 0, "profile": "x".repeat(BYTES_MAX / 4), "action": "none", "metrics": [], "conditions": [],
            "events": [], "autoscaler": {"namespace": "default", "name": "web"}, "target": {"kind": "Deployment", "name": "web"},
        });
        let mut record = DecisionRecord::from_json_line(&line.to_string()).unwrap();
        let recent = Recent::default();
        for at_ms in 1..=5 {
            record.at_ms = at_ms;
            recent.add(&record);
        }
        let page = recent.page();
        let times: Vec<_> = page
            .as_array()
            .unwrap()
            .iter()
            .map(|one| one["at_ms"].as_i64())
            .collect();
        assert_eq!(times, [Some(3), Some(4), Some(5)]);
    }
}
