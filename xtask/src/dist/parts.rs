//! The code of others that is inside the program: crates, and the npm packages of the web UI.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::Value;

use crate::{panel, project};

/// One version of a crate or an npm package.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Part {
    /// `cargo` or `npm`, as in a package URL.
    kind: &'static str,
    pub(crate) name: String,
    pub(crate) version: String,
    /// An SPDX expression, if the package states one.
    pub(crate) licence: Option<String>,
    /// Where its files are. Those of an npm package are only there after `npm ci`.
    pub(super) folder: PathBuf,
}

impl Part {
    /// The package URL, by which scanners look up advisories.
    pub(super) fn url(&self) -> String {
        let name = self.name.replace('@', "%40");
        format!("pkg:{}/{name}@{}", self.kind, self.version)
    }

    fn new(kind: &'static str, name: &str, package: &Value, folder: PathBuf) -> Self {
        Self {
            kind,
            name: name.to_owned(),
            version: package["version"].as_str().unwrap_or_default().to_owned(),
            licence: package["license"].as_str().map(str::to_owned),
            folder,
        }
    }
}

/// The third-party crates in the program, without those that only run during the build.
pub(super) fn crates(triple: &str) -> Result<BTreeSet<Part>> {
    let tree = [
        "tree",
        "--locked",
        "--package=flyball",
        "--edges=normal,no-proc-macro",
        "--target",
        triple,
        "--prefix=none",
        "--format={p}",
    ];
    let tree = project::stdout(&mut project::cargo(&tree))?;
    let linked: BTreeSet<(&str, &str)> = tree
        .lines()
        .filter_map(|line| {
            let mut words = line.split_whitespace();
            Some((words.next()?, words.next()?.trim_start_matches('v')))
        })
        .collect();
    let metadata = project::metadata(&[])?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    Ok(packages
        .filter(|package| !package["source"].is_null())
        .filter_map(|package| {
            let folder = Path::new(package["manifest_path"].as_str()?).parent()?;
            let name = package["name"].as_str()?;
            Some(Part::new("cargo", name, package, folder.to_owned()))
        })
        .filter(|part| linked.contains(&(&part.name, &part.version)))
        .collect())
}

/// The npm packages that the web UI is built from, without the tools that build it.
pub(crate) fn npm_packages() -> Result<BTreeSet<Part>> {
    let lock = fs::read(panel::ui().join("package-lock.json"))?;
    locked(&serde_json::from_slice(&lock)?, &panel::ui())
}

fn locked(lock: &Value, home: &Path) -> Result<BTreeSet<Part>> {
    let packages = lock["packages"].as_object();
    let packages = packages.context("package-lock.json lists no packages; run `npm install`")?;
    Ok(packages
        .iter()
        .filter(|(_, package)| package["dev"] != true)
        .filter_map(|(path, package)| {
            let (_, name) = path.rsplit_once("node_modules/")?;
            Some(Part::new("npm", name, package, home.join(path)))
        })
        .collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn npm_packages_include_nested_ones_and_leave_out_tools() {
        let lock = json!({"packages": {
            "": {"name": "flyball-panel"},
            "node_modules/@lezer/lr": {"version": "1.4.2"},
            "node_modules/@lezer/lr/node_modules/crelt": {"version": "1.0.6"},
            "node_modules/vite": {"version": "8.4.4", "dev": true},
        }});
        let parts = locked(&lock, Path::new("ui")).unwrap();
        let urls: Vec<_> = parts.iter().map(Part::url).collect();
        assert_eq!(urls, ["pkg:npm/%40lezer/lr@1.4.2", "pkg:npm/crelt@1.0.6"]);
    }
}
