//! Finds the project's root folder, and runs cargo in it.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

/// The workspace's root, whatever folder the command was started in.
pub(crate) fn root() -> PathBuf {
    let own = Path::new(env!("CARGO_MANIFEST_DIR"));
    own.parent().unwrap_or(own).to_path_buf()
}

/// The path of this program. `current_exe` names a deleted file if cargo has built xtask again during a long run.
pub(crate) fn xtask() -> Result<PathBuf> {
    let path = std::env::args_os().next().context("xtask has no path")?;
    Ok(std::path::absolute(path)?)
}

/// A cargo call for this workspace that keeps the caller's working directory.
///
/// Note: cargo sets environment variables about the package `xtask` for this process. Build scripts
/// of some dependencies watch them and would run again each time, so they are removed.
pub(crate) fn cargo(args: &[&str]) -> Command {
    like_cargo("cargo".as_ref(), args)
}

/// A cargo call that only checks code. Cargo locks its folder meanwhile, so this one has its own, and tests can start alongside it.
pub(crate) fn check(args: &[&str]) -> Command {
    let mut command = cargo(args);
    command.arg("--target-dir").arg(root().join("target/check"));
    command
}

/// A call like [`cargo`] with a program that wraps it.
pub(crate) fn like_cargo(program: &Path, args: &[&str]) -> Command {
    let mut command = Command::new(program);
    let (name, rest) = args.split_first().unwrap_or((&"help", &[]));
    command
        .arg(name)
        .arg("--manifest-path")
        .arg(root().join("Cargo.toml"))
        .args(rest);
    for (key, _) in std::env::vars_os() {
        let key = key.to_string_lossy();
        let own = [
            "CARGO_PKG_",
            "CARGO_MANIFEST_",
            "CARGO_BIN_",
            "CARGO_CRATE_",
            "CARGO_PRIMARY_",
        ];
        if own.iter().any(|prefix| key.starts_with(prefix)) {
            command.env_remove(&*key);
        }
    }
    command
}

/// Builds a program, and returns its path. With the whole workspace selected, cargo uses the dependencies that it has built for the
/// tests. `--package` would build many of them again.
pub(crate) fn program(name: &str) -> Result<PathBuf> {
    let target = root().join("target");
    let mut build = cargo(&["build", "--quiet", "--workspace", "--bin", name]);
    let status = build.arg("--target-dir").arg(&target).status();
    let status = status.context("cannot start cargo")?;
    ensure!(status.success(), "{name} does not build");
    Ok(target.join("debug").join(name))
}

/// A command as text, for messages.
pub(crate) fn typed(command: &Command) -> String {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    words
        .map(|word| word.to_string_lossy())
        .collect::<Vec<_>>()
        .join(" ")
}

/// Runs a command and returns its stdout; its stderr becomes the error.
pub(crate) fn stdout(command: &mut Command) -> Result<String> {
    let typed = typed(command);
    let output = command
        .output()
        .with_context(|| format!("cannot start `{typed}`"))?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "`{typed}` failed: {stderr}");
    String::from_utf8(output.stdout).with_context(|| format!("`{typed}` did not print text"))
}

/// `cargo metadata` of the workspace with these flags; without any, it has the resolved graph.
pub(crate) fn metadata(flags: &[&str]) -> Result<serde_json::Value> {
    let text = stdout(cargo(&["metadata", "--format-version", "1"]).args(flags))?;
    serde_json::from_str(&text).context("cannot read the output of cargo metadata")
}

/// The names of the programs in the `tests` folders of the workspace, except those that need a feature.
pub(crate) fn test_programs() -> Result<Vec<String>> {
    let metadata = metadata(&["--no-deps"])?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let targets = packages.filter_map(|package| package["targets"].as_array());
    let tests = targets.flatten().filter(|one| one["kind"][0] == "test");
    Ok(tests
        .filter(|test| test["required-features"].is_null())
        .filter_map(|test| Some(test["name"].as_str()?.to_owned()))
        .collect())
}
