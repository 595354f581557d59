//! Checks that `cargo run`, `cargo test` and `cargo xtask test -p` choose the same features. Otherwise the tests compile a crate again, and
//! all that use it.

use std::collections::BTreeSet;

use anyhow::Result;

use crate::{project, selection};

const OF_TESTS: &str = "--edges=normal,build,dev";

pub(super) fn check() -> Result<Vec<String>> {
    let to_test = packages_with_features(&[OF_TESTS])?;

    let to_run = packages_with_features(&["--edges=normal,build"])?;
    let of_run = to_run.difference(&to_test).map(|package| {
        format!(
            "{package}: tests enable more features, so it is compiled twice; enable them in \
             the dependencies of flyball-conform, too"
        )
    });

    let of_one_crate = features_for_one_crate(&to_test)?;
    Ok(of_run.chain(of_one_crate).collect())
}

/// Cargo only resolves features here, which takes a moment for each crate.
fn features_for_one_crate(of_workspace: &BTreeSet<String>) -> Result<BTreeSet<String>> {
    let metadata = project::metadata(&["--no-deps"])?;
    let packages = metadata["packages"].as_array().into_iter().flatten();

    let mut findings = BTreeSet::new();
    for name in packages.filter_map(|package| package["name"].as_str()) {
        let own = format!("--package={name}");
        let chosen = packages_with_features(&[OF_TESTS, &own, selection::ALL_FEATURES])?;

        findings.extend(chosen.difference(of_workspace).map(|package| {
            format!(
                "{package}: the tests of a single crate enable fewer features, so it is compiled \
                 twice; add the crate that enables them to the dependencies of flyball-features"
            )
        }));
    }
    Ok(findings)
}

fn packages_with_features(flags: &[&str]) -> Result<BTreeSet<String>> {
    let mut cargo = project::cargo(&["tree", "--prefix=none", "--format={p} [{f}]"]);
    let tree = project::stdout(cargo.args(flags))?;

    // Cargo marks a package that it has listed before.
    let packages = tree.lines().map(|line| line.trim_end_matches(" (*)"));
    Ok(packages.map(str::to_owned).collect())
}
