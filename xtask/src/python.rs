//! `cargo xtask python`: linter, format and types of the project's Python.

use std::process::Command;

use anyhow::Result;

use crate::step::Log;
use crate::{project, tools};

/// The folders with Python files.
const FOLDERS: [&str; 7] = [
    "tools",
    "conformance/archives",
    "conformance/backtest",
    "conformance/faults",
    "conformance/node",
    "conformance/suite",
    "conformance/writes",
];

/// `ruff.toml` has the settings of the linter.
pub(crate) fn check(log: &Log) -> Result<()> {
    let ruff = tools::wheel("ruff", "0.17.9", "ruff")?;
    let mypy = tools::wheel("mypy", "2.5.0", "mypy")?;
    for (program, flags) in [
        (&ruff, &["check"][..]),
        (&ruff, &["format", "--check"]),
        (
            &mypy,
            &[
                "--strict",
                "--scripts-are-modules",
                "--python-version=3.15",
                "--cache-dir=target/mypy",
            ],
        ),
    ] {
        let mut command = Command::new(program);
        log.run(
            command
                .args(flags)
                .args(FOLDERS)
                .current_dir(project::root()),
        )?;
    }
    Ok(())
}
