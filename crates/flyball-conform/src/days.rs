//! Bad days: two replicas of the controller and the embedded API server run in virtual time while the network, the
//! disk, clocks and processes fail. A seed determines everything that happens.
//!
//! After every step, sizes must be within `minReplicas` and `maxReplicas`, only the leader may write, and the server must
//! still have everything that it has acknowledged. Some minutes after the last fault, every status must have settled.
//! On two of three days the controller keeps its history, and then windows and rate policies must outlast each leader.

mod checks;
mod day;
mod history;
mod network;
pub mod options;
mod process;
mod replica;
mod server;
mod user;

use std::io::Write;

use anyhow::Result;
use flyball_api::gates::{Gate, Gates};
use rayon::prelude::*;

use crate::report::{Tally, Verdict};
use day::Day;

/// How many lines of a day's log and writes are printed if it fails.
const LOG_LINES: usize = 40;

/// How much happens in a day.
#[derive(Clone, Copy, Debug)]
pub struct Size {
    /// The number of autoscalers.
    pub hpas: usize,
    /// How long there are faults, in minutes. Twelve minutes without faults follow.
    pub minutes: u64,
}

impl Default for Size {
    fn default() -> Self {
        Self {
            hpas: 10,
            minutes: 48,
        }
    }
}

/// A bug that is planted on purpose, to test the checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bug {
    /// A leader continues after it has lost the leadership.
    DeposedLeader,
    /// Scales are written without bounds.
    NoBounds,
    /// The server acknowledges some statuses and does not store them.
    ForgottenWrite,
    /// Watches stay open but have no events.
    SilentWatches,
    /// The controller doesn't keep its history.
    NoHistory,
    /// A new leader takes all windows for ended.
    EndedWindows,
}

/// How a day went.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// What was wrong; `None` if nothing was.
    pub problem: Option<String>,
    /// What happened, with minutes and seconds since the beginning, and in brackets how long it lasts if it does.
    pub log: Vec<String>,
    /// All writes, one per line.
    pub writes: Vec<String>,
}

/// Runs the days with these seeds, and prints the log of those that fail. A single day prints its log in any case.
pub fn run(seeds: &[u64], size: Size, out: &mut dyn Write) -> Result<Tally> {
    let reports: Vec<_> = seeds
        .par_iter()
        .map(|seed| day(*seed, size, None))
        .collect();
    let mut tally = Tally::default();
    for (seed, report) in seeds.iter().zip(reports) {
        let report = report?;
        let Some(problem) = report.problem else {
            tally.count(&Verdict::Passed);
            if seeds.len() == 1 {
                writeln!(out, "{}", report.log.join("\n"))?;
            }
            continue;
        };
        writeln!(out, "the day with seed {seed}, {size:?}:")?;
        for lines in [&report.log, &report.writes] {
            let first = lines.len().saturating_sub(LOG_LINES);
            for line in &lines[first..] {
                writeln!(out, "  {line}")?;
            }
        }
        writeln!(out, "  {problem}")?;
        tally.count(&Verdict::Failed(problem));
    }
    Ok(tally)
}

/// Runs one day.
pub fn day(seed: u64, size: Size, bug: Option<Bug>) -> Result<Report> {
    let mut day = Day::new(seed, size, bug)?;
    let end = day.live();
    Ok(Report {
        problem: end.err().map(|error| format!("{error:#}")),
        writes: day.writes(),
        log: day.log,
    })
}

/// The feature gates of the server and the controller.
fn gates() -> Gates {
    Gates::default().with(Gate::ConfigurableSyncPeriod, true)
}

/// FNV-1a, 64 bits.
fn hash(bytes: &[u8]) -> u64 {
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, step)
}
