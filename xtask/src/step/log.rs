//! The log of a step, and what it says about the tests that ran.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};

use crate::project;

/// Most lines of a failing step's log that are shown.
const SHOWN_LINES: usize = 80;

/// The log of one step.
pub(crate) struct Log {
    pub(super) path: PathBuf,
}

impl Log {
    /// The log of the step with this name.
    pub(crate) fn of(step: &str) -> Self {
        let path = project::root().join(format!("target/xtask-logs/{step}.log"));
        Self { path }
    }

    /// Makes it an empty file.
    pub(super) fn clear(&self) -> Result<()> {
        self.path.parent().map_or(Ok(()), fs::create_dir_all)?;
        File::create(&self.path)
            .with_context(|| format!("cannot create {}", self.path.display()))?;
        Ok(())
    }

    /// Runs a command with both outputs appended to the log. A command that counts tests fails if it has run none.
    pub(crate) fn run(&self, command: &mut Command) -> Result<()> {
        let file = self.file()?;
        let typed = project::typed(command);
        let earlier_bytes = file.metadata()?.len() as usize;

        command
            .stdin(Stdio::null())
            .stdout(file.try_clone()?)
            .stderr(file);
        let status = command
            .status()
            .with_context(|| format!("cannot start `{typed}`"))?;
        ensure!(status.success(), "`{typed}` ended with {status}");

        let log = fs::read(&self.path)?;
        let output = String::from_utf8_lossy(&log[earlier_bytes..]);
        ensure!(passed_tests(&output) != Some(0), "`{typed}` ran no test");
        Ok(())
    }

    /// The log file, to append to.
    pub(crate) fn file(&self) -> Result<File> {
        Ok(File::options().append(true).open(&self.path)?)
    }

    /// The start of the last line, without the folder that cargo names.
    pub(super) fn last_line(&self) -> String {
        let text = self.text().unwrap_or_default();
        let line = text.lines().map(str::trim).rfind(|line| !line.is_empty());
        let line = line.and_then(|line| line.split(" (").next());
        line.unwrap_or("running").chars().take(80).collect()
    }

    pub(super) fn text(&self) -> Result<String> {
        Ok(String::from_utf8_lossy(&fs::read(&self.path)?).into_owned())
    }
}

/// The sum of the closing lines of cargo's tests and of `flyball-conform`; `None` without such a line.
pub(super) fn passed_tests(log: &str) -> Option<usize> {
    let count = |line: &str| {
        let line = match line.strip_prefix("test result: ") {
            Some(result) => result.split_once(". ")?.1,
            None => line,
        };
        line.split_once(" passed")?.0.parse::<usize>().ok()
    };
    log.lines()
        .filter_map(count)
        .reduce(|sum, count| sum + count)
}

/// Names of the tests that a log of cargo reports as failed.
pub(super) fn failed_tests(log: &str) -> impl Iterator<Item = &str> {
    log.lines()
        .filter_map(|line| line.strip_prefix("test ")?.strip_suffix(" ... FAILED"))
}

/// What the failed tests printed; without any, the end of the log.
pub(super) fn excerpt(log: &str) -> String {
    // Later test programs write over a hundred lines after the one that failed.
    let mut is_output = false;
    let output = log.lines().filter(|line| {
        is_output = match *line {
            "failures:" => true,
            line if line.starts_with("test result:") => false,
            _ => is_output,
        };
        is_output
    });
    let mut shown: Vec<&str> = output.take(SHOWN_LINES).collect();
    if shown.is_empty() {
        // The comparisons with Kubernetes print a long table after their differences.
        let differences = log.lines().skip_while(|line| !line.starts_with("FAILED "));
        shown = differences.take(SHOWN_LINES).collect();
    }
    if shown.is_empty() {
        let lines: Vec<&str> = log.lines().collect();
        shown = lines[lines.len().saturating_sub(SHOWN_LINES)..].to_vec();
    }
    shown.join("\n") + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_test_is_shown_though_other_programs_ran_after_it() {
        let passed = "running 1 test\ntest other ... ok\n\ntest result: ok. 1 passed\n".repeat(100);
        let failed = "running 2 tests\ntest good ... ok\ntest bad ... FAILED\n\nfailures:\n\n---- bad stdout ----\n1 is not 2\n\n\
                      failures:\n    bad\n\ntest result: FAILED. 1 passed; 1 failed\n";
        let log = format!("{passed}{failed}{passed}");
        assert_eq!(failed_tests(&log).collect::<Vec<_>>(), ["bad"]);
        assert_eq!(
            excerpt(&log),
            "failures:\n\n---- bad stdout ----\n1 is not 2\n\nfailures:\n    bad\n\n"
        );
    }

    #[test]
    fn tests_are_counted_once() {
        let log = "test result: ok. 3 passed; 0 failed\ntest result: FAILED. 1 passed; 1 failed\n\
                   zero.jsonl: 7 passed, 0 failed\n20 passed, 0 failed\n";
        assert_eq!(passed_tests(log), Some(24));
    }

    #[test]
    fn a_command_that_runs_no_test_fails_though_an_earlier_one_ran_some() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let log = Log {
            path: file.path().to_owned(),
        };
        let print = |line| log.run(Command::new("echo").arg(line));

        print("Finished").unwrap();
        print("test result: ok. 3 passed; 0 failed").unwrap();

        let error = print("test result: ok. 0 passed; 0 failed").unwrap_err();
        assert!(error.to_string().ends_with("ran no test"), "{error}");
    }

    #[test]
    fn without_a_failed_test_the_end_of_the_log_is_shown() {
        let lines: Vec<String> = (0..100).map(|number| format!("line {number}")).collect();
        let shown = excerpt(&(lines.join("\n") + "\n"));
        assert_eq!(shown, lines[100 - SHOWN_LINES..].join("\n") + "\n");
    }
}
