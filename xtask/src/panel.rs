//! Checks the panel's page: whether the built files in the repository match their source, and how
//! the page works in a browser. Node builds the page; `cargo build` does not need it.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use crate::step::Log;
use crate::{project, site, tools};

/// **Bound:** everything that a browser has to load, compressed, in bytes.
const COMPRESSED_MAX: usize = 250_000;

/// The folder with the source of the page.
pub(crate) fn ui() -> PathBuf {
    project::root().join("crates/flyball-panel/ui")
}

/// Runs oxlint on all TypeScript and JavaScript of the project. `.oxlintrc.json` has its settings.
pub(crate) fn lint(log: &Log) -> Result<()> {
    log.run(&mut Npm::installed()?.run(&["run", "lint"]))
}

/// Builds the page and compares it with the one in the repository.
pub(crate) fn page(log: &Log) -> Result<()> {
    let npm = Npm::installed()?;
    let fresh = project::root().join("target/panel");
    let out = format!("--outDir={}", fresh.display());
    log.run(&mut npm.run(&["run", "build", "--", "--emptyOutDir", &out]))?;
    let kept = files(&ui().join("dist"))?;
    let fresh = files(&fresh)?;
    ensure!(
        kept == fresh,
        "crates/flyball-panel/ui/dist does not match its source: run `npm run build` there"
    );
    let compressed = compressed(&ui().join("dist"), "*")?;
    ensure!(
        compressed <= COMPRESSED_MAX,
        "the page has {compressed} bytes compressed, more than {COMPRESSED_MAX}"
    );
    Ok(())
}

/// The tests on the CLI's server, without those that repeat each view, or that load the server.
pub(crate) fn quick_browser_tests(log: &Log) -> Result<()> {
    browser(log, "test:quick")
}

/// All tests, also those of the static page, which needs the engine as WebAssembly.
pub(crate) fn all_browser_tests(log: &Log) -> Result<()> {
    site::build("")?;
    browser(log, "test")
}

/// Tests the page in Chromium. Screenshots are in `target/screenshots`.
fn browser(log: &Log, script: &str) -> Result<()> {
    project::program("flyball")?;
    log.run(
        Npm::installed()?
            .run(&["run", script])
            .env("CHROMIUM", tools::chromium()?),
    )
}

/// Whether the installed packages match the lock file. npm keeps a copy of the one it used.
fn is_installed() -> Result<bool> {
    let (lock, installed) = (
        ui().join("package-lock.json"),
        ui().join("node_modules/.package-lock.json"),
    );
    Ok(installed.exists()
        && fs::metadata(lock)?.modified()? <= fs::metadata(installed)?.modified()?)
}

fn files(folder: &Path) -> Result<BTreeMap<PathBuf, Vec<u8>>> {
    let mut files = BTreeMap::new();
    for entry in folder.read_dir()? {
        let path = entry?.path();
        let name = path.strip_prefix(folder)?.to_owned();
        files.insert(name, fs::read(&path)?);
    }
    Ok(files)
}

/// The size of the files that match a pattern of the shell, each compressed.
pub(crate) fn compressed(folder: &Path, pattern: &str) -> Result<usize> {
    let mut pack = Command::new("sh");
    pack.args(["-c", &format!("gzip -c ./{pattern} | wc -c")])
        .current_dir(folder);
    Ok(project::stdout(&mut pack)?.trim().parse()?)
}

/// npm, and the node that it runs with.
pub(crate) struct Npm {
    programs: PathBuf,
}

impl Npm {
    /// Finds npm, and installs the packages if the lock file has changed.
    pub(crate) fn installed() -> Result<Self> {
        let npm = Self {
            programs: tools::node()?,
        };
        if !is_installed()? {
            project::stdout(&mut npm.run(&["ci"]))?;
        }
        Ok(npm)
    }

    /// A call of npm for the page.
    pub(crate) fn run(&self, args: &[&str]) -> Command {
        let path = std::env::var_os("PATH").unwrap_or_default();
        let folders = std::iter::once(self.programs.clone()).chain(std::env::split_paths(&path));
        let mut npm = Command::new(self.programs.join("npm"));
        npm.args(args)
            .current_dir(ui())
            // This folder is on the PATH already.
            .env("PATH", std::env::join_paths(folders).unwrap_or(path));
        npm
    }
}
