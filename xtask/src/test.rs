//! `cargo xtask test`: which steps each of the three runs has, and which of them run at the same time. `test/steps.rs` says what they do.
//!
//! The run for every day must need nothing but Rust and the crates: no root, no system package, no network. The full run, which continuous
//! integration uses, adds the linters and the tests with tools. It builds no Kubernetes and no WebAssembly.
//!
//! Both try a fifth of the seeds and repetitions of long tests. `--long` tries all, and has the steps that need those builds or more time.

mod steps;

use std::os::unix::process::CommandExt as _;
use std::process::ExitCode;

use anyhow::{Context as _, Result};

use crate::step::{Lane, Log, Steps};
use crate::{project, selection, tools};

/// All of `--long`. GitHub ends a job after six hours, so `long.yaml` has a job for each part.
const LONG_PARTS: [(&str, &[&str]); 3] = [
    (
        "computations",
        &[
            "all-cases",
            "recorder",
            "sync-cost",
            "sim-cost",
            "input-cost",
            "worlds-all",
            "large",
            "outcomes",
            "oracle",
            "timelines",
            "recordings",
            "generated",
            "go-vet",
            "fuzz",
            "wasm",
        ],
    ),
    (
        "servers",
        &[
            "e2e-all",
            "writes-all",
            "plane",
            "controllers",
            "kubectl",
            "install",
            "outages",
            "newest-servers",
            "neighbours",
            "browser-all",
        ],
    ),
    ("suite", &["suite-long"]),
];

/// Makes long tests try a fifth of their seeds and repetitions; `flyball-testkit` reads it.
const FEWER_CASES: (&str, &str) = ("FLYBALL_FEWER_CASES", "1");

/// These steps take seconds and the others minutes, so it is only worth going on if they pass.
const TIDINESS: &[&str] = &["format", "tidy"];

pub(crate) fn everyday() -> Result<ExitCode> {
    let steps = Steps::new(vec![FEWER_CASES]);

    steps.in_turn(TIDINESS)?;
    if steps.passed(TIDINESS) {
        steps.in_turn(&["build"])?;
    }
    if steps.passed(&["build"]) {
        with_rust_alone(&steps)?;
    }

    let code = steps.finish();
    println!("`cargo xtask test --full` adds the linters, real servers and a browser.");
    Ok(code)
}

pub(crate) fn full() -> Result<ExitCode> {
    println!("{}", tools::plan());
    tools::components()?;

    // A new clone builds only once, and gains nothing from incremental builds. A clone that has them would compile all our crates again.
    let mut environment = vec![FEWER_CASES];
    if !has_incremental_build() {
        environment.push(("CARGO_INCREMENTAL", "0"));
    }
    let steps = Steps::new(environment);

    steps.in_turn(TIDINESS)?;
    if steps.passed(TIDINESS) {
        // Two steps must not install something at the same time, so all that install are in one lane.
        let installing = [
            "tools",
            "python",
            "dependencies",
            "workflows",
            "go",
            "javascript",
            "page",
        ];
        steps.together(&["build", "build-full"], Lane::Usual(&installing))?;
    }
    if steps.passed(&["build", "build-full"]) {
        let computing = ["clippy", "virtual-time", "worlds", "wasm-check"];
        steps.alongside(Lane::Spare(&computing), || {
            with_rust_alone(&steps)?;
            with_tools(&steps)
        })?;
    }
    Ok(steps.finish())
}

fn has_incremental_build() -> bool {
    let caches = project::root().join("target/debug/incremental").read_dir();
    let mut names = caches.into_iter().flatten().flatten();
    names.any(|it| it.file_name().to_string_lossy().starts_with("flyball"))
}

/// In each lane, the last test of a program runs alone. The other lane uses the idle core.
fn with_rust_alone(steps: &Steps) -> Result<()> {
    steps.together(
        &["unit"],
        Lane::Usual(&["commands", "conform", "doc-tests"]),
    )
}

/// Most of these wait for servers, so they wait together. The fault scripts measure short times, so only the spare lane runs alongside them.
fn with_tools(steps: &Steps) -> Result<()> {
    steps.together(&["e2e"], Lane::Usual(&["chart", "backtest", "writes"]))?;
    steps.in_turn(&["faults"])?;
    steps.together(
        &["aggregator", "manual"],
        Lane::Usual(&["native", "scraping"]),
    )?;
    steps.together(&["suite"], Lane::Spare(&["browser"]))
}

pub(crate) fn long() -> Result<ExitCode> {
    let all = LONG_PARTS.map(|(_, steps)| steps).concat();
    only(&[&["tools"], &*all].concat())
}

/// Runs one of [`LONG_PARTS`].
pub(crate) fn long_part(name: &str) -> Result<ExitCode> {
    let found = LONG_PARTS.into_iter().find(|(known, _)| *known == name);
    let (_, part) = found.with_context(|| format!("the parts of --long are {}", part_names()))?;
    only(&[&["tools"], part].concat())
}

fn part_names() -> String {
    LONG_PARTS.map(|(name, _)| name).join(", ")
}

/// Runs the steps with these names, in this order.
pub(crate) fn only(names: &[&str]) -> Result<ExitCode> {
    // A wrong name is reported before the first step has taken its minutes.
    for name in names {
        steps::named(name)?;
    }

    let steps = Steps::new(Vec::new());
    steps.in_turn(names)?;
    Ok(steps.finish())
}

/// Does the work of one step. [`Steps`] starts this in a process of its own.
pub(crate) fn step(name: &str) -> Result<ExitCode> {
    steps::named(name)?(&Log::of(name))?;
    Ok(ExitCode::SUCCESS)
}

/// Runs the tests of one crate, except those in its documentation. `arguments` are for its test programs.
pub(crate) fn of_crate(name: &str, arguments: &[&str]) -> Result<ExitCode> {
    let mut cargo = selection::of_crate(name)?;
    Err(cargo.arg("--").args(arguments).exec()).context("cannot start cargo")
}

/// Writes the reference manual and the definition of the twin, which tests compare with the program.
pub(crate) fn write_reference() -> Result<ExitCode> {
    let programs = ["test", "--quiet", "--workspace", "--lib", "--bins"];
    let filters = [
        "reference::",
        "schema::twin::",
        "rights::manifest::",
        "rights::chart::",
    ];

    project::stdout(selection::tests(&programs, &filters)?.env("UPDATE_EXPECT", "1"))?;
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_step_is_part_of_a_run_and_each_long_step_exists() {
        let runs = include_str!("test.rs");
        for (name, _) in steps::ALL {
            assert!(runs.contains(&format!("\"{name}\"")), "no run has {name}");
        }
        for name in LONG_PARTS.map(|(_, steps)| steps).concat() {
            steps::named(name).unwrap();
        }
    }

    #[test]
    fn the_long_workflow_has_a_job_for_each_part() {
        let file = project::root().join(".github/workflows/long.yaml");
        let workflow = std::fs::read_to_string(file).unwrap();

        let matrix = format!("part: [{}]", part_names());
        assert!(workflow.contains(&matrix), "long.yaml lacks `{matrix}`");
    }
}
