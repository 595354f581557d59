//! Checks that `cargo run` and `cargo test` choose the same features. Otherwise the tests compile a crate again, and all that use it.

use std::collections::BTreeSet;

use anyhow::Result;

use crate::project;

pub(super) fn check() -> Result<Vec<String>> {
    let to_run = packages_with_features("--edges=normal,build")?;
    let to_test = packages_with_features("--edges=normal,build,dev")?;

    let findings = to_run.difference(&to_test).map(|package| {
        format!(
            "{package}: tests enable more features, so it is compiled twice; enable them in \
             the dependencies of flyball-conform, too"
        )
    });
    Ok(findings.collect())
}

fn packages_with_features(edges: &str) -> Result<BTreeSet<String>> {
    let arguments = ["tree", "--prefix=none", "--format={p} [{f}]", edges];
    let tree = project::stdout(&mut project::cargo(&arguments))?;

    // Cargo marks a package that it has listed before.
    let packages = tree.lines().map(|line| line.trim_end_matches(" (*)"));
    Ok(packages.map(str::to_owned).collect())
}
