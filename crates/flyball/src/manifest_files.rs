//! Reads the manifest files of a command, one after the other, up to the size limit.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use flyball_api::gates::Gates;
use flyball_api::list;
use flyball_manifest::objects::Contents;
use flyball_manifest::{BYTES_MAX, Checker, Problem};
use flyball_sim::scenario::Refused;
use serde_json::Value;

use crate::exit::{FileError, ManifestsRefused};
use crate::scenario_file::print_problems;
use crate::{output, text_file};

/// The extensions of files that are read from a folder.
const ENDINGS: [&str; 3] = ["yaml", "yml", "json"];

/// The path that means the standard input.
const STDIN: &str = "-";

/// Flags of every command about manifests.
#[derive(Debug, clap::Args)]
pub(crate) struct ManifestArgs {
    /// Files, folders with *.yaml, *.yml and *.json, or - for the standard input
    #[arg(value_name = "FILE|DIR|-", required = true)]
    paths: Vec<PathBuf>,

    /// Feature gates of the server they are for, such as HPAConfigurableSyncPeriod=true
    #[arg(
        long,
        value_name = "GATE=BOOL,...",
        default_value = "",
        hide_default_value = true
    )]
    feature_gates: Gates,
}

impl ManifestArgs {
    /// The files to read, in order.
    pub(crate) fn files(&self) -> Vec<PathBuf> {
        files(&self.paths)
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
        if self.paths.iter().any(|path| path == file) {
            problems.extend(others);
            problems.sort_by_key(|problem| (problem.line, problem.column));
        } else {
            for other in &others {
                skipped.add(file, other);
            }
        }
    }

    /// The rules of the server for which they are checked.
    pub(crate) fn checker(&self) -> Checker {
        Checker::new(self.feature_gates)
    }
}

/// What was skipped in folders: for each reason the first document, and how many there are.
#[derive(Debug, Default)]
pub(crate) struct Skipped(BTreeMap<String, (String, usize)>);

impl Skipped {
    fn add(&mut self, file: &Path, other: &Problem) {
        let Problem { line, advice, .. } = other;
        let why = other.message.trim_start_matches("cannot be read: ");
        let file = file.display();
        let first = || (format!("{file}:{line}: {why}\n    help: {advice}"), 0);
        let (_, count) = self.0.entry(why.to_owned()).or_insert_with(first);
        *count += 1;
    }

    /// Prints a note for each reason.
    pub(crate) fn report(&self) {
        for (first, count) in self.0.values() {
            let others = match count {
                1 => String::new(),
                _ => format!(" {count} documents, such as"),
            };
            output::talk(format_args!("note: skipped{others} {first}"));
        }
    }
}

/// The files of all paths. Folders are searched at any depth, in the order of names.
pub(crate) fn files(paths: &[PathBuf]) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for path in paths {
        if path.is_dir() {
            walk(path, &mut files);
        } else {
            files.push(path.clone());
        }
    }
    files
}

/// Links to folders are not followed, because they could form a loop. A folder that cannot be
/// listed is returned as a file, so that reading it reports the error.
fn walk(folder: &Path, files: &mut Vec<PathBuf>) {
    let listed: io::Result<Vec<_>> = fs::read_dir(folder).and_then(Iterator::collect);
    let Ok(mut entries) = listed else {
        files.push(folder.to_owned());
        return;
    };
    entries.sort_by_key(fs::DirEntry::file_name);
    for entry in entries {
        let path = entry.path();
        let ending = path.extension().and_then(|ending| ending.to_str());
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            walk(&path, files);
        } else if ending.is_some_and(|ending| ENDINGS.contains(&ending)) && path.is_file() {
            files.push(path);
        }
    }
}

/// The objects of a file as JSON, with lists unpacked. Templates of charts are skipped, unless the file is one of those that the user
/// has `named`. Problems are printed, and the returned error has no message of its own.
pub(crate) fn documents(
    path: &Path,
    bytes: &[u8],
    named: &[PathBuf],
) -> anyhow::Result<Vec<Value>> {
    // A dump of thousands of pods is JSON, which needs no limits against aliases.
    let (documents, contents) = match serde_json::from_slice(bytes) {
        Ok(dump) => (vec![dump], Contents::default()),
        Err(_) => Contents::documents(&path.display().to_string(), bytes),
    };
    contents.notes.iter().for_each(output::talk);
    if !contents.problems.is_empty() {
        return Err(print_problems(path, &Refused(contents.problems)));
    }
    if !contents.notes.is_empty() && named.iter().any(|named| named == path) {
        let problems = contents.notes.len();
        return Err(ManifestsRefused { problems }.into());
    }
    let mut objects: Vec<_> = documents.into_iter().flat_map(list::objects).collect();
    objects.iter_mut().for_each(flyball_manifest::upgrade);
    Ok(objects)
}

/// Why a file with manifests or a dump can't be read.
pub(crate) fn unreadable(path: &Path, source: io::Error) -> FileError {
    FileError {
        file: path.to_owned(),
        source,
        help: "name a file or folder with manifests".to_owned(),
    }
}

/// The text of a file or of the standard input as UTF-8. If it is too long, returns one byte more than allowed.
pub(crate) fn read(path: &Path) -> io::Result<Vec<u8>> {
    read_up_to(BYTES_MAX, path)
}

/// The same, with a limit of `most` bytes.
pub(crate) fn read_up_to(most: usize, path: &Path) -> io::Result<Vec<u8>> {
    let (mut bytes, limit) = (Vec::new(), most as u64 + 1);
    if path.as_os_str() == STDIN {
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
    fn folders_are_walked_by_name_and_only_manifests_are_taken() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        fs::create_dir_all(at("b/c")).unwrap();
        for name in ["z.yaml", "b/c/x.json", "b/a.yml", "a.txt", "a.yaml"] {
            fs::write(at(name), "").unwrap();
        }
        let found = files(&[at("a.txt"), folder.path().to_owned()]);
        let expected = ["a.txt", "a.yaml", "b/a.yml", "b/c/x.json", "z.yaml"].map(at);
        assert_eq!(found, expected);
    }

    #[test]
    fn no_more_is_read_than_a_file_may_be_long() {
        assert_eq!(read(Path::new("/dev/zero")).unwrap().len(), BYTES_MAX + 1);
    }
}
