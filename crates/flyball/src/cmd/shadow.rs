//! `flyball shadow report`: how often a shadow and the acting controller agreed, and the causes of differences.

use std::path::{Path, PathBuf};

use clap::ValueEnum;
use flyball_clock::Clock;
use flyball_controller::shadow::report::{PATH, ShadowReport};
use flyball_controller::telemetry::admin::client;
use flyball_controller::telemetry::admin::client::PageError;
use thiserror::Error;

use crate::flags::OutputArgs;
use crate::journal::source::Source;
use crate::output;

/// Compare the decisions of `flyball controller --mode shadow` with those of the built-in controller
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// What to print
    #[arg(value_enum)]
    what: What,

    /// A saved report (the page /shadow of the admin endpoint), - for the standard input, or the same as --address
    #[arg(value_name = "FILE|URL|-", group = "source")]
    from: Option<PathBuf>,

    /// A saved report
    #[arg(short, long, value_name = "FILE|-", group = "source")]
    filename: Option<PathBuf>,

    /// The admin endpoint of the shadow; for one in a pod, use `kubectl port-forward`
    #[arg(
        long,
        value_name = "URL",
        default_value = "http://127.0.0.1:8357",
        group = "source"
    )]
    address: String,

    #[command(flatten)]
    output: OutputArgs,
}

/// What can be printed.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum What {
    /// How often both controllers agreed, and the cause of each difference
    Report,
}

/// There is no report to print.
#[derive(Debug, Error)]
pub(crate) enum NoReport {
    /// The admin endpoint did not return a report.
    #[error(
        "no report from {address}: does `flyball controller --mode shadow` run there? For one in a pod, start \
         `kubectl port-forward` first"
    )]
    Endpoint {
        /// The address.
        address: String,
        /// The cause.
        source: PageError,
    },
    /// The file cannot be read, or is not a report.
    #[error("{file} is not a report; save one with `flyball shadow report -o json > FILE`")]
    File {
        /// The file, or the address it was read from.
        file: String,
        /// The cause.
        source: Box<dyn std::error::Error + Send + Sync>,
    },
}

impl crate::exit::HasExitCode for NoReport {
    fn exit(&self) -> crate::Exit {
        match self {
            Self::Endpoint { .. } => crate::Exit::Cluster,
            Self::File { .. } => crate::Exit::Object,
        }
    }
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let What::Report = args.what;
    let page = match args.from.or(args.filename).map(Source::of) {
        Some(Source::Path(file)) => saved(&file)?,
        Some(Source::Address(address)) => served(&address).await?,
        None => served(&args.address).await?,
    };
    let shown = output::harmless_copy(&page)?;
    Ok(args
        .output
        .print(&page, |screen| screen.lines(&shown.to_string()))?)
}

/// **Bound:** the size of a saved report.
const SAVED_BYTES_MAX: usize = 1 << 30;

fn saved(file: &Path) -> Result<ShadowReport, NoReport> {
    let unusable = |source| NoReport::File {
        file: output::harmless(&file.to_string_lossy()),
        source,
    };
    let read = crate::manifest_files::read_up_to(SAVED_BYTES_MAX, file);
    let text = read.map_err(|error| unusable(error.into()))?;
    serde_json::from_slice(&text).map_err(|error| unusable(error.into()))
}

async fn served(address: &str) -> Result<ShadowReport, NoReport> {
    let page = client::read(address, PATH, &Clock::system()).await;
    let page = page.map_err(|source| NoReport::Endpoint {
        address: address.to_owned(),
        source,
    })?;
    serde_json::from_slice(&page).map_err(|error| NoReport::File {
        file: address.to_owned(),
        source: error.into(),
    })
}
