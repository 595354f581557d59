//! Selects tests by their names. Cargo accepts a filter that matches nothing, so a renamed module would silently lose its step.

use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;

use crate::project;

/// The tests that need tools or servers. They are selected from the whole workspace, so that third-party crates
/// are compiled only once for all tests.
const WHOLE_PROCESSES: [&str; 4] = ["test", "--workspace", "--features=servers", "--test=e2e"];

/// Like [`tests`], for the tests that need tools or servers.
pub(crate) fn e2e(arguments: &[&str]) -> Result<Command> {
    tests(&WHOLE_PROCESSES, arguments)
}

/// Builds the test programs that the cargo command `programs` names, and returns the command that runs them with `arguments`.
/// Flags must have the form `--name` or `--name=value`.
///
/// Fails if a filter or a `--skip` matches no test.
pub(crate) fn tests(programs: &[&str], arguments: &[&str]) -> Result<Command> {
    let list = project::stdout(project::cargo(programs).args(["--", "--list"]))?;
    let unmatched = unmatched(arguments, &list);
    ensure!(
        unmatched.is_empty(),
        "no test matches {}; if tests were renamed, update the filters in xtask",
        unmatched.join(" or ")
    );

    let mut command = project::cargo(programs);
    command.arg("--").args(arguments);
    Ok(command)
}

/// Builds the test programs of the workspace, and returns those of one crate. `cargo test -p` would select other features of
/// third-party crates, and compile many of them again.
pub(crate) fn of_crate(name: &str) -> Result<Vec<Command>> {
    let folders = [
        project::root().join("crates").join(name),
        project::root().join(name),
    ];
    let folder = folders
        .into_iter()
        .find(|folder| folder.join("Cargo.toml").exists());
    let folder = folder
        .with_context(|| format!("there is no crate {name}; use a name such as flyball-core"))?;

    let mut build = project::cargo(&["test", "--workspace", "--no-run", "--tests"]);
    build
        .arg("--message-format=json-render-diagnostics")
        .stderr(Stdio::inherit());

    let mut programs = Vec::new();
    for line in project::stdout(&mut build)?.lines() {
        let artifact: Value = serde_json::from_str(line)?;
        let is_own = artifact["manifest_path"].as_str() == folder.join("Cargo.toml").to_str();

        if let Some(file) = artifact["executable"].as_str()
            && is_own
            && artifact["profile"]["test"] == true
        {
            let mut program = Command::new(file);
            program
                .current_dir(&folder)
                .env("CARGO_MANIFEST_DIR", &folder);
            programs.push(program);
        }
    }

    ensure!(!programs.is_empty(), "{name} has no tests");
    Ok(programs)
}

/// The arguments that select or skip nothing in `list`, which is the output of `--list`.
fn unmatched<'a>(arguments: &[&'a str], list: &str) -> Vec<&'a str> {
    let names = || list.lines().filter_map(|line| line.strip_suffix(": test"));
    let is_skipped = |name: &str| {
        let mut skips = arguments
            .iter()
            .filter_map(|one| one.strip_prefix("--skip="));
        skips.any(|skip| name.contains(skip))
    };

    let has_effect = |argument: &str| match argument.strip_prefix("--skip=") {
        Some(skip) => names().any(|name| name.contains(skip)),
        None if argument.starts_with('-') => true,
        None => names().any(|name| name.contains(argument) && !is_skipped(name)),
    };

    arguments
        .iter()
        .copied()
        .filter(|one| !has_effect(one))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIST: &str =
        "native::scales: test\nbacktest::live::agrees: test\n\n2 tests, 0 benchmarks\n";

    #[test]
    fn one_outdated_filter_among_several_is_found() {
        let arguments = ["native::", "rights::", "--skip=old::", "--test-threads=1"];
        assert_eq!(unmatched(&arguments, LIST), ["rights::", "--skip=old::"]);
    }

    #[test]
    fn a_filter_whose_tests_are_all_skipped_is_found() {
        let arguments = ["backtest::", "--skip=backtest::live::"];
        assert_eq!(unmatched(&arguments, LIST), ["backtest::"]);
    }
}
