//! The command line of the comparisons. `cargo xtask conform` calls it. The report goes to stdout;
//! its last line is `N passed, N failed`.
#![expect(clippy::print_stderr, reason = "a command line talks to its terminal")]

mod command;

use std::io::{Write, stdout};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::Result;
use flyball_conform::days::options::outcomes;
use flyball_conform::report::Tally;
use flyball_conform::{
    browser, cases, days, explained, genuine, linted, panel, timeline, vectors, worlds,
};
use flyball_core::release::Release;

const USAGE: &str = "give one folder of vectors, or none for the project's own; `oracle` and files of timelines; `timelines-of`, a release of Kubernetes such as 1.34 or `default`, and its files of timelines; `validate`, `lint` or `cases` and a folder of cases, or none; `panel` and a file of figures, or none; `worlds`, how many random ones, and a seed; `days`, how many, the first seed, and how many autoscalers; `option-days`, how many, and the first seed; `outcomes`, how many seeds, the first one, and a part of the cases' names; `genuine`, the program of `conformance/oracle`, and the same two; or `browser`, the program node, the built flyball-wasm, and the same two";

/// The project's own copy of the vectors.
const OWN_VECTORS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../fixtures/vectors");
/// The project's own copy of the published figures.
const OWN_FIGURES: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../fixtures/panel/figures.json"
);
/// The project's scenarios.
const OWN_SCENARIOS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../scenarios");
/// The project's own copy of the cases.
const OWN_CASES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../fixtures/cases");

fn main() -> ExitCode {
    let args: Vec<PathBuf> = std::env::args_os().skip(1).map(PathBuf::from).collect();
    let tally = match args.split_first() {
        Some((first, rest)) if first.as_os_str() == "plane" => command::run(rest),
        Some((first, rest)) if first.as_os_str() == "controllers" => {
            command::controllers::run(rest)
        }
        _ => run(&args),
    };
    match tally {
        Ok(Tally { failed: 0, .. }) => ExitCode::SUCCESS,
        Ok(_) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("conform: {error:#}");
            ExitCode::from(2)
        }
    }
}

fn run(args: &[PathBuf]) -> Result<Tally> {
    let mut out = stdout().lock();
    let tally = match args {
        [first, files @ ..] if first.as_os_str() == "oracle" && !files.is_empty() => {
            timeline::run(files, &mut out)?
        }
        [first, name, files @ ..] if first.as_os_str() == "timelines-of" && !files.is_empty() => {
            let release = name.to_str().and_then(Release::named);
            anyhow::ensure!(
                release.is_some() || name.as_os_str() == "default",
                "{USAGE}"
            );
            timeline::run_release(release, files, &mut out)?
        }
        [first, folder @ ..] if first.as_os_str() == "validate" && folder.len() < 2 => {
            let folder = folder
                .first()
                .map_or_else(|| Path::new(OWN_CASES), PathBuf::as_path);
            cases::run(folder, &mut out)?
        }
        [first, folder @ ..] if first.as_os_str() == "cases" && folder.len() < 2 => {
            let folder = folder
                .first()
                .map_or_else(|| Path::new(OWN_CASES), PathBuf::as_path);
            let mut tally = cases::run(folder, &mut out)?;
            tally.add(explained::run(folder, &mut out)?);
            tally
        }
        [first, folder @ ..] if first.as_os_str() == "lint" && folder.len() < 2 => {
            let folder = folder
                .first()
                .map_or_else(|| Path::new(OWN_CASES), PathBuf::as_path);
            linted::run(folder, &mut out)?
        }
        [first, file @ ..] if first.as_os_str() == "panel" && file.len() < 2 => {
            let file = file
                .first()
                .map_or_else(|| Path::new(OWN_FIGURES), PathBuf::as_path);
            panel::run(file, &mut out)?
        }
        [first, rest @ ..] if first.as_os_str() == "worlds" && rest.len() < 3 => {
            worlds::run(Path::new(OWN_SCENARIOS), random(rest)?, &mut out)?
        }
        [first, rest @ ..] if first.as_os_str() == "option-days" && rest.len() < 3 => {
            days::options::run(&seeds(rest, 500)?, &mut out)?
        }
        [first, rest @ ..] if first.as_os_str() == "outcomes" && rest.len() < 4 => {
            compare_outcomes(rest, &mut out)?
        }
        [first, rest @ ..] if first.as_os_str() == "days" && rest.len() < 4 => {
            bad_days(rest, &mut out)?
        }
        [first, program, rest @ ..] if first.as_os_str() == "genuine" && rest.len() < 3 => {
            let mut worlds = panel::runs(Path::new(OWN_FIGURES), &["upstream"])?;
            let scenarios = Path::new(OWN_SCENARIOS);
            worlds.extend(worlds::scenarios(scenarios, random(rest)?)?);
            genuine::run(program, &worlds, &mut out)?
        }
        [first, node, module, rest @ ..] if first.as_os_str() == "browser" && rest.len() < 3 => {
            let profiles = ["upstream", "upstream-1.32", "fraction"];
            let mut worlds = panel::runs(Path::new(OWN_FIGURES), &profiles)?;
            worlds.extend(worlds::scenarios(Path::new(OWN_SCENARIOS), random(rest)?)?);
            browser::run((node, module), &worlds, &mut out)?
        }
        [] => vectors::run(Path::new(OWN_VECTORS), &mut out)?,
        [folder] => vectors::run(folder, &mut out)?,
        _ => anyhow::bail!("{USAGE}"),
    };
    writeln!(out, "{tally}")?;
    Ok(tally)
}

/// Runs as many days as the first argument says, from the seed in the second one on; the third is the number of autoscalers.
fn bad_days(args: &[PathBuf], out: &mut dyn Write) -> Result<Tally> {
    let size = days::Size::default();
    let hpas = parsed(args.get(2), size.hpas as u64)? as usize;
    days::run(&seeds(args, 10)?, days::Size { hpas, ..size }, out)
}

/// Without arguments, runs the whole comparison. Otherwise, two arguments give the seeds, and the third selects cases by name.
fn compare_outcomes(args: &[PathBuf], out: &mut dyn Write) -> Result<Tally> {
    if args.is_empty() {
        return outcomes::run_all(out);
    }

    let name = args.get(2).map(|name| name.to_string_lossy());
    outcomes::run_selected(&seeds(args, 1)?, &name.unwrap_or_default(), out)
}

/// As many seeds as the first argument says, or else `count`, from that in the second one on.
fn seeds(args: &[PathBuf], count: u64) -> Result<Vec<u64>> {
    let count = parsed(args.first(), count)?;
    let first = parsed(args.get(1), 1)?;
    Ok((first..first.saturating_add(count)).collect())
}

/// The seed and the number of random worlds. The arguments have them in the opposite order; the
/// default is 500 with seed 1.
fn random(args: &[PathBuf]) -> Result<(u64, u64)> {
    Ok((parsed(args.get(1), 1)?, parsed(args.first(), 500)?))
}

fn parsed(arg: Option<&PathBuf>, default: u64) -> Result<u64> {
    match arg {
        Some(arg) => Ok(arg.to_string_lossy().parse()?),
        None => Ok(default),
    }
}
