//! A chart's dependencies with `file://`. Helm only finds them in `charts/`, so it gets a copy of the chart that has them there.

use std::fs;
use std::path::{Path, PathBuf};

use flyball_api::json::items;

use crate::NotRendered;
use crate::chart::Chart;
use crate::private_folder::PrivateFolder;

/// **Bound:** the files and folders of a copy. Links and dependencies can repeat a folder many times.
const ENTRIES_MAX: usize = 10_000;
/// **Bound:** their bytes.
const BYTES_MAX: u64 = 64 << 20;
/// **Bound:** the levels of folders. Links and dependencies can form a loop.
const DEPTH_MAX: usize = 32;

/// What a chart has in `charts/`.
pub(crate) fn vendored(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(folder.join("charts")).into_iter().flatten();
    entries.flatten().map(|entry| entry.path())
}

/// The real paths of the dependencies with `file://` that the chart in `folder` lacks in `charts/`.
pub(crate) fn local(chart: &Chart<'_>, folder: &Path) -> Result<Vec<PathBuf>, NotRendered> {
    let description = chart.description(folder);

    let mut found = Vec::new();
    for dependency in items(&description["dependencies"]) {
        let name = dependency["name"].as_str().unwrap_or_default();
        let is_it =
            |path: PathBuf| is_archive_of(name, &path) || chart.description(&path)["name"] == name;

        let repository = dependency["repository"].as_str().unwrap_or_default();
        if let Some(path) = repository.strip_prefix("file://")
            && !vendored(folder).any(is_it)
        {
            found.push(chart.tree.inside(&folder.join(path))?);
        }
    }

    // A chart can have one dependency under several aliases.
    found.sort();
    found.dedup();
    Ok(found)
}

/// Helm calls an archive `NAME-VERSION.tgz`.
fn is_archive_of(name: &str, path: &Path) -> bool {
    let file = path.file_name().unwrap_or_default().to_string_lossy();
    let version = file
        .strip_prefix(name)
        .and_then(|rest| rest.strip_prefix('-')?.strip_suffix(".tgz"));
    version.is_some_and(|it| {
        it.trim_start_matches('v')
            .starts_with(|first: char| first.is_ascii_digit())
    })
}

/// The folder that Helm can render: the chart's own if it has no such dependency and no replaced file, or else a copy in
/// `scratch`.
pub(crate) fn complete(chart: &Chart<'_>, scratch: &PrivateFolder) -> Result<PathBuf, NotRendered> {
    if local(chart, chart.folder)?.is_empty() && !chart.options.replaces_below(chart.folder) {
        return Ok(chart.folder.to_owned());
    }
    copy(chart, scratch)
}

/// Makes that copy, and returns its folder.
pub(crate) fn copy(chart: &Chart<'_>, scratch: &PrivateFolder) -> Result<PathBuf, NotRendered> {
    let target = Path::new("chart");
    let mut copy = Copier {
        chart,
        scratch,
        entries: 0,
        bytes: 0,
    };
    copy.add(chart.folder, target)?;
    Ok(scratch.path().join(target))
}

struct Copier<'c> {
    chart: &'c Chart<'c>,
    scratch: &'c PrivateFolder,
    entries: usize,
    bytes: u64,
}

impl Copier<'_> {
    /// Copies the file or folder with the real path `source`. A chart gets its dependencies.
    fn add(&mut self, source: &Path, target: &Path) -> Result<(), NotRendered> {
        let tree = self.chart.tree;
        let failed =
            |error| NotRendered::Unknown(format!("{} can't be copied: {error}", tree.name(source)));

        let metadata = fs::metadata(source).map_err(failed)?;
        self.entries += 1;
        self.bytes += metadata.len();
        if self.entries > ENTRIES_MAX || self.bytes > BYTES_MAX || target.iter().count() > DEPTH_MAX
        {
            let why = "it is too large with its dependencies, or they form a loop";
            return Err(NotRendered::Unknown(why.to_owned()));
        }

        if metadata.is_file() {
            let bytes = match self.chart.options.replaced(source) {
                Some(text) => Ok(text.into()),
                None => fs::read(source),
            };
            let written = bytes.and_then(|bytes| self.scratch.write(target, bytes));
            return written.map(drop).map_err(failed);
        }

        for entry in fs::read_dir(source).into_iter().flatten().flatten() {
            match tree.inside(&entry.path()) {
                Err(NotRendered::Missing(_)) => {}
                _ if entry.file_name() == ".git" => {}
                real => self.add(&real?, &target.join(entry.file_name()))?,
            }
        }
        for (number, dependency) in local(self.chart, source)?.iter().enumerate() {
            self.add(dependency, &target.join(format!("charts/local-{number}")))?;
        }
        Ok(())
    }
}
