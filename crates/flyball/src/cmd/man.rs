//! `flyball man`: manual pages, made from the flags themselves.

use std::io;
use std::path::PathBuf;

use clap::CommandFactory as _;
use thiserror::Error;

use crate::Cli;

/// Write the manual pages, one for each command
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Directory for the pages; it is made if it does not exist
    directory: PathBuf,
}

pub(crate) fn run(args: &Args) -> crate::Result<()> {
    let directory = &args.directory;
    let written = std::fs::create_dir_all(directory)
        .and_then(|()| clap_mangen::generate_to(Cli::command(), directory));
    written.map_err(|source| Unwritten {
        directory: directory.clone(),
        source,
    })?;
    Ok(())
}

/// The pages cannot be written.
#[derive(Debug, Error)]
#[error("cannot write manual pages into {}: choose another directory", directory.display())]
pub(crate) struct Unwritten {
    directory: PathBuf,
    source: io::Error,
}

crate::exit::exit_code!(Usage: Unwritten);
