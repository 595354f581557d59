//! `flyball adopt`: hands autoscalers over to the other kind. The steps are in `flyball_cluster::handover`.

use clap::ValueEnum;
use flyball_cluster::handover::{Handover, every};
use flyball_controller::config::Kind;
use futures::{StreamExt as _, stream};
use thiserror::Error;

use crate::connection::ClusterArgs;
use crate::exit::Exit;
use crate::output;

/// Handovers at the same time. They mostly wait for the controller.
const AT_ONCE: usize = 10;

/// Hand autoscalers over to the other kind without changing the replicas. The old one is deleted only after a controller has
/// shown that the new one works. Can be interrupted and run again.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// The autoscaler, such as hpa/web
    #[arg(value_name = "hpa/NAME", value_parser = name, required_unless_present_any = ["all", "all_namespaces"])]
    name: Option<String>,

    /// Kind to hand it to: twin (autoscaling.flyball.dev/v2) or native (autoscaling/v2)
    #[arg(long, value_enum, default_value = "twin")]
    to: Target,

    /// Print what would be done, after checking it with the server
    #[arg(long)]
    dry_run: bool,

    #[command(flatten)]
    cluster: ClusterArgs,

    /// Every autoscaler of the namespace
    #[arg(long, conflicts_with = "name")]
    all: bool,

    /// Every autoscaler of every namespace
    #[arg(short = 'A', long, conflicts_with_all = ["name", "namespace", "all"])]
    all_namespaces: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Target {
    Twin,
    Native,
}

fn name(text: &str) -> Result<String, String> {
    let name = text
        .strip_prefix("hpa/")
        .or_else(|| text.strip_prefix("fhpa/"));
    let plain = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.';
    name.filter(|name| !name.is_empty() && name.chars().all(plain))
        .map(str::to_owned)
        .ok_or_else(|| "must be hpa/NAME, such as hpa/web".to_owned())
}

/// Some of many were not handed over. The reasons have been printed.
#[derive(Debug, Error)]
#[error("{0} of {1} autoscalers stay what they are")]
pub(crate) struct Kept(usize, usize);

pub(crate) async fn run(args: Args) -> anyhow::Result<()> {
    let cluster = args.cluster.config.connect()?;
    let (from, to) = match args.to {
        Target::Twin => (Kind::Native, Kind::Twin),
        Target::Native => (Kind::Twin, Kind::Native),
    };
    let namespace = args.cluster.scope(&cluster, args.all_namespaces);
    let is_one = args.name.is_some();
    let names = match (args.name, namespace) {
        (Some(name), Some(namespace)) => vec![(namespace.to_owned(), name)],
        (_, namespace) => every(&cluster, from, namespace).await?,
    };
    if names.is_empty() {
        let kind = from.short_name();
        output::talk(format_args!("there is no {kind} to hand over"));
    }
    let count = names.len();
    let handovers = names.into_iter().map(|(namespace, name)| {
        let handover = Handover::new(&cluster, namespace, name, (from, to));
        async move {
            if args.dry_run {
                handover.rehearse().await
            } else {
                handover.perform().await
            }
        }
    });
    let mut handovers = stream::iter(handovers).buffered(AT_ONCE);
    let mut kept = 0;
    while let Some(result) = handovers.next().await {
        match result.map_err(anyhow::Error::from) {
            Ok(done) => {
                output::data(done.line)?;
                done.warning.into_iter().for_each(output::talk);
            }
            // One that can't be handed over doesn't hold up the others.
            Err(error) if !is_one && Exit::of(&error) == Exit::Object => {
                output::talk(format_args!("{error:#}"));
                kept += 1;
            }
            Err(error) => return Err(error),
        }
    }
    if kept > 0 {
        return Err(Kept(kept, count).into());
    }
    Ok(())
}
