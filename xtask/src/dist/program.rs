//! The program for one kind of machine: static on Linux, and the same bytes in whatever folder it is built.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};

use crate::{project, tools};

/// **Bound:** the program, in bytes: an image is pulled by every node that runs it.
const PROGRAM_MAX: u64 = 33_000_000;

/// Where Debian, Alpine and Arch, Fedora, and SUSE keep their certificate authorities.
const AUTHORITIES: [&str; 3] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/etc/ssl/ca-bundle.pem",
];

/// A kind of machine that the program is built for.
pub(crate) struct Target {
    pub(crate) triple: &'static str,
    /// As Go, images and krew name it.
    pub(super) os: &'static str,
    /// As Go, images and krew name it.
    pub(crate) arch: &'static str,
    /// `None` if only this kind of machine can build the program.
    cross_compiler: Option<CrossCompiler>,
}

/// The C compiler of other machines for a target. It also links.
struct CrossCompiler {
    program: &'static str,
    /// Debian's packages with the C library and the compiler, in the order of their installation.
    packages: [&'static str; 2],
}

pub(crate) const LINUX: [Target; 2] = [
    Target {
        triple: "x86_64-unknown-linux-gnu",
        os: "linux",
        arch: "amd64",
        cross_compiler: Some(CrossCompiler {
            program: "x86_64-linux-gnu-gcc",
            packages: ["libc6-dev-amd64-cross", "gcc-x86-64-linux-gnu"],
        }),
    },
    Target {
        triple: "aarch64-unknown-linux-gnu",
        os: "linux",
        arch: "arm64",
        cross_compiler: Some(CrossCompiler {
            program: "aarch64-linux-gnu-gcc",
            packages: ["libc6-dev-arm64-cross", "gcc-aarch64-linux-gnu"],
        }),
    },
];

/// Linking needs Apple's SDK, because the system's certificates come from its Security framework.
pub(crate) const MACOS: Target = Target {
    triple: "aarch64-apple-darwin",
    os: "darwin",
    arch: "arm64",
    cross_compiler: None,
};

impl Target {
    /// Whether this machine can run the program.
    pub(super) fn is_host(&self) -> bool {
        let os = match std::env::consts::OS {
            "macos" => "darwin",
            other => other,
        };
        self.os == os && self.triple.starts_with(std::env::consts::ARCH)
    }

    pub(super) fn archive_name(&self) -> String {
        format!(
            "flyball-{}-{}-{}.tar.gz",
            super::VERSION,
            self.os,
            self.arch
        )
    }

    /// The program's place in `dist`. For Linux, that is where the Containerfile looks.
    pub(super) fn binary(&self) -> PathBuf {
        self.folder().join("flyball")
    }

    fn folder(&self) -> PathBuf {
        match self.os {
            "linux" => super::folder().join("image").join(self.arch),
            other => super::folder().join(other),
        }
    }

    /// Copies a built program to its place in `dist`.
    pub(super) fn store(&self, built: &Path) -> Result<()> {
        fs::create_dir_all(self.folder())?;
        fs::copy(built, self.binary())
            .with_context(|| format!("cannot copy {}", built.display()))?;
        self.make_executable()
    }

    /// Gives the image the certificate authorities of this machine. Without any, it can't verify a Prometheus with HTTPS.
    fn store_authorities(&self) -> Result<()> {
        let bundle = AUTHORITIES.iter().find_map(|file| fs::read(file).ok());
        let bundle =
            bundle.context("the image needs certificate authorities: install ca-certificates")?;

        let copy = self.folder().join("ca-certificates.crt");
        fs::create_dir_all(self.folder())?;
        fs::write(&copy, bundle)?;
        Ok(fs::set_permissions(
            copy,
            fs::Permissions::from_mode(0o644),
        )?)
    }

    /// A file loses its mode on the way from one job of a workflow to the next.
    pub(crate) fn make_executable(&self) -> Result<()> {
        let binary = self.binary();
        fs::set_permissions(&binary, fs::Permissions::from_mode(0o755))
            .with_context(|| format!("cannot make {} executable", binary.display()))
    }

    /// Installs what the build needs and this machine does not have.
    pub(super) fn prepare(&self) -> Result<()> {
        if self.is_host() {
            return tools::rust_target(self.triple);
        }
        let Some(compiler) = &self.cross_compiler else {
            bail!(
                "{} can't be cross-compiled: build it on such a machine",
                self.triple
            );
        };

        if tools::on_path(compiler.program).is_none() {
            for package in compiler.packages {
                tools::install_package(package)?;
            }
        }
        tools::rust_target(self.triple)
    }

    /// Builds the program, and puts it into `dist`.
    pub(super) fn build(&self) -> Result<()> {
        if self.os == "linux" {
            self.store_authorities()?;
        }

        let target = project::root().join("target");
        let mut build =
            project::cargo(&["rustc", "--profile=dist", "--locked", "--package=flyball"]);
        build
            .args(["--bin=flyball", "--target", self.triple, "--target-dir"])
            .arg(&target)
            .env("CARGO_ENCODED_RUSTFLAGS", flags(self)?.join("\x1f"));
        if !self.is_host()
            && let Some(compiler) = &self.cross_compiler
        {
            let triple = self.triple.replace('-', "_");
            build.env(format!("CC_{triple}"), compiler.program).env(
                format!("CARGO_TARGET_{}_LINKER", triple.to_uppercase()),
                compiler.program,
            );
        }
        if self.can_pack_relocations() {
            build.args(["--", "-Clink-arg=-Wl,-z,pack-relative-relocs"]);
        }

        let status = build.status().context("cannot start cargo")?;
        ensure!(
            status.success(),
            "the program for {} does not build",
            self.arch
        );
        self.store(&target.join(self.triple).join("dist/flyball"))
    }

    /// Packed relocations save a megabyte. They are only tested on amd64.
    fn can_pack_relocations(&self) -> bool {
        let libc = project::stdout(Command::new("getconf").arg("GNU_LIBC_VERSION"));
        self.arch == "amd64" && libc.is_ok_and(|libc| reads_packed_relocations(&libc))
    }
}

/// With a C library before 2.36, the program would crash at its start. `libc` is a text such as `glibc 2.36`.
fn reads_packed_relocations(libc: &str) -> bool {
    let minor = libc.trim().strip_prefix("glibc 2.");
    minor.and_then(|minor| minor.parse().ok()) >= Some(36)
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
fn flags(target: &Target) -> Result<Vec<String>> {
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

    let mut flags = Vec::new();
    if target.os == "linux" {
        flags.push("-Ctarget-feature=+crt-static".to_owned());
    }
    flags.extend(renamed.iter().map(rename));
    Ok(flags)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relocations_are_only_packed_for_a_c_library_that_is_known_to_read_them() {
        for (libc, expected) in [
            ("glibc 2.36\n", true),
            ("glibc 2.35\n", false),
            ("glibc 2.4\n", false),
            ("", false),
        ] {
            assert_eq!(reads_packed_relocations(libc), expected, "{libc}");
        }
    }
}
