//! Runs steps and prints one line for each: name, result, wall time and CPU time. Each step is a process of its own, `xtask step NAME`, so
//! that it has its own CPU time and priority while others run.
//!
//! The output of a step goes to a log file. If a step fails, the messages of its failed tests are printed, or else the end of the
//! log. A long step shows twice a minute how far it is. Later steps still run after a failure.

mod log;

use std::process::{Command, ExitCode, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use wait4::Wait4 as _;

use crate::project;
pub(crate) use log::Log;
use log::{excerpt, failed_tests, passed_tests};

/// The time between two lines of progress.
const PROGRESS: Duration = Duration::from_secs(30);

/// Steps that run one after another.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Lane<'n> {
    /// With the usual priority.
    Usual(&'n [&'n str]),
    /// With only the processor time that other lanes leave, so that they can't delay tests that depend on real time. These steps must not
    /// depend on real time themselves.
    Spare(&'n [&'n str]),
}

/// Runs steps and remembers how they ended.
pub(crate) struct Steps {
    /// Variables for all programs that the steps start.
    environment: Vec<(&'static str, &'static str)>,
    start: Instant,
    ended: Mutex<Vec<Ended>>,
}

struct Ended {
    name: String,
    /// Why it failed; `None` if it passed.
    error: Option<String>,
    time: Duration,
    cpu_time: Duration,
    /// The number of tests and comparisons that passed.
    passed_tests: usize,
    /// Names of the tests that failed.
    failed_tests: Vec<String>,
}

#[expect(
    clippy::disallowed_methods,
    reason = "the time of a step is only printed"
)]
impl Steps {
    pub(crate) fn new(environment: Vec<(&'static str, &'static str)>) -> Self {
        Self {
            environment,
            start: Instant::now(),
            ended: Mutex::default(),
        }
    }

    /// Runs these steps one after another. A step that fails is no error here; one that can't be started is.
    pub(crate) fn in_turn(&self, names: &[&str]) -> Result<()> {
        self.lane(Lane::Usual(names))
    }

    /// Runs a lane while `work` runs, and returns when both have ended.
    pub(crate) fn alongside(
        &self,
        lane: Lane<'_>,
        work: impl FnOnce() -> Result<()>,
    ) -> Result<()> {
        thread::scope(|scope| {
            let lane = scope.spawn(|| self.lane(lane));
            work()?;
            lane.join().expect("a lane does not panic")
        })
    }

    /// Runs the steps of `first` in turn, and meanwhile another lane.
    pub(crate) fn together(&self, first: &[&str], second: Lane<'_>) -> Result<()> {
        self.alongside(second, || self.in_turn(first))
    }

    fn lane(&self, lane: Lane<'_>) -> Result<()> {
        let (names, niceness) = match lane {
            Lane::Usual(names) => (names, "0"),
            Lane::Spare(names) => (names, "19"),
        };

        for name in names {
            let ended = self.step(name, niceness)?;
            self.ended().push(ended);
        }
        Ok(())
    }

    fn step(&self, name: &str, niceness: &str) -> Result<Ended> {
        let log = Log::of(name);
        log.clear()?;

        let start = Instant::now();
        let process = Command::new("nice")
            .args(["-n", niceness])
            .arg(project::xtask()?)
            .args(["step", name])
            .envs(self.environment.iter().copied())
            .stdin(Stdio::null())
            .stdout(log.file()?)
            .stderr(log.file()?)
            .spawn()
            .context("cannot start nice")?;

        let end = thread::scope(|scope| {
            let (_running, ended) = mpsc::channel::<()>();
            let log = &log;
            scope.spawn(move || {
                while ended.recv_timeout(PROGRESS) == Err(RecvTimeoutError::Timeout) {
                    let seconds = start.elapsed().as_secs();
                    println!("  {name}, {seconds} s: {}", log.last_line());
                }
            });
            process.wait4()
        })?;

        let text = log.text()?;
        let error = text.lines().rev().find_map(|it| it.strip_prefix("xtask: "));
        let error = error.map_or_else(|| end.status.to_string(), str::to_owned);
        let ended = Ended {
            name: name.to_owned(),
            error: (!end.status.success()).then_some(error),
            time: start.elapsed(),
            cpu_time: end.rusage.utime + end.rusage.stime,
            passed_tests: passed_tests(&text).unwrap_or(0),
            failed_tests: failed_tests(&text).map(str::to_owned).collect(),
        };

        println!("{}", ended.line());
        if ended.error.is_some() {
            println!("{}(complete log: {})", excerpt(&text), log.path.display());
        }
        Ok(ended)
    }

    fn ended(&self) -> MutexGuard<'_, Vec<Ended>> {
        self.ended.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Whether each of these steps has run and passed.
    pub(crate) fn passed(&self, names: &[&str]) -> bool {
        let ended = self.ended();
        let has_passed = |name| ended.iter().any(|it| it.name == name && it.error.is_none());
        names.iter().copied().all(has_passed)
    }

    /// Prints every step again in one line, and the counts; returns the exit code.
    pub(crate) fn finish(self) -> ExitCode {
        let all = self.ended();

        println!("---");
        for ended in all.iter() {
            println!("{}", ended.line());
        }
        let cpu_time = all.iter().map(|it| it.cpu_time).sum();
        println!("{}", line("together", "", self.start.elapsed(), cpu_time));

        for ended in all.iter() {
            if let Some(error) = &ended.error {
                println!("failed: {}: {error}", ended.name);
            }
            for test in &ended.failed_tests {
                println!("failed in {}: {test}", ended.name);
            }
        }

        let passed_tests: usize = all.iter().map(|it| it.passed_tests).sum();
        let failed_tests: usize = all.iter().map(|it| it.failed_tests.len()).sum();
        let failed = all.iter().filter(|it| it.error.is_some()).count();
        println!("tests: {passed_tests} passed, {failed_tests} failed");
        println!("steps: {} passed, {failed} failed", all.len() - failed);

        if failed == 0 {
            ExitCode::SUCCESS
        } else {
            ExitCode::FAILURE
        }
    }
}

impl Ended {
    fn line(&self) -> String {
        let result = if self.error.is_none() { "ok" } else { "FAILED" };
        line(&self.name, result, self.time, self.cpu_time)
    }
}

fn line(name: &str, result: &str, time: Duration, cpu_time: Duration) -> String {
    let [seconds, cpu_seconds] = [time, cpu_time].map(|it| it.as_secs_f64());
    format!("{name:<14} {result:<6} {seconds:>7.1} s {cpu_seconds:>7.1} s of CPU")
}
