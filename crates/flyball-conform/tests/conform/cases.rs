//! The project's cases, unchanged and with wrong expectations.

use std::fs;
use std::path::Path;

use flyball_conform::cases::run;
use flyball_conform::report::Tally;

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../fixtures/cases");

fn tally(folder: &Path) -> (Tally, String) {
    let mut report = Vec::new();
    let tally = run(folder, &mut report).expect("the folder is read");
    (tally, String::from_utf8(report).expect("a report is text"))
}

#[test]
fn every_manifest_gets_its_answer() {
    let (tally, report) = tally(Path::new(FOLDER));
    assert_eq!(tally.failed, 0, "{report}");
    assert!(tally.passed > 15, "{report}");
}

#[test]
fn a_wrong_expectation_fails_and_is_shown() {
    const MANIFEST: &str = "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
        spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, maxReplicas: -1}\n";
    let detail = "must be greater than or equal to";
    for (errors, shown) in [
        ("", "+      \"field\": \"spec.maxReplicas\""),
        (
            &*format!("{{field: spec.maxReplicas, type: Invalid, detail: {detail} 2}}"),
            "-      \"message\"",
        ),
        (
            "{field: spec.maxReplicas, type: Required}",
            "-      \"type\": \"Required\"",
        ),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let place = folder.path().join("any");
        fs::create_dir(&place).unwrap();
        fs::write(place.join("bundle.yaml"), MANIFEST).unwrap();
        let case = format!(
            "{{id: X, title: x, expected: {{validate: {{outcome: invalid, errors: [{errors}]}}}}}}"
        );
        fs::write(place.join("case.yaml"), case).unwrap();
        let (tally, report) = tally(folder.path());
        assert_eq!((tally.passed, tally.failed), (0, 1));
        assert!(report.contains(shown), "{report}");
    }
}
