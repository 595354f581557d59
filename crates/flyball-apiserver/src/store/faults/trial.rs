//! One run with four writers and four watchers and a failing disk, in one thread and from one seed.
//! After every step it is compared with a model of the acknowledged changes.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_workloads::draw::SplitMix;
use serde_json::json;
use tokio::sync::oneshot;

use super::pick;
use crate::store::faulty_disk::{Fault, FaultyDisk};
use crate::store::state::{Action, Change, Event, Revision, State};
use crate::store::writer::{Request, Scribe};
use crate::store::{CommitError, Key, ResourceName};

/// Small, so that every run includes compaction.
pub(super) const HISTORY_MAX: usize = 8;
const WRITERS: usize = 4;
const WATCHERS: usize = 4;
const RESOURCES: [&str; 2] = ["pods", "services"];
/// The most attempts to open the store after a fault. There is only one fault at a time, and a full disk gets space.
const OPENS_MAX: usize = 4;

/// A change in the model; the number represents the object's content.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Observed {
    revision: Revision,
    key: Key,
    action: Action,
    content: u64,
    previous: Option<Revision>,
}

/// How a batch ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// No change was tried, because every writer had an outdated revision.
    Empty,
    Acknowledged,
    Doubtful,
    Suspended,
}

/// The acknowledged changes, and those that may have been stored in addition.
#[derive(Debug, Default)]
struct Model {
    acknowledged: Vec<Observed>,
    live: BTreeMap<Key, (Revision, u64)>,
    in_doubt: Vec<Observed>,
}

impl Model {
    fn revision(&self) -> Revision {
        self.acknowledged
            .last()
            .map_or(0, |model_change| model_change.revision)
    }

    fn acknowledge(&mut self, changes: Vec<Observed>) {
        for model_change in changes {
            match model_change.action {
                Action::Put => self.live.insert(
                    model_change.key.clone(),
                    (model_change.revision, model_change.content),
                ),
                Action::Remove => self.live.remove(&model_change.key),
            };
            self.acknowledged.push(model_change);
        }
        self.in_doubt.clear();
    }

    /// The changes of a batch that are not outdated, with the revisions that they should get.
    fn stage(&self, batch: &[(Change, u64)]) -> Vec<Option<Observed>> {
        let mut live = self.live.clone();
        let mut revision = self.revision();
        let mut stage = |(change, content): &(Change, u64)| {
            let found = live.get(&change.key).map(|(revision, _)| *revision);
            if found != change.expected {
                return None;
            }
            revision += 1;
            match change.action {
                Action::Put => live.insert(change.key.clone(), (revision, *content)),
                Action::Remove => live.remove(&change.key),
            };
            Some(Observed {
                revision,
                key: change.key.clone(),
                action: change.action,
                content: *content,
                previous: found,
            })
        };
        batch.iter().map(&mut stage).collect()
    }
}

/// A reader of the changes of one resource, or of all, that continues where it stopped.
#[derive(Clone, Debug)]
struct Watcher {
    resource: Option<ResourceName>,
    cursor: Revision,
}

/// The run.
#[derive(Debug)]
pub(super) struct Trial {
    pub(super) disk: FaultyDisk,
    scribe: Option<Scribe<FaultyDisk>>,
    model: Model,
    watchers: Vec<Watcher>,
    random: SplitMix,
    contents: u64,
}

impl Trial {
    /// An empty disk, not opened yet.
    pub(super) fn new(seed: u64) -> Self {
        let watcher = |index: usize| Watcher {
            resource: RESOURCES.get(index).map(|name| Arc::from(*name)),
            cursor: 0,
        };
        Self {
            disk: FaultyDisk::default(),
            scribe: None,
            model: Model::default(),
            watchers: (0..WATCHERS).map(watcher).collect(),
            random: SplitMix(seed),
            contents: 0,
        }
    }

    /// Ends the process in the way of `end` and starts it again. It must find the acknowledged changes, and possibly the one
    /// transaction that was uncertain.
    pub(super) fn restart(&mut self, end: Fault) {
        // Closing the store normally still writes to the disk.
        self.scribe = None;
        self.disk.restart(end);

        for _ in 0..OPENS_MAX {
            let opened = Scribe::open(self.disk.clone(), HISTORY_MAX);
            let fault = self.disk.fired();
            let was_full = self.disk.make_room();
            match opened {
                Ok(scribe) if !fault.is_some_and(Fault::ends_the_process) => {
                    self.scribe = Some(scribe);
                    break;
                }
                Ok(_) => {}
                Err(error) => assert!(
                    fault.is_some() || was_full,
                    "opening failed without a fault: {error:?}"
                ),
            }
            if let Some(end) = fault.filter(|fault| fault.ends_the_process()) {
                self.disk.restart(end);
            }
        }

        let found = self.state(State::revision);
        if found != self.model.revision() {
            let in_doubt = std::mem::take(&mut self.model.in_doubt);
            self.model.acknowledge(in_doubt);
        }
        self.model.in_doubt.clear();
        self.compare();
    }

    /// One batch of the four writers, then some of the watchers read.
    pub(super) fn step(&mut self) -> Outcome {
        let writers = 1 + self.random.below(WRITERS as u64);
        let batch: Vec<(Change, u64)> = (0..writers).map(|_| self.change()).collect();
        let expected = self.model.stage(&batch);
        let changes = batch.into_iter().map(|(change, _)| change).collect();
        let answers = self.submit(changes);
        let outcome = self.settle(&expected, answers);
        self.compare();
        for index in 0..WATCHERS {
            if self.random.below(3) > 0 {
                self.watch(index);
            }
        }
        outcome
    }

