//! `flyball switch`: lets Flyball serve the metrics APIs of an adapter, or gives them back.

use flyball_cluster::adapter::switch::{
    SwitchError, prefers_flyball, switch_back, switch_to_flyball,
};

use crate::connection::KubeconfigArgs;
use crate::exit::{Exit, HasExitCode};
use crate::output;

/// Point an adapter's custom and external metrics APIs at Flyball. The command first checks that both servers give your
/// autoscalers the same values, which needs the chart value podMetrics.serve.preview. It is safe to interrupt. Run it again after
/// Flyball's certificate authority has changed.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// The adapter's Service, as `kubectl get apiservices` shows it
    #[arg(value_name = "NAMESPACE/SERVICE")]
    adapter: String,

    /// Give the APIs back to the adapter
    #[arg(long)]
    back: bool,

    /// Switch although values differ, are missing or are 0; with --back, although the adapter has no ready pod
    #[arg(long)]
    force: bool,

    #[command(flatten)]
    cluster: KubeconfigArgs,
}

impl HasExitCode for SwitchError {
    fn exit(&self) -> Exit {
        match self {
            Self::Cluster(error) => error.exit(),
            _ => Exit::Object,
        }
    }
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let cluster = args.cluster.connect().await?;
    let changed = if args.back {
        switch_back(&cluster, &args.adapter, args.force).await?
    } else {
        switch_to_flyball(&cluster, &args.adapter, args.force).await?
    };

    let server = if args.back { &args.adapter } else { "Flyball" };
    if changed.is_empty() {
        output::line(format_args!("{server} already serves these APIs"))?;
    }
    for name in changed {
        output::line(format_args!("{server} now serves {name}"))?;
    }

    if args.back && prefers_flyball(&cluster).await {
        output::to_stderr(
            "HPAs still read their custom metrics from Flyball. To change that, set podMetrics.serve.preferred=false in its chart.",
        );
    }
    Ok(())
}
