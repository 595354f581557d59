//! `flyball capacity`: which limits a controller needs for all its autoscalers, and how many more fit.

use std::path::PathBuf;
use std::time::Duration;

use flyball_cluster::capacity::Capacity;
use flyball_cluster::collect;
use serde_json::Value;

use crate::connection::ClusterArgs;
use crate::output::{self, Form};
use crate::{go_flag, manifest_files};

/// Add up the requests that all autoscalers cause, and say which limits a controller needs for them.
///
/// It does so for the controller of Kubernetes and for Flyball's, and says how many autoscalers fit into given limits.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterArgs,

    /// The autoscalers of all namespaces
    #[arg(short = 'A', long, conflicts_with_all = ["namespace", "filename"])]
    all_namespaces: bool,

    /// In place of a cluster manifests: files, folders with *.yaml, *.yml and *.json, or - for the standard input
    #[arg(short, long, value_name = "FILE|DIR|-", num_args = 1.., conflicts_with_all = ["namespace", "kubeconfig", "context"])]
    filename: Vec<PathBuf>,

    /// The controller's limit of requests per second; below zero for no limit
    #[arg(long, value_name = "N", default_value_t = 20.0, allow_negative_numbers = true, value_parser = go_flag::rate)]
    kube_api_qps: f64,

    /// The controller's workers
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = go_flag::count)]
    concurrent_horizontal_pod_autoscaler_syncs: u16,

    /// The sync period of autoscalers without their own
    #[arg(long, value_name = "DURATION", default_value = "15s", value_parser = go_flag::positive_duration)]
    horizontal_pod_autoscaler_sync_period: Duration,

    /// How long a request takes
    #[arg(long, value_name = "DURATION", default_value = "25ms", value_parser = go_flag::positive_duration)]
    request_duration: Duration,

    /// How to print it
    #[arg(short, long, value_enum, default_value_t = Form::Text)]
    output: Form,
}

pub(crate) async fn run(args: Args) -> anyhow::Result<()> {
    let found = if args.filename.is_empty() {
        of_cluster(&args).await?
    } else {
        of_files(&args.filename)?
    };
    let workers = args.concurrent_horizontal_pod_autoscaler_syncs.into();
    let period = args.horizontal_pod_autoscaler_sync_period;
    let limits = (args.kube_api_qps, workers);
    let capacity = Capacity::new(found, period, limits, args.request_duration)?;
    match args.output {
        Form::Text => output::text(&capacity.text())?,
        Form::Json => output::data(format_args!("{:#}", capacity.json()))?,
    }
    Ok(())
}

async fn of_cluster(args: &Args) -> anyhow::Result<Vec<Value>> {
    let cluster = args.cluster.config.connect()?;
    let namespace = args.cluster.scope(&cluster, args.all_namespaces);
    Ok(collect::autoscalers(&cluster, namespace).await?)
}

fn of_files(paths: &[PathBuf]) -> anyhow::Result<Vec<Value>> {
    let mut found = Vec::new();
    for path in manifest_files::files(paths) {
        let bytes = manifest_files::read(&path)
            .map_err(|source| manifest_files::unreadable(&path, source))?;
        found.extend(manifest_files::documents(&path, &bytes, paths)?);
    }
    Ok(found)
}
