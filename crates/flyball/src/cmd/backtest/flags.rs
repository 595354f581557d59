//! The flags of `flyball backtest`, and the options that follow from them. It sends no request.

use std::env;
use std::path::PathBuf;
use std::time::Duration;

use clap::builder::PossibleValuesParser;
use flyball_advice::case::goal::Allowances;
use flyball_advice::case::kept::ALL_RESOURCES;
use flyball_advice::rules::names_of_harms;
use flyball_api::time::Time;
use flyball_backtest::Options;
use flyball_backtest::queue::GivenJobs;
use flyball_backtest::read::jobs::Counter;
use flyball_clock::Clock;
use flyball_core::time::Instant;
use flyball_manifest::scaled_workload::ObjectSource;
use flyball_scenario::scenario::measured_cpu::MeasuredCpu;
use flyball_scenario::scenario::unit::{SECONDS_MAX, Seconds};

use crate::connection::ClusterArgs;
use crate::exit::UsageError;
use crate::flags::prometheus::PrometheusArgs;
use crate::flags::{self, FilenameArgs, NameArgs, OutputArgs};
use crate::manifest_files::RenderArgs;
use crate::release::{self, Named};
use crate::scenario_file::{JobArgs, MeasureArgs, ResolutionArgs, WeightArgs};
use crate::{go_flag, when};

const EXIT_CODES: &str = "\
Exit codes: 0 done; 1 a proposal is worse, or advice is unwritten; 2 wrong usage; 5 the cluster or Prometheus can't be used, or a query has \
failed; 6 there is no such workload, or --with or --load can't judge one.";

/// Replay last week's load from Prometheus, and find better sizes for each workload and better settings for its autoscaler.
///
/// It reads the series of kube-state-metrics and cAdvisor, and changes nothing in the cluster. It only changes the settings of autoscalers whose
/// replayed replica counts agree with the recorded ones. With files, it reads their workloads in place of those of a cluster.
#[derive(Debug, clap::Args)]
#[command(after_help = EXIT_CODES)]
#[command(mut_arg("autoscaler", |arg| arg.value_name("NAME|FILE").help(flags::NAME_OR_FILE)))]
pub(crate) struct Args {
    #[command(flatten)]
    pub(super) names: NameArgs,

    #[command(flatten)]
    pub(super) cluster: ClusterArgs,

    /// The workloads of all namespaces
    #[arg(short = 'A', long)]
    pub(super) all_namespaces: bool,

    #[command(flatten)]
    pub(super) files: FilenameArgs,

    /// Start of the replay: a duration before --until, or a time such as 2026-09-14T10:00:00Z
    #[arg(long, value_name = "DURATION|TIME", default_value = "7d", value_parser = since)]
    since: Since,

    /// End of the replay: 10m (ago), 14:05 (UTC) or 2026-09-14T10:00:00Z [default: now]
    #[arg(long, value_name = "TIME", value_parser = when::instant)]
    until: Option<Instant>,

    #[command(flatten)]
    measure: MeasureArgs,

    #[command(flatten)]
    weight: WeightArgs,

    /// For a queue: a Prometheus counter of its finished jobs, such as 'jobs_total{queue="mail"}' [default: the annotation
    /// flyball.dev/finished-jobs]
    #[arg(long, value_name = "COUNTER", value_parser = |text: &str| text.parse::<Counter>().map_err(String::from))]
    finished_jobs: Option<Counter>,

    #[command(flatten)]
    jobs: JobArgs,

    /// Leave a field as it is, such as spec.behavior, spec.minReplicas, requests.cpu, requests.memory or containers.NAME; can be repeated. The
    /// annotation flyball.dev/keep does that for one workload or namespace
    #[arg(long, value_name = "PATH", value_parser = crate::cmd::tune::field, conflicts_with = "with")]
    pub(super) keep: Vec<String>,

    /// Keep the requests and limits, so that only the minimum is sized
    #[arg(long, conflicts_with = "with")]
    lower_minimum: bool,

