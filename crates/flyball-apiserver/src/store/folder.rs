//! The storage folder: its marker file and its file names.

use std::fs;
use std::io;
use std::path::Path;

use super::OpenError;

/// The marker's file name.
const MARKER: &str = "flyball-plane.format";
/// The format this version reads and writes; increase it when the layout of the log changes.
const FORMAT: &str = "1";

/// Creates the folder if it is missing, checks or writes its marker, and returns it locked.
///
/// # Errors
/// [`OpenError::Foreign`] when the folder holds files but no marker, [`OpenError::Format`] when the marker names
/// another format, and [`OpenError::InUse`] when another process has the lock.
pub(super) fn prepare(folder: &Path) -> Result<fs::File, OpenError> {
    let marker = folder.join(MARKER);
    let unusable = |source| OpenError::Folder {
        folder: folder.to_owned(),
        source,
    };
    if !marker.try_exists().map_err(unusable)? {
        make(folder, &marker).map_err(unusable)??;
    }

    // The lock comes first, because Windows doesn't let others read a locked file.
    let marker = fs::File::open(marker).map_err(unusable)?;
    marker.try_lock().map_err(|error| match error {
        fs::TryLockError::WouldBlock => OpenError::InUse(folder.to_owned()),
        fs::TryLockError::Error(source) => unusable(source),
    })?;

    let found = io::read_to_string(&marker).map_err(unusable)?;
    if found.trim() != FORMAT {
        return Err(OpenError::Format {
            folder: folder.to_owned(),
            found: found.trim().to_owned(),
            expected: FORMAT,
        });
    }
    Ok(marker)
}

/// Makes the names of a folder's files safe from a power failure. Windows can't open a folder as a file, and relies on its journal.
pub(super) fn sync_names(folder: &Path) -> io::Result<()> {
    if cfg!(unix) {
        fs::File::open(folder)?.sync_all()?;
    }
    Ok(())
}

/// Whether `marker`, which [`prepare`] has opened, is still the marker of `folder`.
pub(super) fn holds(folder: &Path, marker: &fs::File) -> io::Result<bool> {
    let found = match fs::metadata(folder.join(MARKER)) {
        Ok(found) => found,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
        Err(error) => return Err(error),
    };
    let open = marker.metadata()?;

    #[cfg(unix)]
    {
        use std::os::unix::fs::MetadataExt as _;
        Ok((found.dev(), found.ino()) == (open.dev(), open.ino()))
    }
    #[cfg(not(unix))]
    Ok(found.modified()? == open.modified()?)
}

fn make(folder: &Path, marker: &Path) -> io::Result<Result<(), OpenError>> {
    fs::create_dir_all(folder)?;
    if let Some(stranger) = fs::read_dir(folder)?.next() {
        let found = stranger?.file_name().to_string_lossy().into_owned();
        return Ok(Err(OpenError::Foreign {
            folder: folder.to_owned(),
            found,
        }));
    }
    // The marker is written completely or not at all: if the process is killed between the two
    // calls, there is no incomplete marker, and the empty folder is prepared again.
    fs::write(marker, format!("{FORMAT}\n"))?;
    fs::File::options().write(true).open(marker)?.sync_all()?;
    sync_names(folder)?;
    Ok(Ok(()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_folder_is_marked_and_accepted_again() {
        let dir = tempfile::tempdir().unwrap();
        let folder = dir.path().join("data");
        prepare(&folder).unwrap();
        prepare(&folder).unwrap();
    }

    #[test]
    fn a_foreign_folder_is_refused_by_name() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("notes.txt"), "mine").unwrap();
        let error = prepare(dir.path()).unwrap_err();
        assert!(matches!(&error, OpenError::Foreign { found, .. } if found == "notes.txt"));
        assert!(
            error.to_string().contains("choose an empty folder"),
            "{error}"
        );
    }

    #[test]
    fn another_format_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join(MARKER), "2\n").unwrap();
        assert!(
            matches!(prepare(dir.path()).unwrap_err(), OpenError::Format { found, .. } if found == "2")
        );
    }
}
