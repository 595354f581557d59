//! The one way in which commands write a user's file. It must never leave a file cut off, or a temporary file behind.

#[cfg(unix)]
mod replace;

use std::fs::{self, File};
use std::io::{self, Seek as _, SeekFrom, Write as _};
use std::path::Path;

use crate::signal;

/// Creates or replaces a file. It keeps its owner, its permissions and all links to it. After an error, such as a full
/// disk, it is as before.
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    match fs::metadata(path) {
        Ok(old) if old.is_file() => signal::uninterrupted(|| change(path, bytes)),
        // A pipe or a terminal, or a link to a file that is not there yet.
        Ok(_) => fs::write(path, bytes),
        Err(_) if path.is_symlink() => fs::write(path, bytes),
        Err(_) => signal::uninterrupted(|| create(path, bytes)),
    }
}

fn create(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let written = File::create_new(path)?.write_all(bytes);
    written.inspect_err(|_| drop(fs::remove_file(path)))
}

/// The bytes that a file has, and those that it should have.
pub(super) struct NewBytes<'n> {
    pub path: &'n Path,
    /// `None` for a new file.
    pub old: Option<Vec<u8>>,
    pub new: Vec<u8>,
}

impl NewBytes<'_> {
    fn undo(&self) -> io::Result<()> {
        match &self.old {
            Some(old) => change(self.path, old),
            None => fs::remove_file(self.path),
        }
    }
}

pub(super) struct Failure<'f> {
    pub path: &'f Path,
    pub cause: io::Error,
    /// Whether the other files are as before.
    pub is_undone: bool,
}

pub(super) fn changed_meanwhile() -> io::Error {
    io::Error::other("it has changed since it was read")
}

/// Replaces all of these files or none. What can take long or fail comes first, and a signal waits for the last file.
pub(super) fn replace_all<'f>(files: &[NewBytes<'f>]) -> Result<(), Failure<'f>> {
    let failure = |file: &NewBytes<'f>, cause, is_undone| Failure {
        path: file.path,
        cause,
        is_undone,
    };

    signal::uninterrupted(|| {
        let prepared = files.iter().map(|it| {
            let prepared = it.old.as_ref().map(|_| prepare(it.path, &it.new));
            prepared
                .transpose()
                .map_err(|cause| failure(it, cause, true))
        });
        let prepared = prepared.collect::<Result<Vec<_>, _>>()?;
        if let Some(file) = files.iter().find(|it| fs::read(it.path).ok() != it.old) {
            return Err(failure(file, changed_meanwhile(), true));
        }

        for (index, finish) in prepared.into_iter().enumerate() {
            let file = &files[index];
            let finished = finish.map_or_else(|| create(file.path, &file.new), |finish| finish());
            finished.map_err(|cause| {
                let earlier = files[..index].iter();
                let failed = earlier.filter(|it| it.undo().is_err());
                failure(file, cause, failed.count() == 0)
            })?;
        }
        Ok(())
    })
}

fn change(path: &Path, bytes: &[u8]) -> io::Result<()> {
    prepare(path, bytes)?()
}

/// Does all that leaves the file as it is, and returns the rest.
fn prepare<'p>(
    path: &'p Path,
    bytes: &'p [u8],
) -> io::Result<impl FnOnce() -> io::Result<()> + 'p> {
    // This fails for a file that is read-only, which renaming would replace.
    let open = move || File::options().write(true).open(path);
    open()?;

    // On Windows, a new file would lose the access control list of the old one.
    #[cfg(unix)]
    let replacement = replace::Replacement::new(path, bytes)?;

    Ok(move || {
        #[cfg(unix)]
        if replacement.map_or(Ok(false), replace::Replacement::put_in_place)? {
            return Ok(());
        }
        overwrite(&open()?, &fs::read(path)?, bytes)
    })
}

/// For a file that can't be replaced, such as one with hard links. It grows first, so that a full disk shows before any
/// old byte is lost.
fn overwrite(file: &File, old: &[u8], new: &[u8]) -> io::Result<()> {
    let (start, more) = new.split_at(old.len().min(new.len()));
    let written = write_at(file, start.len(), more)
        .and_then(|()| file.sync_all())
        .and_then(|()| write_at(file, 0, start))
        .and_then(|()| file.set_len(new.len() as u64))
        .and_then(|()| file.sync_all());
    written.inspect_err(|_| {
        // If this fails too, it gets as far as the new bytes did.
        let _ = file.set_len(old.len() as u64);
        let _ = write_at(file, 0, old);
    })
}

fn write_at(mut file: &File, offset: usize, bytes: &[u8]) -> io::Result<()> {
    file.seek(SeekFrom::Start(offset as u64))?;
    file.write_all(bytes)
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};

    use super::*;

    #[test]
    fn a_file_keeps_its_permissions_and_links() {
        let folder = tempfile::tempdir().unwrap();
        let [file, soft, hard] = ["file", "soft", "hard"].map(|name| folder.path().join(name));
        write(&file, b"first").unwrap();
        fs::set_permissions(&file, fs::Permissions::from_mode(0o640)).unwrap();
        symlink("file", &soft).unwrap();
        write(&soft, b"second").unwrap();
        assert_eq!(fs::read(&file).unwrap(), b"second");
        fs::hard_link(&file, &hard).unwrap();
        for text in ["a longer one", "short"] {
            write(&soft, text.as_bytes()).unwrap();
            assert_eq!(fs::read_to_string(&hard).unwrap(), text);
        }
        assert!(soft.is_symlink());
        assert_eq!(fs::metadata(&file).unwrap().mode() & 0o777, 0o640);
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 3);
    }
}
