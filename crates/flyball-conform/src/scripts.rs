//! Reads YAML files with one or more scripts each.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use walkdir::WalkDir;

/// A script and its file.
#[derive(Clone, Debug)]
pub struct Placed<S> {
    /// The file, relative to the folder.
    pub file: PathBuf,
    /// The script.
    pub script: S,
}

/// Every script below `folder`, ordered by file. `parse` reads the text of one file.
///
/// # Errors
/// A file that cannot be read, is not named `*.yaml` or has no script, and an error of `parse`.
pub(crate) fn read_all<S>(
    folder: &Path,
    parse: impl Fn(&str) -> Result<Vec<S>>,
) -> Result<Vec<Placed<S>>> {
    let mut scripts = Vec::new();
    for entry in WalkDir::new(folder).follow_links(true).sort_by_file_name() {
        let path = entry?.into_path();
        if path.is_dir() {
            continue;
        }
        ensure!(
            path.extension().is_some_and(|end| end == "yaml"),
            "{} would not run: name it *.yaml, or move it",
            path.display()
        );

        let text =
            fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))?;
        let file = path.strip_prefix(folder).unwrap_or(&path).to_owned();
        let read = parse(&text).with_context(|| path.display().to_string())?;
        ensure!(!read.is_empty(), "{} has no script", path.display());
        scripts.extend(read.into_iter().map(|script| Placed {
            file: file.clone(),
            script,
        }));
    }
    Ok(scripts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_would_not_run_is_an_error() {
        for (name, text, expected) in [
            ("pods.yml", "a script", "pods.yml would not run"),
            ("pods.yaml", "", "pods.yaml has no script"),
        ] {
            let folder = tempfile::tempdir().unwrap();
            fs::write(folder.path().join(name), text).unwrap();

            let read = read_all(folder.path(), |text| {
                Ok(text.lines().map(str::to_owned).collect())
            });

            let error = read.unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
