//! The store: ordered objects with revisions, optimistic commits, and a history for watchers.
//!
//! Reads and watches come from memory (`state`). On disk a change is written to the log (`log`) and synced by the one
//! writer thread (`writer`) before it becomes visible or is acknowledged; in memory it is applied at once, so a
//! runtime in virtual time never waits for another thread.
//!
//! # When the disk fails
//!
//! If the write of a transaction fails, it may have reached the disk or not. Even if the file can
//! be read, the change can be lost with the next power failure, because after a failed sync some
//! pages are never written. The memory has everything that must be in the log, without the
//! uncertain change. So the writer writes a new file from memory, syncs it, renames it over the
//! log, and tries the change once more. Then:
//!
//! - If the fault was temporary, nobody notices it.
//! - If the disk still fails, the sender gets [`CommitError::Doubtful`], and later senders get
//!   [`CommitError::Suspended`]. Each batch of changes starts by writing a new file, so everything
//!   works again as soon as there is space, without a restart.
//! - Reads and watches continue with the acknowledged state.
//!
//! **Invariant:** everything that is read or watched was acknowledged and is safely on the disk.
//! **Invariant:** a change that was not acknowledged is never visible while the process runs, and
//! it is lost as soon as another one is acknowledged. Only if the process ends before that can the
//! uncertain transaction appear at the next start, complete and with its revisions; from then on it
//! counts as acknowledged.
//! **Invariant:** revisions that were visible are never used again, even after a restart.
//!
//! For the same reason, a start after a crash writes a new file before anything is served. This
//! needs space for a second copy of the objects and the history.
//!
//! **Bound:** the log is compacted to the objects and the history, and its file is at most three times as large as those.

mod disk;
#[cfg(any(test, feature = "faulty-disk"))]
mod faulty_disk;
mod folder;
mod key;
mod log;
mod past;
mod state;
mod writer;

use std::path::PathBuf;
use std::sync::{Arc, RwLock, RwLockReadGuard, RwLockWriteGuard};

use tokio::sync::watch;

#[cfg(any(test, feature = "faulty-disk"))]
pub use faulty_disk::{Fault, FaultyDisk};
pub use key::{Key, ResourceName};
pub use log::OPENING;
pub(crate) use past::Past;
pub use state::{Action, Change};
pub(crate) use state::{Compacted, Entry, Event, Revision, State};

use disk::{Disk, FolderDisk};
use state::Staged;
use writer::{Scribe, Writer};

/// The number of changes that are kept for watchers that are slow or reconnect. Upstream keeps five minutes; at the 20 changes a second of a
/// busy small cluster this is about seven.
pub(crate) const HISTORY_MAX: usize = 8192;

/// Where a store keeps its log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Storage {
    /// In memory: everything is lost when the process ends.
    Memory,
    /// In this folder, which is created if it is missing.
    Folder(PathBuf),
    /// On a disk that fails when a test wants it to. A change is written in the thread that makes it, so this also
    /// works in virtual time.
    #[cfg(any(test, feature = "faulty-disk"))]
    Faulty(FaultyDisk),
}

/// The store could not be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The folder contains something else.
    #[error(
        "{} contains {found:?} but no data of the embedded API server: choose an empty folder or one that it has used",
        folder.display()
    )]
    Foreign {
        /// The folder.
        folder: PathBuf,
        /// A file in it.
        found: String,
    },
    /// The folder was written in another format.
    #[error(
        "{} has storage format {found:?}, this version reads {expected:?}: use the version that wrote it",
        folder.display()
    )]
    Format {
        /// The folder.
        folder: PathBuf,
        /// What its marker says.
        found: String,
        /// What this version writes.
        expected: &'static str,
    },
    /// The folder cannot be read or written.
    #[error("the data folder {} cannot be used", folder.display())]
    Folder {
        /// The folder.
        folder: PathBuf,
        /// Why.
        source: std::io::Error,
    },
    /// Another process has it open.
    #[error("{} is in use by another process: stop that one first", .0.display())]
    InUse(PathBuf),
    /// The log cannot be read or written now.
    #[error("the store's log cannot be read")]
    Log(#[source] Box<redb::Error>),
    /// The content of the log was changed or lost, and a restart will not help.
    #[error(
        "the store's log (store.redb in the data folder) is damaged ({0}): restore the folder from a copy, or start with an empty folder"
    )]
    Damaged(String),
    /// A record of the log has an unknown format.
    #[error("record {revision} of the store's log cannot be read")]
    Record {
        /// Which record.
        revision: Revision,
        /// Why.
        source: serde_json::Error,
    },
    /// The writer thread could not be started.
    #[error("the store's writer could not be started")]
    Writer(#[source] std::io::Error),
}

impl From<redb::Error> for OpenError {
    fn from(error: redb::Error) -> Self {
        Self::Log(Box::new(error))
    }
}

