//! `cargo xtask sim-cost`: limits the cost of simulated runs. It counts instructions, which do not
//! depend on the load of the machine. The limits are for the optimization levels of the profile `dev`.

use std::ffi::OsStr;
use std::process::ExitCode;

use anyhow::{Result, ensure};

use crate::{instructions, project};

/// A run and the most instructions it may take.
struct Limit {
    what: &'static str,
    /// The arguments of `examples/run_cost.rs`, without the number of runs.
    arguments: &'static [&'static str],
    most: Option<u64>,
}

/// About a tenth above the counts at the time when they were set.
const LIMITS: [Limit; 4] = [
    Limit {
        what: "ten minutes of the reference scenario",
        arguments: &["scenarios/article-ramp.yaml", "sizes"],
        most: Some(195_000),
    },
    Limit {
        what: "the same with the steps of each decision",
        arguments: &["scenarios/article-ramp.yaml", "log"],
        most: Some(326_000),
    },
    Limit {
        what: "a week at 15 s with some fifty pods",
        arguments: &["scenarios/diurnal-week.yaml", "sizes"],
        most: Some(257_000_000),
    },
    Limit {
        what: "ten minutes at 3 s with a hundred pods",
        arguments: &[
            "scenarios/article-ramp.yaml",
            "sizes",
            "hpa.spec.minReplicas=100",
            "controller.syncPeriod=3s",
        ],
        most: None,
    },
];

pub(crate) fn run() -> Result<ExitCode> {
    println!("{}", check()?);
    Ok(ExitCode::SUCCESS)
}

/// Counts each run; returns the counts as text.
pub(crate) fn check() -> Result<String> {
    let build = ["build", "--quiet", "--workspace", "--example", "run_cost"];
    project::stdout(&mut project::cargo(&build))?;
    let mut lines = Vec::new();
    for Limit {
        what,
        arguments,
        most,
    } in LIMITS
    {
        let cost = cost(arguments)?;
        ensure!(
            most.is_none_or(|most| cost <= most),
            "{what}: {cost} instructions, more than {most:?}"
        );
        lines.push(format!("{what}: {cost} instructions"));
    }
    Ok(lines.join("\n"))
}

/// The instructions of one run: the difference between two runs and one.
fn cost(arguments: &[&str]) -> Result<u64> {
    let program = project::root().join("target/debug/examples/run_cost");
    let count = |runs: &str| {
        let file = project::root().join(arguments[0]);
        let mut all = vec![file.as_os_str(), arguments[1].as_ref(), runs.as_ref()];
        all.extend(arguments[2..].iter().map(OsStr::new));
        instructions::count(&program, &all)
    };
    Ok(count("2")? - count("1")?)
}
