//! `flyball adopt`: hands autoscalers over to the other kind. The steps are in `flyball_cluster::handover`.

use clap::ValueEnum;
use flyball_cluster::client::Cluster;
use flyball_cluster::handover::release::twins_of_release;
use flyball_cluster::handover::{Handover, every};
use flyball_cluster::helm_release::JobCreator;
use flyball_hpa::kind::Kind;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use thiserror::Error;

use crate::connection::ClusterArgs;
use crate::exit::{Exit, UsageError};
use crate::flags::hook_job::{HookJobArgs, NOTHING_TO_DO};
use crate::flags::{self, Lookup, NameArgs};
use crate::{leader, output};

/// Handovers at the same time. They mostly wait for the controller.
const AT_ONCE: usize = 10;

/// Replace an HPA with a twin, which only Flyball scales, or a twin with an HPA. The replica count stays the same, and the old
/// autoscaler is deleted only after its replacement works. You can interrupt the command and run it again.
#[derive(Debug, clap::Args)]
#[command(mut_arg("autoscaler", |name| name.required_unless_present_any(["all", "all_namespaces", "scaled_by", "in_namespaces"])))]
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

    /// Go on although an option holds the replicas of a twin, or although Argo CD may reset those of an HPA's target
    #[arg(long)]
    force: bool,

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

    /// For the chart's hook: every autoscaler of these namespaces
    #[arg(long, hide = true, value_name = "NAMESPACE,...", value_delimiter = ',')]
    #[arg(conflicts_with_all = ["autoscaler", "all", "all_namespaces", "scaled_by"])]
    in_namespaces: Vec<String>,

    #[command(flatten)]
    job: HookJobArgs,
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

/// Nothing was handed over.
#[derive(Debug, Error)]
enum Refused {
    #[error(
        "no twin was returned, because the built-in controller would ignore the options that hold these replicas:\n  {}\n\
         To keep the pods, first raise minReplicas. To go on anyway, run `flyball adopt --to native` with --force", .0.join("\n  ")
    )]
    Held(Vec<String>),
    #[error(
        "no twin was returned, because {0} has created this Job, and not Helm or Argo CD. If you are removing Flyball or rolling it \
         back, first run `flyball adopt --to native -A`. Otherwise run `helm template` with --no-hooks, and delete this Job"
    )]
    UnknownCreator(String),
}

crate::exit::exit_code!(Object: Kept, Refused);

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let is_all = args.all
        || args.all_namespaces
        || args.scaled_by.is_some()
        || !args.in_namespaces.is_empty();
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

    let names = chosen(&args, &cluster, from, is_all).await?;
    // Without twins, the Job may have no role that lets it read itself.
    if !names.is_empty() {
        match args.job.creator(&cluster).await? {
            None | Some(JobCreator::Installer) => {}
            Some(JobCreator::Other(tool)) => return Err(Refused::UnknownCreator(tool).into()),
            Some(JobCreator::Kubectl) => {
                output::to_stderr(NOTHING_TO_DO);
                return Ok(());
            }
        }
    }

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
        Handover::new(&cluster, namespace, name, (from, to)).forced(args.force)
    });
    let handovers: Vec<_> = handovers.collect();
    if !args.force {
        check_that_none_is_held(&handovers).await?;
    }

    let handovers = handovers.iter().map(|handover| async move {
        match args.dry_run {
            DryRun::None => handover.perform().await,
            DryRun::Client | DryRun::Server => handover.rehearse().await,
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

/// The namespace and name of each autoscaler that the arguments choose.
async fn chosen(
    args: &Args,
    cluster: &Cluster,
    kind: Kind,
    is_all: bool,
) -> crate::Result<Vec<(String, String)>> {
    let namespace = || args.cluster.scope(cluster, args.all_namespaces);
    let mut names = Vec::new();

    if let Some(release) = &args.scaled_by {
        let home = namespace().unwrap_or_default();
        names = twins_of_release(cluster, home, release, &args.except).await?;
    } else if !args.in_namespaces.is_empty() {
        for namespace in &args.in_namespaces {
            names.extend(every(cluster, kind, Some(namespace)).await?);
        }
    } else if is_all {
        names = every(cluster, kind, namespace()).await?;
    } else {
        let lookup = Lookup::new(cluster, &args.cluster, false);
        for found in &lookup.hpas(&args.autoscaler).await? {
            let field = |name| flags::metadata(found, name).to_owned();
            names.push((field("namespace"), field("name")));
        }
    }

    // During a handover both kinds have the name.
    names.sort();
    names.dedup();
    Ok(names)
}

/// This comes before the first handover, so that a stopped uninstall leaves all twins as they are.
async fn check_that_none_is_held(handovers: &[Handover<'_>]) -> crate::Result<()> {
    let checks = stream::iter(handovers).map(Handover::held_replicas);
    let held: Vec<_> = checks.buffered(AT_ONCE).try_collect().await?;

    let held: Vec<_> = held.into_iter().flatten().collect();
    if !held.is_empty() {
        return Err(Refused::Held(held).into());
    }
    Ok(())
}
