//! `flyball explain`: why autoscalers did or did not scale. `flyball-explain` makes the sentences; this is where its input comes from.

mod all;
mod files;
mod history;
mod live;
mod past;
mod recorded;
mod upgrade;
mod watch;

use std::path::PathBuf;

use flyball_api::selector::Selector;
use flyball_core::release::Release;
use flyball_core::time::Instant;
use flyball_explain::print::brief::brief_text;
use flyball_explain::print::text::detailed_text;
use flyball_explain::report::{Options, Report};
use serde_json::Value;
use thiserror::Error;

use crate::cmd::controller::flags::DecisionArgs;
use crate::connection::{CLUSTER_FLAGS, ClusterArgs};
use crate::flags::prometheus::PrometheusArgs;
use crate::flags::{self, FilenameArgs, NameArgs, OutputArgs, TimeoutArgs, key};
use crate::journal::source::SourceArgs;
use crate::manifest_files::RenderArgs;
use crate::release::{self, Choice};
use crate::{output, when};

/// Say why an autoscaler did or did not scale, and what would change it.
///
/// Without a name, it lists the autoscalers that have a finding, the worst first, and -o wide lists all autoscalers. With a name,
/// -o wide adds the arithmetic and the pods.
#[derive(Debug, clap::Args)]
#[command(mut_arg("autoscaler", |arg| arg.value_name("NAME|FILE").help(flags::NAME_OR_FILE)))]
#[command(mut_arg("filename", |arg| arg.conflicts_with_all(CLUSTER_FLAGS).help(FILES)))]
#[command(mut_group("source", |source| source.requires("autoscaler").conflicts_with_all(CLUSTER_FLAGS).conflicts_with_all(["filename", "watch", "history"])))]
#[command(mut_arg("helm_set", |arg| arg.visible_alias("set")))]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
#[command(mut_arg("prometheus", |arg| arg.requires("at").conflicts_with_all(["filename", "source"])))]
pub(crate) struct Args {
    #[command(flatten)]
    autoscaler: NameArgs,

    #[command(flatten)]
    cluster: ClusterArgs,

    #[command(flatten)]
    timeout: TimeoutArgs,

    /// The autoscalers of all namespaces
    #[arg(short = 'A', long)]
    all_namespaces: bool,

    /// Only the autoscalers with these labels, such as team=shop
    #[arg(short = 'l', long, value_parser = Selector::parse, conflicts_with_all = ["autoscaler", "upgrade_to"])]
    selector: Option<Selector>,

    #[command(flatten)]
    files: FilenameArgs,

    #[command(flatten)]
    past: SourceArgs,

    /// Make the answer exact with the flags and earlier recommendations of Flyball's controller. Give its --record folder or its address
    #[arg(long, value_name = "DIR|URL")]
    history: Option<PathBuf>,

    /// Explain this moment from Prometheus, such as 10m (ago), 14:05 (UTC) or 2026-09-14T10:00:00Z. With --record or --address it is
    /// the time of the decision, and with --filename the time when the files were made [default: the newest time there]
    #[arg(long, value_name = "TIME", value_parser = when::instant)]
    at: Option<Instant>,

    /// Explain again every 15 seconds, and print each new answer; without a name, keep the table current
    #[arg(short, long, conflicts_with = "filename")]
    watch: bool,

    /// Only list the autoscalers that this release of Kubernetes, such as 1.37, would scale differently with their present values
    #[arg(long, value_name = "VERSION", value_parser = release::version, conflicts_with_all = ["watch", "source", "history", "pods"])]
    upgrade_to: Option<u8>,

    /// Also show the arithmetic and what would change it; without a name, each autoscaler's answer and what to do next
    #[arg(long)]
    details: bool,

    /// Also list each pod with its usage
    #[arg(long)]
    pods: bool,

    #[command(flatten)]
    output: OutputArgs,

    #[command(flatten)]
    render: RenderArgs,

