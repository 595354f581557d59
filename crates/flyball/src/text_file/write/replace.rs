//! Replaces a file in one step, on Unix.

use std::fs::{self, Metadata};
use std::io::{self, ErrorKind, Write as _};
use std::os::unix::fs::{MetadataExt as _, fchown};
use std::path::{Path, PathBuf};

use tempfile::{NamedTempFile, TempPath};

/// A finished copy next to a file. It is removed if it is dropped.
pub(super) struct Replacement {
    copy: TempPath,
    /// The real path of the file.
    path: PathBuf,
}

impl Replacement {
    /// `None` if the file has to be overwritten instead.
    pub(super) fn new(path: &Path, bytes: &[u8]) -> io::Result<Option<Self>> {
        let old = fs::metadata(path)?;
        if old.nlink() != 1 {
            return Ok(None);
        }

        let path = fs::canonicalize(path)?;
        let copy = unless_forbidden(copy(&path, &old, bytes))?;
        Ok(copy.map(|copy| Self { copy, path }))
    }

    /// This takes one step, so there is one of the two files even after a crash. Returns false if the file has to be overwritten instead.
    pub(super) fn put_in_place(self) -> io::Result<bool> {
        let renamed = self.copy.persist(&self.path).map_err(|it| it.error);
        Ok(unless_forbidden(renamed)?.is_some())
    }
}

fn unless_forbidden<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if forbids_replacing(&error) => Ok(None),
        other => other.map(Some),
    }
}

/// The folder or the owner is that of another user, or the file is mounted on its own, as in a container.
fn forbids_replacing(error: &io::Error) -> bool {
    use ErrorKind::{PermissionDenied, ReadOnlyFilesystem, ResourceBusy};
    matches!(
        error.kind(),
        PermissionDenied | ReadOnlyFilesystem | ResourceBusy
    )
}

fn copy(path: &Path, old: &Metadata, bytes: &[u8]) -> io::Result<TempPath> {
    let new = NamedTempFile::new_in(path.parent().unwrap_or(path))?;
    let mut file = new.as_file();
    fchown(file, Some(old.uid()), Some(old.gid()))?;
    file.set_permissions(old.permissions())?;
    file.write_all(bytes)?;
    file.sync_all()?;
    Ok(new.into_temp_path())
}
