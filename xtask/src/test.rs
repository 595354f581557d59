//! `cargo xtask test`: the checks of the project in three runs, the cheapest first.
//!
//! The small run must need nothing but Rust and the crates: no root, no system package, no network. Clippy and the tests with tools
//! belong to the full run, which continuous integration uses. Many of those mostly wait for servers, so steps that only compute run
//! alongside them.
//!
//! Both try a fifth of the seeds and repetitions of long tests. `--long` tries all, and runs the other steps for which continuous integration has no time.

use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result};

use crate::step::{Log, Steps};
use crate::{
    browser, chart, conform, dependencies, faults, golang, input_cost, oracle, panel, project,
    python, realplane, recorder, selection, sim_cost, sync_cost, tidy, tools,
};

// The random cases have fixed seeds, so they must always agree. New seeds can find differences that are not fixed yet; use
// `cargo xtask conform plane` and the like for them.

/// Random requests to the real and the embedded API server.
const RANDOM_REQUESTS: [&str; 4] = ["--seed", "5", "--random", "10000"];
/// The written requests, and a few random ones.
const FEWER_REQUESTS: [&str; 4] = ["--seed", "5", "--random", "200"];
/// Random scripts for the workload controllers.
const RANDOM_SCRIPTS: [&str; 4] = ["--seed", "1", "--random", "20"];
/// The number and the seed of the scenarios for both engines of the simulator. Each takes almost a second of one processor.
const RANDOM_WORLDS: [&str; 2] = ["60", "1"];
/// The first of them.
const FEWER_WORLDS: [&str; 2] = ["12", "1"];

/// The test programs that compute for a minute or more, in virtual time.
const VIRTUAL_TIME: [&str; 3] = ["changes", "days", "oracle"];

/// The unit tests that do the same. In the full run they use the time in which other steps wait for servers.
const BUSY_ADAPTER: &str = "run::tests::busy_adapter::";

/// The test programs with large clusters or a whole day, which only `--long` runs.
const LARGE: [&str; 3] = ["allocations", "large", "leaks"];

type Part = fn(&mut Steps) -> Result<()>;

/// All of `--long`. GitHub ends a job after six hours, so `long.yaml` has a job for each part.
const LONG_PARTS: [(&str, Part); 3] = [
    ("computations", long_computations),
    ("servers", long_with_servers),
    ("suite", long_suite),
];

/// Makes long tests try a fifth of their seeds and repetitions; `flyball-testkit` reads it.
const FEWER_CASES: &str = "FLYBALL_FEWER_CASES";

pub(crate) fn small() -> Result<ExitCode> {
    try_fewer_cases()?;

    let mut steps = Steps::only(&[])?;
    if is_tidy(&mut steps)? {
        with_rust_alone(&mut steps)?;
        virtual_time(&mut steps)?;
    }
    let code = steps.finish();
    println!("`cargo xtask test --full` adds clippy, real servers and a browser.");
    Ok(code)
}

pub(crate) fn full() -> Result<ExitCode> {
    // The full run usually builds once, so it gains nothing from incremental builds. Tests call cargo, too, and inherit this.
    if std::env::var_os("CARGO_INCREMENTAL").is_none() {
        return Err(restart()?.env("CARGO_INCREMENTAL", "0").exec().into());
    }
    try_fewer_cases()?;

    println!("{}", tools::plan());
    tools::components()?;
    let mut steps = Steps::only(&[])?;
    full_steps(&mut steps)?;
    Ok(steps.finish())
}

/// Starts this command again with [`FEWER_CASES`], unless that is set already.
fn try_fewer_cases() -> Result<()> {
    if std::env::var_os(FEWER_CASES).is_none() {
        return Err(restart()?.env(FEWER_CASES, "1").exec().into());
    }
    Ok(())
}

/// This command once more, to set variables that all its programs inherit.
fn restart() -> Result<Command> {
    let mut again = Command::new(std::env::current_exe()?);
    again.args(std::env::args_os().skip(1));
    Ok(again)
}

pub(crate) fn long() -> Result<ExitCode> {
    run_with_tools(long_steps)
}

/// Runs one of [`LONG_PARTS`].
pub(crate) fn long_part(name: &str) -> Result<ExitCode> {
    let found = LONG_PARTS.into_iter().find(|(known, _)| *known == name);
    let (_, part) = found.with_context(|| format!("the parts of --long are {}", part_names()))?;
    run_with_tools(part)
}

fn part_names() -> String {
    LONG_PARTS.map(|(name, _)| name).join(", ")
}

