//! The program for one kind of machine: static on Linux, and the same bytes in whatever folder it is built.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail, ensure};

use super::compiler::Compiler;
use crate::project;

/// **Bound:** the program, in bytes: an image is pulled by every node that runs it. The Linux archive's binary for amd64 has
/// 37.6 MB, and less optimization would slow it down.
const PROGRAM_MAX: u64 = 40_000_000;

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
    /// Its folder in `dist`.
    folder: &'static str,
    compiler: Compiler,
}

/// The controller was measured with glibc. An image has no NSS modules, which a static glibc can't load safely.
pub(crate) const IMAGES: [Target; 2] = [
    Target {
        triple: "x86_64-unknown-linux-gnu",
        os: "linux",
        arch: "amd64",
        folder: "image/amd64",
        compiler: Compiler::Gcc {
            program: "x86_64-linux-gnu-gcc",
            packages: &["libc6-dev-amd64-cross", "gcc-x86-64-linux-gnu"],
        },
    },
    Target {
        triple: "aarch64-unknown-linux-gnu",
        os: "linux",
        arch: "arm64",
        folder: "image/arm64",
        compiler: Compiler::Gcc {
            program: "aarch64-linux-gnu-gcc",
            packages: &["libc6-dev-arm64-cross", "gcc-aarch64-linux-gnu"],
        },
    },
];

/// The archives that Linux can build. Desktops have NSS modules, so they get musl, which ignores those.
pub(super) const ARCHIVES: [Target; 3] = [
    Target {
        triple: "x86_64-unknown-linux-musl",
        os: "linux",
        arch: "amd64",
        folder: "linux/amd64",
        compiler: Compiler::Zig,
    },
    WINDOWS,
    Target {
        triple: "aarch64-unknown-linux-musl",
        os: "linux",
        arch: "arm64",
        folder: "linux/arm64",
        compiler: Compiler::Zig,
    },
];

pub(crate) const WINDOWS: Target = Target {
    triple: "x86_64-pc-windows-gnu",
    os: "windows",
    arch: "amd64",
    folder: "windows",
    compiler: Compiler::Gcc {
        program: "x86_64-w64-mingw32-gcc",
        packages: &["gcc-mingw-w64-x86-64-win32"],
    },
};

/// Linking needs Apple's SDK, because the system's certificates come from its Security framework.
pub(crate) const MACOS: Target = Target {
    triple: "aarch64-apple-darwin",
    os: "darwin",
    arch: "arm64",
    folder: "darwin",
    compiler: Compiler::Native,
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

    pub(super) fn file_name(&self) -> &'static str {
        match self.os {
            "windows" => "flyball.exe",
            _ => "flyball",
        }
    }

    /// The program's place in `dist`. For an image, that is where the Containerfile looks.
    pub(super) fn binary(&self) -> PathBuf {
        self.folder().join(self.file_name())
    }

    fn folder(&self) -> PathBuf {
        super::folder().join(self.folder)
    }

    fn is_for_image(&self) -> bool {
        IMAGES.iter().any(|image| image.triple == self.triple)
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

    /// A call of cargo for the CLI on this target. It installs what this machine lacks for that.
    pub(crate) fn cargo(&self, subcommand: &str) -> Result<Command> {
        let compiler = match self.compiler {
            Compiler::Gcc { .. } if self.is_host() => Compiler::Native,
            Compiler::Native if !self.is_host() => {
                bail!(
                    "{} can't be cross-compiled: build it on such a machine",
                    self.triple
                )
            }
            compiler => compiler,
        };
        compiler.cargo(subcommand, self.triple)
    }

    /// Builds the program, and puts it into `dist`.
    pub(super) fn build(&self) -> Result<()> {
        if self.is_for_image() {
            self.store_authorities()?;
        }

        let target = project::root().join("target");
        let mut build = self.cargo("rustc")?;
        build
            .args(["--profile=dist", "--bin=flyball", "--target-dir"])
            .arg(&target)
            .env("CARGO_ENCODED_RUSTFLAGS", flags(self)?.join("\x1f"));
        if self.can_pack_relocations() {
            build.args(["--", "-Clink-arg=-Wl,-z,pack-relative-relocs"]);
        }

        let status = build.status().context("cannot start cargo")?;
        ensure!(
            status.success(),
            "the program for {} does not build",
            self.triple
        );
        self.store(&target.join(self.triple).join("dist").join(self.file_name()))
    }

    /// Packed relocations save a megabyte. They are only tested on amd64.
    fn can_pack_relocations(&self) -> bool {
        let libc = project::stdout(Command::new("getconf").arg("GNU_LIBC_VERSION"));
        self.is_for_image()
            && self.arch == "amd64"
            && libc.is_ok_and(|libc| reads_packed_relocations(&libc))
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
    if target.os == "windows" {
        flags.push("-Clink-arg=-Wl,--no-insert-timestamp".to_owned());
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
