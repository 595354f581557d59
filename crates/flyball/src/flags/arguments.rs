//! Tells the names of autoscalers from paths. `web.yaml` and `./web` are paths, but `web` and `deploy/web` can be both:
//!
//! - `explain` and `backtest` take such a word as a name ([`NameArgs::move_paths_to`]).
//! - `simulate`, `tune` and `panel` take it as a path if that exists, unless a flag names a cluster ([`Arguments::paths_first`]).
//!
//! The choice never depends on a cluster's response, so an outage can't make a command answer from files.

use std::fmt::Display;
use std::path::{Path, PathBuf};

use flyball_cluster::client::Cluster;
use serde_json::Value;
use thiserror::Error;

use super::names::Name;
use super::{FileArgs, FilenameArgs, Lookup, NameArgs};
use crate::connection::ClusterArgs;
use crate::exit::{CommandError, Exit, HasExitCode, UsageError};
use crate::scenario_file::{help_for_missing, is_built_in};
use crate::{manifest_files, output};

const FILE_ENDINGS: [&str; 4] = ["yaml", "yml", "json", "txt"];

const NO_CLUSTER: &str = "the flags for a cluster need the name of an autoscaler in place of files, such as hpa/web; \
    in files, NAMESPACE/NAME chooses one";

/// An argument has failed, and the user may have meant either of two things.
#[derive(Debug, Error)]
#[error(
    "{word} can be an autoscaler or a path\n  as an autoscaler: {as_name}\n  as a path: {as_path}"
)]
pub(crate) struct TwoReadings {
    word: String,
    as_name: CommandError,
    as_path: String,
    exit: Exit,
}

impl TwoReadings {
    pub(crate) fn error(
        word: &str,
        as_name: CommandError,
        as_path: impl Display,
        exit: Exit,
    ) -> CommandError {
        CommandError::from(Self {
            word: output::harmless(word),
            as_name,
            as_path: as_path.to_string(),
            exit,
        })
    }
}

impl HasExitCode for TwoReadings {
    fn exit(&self) -> Exit {
        self.exit
    }

    fn advice(&self) -> Option<&'static str> {
        self.as_name.advice
    }
}

/// Whether the spelling alone shows that a word is a path.
fn looks_like_path(path: &Path) -> bool {
    let ending = path.extension().unwrap_or_default();
    let is_name = |word| word != "-" && Name::parse(word).is_ok();

    FILE_ENDINGS.iter().any(|known| ending == *known) || !path.to_str().is_some_and(is_name)
}

impl NameArgs {
    /// Treats the words that are clearly paths as if they came after `-f`. If there is no such file, `web.json` stays a name.
    pub(crate) fn move_paths_to(&mut self, files: &mut FilenameArgs) {
        let is_path = |word: &mut String| {
            let path = Path::new(word);
            looks_like_path(path) && (path.exists() || path == Path::new("-"))
        };
        files
            .filename
            .extend(self.words.extract_if(.., is_path).map(PathBuf::from));
    }

    /// Adds to the error of a lookup that a word may have been meant as a path.
    pub(crate) fn with_path_reading(&self, error: CommandError) -> CommandError {
        let [word] = &self.words[..] else {
            return error;
        };

        let path = Path::new(word);
        let exit = error.exit;
        let as_path = match exit {
            Exit::Cluster | Exit::Object if path.exists() => {
                "it exists; to read it, put -f before it"
            }
            Exit::Cluster | Exit::Object | Exit::Usage
                if looks_like_path(path) && !path.exists() =>
            {
                "there is no such file or folder"
            }
            _ => return error,
        };
        TwoReadings::error(word, error, as_path, exit)
    }
}

/// The arguments of a command that reads scenarios. The name is of an autoscaler in the files, or without files, in a cluster.
#[derive(Debug, Default)]
pub(crate) struct Arguments {
    pub(crate) paths: Vec<PathBuf>,
    name: NameArgs,
    has_cluster_flags: bool,
}

impl Arguments {
    pub(crate) fn of_path(path: &Path) -> Self {
        Self {
            paths: vec![path.to_owned()],
            ..Self::default()
        }
    }

    /// A word is a file or folder, or else a built-in scenario, or else a name.
    pub(crate) fn paths_first(files: &FileArgs, has_cluster_flags: bool) -> Self {
        let mut paths = files.flags.paths().to_vec();
        let mut name = NameArgs::default();
        for word in &files.paths {
            // A broken link is a path, too.
            let exists = word.symlink_metadata().is_ok() || is_built_in(word);
            if looks_like_path(word) || exists && !has_cluster_flags {
                paths.push(word.clone());
            } else {
                name.words.push(word.to_string_lossy().into_owned());
            }
        }

        // Several unknown words are more likely missing files.
        let is_name = name.is_one() || name.has_type() && paths.is_empty();
        if !is_name {
            paths = files.paths();
            name.words.clear();
        }
        Self {
            paths,
            name,
            has_cluster_flags,
        }
    }

    pub(crate) const fn has_name(&self) -> bool {
        !self.name.words.is_empty()
    }

    /// The name as one word, if there are also files.
    pub(crate) fn name_in_files(&self) -> Option<String> {
        (self.has_name() && !self.paths.is_empty()).then(|| self.name.words.join("/"))
    }

    /// The flags of a cluster would have no effect on files.
    pub(crate) fn refuse_cluster_flags(&self) -> Result<(), UsageError> {
        if self.has_cluster_flags {
            return Err(UsageError(NO_CLUSTER.to_owned()));
        }
        Ok(())
    }

    /// The cluster, and the named autoscaler in it.
    pub(crate) async fn in_cluster(
        &self,
        flags: &ClusterArgs,
        timeout: &super::TimeoutArgs,
        all_namespaces: bool,
    ) -> crate::Result<(Cluster, Value)> {
        let found = async {
            let cluster = timeout.connect(&flags.config).await?;
            let autoscaler = Lookup::new(&cluster, flags, all_namespaces)
                .one(&self.name)
                .await?;
            Ok((cluster, autoscaler))
        };
        found.await.map_err(|error| self.with_path_reading(error))
    }

    /// Adds to the error of a lookup why the name was not read as a path. Unless a type or a flag shows that a cluster is meant, the
    /// exit code is that of a missing file.
    pub(crate) fn with_path_reading(&self, error: CommandError) -> CommandError {
        let word = self.name.words.join(" ");
        let path = Path::new(&word);
        if path.exists() || is_built_in(path) {
            return TwoReadings::error(&word, error, NO_CLUSTER, Exit::Usage);
        }

        let missing = "there is no such file or folder";
        if self.paths.is_empty() && (self.has_cluster_flags || self.name.has_type()) {
            let exit = error.exit;
            return TwoReadings::error(&word, error, missing, exit);
        }

        let as_path = format!("{missing}; {}", help_for_missing(path));
        TwoReadings::error(&word, error, as_path, Exit::Object)
    }

    /// For a folder without usable manifests: says how to reach the autoscaler that it hides.
    pub(crate) fn note_name_reading(&self) {
        if let [folder] = &self.paths[..]
            && folder.is_dir()
            && !looks_like_path(folder)
        {
            manifest_files::note(&output::harmless(&format!(
                "{} was read as a folder; for the autoscaler of that name in a cluster, add -n NAMESPACE",
                folder.display()
            )));
        }
    }
}
