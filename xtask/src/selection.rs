//! Selects tests by their names. Cargo accepts a filter that matches nothing, so a renamed module would silently lose its step.

use std::collections::BTreeSet;
use std::process::Command;

use anyhow::{Result, ensure};

use crate::project;
use crate::tidy::Files;

/// The tests that need tools or servers. They are selected from the whole workspace, so that third-party crates
/// are compiled only once for all tests.
pub(crate) const WHOLE_PROCESSES: [&str; 4] =
    ["test", "--workspace", "--features=servers", "--test=e2e"];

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

/// A crate without test programs, whose dependencies have the features of the whole workspace. Selected alone, most other crates would
/// choose other features, and compile many dependencies again.
pub(crate) const ALL_FEATURES: &str = "--package=flyball-features";

/// The command that builds and runs only the tests of one crate, except those in its documentation.
pub(crate) fn of_crate(name: &str) -> Result<Command> {
    // Its tests run the binary, which is not one of its dependencies.
    if name == "flyball-e2e" {
        project::program("flyball")?;
    }

    let mut command = project::cargo(&["test", "--tests", "--no-fail-fast", ALL_FEATURES]);
    command.arg(format!("--package={name}"));
    Ok(command)
}

/// The command that runs the examples in the documentation. It selects only the crates that have one, because rustdoc needs seconds to
/// read each crate.
pub(crate) fn examples() -> Result<Command> {
    let files = Files::read(&project::root().join("crates"))?;
    let sources = files.iter().filter(|(_, text)| has_example(text));
    let crates: BTreeSet<_> = sources.filter_map(|(path, _)| path.iter().next()).collect();

    let mut command = project::cargo(&["test", "--doc", "--no-fail-fast", ALL_FEATURES]);
    for name in crates {
        command.arg("--package").arg(name);
    }
    Ok(command)
}

/// Whether the documentation in a source file has a block of code that isn't marked as another language.
fn has_example(source: &str) -> bool {
    let lines = source.lines().map(str::trim_start);
    let documentation =
        lines.filter_map(|it| it.strip_prefix("//!").or_else(|| it.strip_prefix("///")));
    let fences = documentation.filter_map(|line| line.trim().strip_prefix("```"));

    let mut opening = fences.step_by(2);
    opening.any(|language| !["text", "yaml", "json"].contains(&language))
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
    fn the_end_of_a_block_of_text_is_no_example() {
        let text = "//! ```text\n//! a -> b\n//! ```\n";
        assert!(!has_example(text));
        assert!(has_example(&format!(
            "{text}    /// ```\n    /// run();\n    /// ```\n"
        )));
    }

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
