//! The program for one kind of machine: static, and the same bytes in whatever folder it is built.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, ensure};

use crate::{project, tools};

/// **Bound:** the program, in bytes: an image is pulled by every node that runs it.
const PROGRAM_MAX: u64 = 32_000_000;

/// A kind of machine that the program is built for.
pub(super) struct Target {
    triple: &'static str,
    /// As Go, images and krew name it.
    pub(super) arch: &'static str,
    /// The C compiler of other machines for this one. It also links.
    compiler: &'static str,
    /// Debian's packages with the C library and the compiler, in the order in which they are installed.
    packages: [&'static str; 2],
}

pub(super) const TARGETS: [Target; 2] = [
    Target {
        triple: "x86_64-unknown-linux-gnu",
        arch: "amd64",
        compiler: "x86_64-linux-gnu-gcc",
        packages: ["libc6-dev-amd64-cross", "gcc-x86-64-linux-gnu"],
    },
    Target {
        triple: "aarch64-unknown-linux-gnu",
        arch: "arm64",
        compiler: "aarch64-linux-gnu-gcc",
        packages: ["libc6-dev-arm64-cross", "gcc-aarch64-linux-gnu"],
    },
];

impl Target {
    /// Whether this machine can run the program.
    pub(super) fn is_host(&self) -> bool {
        let arch = match std::env::consts::ARCH {
            "aarch64" => "arm64",
            _ => "amd64",
        };
        self.arch == arch
    }

    /// Installs what the build needs and this machine does not have.
    pub(super) fn prepare(&self) -> Result<()> {
        tools::rust_target(self.triple)?;
        if !self.is_host() && tools::on_path(self.compiler).is_none() {
            for package in self.packages {
                tools::install_package(package)?;
            }
        }
        Ok(())
    }

    /// Builds the program, and returns where it is.
    pub(super) fn build(&self) -> Result<PathBuf> {
        let target = project::root().join("target");
        let mut build =
            project::cargo(&["build", "--profile=dist", "--locked", "--package=flyball"]);
        build
            .args(["--target", self.triple, "--target-dir"])
            .arg(&target)
            .env("CARGO_ENCODED_RUSTFLAGS", flags()?.join("\x1f"));
        if !self.is_host() {
            let triple = self.triple.replace('-', "_");
            build.env(format!("CC_{triple}"), self.compiler).env(
                format!("CARGO_TARGET_{}_LINKER", triple.to_uppercase()),
                self.compiler,
            );
        }
        let status = build.status().context("cannot start cargo")?;
        ensure!(
            status.success(),
            "the program for {} does not build",
            self.arch
        );
        Ok(target.join(self.triple).join("dist/flyball"))
    }
}

/// Only a release is checked. The size depends on the version of Rust, and a user's image must not fail because of that.
pub(super) fn check_size(program: &Path) -> Result<()> {
    let size = fs::metadata(program)?.len();
    ensure!(
        size <= PROGRAM_MAX,
        "{} has {size} bytes, more than {PROGRAM_MAX}",
        program.display()
    );
    Ok(())
}

/// The compiler's flags. Messages of a program contain the paths of its sources: here they are the same on every machine.
fn flags() -> Result<Vec<String>> {
    let of_user = || std::env::var_os("HOME").map(|home| Path::new(&home).join(".cargo"));
    let cargo = std::env::var_os("CARGO_HOME")
        .map(PathBuf::from)
        .or_else(of_user)
        .context("neither CARGO_HOME nor HOME is set")?;
    let rustc = |args: &[&str]| project::stdout(Command::new("rustc").args(args));
    let sysroot = rustc(&["--print", "sysroot"])?;
    let about = rustc(&["--version", "--verbose"])?;
    let commit = about
        .lines()
        .find_map(|line| line.strip_prefix("commit-hash: "))
        .context("rustc does not print its commit")?;
    // Where the component rust-src is installed, the standard library's sources have a path of this machine, too.
    let library = Path::new(sysroot.trim()).join("lib/rustlib/src/rust");
    let renamed = [
        (project::root(), "flyball".to_owned()),
        (cargo, "cargo".to_owned()),
        (library, format!("/rustc/{commit}")),
    ];
    let rename =
        |(from, to): &(PathBuf, String)| format!("--remap-path-prefix={}={to}", from.display());
    let mut flags = vec!["-Ctarget-feature=+crt-static".to_owned()];
    flags.extend(renamed.iter().map(rename));
    Ok(flags)
}
