//! `cargo xtask test`: every check of the project, the cheapest first. Continuous integration runs
//! only this command.

use std::process::{Command, ExitCode};

use anyhow::Result;

use crate::step::{Log, Steps};
use crate::{
    browser, chart, conform, faults, golang, oracle, panel, project, python, realplane, recorder,
    sim_cost, sync_cost, tidy, tools,
};

/// Random scripts with a fixed seed, which must always agree. New seeds can find differences that
/// are not fixed yet; use `cargo xtask conform plane` for them.
const KEPT_SEED: [&str; 4] = ["--seed", "5", "--random", "10000"];

/// The same for the workload controllers.
const KEPT_FATES: [&str; 4] = ["--seed", "1", "--random", "20"];

/// The number of random scenarios for both engines of the simulator, and their seed. The plane needs almost a second of one processor for each.
const KEPT_WORLDS: [&str; 2] = ["60", "1"];

/// How much to run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    /// Everything.
    Whole,
    /// The checks before each commit: without whole processes and instruction counts.
    Quick,
}

/// Runs the steps with these names; without names, all of them.
pub(crate) fn run(extent: Extent, names: &[&str]) -> Result<ExitCode> {
    let mut steps = Steps::only(names)?;
    steps.step("components", |_| tools::components())?;
    steps.cargo("format", &["fmt", "--all", "--check"])?;
    steps.step("tidy", |_| tidy::check())?;
    if steps.failed() {
        // The steps so far take seconds, the others minutes.
        return Ok(steps.finish());
    }
    steps.cargo(
        "clippy",
        &[
            "clippy",
            "--workspace",
            "--all-targets",
            "--",
            "-D",
            "warnings",
        ],
    )?;
    steps.cargo(
        "unit",
        &[
            "test",
            "--workspace",
            "--exclude",
            "flyball-e2e",
            "--no-fail-fast",
            "--lib",
            "--bins",
            "--tests",
        ],
    )?;
    steps.cargo("doc-tests", &["test", "--workspace", "--doc"])?;
    steps.step("conform", |log| {
        log.run(&mut conform::vectors(&[])?)?;
        log.run(&mut conform::vectors(&["cases"])?)?;
        log.run(&mut conform::vectors(&["lint"])?)?;
        log.run(&mut conform::vectors(&["panel"])?)
    })?;
    if extent == Extent::Whole {
        slow(&mut steps)?;
    }
    Ok(steps.finish())
}

/// Comparisons with genuine programs, whole processes, and counts of instructions.
fn slow(steps: &mut Steps) -> Result<()> {
    steps.step("oracle", |log| log.run(&mut conform::all_timelines()?))?;
    steps.step("timelines", oracle::check)?;
    steps.step("worlds", |log| {
        log.run(conform::vectors(&["worlds"])?.args(KEPT_WORLDS))
    })?;
    steps.step("wasm", |log| log.run(&mut browser::compare()?))?;
    steps.step("generated", generated)?;
    steps.step("python", python::check)?;
    steps.step("faults", |log| faults::check(&[], &mut log.file()?))?;
    panel::steps(steps)?;
    steps.step("realplane", |_| realplane::build().map(drop))?;
    steps.step("plane", |log| {
        conform::PLANE.compare(&KEPT_SEED, |command| log.run(command))
    })?;
    steps.step("controllers", |log| {
        conform::CONTROLLERS.compare(&KEPT_FATES, |command| log.run(command))
    })?;
    steps.step("recorder", |_| recorder::check().map(drop))?;
    steps.step("sync-cost", |_| sync_cost::check().map(drop))?;
    steps.step("sim-cost", |_| sim_cost::check().map(drop))?;
    steps.step("tools", |_| {
        tools::kubectl()?;
        tools::helm()?;
        tools::prometheus().map(drop)
    })?;
    steps.step("neighbours", |_| tools::argocd_health())?;
    steps.step("chart", |_| chart::check())?;
    for (name, referee) in [
        ("kubectl", conform::KUBECTL),
        ("aggregator", conform::AGGREGATOR),
        ("native", conform::NATIVE),
        ("install", conform::INSTALL),
        ("manual", conform::MANUAL),
        ("outages", conform::OUTAGES),
    ] {
        steps.step(name, |log| referee.compare(&[], |command| log.run(command)))?;
    }
    // Two of these tests wait for minutes without using a processor.
    let without_genuine = [
        "--",
        "--skip=aggregator::",
        "--skip=shadowing::",
        "--skip=native::",
        "--skip=elections::",
        "--skip=rights::",
        "--skip=install::",
        "--skip=manual::",
        "--skip=outages::",
        // Building kube-state-metrics takes minutes: `cargo xtask conform neighbours`.
        "--skip=neighbours::kube_state_metrics",
        "--test-threads=4",
    ];
    steps.cargo(
        "e2e",
        &[&conform::WHOLE_PROCESSES[..], &without_genuine].concat(),
    )
}

/// Writes the reference manual and the definition of the twin, which tests compare with the program.
pub(crate) fn write_reference() -> Result<ExitCode> {
    let test = [
        "test",
        "--quiet",
        "--workspace",
        "--exclude=flyball-e2e",
        "--lib",
        "--bins",
        "--",
        "reference::",
        "schema::twin::",
        "rights::manifest::",
        "rights::chart::",
    ];
    project::stdout(project::cargo(&test).env("UPDATE_EXPECT", "1"))?;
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
