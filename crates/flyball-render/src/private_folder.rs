//! Temporary folders for files that can have secrets, such as copies of the user's. Only the user can read them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::{fs, io, mem};

use crate::tree;

/// The folders that exist. A signal ends the process without dropping them.
static EXISTING: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

fn existing() -> MutexGuard<'static, BTreeSet<PathBuf>> {
    EXISTING.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Removes all temporary folders. A thread that uses one afterwards waits forever, so the process must end now.
pub fn remove_all_before_exit() {
    let existing = existing();
    for folder in existing.iter() {
        let _ = fs::remove_dir_all(folder);
    }
    mem::forget(existing);
}

/// A folder that is removed when it is dropped.
#[derive(Debug)]
pub struct PrivateFolder(PathBuf);

impl PrivateFolder {
    /// A new, empty one.
    ///
    /// # Errors
    /// The folder for temporary files is missing or not writable.
    pub fn new() -> io::Result<Self> {
        // On Windows, each user has a private folder for temporary files.
        let builder = &mut tempfile::Builder::new();
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));

        let mut existing = existing();
        let path = builder
            .prefix("flyball-")
            .tempdir_in(std::env::temp_dir().canonicalize()?)?
            .keep();
        existing.insert(path.clone());
        Ok(Self(path))
    }

    /// Its real path.
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Writes the file with this relative path, and returns its whole path.
    pub(crate) fn write(&self, file: &Path, bytes: impl AsRef<[u8]>) -> io::Result<PathBuf> {
        // Without the lock, this could create the folder again after a signal has removed it.
        let _existing = existing();

        let file = self.0.join(file);
        fs::create_dir_all(tree::parent(&file))?;
        fs::write(&file, bytes)?;
        Ok(file)
    }
}

impl Drop for PrivateFolder {
    fn drop(&mut self) {
        let mut existing = existing();
        let _ = fs::remove_dir_all(&self.0);
        existing.remove(&self.0);
    }
}