    /// Replay a multiple of the recorded load, such as x3, and advise the maximum that each autoscaler needs for it
    #[arg(long, value_name = "FACTOR", value_parser = load_factor, conflicts_with_all = ["with", "keep", "lower_minimum", "scenarios"])]
    pub(super) load: Option<f64>,

    /// The highest load per pod that cheaper settings may cause, in percent of the request. A value above 100 also raises the
    /// pod's capacity, up to its limit. This flag allows targets above 75%, and advice on the target from less than a day of load
    #[arg(long, value_name = "PERCENT", value_parser = clap::value_parser!(i64).range(1..), conflicts_with = "with")]
    peak: Option<i64>,

    /// Time limit for the search for settings. After it, only about ten are tried for each remaining autoscaler, so the advice depends on
    /// the machine [default: none]
    #[arg(long, value_name = "DURATION", value_parser = go_flag::duration)]
    pub(super) search_time: Option<Duration>,

    /// Give no advice, but compare these proposed manifests, or this GitOps repository, with today's; can be repeated
    #[arg(long, value_name = "FILE|DIR", conflicts_with = "patches")]
    pub(super) with: Vec<PathBuf>,

    /// Write the advice into the GitOps repository in this folder, and print the text for a pull request. A folder inside it chooses among
    /// clusters. It never commits [default: .]
    #[arg(long, value_name = "DIR", num_args = 0..=1, default_missing_value = ".", value_parser = super::repository::folder, conflicts_with_all = ["with", "output", "load"])]
    pub(super) write: Option<PathBuf>,

    /// How much longer the overload of a proposal may be
    #[arg(long, value_name = "DURATION", default_value = "1m", value_parser = go_flag::duration, requires = "with")]
    allow_overload: Duration,

    /// How much more a proposal may cost, in pod-hours weighted by the requests
    #[arg(long, value_name = "PERCENT", default_value = "10", value_parser = percent, requires = "with")]
    allow_cost: f64,

    /// Accept a proposal although it fails this rule, or although the rule can't be checked; can be repeated
    #[arg(long, value_name = "NAME", value_parser = PossibleValuesParser::new(names_of_harms()), requires = "with")]
    allow_rule: Vec<String>,

    #[command(flatten)]
    pub(super) output: OutputArgs,

    /// Also print what each change gains, and what happens if the peak load doubles; the same as -o wide
    #[arg(long)]
    pub(super) details: bool,

    /// Also write an HTML report with charts for each workload
    #[arg(long, value_name = "FILE")]
    pub(super) report: Option<PathBuf>,

    /// Also write the table as CSV; with -, print it in place of the table
    #[arg(long, value_name = "FILE|-")]
    pub(super) csv: Option<PathBuf>,

    /// Also write a patch for each advised change, and remove those that this run withdraws; a result with new sizes goes into DIR/sizes, and a first HPA into DIR/offers
    #[arg(long, value_name = "DIR")]
    pub(super) patches: Option<PathBuf>,

    /// Also write a scenario with each recorded load, for simulate and tune
    #[arg(long, value_name = "DIR")]
    pub(super) scenarios: Option<PathBuf>,

    /// The sync period of the cluster's controller [default: 15s]
    #[arg(long, value_name = "DURATION", value_parser = Seconds::parse)]
    horizontal_pod_autoscaler_sync_period: Option<Seconds>,

    /// The scale-down stabilization window of the cluster's controller [default: 5m]
    #[arg(long, value_name = "DURATION", value_parser = Seconds::parse)]
    horizontal_pod_autoscaler_downscale_stabilization: Option<Seconds>,

    /// The tolerance of the cluster's controller [default: 0.1]
    #[arg(long, value_name = "NUMBER", value_parser = percent)]
    horizontal_pod_autoscaler_tolerance: Option<f64>,

    /// The Kubernetes release of the cluster's controller, such as 1.34; upstream for Flyball's controller [default: cluster]
    #[arg(long, value_name = "NAME", value_parser = release::profile)]
    pub(super) profile: Option<Named>,

    #[command(flatten)]
    resolution: ResolutionArgs,

    #[command(flatten)]
    pub(super) render: RenderArgs,

    #[command(flatten)]
    pub(super) prometheus: PrometheusArgs,

