//! `flyball bundle`: everything that decides an autoscaler in one file, for a colleague.

use flyball_api::time::Time;
use flyball_cluster::client::Cluster;
use flyball_cluster::client::connect::{server_info, server_time};
use flyball_cluster::collect::reader::Reader;
use flyball_explain::input::export::redact::redact;
use flyball_explain::input::export::{COLLECTED, set_minor_version, share};
use serde_json::{Value, json};

use crate::connection::ClusterArgs;
use crate::flags::{self, Lookup, NameArgs, TimeoutArgs};
use crate::scenario_file::read_for_simulation;
use crate::{output, progress};

/// Print an autoscaler with its workload, pods and metrics, as input for `flyball explain -f FILE` and `flyball simulate FILE`.
///
/// The output has the autoscaler, its target, its pods and their metrics, with only the fields that explanations and
/// simulations read: no environment variables, arguments, images or names of volumes. Messages have no credentials or addresses.
/// Secrets are never read.
#[derive(Debug, clap::Args)]
#[command(mut_arg("autoscaler", |name| name.required(true)))]
pub(crate) struct Args {
    #[command(flatten)]
    autoscaler: NameArgs,

    #[command(flatten)]
    cluster: ClusterArgs,

    #[command(flatten)]
    timeout: TimeoutArgs,

    /// Replace names, labels and all other words that users choose, also in messages; equal words get equal replacements
    #[arg(long)]
    redact: bool,

    /// Output format
    #[arg(short, long, value_enum, value_name = "FORMAT", default_value_t = Form::Yaml)]
    output: Form,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Form {
    Yaml,
    Json,
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let cluster = args.timeout.connect(&args.cluster.config).await?;
    let mut objects = progress::while_reading(&cluster, read(&cluster, &args)).await?;
    if args.redact {
        redact(&mut objects);
    }

    let list = json!({"apiVersion": "v1", "kind": "List", "items": objects});
    match args.output {
        Form::Yaml => output::yaml(&list)?,
        Form::Json => output::json(&list)?,
    }
    Ok(())
}

async fn read(cluster: &Cluster, args: &Args) -> crate::Result<Vec<Value>> {
    let own = Lookup::new(cluster, &args.cluster, false)
        .one(&args.autoscaler)
        .await?;
    let name = flags::metadata(&own, "name");
    let namespace = flags::metadata(&own, "namespace");

    let (mut objects, read_at_ms) = if flags::is_scaled_object(&own) {
        (vec![own.clone()], server_time(cluster).0)
    } else {
        let collected = Reader::new(cluster).named(std::slice::from_ref(&own)).await;
        (collected.each().flatten().collect(), collected.read_at().0)
    };

    read_for_simulation(cluster, &own, &mut objects).await;

    let time = Time::from_millis(read_at_ms).to_string();
    let mut collected = json!({
        "apiVersion": "flyball.dev/v1",
        "kind": COLLECTED,
        "metadata": {"name": name, "namespace": namespace, "creationTimestamp": time},
    });
    if let Some(minor) = server_info(cluster).minor_version {
        set_minor_version(&mut collected, minor);
    }

    Ok([vec![collected], share(&objects)].concat())
}