fn run_with_tools(part: Part) -> Result<ExitCode> {
    let mut steps = Steps::only(&[])?;
    steps.step("tools", |_| tools::all().map(drop))?;
    part(&mut steps)?;
    Ok(steps.finish())
}

/// Runs the steps with these names.
pub(crate) fn only(names: &[&str]) -> Result<ExitCode> {
    let mut steps = Steps::only(names)?;
    full_steps(&mut steps)?;
    long_steps(&mut steps)?;
    Ok(steps.finish())
}

/// Runs the tests of one crate, except those in its documentation. `arguments` are for its test programs.
pub(crate) fn of_crate(name: &str, arguments: &[&str]) -> Result<ExitCode> {
    let mut cargo = selection::of_crate(name)?;
    Err(cargo.arg("--").args(arguments).exec()).context("cannot start cargo")
}

fn full_steps(steps: &mut Steps) -> Result<()> {
    if !is_tidy(steps)? {
        return Ok(());
    }
    // Before the others, because two of them must not install something at the same time.
    steps.step("tools", |_| tools::all().map(drop))?;
    let first = |steps: &mut Steps| {
        let clippy = [
            "clippy",
            "--all-features",
            "--all-targets",
            "--",
            "-Dwarnings",
        ];
        steps.cargo("clippy", &clippy)?;
        with_rust_alone(steps)?;
        with_tools(steps)
    };
    steps.alongside(first, builds_for_later)?;

    steps.alongside(with_real_servers, computations)?;
    panel::steps(steps)
}

fn long_steps(steps: &mut Steps) -> Result<()> {
    LONG_PARTS.iter().try_for_each(|(_, part)| part(steps))
}

fn long_suite(steps: &mut Steps) -> Result<()> {
    steps.step("suite-long", crate::suite::check_long)
}

/// All cases of the tests, the counts of instructions, large clusters, all outcomes, and the recorded timelines with each way to save requests.
fn long_computations(steps: &mut Steps) -> Result<()> {
    steps.cargo("all-cases", &["test", "--workspace", "--no-fail-fast"])?;
    instruction_counts(steps)?;

    steps.step("worlds-all", |log| {
        log.run(conform::vectors(&["worlds"])?.args(RANDOM_WORLDS))
    })?;
    steps.step("large", |log| log.run(tests(&LARGE).arg("--features=long")))?;
    steps.step("outcomes", |log| {
        log.run(&mut conform::vectors(&["outcomes"])?)
    })?;
    steps.step("oracle", |log| log.run(&mut conform::all_timelines()?))
}

fn instruction_counts(steps: &mut Steps) -> Result<()> {
    steps.step("recorder", |_| recorder::check().map(drop))?;
    steps.step("sync-cost", |_| sync_cost::check().map(drop))?;
    steps.step("sim-cost", |_| sim_cost::check().map(drop))?;
    steps.step("input-cost", |_| input_cost::check().map(drop))
}

/// These steps take seconds and the others minutes, so it is only worth going on if they pass.
fn is_tidy(steps: &mut Steps) -> Result<bool> {
    steps.cargo("format", &["fmt", "--all", "--check"])?;
    steps.step("tidy", |_| tidy::check())?;
    Ok(!steps.failed())
}

fn with_rust_alone(steps: &mut Steps) -> Result<()> {
    let build = ["test", "--workspace", "--no-run", "--tests"];
    steps.cargo("build", &build)?;
    steps.step("unit", |log| {
        let mut names = project::test_programs()?;
        let others = [&["commands"][..], &VIRTUAL_TIME].concat();
        names.retain(|name| !others.contains(&name.as_str()));
        log.run(tests(&names).args(["--lib", "--bins", "--", "--skip", BUSY_ADAPTER]))
    })?;
    steps.cargo("doc-tests", &["test", "--workspace", "--doc"])?;
    steps.step("conform", |log| {
        log.run(&mut conform::vectors(&[])?)?;
        log.run(&mut conform::vectors(&["cases"])?)?;
        log.run(&mut conform::vectors(&["lint"])?)?;
        log.run(&mut conform::vectors(&["panel"])?)
    })?;
    steps.step("commands", |log| log.run(&mut tests(&["commands"])))
}

/// Runs the test programs with these names.
fn tests(names: &[impl AsRef<str>]) -> Command {
    let mut command = project::cargo(&["test", "--workspace", "--no-fail-fast"]);
    command.args(names.iter().map(|name| format!("--test={}", name.as_ref())));
    command
}

