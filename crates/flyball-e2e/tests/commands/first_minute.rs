//! The first minute of a new user with `flyball up`. The CLI's `sample.rs` tests the sample's times, in virtual time.

use flyball_e2e::process::{Process, flyball};

#[test]
fn up_says_what_to_try_and_prints_the_scale_up_of_the_sample() {
    let directory = tempfile::tempdir().unwrap();
    let mut command = flyball();
    command
        .arg("up")
        .arg("--data-dir")
        .arg(directory.path().join("data"));
    let up = Process::start(&mut command, &directory.path().join("stderr"));
    let grown = up.decision_that(|line| line.starts_with("web 2 -> "));
    assert_eq!(
        grown,
        "web 2 -> 6  CPU is at 240% (target 80%): above target"
    );
    assert!(
        up.stderr().contains("kubectl get hpa -w"),
        "{}",
        up.stderr()
    );
    up.signal("INT");
    assert_eq!(up.wait().code(), Some(0));
}

#[test]
fn a_headline_names_the_tolerance_only_if_no_sync_was_above_it() {
    let folder = flyball_e2e::repository::Repository::new(&[]);
    let out = folder.flyball("simulate memory-never-shrinks").out;

    let words = out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        words.contains("its maximum; never above the request, but above target for"),
        "{out}"
    );
}
