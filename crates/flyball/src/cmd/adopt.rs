//! `flyball adopt`: hands autoscalers over to the other kind. The steps are in `flyball_cluster::handover`.

use clap::ValueEnum;
use flyball_cluster::handover::release::twins_of_release;
use flyball_cluster::handover::{Handover, every};
use flyball_controller::config::Kind;
use futures::{StreamExt as _, stream};
use thiserror::Error;

use crate::connection::ClusterArgs;
use crate::exit::{Exit, UsageError};
use crate::flags::{self, Lookup, NameArgs};
use crate::{leader, output};

/// Handovers at the same time. They mostly wait for the controller.
const AT_ONCE: usize = 10;

/// Replace an HPA with a twin, which only Flyball scales, or a twin with an HPA. The replica count stays the same, and the old
/// autoscaler is deleted only after its replacement works. You can interrupt the command and run it again.
#[derive(Debug, clap::Args)]
#[command(mut_arg("autoscaler", |name| name.required_unless_present_any(["all", "all_namespaces", "scaled_by"])))]
pub(crate) struct Args {
    #[command(flatten)]
    autoscaler: NameArgs,

    /// The kind to create: twin (autoscaling.flyball.dev/v2) or native (autoscaling/v2)
    #[arg(long, value_enum, default_value = "twin")]
    to: Target,

    /// Print what would be done, and change nothing. The API server checks the change for both `client` and `server`
    #[arg(long, value_enum, value_name = "STRATEGY", default_value = "none")]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "server")]
    dry_run: DryRun,

    #[command(flatten)]
    cluster: ClusterArgs,

    /// Every autoscaler of the namespace
    #[arg(long, conflicts_with = "autoscaler")]
    all: bool,

    /// Every autoscaler of every namespace
    #[arg(short = 'A', long, conflicts_with_all = ["autoscaler", "namespace", "all"])]
    all_namespaces: bool,

    /// For the chart's hook: every twin that this Helm release scales. --namespace is that of the release
    #[arg(long, hide = true, value_name = "RELEASE", conflicts_with_all = ["autoscaler", "all", "all_namespaces"])]
    scaled_by: Option<String>,

    /// With --scaled-by: leave out the twins of this namespace
    #[arg(long, hide = true, value_name = "NAMESPACE", requires = "scaled_by")]
    except: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Target {
    Twin,
    Native,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum DryRun {
    None,
    Client,
    Server,
}

/// Some of many were not handed over. The reasons have been printed.
#[derive(Debug, Error)]
#[error("{0} of {1} autoscalers stay what they are")]
pub(crate) struct Kept(usize, usize);

crate::exit::exit_code!(Object: Kept);

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let is_all = args.all || args.all_namespaces || args.scaled_by.is_some();
    // In other commands, `hpa` alone means all autoscalers. Changing all of them takes --all.
    if args.autoscaler.names()?.is_empty() && !is_all {
        let text = "name an autoscaler, such as hpa/web, or give --all";
        return Err(UsageError(text.to_owned()).into());
    }

    let cluster = args.cluster.config.connect().await?;
    let (from, to) = match args.to {
        Target::Twin => (Kind::Native, Kind::Twin),
        Target::Native => (Kind::Twin, Kind::Native),
    };

    let namespace = || args.cluster.scope(&cluster, args.all_namespaces);
    let mut names = if let Some(release) = &args.scaled_by {
        twins_of_release(
            &cluster,
            namespace().unwrap_or_default(),
            release,
            &args.except,
        )
        .await?
    } else if is_all {
        every(&cluster, from, namespace()).await?
    } else {
        let found = Lookup::new(&cluster, &args.cluster, false)
            .hpas(&args.autoscaler)
            .await?;
        let field = |one, field| flags::metadata(one, field).to_owned();
        let found = found.iter();
        found
            .map(|one| (field(one, "namespace"), field(one, "name")))
            .collect()
    };
    // During a handover both kinds have the name.
    names.sort();
    names.dedup();

    let is_one = !is_all && names.len() == 1;
    if names.is_empty() {
        let kind = from.short_name();
        output::to_stderr(format_args!("there is no {kind} to hand over"));
    }

    if to == Kind::Twin && leader::is_test_cluster_without_twins(&cluster).await {
        output::to_stderr(
            "`flyball up` does not scale twins: run `flyball controller --mode=twin` alongside it",
        );
    }

    let count = names.len();
    let handovers = names.into_iter().map(|(namespace, name)| {
        let handover = Handover::new(&cluster, namespace, name, (from, to));
        async move {
            match args.dry_run {
                DryRun::None => handover.perform().await,
                DryRun::Client | DryRun::Server => handover.rehearse().await,
            }
        }
    });
    let mut handovers = stream::iter(handovers).buffered(AT_ONCE);

    let config = &args.cluster.config;
    let with_flags = |error: crate::CommandError| {
        let message = config.with_flags(&error.to_string());
        error.with_message(message)
    };

    let mut kept = 0;
    while let Some(result) = handovers.next().await {
        match result.map_err(|error| with_flags(error.into())) {
            Ok(done) => {
                output::line(done.line)?;
                let warnings = done.warning.iter().flat_map(|text| text.lines());
                warnings.for_each(|text| output::to_stderr(config.with_flags(text)));
            }
            // One that can't be handed over doesn't hold up the others.
            Err(error) if !is_one && error.exit == Exit::Object => {
                output::to_stderr(format_args!("{error}"));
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