/// What needs kubectl, Python, a browser or privileges, but no real control plane.
fn with_tools(steps: &mut Steps) -> Result<()> {
    steps.step("generated", generated)?;
    steps.step("python", python::check)?;
    steps.step("dependencies", dependencies::check)?;
    steps.step("workflows", crate::workflows::check)?;
    steps.step("chart", |_| chart::check())?;
    steps.step("faults", |log| faults::check(&[], &mut log.file()?))?;
    steps.step("neighbours", |_| tools::argocd_health())?;
    // Some of these tests wait for minutes without using a processor.
    let without_genuine = [
        "tools::",
        // Building kube-state-metrics takes minutes: `cargo xtask conform neighbours`.
        "--skip=neighbours::kube_state_metrics",
        "--test-threads=4",
    ];
    steps.step("e2e", |log| log.run(&mut selection::e2e(&without_genuine)?))
}

/// The steps that build what later ones need: Kubernetes' programs, and the engine of the static page.
fn builds_for_later(steps: &mut Steps) -> Result<()> {
    steps.step("realplane", |_| realplane::build().map(drop))?;
    steps.step("upstream", |_| oracle::build().map(drop))?;
    steps.step("wasm-build", |_| browser::module().map(drop))
}

fn with_real_servers(steps: &mut Steps) -> Result<()> {
    steps.step("backtest", backtest)?;
    steps.step("plane-short", |log| {
        conform::PLANE.compare(&FEWER_REQUESTS, |command| log.run(command))
    })?;
    for (name, referee) in [
        ("aggregator", conform::AGGREGATOR),
        ("native", conform::NATIVE),
        ("scraping", conform::SCRAPING),
        ("manual", conform::MANUAL),
    ] {
        steps.step(name, |log| referee.compare(&[], |command| log.run(command)))?;
    }
    steps.step("suite", crate::suite::check)
}

/// The embedded API server next to the real one, the chart's details, outages of a real server, and all browser tests.
fn long_with_servers(steps: &mut Steps) -> Result<()> {
    steps.step("plane", |log| {
        conform::PLANE.compare(&RANDOM_REQUESTS, |command| log.run(command))
    })?;
    steps.step("controllers", |log| {
        conform::CONTROLLERS.compare(&RANDOM_SCRIPTS, |command| log.run(command))
    })?;
    for (name, referee) in [
        ("kubectl", conform::KUBECTL),
        ("install", conform::INSTALL),
        ("outages", conform::OUTAGES),
    ] {
        steps.step(name, |log| referee.compare(&[], |command| log.run(command)))?;
    }
    panel::all_browser_tests(steps)
}

fn computations(steps: &mut Steps) -> Result<()> {
    virtual_time(steps)?;
    steps.step("worlds", |log| {
        log.run(conform::vectors(&["worlds"])?.args(FEWER_WORLDS))
    })?;
    steps.step("wasm", |log| log.run(&mut browser::compare()?))?;
    steps.step("timelines", oracle::check)
}

fn virtual_time(steps: &mut Steps) -> Result<()> {
    steps.step("virtual-time", |log| log.run(&mut tests(&VIRTUAL_TIME)))?;
    steps.step("busy-adapter", |log| {
        let libraries = ["test", "--workspace", "--no-fail-fast", "--lib"];
        log.run(&mut selection::tests(&libraries, &[BUSY_ADAPTER])?)
    })
}

/// The backtest with a past that the upstream controller has made. Its live run is in `cargo xtask conform neighbours`.
fn backtest(log: &Log) -> Result<()> {
    oracle::build()?;
    tools::kubectl()?;
    tools::prometheus()?;
    tools::victoria_metrics()?;
    tools::botocore()?;

    log.run(&mut selection::e2e(&[
        "backtest::",
        "--skip=backtest::live::",
    ])?)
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

/// Checks that the files generated from Kubernetes' sources are up to date.
fn generated(log: &Log) -> Result<()> {
    for generator in ["gen-schema.py", "gen-go-types.py", "gen-protobuf.py"] {
        let mut check = Command::new("python3");
        check
            .arg(project::root().join("tools").join(generator))
            .arg("--check")
            .env("PATH", golang::path()?)
            .env("GOTOOLCHAIN", golang::TOOLCHAIN);
        log.run(&mut check)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_long_workflow_has_a_job_for_each_part() {
        let file = project::root().join(".github/workflows/long.yaml");
        let workflow = std::fs::read_to_string(file).unwrap();

        let matrix = format!("part: [{}]", part_names());
        assert!(workflow.contains(&matrix), "long.yaml lacks `{matrix}`");
    }
}