/// A change was not made.
#[derive(Clone, Debug, thiserror::Error)]
pub enum CommitError {
    /// The object has changed since the writer read it: read it again and retry, or report it to the user.
    #[error("{key} is at revision {found:?}, not {expected:?}")]
    Conflict {
        /// The place.
        key: Key,
        /// What the writer expected.
        expected: Option<Revision>,
        /// What is there.
        found: Option<Revision>,
    },
    /// The disk failed while the change was written, and again when this was repaired. The change
    /// is not visible, and the next successful change removes it. If the process ends before that,
    /// the change may appear at the next start.
    #[error("the change could not be written to the disk and is not made")]
    Doubtful(#[source] Arc<OpenError>),
    /// The disk has failed before and still fails; the change was not written.
    #[error("the disk takes no changes; nothing was changed")]
    Suspended(#[source] Arc<OpenError>),
    /// The store is shutting down.
    #[error("the store is shutting down")]
    Stopped,
}

/// The state behind its lock. The lock is never held across an await.
#[derive(Debug)]
struct Memory(RwLock<State>);

impl Memory {
    fn read(&self) -> RwLockReadGuard<'_, State> {
        self.0.read().expect("no holder of the store's lock panics")
    }

    fn write(&self) -> RwLockWriteGuard<'_, State> {
        self.0
            .write()
            .expect("no holder of the store's lock panics")
    }
}

/// The store. Cheap to clone; clones share the store.
#[derive(Clone, Debug)]
pub struct Store {
    memory: Arc<Memory>,
    log: LogWriter,
}

/// Who writes changes to the log.
#[derive(Clone, Debug)]
enum LogWriter {
    /// Nobody: there is no log.
    Nobody,
    /// A thread of its own.
    Thread(Arc<Writer>),
    /// The caller of [`Store::commit`], without another thread.
    #[cfg(any(test, feature = "faulty-disk"))]
    Caller(Arc<std::sync::Mutex<Scribe<FaultyDisk>>>),
}

impl Store {
    /// Opens the store in `storage`, keeping at most `history_max` changes for watchers.
    ///
    /// # Errors
    /// [`OpenError`], with one variant for each solution.
    pub fn open(storage: &Storage, history_max: usize) -> Result<Self, OpenError> {
        match storage {
            Storage::Memory => Ok(Self {
                memory: Arc::new(Memory(RwLock::new(State::new(history_max)))),
                log: LogWriter::Nobody,
            }),
            Storage::Folder(path) => Self::open_on(FolderDisk::open(path)?, history_max),
            #[cfg(any(test, feature = "faulty-disk"))]
            Storage::Faulty(disk) => {
                let scribe = Scribe::open(disk.clone(), history_max)?;
                Ok(Self {
                    memory: scribe.memory(),
                    log: LogWriter::Caller(Arc::new(scribe.into())),
                })
            }
        }
    }

    fn open_on<D: Disk>(disk: D, history_max: usize) -> Result<Self, OpenError> {
        let scribe = Scribe::open(disk, history_max)?;
        let memory = scribe.memory();
        let writer = Writer::start(scribe).map_err(OpenError::Writer)?;
        Ok(Self {
            memory,
            log: LogWriter::Thread(Arc::new(writer)),
        })
    }

    /// The state as of the last acknowledged change. Writers wait while the guard exists, so drop it soon.
    pub fn read(&self) -> RwLockReadGuard<'_, State> {
        self.memory.read()
    }

    /// Makes one change and returns it with its revision once it is durable and visible.
    ///
    /// # Errors
    /// [`CommitError`]; then nothing was changed.
    pub async fn commit(&self, change: Change) -> Result<Event, CommitError> {
        match &self.log {
            LogWriter::Nobody => self.commit_in_memory(change),
            LogWriter::Thread(writer) => writer.commit(change).await,
            #[cfg(any(test, feature = "faulty-disk"))]
            LogWriter::Caller(scribe) => {
                let (answer, answered) = tokio::sync::oneshot::channel();
                let request = writer::Request { change, answer };
                scribe
                    .lock()
                    .unwrap_or_else(std::sync::PoisonError::into_inner)
                    .write(vec![request]);
                answered.await.map_err(|_| CommitError::Stopped)?
            }
        }
    }

    /// Makes one change immediately, only for a store in memory. In a store on disk the change would be lost.
    ///
    /// # Errors
    /// [`CommitError::Conflict`]; then nothing was changed.
    pub(crate) fn commit_in_memory(&self, change: Change) -> Result<Event, CommitError> {
        let mut state = self.memory.write();
        let event = state.stage(&Staged::default(), change)?;
        state.apply(vec![event.clone()]);
        Ok(event)
    }

    /// A receiver that is notified of every change; read the changes with [`State::all_events_after`].
    pub(crate) fn subscribe_all(&self) -> watch::Receiver<Revision> {
        self.memory.read().subscribe_all()
    }

    /// A receiver that is notified of every change of `resource`; read the changes with [`State::events_after`].
    pub fn subscribe(&self, resource: &ResourceName) -> watch::Receiver<Revision> {
        self.memory.write().subscribe(resource)
    }
}

#[cfg(test)]
mod faults;
#[cfg(test)]
mod tests;
