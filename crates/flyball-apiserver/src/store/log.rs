//! The store's disk: a redb file with a log of all changes by revision. It is read once, when the
//! store opens.
//!
//! Table `log` maps a revision to a record (key and object; no object for a removal). Table `meta` holds the compacted
//! revision C: records at or below C are the objects that were alive at C, records above it are the history as well.
//! When a change leaves the history in memory, C becomes its revision, and the record that it
//! replaced is deleted, and its own record too if it is a removal. So the file contains at most the
//! live objects, the history, and one previous version for each change in the history.
//!
//! The memory has all of this, too, so the whole file can be written again from it. This replaces a
//! file whose last transaction is uncertain after a failed write or a crash: see the module
//! `store`.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use redb::{Database, ReadableDatabase, ReadableTable, StorageBackend, TableDefinition};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::OpenError;
use super::disk::Disk;
use super::key::Key;
use super::state::{Action, Contents, Event, Recorded, Revision, State};

const LOG: TableDefinition<'_, u64, &[u8]> = TableDefinition::new("log");
const META: TableDefinition<'_, &str, u64> = TableDefinition::new("meta");
const COMPACTED: &str = "compacted";

/// The file serves one scan at start and appends afterwards, so it needs only a small cache (the library's default is 1 GiB).
const CACHE_BYTES: usize = 8 << 20;

#[derive(Serialize, Deserialize)]
struct Record<'a> {
    resource: std::borrow::Cow<'a, str>,
    namespace: std::borrow::Cow<'a, str>,
    name: std::borrow::Cow<'a, str>,
    action: RecordAction,
    object: std::borrow::Cow<'a, Value>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum RecordAction {
    Put,
    Remove,
}

/// The open log.
#[derive(Debug)]
pub(super) struct Log<D> {
    disk: D,
    /// `None` after a failed [`Self::rewrite`] on Windows.
    database: Option<Database>,
}

/// Opens the database in `file`, or creates it in an empty one; returns whether it had not been closed properly.
fn database(file: impl StorageBackend) -> Result<(Database, bool), OpenError> {
    let repaired = Arc::new(AtomicBool::new(false));
    let was_repaired = Arc::clone(&repaired);
    let database = Database::builder()
        .set_cache_size(CACHE_BYTES)
        .set_repair_callback(move |_| was_repaired.store(true, Ordering::Relaxed))
        .create_with_backend(file)
        .map_err(|error| OpenError::Log(Box::new(error.into())))?;
    Ok((database, repaired.load(Ordering::Relaxed)))
}

/// Replaces the log by a file with exactly `contents`.
fn replace(disk: &impl Disk, contents: &Contents) -> Result<Database, OpenError> {
    disk.check().map_err(redb::Error::Io)?;
    let draft = disk.draft().map_err(redb::Error::Io)?;
    let (database, _) = database(draft)?;
    fill(&database, contents)?;
    disk.replace().map_err(redb::Error::Io)?;
    Ok(database)
}

/// The name of the thread that opens a log. If the log is damaged, this thread may panic; the error says so, and the message
/// of the panic says nothing more.
pub const OPENING: &str = "plane-store-open";

/// Opens the log and reads it into a state with a history of `history_max` changes.
pub(super) fn open<D: Disk>(disk: D, history_max: usize) -> Result<(Log<D>, State), OpenError> {
    let read = move || {
        let mut state = State::new(history_max);
        Log::open(disk, &mut state).map(|log| (log, state))
    };
    let thread = std::thread::Builder::new().name(OPENING.to_owned());
    let opened = thread.spawn(read).map_err(OpenError::Writer)?.join();
    opened.unwrap_or_else(|panic| {
        let text = panic.downcast_ref::<String>().cloned();
        Err(OpenError::Damaged(text.unwrap_or_default()))
    })
}

impl<D: Disk> Log<D> {
    /// Opens or creates the file and reads it into `state`. When this returns, everything in it is safely on the disk.
    pub(super) fn open(disk: D, state: &mut State) -> Result<Self, OpenError> {
        let Some(file) = disk.current().map_err(redb::Error::Io)? else {
            // Create it as a new file and rename it, because a power failure could leave an incomplete one.
            let database = Some(replace(&disk, &state.contents())?);
            return Ok(Self { disk, database });
        };
        let (database, repaired) = database(file)?;
        let mut log = Self {
            disk,
            database: Some(database),
        };
        let compacted = log.load(state)?;
        // After a crash, the last transaction may be readable although it was never synced. And
        // with a shorter history than before, there are records that no later change would delete.
        if repaired || state.compacted() != compacted {
            log.rewrite(&state.contents())?;
        }
        Ok(log)
    }

