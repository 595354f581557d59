//! `flyball doctor --adapter-config`: tries the rules of prometheus-adapter against a Prometheus, and against autoscalers.

use std::path::{Path, PathBuf};
use std::time::Duration;

use flyball_clock::Clock;
use flyball_cluster::adapter::readers::{autoscalers_and_sources, object_kinds};
use flyball_controller::metrics::rules::RuleSettings;
use flyball_controller::metrics::rules::check::{RuleCheck, Verdict};
use flyball_controller::metrics::rules::problems::{ProblemCause, RuleProblem};
use flyball_explain::doctor::Finding;
use flyball_explain::doctor::diagnosis::RULE_WARNING;
use flyball_explain::input::export::messages::without_secrets;
use flyball_manifest::adapter::AdapterConfig;
use flyball_manifest::adapter::kinds::Kinds;

use super::Args;
use super::readers::Readers;
use crate::adapter_files::{RULES_HELP, read_file};
use crate::flags::FilenameArgs;
use crate::flags::prometheus::PrometheusArgs;
use crate::go_flag;
use crate::manifest_files::{self, RenderArgs};

/// Without `--details`, this many metrics of each rule get a sample value. A default rule can have thousands.
const SAMPLES_MAX: usize = 5;
const RULE: &str = "adapter-rule";
const CORRECT_RULE: &str = "Correct that rule.";

#[derive(Debug, clap::Args)]
#[command(
    mut_arg("filename", |flag| flag.requires("adapter_config").help("Try the rules for the HPAs in this file or folder, instead of the cluster's; can be repeated")),
    mut_arg("prometheus", |flag| flag.requires("adapter_config")),
    // The queries of rules are sent as they are.
    mut_arg("cluster_label", |flag| flag.hide(true).conflicts_with("adapter_config"))
)]
pub(super) struct RulesArgs {
    /// Only try these rules of prometheus-adapter against Prometheus: its config.yaml, its ConfigMap, or the values of a chart
    #[arg(long, value_name = "FILE", conflicts_with_all = ["as_controller", "profile"])]
    pub(super) adapter_config: Option<PathBuf>,

    /// Let Prometheus decide whether an answer may lack the data of a store that is down
    #[arg(long, requires = "adapter_config")]
    adapter_partial_responses: bool,

    /// How long a series without new samples is still listed
    #[arg(long, value_name = "DURATION", default_value = "10m", value_parser = go_flag::positive_duration, requires = "adapter_config")]
    metrics_max_age: Duration,

    #[command(flatten)]
    files: FilenameArgs,

    #[command(flatten)]
    prometheus: PrometheusArgs,
}

pub(super) async fn findings(args: &Args, file: &Path) -> crate::Result<Vec<Finding>> {
    let config = read_file(file, RULES_HELP, AdapterConfig::read_leniently)?;
    let prometheus = &args.rules.prometheus;
    let paths = args.rules.files.paths();

    let lacks_cluster = !args.names_cluster() && !args.cluster.config.has_cluster();
    let cluster = if prometheus.is_direct() && (!paths.is_empty() || lacks_cluster) {
        None
    } else {
        Some(args.timeout.connect(&args.cluster.config).await?)
    };
    let readers = match &cluster {
        _ if !paths.is_empty() => {
            let objects = manifest_files::objects(paths, &RenderArgs::default())?;
            Readers::of_files(&objects, args.cluster.namespace.as_deref())?
        }
        Some(cluster) => {
            let namespace = args.cluster.scope(cluster, args.all_namespaces);
            Readers::of_cluster(
                &autoscalers_and_sources(cluster, namespace).await?,
                cluster,
                namespace,
            )?
        }
        None => Readers::none(),
    };
    let kinds = match &cluster {
        Some(cluster) => object_kinds(cluster).await?,
        None => Kinds::assumed(readers.described_kinds(), &config),
    };

    let clock = Clock::system();
    let with_way_out = |error| prometheus.with_way_out(error, &args.cluster.config);
    let connected = prometheus.connect(cluster.as_ref(), &clock).await;
    let (prometheus, address) = connected.map_err(with_way_out)?;

    let settings = RuleSettings {
        prometheus,
        relist_interval: Duration::MAX,
        max_age: args.rules.metrics_max_age,
        accepts_partial_answers: args.rules.adapter_partial_responses,
        is_preview: false,
    };
    let check = RuleCheck::new(config, kinds, settings, clock).await;

    let problems = check.problems();
    let mut findings: Vec<_> = problems
        .iter()
        .map(|one| of_problem(one, &address))
        .collect();
    if problems
        .iter()
        .any(|one| one.cause == ProblemCause::Prometheus)
    {
        return Ok(findings);
    }

    let of_rules = check
        .rules(if args.details {
            usize::MAX
        } else {
            SAMPLES_MAX
        })
        .await;
    findings.extend(of_rules.into_iter().map(of_rule));
    findings.extend(readers.findings(&check).await);
    Ok(findings)
}

fn of_problem(problem: &RuleProblem, address: &str) -> Finding {
    let (id, next) = match problem.cause {
        ProblemCause::Rule => (RULE, CORRECT_RULE.to_owned()),
        ProblemCause::Prometheus => (
            "adapter-prometheus",
            format!("No metric was tried. Check {address}, and the credentials."),
        ),
    };
    Finding {
        id,
        text: format!("{}.", without_secrets(&problem.message)),
        next: Some(next),
    }
}

fn of_rule(verdict: Verdict) -> Finding {
    let (id, text, next) = match verdict {
        Verdict::Works(text) => (RULE, text, None),
        Verdict::Doubtful(text) => (RULE_WARNING, text, None),
        Verdict::Fails(text) => (RULE, text, Some(CORRECT_RULE.to_owned())),
    };
    Finding {
        id,
        text: text + ".",
        next,
    }
}
