//! What one second of a load leaves for the next: waiting work in queues, and retried requests.
//! `flyball_world` has the rules. The results of all seconds are kept here, because samples look
//! back in time.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_world::load::Load;
use flyball_world::load::feedback::Feedback;

use crate::Second;
use crate::engine::table::milli;
use crate::number::{float, index, integer};

/// Values for each second from 0 on, in thousandths. The last one is for the second after the last
/// that was simulated.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Carried {
    /// Cpu for retried requests, in addition to the load itself.
    pub retried: Vec<f64>,
    /// Waiting work, by the name of the queue.
    pub backlogs: BTreeMap<String, Vec<f64>>,
}

/// Simulates the queues and retries of one load, second by second.
#[derive(Clone, Debug)]
pub(crate) struct Carry {
    load: Arc<Load>,
    feedback: Feedback,
    pub carried: Carried,
}

impl Carry {
    pub(crate) fn new(load: Arc<Load>) -> Self {
        let nothing = || vec![0.0];
        let queues = load.queues.keys();
        let carried = Carried {
            retried: nothing(),
            backlogs: queues.map(|queue| (queue.clone(), nothing())).collect(),
        };
        Self {
            load,
            feedback: Feedback::default(),
            carried,
        }
    }

    /// Simulates the seconds from `from` up to `to`; `pods` pods take load.
    pub(crate) fn pass(&mut self, from: Second, to: Second, pods: i32) {
        for second in from..to {
            self.feedback
                .pass(self.load.rules(), second.into(), index(pods));
            self.carried
                .retried
                .push(float(milli(self.feedback.retried())));
            for (queue, waiting) in &mut self.carried.backlogs {
                waiting.push(float(milli(self.feedback.backlog(queue))));
            }
        }
    }
}

impl Carried {
    /// Cpu for retried requests at a second.
    pub(crate) fn retried_at(&self, second: Second) -> i64 {
        at(&self.retried, second)
    }

    /// The length of a queue at a second; 0 if the queue is not known.
    pub(crate) fn backlog_at(&self, queue: &str, second: Second) -> i64 {
        self.backlogs
            .get(queue)
            .map_or(0, |waiting| at(waiting, second))
    }
}

fn at(values: &[f64], second: Second) -> i64 {
    let known = usize::try_from(second).ok();
    let value = known.and_then(|second| values.get(second));
    value.map_or(0, |value| integer(*value))
}
