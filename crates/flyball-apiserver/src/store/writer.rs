//! The only writer of a store on disk: a thread that collects waiting changes into one transaction,
//! stores it, applies it to the memory, notifies the watchers and returns the results.

use std::sync::{Arc, RwLock};
use std::thread::JoinHandle;

use tokio::sync::{mpsc, oneshot};

use super::disk::Disk;
use super::log::{self, Log};
use super::state::{Change, Event, Staged};
use super::{CommitError, Memory, OpenError};

/// The most changes that can wait for the writer; further senders have to wait.
const QUEUE_MAX: usize = 1024;
/// The most changes in one transaction. With 1.5 KB for each object this is far below a megabyte,
/// and the first sender does not wait for an endless batch.
const BATCH_MAX: usize = 256;

pub(super) struct Request {
    pub(super) change: Change,
    pub(super) answer: oneshot::Sender<Result<Event, CommitError>>,
}

/// The handle to the writer thread. Dropping it lets the thread finish what is queued and end.
#[derive(Debug)]
pub(super) struct Writer {
    queue: mpsc::Sender<Request>,
    thread: Option<JoinHandle<()>>,
}

impl Writer {
    /// Starts the thread.
    pub(super) fn start<D: Disk>(mut scribe: Scribe<D>) -> std::io::Result<Self> {
        let (queue, requests) = mpsc::channel(QUEUE_MAX);
        let thread = std::thread::Builder::new()
            .name("plane-store".to_owned())
            .spawn(move || run(&mut scribe, requests))?;
        Ok(Self {
            queue,
            thread: Some(thread),
        })
    }

    /// Waits until `change` is stored and visible, or refused.
    pub(super) async fn commit(&self, change: Change) -> Result<Event, CommitError> {
        let (answer, answered) = oneshot::channel();
        self.queue
            .send(Request { change, answer })
            .await
            .map_err(|_| CommitError::Stopped)?;
        answered.await.map_err(|_| CommitError::Stopped)?
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        let (closed, _) = mpsc::channel(1);
        self.queue = closed;
        if let Some(thread) = self.thread.take() {
            // The thread ends early only after a panic, which has already been reported.
            let _ = thread.join();
        }
    }
}

fn run<D: Disk>(scribe: &mut Scribe<D>, mut requests: mpsc::Receiver<Request>) {
    while let Some(first) = requests.blocking_recv() {
        let mut batch = vec![first];
        while batch.len() < BATCH_MAX
            && let Ok(next) = requests.try_recv()
        {
            batch.push(next);
        }
        scribe.write(batch);
    }
}

/// Whether the log can be appended to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Health {
    /// It has the same content as the memory.
    Sound,
    /// A write has failed: it may have one more transaction than the memory, and must be written again first.
    InDoubt,
}

/// Processes the batches of the writer thread.
#[derive(Debug)]
pub(super) struct Scribe<D> {
    log: Log<D>,
    memory: Arc<Memory>,
    health: Health,
}

impl<D: Disk> Scribe<D> {
    /// Opens the log on `disk` and reads it.
    pub(super) fn open(disk: D, history_max: usize) -> Result<Self, OpenError> {
        let (log, state) = log::open(disk, history_max)?;
        Ok(Self {
            log,
            memory: Arc::new(Memory(RwLock::new(state))),
            health: Health::Sound,
        })
    }

    /// What the scribe publishes to.
    pub(super) fn memory(&self) -> Arc<Memory> {
        Arc::clone(&self.memory)
    }

    /// Checks and stores `batch` as one transaction, publishes it and returns the results.
    pub(super) fn write(&mut self, batch: Vec<Request>) {
        let mut staged = Staged::default();
        let mut waiting = Vec::with_capacity(batch.len());
        let leaving = {
            let state = self.memory.read();
            for request in batch {
                match state.stage(&staged, request.change) {
                    Ok(event) => {
                        staged.push(event.clone());
                        waiting.push((request.answer, event));
                    }
                    // The sender may have been cancelled; its change is refused anyway.
                    Err(error) => drop(request.answer.send(Err(error))),
                }
            }
            state.leaving(&staged.events)
        };
        if staged.events.is_empty() {
            return;
        }

        // Don't lock the memory while waiting for the disk. Only this thread changes it, so the checks stay valid.
        let failure = self.store(&staged.events, &leaving).err();
        if failure.is_none() {
            self.memory.write().apply(staged.events);
        }

        for (answer, event) in waiting {
            // The sender may have been cancelled.
            let _ = answer.send(failure.clone().map_or(Ok(event), Err));
        }
    }

    /// Appends to the log. If its content is uncertain, or this fails, writes the log again and tries once more.
    fn store(&mut self, events: &[Event], leaving: &[Event]) -> Result<(), CommitError> {
        let before = self.health;
        if before == Health::Sound {
            match self.log.append(events, leaving) {
                Ok(()) => return Ok(()),
                Err(error) => {
                    tracing::warn!(%error, "the store's log could not be written; writing it anew");
                    self.health = Health::InDoubt;
                }
            }
        }

        let contents = self.memory.read().contents();
        if let Err(error) = self.log.rewrite(&contents) {
            tracing::error!(
                error = &error as &dyn std::error::Error,
                "the store takes no changes until its log can be written anew"
            );
            let error = Arc::new(error);
            return Err(match before {
                Health::Sound => CommitError::Doubtful(error),
                Health::InDoubt => CommitError::Suspended(error),
            });
        }

        match self.log.append(events, leaving) {
            Ok(()) => {
                self.health = Health::Sound;
                Ok(())
            }
            Err(error) => Err(CommitError::Doubtful(Arc::new(error.into()))),
        }
    }
}
