//! The command `controllers`.

use std::io::{Write as _, stdout};
use std::path::{Path, PathBuf};

use anyhow::Result;
use flyball_apiserver::Controllers;
use flyball_clock::Clock;
use flyball_conform::controllers::mirror::Mirror;
use flyball_conform::controllers::random;
use flyball_conform::controllers::run::{self, Pair};
use flyball_conform::controllers::script::{self, Placed};
use flyball_conform::plane::server::Server;
use flyball_conform::report::Tally;

use super::options::Options;

/// The project's own scripts.
const FOLDER: &str = concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../conformance/controllers/scripts"
);

const USAGE: &str = "controllers --real STATE.json [--script TEXT | --seed N] [--random N] [--only N]: \
    --script runs only the scripts with TEXT in their file's path or their name, and no random ones; \
    --random is how many random scripts there are; --seed and --only repeat them";

/// The number of random scripts if `--random` is not given.
const RANDOM: u64 = 40;

/// The scripts to play; those in files come first.
fn scripts(options: &Options) -> Result<Vec<Placed>> {
    let make = |number| random::script(options.seed, number);
    if let Some(number) = options.only {
        return Ok(vec![make(number)]);
    }
    let mut scripts = script::read_all(Path::new(FOLDER))?;
    options.choose(&mut scripts, |script| &script.name);
    if options.script.is_none() {
        scripts.extend((0..options.random.unwrap_or(RANDOM)).map(make));
    }
    Ok(scripts)
}

/// Plays the scripts on both sides.
pub(crate) fn run(args: &[PathBuf]) -> Result<Tally> {
    let now_ms = Clock::system().now_ms();
    let options = Options::parse(args, now_ms.unsigned_abs() % 1_000_000_000, USAGE)?;
    let scripts = scripts(&options)?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build()?;
    runtime.block_on(async {
        let (plane, ours) =
            Server::plane(now_ms.unsigned_abs(), Controllers::WithoutPodLife).await?;
        let genuine = Server::genuine(&options.real)?;
        genuine.ready().await?;
        let pair = Pair {
            genuine_mirror: Mirror::of(&genuine).await?,
            plane_mirror: Mirror::of(&ours).await?,
            genuine,
            plane: ours,
            run: format!("{:x}", now_ms / 100),
            now_s: now_ms / 1000,
        };
        let mut out = stdout().lock();
        let tally = run::scripts(&pair, &scripts, &mut out).await?;
        plane.shutdown().await;
        writeln!(
            out,
            "{} scripts, the random ones of seed {}",
            scripts.len(),
            options.seed
        )?;
        writeln!(out, "{tally}")?;
        Ok(tally)
    })
}
