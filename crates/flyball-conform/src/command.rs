//! The commands `plane`, `controllers` and others that compare with real servers.

pub(crate) mod controllers;
mod options;

use std::io::{Write as _, stdout};
use std::path::{Path, PathBuf};

use anyhow::Result;
use flyball_apiserver::Controllers;
use flyball_clock::Clock;
use flyball_conform::plane::applies;
use flyball_conform::plane::difference::{Difference, Differences};
use flyball_conform::plane::matrix::{Cell, Matrix};
use flyball_conform::plane::random;
use flyball_conform::plane::run::{self, Pair};
use flyball_conform::plane::script::{self, Placed};
use flyball_conform::plane::search;
use flyball_conform::plane::server::Server;
use flyball_conform::plane::template::{self, Kind};
use flyball_conform::plane::twin;
use flyball_conform::report::Tally;

use options::Options;

/// The project's own scripts, templates and kinds.
const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../conformance/plane");

/// The definition of the twin, and manifests that it must accept or refuse as the built-in kind
/// does.
const TWIN: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../deploy/crds/horizontalpodautoscalers.autoscaling.flyball.dev.yaml"
);
const JUDGED: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../fixtures/vectors/validation.json"
);

const USAGE: &str = "plane --real STATE.json [--script TEXT | --seed N] [--random N] [--applies N] [--only N]: \
    --script runs only the scripts with TEXT in their file's path or their name, and no random ones; \
    --seed and --only repeat random scripts; --random is how many requests they make; \
    --applies runs only that many random sequences of server-side applies";

/// The number of random requests if `--random` is not given.
const RANDOM: u64 = 10_000;

/// The scripts in files.
fn written(options: &Options, kinds: &[Kind]) -> Result<Vec<Placed>> {
    if options.applies.is_some() {
        return Ok(vec![applies::definitions(&applied()?)]);
    }
    if options.only.is_some() {
        return Ok(Vec::new());
    }
    let folder = Path::new(FOLDER);
    let mut scripts = script::read_all(&folder.join("scripts"))?;
    scripts.extend(template::expand(&folder.join("templates"), kinds)?);
    options.choose(&mut scripts, |script| &script.name);
    Ok(scripts)
}

/// The kinds for random server-side applies.
fn applied() -> Result<Vec<applies::Kind>> {
    applies::kinds(&Path::new(FOLDER).join("applies.yaml"))
}

/// The random scripts.
fn random(options: &Options, kinds: &[Kind]) -> Result<Vec<Placed>> {
    if let Some(sequences) = options.applies {
        let kinds = applied()?;
        let numbers = options.only.map_or(0..sequences, |one| one..one + 1);
        return Ok(numbers
            .map(|number| applies::script(&kinds, options.seed, number))
            .collect());
    }
    let make = |number| random::script(kinds, options.seed, number);
    Ok(match (options.only, &options.script) {
        (Some(number), _) => vec![make(number)],
        (None, Some(_)) => Vec::new(),
        (None, None) => {
            let requests = options.random.unwrap_or(RANDOM);
            let scripts = requests.div_ceil(random::STEPS as u64);
            (0..scripts).map(make).collect()
        }
    })
}

/// Sends the same requests to both servers.
pub(crate) fn run(args: &[PathBuf]) -> Result<Tally> {
    let now_ms = Clock::system().now_ms();
    let options = Options::parse(args, now_ms.unsigned_abs() % 1_000_000_000, USAGE)?;
    let folder = Path::new(FOLDER);
    let kinds = template::kinds(&folder.join("kinds.yaml"))?;
    let written = written(&options, &kinds)?;
    let random = random(&options, &kinds)?;
    let mut matrix = Matrix::with_reasons(&folder.join("coverage.yaml"))?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()?;
    let tally = runtime.block_on(async {
        let (plane, ours) = Server::plane(now_ms.unsigned_abs(), Controllers::Off).await?;
        let genuine = Server::genuine(&options.real)?;
        genuine.ready().await?;
        let pair = Pair {
            differences: Differences::read(&folder.join("differences.yaml"))?,
            genuine,
            plane: ours,
            run: format!("{:x}", now_ms / 100),
            now_s: now_ms / 1000,
        };
        let mut out = stdout().lock();
        let mut tally = run::scripts(&pair, &written, &mut matrix, &mut out).await?;
        writeln!(out, "{} written requests", tally.passed + tally.failed)?;
        if options.only.is_none() && options.applies.is_none() {
            let part = options.script.as_deref().unwrap_or_default();
            let files = (Path::new(TWIN), Path::new(JUDGED));
            let judged = twin::compare(&pair, files, part, &mut out).await?;
            writeln!(
                out,
                "{} answers about the twin",
                judged.passed + judged.failed
            )?;
            tally.add(judged);
        }
        let found = search::scripts(&pair, &random, &mut matrix, &mut out).await?;
        writeln!(
            out,
            "{} random requests of seed {}",
            found.passed + found.failed,
            options.seed
        )?;
        tally.add(found);
        plane.shutdown().await;
        if options.script.is_none() && options.only.is_none() && options.applies.is_none() {
            tally.failed += conclude(&matrix, &pair.differences, &mut out)?;
        }
        anyhow::Ok(tally)
    })?;
    writeln!(stdout().lock(), "{tally}")?;
    Ok(tally)
}

/// Prints the matrix and the intended differences of a whole run. It counts as a failure if a cell
/// has neither a request nor a reason, or if an intended difference no longer exists.
fn conclude(
    matrix: &Matrix,
    differences: &Differences,
    out: &mut impl std::io::Write,
) -> Result<usize> {
    writeln!(out, "{matrix}")?;
    let mut failed = 0;
    for (difference, uses) in differences.used() {
        let Difference { id, reason, .. } = difference;
        writeln!(out, "intended difference: {id} ({uses} answers): {reason}")?;
        if uses == 0 {
            failed += 1;
            writeln!(
                out,
                "FAILED {id}: no response has this difference any more; remove the entry"
            )?;
        }
    }
    for hole in matrix.holes() {
        failed += 1;
        let Cell {
            resource,
            verb,
            outcome,
        } = hole;
        writeln!(
            out,
            "FAILED {verb} of {resource} with {outcome}: add a request or, to coverage.yaml, a reason"
        )?;
    }
    writeln!(out)?;
    Ok(failed)
}