    /// How many queries to send to Prometheus at the same time
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u8).range(1..=32), help_heading = "Prometheus")]
    queries: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Since {
    Before(Duration),
    At(Time),
}

impl Args {
    /// The flags with which another run reads the same files, cluster and Prometheus.
    fn source_flags(&self) -> Vec<String> {
        let mut flags = self.cluster.config.kubectl_flags();
        flags.extend(self.prometheus.flags());

        for path in self.files.paths() {
            flags.extend(["-f".to_owned(), path.display().to_string()]);
        }
        flags
    }

    /// `source` names the cluster and the Prometheus server, so that cached results of another
    /// cluster or server are not reused.
    pub(super) fn options(&self, clock: &Clock, source: &str) -> Result<Options, UsageError> {
        let now = self.until.map_or_else(|| clock.now_ms(), |until| until.0);
        let mut options = Options::default();
        options.until = now / 1000;

        let seconds = match self.since {
            Since::Before(length) => length.as_secs() as i64,
            Since::At(time) => options.until - time.millis() / 1000,
        };
        if !(60..=i64::from(SECONDS_MAX)).contains(&seconds) {
            let why = "--since must be between a minute and 35 days before the end";
            return Err(UsageError(why.to_owned()));
        }
        options.length = Duration::from_secs(seconds as u64);

        options.labels.clone_from(&self.prometheus.cluster_label);
        options.controller.sync_period = self.horizontal_pod_autoscaler_sync_period;
        options.controller.downscale_stabilization =
            self.horizontal_pod_autoscaler_downscale_stabilization;
        options.controller.tolerance = self.horizontal_pod_autoscaler_tolerance;
        options.metric_resolution = self.resolution.metric_resolution;

        options.keep.clone_from(&self.keep);
        options
            .keep
            .extend(self.lower_minimum.then(|| ALL_RESOURCES.to_owned()));
        options.load_factor = self.load;
        options.kubectl_flags = self.cluster.config.kubectl_flags();
        options.peak_percent = self.peak;
        options.yardstick = self.measure.yardstick(Some(MeasuredCpu::Recording));
        self.weight.apply_to(&mut options.yardstick);
        let jobs = GivenJobs {
            counter: self.finished_jobs.clone(),
            job_ms: self.jobs.job_time,
            workers: self.jobs.workers(),
        };
        jobs.apply_to(&mut options);
        options.allowed = Allowances {
            overload_seconds: self.allow_overload.as_secs() as i64,
            cost_percent: self.allow_cost,
            rules: self.allow_rule.clone(),
        };
        options.source = if self.files.paths().is_empty() {
            ObjectSource::Cluster
        } else {
            ObjectSource::Files
        };
        options.source_flags = self.source_flags();
        options.parallel = self.queries.into();
        options.has_charts = self.report.is_some();
        options.cache = crate::environment::cache_folder();

        let words: Vec<_> = env::args_os().skip(1).collect();
        let version = env!("CARGO_PKG_VERSION");
        let config = env::var_os("KUBECONFIG");
        options.identity = format!("{version} {source} {config:?} {words:?}");
        Ok(options)
    }
}

fn since(text: &str) -> Result<Since, String> {
    let length = go_flag::positive_duration(text).ok();
    let time = || Time::parse(text).ok().map(Since::At);
    let advice = "must be a duration such as 7d or 12h, or a time such as 2026-09-14T10:00:00Z";
    length
        .map(Since::Before)
        .or_else(time)
        .ok_or_else(|| advice.to_owned())
}

fn load_factor(text: &str) -> Result<f64, &'static str> {
    let number = text
        .strip_prefix(['x', 'X'])
        .or_else(|| text.strip_suffix(['x', 'X']));
    let number = number.and_then(|it| it.parse().ok());
    number
        .filter(|it| (1.0..=100.0).contains(it))
        .ok_or("write a multiple of the recorded load from x1 to x100, such as x3")
}

fn percent(text: &str) -> Result<f64, String> {
    let number = text.trim_end_matches('%').parse().ok();
    let number = number.filter(|number| (0.0..1e9).contains(number));
    number.ok_or_else(|| "must be a number, and not negative".to_owned())
}
