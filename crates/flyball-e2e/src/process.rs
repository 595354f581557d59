//! The binary under test as a process with piped output: built only once, and killed when the test ends.

use std::ffi::OsString;
use std::io::{BufRead, BufReader, Read, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use serde_json::Value;

use crate::deadline::until_one;

/// If a process has printed nothing for this time, it will not, even if other tests use the same processors.
const SILENCE_MAX: Duration = Duration::from_mins(1);

/// The longest time that a test waits for one line among others. The slowest documented step takes
/// four minutes.
const PATIENCE: Duration = Duration::from_mins(4);

/// The root of the workspace.
pub fn workspace() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// The binary that `FLYBALL_BINARY` names, such as that of a release; else one built from the sources as they are.
pub fn flyball() -> Command {
    static BINARY: OnceLock<PathBuf> = OnceLock::new();
    let named = || std::env::var_os("FLYBALL_BINARY").map(PathBuf::from);
    Command::new(BINARY.get_or_init(|| named().unwrap_or_else(build)))
}

fn build() -> PathBuf {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| OsString::from("cargo"));
    let mut cargo = Command::new(cargo);
    // Build scripts would treat the variables that cargo sets for this test as a change, and rebuild many crates.
    for (name, _) in std::env::vars_os() {
        let text = name.to_string_lossy();
        if text.starts_with("CARGO_PKG_") || text.starts_with("CARGO_MANIFEST_") {
            cargo.env_remove(&name);
        }
    }
    let built = cargo
        .args([
            // With the whole workspace, cargo uses the dependencies that it has built for the tests.
            "build",
            "--workspace",
            "--bin=flyball",
            "--message-format",
            "json-render-diagnostics",
        ])
        .current_dir(workspace())
        .stderr(Stdio::inherit())
        .output()
        .unwrap();
    assert!(built.status.success(), "the binary does not build");
    let messages = String::from_utf8(built.stdout).unwrap();
    let mut executables = messages.lines().filter_map(|line| {
        let message: Value = serde_json::from_str(line).ok()?;
        let ours = message["target"]["name"] == "flyball";
        message["executable"]
            .as_str()
            .filter(|_| ours)
            .map(PathBuf::from)
    });
    executables.next_back().unwrap()
}

/// A running process. Dropping it kills it.
pub struct Process {
    child: Child,
    lines: Receiver<String>,
    errors: PathBuf,
}

impl Process {
    /// Starts `command`; its stderr is written to `log`.
    pub fn start(command: &mut Command, log: &Path) -> Self {
        let file = std::fs::File::options()
            .create(true)
            .append(true)
            .open(log)
            .unwrap();
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(file)
            .spawn()
            .unwrap();
        let stdout = child.stdout.take().unwrap();
        let (tell, lines) = channel();
        std::thread::spawn(move || {
            for line in BufReader::new(stdout).lines() {
                if line.is_err() || tell.send(line.unwrap_or_default()).is_err() {
                    return;
                }
            }
        });
        Self {
            child,
            lines,
            errors: log.to_owned(),
        }
    }

    /// The next line on stdout.
    #[track_caller]
    pub fn line(&self) -> String {
        match self.lines.recv_timeout(SILENCE_MAX) {
            Ok(line) => line,
            Err(error) => panic!("no line: {error}; stderr:\n{}", self.stderr()),
        }
    }

    /// The first line from now on that `fits`.
    #[track_caller]
    pub fn line_that(&self, fits: impl Fn(&str) -> bool) -> String {
        until_one(PATIENCE, || {
            let line = self.line();
            if fits(&line) { Ok(line) } else { Err(line) }
        })
    }

    /// The next decision of `flyball up` that `fits`, without the time at the start of its line.
    #[track_caller]
    pub fn decision_that(&self, fits: impl Fn(&str) -> bool) -> String {
        let decision = |line: &str| line.split_once("  ").expect("a time").1.to_owned();
        decision(&self.line_that(|line| fits(&decision(line))))
    }

    /// Skips what it has printed on stdout so far.
    pub fn pass_over(&self) {
        while self.lines.try_recv().is_ok() {}
    }

    /// Its stderr so far.
    pub fn stderr(&self) -> String {
        std::fs::read_to_string(&self.errors).unwrap_or_default()
    }

    /// Sends a signal by name, such as `TERM`.
    pub fn signal(&self, name: &str) {
        let pid = self.child.id().to_string();
        let sent = Command::new("sh")
            // The shell's own command, because small systems have no program `kill`.
            .args(["-c", r#"kill -s "$0" "$1""#, name, &pid])
            .status()
            .unwrap();
        assert!(sent.success());
    }

    /// Waits for its end.
    pub fn wait(mut self) -> ExitStatus {
        self.child.wait().unwrap()
    }

    /// Kills it, like a power cut.
    pub fn kill_9(mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Runs `command` to its end with `text` on its stdin; its output is ignored.
pub fn feed(command: &mut Command, text: &str) {
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    // It is no error if the process ends without reading.
    let _ = child.stdin.take().unwrap().write_all(text.as_bytes());
    child.wait().unwrap();
}

/// Runs `command` to its end: exit code, stdout, stderr.
pub fn run(command: &mut Command) -> (Option<i32>, String, String) {
    let mut child = command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let mut errors = child.stderr.take().unwrap();
    let reader = std::thread::spawn(move || {
        let mut text = String::new();
        errors.read_to_string(&mut text).unwrap();
        text
    });
    let mut text = String::new();
    child
        .stdout
        .take()
        .unwrap()
        .read_to_string(&mut text)
        .unwrap();
    let status = child.wait().unwrap();
    let errors = reader.join().unwrap();

    // Otherwise a test that expects a failure would accept a signal or a panic.
    assert!(
        !matches!(status.code(), None | Some(101)),
        "{command:?}: {status}\n{errors}"
    );
    (status.code(), text, errors)
}

/// Runs flyball, which must fail with this exit code, print `said` on stderr, and nothing on
/// stdout.
#[track_caller]
pub fn refused(command: &mut Command, code: i32, said: &str) {
    let (found, out, err) = run(command);
    assert_eq!((found, out.as_str()), (Some(code), ""), "{err}");
    assert!(err.contains(said), "{said:?} is not in:\n{err}");
}