    #[command(
        flatten,
        next_help_heading = "Your controller's flags, if they are not the defaults"
    )]
    controller: DecisionArgs,

    #[command(flatten)]
    prometheus: PrometheusArgs,
}

const FILES: &str = "In place of a cluster: manifests, a kustomization or chart, the output of `flyball bundle`, or what kubectl printed \
    (get -o yaml, describe hpa, get hpa, get events, top pods), also with other text around it; - for the standard input";

/// Some autoscalers of a list are missing in it. The reasons have been printed.
#[derive(Debug, Error)]
#[error("autoscalers that can't be explained: {0}")]
pub(crate) struct Unexplained(usize);

crate::exit::exit_code!(Object: Unexplained);

pub(crate) async fn run(mut args: Args) -> crate::Result<()> {
    if let Some(source) = args.past.source() {
        return recorded::run(source, &args).await;
    }

    if !args.needs_cluster() {
        args.autoscaler.move_paths_to(&mut args.files);
    }
    if !args.files.paths().is_empty() {
        return files::run(&args).await;
    }

    let explained = match args.at {
        Some(at) => past::run(at, &args).await,
        None => live::run(&args).await,
    };
    explained.map_err(|error| args.autoscaler.with_path_reading(error))
}

impl Args {
    /// Whether there is a flag that can't be combined with files.
    fn needs_cluster(&self) -> bool {
        self.watch || self.cluster.config.chooses_cluster() || self.prometheus.is_given()
    }

    /// The namespace in files and records, where the context of the kubeconfig means nothing; `None` for all.
    fn named_namespace(&self) -> Option<&str> {
        let namespace = self.cluster.namespace.as_deref();
        namespace.filter(|_| !self.all_namespaces)
    }

    /// Whether the pods are listed for autoscalers that are explained one by one.
    fn lists_pods(&self) -> bool {
        self.pods || self.output.is_wide()
    }

    /// Whether each autoscaler of a table is also explained in full.
    fn prints_all_reports(&self) -> bool {
        !self.output.is_text() || self.output.is_wide() && (self.details || self.pods)
    }

    fn has_details(&self) -> bool {
        self.details || self.output.is_wide()
    }

    /// Whether the labels of an object match --selector.
    fn selects(&self, object: &Value) -> bool {
        let labels = &object["metadata"]["labels"];
        self.selector
            .as_ref()
            .is_none_or(|selector| selector.matches_with(|label| labels[label].as_str()))
    }

    fn choice(&self) -> Choice<'_> {
        self.render.choice(self.controller.profile)
    }

    /// What is known beside objects that were read `at` that time. `release` is the result of [`Args::choice`].
    fn options(&self, release: Option<Release>, at: Option<Instant>, has_pods: bool) -> Options {
        let has_profile = self.controller.profile.is_some();
        let own = release.filter(|_| has_profile);
        let mut options = Options::new(self.controller.controller(own));
        options.given = self.controller.given();
        options.release = release;
        options.has_profile = has_profile;
        options.at = at;
        options.pods = has_pods;
        options
    }

    /// Prints them in full. An answer begins with the name alone, so each gets a heading if the namespace is not clear.
    fn print(&self, reports: &[Report]) -> crate::Result<()> {
        let mut namespaces = reports.iter().filter_map(Report::namespace);
        let first = namespaces.next();
        let has_headings = self.all_namespaces || namespaces.any(|other| Some(other) != first);
        let section = |one: &Report, screen| {
            let text = if self.has_details() {
                detailed_text(one, screen)
            } else {
                brief_text(one, screen)
            };
            if has_headings && one.namespace().is_some() {
                format!("{}:\n{text}", output::harmless(&one.explanation.autoscaler))
            } else {
                text
            }
        };
        let sections = |screen| {
            reports
                .iter()
                .map(|one| section(one, screen))
                .collect::<Vec<_>>()
        };
        Ok(self
            .output
            .print(&reports, |screen| sections(screen).join("\n"))?)
    }
}
