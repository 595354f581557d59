//! `cargo xtask dist`: what a release consists of, in `dist`. Two builds of one commit give the same bytes, wherever they are made.
//! Not here: signing and publishing.

mod contents;
pub(crate) mod parts;
mod program;

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, bail};

use self::program::{TARGETS, Target};
use crate::project;

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    // Where the archives will be, for krew.
    let address = match args {
        [] => "https://example.com/flyball",
        ["image", arch] => return image(arch),
        [address] => address.trim_end_matches('/'),
        _ => bail!(
            "usage: cargo xtask dist [ADDRESS OF THE ARCHIVES], or cargo xtask dist image amd64|arm64"
        ),
    };
    let dist = folder();
    if dist.exists() {
        fs::remove_dir_all(&dist)?;
    }
    let shared = contents::write(&dist.join("contents"))?;
    let mut archives = Vec::new();
    for target in &TARGETS {
        if let Err(problem) = target.prepare() {
            println!("{}: left out: {problem:#}", target.arch);
            continue;
        }
        let program = provide(target)?;
        program::check_size(&program)?;
        if target.is_host() {
            contents::describe(&program, &shared)?;
        }
        archives.push((target.arch, program));
    }
    let mut names = Vec::new();
    for (arch, program) in &archives {
        fs::copy(program, shared.join("flyball"))?;
        let name = format!("flyball-{}-linux-{arch}.tar.gz", version());
        pack(&shared, &dist.join(&name))?;
        names.push((*arch, name));
    }
    fs::remove_file(shared.join("flyball"))?;
    let sums = checksums(&dist, &names)?;
    fs::write(dist.join("SHA256SUMS"), &sums)?;
    fs::write(dist.join("flyball.krew.yaml"), krew(address, &names, &sums))?;
    for (_, name) in &names {
        println!("{}", dist.join(name).display());
    }
    Ok(ExitCode::SUCCESS)
}

/// Only the program for an image, which takes half as long as all files.
fn image(arch: &str) -> Result<ExitCode> {
    let target = TARGETS.iter().find(|target| target.arch == arch);
    let target = target.with_context(|| format!("there is no {arch}: use amd64 or arm64"))?;
    target.prepare()?;
    println!("{}", provide(target)?.display());
    Ok(ExitCode::SUCCESS)
}

/// Builds the program, and puts it where the Containerfile looks.
fn provide(target: &Target) -> Result<PathBuf> {
    let image = folder().join("image").join(target.arch);
    fs::create_dir_all(&image)?;
    let program = image.join("flyball");
    fs::copy(target.build()?, &program)?;
    Ok(program)
}

fn folder() -> PathBuf {
    project::root().join("dist")
}

fn version() -> &'static str {
    env!("CARGO_PKG_VERSION")
}

/// An archive that depends on nothing but names, contents and whether a file is a program.
fn pack(folder: &Path, archive: &Path) -> Result<()> {
    let mut tar = Command::new("tar");
    tar.arg("--directory")
        .arg(folder)
        .args(["--sort=name", "--mtime=@0", "--owner=0", "--group=0"])
        .args(["--numeric-owner", "--mode=u+rw,go=rX", "--format=ustar"])
        .args(["--use-compress-program=gzip -9n", "--create", "--file"])
        .arg(archive)
        .arg(".");
    project::stdout(&mut tar).map(drop)
}

/// In the form of sha256sum.
fn checksums(dist: &Path, names: &[(&str, String)]) -> Result<String> {
    let mut sum = Command::new("sha256sum");
    sum.current_dir(dist)
        .args(names.iter().map(|(_, name)| name))
        .args(["contents/sbom.json"]);
    project::stdout(&mut sum)
}

/// The manifest with which krew installs `kubectl flyball`.
fn krew(address: &str, names: &[(&str, String)], sums: &str) -> String {
    let version = version();
    let mut manifest = format!(
        "apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: flyball
spec:
  version: v{version}
  shortDescription: See what an autoscaler will do, and why
  description: |
    Simulates Horizontal Pod Autoscalers, finds better settings, compares
    decisions, and hands autoscalers over to Flyball and back.
  platforms:
"
    );
    for (arch, name) in names {
        let sum = sums.lines().find(|line| line.ends_with(name));
        let sum = sum
            .and_then(|line| line.split(' ').next())
            .unwrap_or_default();
        let _ = write!(
            manifest,
            "  - selector: {{matchLabels: {{os: linux, arch: {arch}}}}}
    uri: {address}/v{version}/{name}
    sha256: {sum}
    bin: flyball
    files:
    - {{from: ./flyball, to: .}}
    - {{from: ./LICENSE, to: .}}
"
        );
    }
    manifest
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;
    use std::time::{Duration, SystemTime, UNIX_EPOCH};

    use super::*;

    /// Writes the files in this order, with this time, and with this mode for the program and the folder, and packs them.
    fn packed(names: [&str; 3], time: SystemTime, mode: u32) -> Vec<u8> {
        let place = tempfile::tempdir().unwrap();
        let folder = place.path().join("contents");
        fs::create_dir_all(folder.join("man")).unwrap();
        for name in names {
            fs::write(folder.join(name), name).unwrap();
            let file = fs::File::open(folder.join(name)).unwrap();
            file.set_modified(time).unwrap();
        }
        for name in ["flyball", "man"] {
            let mode = fs::Permissions::from_mode(mode);
            fs::set_permissions(folder.join(name), mode).unwrap();
        }
        let archive = place.path().join("archive.tar.gz");
        pack(&folder, &archive).unwrap();
        fs::read(archive).unwrap()
    }

    #[test]
    fn docker_and_podman_build_the_same_image_with_our_version_of_rust() {
        let read = |name| fs::read_to_string(project::root().join(name)).unwrap();

        assert_eq!(read("Dockerfile"), read("Containerfile"));
        assert!(read("Dockerfile").contains(concat!("rust:", env!("CARGO_PKG_RUST_VERSION"), "-")));
    }

    #[test]
    fn an_archive_does_not_depend_on_times_or_the_umask_or_the_order_of_files() {
        let later = UNIX_EPOCH + Duration::from_secs(1);
        let one = packed(["flyball", "LICENSE", "man/flyball.1"], UNIX_EPOCH, 0o755);
        let other = packed(["man/flyball.1", "LICENSE", "flyball"], later, 0o700);
        assert!(one == other, "two archives of the same files differ");
    }
}
