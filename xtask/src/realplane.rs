//! `cargo xtask realplane`: builds the real etcd, kube-apiserver and kube-controller-manager
//! from their Go modules and starts them on loopback. `flyball-conform` sends the requests.

mod folder;
mod processes;
mod servers;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::{Context as _, Result, bail};

use crate::{golang, project};
pub(crate) use processes::Processes;
pub(crate) use servers::free_ports;

pub(crate) const KUBERNETES_VERSION: &str = "v1.37.2";
/// The programs of the Go module.
const PROGRAMS: [&str; 4] = ["etcd", "key", "kube-apiserver", "kube-controller-manager"];

pub(crate) const NO_AUDIT_LOG: &str = "--audit-log-path=";

const USAGE: &str = "usage: cargo xtask realplane build | up [CONTROLLER,...] | down";

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    match args {
        ["build"] => println!("{}", build()?.display()),
        ["up"] => println!("{}", up("")?.display()),
        ["up", controllers] => println!("{}", up(controllers)?.display()),
        ["down"] => down()?,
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
    golang::build(&etcd, "./key", "-s -w", &bin.join("key"))?;
    fs::write(stamp, pins)?;
    Ok(bin)
}

/// Runs `work` while the real servers are running; with `controllers` (names, separated by
/// commas) also kube-controller-manager. `work` gets the state file with the servers' addresses. If
/// it fails, the servers' logs are kept.
pub(crate) fn with<T>(controllers: &str, work: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
    with_programs(&build()?, controllers, work)
}

/// The same with the servers in the folder `bin`, such as those of another release.
pub(crate) fn with_programs<T>(
    bin: &Path,
    controllers: &str,
    work: impl FnOnce(&Path) -> Result<T>,
) -> Result<T> {
    serve(bin, controllers, &[], |_, run| {
        work(&run.join("state.json"))
    })
}

/// The same as [`with`], with further flags of the API server.
pub(crate) fn with_flags<T>(
    controllers: &str,
    flags: &[&str],
    work: impl FnOnce(&Path) -> Result<T>,
) -> Result<T> {
    serve(&build()?, controllers, flags, |_, run| {
        work(&run.join("state.json"))
    })
}

/// The same for a measurement: without an audit log, which would take the API server's time. `work`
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
