//! `cargo xtask node`: tries image and chart on a real kubelet. `conformance/node/README.md` describes the node.

use std::process::{Command, ExitCode};

use anyhow::{Result, ensure};

use crate::{dist, project, tools};

/// The programs that the script needs, and Debian's packages of them.
const PACKAGES: [(&str, &str); 7] = [
    ("qemu-system-x86_64", "qemu-system-x86"),
    ("mmdebstrap", "mmdebstrap"),
    ("ip", "iproute2"),
    ("mke2fs", "e2fsprogs"),
    ("buildah", "buildah"),
    ("openssl", "openssl"),
    ("dnsmasq", "dnsmasq-base"),
];

/// Without arguments, builds the program for the image and runs the whole trial. Arguments are those of the script.
pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    for (program, package) in PACKAGES {
        if tools::on_path(program).is_none() {
            tools::install_package(package)?;
        }
    }
    tools::kubectl()?;
    tools::helm()?;
    tools::prometheus()?;

    if args.is_empty() {
        let _ = dist::run(&["image", "amd64"])?;
    }

    let root = project::root();
    let own = ["dist/image/amd64", "target/tools/bin"].map(|folder| root.join(folder));
    let others = std::env::var_os("PATH").unwrap_or_default();
    let path = std::env::join_paths(own.into_iter().chain(std::env::split_paths(&others)))?;

    let status = Command::new(root.join("conformance/node/node"))
        .args(if args.is_empty() { &["trial"] } else { args })
        .env("NODE_DIR", root.join("target/node"))
        .env("PATH", path)
        .env("XTASK", std::env::current_exe()?)
        .status()?;
    ensure!(
        status.success(),
        "that failed; the logs are in target/node/run"
    );
    Ok(ExitCode::SUCCESS)
}
