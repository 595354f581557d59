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
        Err(_) => signal::uninterrupted(|| {
            let written = File::create_new(path)?.write_all(bytes);
            written.inspect_err(|_| drop(fs::remove_file(path)))
        }),
    }
}

fn change(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // This fails for a file that is read-only, which renaming would replace.
    let file = File::options().write(true).open(path)?;

    // On Windows, a new file would lose the access control list of the old one.
    #[cfg(unix)]
    if replace::if_possible(path, bytes)? {
        return Ok(());
    }
    overwrite(&file, &fs::read(path)?, bytes)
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
