//! Finds scale-downs that only an empty queue has caused. When the pods keep up, no work waits, so a metric that counts waiting work
//! recommends the minimum, however much work arrives.

use std::fmt;

use flyball_text::words::harmless;

use crate::Second;
use crate::number::{float, integer32, units};
use crate::queue::ReadQueue;
use crate::run::Replay;
use crate::world::World;

/// Arrivals are averaged over this many seconds.
const MINUTE: Second = 60;

/// A scale-down with an empty queue, to fewer replicas than the arrivals need.
#[derive(Clone, Debug)]
pub struct EmptyQueue {
    queue: String,
    /// The replicas after the scale-down.
    replicas: i32,
    /// The replicas that keep up with the arrivals.
    needed: i32,
    /// Whether it is only assumed that the metric leaves out the running jobs.
    is_assumed: bool,
    has_other_metric: bool,
}

impl EmptyQueue {
    /// The worst such scale-down by the autoscaler with this index. The world is only run if its target has a queue.
    pub fn of(world: &World, at: usize) -> Option<Self> {
        let mut queues = ReadQueue::all(world, at);
        queues.retain(|queue| !queue.jobs.shows_running());
        queues.first()?;

        let replay = Replay::of(world, at, &[]);
        let scale_downs = replay
            .sizes()
            .windows(2)
            .filter(|pair| pair[1].1 < pair[0].1);

        let mut found = Vec::new();
        for queue in queues {
            for (second, replicas) in scale_downs.clone().map(|pair| pair[1]) {
                let arrivals = steady_arrivals(&queue, second);
                let needed = integer32((arrivals / units(queue.jobs.serves.max(1)) - 1e-9).ceil());
                // The arrivals of the last second may still wait.
                let waiting = float(replay.carried()?.backlog_at(queue.name, second)) / 1000.0;
                let is_empty = waiting <= arrivals;

                if is_empty && replicas < needed {
                    found.push(Self {
                        queue: queue.name.to_owned(),
                        replicas,
                        needed,
                        is_assumed: queue.jobs.counts_running.is_none(),
                        has_other_metric: world.autoscalers[at].policy.metrics.len() > 1,
                    });
                }
            }
        }
        found
            .into_iter()
            .max_by_key(|one| one.needed - one.replicas)
    }
}

/// The arrivals per second in the minute before or after this second, whichever had fewer. So a scale-down right after
/// a batch, or right before one, is not blamed on the metric.
fn steady_arrivals(queue: &ReadQueue<'_>, second: Second) -> f64 {
    let at = |second: Second| queue.arrivals(second.max(0));
    let mean_from =
        |start: Second| units((start..start + MINUTE).map(at).sum()) / f64::from(MINUTE);

    mean_from(second - MINUTE).min(mean_from(second))
}

/// The cause and what helps, in whole sentences.
impl fmt::Display for EmptyQueue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts = if self.is_assumed {
            "is assumed to count"
        } else {
            "counts"
        };

        let second = if self.has_other_metric {
            "check that the other metric keeps the pods; --load gives its load"
        } else {
            "add the arrival rate or CPU as a second metric"
        };

        write!(
            f,
            "The metric {} {counts} only waiting work. When the queue was empty, the replicas fell to {}, although the arrivals need {}. \
             Count running work too, or {second}.",
            harmless(&self.queue),
            self.replicas,
            self.needed
        )
    }
}
