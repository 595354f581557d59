//! The data directory: its default place, and how it is emptied.

use std::path::{Path, PathBuf};
use std::{fs, io};

use flyball_apiserver::store::{OpenError, Storage, Store};
use thiserror::Error;

use crate::environment;

/// The file by which a plane recognizes its folder.
pub(crate) const MARKER: &str = "flyball-plane.format";

/// A problem with the data directory, and what to do.
#[derive(Debug, Error)]
pub(crate) enum DataDirError {
    /// The environment has no home directory.
    #[error("there is no home directory for the data: set a folder with --data-dir")]
    NoHome,
    /// On Windows, it is outside the user's profile.
    #[error("other users might read the token in {}: choose a folder in your user profile with --data-dir", .0.display())]
    NotPrivate(PathBuf),
    /// It contains files that do not belong to flyball.
    #[error("{} is not a data directory of flyball, so --reset does not delete it: choose another one with --data-dir", .0.display())]
    Foreign(PathBuf),
    /// Another process uses it.
    #[error("{} is in use by another process: stop that one first", .0.display())]
    InUse(PathBuf),
    /// It cannot be emptied.
    #[error("{} cannot be emptied", folder.display())]
    Wipe {
        /// The directory.
        folder: PathBuf,
        /// The cause.
        source: io::Error,
    },
}

crate::exit::exit_code!(DataDir: DataDirError);

/// The directory of --data-dir, else `flyball` in the user's state directory: `$XDG_STATE_HOME`, else `~/.local/state`.
pub(crate) fn choose(named: Option<&Path>) -> Result<PathBuf, DataDirError> {
    let folder = named.map(Path::to_owned).or_else(environment::state_folder);
    let folder = folder.ok_or(DataDirError::NoHome)?;

    if !environment::can_keep_secrets(&folder) {
        return Err(DataDirError::NotPrivate(folder));
    }
    Ok(folder)
}

/// Deletes everything in a directory that a plane has used and that none is using now. If it is
/// missing or empty, nothing happens; any other directory is refused.
pub(crate) fn wipe(folder: &Path) -> Result<(), DataDirError> {
    let failed = |source| DataDirError::Wipe {
        folder: folder.to_owned(),
        source,
    };
    let mut entries = match fs::read_dir(folder) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(error) => return Err(failed(error)),
    };

    if !folder.join(MARKER).is_file() {
        return match entries.next() {
            None => Ok(()),
            Some(_) => Err(DataDirError::Foreign(folder.to_owned())),
        };
    }

    // Other problems with the store do not matter, because it is deleted.
    if let Err(OpenError::InUse(folder)) = Store::open(&Storage::Folder(folder.to_owned()), 0) {
        return Err(DataDirError::InUse(folder));
    }

    // Delete the marker last, so that the directory is still recognized if the process is killed.
    // Opening the store can have added a file.
    for entry in fs::read_dir(folder).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        if entry.file_name() != MARKER {
            remove(&entry.path()).map_err(failed)?;
        }
    }
    fs::remove_file(folder.join(MARKER)).map_err(failed)
}

fn remove(path: &Path) -> io::Result<()> {
    if path.symlink_metadata()?.is_dir() {
        fs::remove_dir_all(path)
    } else {
        fs::remove_file(path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_of_ours_is_emptied() {
        let folder = tempfile::tempdir().unwrap();
        for name in [MARKER, "store.redb", "token"] {
            fs::write(folder.path().join(name), "x").unwrap();
        }
        wipe(folder.path()).unwrap();
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
        wipe(folder.path()).unwrap();
        wipe(&folder.path().join("missing")).unwrap();
    }

    #[test]
    fn a_foreign_directory_is_left_alone() {
        let folder = tempfile::tempdir().unwrap();
        let notes = folder.path().join("notes.txt");
        fs::write(&notes, "mine").unwrap();
        let refusal = wipe(folder.path()).unwrap_err();
        assert!(matches!(refusal, DataDirError::Foreign(_)));
        assert_eq!(fs::read_to_string(notes).unwrap(), "mine");
    }
}
