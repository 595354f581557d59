//! `cargo xtask browser`: builds the simulator for WebAssembly, runs scenarios in it under Node, and compares the results with those
//! of the native build, byte for byte.

use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result};

use crate::step::Log;
use crate::{conform, project, tools};

const TARGET: &str = "wasm32-unknown-unknown";

/// Random scenarios, and their seed, besides the article's figures and the scenarios of the project.
const RANDOM: [&str; 2] = ["100", "1"];

pub(crate) fn run() -> Result<ExitCode> {
    let status = compare()?.status().context("cannot start cargo")?;
    Ok(if status.success() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Checks that the engine compiles for browsers. That takes a fraction of the time of a build.
pub(crate) fn check(log: &Log) -> Result<()> {
    tools::rust_target(TARGET)?;
    log.run(&mut project::check(&[
        "check",
        "--package=flyball-wasm",
        "--target",
        TARGET,
    ]))
}

/// Builds the module as the static page has it, and returns its path.
pub(crate) fn module() -> Result<PathBuf> {
    tools::rust_target(TARGET)?;
    let target = project::root().join("target");
    // Beside a library for Rust, the module would not be optimized as a whole.
    let build = [
        "rustc",
        "--crate-type=cdylib",
        "--package=flyball-wasm",
        "--profile=wasm",
        "--target",
        TARGET,
    ];
    project::stdout(project::cargo(&build).arg("--target-dir").arg(&target))?;
    Ok(target.join(TARGET).join("wasm/flyball_wasm.wasm"))
}

/// Builds the module; the command that is returned compares.
pub(crate) fn compare() -> Result<Command> {
    let module = module()?;
    let mut command = conform::vectors(&["browser"])?;
    command
        .arg(tools::node()?.join("node"))
        .arg(module)
        .args(RANDOM);
    Ok(command)
}
