//! Appends records to the files of a folder, and removes the oldest files. A write that fails
//! leaves nothing behind.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use super::{file_name, files};

/// **Bound:** bytes of one file.
const FILE_BYTES: u64 = 16 << 20;

/// Writes the records of one controller.
#[derive(Debug)]
pub struct Writer {
    folder: PathBuf,
    bytes_max: u64,
    /// The file that gets the next record. It ends with a whole line.
    newest: Option<(PathBuf, File)>,
}

impl Writer {
    /// Writes into `folder`, up to `bytes_max` in all files.
    ///
    /// # Errors
    /// The folder can't be made or written. A full disk is no error here, because there may be room
    /// later.
    pub fn open(folder: &Path, bytes_max: u64) -> io::Result<Self> {
        let probe = folder.join(".writable");
        let probed = fs::create_dir_all(folder)
            .and_then(|()| File::create(&probe))
            .and_then(|_| fs::remove_file(&probe));
        match probed {
            Err(error) if error.kind() != io::ErrorKind::StorageFull => Err(error),
            _ => Ok(Self {
                folder: folder.to_owned(),
                bytes_max,
                newest: None,
            }),
        }
    }

    /// Appends a line of [`crate::record::DecisionRecord::to_json_line`]; `at_ms` is the time of the
    /// record.
    ///
    /// # Errors
    /// The record is lost. Later ones can still be written.
    pub fn append(&mut self, at_ms: i64, line: &str) -> io::Result<()> {
        self.append_with(at_ms, |file| file.write_all(format!("{line}\n").as_bytes()))
    }

    fn append_with(
        &mut self,
        at_ms: i64,
        write: impl FnOnce(&mut File) -> io::Result<()>,
    ) -> io::Result<()> {
        let (path, mut file) = match self.newest.take() {
            Some((path, file)) if file.metadata()?.len() <= FILE_BYTES => (path, file),
            _ => self.begin(at_ms)?,
        };
        let before = file.metadata()?.len();
        let written = write(&mut file);
        if written.is_ok() || (before > 0 && file.set_len(before).is_ok()) {
            self.newest = Some((path, file));
        } else if before == 0 {
            // The error of the write says more than this one could.
            let _ = fs::remove_file(path);
        }
        written
    }

    /// Removes the oldest files until there is room for another one, and creates it.
    fn begin(&self, at_ms: i64) -> io::Result<(PathBuf, File)> {
        fs::create_dir_all(&self.folder)?;
        let mut bytes = 0;
        for path in files(&self.folder)?.into_iter().rev() {
            bytes += fs::metadata(&path)?.len();
            if bytes > self.bytes_max.saturating_sub(FILE_BYTES) {
                fs::remove_file(path)?;
            }
        }
        let path = self.folder.join(file_name(at_ms));
        let file = File::options().create(true).append(true).open(&path)?;
        Ok((path, file))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_files_are_removed() {
        let folder = tempfile::tempdir().unwrap();
        for at_ms in 1..=3 {
            let mut writer = Writer::open(folder.path(), FILE_BYTES + 150).unwrap();
            writer.append(at_ms, &"x".repeat(100)).unwrap();
        }
        let kept = [
            "decisions-000000000000002.jsonl",
            "decisions-000000000000003.jsonl",
        ];
        let kept = kept.map(|name| folder.path().join(name));
        assert_eq!(files(folder.path()).unwrap(), kept);
    }

    #[test]
    fn a_full_disk_leaves_no_empty_file_and_no_half_line() {
        let folder = tempfile::tempdir().unwrap();
        let mut writer = Writer::open(folder.path(), 2 * FILE_BYTES).unwrap();
        for (at_ms, room) in [(1, 0), (2, 3), (3, 9), (4, 3), (5, 0), (6, 9)] {
            let line = format!("line {at_ms}\n");
            let fits = room >= line.len();
            let written = writer.append_with(at_ms, |file| {
                file.write_all(&line.as_bytes()[..room.min(line.len())])?;
                fits.then_some(())
                    .ok_or_else(|| io::ErrorKind::StorageFull.into())
            });
            assert_eq!(written.is_ok(), fits, "{at_ms}");
        }
        let file = folder.path().join(file_name(3));
        assert_eq!(fs::read_to_string(&file).unwrap(), "line 3\nline 6\n");
        assert_eq!(files(folder.path()).unwrap(), [file]);
    }
}
