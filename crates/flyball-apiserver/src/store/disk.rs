//! The file of the log, and how a new file replaces it.
//!
//! The store accesses the disk only here, so that tests can replace it by one that fails.

use std::fmt::Debug;
use std::fs::{File, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};

use redb::StorageBackend;
use redb::backends::FileBackend;

use super::OpenError;
use super::folder;

/// Storage for the log's file and one new file ("draft").
pub(super) trait Disk: Debug + Send + 'static {
    /// An open file.
    type File: StorageBackend;

    /// Fails if the place of the files was removed or replaced. Writes to an open file still succeed
    /// then, but nobody can read them after a restart.
    fn check(&self) -> io::Result<()>;

    /// Opens the log's file; `None` if there is none yet. When this returns, the file's name is
    /// safe from a power failure; it need not have been before.
    fn current(&self) -> io::Result<Option<Self::File>>;

    /// An empty draft. It replaces an earlier one.
    fn draft(&self) -> io::Result<Self::File>;

    /// Replaces the log's file by the draft. When this returns, the change is safe from a power
    /// failure. After an error, it can be either file.
    fn replace(&self) -> io::Result<()>;
}

/// A folder of this host, which is locked for other processes while this value exists.
#[derive(Debug)]
pub(super) struct FolderDisk {
    folder: PathBuf,
    /// The lock. It is on the marker file, because the log's file is replaced.
    marker: File,
}

impl FolderDisk {
    /// Prepares and locks `folder`.
    pub(super) fn open(folder: &Path) -> Result<Self, OpenError> {
        Ok(Self {
            folder: folder.to_owned(),
            marker: folder::prepare(folder)?,
        })
    }

    fn current_path(&self) -> PathBuf {
        self.folder.join("store.redb")
    }

    fn draft_path(&self) -> PathBuf {
        self.folder.join("store.redb.draft")
    }
}

impl Disk for FolderDisk {
    type File = FileBackend;

    fn check(&self) -> io::Result<()> {
        if folder::holds(&self.folder, &self.marker)? {
            return Ok(());
        }
        Err(io::Error::new(
            io::ErrorKind::NotFound,
            format!(
                "the data folder {} was removed or replaced: restart Flyball",
                self.folder.display()
            ),
        ))
    }

    fn current(&self) -> io::Result<Option<FileBackend>> {
        let path = self.current_path();
        match OpenOptions::new().read(true).write(true).open(path) {
            Ok(file) => {
                folder::sync_names(&self.folder)?;
                Ok(Some(FileBackend::new(file)))
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn draft(&self) -> io::Result<FileBackend> {
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(true);
        // The store contains Secrets.
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        options.open(self.draft_path()).map(FileBackend::new)
    }

    fn replace(&self) -> io::Result<()> {
        std::fs::rename(self.draft_path(), self.current_path())?;
        folder::sync_names(&self.folder)
    }
}
