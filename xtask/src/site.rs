//! `cargo xtask site`: writes the page that needs no server, and the manual, into `target/site`.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Result, ensure};

use crate::panel::{self, Npm};
use crate::{browser, project};

/// **Bound:** the page, compressed, in bytes. It has 2.4 MB, and nine tenths of that are the engine.
const COMPRESSED_MAX: usize = 2_600_000;

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    let address = args.first().copied().unwrap_or_default();
    let is_page = ["http://", "https://"]
        .iter()
        .any(|it| address.starts_with(it));
    ensure!(
        args.is_empty() || args.len() == 1 && is_page && !address.contains(['#', ' ']),
        "usage: cargo xtask site [ADDRESS], where ADDRESS is the URL at which the page will be hosted"
    );
    let bytes = build(address)?;
    println!("{}", folder().join("index.html").display());
    eprintln!("the page has {bytes} bytes compressed; open it, or copy its folder to a web server");
    Ok(ExitCode::SUCCESS)
}

fn folder() -> PathBuf {
    project::root().join("target/site")
}

/// Writes the site, and returns the size of the compressed page. Links that the page makes lead to `address`, unless it is empty.
pub(crate) fn build(address: &str) -> Result<usize> {
    let module = browser::module()?;
    let mut write = Npm::installed()?.run(&["run", "site", "--"]);
    project::stdout(write.arg(module).arg(folder()).arg(address))?;
    let bytes = panel::compressed(&folder(), "index.html")?;
    ensure!(
        bytes <= COMPRESSED_MAX,
        "the static page has {bytes} bytes compressed, more than {COMPRESSED_MAX}"
    );
    Ok(bytes)
}
