//! Runs commands on the exports of dashboards and load tests in `files/exports`.

use std::path::PathBuf;

use crate::process::{flyball, run, workspace};
use crate::words::words;

/// Where those files are.
pub fn folder() -> PathBuf {
    workspace().join("crates/flyball-e2e/files/exports")
}

/// The exit code, the output and the messages of `flyball LINE`.
pub fn ran(line: &str) -> (Option<i32>, String, String) {
    run(flyball().current_dir(folder()).args(words(line)))
}

/// The output of a simulation without delays on one line, and its messages.
#[track_caller]
pub fn simulated(arguments: &str) -> (String, String) {
    let (code, out, messages) = ran(&format!("simulate --log none --no-delays {arguments}"));
    assert_eq!(code, Some(0), "{arguments}\n{messages}");
    (out.replace('\n', " "), messages)
}
