//! `flyball check-release`: the chart's hook that stops an install, an upgrade, an uninstall or a rollback. It is hidden, and not for users.

use std::path::PathBuf;

use flyball_cluster::adapter::switch::compare_before_takeover;
use flyball_cluster::client::ClusterError;
use flyball_cluster::dependents::{
    KeptMetrics, on_scale_down, on_served_metrics, on_sources, replaces_built_in, switched_adapter,
};
use flyball_cluster::helm_release::JobCreator;
use flyball_hpa::kind::Kind;
use flyball_text::command_line::CommandLine;
use thiserror::Error;

use super::controller::adapter_rules;
use crate::connection::KubeconfigArgs;
use crate::flags::hook_job::{HookJobArgs, NOTHING_TO_DO};
use crate::output;

/// Fail if autoscalers depend on a Helm release
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// The name of the release
    release: String,

    /// The namespace of the release
    #[arg(short, long)]
    namespace: String,

    /// The Service with which it serves metrics
    #[arg(long)]
    service: Option<String>,

    /// A namespace in which it goes on managing scale-down; empty for all
    #[arg(long, value_name = "NAMESPACE")]
    except: Vec<String>,

    /// An APIService that it still registers afterwards
    #[arg(long, value_name = "NAME")]
    keeps_api: Vec<String>,

    /// A namespace in which it goes on reading MetricSources; empty for all
    #[arg(long, value_name = "NAMESPACE")]
    keeps_sources: Vec<String>,

    /// It goes on scaling all HPAs
    #[arg(long)]
    keeps_hpas: bool,

    /// It goes on scaling twins
    #[arg(long)]
    keeps_twins: bool,

    /// It goes on serving rules of prometheus-adapter
    #[arg(long)]
    keeps_rules: bool,

    #[command(flatten)]
    takeover: TakeoverArgs,

    /// Only check that its pods would start with these rules of prometheus-adapter. That sends no request
    #[arg(long, value_name = "FILE")]
    starts_with: Option<PathBuf>,

    #[command(flatten)]
    job: HookJobArgs,

    #[command(flatten)]
    cluster: KubeconfigArgs,
}

/// The metrics APIs that an upgrade may take from another server.
#[derive(Debug, clap::Args)]
struct TakeoverArgs {
    /// Only compare its values with those of another server that answers this APIService now
    #[arg(long = "takes-api", value_name = "NAME", requires = "service")]
    apis: Vec<String>,

    /// With --takes-api: it also takes the custom metrics from a server with another version of that API
    #[arg(long, requires = "apis")]
    preferred: bool,
}

/// Helm takes a stopped rollback for the current revision, so the next command would leave the running one's objects behind.
const AFTER_ROLLBACK: &str = "If this is a rollback, first roll back to the running revision with \
                              --no-hooks, and then to the one that you want";

#[derive(Debug, Error)]
enum Needed {
    #[error(
        "Flyball has the mode replace, so no HPA would scale afterwards while the built-in controller is off. First roll back to \
         the running revision with --no-hooks, so that Helm accepts an upgrade. Then upgrade with \
         `--set mode=shadow,replace.allowShadow=true`, and turn the built-in controller on. With Argo CD, set `mode: shadow`"
    )]
    Replaces,
    #[error(
        "these autoscalers would lose the metrics that Flyball serves: {}. First give them another adapter, replace those \
         metrics, or delete the autoscalers. Without any metric, one would scale on 80% CPU. \
         To go on anyway, return any twins and give Helm --no-hooks. {AFTER_ROLLBACK}", .0.join(", ")
    )]
    Metrics(Vec<String>),
    #[error(
        "these autoscalers would never scale down again: {}. First set `selectPolicy: Max` in their scaleDown. To go on \
         anyway, give Helm --no-hooks. {AFTER_ROLLBACK}", .0.join(", ")
    )]
    ScaleDown(Vec<String>),
    #[error(
        "Flyball would no longer read the MetricSources of these autoscalers: {}. Roll back to the running revision with --no-hooks. \
         Then set the values that you want with `helm upgrade`, and keep podMetrics.enabled=true", .0.join(", ")
    )]
    Sources(Vec<String>),
    #[error("the APIServices of an adapter still point at Flyball; first run `{0}`")]
    Switched(String),
    #[error(
        "autoscalers may leave their scale-down to Flyball, but they can't be listed ({0}). Look for the annotation \
         autoscaling.flyball.dev/manage-scale-down yourself, and then give Helm --no-hooks"
    )]
    UnknownScaleDown(ClusterError),
    #[error(
        "autoscalers may need the metrics that Flyball serves, but that can't be checked ({0}). Roll back to the running revision. \
         Then set the values that you want with `helm upgrade`, which checks with your permissions"
    )]
    UnknownMetrics(ClusterError),
}

crate::exit::exit_code!(Object: Needed);

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    if let Some(rules) = &args.starts_with {
        return Ok(adapter_rules::check(rules)?);
    }

    let cluster = args.cluster.connect().await?;
    if args.job.creator(&cluster).await? == Some(JobCreator::Kubectl) {
        output::to_stderr(NOTHING_TO_DO);
        return Ok(());
    }

    if let Some(service) = args
        .service
        .as_ref()
        .filter(|_| !args.takeover.apis.is_empty())
    {
        let own = format!("{}/{service}", args.namespace);
        return Ok(compare_before_takeover(
            &cluster,
            &own,
            &args.takeover.apis,
            args.takeover.preferred,
        )
        .await?);
    }

    if !args.keeps_hpas && replaces_built_in(&cluster, &args.namespace, &args.release).await? {
        return Err(Needed::Replaces.into());
    }

    let names = on_scale_down(&cluster, &args.namespace, &args.release, &args.except)
        .await
        .map_err(Needed::UnknownScaleDown)?;
    if !names.is_empty() {
        return Err(Needed::ScaleDown(names).into());
    }

    if let Some(service) = &args.service {
        let kept = KeptMetrics {
            apis: &args.keeps_api,
            namespaces: &args.keeps_sources,
            scales_twins: args.keeps_twins,
            has_rules: args.keeps_rules,
        };

        let adapter =
            switched_adapter(&cluster, &args.namespace, &args.release, service, kept).await;
        if let Some(adapter) = adapter.map_err(Needed::UnknownMetrics)? {
            let command = CommandLine::new("flyball switch --back").arg(&adapter);
            return Err(Needed::Switched(command.to_string()).into());
        }

        let names = on_served_metrics(&cluster, &args.namespace, &args.release, service, kept)
            .await
            .map_err(Needed::UnknownMetrics)?;
        if !names.is_empty() {
            return Err(Needed::Metrics(names).into());
        }
    }

    let goes_on_scaling = args.keeps_twins || args.keeps_hpas || !args.except.is_empty();
    if goes_on_scaling && args.keeps_sources.is_empty() {
        let kind = if args.keeps_twins {
            Kind::Twin
        } else {
            Kind::Native
        };
        let names = on_sources(&cluster, &args.namespace, &args.release, kind)
            .await
            .map_err(Needed::UnknownMetrics)?;
        if !names.is_empty() {
            return Err(Needed::Sources(names).into());
        }
    }
    Ok(())
}