    /// Replaces the file by one with exactly `contents`.
    ///
    /// # Errors
    /// Any error. This log must then be rewritten before it is used, and a new process finds either the old or the new file.
    pub(super) fn rewrite(&mut self, contents: &Contents) -> Result<(), OpenError> {
        // Not every file system of Windows can replace an open file.
        if cfg!(windows) {
            self.database = None;
        }

        self.database = Some(replace(&self.disk, contents)?);
        Ok(())
    }

    fn database(&self) -> Result<&Database, redb::Error> {
        self.database.as_ref().ok_or(redb::Error::DatabaseClosed)
    }

    /// Reads everything and returns the compacted revision of the file.
    fn load(&self, state: &mut State) -> Result<Revision, OpenError> {
        let transaction = self.database()?.begin_read().map_err(redb::Error::from)?;
        let meta = transaction.open_table(META).map_err(redb::Error::from)?;
        let compacted = meta
            .get(COMPACTED)
            .map_err(redb::Error::from)?
            .map_or(0, |value| value.value());
        let log = transaction.open_table(LOG).map_err(redb::Error::from)?;
        let mut history = Vec::new();
        for row in log.iter().map_err(redb::Error::from)? {
            let (revision, bytes) = row.map_err(redb::Error::from)?;
            let event = decode(revision.value(), bytes.value(), state)?;
            state.restore(&event);
            if event.revision > compacted {
                history.push(event);
            }
        }
        state.restore_compacted(compacted);
        state.restore_history(history);
        Ok(compacted)
    }

    /// Stores `events`, and deletes the records that are not needed any more after `leaving` have
    /// left the history, in one transaction. When this returns, it is on the disk.
    ///
    /// # Errors
    /// Any error. Then it is uncertain whether the transaction is on the disk, and this log must not be used any more.
    pub(super) fn append(&self, events: &[Event], leaving: &[Event]) -> Result<(), redb::Error> {
        self.disk.check()?;

        let transaction = self.database()?.begin_write()?;
        {
            let mut log = transaction.open_table(LOG)?;
            for event in events {
                log.insert(event.revision, encode(&event.recorded()).as_slice())?;
            }

            let mut compacted = None;
            for gone in leaving {
                compacted = Some(gone.revision);
                if let Some(previous) = &gone.previous {
                    log.remove(previous.revision)?;
                }
                if gone.action == Action::Remove {
                    log.remove(gone.revision)?;
                }
            }
            if let Some(compacted) = compacted {
                transaction.open_table(META)?.insert(COMPACTED, compacted)?;
            }
        }

        transaction.commit()?;
        Ok(())
    }

    /// How many records the file holds.
    #[cfg(test)]
    pub(super) fn records(&self) -> u64 {
        use redb::ReadableTableMetadata;
        let database = self.database().expect("the file is open");
        let transaction = database.begin_read().expect("the file is readable");
        transaction
            .open_table(LOG)
            .expect("made on open")
            .len()
            .expect("readable")
    }
}

fn fill(database: &Database, contents: &Contents) -> Result<(), redb::Error> {
    let transaction = database.begin_write()?;
    {
        let mut log = transaction.open_table(LOG)?;
        for (revision, recorded) in &contents.records {
            log.insert(revision, encode(recorded).as_slice())?;
        }
        transaction
            .open_table(META)?
            .insert(COMPACTED, contents.compacted)?;
    }
    transaction.commit()?;
    Ok(())
}

fn encode(recorded: &Recorded) -> Vec<u8> {
    use std::borrow::Cow;
    let Recorded {
        key,
        action,
        object,
    } = recorded;
    let record = Record {
        resource: Cow::Borrowed(&*key.resource),
        namespace: Cow::Borrowed(&*key.namespace),
        name: Cow::Borrowed(&*key.name),
        action: match action {
            Action::Put => RecordAction::Put,
            Action::Remove => RecordAction::Remove,
        },
        object: Cow::Borrowed(&**object),
    };
    serde_json::to_vec(&record).expect("a record has string keys only")
}

fn decode(revision: Revision, bytes: &[u8], state: &State) -> Result<Event, OpenError> {
    let record: Record<'_> =
        serde_json::from_slice(bytes).map_err(|source| OpenError::Record { revision, source })?;
    let key = Key {
        resource: record.resource.as_ref().into(),
        namespace: record.namespace.as_ref().into(),
        name: record.name.as_ref().into(),
    };
    let previous = state.get(&key).cloned();
    Ok(Event {
        revision,
        key,
        action: match record.action {
            RecordAction::Put => Action::Put,
            RecordAction::Remove => Action::Remove,
        },
        object: Arc::new(record.object.into_owned()),
        previous,
    })
}
