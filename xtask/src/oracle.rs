//! `cargo xtask oracle`: runs the upstream controller with new random scenarios and compares this
//! controller with it. `conformance/oracle` makes the scenarios, `flyball-conform` compares.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, ExitCode};
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result, bail};

use crate::step::Log;
use crate::{conform, golang, project};

/// The default number of scenarios.
const COUNT: u32 = 200;
/// The seed in `cargo xtask test --long`.
const KEPT_SEED: u32 = 1;
/// Number of random scenarios of the simulator that are compared as well. About half of them are possible for the upstream controller, and take some seconds.
const SIMULATED: u32 = 300;

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    let number = |text: &str| {
        text.parse()
            .context("usage: cargo xtask oracle [SEED [COUNT]]")
    };
    let (seed, count) = match args {
        [] => (fresh_seed()?, COUNT),
        [seed] => (number(seed)?, COUNT),
        [seed, count] => (number(seed)?, number(count)?),
        _ => bail!("usage: cargo xtask oracle [SEED [COUNT]]"),
    };
    println!("seed {seed}");
    let mut agrees = true;
    for mut command in [compare(seed, count)?, simulated(seed)?] {
        agrees &= command.status().context("cannot start cargo")?.success();
    }
    Ok(if agrees {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// The step of `cargo xtask test --long`. It compares the same scenarios each time, so that it fails because of a change and not by luck.
pub(crate) fn check(log: &Log) -> Result<()> {
    for mut command in [compare(KEPT_SEED, COUNT)?, simulated(KEPT_SEED)?] {
        log.run(&mut command)
            .with_context(|| format!("`cargo xtask oracle {KEPT_SEED}` repeats the comparison"))?;
    }
    Ok(())
}

/// Records the upstream controller's decisions for the tests of `backtest` and `timeline`.
pub(crate) fn record() -> Result<ExitCode> {
    project::stdout(&mut recorder()?)?;
    Ok(ExitCode::SUCCESS)
}

/// Checks that the upstream controller still makes those decisions.
pub(crate) fn check_recordings(log: &Log) -> Result<()> {
    log.run(recorder()?.arg("--check"))
}

fn recorder() -> Result<Command> {
    let mut python = Command::new("python3");
    python.current_dir(project::root());
    python
        .args(["-B", "conformance/backtest/record_decisions.py"])
        .arg(build()?);
    Ok(python)
}

/// Gives the upstream controller the inputs of simulated syncs: from the published runs, the project's scenarios and random ones.
fn simulated(seed: u32) -> Result<Command> {
    let mut command = conform::vectors(&["genuine"])?;
    command
        .arg(build()?)
        .args([SIMULATED.to_string(), seed.to_string()]);
    Ok(command)
}

/// The comparison of `count` scenarios of `seed`, recorded now by the upstream controller.
fn compare(seed: u32, count: u32) -> Result<Command> {
    let program = build()?;
    let folder = project::root().join("target/oracle/timelines");
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    let mut record = Command::new(program);
    record
        .args([
            "gen",
            "-seed",
            &seed.to_string(),
            "-count",
            &count.to_string(),
        ])
        .arg("-out")
        .arg(&folder);
    project::stdout(&mut record)?;
    conform::timelines(&folder)
}

/// Builds the program if its sources have changed.
pub(crate) fn build() -> Result<PathBuf> {
    let module = project::root().join("conformance/oracle");
    let home = project::root().join("target/oracle");
    let program = home.join("oracle");
    let stamp = home.join("built-from");
    let mut sources = Vec::new();
    for entry in fs::read_dir(&module)? {
        sources.push(entry?.path());
    }
    sources.sort();
    let texts = sources.iter().map(fs::read_to_string);
    let pins: String = texts.collect::<std::io::Result<_>>()?;
    if program.exists() && fs::read_to_string(&stamp).is_ok_and(|from| from == pins) {
        return Ok(program);
    }
    fs::create_dir_all(&home)?;
    golang::build(&module, ".", "-s -w", &program)?;
    fs::write(stamp, pins)?;
    Ok(program)
}

#[expect(
    clippy::disallowed_methods,
    reason = "the seed of a run has to be another one each time, and is printed"
)]
fn fresh_seed() -> Result<u32> {
    Ok(SystemTime::now().duration_since(UNIX_EPOCH)?.subsec_nanos())
}
