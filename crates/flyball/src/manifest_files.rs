//! Reads the manifest files of a command, one after the other, up to the size limit.

mod choice;
mod notes;
mod objects;
mod render_args;

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use flyball_api::gates::{self, Gates};
use flyball_core::release::Release;
use flyball_hpa::release::server_gates;
use flyball_manifest::objects::NO_KIND;
use flyball_manifest::resolve::read::{self as reader, FileOrigin};
use flyball_manifest::{BYTES_MAX, Checker, Fault, Problem};

use crate::exit::{FileError, ManifestsRefused};
use crate::flags::FileArgs;
use crate::{output, progress, text_file};

pub(crate) use choice::{Input, of_one_cluster};
pub(crate) use flyball_render::files;
pub(crate) use notes::{note, notes};
pub(crate) use objects::{autoscalers, objects};
pub(crate) use render_args::RenderArgs;

/// The path that means the standard input.
const STDIN: &str = "-";

/// Flags of every command about manifests.
#[derive(Debug, clap::Args)]
#[command(mut_group("files", |group| group.required(true)))]
pub(crate) struct ManifestArgs {
    #[command(flatten)]
    files: FileArgs,

    /// Feature gates of your API server, such as HPAConfigurableSyncPeriod=true
    #[arg(
        long,
        value_name = "GATE=BOOL,...",
        default_value = "",
        hide_default_value = true
    )]
    feature_gates: gates::Settings,
}

impl ManifestArgs {
    /// The paths as they were given.
    pub(crate) fn paths(&self) -> Vec<PathBuf> {
        self.files.paths()
    }

    /// The files to read, in order.
    pub(crate) fn files(&self) -> Vec<PathBuf> {
        files(&self.paths())
    }

    /// Adds documents that are no manifests to `problems` if the user has named the file. Otherwise
    /// it was found in a folder, where they are normal, and `skipped` reports them.
    pub(crate) fn sort(
        &self,
        file: &Path,
        others: Vec<Problem>,
        problems: &mut Vec<Problem>,
        skipped: &mut Skipped,
    ) {
        for other in others {
            if other.fault == Fault::Unreadable && self.paths().iter().any(|path| path == file) {
                problems.push(other);
            } else {
                skipped.add(file, &other);
            }
        }
        problems.sort_by_key(|problem| (problem.line, problem.column));
    }

    /// The rules of the server for which they are checked.
    pub(crate) fn checker(&self) -> Checker {
        Checker::new(self.gates(None))
    }

    /// The feature gates of that server, if it has this release.
    pub(crate) fn gates(&self, release: Option<Release>) -> Gates {
        (self.feature_gates).over(release.map_or_default(server_gates))
    }
}

/// What was skipped in folders: for each reason the first document, and how many there are.
#[derive(Debug, Default)]
pub(crate) struct Skipped(BTreeMap<String, (String, usize)>);

impl Skipped {
    fn add(&mut self, file: &Path, other: &Problem) {
        let Problem { line, advice, .. } = other;
        let why = other.message.trim_start_matches("cannot be read: ");
        let file = output::harmless(&file.to_string_lossy());
        let why = output::harmless(why);

        // In a folder, the settings of other tools are normal.
        let help = if other.message == NO_KIND {
            String::new()
        } else {
            format!("\n    help: {advice}")
        };
        let first = || (format!("{file}:{line}: {why}{help}"), 0);
        let (_, count) = self.0.entry(why.clone()).or_insert_with(first);
        *count += 1;
    }

    /// Prints a note for each reason.
    pub(crate) fn report(&self) {
        for (first, count) in self.0.values() {
            let others = match count {
                1 => String::new(),
                _ => format!(" {count} documents, such as"),
            };
            output::to_stderr(format_args!("note: skipped{others} {first}"));
        }
    }
}

/// Whether the user has named a file, or only its folder.
pub(crate) fn origin(file: &Path, named: &[PathBuf]) -> FileOrigin {
    if named.iter().any(|named| named == file) {
        FileOrigin::Named
    } else {
        FileOrigin::Found
    }
}

/// Prints the problems of a file. The returned error therefore only counts them.
pub(crate) fn refuse(file: &Path, problems: &[Problem]) -> ManifestsRefused {
    for problem in problems {
        output::to_stderr(output::problem(&file.display().to_string(), problem));
    }
    ManifestsRefused {
        problems: problems.len(),
    }
}

/// Folders also have settings of other tools, often in dialects that can't be read.
pub(crate) fn may_be_input(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    reader::mentions_kind(&text) || text.contains("workloads") || text.contains("Name: ")
}

/// Why a file with manifests or a dump can't be read.
pub(crate) fn unreadable(path: &Path, source: io::Error) -> FileError {
    FileError {
        file: path.to_owned(),
        cause: source,
        help: "name a file or folder with manifests".to_owned(),
    }
}

/// The text of a file or of the standard input as UTF-8. If it is too long, returns one byte more than allowed.
pub(crate) fn read(path: &Path) -> io::Result<Vec<u8>> {
    read_up_to(BYTES_MAX, path)
}

/// The same, with a limit of `most` bytes.
pub(crate) fn read_up_to(most: usize, path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let limit = most as u64 + 1;
    if path.as_os_str() == STDIN {
        let _pause = progress::Pause::new();
        io::stdin().lock().take(limit).read_to_end(&mut bytes)?;
    } else {
        File::open(path)?.take(limit).read_to_end(&mut bytes)?;
    }
    // Conversion to UTF-8 can shorten a text that was cut off, and it must not look complete.
    Ok(if bytes.len() > most {
        bytes
    } else {
        text_file::plain(bytes)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_more_is_read_than_a_file_may_be_long() {
        assert_eq!(read(Path::new("/dev/zero")).unwrap().len(), BYTES_MAX + 1);
    }
}
