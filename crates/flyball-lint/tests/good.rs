//! Manifests as people write them, in many styles, with which nothing is wrong.

#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use std::fs;
use std::path::Path;

use flyball_lint::config::Config;
use flyball_lint::{Finding, Severity, lint};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../fixtures/lint/good");

fn files() -> Vec<String> {
    let files = fs::read_dir(FOLDER).unwrap();
    let mut files: Vec<_> = files
        .map(|file| file.unwrap().path().display().to_string())
        .collect();
    files.sort();
    files
}

fn warnings(files: &[String]) -> Vec<Finding> {
    let report = lint(files, &|file| fs::read(Path::new(file)), &Config::default());
    assert!(report.unreadable.is_empty(), "{:?}", report.unreadable);
    assert!(report.autoscalers >= files.len());
    let findings = report.findings.into_iter();
    findings
        .filter(|finding| finding.severity > Severity::Info)
        .collect()
}

#[test]
fn good_manifests_have_no_warning_alone() {
    let files = files();
    assert!(files.len() >= 60);
    for file in files {
        let found = warnings(&[file]);
        assert!(found.is_empty(), "{found:#?}");
    }
}

#[test]
fn good_manifests_have_no_warning_in_one_folder() {
    let found = warnings(&files());
    assert!(found.is_empty(), "{found:#?}");
}
