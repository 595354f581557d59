//! Checks the GitHub workflows with actionlint, and their shell commands with ShellCheck.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use crate::step::Log;
use crate::{project, tools};

const PACKAGES: [&str; 2] = ["actionlint=1.7.12", "shellcheck=0.11.0"];

pub(crate) fn check(log: &Log) -> Result<()> {
    let programs = tools::from_conda_forge(&PACKAGES, "actionlint")?;

    let mut lint = Command::new(programs.join("actionlint"));
    lint.arg("-shellcheck").arg(programs.join("shellcheck"));
    // By itself, actionlint finds the files only in a Git repository.
    log.run(lint.args(files()?))?;

    let script = project::root().join("deploy/weekly/flyball-pull-request.sh");
    log.run(Command::new(programs.join("shellcheck")).arg(script))
}

fn files() -> Result<Vec<PathBuf>> {
    let entries = project::root().join(".github/workflows").read_dir()?;
    let for_users = project::root().join("deploy/weekly/flyball.yaml");
    let own = entries.map(|entry| Ok(entry?.path()));
    own.chain([Ok(for_users)]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_workflows_use_our_version_of_rust() {
        let read = |file| std::fs::read_to_string(file).unwrap();
        let workflows: String = files().unwrap().into_iter().map(read).collect();

        for before_version in [" rust:", "rustup default "] {
            let ours = format!("{before_version}{}", env!("CARGO_PKG_RUST_VERSION"));
            let uses = workflows.matches(before_version).count();

            assert!(uses > 0, "no workflow has `{before_version}`");
            assert_eq!(workflows.matches(&ours).count(), uses, "{ours}");
        }
    }
}
