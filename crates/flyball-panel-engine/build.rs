//! Lists the files of `scenarios`, so that the page has each of them as a preset. That folder is a link to the one of the project;
//! `cargo package` puts the files in its place.
#![expect(
    clippy::disallowed_methods,
    reason = "cargo passes the folders to build scripts in the environment"
)]

use std::collections::BTreeMap;
use std::env;
use std::error::Error;
use std::fs;
use std::path::Path;

fn main() -> Result<(), Box<dyn Error>> {
    // Not `env!`, because worktrees that share a target folder share this program, too.
    let mut folder = Path::new(&env::var("CARGO_MANIFEST_DIR")?).join("scenarios");

    // Where Git can't create links, it writes the link's target into a file.
    if folder.is_file() {
        folder.set_file_name(fs::read_to_string(&folder)?);
    }

    println!("cargo::rerun-if-changed={}", folder.display());
    let mut files = BTreeMap::new();
    for entry in folder.read_dir()? {
        let path = entry?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        files.insert(name.into_owned(), fs::read_to_string(&path)?);
    }
    // The texts instead of their paths, because those differ between machines.
    let files: Vec<_> = files.iter().collect();
    let list = format!("&{files:?}");
    fs::write(Path::new(&env::var("OUT_DIR")?).join("scenarios.rs"), list)?;
    Ok(())
}
