//! `flyball timeline`: what happened to autoscalers. Recorded decisions are printed while they are read, so files may have any size.

mod cluster;
mod lines;
mod picture;
mod runs;

use clap::ValueEnum;
use flyball_core::time::Instant;
use flyball_trace::record::DecisionRecord;

use crate::cmd::controller::flags::DecisionArgs;
use crate::connection::{CLUSTER_FLAGS, KubeconfigArgs};
use crate::flags::prometheus::PrometheusArgs;
use crate::journal::choice::{Choice, ChoiceArgs};
use crate::output;
use picture::Picture;
use runs::Runs;

const HOUR_MS: i64 = 3_600_000;

/// Show what happened to an autoscaler, and why: from Prometheus, or from the decisions of Flyball's controller.
///
/// With only a name, it reads the series of kube-state-metrics from the cluster's Prometheus, and the events. Without a name,
/// it prints a row for each autoscaler that had a symptom or was at its maximum. With a folder or an
/// address, it prints the decisions that `flyball controller --record DIR` has written, or the last ones of a running controller.
/// Without --since, it shows the last hour.
#[derive(Debug, clap::Args)]
#[command(mut_group("source", |source| source.conflicts_with_all(CLUSTER_FLAGS).conflicts_with_all(["prometheus", "cluster_label"])))]
#[command(mut_arg("from", |arg| arg.help("The folder with the records, one of its files, or the address of a controller; leave it out to read Prometheus")))]
// `mut_arg` moves an argument to the end, and the names must come last.
#[command(mut_arg("autoscaler", |arg| arg))]
#[command(mut_arg("namespace", |arg| arg.help("Namespace [default: that of the kubeconfig's context; all for records]")))]
#[command(mut_arg("all_namespaces", |arg| arg.help("Look in all namespaces")))]
#[command(mut_arg("until", |arg| arg.help("End here [default: now, or the last record]")))]
pub(crate) struct Args {
    #[command(flatten)]
    choice: ChoiceArgs,

    /// Output format
    #[arg(short, long, value_enum, value_name = "FORMAT", default_value_t = Form::Text)]
    output: Form,

    /// Print each change and event, and what is missing or assumed; the same as -o wide
    #[arg(long)]
    details: bool,

    #[command(flatten)]
    config: KubeconfigArgs,

    #[command(flatten)]
    prometheus: PrometheusArgs,

    #[command(
        flatten,
        next_help_heading = "Without records: your controller's flags, if they are not the defaults"
    )]
    controller: DecisionArgs,
}

impl Args {
    fn names_cluster(&self) -> bool {
        !self.config.kubectl_flags().is_empty() || self.prometheus.is_given()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    /// For people
    Text,
    /// For people, with every stretch of time or every autoscaler, or with the steps of recorded decisions
    Wide,
    /// For programs; of records, one for each line
    Json,
    /// The same data as json
    Yaml,
    /// A picture of the number of replicas
    Svg,
}

pub(crate) async fn run(mut args: Args) -> crate::Result<()> {
    if args.details && args.output == Form::Text {
        args.output = Form::Wide;
    }

    if args.choice.is_empty() {
        return Box::pin(cluster::overview(&args)).await;
    }

    match args.choice.autoscaler_without_records(args.names_cluster()) {
        Some(autoscaler) => Box::pin(cluster::run(&autoscaler, &args)).await,
        None => of_records(&args).await,
    }
}

async fn of_records(args: &Args) -> crate::Result<()> {
    let mut choice = args.choice.open().await?;
    if choice.since.is_none() {
        let last = choice.newest()?;
        choice.since = last.map(|last| Instant(last.at_ms.saturating_sub(HOUR_MS - 1)));
    }

    match args.output {
        Form::Text | Form::Wide => {
            let mut runs = Runs::new(args.output == Form::Wide);
            each(&choice, |record| Ok(output::lines(&runs.add(record)?)?))?;
            Ok(output::lines(&runs.finish())?)
        }
        Form::Json => each(&choice, |record| {
            Ok(output::json_lines(&record.to_json_line())?)
        }),
        Form::Yaml => each(&choice, |record| {
            Ok(output::yaml_of_lines(&record.to_json_line())?)
        }),
        Form::Svg => {
            let mut picture = Picture::default();
            each(&choice, |record| Ok(picture.add(record)?))?;
            Ok(output::text(&picture.svg()?)?)
        }
    }
}

/// Calls `visit` with each decision until it fails. It is an error if there is none.
fn each(
    choice: &Choice,
    mut visit: impl FnMut(&DecisionRecord) -> crate::Result<()>,
) -> crate::Result<()> {
    let mut result = None;
    let unreadable = choice.each(|record| {
        if !matches!(result, Some(Err(_))) {
            result = Some(visit(&record));
        }
    })?;
    if unreadable > 0 {
        output::to_stderr(format_args!("lines that are no records: {unreadable}"));
    }
    result.unwrap_or_else(|| Err(choice.nothing().into()))
}
