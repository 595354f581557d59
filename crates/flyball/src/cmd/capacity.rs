//! `flyball capacity`: which limits a controller needs for all its autoscalers, and how many more fit.

use std::time::Duration;

use flyball_cluster::capacity::Capacity;
use flyball_cluster::collect::all_autoscalers::autoscalers_and_scaled_objects;
use serde_json::Value;

use crate::connection::{CLUSTER_FLAGS, ClusterArgs};
use crate::flags::{FileArgs, OutputArgs};
use crate::manifest_files::{self, RenderArgs};
use crate::{go_flag, output};

/// Add up the API requests that your autoscalers cause, and print the request limits that the controller needs.
///
/// It does so for the controller of Kubernetes and for Flyball's, and says how many autoscalers fit into given limits. With
/// files, it reads their autoscalers in place of those of a cluster.
#[derive(Debug, clap::Args)]
#[command(mut_group("files", |files| files.conflicts_with("namespace").conflicts_with_all(CLUSTER_FLAGS)))]
#[command(mut_arg("helm_set", |arg| arg.visible_alias("set")))]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterArgs,

    /// The autoscalers of all namespaces
    #[arg(short = 'A', long)]
    all_namespaces: bool,

    #[command(flatten)]
    files: FileArgs,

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

    #[command(flatten)]
    output: OutputArgs,

    #[command(flatten)]
    render: RenderArgs,
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let paths = args.files.paths();
    let found = if paths.is_empty() {
        of_cluster(&args).await?
    } else {
        manifest_files::autoscalers(&paths, &args.render)?
    };
    let workers = args.concurrent_horizontal_pod_autoscaler_syncs.into();
    let period = args.horizontal_pod_autoscaler_sync_period;
    let limits = (args.kube_api_qps, workers);
    let capacity = Capacity::new(found, period, limits, args.request_duration)?;
    Ok(args
        .output
        .print(&capacity.json(), |screen| screen.lines(&capacity.text()))?)
}

async fn of_cluster(args: &Args) -> crate::Result<Vec<Value>> {
    let cluster = args.cluster.config.connect().await?;
    let namespace = args.cluster.scope(&cluster, args.all_namespaces);

    let unlisted = |error| {
        output::to_stderr(format_args!(
            "flyball: options that only a ScaledObject has are not counted: {error}"
        ));
    };
    Ok(autoscalers_and_scaled_objects(&cluster, namespace, unlisted).await?)
}
