//! The queue of tasks for workload controllers: which objects have to be processed, and when. The
//! caller reports changes and asks for due tasks.
//!
//! **Bound:** two tasks for each object. The earliest task runs first; at equal times, the one that was planned first.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::time::UnixMs;

use super::react::{Controller, Task, react};
use super::view::{Change, ObjectKey, View};

/// Tasks by the time at which they are due. Tasks that are due at the same time are returned in the
/// order in which they were added, so that the result does not depend on the names of objects.
///
/// Limit: one entry per task, and there are at most two tasks per object.
#[derive(Debug, Default)]
pub struct Agenda {
    due: BTreeMap<Task, (UnixMs, u64)>,
    order: BTreeSet<(UnixMs, Controller, u64, ObjectKey)>,
    /// How many have come.
    count: u64,
}

impl Agenda {
    /// Adds the tasks that a change at `now_ms` causes. At the start, report every stored object as
    /// a change without `old`.
    pub fn observe(&mut self, view: &dyn View, change: &Change, now_ms: UnixMs) {
        for task in react(view, change) {
            self.add(task, now_ms);
        }
    }

    /// Makes a task due at `at_ms`, unless it is already due earlier.
    pub fn add(&mut self, task: Task, at_ms: UnixMs) {
        if let Some((known_ms, place)) = self.due.get(&task).copied() {
            if known_ms <= at_ms {
                return;
            }
            let known = (known_ms, task.controller, place, task.key.clone());
            self.order.remove(&known);
        }
        self.count += 1;
        self.due.insert(task.clone(), (at_ms, self.count));
        self.order
            .insert((at_ms, task.controller, self.count, task.key));
    }

    /// The next time at which a task is due.
    pub fn next_due(&self) -> Option<UnixMs> {
        self.order.first().map(|(at_ms, ..)| *at_ms)
    }

    /// Removes and returns the first task that is due at `now_ms`.
    pub fn pop(&mut self, now_ms: UnixMs) -> Option<Task> {
        if self.next_due()? > now_ms {
            return None;
        }
        let (_, controller, _, key) = self.order.pop_first()?;
        let task = Task { controller, key };
        self.due.remove(&task);
        Some(task)
    }
}

#[cfg(test)]
mod tests {
    use super::super::react::Controller;
    use super::super::view::{Kind, ObjectKey};
    use super::*;

    fn task(name: &str) -> Task {
        Task {
            controller: Controller::PodLife,
            key: ObjectKey::new(Kind::POD, "default", name),
        }
    }

    #[test]
    fn the_earliest_instant_wins_then_who_came_first_and_a_task_runs_once() {
        let mut agenda = Agenda::default();
        agenda.add(task("b"), 50);
        agenda.add(task("b"), 20);
        agenda.add(task("b"), 30);
        agenda.add(task("a"), 20);
        assert_eq!(agenda.next_due(), Some(20));
        assert_eq!(agenda.pop(19), None);
        assert_eq!(agenda.pop(20), Some(task("b")));
        assert_eq!(agenda.pop(20), Some(task("a")));
        assert_eq!(agenda.pop(1_000), None);
        assert_eq!(agenda.next_due(), None);
    }
}
