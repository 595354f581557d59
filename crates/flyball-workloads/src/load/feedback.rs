//! Load that depends on the previous second: queues, and requests that are retried.
//!
//! - The length of a queue is 0 at the beginning. After each second since the load's epoch it is
//!   `max(0, backlog + arrivals - serves * pods)`, where `pods` is the number of pods that share
//!   the load. `jobs.rs` has that rule, and extends it to running jobs.
//! - If the demand for cpu exceeds `capacity * pods`, the excess times `share` is added to the
//!   demand of the next second.

use std::collections::BTreeMap;

use flyball_api::InputError;
use serde_json::Value;

use super::curve::{Curve, Nano, UNIT, cut, read_amount};
use super::jobs::{JobQueue, JobState};

/// Failed requests that clients repeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retries {
    share: Nano,
    capacity: Nano,
}

impl Retries {
    /// Reads `{"share": 0.5, "capacity": "1"}`.
    pub fn read(value: &Value) -> Result<Self, InputError> {
        let complete = value.as_object().filter(|object| object.len() == 2);
        let fields =
            complete.and_then(|object| Some((object.get("share")?, object.get("capacity")?)));
        let (share, capacity) = fields.ok_or("must have share, capacity and no more")?;
        let share = read_amount(share).map_err(|why| why.at("share"))?;
        if share > UNIT {
            return Err("share: must be 0 to 1".into());
        }
        let capacity = read_amount(capacity).map_err(|why| why.at("capacity"))?;
        Ok(Self { share, capacity })
    }

    /// The demand that is repeated one second after `demand`, for this number of pods.
    pub fn after(&self, demand: Nano, pods: usize) -> Nano {
        let refused = (demand - self.capacity * pods as Nano).max(0);
        cut(refused * self.share / UNIT)
    }
}

/// Queues and retries at the start of a second.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Feedback {
    /// The values of the queues' metrics.
    backlogs: BTreeMap<String, Nano>,
    /// The jobs of each queue.
    jobs: BTreeMap<String, JobState>,
    retried: Nano,
}

/// What decides on a second.
#[derive(Clone, Copy, Debug)]
pub struct Rules<'a> {
    /// The queues by name.
    pub queues: &'a BTreeMap<String, JobQueue>,
    /// Whether work comes again.
    pub retries: Option<Retries>,
    /// The total demand for cpu, without retries.
    pub cpu: Option<&'a Curve>,
    /// Decides the noise of curves.
    pub seed: u64,
}

impl Rules<'_> {
    /// True if there are neither queues nor retries.
    pub fn is_empty(self) -> bool {
        self.queues.is_empty() && self.retries.is_none()
    }
}

impl Feedback {
    /// Computes the state for the second after `second` (counted from the epoch), if `pods` pods share the load.
    pub(super) fn pass(&mut self, rules: Rules<'_>, second: i64, pods: usize) {
        self.backlogs.clear();
        self.jobs.retain(|name, _| rules.queues.contains_key(name));

        for (name, queue) in rules.queues {
            let jobs = self.jobs.entry(name.clone()).or_default();
            jobs.pass(queue, second, queue.arrivals(second, rules.seed), pods);

            for (metric, metered) in queue.metrics(name) {
                self.backlogs
                    .insert(metric.to_owned(), jobs.value(queue, metered));
            }
        }
        self.retry(rules, second, pods);
    }

    /// Like [`Self::pass`], only for the retries.
    pub fn retry(&mut self, rules: Rules<'_>, second: i64, pods: usize) {
        let cpu = rules.cpu.map_or(0, |cpu| cpu.at(second * 1000, rules.seed));
        self.retried = rules
            .retries
            .map_or(0, |retries| retries.after(cpu + self.retried, pods));
    }

    /// The length of a queue; 0 if there is no such queue.
    pub fn backlog(&self, queue: &str) -> Nano {
        self.backlogs.get(queue).copied().unwrap_or(0)
    }

    /// The demand for cpu by retries, in addition to the total.
    pub fn retried(&self) -> Nano {
        self.retried
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::curve::MILLI;
    use super::*;

    #[test]
    fn a_queue_grows_with_arriving_items_and_shrinks_with_the_pods_that_process_them() {
        let queue = json!({"arrivals": {"steps": [[0, 12], [4, 0]]}, "serves": 5});
        let queues = BTreeMap::from([("orders".to_owned(), JobQueue::read(&queue).unwrap())]);
        let rules = Rules {
            queues: &queues,
            retries: None,
            cpu: None,
            seed: 0,
        };
        let mut feedback = Feedback::default();
        let mut backlogs = Vec::new();
        for (second, pods) in [0, 2, 2, 3, 1, 1, 1].into_iter().enumerate() {
            backlogs.push(feedback.backlog("orders") / UNIT);
            feedback.pass(rules, second as i64, pods);
        }
        assert_eq!(backlogs, [0, 12, 14, 16, 13, 8, 3]);
        assert_eq!(feedback.backlog("orders"), 0, "never less than nothing");
    }

    #[test]
    fn a_part_of_the_demand_beyond_the_capacity_is_retried() {
        let cpu = Curve::read(&json!({"steps": [[0, 3], [3, 1]]})).unwrap();
        let retries = json!({"share": "333m", "capacity": "1"});
        let queues = BTreeMap::new();
        let rules = Rules {
            queues: &queues,
            retries: Some(Retries::read(&retries).unwrap()),
            cpu: Some(&cpu),
            seed: 0,
        };
        let mut feedback = Feedback::default();
        let mut again = Vec::new();
        for second in 0..6 {
            again.push(feedback.retried() / MILLI);
            feedback.pass(rules, second, 1);
        }
        // 2 * 0.333; (2 + 0.666) * 0.333; and so on, rounded down to thousandths. From second 3 on
        // the pod has enough capacity for new requests.
        assert_eq!(again, [0, 666, 887, 961, 320, 106]);
    }

    #[test]
    fn the_error_for_invalid_queues_and_retries_describes_the_problem() {
        let rows = [
            (json!(1), "must be an object"),
            (json!({"serves": 1}), "arrivals: null is not a quantity"),
            (json!({"arrivals": 1}), "serves: null is not a quantity"),
            (json!({"arrival": 1}), "unknown field \"arrival\""),
            (
                json!({"arrivals": 1, "serves": 1, "labels": 1}),
                "labels must be an object",
            ),
        ];
        for (queue, expected) in rows {
            let error = JobQueue::read(&queue).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{queue}: {error}");
        }
        let rows = [
            (json!({"share": 1}), "must have share, capacity and no more"),
            (json!({"share": 2, "capacity": 1}), "share: must be 0 to 1"),
            (json!({"share": 1, "capacity": -1}), "capacity: \"-1\" must"),
        ];
        for (retries, expected) in rows {
            let error = Retries::read(&retries).unwrap_err().to_string();
            assert!(error.starts_with(expected), "{retries}: {error}");
        }
    }
}
