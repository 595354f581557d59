//! The scenarios that are part of the binary, and the advice for a name that is neither one of them nor a file.

use std::path::Path;

/// The built-in scenario with this name, unless there is a file with the same name.
pub(super) fn built_in(name: &Path) -> Option<(&'static str, &'static str)> {
    if name.exists() || name.as_os_str() == "-" {
        return None;
    }
    let wanted = name.to_str()?;
    let wanted = wanted.strip_prefix("scenarios/").unwrap_or(wanted);
    let wanted = wanted.strip_suffix(".yaml").unwrap_or(wanted);
    let mut known = flyball_panel_engine::scenarios();
    known.find(|(name, _)| *name == wanted)
}

pub(crate) fn is_built_in(name: &Path) -> bool {
    built_in(name).is_some()
}

/// What the user may have meant by a file that can't be read.
pub(crate) fn help_for_missing(file: &Path) -> String {
    let stem = file.file_stem().unwrap_or_default().to_string_lossy();
    let mut names = flyball_panel_engine::scenarios().map(|(name, _)| name);
    match names.find(|name| !stem.is_empty() && name.contains(&*stem)) {
        Some(near) => format!("did you mean {near}?"),
        None => {
            "name a file, or one of the built-in scenarios that `flyball simulate --help` lists"
                .to_owned()
        }
    }
}

/// The end of the help of `simulate`.
pub(crate) fn list_of_built_in() -> String {
    let names: Vec<_> = flyball_panel_engine::scenarios()
        .map(|(name, _)| name)
        .collect();
    format!("Built-in scenarios: {}.", names.join(", "))
}
