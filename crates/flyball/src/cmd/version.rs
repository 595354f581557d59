//! `flyball version`: prints the version.

use serde_json::json;

use crate::flags::OutputArgs;
use crate::output;

/// Print the version of Flyball and of the Kubernetes release whose decisions it makes.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    output: OutputArgs,
}

/// The Kubernetes release whose arithmetic, messages and defaults are used. Not the version of an API server.
const KUBERNETES: &str = "1.37.2";

pub(crate) fn run(args: &Args) -> crate::Result<()> {
    let version = env!("CARGO_PKG_VERSION");
    if args.output.is_text() {
        output::data(format_args!(
            "flyball {version} (decides as Kubernetes {KUBERNETES})"
        ))?;
    } else {
        let versions = json!({"version": version, "kubernetes": KUBERNETES, "traceSchema": flyball_trace::record::SCHEMA});
        args.output.lines(&versions.to_string())?;
    }
    Ok(())
}
