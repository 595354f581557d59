//! The decisions of a controller for the commands: written in the background, and read from a folder or from a running controller.
//! The files themselves are the job of `flyball_trace::journal`.

pub(crate) mod choice;
pub(crate) mod recent;
pub(crate) mod source;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, SyncSender, TrySendError, sync_channel};

use flyball_controller::telemetry::admin::client::PageError;
use flyball_explain::input::export::messages::cleaned_record;
use flyball_trace::journal::Writer;
use flyball_trace::record::DecisionRecord;
use thiserror::Error;

/// **Bound:** records that wait for the disk. More are dropped, because a decision must not wait.
const WAITING_MAX: usize = 10_000;
/// On a full disk a short record can still fit, so a failure is over only after writes have worked for this long.
const RECOVERED_AFTER_MS: i64 = 60_000;

/// Decisions can't be written or read.
#[derive(Debug, Error)]
pub(crate) enum JournalError {
    /// The folder can't be used.
    #[error("{} can't be used for records: name a folder that exists and is writable", .folder.display())]
    Folder {
        /// The folder.
        folder: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// There are no records to read.
    #[error("{} has no records", .folder.display())]
    Unreadable {
        /// The folder or file.
        folder: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// None of the records is meant; with what to do.
    #[error("{0}")]
    NoDecision(String),
    /// No controller reports its decisions there.
    #[error(
        "no decisions from {address}: does `flyball controller` run there? For one in a pod, start `kubectl port-forward` first"
    )]
    Endpoint {
        /// The address.
        address: String,
        /// The cause.
        source: PageError,
    },
}

impl crate::exit::HasExitCode for JournalError {
    fn exit(&self) -> crate::Exit {
        match self {
            Self::Folder { .. } | Self::Unreadable { .. } => crate::Exit::DataDir,
            Self::NoDecision(_) => crate::Exit::Object,
            Self::Endpoint { .. } => crate::Exit::Cluster,
        }
    }

    fn advice(&self) -> Option<&'static str> {
        matches!(self, Self::Unreadable { .. }).then_some(source::ORIGIN)
    }
}

/// Whether a controller writes its decisions to the disk.
#[derive(Debug, clap::Args)]
pub(crate) struct RecordArgs {
    /// Write each decision into this folder, for `flyball timeline` and `flyball explain --record`
    #[arg(long, value_name = "DIR")]
    record: Option<PathBuf>,

    /// How much the folder may contain, in MiB; the oldest decisions are removed
    #[arg(long, value_name = "MIB", default_value_t = 1024, value_parser = clap::value_parser!(u64).range(32..), requires = "record")]
    record_max: u64,
}

impl RecordArgs {
    pub(crate) fn is_on(&self) -> bool {
        self.record.is_some()
    }

    /// # Errors
    /// The folder can't be made or written.
    pub(crate) fn journal(&self) -> Result<Option<Journal>, JournalError> {
        let open = |folder| Journal::open(folder, self.record_max << 20);
        self.record.as_deref().map(open).transpose()
    }
}

/// Writes records in a thread of its own.
pub(crate) struct Journal(SyncSender<(i64, String)>);

impl Journal {
    /// Writes into `folder`, up to `most` bytes in all files.
    fn open(folder: &Path, most: u64) -> Result<Self, JournalError> {
        let writer = Writer::open(folder, most).map_err(|source| JournalError::Folder {
            folder: folder.to_owned(),
            source,
        })?;
        let (sender, records) = sync_channel(WAITING_MAX);
        let folder = folder.to_owned();
        std::thread::spawn(move || write_all(&folder, writer, &records));
        Ok(Self(sender))
    }

    /// Writes a record soon.
    pub(crate) fn write(&self, record: &DecisionRecord) {
        if let Err(TrySendError::Full(_)) = self.0.try_send((record.at_ms, line(record))) {
            tracing::warn!("a decision is not recorded, because the disk is too slow");
        }
    }
}

/// The record as one line of JSON, without the credentials and addresses in its errors.
fn line(record: &DecisionRecord) -> String {
    let cleaned = cleaned_record(record);
    cleaned.as_ref().unwrap_or(record).to_json_line()
}

fn write_all(folder: &Path, mut writer: Writer, records: &Receiver<(i64, String)>) {
    let folder = folder.display();
    let mut outage = Outage::default();
    for (at_ms, line) in records {
        let written = writer.append(at_ms, &line);
        if outage.begins_or_ends(at_ms, written.is_ok()) {
            match written {
                Ok(()) => tracing::warn!("decisions are recorded in {folder} again"),
                Err(error) => tracing::error!(
                    "decisions are not recorded in {folder}: {error}; scaling goes on, and recording resumes when it is possible"
                ),
            }
        }
    }
}

/// A time in which records are lost.
#[derive(Default)]
struct Outage {
    last_failure_ms: Option<i64>,
}

impl Outage {
    fn begins_or_ends(&mut self, at_ms: i64, is_written: bool) -> bool {
        if !is_written {
            return self.last_failure_ms.replace(at_ms).is_none();
        }
        let is_over = |last: &mut i64| at_ms.saturating_sub(*last) >= RECOVERED_AFTER_MS;
        self.last_failure_ms.take_if(is_over).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_disk_is_reported_once_even_if_some_records_still_fit() {
        let mut outage = Outage::default();
        for (second, is_written, is_reported) in [
            (0, true, false),
            (15, false, true),
            (30, true, false),
            (45, false, false),
            (90, true, false),
            (105, true, true),
            (120, true, false),
            (135, false, true),
        ] {
            let found = outage.begins_or_ends(second * 1000, is_written);
            assert_eq!(found, is_reported, "{second}");
        }
    }
}
