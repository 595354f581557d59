//! Reads the file in which a repository remembers its cuts, and gives its new text.

use std::path::{Path, PathBuf};
use std::{fs, io};

use flyball_backtest::cuts::file::{CutsFile, NAME};
use flyball_render::Options;
use flyball_render::repository::root_of;

use crate::exit::{Context as _, Unexpected};
use crate::output::harmless;
use crate::text_file::{self, ChangedFile};

pub(super) struct CutsOnDisk {
    /// As the user would write it.
    path: PathBuf,
    /// Empty if there is no such file yet.
    text: String,
    read: CutsFile,
    /// With the changes of this run.
    pub file: CutsFile,
}

impl CutsOnDisk {
    /// That of the repository around a folder. Without it, cuts would be repeated, so one that is not understood ends the run.
    pub(super) fn read(folder: &Path, options: &Options) -> crate::Result<Self> {
        let path = root_of(folder, options).unwrap_or_default().join(NAME);
        let path = path.strip_prefix(".").unwrap_or(&path).to_owned();
        let refusal = |why: &str| {
            harmless(&format!(
                "nothing was written, because {} {why}",
                path.display()
            ))
        };

        let bytes = match fs::symlink_metadata(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            // A link can lead out of the repository.
            Ok(found) if !found.is_file() => {
                return Err(Unexpected(refusal("is no regular file; put one in its place")).into());
            }
            _ => fs::read(&path).with_context(|| refusal("can't be read"))?,
        };
        let text = String::from_utf8_lossy(&text_file::plain(bytes)).into_owned();
        let read = CutsFile::parse(&text).map_err(|why| Unexpected(refusal(&why)))?;
        Ok(Self {
            path,
            text,
            file: read.clone(),
            read,
        })
    }

    /// `None` if it has nothing new to remember.
    pub(super) fn change(&self) -> Option<ChangedFile> {
        let line_end = if self.text.contains("\r\n") {
            "\r\n"
        } else {
            "\n"
        };
        (self.file != self.read).then(|| ChangedFile {
            path: self.path.clone(),
            old: self.text.clone(),
            new: self.file.text().replace('\n', line_end),
        })
    }
}
