//! `flyball merge`: combines the parts of a search or sweep that was split.

use flyball_advice::merge::merge;
use serde_json::Value;

use crate::exit::FileError;
use crate::flags::FileArgs;
use crate::{manifest_files, output};

/// Combine the outputs of `--part` from several machines. The result is the same as from one machine.
#[derive(Debug, clap::Args)]
#[command(mut_group("files", |files| files.required(true)))]
#[command(mut_arg("paths", |paths| paths.value_name("FILE|-").help("Files with one or more parts, in any order, or - for the standard input")))]
pub(crate) struct Args {
    #[command(flatten)]
    files: FileArgs,
}

pub(crate) fn run(args: &Args) -> crate::Result<()> {
    let mut parts = String::new();
    for path in &args.files.paths() {
        let bytes = manifest_files::read(path).map_err(|source| FileError {
            file: path.clone(),
            cause: source,
            help: "give a file with the output of --part".to_owned(),
        })?;
        parts.push_str(&String::from_utf8_lossy(&bytes));
        parts.push('\n');
    }
    let merged = merge(&parts)?;
    let header = merged.lines().next().unwrap_or_default();
    if serde_json::from_str::<Value>(header)?["rows"].is_null() {
        output::to_stderr(
            "note: an earlier version of flyball wrote these parts without their number of lines, so a file that was cut off is not \
             noticed",
        );
    }
    output::json_lines(&merged)?;
    Ok(())
}
