//! Prints what was assumed about a scenario, and its problems in the format of `validate`.

use std::path::Path;

use flyball_scenario::scenario::read::Refused;

use crate::{manifest_files, output};

/// Runs `work`, and then prints what it has assumed, also if it fails.
pub(crate) fn with_assumptions<T>(work: impl FnOnce(&mut Vec<String>) -> T) -> T {
    let mut assumed = Vec::new();
    let result = work(&mut assumed);

    print_notes(&assumed);
    result
}

/// Prints lines that have names from files.
pub(super) fn print_notes(lines: &[String]) {
    for line in lines {
        output::to_stderr(output::harmless(line));
    }
}

/// Prints the problems of a scenario or of manifests. The returned error therefore has no message of its own.
pub(crate) fn print_problems(file: &Path, refused: &Refused) -> crate::CommandError {
    manifest_files::refuse(file, &refused.0).into()
}
