//! `flyball doctor`: is a cluster fine for autoscalers?

mod readers;
mod rules;

use flyball_cluster::client::Cluster;
use flyball_cluster::doctor::examination::examination;
use flyball_cluster::doctor::requests::without_connection;
use flyball_explain::doctor::diagnosis::Examination;
use flyball_text::command_line::CommandLine;
use thiserror::Error;

use crate::connection::ClusterArgs;
use crate::exit::{NotChecked, UsageError};
use crate::flags::{OutputArgs, TimeoutArgs};
use crate::progress;
use crate::release::{self, Choice, Named};

/// Check whether a cluster is ready for autoscalers: metrics, permissions, other scalers, clocks.
///
/// With --adapter-config, it tries rules for custom metrics before they are deployed. It only reads.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Exit codes: 0 no problem found, or only risks; 2 wrong usage; 5 there are problems, or no kubeconfig can be used; \
7 an autoscaler could not be checked.")]
pub(crate) struct Args {
    /// Only for the error, which points to `explain`
    #[arg(hide = true)]
    names: Vec<String>,

    #[command(flatten)]
    cluster: ClusterArgs,

    #[command(flatten)]
    timeout: TimeoutArgs,

    /// Check the autoscalers of all namespaces
    #[arg(short = 'A', long)]
    all_namespaces: bool,

    /// Also check whether the permissions are enough for `flyball controller`: in the namespace of -n, else in all
    #[arg(long)]
    as_controller: bool,

    /// If Flyball's controller scales the autoscalers, the --profile that it runs with
    #[arg(long, value_name = "NAME", value_parser = release::profile)]
    profile: Option<Named>,

    /// List every autoscaler with its answer and what to do next; with --adapter-config, get a sample of every metric
    #[arg(long)]
    details: bool,

    #[command(flatten)]
    output: OutputArgs,

    #[command(flatten)]
    rules: rules::RulesArgs,
}

impl Args {
    fn pointer_to_explain(&self) -> UsageError {
        let namespace = self.cluster.namespace.iter().flat_map(|name| ["-n", name]);
        let command = CommandLine::new("flyball explain")
            .args(&self.names)
            .args(namespace)
            .args(self.cluster.config.kubectl_flags());

        UsageError(format!(
            "doctor checks a whole namespace or cluster; for one autoscaler, run `{command}`"
        ))
    }

    fn names_cluster(&self) -> bool {
        self.all_namespaces
            || self.cluster.namespace.is_some()
            || !self.cluster.config.kubectl_flags().is_empty()
    }
}

/// Something is wrong with the cluster. The findings have been printed.
#[derive(Debug, Error)]
#[error("problems found: {}", self.counts())]
pub(crate) struct Problems {
    of_autoscalers: usize,
    of_cluster: usize,
    examined: &'static str,
}

impl Problems {
    fn counts(&self) -> String {
        let of_autoscalers = format!("{} with autoscalers", self.of_autoscalers);
        let of_cluster = format!("{} with the {}", self.of_cluster, self.examined);

        match (self.of_autoscalers, self.of_cluster) {
            (_, 0) => of_autoscalers,
            (0, _) => of_cluster,
            _ => format!("{of_autoscalers}, and {of_cluster}"),
        }
    }
}

crate::exit::exit_code!(Cluster: Problems);

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    if !args.names.is_empty() {
        return Err(args.pointer_to_explain().into());
    }

    let mut examined = if args.rules.adapter_config.is_some() {
        "rules"
    } else {
        "cluster"
    };
    let mut found = match &args.rules.adapter_config {
        Some(file) => Examination {
            of_cluster: rules::findings(&args, file).await?,
            ..Examination::default()
        },
        None => match args.timeout.connect(&args.cluster.config).await {
            Ok(cluster) => examine_cluster(&cluster, &args).await?,
            Err(error) => {
                examined = "connection";
                error.downcast_ref().map(without_connection).ok_or(error)?
            }
        },
    };
    found.add_flags(&args.cluster.config.kubectl_flags());

    let report = found.report();
    let listing = args.output.listing(args.details);
    // The number of problems follows in a line of its own.
    let height = crate::output::visible_rows().map(|rows| rows.saturating_sub(1));
    args.output.print(&report, |screen| {
        found.first_screen(listing, height, screen)
    })?;

    if report.problems > 0 {
        let of_cluster = found
            .of_cluster
            .iter()
            .filter(|one| one.is_problem() && one.id != readers::ID)
            .count();
        let problems = Problems {
            of_autoscalers: report.problems - of_cluster,
            of_cluster,
            examined,
        };
        return Err(problems.into());
    }

    match report.findings.iter().find(|one| one.is_not_checked()) {
        Some(finding) => Err(NotChecked(finding.text.clone()).into()),
        None => Ok(()),
    }
}

async fn examine_cluster(cluster: &Cluster, args: &Args) -> crate::Result<Examination> {
    let namespace = args
        .cluster
        .scope(cluster, args.all_namespaces)
        .unwrap_or_default();
    let named = args.cluster.namespace.as_deref();
    let as_controller = args.as_controller.then(|| named.unwrap_or_default());

    let choice = Choice {
        profile: args.profile,
        ..Choice::default()
    };
    let profile = match args.profile {
        Some(_) => Some(choice.of_cluster(cluster)?.unwrap_or_default()),
        None => None,
    };

    let examination = Box::pin(examination(cluster, namespace, as_controller, profile));
    Ok(progress::while_reading(cluster, examination).await)
}
