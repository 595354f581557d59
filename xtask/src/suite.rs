//! `cargo xtask suite`: Flyball with the real Kubernetes servers and its real neighbours.
//!
//! The Python package `conformance/suite` chooses and runs the cases. It calls this program again, to install what they need
//! (`suite-install`) and to start each cluster (`realplane run`).

pub(crate) mod aliases;
pub(crate) mod programs;

use std::ffi::OsStr;
use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result};

use crate::project;
use crate::step::Log;

pub(crate) fn run(args: &[impl AsRef<OsStr>]) -> Result<ExitCode> {
    Err(command(args)?.exec()).context("cannot start python3")
}

/// Runs the cases of continuous integration. The log first names those that it leaves out.
pub(crate) fn check(log: &Log) -> Result<()> {
    log.run(&mut command(&["--ci", "--left-out"])?)?;
    log.run(&mut command(&["--ci"])?)
}

/// Runs the cases for which continuous integration has no time.
pub(crate) fn check_long(log: &Log) -> Result<()> {
    log.run(&mut command(&["--long"])?)
}

fn command(args: &[impl AsRef<OsStr>]) -> Result<Command> {
    let mut python = Command::new("python3");
    python
        .current_dir(project::root().join("conformance"))
        .env("XTASK", project::xtask()?)
        .env("XTASK_STARTED_IN", std::env::current_dir()?)
        .args(["-B", "-u", "-m", "suite"])
        .args(args);

    Ok(python)
}
