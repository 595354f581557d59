//! Stored scenarios and links have annotations that Flyball wrote for itself. They give the results of the input that they were made of.

use std::fs;
use std::path::Path;

use flyball_e2e::process::{flyball, run};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/files/upgrade/annotations");

const WORKER: [&str; 2] = ["worker-scenario.json", "worker-link.yaml"];
const WEB: [&str; 2] = ["web-scenario.yaml", "web-link.yaml"];

const SIMULATE: &str = "simulate --output=json";
/// It selects a lower minimum, which the budget limits, and which has to be set in the owner.
const TUNE: &str = "tune --set duration=1d --set load.cpu=1 --point 1";

#[track_caller]
fn printed(folder: &Path, command: &str, input: &str) -> String {
    let words = command.split(' ').chain(input.split(' '));
    let (code, out, err) = run(flyball().args(words).current_dir(folder));
    assert_eq!(code, Some(0), "{command} {input}: {err}");
    out
}

#[test]
fn each_stored_annotation_has_the_effect_of_the_manifests_that_it_stands_for() {
    let folder = Path::new(FOLDER);
    let stored = folder.join("stored");
    let changed = tempfile::tempdir().unwrap();

    for (annotation, command, today, files) in [
        ("keda", SIMULATE, "worker.json", WORKER),
        ("mean-of-timings", SIMULATE, "web.yaml --load 2..12", WEB),
        ("availability", TUNE, "web.yaml --load 2..12", WEB),
        ("controlled-by", TUNE, "web.yaml --load 2..12", WEB),
    ] {
        let expected = printed(folder, command, today);

        for file in files {
            assert_eq!(printed(&stored, command, file), expected, "{file}");

            let text = fs::read_to_string(stored.join(file)).unwrap();
            let without = text.replace(&format!("flyball.dev/{annotation}"), "example.com/other");
            fs::write(changed.path().join(file), without).unwrap();
            let other = printed(changed.path(), command, file);
            assert_ne!(other, expected, "{annotation} has no effect in {file}");
        }
    }
}
