//! `cargo xtask dependencies` and `advisories`: the licences, sources and known weaknesses of the code that the program includes.

use std::path::Path;
use std::process::{Command, ExitCode};

use anyhow::{Result, ensure};

use crate::dist::parts;
use crate::step::Log;
use crate::{project, tools};

/// The licences that an npm package may have. `deny.toml` has those for crates.
const NPM_LICENCES: [&str; 3] = ["ISC", "MIT", "OFL-1.1"];

/// Fails on a licence or a source that isn't allowed, and on a crate that appears in a second version.
pub(crate) fn check(log: &Log) -> Result<()> {
    for part in parts::npm_packages()? {
        let licence = part.licence.as_deref().unwrap_or("none");
        ensure!(
            NPM_LICENCES.contains(&licence),
            "the licence of the npm package {} is {licence}; read it, and add it to NPM_LICENCES if the program may include the package",
            part.name
        );
    }
    let mut deny = tool("cargo-deny", "0.19.0")?;
    deny.args(["--locked", "--exclude-dev"]);
    deny.arg("--manifest-path=crates/flyball/Cargo.toml");
    log.run(deny.args(["check", "--config=deny.toml", "licenses", "bans", "sources"]))
}

/// Looks up the crates of `Cargo.lock` in a copy of the RustSec database, which it neither fetches nor changes.
pub(crate) fn advisories(database: &Path) -> Result<ExitCode> {
    // cargo-audit would find no advisory in another folder, and report success.
    ensure!(
        database.join("crates").is_dir(),
        "{} is not a copy of the RustSec database: it has no folder `crates`. Clone https://github.com/RustSec/advisory-db",
        database.display()
    );
    let mut audit = tool("cargo-audit", "0.22.1")?;
    audit.args(["audit", "--no-fetch", "--db"]);
    let status = audit.arg(database.canonicalize()?).status()?;
    ensure!(
        status.success(),
        "cargo-audit has failed; see above, and update the crates that it names"
    );
    Ok(ExitCode::SUCCESS)
}

/// A call of a program from conda-forge, in the project's folder.
fn tool(name: &str, version: &str) -> Result<Command> {
    let folder = tools::from_conda_forge(&[&format!("{name}={version}")], name)?;
    let mut command = Command::new(folder.join(name));
    command.current_dir(project::root());
    Ok(command)
}
