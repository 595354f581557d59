//! Checks the paths of `flyball lint` as they would be deployed, also as if some files had other texts. It prints nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use flyball_lint::config::Config;
use flyball_lint::rules::folder_not_checked::add_unchecked_folder;
use flyball_lint::{Group, Report, lint_deployed};
use flyball_manifest::resolve::read::mentions_autoscaler;
use flyball_render::cluster::title;
use flyball_render::repository::Repository;
use flyball_render::unchecked::{empty_input, is_input, warnings};
use flyball_render::{Options, Reading};

use crate::manifest_files;

/// Texts by the names of the files that they replace.
type Texts = BTreeMap<String, String>;

/// What is checked, and how.
#[derive(Debug)]
pub(crate) struct Linter {
    paths: Vec<PathBuf>,
    options: Options,
    config: Config,
    /// The name and text of what can't be read twice: the standard input, or what a cluster answers.
    kept: Option<(&'static str, Vec<u8>)>,
    /// The namespace and the name of the only autoscaler that matters.
    only: Option<[String; 2]>,
}

impl Linter {
    /// For files, folders and the standard input.
    pub(crate) fn of_paths(
        paths: Vec<PathBuf>,
        options: Options,
        config: Config,
    ) -> io::Result<Self> {
        let stdin = paths.iter().find(|path| path.as_os_str() == "-");
        let text = stdin.map(|path| manifest_files::read(path)).transpose()?;
        Ok(Self {
            kept: text.map(|text| ("-", text)),
            paths,
            options,
            config,
            only: None,
        })
    }

    /// For objects that are in no file.
    pub(crate) fn of_text(name: &'static str, text: Vec<u8>, config: Config) -> Self {
        Self {
            paths: Vec::new(),
            options: Options::default(),
            config,
            kept: Some((name, text)),
            only: None,
        }
    }

    /// The same without the overlays and charts that are unlikely to have this autoscaler.
    pub(crate) fn only_for(self, namespace: &str, name: &str) -> Self {
        let only = Some([namespace, name].map(str::to_owned));
        Self { only, ..self }
    }

    pub(crate) const fn options(&self) -> &Options {
        &self.options
    }

    pub(crate) const fn config(&self) -> &Config {
        &self.config
    }

    /// The text of a file as UTF-8.
    pub(crate) fn read(&self, file: &str) -> io::Result<Vec<u8>> {
        match &self.kept {
            Some((name, text)) if *name == file => Ok(text.clone()),
            _ => manifest_files::read(Path::new(file)),
        }
    }

    /// The findings.
    pub(crate) fn run(&self, texts: &Texts) -> Report {
        self.run_with_files(texts).0
    }

    /// The findings, and the names of all files that were checked.
    pub(crate) fn run_with_files(&self, texts: &Texts) -> (Report, Vec<String>) {
        let options = self.options.with_texts(texts);
        let reading = Reading::about(self.name(), &self.paths, &options, &|file| {
            self.config.excludes(file)
        });
        let files = reading.files.iter().chain(reading.unreadable());
        let mut files: Vec<_> = files.map(|file| file.display().to_string()).collect();
        if self.paths.is_empty() {
            files.extend(self.kept.iter().map(|(name, _)| (*name).to_owned()));
        }

        let titles: Vec<_> = reading.clusters.iter().map(title).collect();
        let with_titles = || reading.clusters.iter().zip(&titles);
        let groups = with_titles().flat_map(|(cluster, title)| {
            let groups = cluster.groups.iter();
            groups.map(|objects| Group::new(title, objects, cluster.is_whole))
        });
        let read = |file: &str| match texts.get(file) {
            Some(text) => Ok(text.clone().into_bytes()),
            None => self.read(file),
        };
        let ignores_replicas = |path: &str, namespace: &str, object: &str| {
            let found = with_titles().find(|(_, title)| *title == path);
            let path = found.map_or(path, |(cluster, _)| &cluster.name);
            reading.ignores_replicas(Path::new(path), namespace, object, &options)
        };
        let mut report = lint_deployed(
            &files,
            &groups.collect::<Vec<_>>(),
            &read,
            &self.config,
            &ignores_replicas,
        );
        report.expect_manifests(|file| self.paths.iter().any(|path| path.as_os_str() == file));
        let partly_read = with_notes(&report, read);
        report.notes.splice(..0, reading.all_notes().cloned());
        let mut warnings = warnings(&reading, report.autoscalers > 0, &partly_read);
        let has_input = || {
            report.autoscalers > 0
                || files
                    .iter()
                    .flat_map(|file| read(file))
                    .any(|it| is_input(&it))
        };
        if warnings.is_empty() && report.unreadable.is_empty() && !has_input() {
            warnings.extend(empty_input(&reading, &self.paths));
        }
        for warning in warnings {
            add_unchecked_folder(&mut report, &self.config, &warning.path, &warning.message);
        }

        let objects = reading
            .clusters
            .iter()
            .flat_map(|cluster| cluster.groups.iter().flatten());
        let sources: BTreeSet<_> = objects.map(|object| &*object.file).collect();
        files.extend(sources.into_iter().map(str::to_owned));
        (report, files)
    }

    /// The repositories around the paths.
    pub(crate) fn repositories(&self) -> Vec<Repository> {
        let names = self.name().map(|it| [it]);
        Repository::all(&self.paths, &self.options, names.as_ref().map(|it| &it[..]))
    }

    fn name(&self) -> Option<[&str; 2]> {
        self.only
            .as_ref()
            .map(|it| it.each_ref().map(String::as_str))
    }
}

/// A note begins with its file and a colon. The colon of a drive, as in `C:\`, belongs to the file.
fn file_of(note: &str) -> &str {
    let mut colons = note.match_indices(':').map(|(at, _)| at);
    let end = colons.find(|at| !note[at + 1..].starts_with(std::path::is_separator));
    &note[..end.unwrap_or(note.len())]
}

/// The names and texts of the files that have a note.
fn with_notes(
    report: &Report,
    read: impl Fn(&str) -> io::Result<Vec<u8>>,
) -> Vec<(String, String)> {
    let noted: BTreeSet<_> = report.notes.iter().map(|note| file_of(note)).collect();
    let with_text = |file: &str| {
        let text = String::from_utf8_lossy(&read(file).ok()?).into_owned();
        mentions_autoscaler(&text).then(|| (file.to_owned(), text))
    };
    noted.into_iter().filter_map(with_text).collect()
}
