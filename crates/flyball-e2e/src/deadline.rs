//! Waits for a condition.

use std::time::{Duration, Instant};

/// The time between two checks. Most checks start a process, and waiting tests should leave the processors to others.
const PAUSE: Duration = Duration::from_millis(100);

/// Calls `look` until it succeeds. If that takes longer than `within`, the test fails with the last
/// error.
#[track_caller]
pub fn until<T>(within: Duration, mut look: impl FnMut() -> Result<T, String>) -> T {
    until_one(within, || look().inspect_err(|_| std::thread::sleep(PAUSE)))
}

/// The same without a pause, for checks that wait themselves, for example for the next line.
#[track_caller]
#[expect(
    clippy::disallowed_methods,
    reason = "a deadline of a whole process is real time"
)]
pub fn until_one<T>(within: Duration, mut next: impl FnMut() -> Result<T, String>) -> T {
    let start = Instant::now();
    loop {
        match next() {
            Ok(found) => return found,
            Err(last) if start.elapsed() > within => {
                panic!("not within {} s; last seen:\n{last}", within.as_secs())
            }
            Err(_) => {}
        }
    }
}
