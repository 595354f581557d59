//! `flyball bundle`: everything that decides an autoscaler in one file, for a colleague.

use flyball_api::time::Time;
use flyball_clock::Clock;
use flyball_cluster::collect;
use flyball_explain::share::{COLLECTED, redact, share};
use serde_json::json;

use crate::connection::ClusterArgs;
use crate::output;

/// Print everything that decides an autoscaler, for `flyball explain -f FILE`.
///
/// The output has the autoscaler, its target, its pods and their metrics, but no environment variables, arguments,
/// annotations, images and addresses. Secrets are never read.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Which autoscaler, such as hpa/web
    #[arg(value_name = "hpa/NAME")]
    autoscaler: String,

    #[command(flatten)]
    cluster: ClusterArgs,

    /// Replace names and labels by others; the same name is always replaced by the same other one
    #[arg(long)]
    redact: bool,
}

pub(crate) async fn run(args: Args) -> anyhow::Result<()> {
    let cluster = args.cluster.config.connect()?;
    let namespace = args.cluster.namespace(&cluster);
    let name = super::explain::name_of(&args.autoscaler);
    let objects = collect::one(&cluster, namespace, name).await?.into_iter();
    let time = Time::from_millis(Clock::system().now_ms()).to_string();
    let collected = json!({
        "apiVersion": "flyball.dev/v1",
        "kind": COLLECTED,
        "metadata": {"name": name, "namespace": namespace, "creationTimestamp": time},
    });
    let mut objects: Vec<_> = [collected].into_iter().chain(objects.map(share)).collect();
    if args.redact {
        redact(&mut objects);
    }
    let list = json!({"apiVersion": "v1", "kind": "List", "items": objects});
    output::text(&flyball_manifest::yaml::write(&list))?;
    Ok(())
}
