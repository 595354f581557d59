//! Which files a command reads: `-f` in every such command, and also arguments where those are not names of objects. It opens none.

use std::path::PathBuf;

use clap::ArgGroup;

/// Files after `-f`.
#[derive(Debug, clap::Args)]
pub(crate) struct FilenameArgs {
    /// A file or folder to read, or - for the standard input; can be repeated
    #[arg(short, long, short_alias = 'k', value_name = "FILE|DIR|-")]
    pub(super) filename: Vec<PathBuf>,

    /// Changes nothing: folders are always read at any depth
    #[arg(short = 'R', long = "recursive", hide = true)]
    _recursive: bool,
}

/// Files as arguments or after `-f`. A command that needs some makes the group `files` required.
#[derive(Debug, clap::Args)]
#[command(group(ArgGroup::new("files").args(["paths", "filename"]).multiple(true)))]
pub(crate) struct FileArgs {
    /// Files, folders with *.yaml, *.yml and *.json, or - for the standard input; the same as with -f
    #[arg(value_name = "FILE|DIR|-")]
    pub(super) paths: Vec<PathBuf>,

    #[command(flatten)]
    pub(super) flags: FilenameArgs,
}

impl FilenameArgs {
    pub(crate) fn paths(&self) -> &[PathBuf] {
        &self.filename
    }
}

impl FileArgs {
    /// Those of `-f` come first, so that `-f a b` keeps its order.
    pub(crate) fn paths(&self) -> Vec<PathBuf> {
        [self.flags.paths(), &self.paths].concat()
    }
}
