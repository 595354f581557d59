//! `cargo xtask realplane`: builds the real etcd, kube-apiserver and kube-controller-manager
//! from their Go modules and starts them on loopback. `flyball-conform` sends the requests.

mod folder;
mod processes;
mod servers;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, bail, ensure};

use crate::{golang, project, tools};
pub(crate) use processes::Processes;
pub(crate) use servers::free_ports;

pub(crate) const KUBERNETES_VERSION: &str = "v1.37.2";
/// Its release, whose servers have to be built.
pub(crate) const NEWEST: &str = "1.37";
/// The newest release whose servers can be downloaded.
pub(crate) const RELEASED: &str = "1.34";
/// The older releases of Kubernetes that conda-forge has, and its etcd.
const OLDER: [&str; 4] = ["1.31.4", "1.32.3", "1.33.4", "1.34.3"];
const RELEASED_ETCD: &str = "etcd=3.4.16";
/// The programs of the Go module.
const PROGRAMS: [&str; 4] = ["etcd", "key", "kube-apiserver", "kube-controller-manager"];

const NO_AUDIT_LOG: &str = "--audit-log-path=";

const USAGE: &str = "usage: cargo xtask realplane build | up [CONTROLLER,...] | down
       cargo xtask realplane run RELEASE CONTROLLER,... [FLAG...] -- COMMAND...";

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    match args {
        ["build"] => println!("{}", build()?.display()),
        ["up"] => println!("{}", up("")?.display()),
        ["up", controllers] => println!("{}", up(controllers)?.display()),
        ["down"] => down()?,
        ["run", release, controllers, rest @ ..] => run_command(release, controllers, rest)?,
        _ => bail!(USAGE),
    }
    Ok(ExitCode::SUCCESS)
}

fn home() -> PathBuf {
    project::root().join("target/realplane")
}

pub(crate) fn modules() -> PathBuf {
    project::root().join("conformance/realplane")
}

/// Builds the programs if the modules have changed. Returns their folder.
pub(crate) fn build() -> Result<PathBuf> {
    let bin = home().join("bin");
    let mut pins = format!("{KUBERNETES_VERSION} {}\n", golang::TOOLCHAIN);
    for file in [
        "kube/go.mod",
        "kube/go.sum",
        "etcd/go.mod",
        "etcd/go.sum",
        "etcd/main.go",
        "etcd/key/main.go",
    ] {
        pins.push_str(&fs::read_to_string(modules().join(file))?);
    }
    let stamp = home().join("built-from");
    let built = PROGRAMS.iter().all(|program| bin.join(program).exists());
    if built && fs::read_to_string(&stamp).is_ok_and(|from| from == pins) {
        return Ok(bin);
    }
    fs::create_dir_all(&bin)?;
    // Other programs read this command's stdout.
    eprintln!(
        "realplane: building etcd and Kubernetes {KUBERNETES_VERSION}; the first time takes some minutes"
    );
    let package = "k8s.io/component-base/version";
    let flags = format!(
        "-s -w -X {package}.gitVersion={KUBERNETES_VERSION} -X {package}.gitMajor=1 -X {package}.gitMinor=37"
    );
    let kube = modules().join("kube");
    for program in ["kube-apiserver", "kube-controller-manager"] {
        let path = format!("k8s.io/kubernetes/cmd/{program}");
        golang::build(&kube, &path, &flags, &bin.join(program))?;
    }
    let etcd = modules().join("etcd");
    golang::build(&etcd, ".", "-s -w", &bin.join("etcd"))?;
    build_key(&bin)?;
    fs::write(stamp, pins)?;
    Ok(bin)
}

/// The folder with the programs of a release, such as `1.34`. Only the servers of the newest one have to be built.
pub(crate) fn of_release(release: &str) -> Result<PathBuf> {
    let is_wanted = |version: &str| format!("{version}.").starts_with(&format!("{release}."));
    let newest = KUBERNETES_VERSION.trim_start_matches('v');
    if is_wanted(newest) {
        return build();
    }
    let Some(version) = OLDER.into_iter().find(|version| is_wanted(version)) else {
        bail!(
            "there are no servers of {release}; use {} or {newest}",
            OLDER.join(", ")
        );
    };

    let servers = format!("kubernetes-server={version}");
    let bin = tools::from_conda_forge(&[&servers, RELEASED_ETCD], "kube-apiserver")?;
    if !bin.join("key").exists() {
        build_key(&bin)?;
    }
    Ok(bin)
}

/// Builds the program that makes the servers' keys. It needs only Go's standard library.
fn build_key(bin: &Path) -> Result<()> {
    golang::build(&modules().join("etcd"), "./key", "-s -w", &bin.join("key"))
}

/// Runs `work` while the real servers of a release are running; with `controllers` (names, separated by
/// commas) also kube-controller-manager. `work` gets the state file with the servers' addresses. If
/// it fails, the servers' logs are kept.
pub(crate) fn with<T>(
    release: &str,
    controllers: &str,
    work: impl FnOnce(&Path) -> Result<T>,
) -> Result<T> {
    serve(&of_release(release)?, controllers, &[], |_, run| {
        work(&run.join("state.json"))
    })
}

/// Runs a command while the servers of a release are running. `args` are flags of the API server, `--`, and the command, which
/// finds the state file in `FLYBALL_GENUINE`.
fn run_command(release: &str, controllers: &str, args: &[&str]) -> Result<()> {
    let mut parts = args.splitn(2, |word| *word == "--");
    let flags = parts.next().unwrap_or_default();
    let Some([program, words @ ..]) = parts.next() else {
        bail!(USAGE);
    };

    serve(&of_release(release)?, controllers, flags, |_, run| {
        let status = Command::new(program)
            .args(words)
            .env("FLYBALL_GENUINE", run.join("state.json"))
            .status()
            .with_context(|| format!("cannot start {program}"))?;

        ensure!(status.success(), "{program} ended with {status}");
        Ok(())
    })
}

/// The same as [`with`] for a measurement: without an audit log, which would take the API server's time. `work`
/// gets the folder of the run, and can start more processes there.
pub(crate) fn measured<T>(work: impl FnOnce(&mut Processes, &Path) -> Result<T>) -> Result<T> {
    serve(&build()?, "", &[NO_AUDIT_LOG], work)
}

fn serve<T>(
    bin: &Path,
    controllers: &str,
    flags: &[&str],
    work: impl FnOnce(&mut Processes, &Path) -> Result<T>,
) -> Result<T> {
    let run = folder::own(&home())?;
    let mut processes = servers::start(bin, &run, controllers, flags)?;
    let done = work(&mut processes, &run)
        .with_context(|| format!("the logs of the servers are in {}", run.display()))?;
    processes.stop();
    folder::remove(&run)?;
    Ok(done)
}

/// Stops the servers of an earlier [`up`], and starts new ones that run until [`down`]. Returns
/// their state file.
fn up(controllers: &str) -> Result<PathBuf> {
    let bin = build()?;
    down()?;
    folder::create(&kept())?;
    servers::start(&bin, &kept(), controllers, &[])?.keep();
    Ok(kept().join("state.json"))
}

/// Stops the servers that [`up`] has started, if there are any.
fn down() -> Result<()> {
    Processes::remembered(&kept()).stop();
    folder::remove(&kept())
}

/// The folder of the servers that [`up`] starts.
fn kept() -> PathBuf {
    home().join("run")
}