    /// Every watcher reads to the end.
    pub(super) fn catch_up(&mut self) {
        for index in 0..WATCHERS {
            while self.watchers[index].cursor < self.model.revision() {
                self.watch(index);
            }
        }
    }

    fn change(&mut self) -> (Change, u64) {
        self.contents += 1;
        let resource: ResourceName = pick(&mut self.random, &RESOURCES).into();
        let name = pick(&mut self.random, &["a", "b", "c", "d", "e"]);
        let key = Key::new(&resource, "default", name);
        let expected = self.model.live.get(&key).map(|(revision, _)| *revision);
        let is_removal = expected.is_some() && self.random.below(4) == 0;
        // Some larger than a page of the file, most smaller.
        let filler = "x".repeat(self.random.below(6000) as usize);
        let object =
            json!({"metadata": {"name": name}, "content": self.contents, "filler": filler});
        let action = if is_removal {
            Action::Remove
        } else {
            Action::Put
        };
        let change = Change {
            key,
            expected,
            object,
            action,
        };
        (change, self.contents)
    }

    fn submit(&mut self, changes: Vec<Change>) -> Vec<Result<Event, CommitError>> {
        let (requests, mut answers): (Vec<_>, Vec<_>) = changes
            .into_iter()
            .map(|change| {
                let (answer, answered) = oneshot::channel();
                (Request { change, answer }, answered)
            })
            .unzip();
        self.scribe.as_mut().expect("it is open").write(requests);
        answers
            .iter_mut()
            .map(|answer| answer.try_recv().expect("every sender is answered"))
            .collect()
    }

    /// Compares the results with the model, and adds the batch to the model.
    fn settle(
        &mut self,
        expected: &[Option<Observed>],
        answers: Vec<Result<Event, CommitError>>,
    ) -> Outcome {
        let mut outcome = Outcome::Empty;
        for (expected, answer) in expected.iter().zip(answers) {
            let this = match (expected, &answer) {
                (None, Err(CommitError::Conflict { .. })) => continue,
                (Some(model_change), Ok(event)) => {
                    assert_eq!(model_change, &observed(event));
                    Outcome::Acknowledged
                }
                (Some(_), Err(CommitError::Doubtful(_))) => Outcome::Doubtful,
                (Some(_), Err(CommitError::Suspended(_))) => Outcome::Suspended,
                _ => panic!("expected {expected:?}, answered {answer:?}"),
            };
            assert!(
                outcome == Outcome::Empty || outcome == this,
                "a batch is one transaction"
            );
            outcome = this;
        }

        let staged: Vec<Observed> = expected.iter().flatten().cloned().collect();
        match outcome {
            Outcome::Acknowledged => self.model.acknowledge(staged),
            Outcome::Doubtful => self.model.in_doubt = staged,
            Outcome::Suspended | Outcome::Empty => {}
        }
        outcome
    }

    fn state<T>(&self, look: impl FnOnce(&State) -> T) -> T {
        let memory = self
            .scribe
            .as_ref()
            .expect("it was opened in time")
            .memory();
        let state = memory.read();
        look(&state)
    }

    /// Checks that reads return exactly the acknowledged state.
    fn compare(&self) {
        let found: BTreeMap<Key, (Revision, u64)> = self.state(|state| {
            state
                .iter()
                .map(|(key, entry)| {
                    let content = entry.object["content"].as_u64().unwrap_or_default();
                    (key.clone(), (entry.revision, content))
                })
                .collect()
        });
        assert_eq!(found, self.model.live);
        assert_eq!(self.state(State::revision), self.model.revision());
    }

    /// One watcher reads a few changes. It must get the next acknowledged ones, or the error that they are too old.
    fn watch(&mut self, index: usize) {
        let count = 1 + self.random.below(5) as usize;
        let Watcher { resource, cursor } = self.watchers[index].clone();
        let read = self.state(|state| match &resource {
            Some(resource) => state.events_after(resource, cursor, count),
            None => state.all_events_after(cursor, count),
        });

        let after = self
            .model
            .acknowledged
            .iter()
            .filter(|model_change| model_change.revision > cursor);
        let Ok(events) = read else {
            assert!(after.count() > HISTORY_MAX, "{index} got 410 at {cursor}");
            self.watchers[index].cursor = self.model.revision();
            return;
        };

        let expected: Vec<Observed> = after
            .filter(|model_change| {
                resource
                    .as_ref()
                    .is_none_or(|one| model_change.key.resource == *one)
            })
            .take(count)
            .cloned()
            .collect();
        assert_eq!(events.iter().map(observed).collect::<Vec<_>>(), expected);

        let is_all = events.len() < count;
        let last = events.last().map_or(cursor, |event| event.revision);
        self.watchers[index].cursor = if is_all { self.model.revision() } else { last };
    }
}

fn observed(event: &Event) -> Observed {
    Observed {
        revision: event.revision,
        key: event.key.clone(),
        action: event.action,
        content: event.object["content"].as_u64().unwrap_or_default(),
        previous: event.previous.as_ref().map(|entry| entry.revision),
    }
}
