//! The first minutes of a new user with `flyball up`, in real time.

use std::time::{Duration, Instant};

use flyball_e2e::process::{Process, flyball};

#[test]
#[expect(clippy::disallowed_methods, reason = "the promise is in real time")]
fn the_sample_grows_within_40_seconds_and_is_back_within_4_minutes() {
    let directory = tempfile::tempdir().unwrap();
    let start = Instant::now();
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
        start.elapsed() < Duration::from_secs(40),
        "{:?}",
        start.elapsed()
    );
    up.decision_that(|line| line.starts_with("web ") && line.contains(" -> 2 "));
    assert!(
        start.elapsed() < Duration::from_mins(4),
        "{:?}",
        start.elapsed()
    );
    assert!(
        up.stderr().contains("kubectl get hpa -w"),
        "{}",
        up.stderr()
    );
    up.signal("INT");
    assert_eq!(up.wait().code(), Some(0));
}
