//! Keeps the large crates easy to find one's way in: few files at the top, and no folders that use each other in a circle.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::Files;

const CRATES: [&str; 3] = [
    "crates/flyball-controller/src",
    "crates/flyball-explain/src",
    "crates/flyball-scenario/src",
];
const TOP_FILES_MAX: usize = 16;

/// For each module at the top of a crate, the others that it uses.
type Uses<'t> = BTreeMap<&'t str, BTreeSet<&'t str>>;

pub(super) fn check(files: &Files) -> Vec<String> {
    CRATES
        .iter()
        .flat_map(|source| check_crate(files, source))
        .collect()
}

fn check_crate(files: &Files, source: &str) -> Vec<String> {
    let own = || {
        let all = files.iter();
        all.filter_map(|(path, text)| Some((path.strip_prefix(source).ok()?, text)))
    };
    let mut findings = Vec::new();
    let top = own().filter(|(path, _)| path.iter().count() == 1).count();
    if top > TOP_FILES_MAX {
        findings.push(format!(
            "{source}: {top} files at the top, more than {TOP_FILES_MAX}"
        ));
    }
    let mut uses = Uses::new();
    for (path, text) in own().filter(|(path, _)| !is_test(path)) {
        let module = path.iter().next().and_then(|first| first.to_str());
        let module = module.unwrap_or_default().trim_end_matches(".rs");
        let others = used(text).filter(|other| *other != module);
        uses.entry(module).or_default().extend(others);
    }
    let circle = in_circles(uses).join(", ");
    if !circle.is_empty() {
        findings.push(format!(
            "{source}: these modules use each other in a circle: {circle}"
        ));
    }
    findings
}

fn is_test(path: &Path) -> bool {
    path.iter()
        .any(|part| part == "tests" || part == "tests.rs")
}

/// The names after `crate::`, outside comments and tests.
fn used(text: &str) -> impl Iterator<Item = &str> {
    let code = text
        .split("\n#[cfg(test)]\nmod tests {")
        .next()
        .unwrap_or(text);
    let lines = code
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    let paths = lines.flat_map(|line| line.split("crate::").skip(1));
    let paths = paths.flat_map(|path| match path.strip_prefix('{') {
        Some(several) => several.split(", ").collect(),
        None => vec![path],
    });
    paths.filter_map(|path| {
        path.split(|c: char| !c.is_alphanumeric() && c != '_')
            .next()
    })
}

/// Removes modules that use no other, or that no other uses, until only circles are left.
fn in_circles(mut uses: Uses<'_>) -> Vec<&str> {
    let is_end = |uses: &Uses<'_>, module: &str| {
        !uses[module].iter().any(|other| uses.contains_key(other))
            || !uses.values().any(|others| others.contains(module))
    };
    while let Some(end) = uses.keys().copied().find(|module| is_end(&uses, module)) {
        uses.remove(end);
    }
    uses.into_keys().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn findings(files: &[(&str, &str)]) -> Vec<String> {
        let files = files
            .iter()
            .map(|(path, text)| (Path::new("src").join(path), (*text).to_owned()));
        check_crate(&Files(files.collect()), "src")
    }

    #[test]
    fn a_circle_is_found_but_not_through_tests_and_comments() {
        let run = ("run.rs", "use crate::{cache, key};");
        let cache = ("cache/pods.rs", "use crate::sync::Report;");
        let harmless = "// crate::cache\n#[cfg(test)]\nmod tests {\n use crate::cache;";
        assert_eq!(
            findings(&[run, cache, ("sync.rs", harmless)]),
            [] as [&str; 0]
        );
        assert_eq!(
            findings(&[run, cache, ("sync/act.rs", "use crate::{key, cache};")]),
            ["src: these modules use each other in a circle: cache, sync"]
        );
    }

    #[test]
    fn too_many_files_at_the_top_are_found() {
        let names: Vec<_> = (0..=TOP_FILES_MAX).map(|n| format!("m{n}.rs")).collect();
        let files: Vec<_> = names.iter().map(|name| (name.as_str(), "")).collect();

        assert_eq!(findings(&files), ["src: 17 files at the top, more than 16"]);
        assert_eq!(findings(&files[1..]), [] as [&str; 0]);
    }
}
