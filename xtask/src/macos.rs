//! `cargo xtask macos`: checks on Linux that the CLI compiles for Apple silicon. Zig compiles the dependencies' C code.
//!
//! It links nothing. `cargo xtask dist macos` does that, on a Mac.

use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, ensure};

use crate::{dist, project, tools};

const TARGET: &str = dist::program::MACOS.triple;

pub(crate) fn run() -> Result<ExitCode> {
    tools::rust_target(TARGET)?;
    let zigbuild = tools::wheel("cargo-zigbuild", "0.24.1", "cargo-zigbuild")?.canonicalize()?;
    let mut check = Command::new(&zigbuild);
    check
        .current_dir(project::root())
        // Zig is a Python package in the same environment.
        .env(
            "CARGO_ZIGBUILD_PYTHON_PATH",
            zigbuild.with_file_name("python"),
        )
        .args(["check", "--locked", "-p", "flyball", "--target", TARGET]);
    let status = check.status().context("cannot start cargo-zigbuild")?;
    ensure!(status.success(), "the CLI does not compile for {TARGET}");
    Ok(ExitCode::SUCCESS)
}
