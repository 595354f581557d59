//! Installs or builds the programs that the suite's cases need.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, bail};
use serde_json::Value;

use crate::{golang, project, realplane, tools};

/// The commit of the last release.
const RELEASED: &str = "f3f69493";
/// The Go module of KEDA; `conformance/keda` has its version.
const KEDA: &str = "github.com/kedacore/keda/v2";
/// The Go module of KEDA's HTTP add-on, with its version.
const HTTP_ADD_ON: &str = "github.com/kedacore/http-add-on@v0.15.0";
/// The Go module of metrics-server, with its version.
const METRICS_SERVER: &str = "sigs.k8s.io/metrics-server@v0.8.1";
/// The Go module of kubelogin, a credential plugin for OpenID Connect, with its version.
const KUBELOGIN: &str = "github.com/int128/kubelogin@v1.36.4";
/// The program `argocd` of this package is also Argo CD's controller and repo server.
const ARGO_CD: &str = "argocd-cli=3.4.3";

/// Prints the path of a program, or of its folder if it has several files. `name` can also be a release of Kubernetes.
pub(crate) fn install(name: &str) -> Result<ExitCode> {
    let path = match name {
        "flyball" => flyball()?,
        "released-flyball" => named_or("FLYBALL_RELEASED_BINARY", build_released)?,
        "released-chart" => released_source()?.join("deploy/chart"),
        "helm" => tools::helm()?,
        "kubectl" => tools::kubectl()?,
        "ip" => tools::ip()?,
        "openssl" => tools::openssl()?,
        "argo-cd" => tools::from_conda_forge(&[ARGO_CD], "argocd")?,
        "redis" => tools::from_conda_forge(&["redis-server"], "redis-server")?,
        "celery" => tools::celery()?,
        "keda" => build_operator(name, KEDA, &["cmd/operator", "cmd/adapter"])?,
        "http-add-on" => build_operator(name, HTTP_ADD_ON, &["interceptor", "scaler", "operator"])?,
        "metrics-server" => {
            build_packages(name, &download(METRICS_SERVER)?, &["cmd/metrics-server"])?.join(name)
        }
        "kubelogin" => build_kubelogin()?,
        "prometheus" => tools::prometheus()?,
        "kube-state-metrics" => {
            tools::kube_state_metrics()?;
            project::root().join("target/tools/bin").join(name)
        }
        "prometheus-adapter" => tools::prometheus_adapter()?,
        release if release.starts_with("1.") => realplane::of_release(release)?,
        _ => bail!("{name} is unknown; add it to {}", file!()),
    };

    println!("{}", path.display());
    Ok(ExitCode::SUCCESS)
}

/// The program to test.
pub(crate) fn flyball() -> Result<PathBuf> {
    named_or("FLYBALL_BINARY", || project::program("flyball"))
}

/// The program that an environment variable names, which saves its build.
fn named_or(variable: &str, build: impl FnOnce() -> Result<PathBuf>) -> Result<PathBuf> {
    match std::env::var_os(variable) {
        Some(named) => fs::canonicalize(named).with_context(|| format!("{variable} names no file")),
        None => build(),
    }
}

/// The files of the last release, from the history of this clone.
fn released_source() -> Result<PathBuf> {
    let folder = project::root().join("target/released").join(RELEASED);
    if !folder.join("xtask").exists() {
        fs::create_dir_all(&folder)?;
        let archive = folder.with_extension("tar");
        let mut git = Command::new("git");
        git.current_dir(project::root());
        git.args(["archive", RELEASED, "--output"]).arg(&archive);
        project::stdout(&mut git).context("this needs a clone with its whole history")?;
        let mut tar = Command::new("tar");
        project::stdout(tar.arg("-xf").arg(&archive).arg("-C").arg(&folder))?;
    }
    Ok(folder)
}

fn build_released() -> Result<PathBuf> {
    let source = released_source()?;

    eprintln!("suite: building the last release; the first time takes some minutes");
    let mut cargo = Command::new("cargo");
    cargo.current_dir(&source);
    cargo.args(["build", "--locked", "-p", "flyball", "--target-dir=target"]);
    project::stdout(&mut cargo)?;
    Ok(source.join("target/debug/flyball"))
}

/// Builds these packages of a Go module into the folder `name`, and links its CustomResourceDefinitions there. Returns the folder.
fn build_operator(name: &str, module: &str, packages: &[&str]) -> Result<PathBuf> {
    let source = download(module)?;
    let folder = build_packages(name, &source, packages)?;

    let definitions = folder.join("crds");
    if !definitions.exists() {
        std::os::unix::fs::symlink(source.join("config/crd/bases"), definitions)?;
    }
    Ok(folder)
}

fn build_kubelogin() -> Result<PathBuf> {
    let program = project::root().join("target/tools/bin/kubelogin");
    if !program.exists() {
        golang::build(&download(KUBELOGIN)?, ".", "-s -w", &program)?;
    }
    Ok(program)
}

/// The folder with the source of a Go module.
fn download(module: &str) -> Result<PathBuf> {
    let pins = project::root().join("conformance/keda");
    let mut download = golang::command(&pins, &["mod", "download", "-json", module])?;
    let found: Value = serde_json::from_str(&project::stdout(&mut download)?)?;

    let source = found["Dir"].as_str().map(PathBuf::from);
    source.with_context(|| format!("Go names no folder of {module}"))
}

/// Builds these packages into the folder `name`, and returns it.
fn build_packages(name: &str, source: &Path, packages: &[&str]) -> Result<PathBuf> {
    let folder = project::root().join("target/tools").join(name);
    fs::create_dir_all(&folder)?;
    for package in packages {
        let out = folder.join(package.trim_start_matches("cmd/"));
        if !out.exists() {
            eprintln!("suite: building {package} of {name}; this takes some minutes");
            golang::build(source, &format!("./{package}"), "-s -w", &out)?;
        }
    }
    Ok(folder)
}
