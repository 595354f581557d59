//! `flyball controller`: the autoscaler for any cluster, with kube-controller-manager's flags.

pub(super) mod adapter_rules;
mod custom_metrics;
pub(crate) mod flags;
mod metrics_only;
mod observer;
mod release;
mod replica;
mod rule_problems;
mod rule_responses;

use std::net::SocketAddr;

use flyball_client::api_client::Rate;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_controller::assist::ASSIST_WORKERS;
use flyball_controller::config::spread::Spread;
use flyball_controller::config::{Config, Detail, Mode, Ownership};
use flyball_controller::leader::lease::Ended;
use flyball_controller::rights::{MissingRights, Reach, Role};
use flyball_controller::telemetry::admin::Readers;
use flyball_hpa::assist::Way;
use flyball_hpa::kind::Kind;
use tokio::net::TcpListener;

use crate::connection::KubeconfigArgs;
use crate::exit::UsageError;
use crate::journal::RecordArgs;
use crate::leader::LeaderArgs;
use crate::{go_flag, output, signal, socket};

#[cfg(test)]
pub(crate) use custom_metrics::served_counter;
pub(crate) use flags::AutoscalerArgs;
pub(crate) use observer::recorded;
pub(crate) use replica::Replica;
#[cfg(test)]
pub(crate) use replica::tasks_gauge;
pub(crate) use rule_problems::RuleProblemsGauge;

/// From this verbosity on, decisions are logged, as in kube-controller-manager.
const VERBOSITY_OF_DECISIONS: u8 = 4;

/// Run the autoscaler against any cluster. Flags have the names and defaults of kube-controller-manager.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: KubeconfigArgs,

    /// Where /metrics, /healthz and /readyz are served, over plain HTTP
    #[arg(long, value_name = "ADDR:PORT", default_value = "127.0.0.1:8357")]
    admin_address: SocketAddr,

    /// Who may read /decisions and /shadow at --admin-address. They show names, replica counts and loads. Use `any`, or
    /// `loopback` for this machine or
    /// `kubectl port-forward`
    #[arg(long, value_name = "WHO", default_value = "loopback", value_parser = readers)]
    decision_readers: Readers,

    /// Requests per second of each client; below zero for no limit
    #[arg(long, value_name = "N", default_value_t = 20.0, allow_negative_numbers = true, value_parser = go_flag::rate)]
    kube_api_qps: f64,

    /// Burst of requests of each client
    #[arg(long, value_name = "N", default_value_t = 30, allow_negative_numbers = true, value_parser = go_flag::burst)]
    kube_api_burst: u32,

    /// Requests per second to each of the custom and external metrics APIs; below zero for no limit. The default is --kube-api-qps
    #[arg(long, value_name = "N", allow_negative_numbers = true, value_parser = go_flag::rate)]
    adapter_qps: Option<f64>,

    /// Delay the reads that Kubernetes alone would not make while a metrics adapter responds more slowly than it can. Set it to false
    /// if you know that your adapters have room
    #[arg(
        long,
        value_name = "BOOL",
        default_value_t = true,
        action = clap::ArgAction::Set,
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "true"
    )]
    yield_to_adapters: bool,

    /// Verbosity of the log on stderr; from 4 on it has each decision
    #[arg(short, long, value_name = "N", default_value_t = 0)]
    v: u8,

    /// What the controller does; the chart has the same modes. Without this flag, it scales only the autoscalers whose
    /// status no other controller has written
    #[arg(long, value_enum, default_value = "act", hide_default_value = true)]
    mode: ModeName,

    /// Which autoscalers it handles: `native` (autoscaling/v2), `twin` (autoscaling.flyball.dev/v2) or both. With
    /// --mode=twin, the default is `twin`
    #[arg(long, value_name = "KIND,...", default_value = "native", value_delimiter = ',', value_parser = kind)]
    #[arg(default_value_if("mode", "twin", "twin"))]
    kinds: Vec<Kind>,

    /// Handle only the autoscalers of these namespaces, and read nothing outside them: a Role in each is enough
    #[arg(long, value_name = "NAMESPACE,...", value_delimiter = ',', value_parser = namespace)]
    namespaces: Vec<String>,

    /// As with --mode=replace, scale autoscalers whose status another controller has written
    #[arg(long)]
    take_over: bool,

    /// Spread the syncs over time, by delaying each autoscaler's first periodic sync by up to this percentage of its period, or of the global one if that is shorter.
    /// Autoscalers that share one list of pod metrics are not delayed
    #[arg(long, value_name = "PERCENT", default_value = "0", value_parser = spread, hide_default_value = true)]
    spread: Spread,

    #[command(flatten)]
    assist: flags::assist::AssistArgs,

    #[command(flatten)]
    record: RecordArgs,

    /// Send an event on an autoscaler when its number of replicas or the reason why it stays changes, so that `kubectl describe hpa`
    /// shows it
    #[arg(long)]
    explain_events: bool,

    #[command(flatten)]
    features: flags::features::FeatureArgs,

    #[command(flatten)]
    pod_metrics: flags::pod_metrics::PodMetricsArgs,

    #[command(flatten)]
    adapter_rules: flags::adapter_rules::AdapterRulesArgs,

    #[command(flatten)]
    custom_metrics: flags::custom_metrics::CustomMetricsArgs,

    #[command(flatten)]
    leader: LeaderArgs,

    #[command(flatten)]
    _elsewhere: flags::elsewhere::Elsewhere,

    #[command(flatten)]
    autoscaler: AutoscalerArgs,
}

/// The values of `--mode`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum ModeName {
    /// Scale nothing, and compare decisions with those of the controller that acts
    Shadow,
    /// Make the built-in controller scale up sooner
    Assist,
    /// Scale the twins that `flyball adopt` creates, alongside the built-in controller
    Twin,
    /// Scale all HPAs, because the built-in controller is turned off
    Replace,
    /// Only serve the values of MetricSources and rules, and read no autoscaler
    Metrics,
    /// Scale the autoscalers of --kinds, unless another controller does
    #[value(hide = true)]
    Act,
}

fn readers(name: &str) -> Result<Readers, String> {
    match name {
        "any" => Ok(Readers::Any),
        "loopback" => Ok(Readers::Loopback),
        _ => Err("must be any or loopback".to_owned()),
    }
}

fn kind(name: &str) -> Result<Kind, String> {
    match name {
        "native" => Ok(Kind::Native),
        "twin" => Ok(Kind::Twin),
        _ => Err("must be native, twin or native,twin".to_owned()),
    }
}

/// Whether this can be the name of a namespace. Otherwise a typo would only show in the log.
fn namespace(name: &str) -> Result<String, String> {
    let fits = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    let is_name = (1..=63).contains(&name.len()) && name.bytes().all(fits);
    is_name
        .then(|| name.to_owned())
        .ok_or_else(|| "must be names of namespaces, such as shop,bank".to_owned())
}

fn spread(percent: &str) -> Result<Spread, String> {
    let percent = percent.parse().ok();
    percent
        .and_then(Spread::of_percent)
        .ok_or_else(|| "must be a whole number from 0 to 100".to_owned())
}

/// A rate limit whose burst is half as high again, as in the defaults of kube-controller-manager.
fn with_usual_burst(per_second: f64) -> Rate {
    let burst = (per_second * 1.5).ceil().max(1.0) as u32;
    Rate { per_second, burst }
}

pub(crate) async fn run(mut args: Args) -> crate::Result<()> {
    args.apply_mode()?;
    output::log(output::Voice::Service, args.v);
    let stop = signal::stop_token()?;
    let transport = args.cluster.transport()?;
    let pod_metrics = args.pod_metrics.settings()?;

    let listener = TcpListener::from_std(socket::bind(args.admin_address)?)?;
    output::to_stderr(format_args!(
        "metrics and probes on http://{}",
        listener.local_addr()?
    ));

    let clock = Clock::system();
    let role = Role::of(args.mode(), &args.kinds);
    let rights = MissingRights::new(role, Reach::of(&args.namespaces), clock.clone())?;
    let cluster = Cluster::new(transport.clone(), clock.clone());
    if role == Role::Twin {
        args.leader.for_twins_alone(&cluster).await;
    }

    let assists = args.assist.assist.is_some();
    let asking = release::at_start(args.autoscaler.choice(), assists, &cluster, &clock);
    let Some(release) = stop.run_until_cancelled(asking).await else {
        return Ok(());
    };

    let transport = rights.watch(transport);
    // A shadow scales nothing, so it needs no Lease.
    let candidate = match args.mode() {
        Mode::Act | Mode::Assist { .. } => {
            args.leader.candidate(transport.clone(), clock.clone())?
        }
        Mode::Shadow => None,
    };
    let journal = args.record.journal()?;

    let config = args.config().in_release(release?);
    let sources = if let Some(mut settings) = pod_metrics {
        // Real autoscalers depend on the sources that a shadow serves, so their owners must see what is wrong.
        settings.writes_statuses =
            args.mode() == Mode::Shadow && args.custom_metrics.serve_custom_metrics.is_some();

        let rules = adapter_rules::RulesFile::read(&args.adapter_rules, &settings)?;
        let sources = flags::pod_metrics::start(settings, &config, &transport, &clock, &stop)?;
        if let Some(rules) = rules {
            rules.serve(&sources, &clock);
        }
        Some(sources)
    } else {
        None
    };

    let registry = prometheus::Registry::new();
    custom_metrics::start(
        &args.custom_metrics,
        sources.as_ref(),
        &transport,
        &clock,
        &registry,
    )?;

    let replica = Replica {
        transport,
        rights,
        registry,
        sources: sources.clone(),
        twin_search: Some(cluster.transport().clone()),
        observer: observer::observer(&config, cluster, clock.clone(), journal),
        clock,
        stop,
        readers: args.decision_readers,
    };
    if let (ModeName::Metrics, Some(sources)) = (args.mode, sources) {
        return metrics_only::serve(replica, sources, listener).await;
    }
    if replica.serve(config, listener, candidate).await? == Ended::Lost {
        return Err(args.leader.lost().into());
    }
    Ok(())
}

impl Args {
    fn mode(&self) -> Mode {
        if matches!(self.mode, ModeName::Shadow | ModeName::Metrics) {
            Mode::Shadow
        } else if let Some(way) = self.assist.assist {
            Mode::Assist {
                way,
                manages_scale_down: self.assist.manage_scale_down,
            }
        } else {
            Mode::Act
        }
    }

    /// Sets the flags that `--mode` stands for.
    fn apply_mode(&mut self) -> Result<(), UsageError> {
        match self.mode {
            ModeName::Assist => _ = self.assist.assist.get_or_insert(Way::Wake),
            ModeName::Twin if !self.kinds.contains(&Kind::Twin) => {
                let why = "--mode=twin scales twins, but --kinds=native leaves them out; remove one of the two flags";
                return Err(UsageError(why.to_owned()));
            }
            ModeName::Replace => self.take_over = true,
            ModeName::Twin | ModeName::Shadow | ModeName::Metrics | ModeName::Act => {}
        }
        if self.assist.manage_scale_down && self.assist.assist.is_none() {
            let why = "--manage-scale-down works only in assist mode; add --mode=assist";
            return Err(UsageError(why.to_owned()));
        }

        let fits_assist = matches!(self.mode, ModeName::Assist | ModeName::Act)
            && self.kinds == [Kind::Native]
            && !(self.take_over || self.explain_events || self.record.is_on());
        if self.assist.assist.is_some() && !fits_assist {
            let why = "in assist mode the built-in controller scales, so it can't be combined with another --mode, or with \
                       --kinds, --take-over, --explain-events or --record";
            return Err(UsageError(why.to_owned()));
        }
        Ok(())
    }

    fn config(&self) -> Config {
        let mode = self.mode();
        let is_shown = self.v >= VERBOSITY_OF_DECISIONS || mode == Mode::Shadow;

        let mut config = self.autoscaler.clone().config();
        if self.assist.assist.is_some() {
            config.workers = self.autoscaler.workers().unwrap_or(ASSIST_WORKERS);
        }

        Config {
            rate: Rate {
                per_second: self.kube_api_qps,
                burst: self.kube_api_burst,
            },
            detail: if self.record.is_on() {
                Detail::Inputs
            } else if is_shown {
                Detail::Steps
            } else {
                Detail::Changes
            },
            explain_events: self.explain_events,
            mode,
            kinds: self.kinds.iter().copied().collect(),
            namespaces: self.namespaces.iter().cloned().collect(),
            spread: self.spread,
            ownership: if self.take_over {
                Ownership::TakeOver
            } else {
                Ownership::Respect
            },
            idle_pods_first: self.features.idle_pods_first,
            history: self
                .features
                .keep_history
                .then(|| self.leader.history_place()),
            adapter_rate: self.adapter_qps.map(with_usual_burst),
            never_yields: !self.yield_to_adapters,
            rounds_only_if_needed: self.autoscaler.rounds_only_if_needed(),
            heartbeats: true,
            ..config
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use clap::Parser;
    use flyball_core::policy::Profile;

    use super::*;

    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        args: Args,
    }

    fn parse(flags: &[&str]) -> Result<Args, String> {
        let words = std::iter::once("controller").chain(flags.iter().copied());
        Flags::try_parse_from(words)
            .map(|flags| flags.args)
            .map_err(|error| error.to_string())
    }

    #[test]
    fn the_defaults_are_those_of_the_library() {
        let args = parse(&[]).unwrap();
        let rate = (args.kube_api_qps, args.kube_api_burst);
        let flags = args.autoscaler.config();
        let library = Config::default();
        assert_eq!(format!("{flags:?}"), format!("{library:?}"));
        assert_eq!(rate, (library.rate.per_second, library.rate.burst));
    }

    #[test]
    fn decisions_are_served_only_on_loopback_unless_more_is_asked_for() {
        for (flag, readers) in [
            ("--admin-address=0.0.0.0:8357", Readers::Loopback),
            ("--decision-readers=any", Readers::Any),
        ] {
            assert_eq!(parse(&[flag]).unwrap().decision_readers, readers);
        }
    }

    #[test]
    fn each_flag_reaches_the_configuration() {
        let flags = [
            "--concurrent-horizontal-pod-autoscaler-syncs=2",
            "--horizontal-pod-autoscaler-sync-period=1s",
            "--horizontal-pod-autoscaler-downscale-stabilization=2s",
            "--horizontal-pod-autoscaler-tolerance=0.2",
            "--horizontal-pod-autoscaler-cpu-initialization-period=3s",
            "--horizontal-pod-autoscaler-initial-readiness-delay=4s",
            "--feature-gates=HPAScaleToZero=false",
            "--profile=fraction",
        ];
        let config = parse(&flags).unwrap().autoscaler.config();
        let seconds = Duration::from_secs;
        assert_eq!(config.workers, 2);
        assert_eq!(config.sync_period, seconds(1));
        assert_eq!(config.downscale_stabilization, seconds(2));
        assert!((config.tolerance - 0.2).abs() < f64::EPSILON);
        assert_eq!(config.cpu_initialization_period, seconds(3));
        assert_eq!(config.initial_readiness_delay, seconds(4));
        assert_eq!(config.gates, "HPAScaleToZero=false".parse().unwrap());
        assert_eq!(config.profile, Profile::Fraction);
    }

    #[test]
    fn a_shadow_decides_aloud_and_a_take_over_is_asked_for() {
        let config = parse(&["--mode=shadow", "--take-over"]).unwrap().config();
        assert_eq!((config.mode, config.detail), (Mode::Shadow, Detail::Steps));
        assert_eq!(config.ownership, Ownership::TakeOver);
        let config = parse(&[]).unwrap().config();
        assert_eq!((config.mode, config.detail), (Mode::Act, Detail::Changes));
        assert_eq!(config.ownership, Ownership::Respect);
    }

    #[test]
    fn each_mode_of_the_chart_stands_for_its_flags() {
        let applied = |line: &str| {
            let mut args = parse(&line.split(' ').collect::<Vec<_>>())?;
            args.apply_mode().map_err(|error| error.0)?;
            Ok::<_, String>(format!("{:?}", args.config()))
        };
        for (mode, flags) in [
            ("--mode=assist", "--assist"),
            ("--mode=assist --assist=write", "--assist=write"),
            ("--mode=twin", "--kinds=twin"),
            ("--mode=replace", "--take-over"),
        ] {
            assert_eq!(applied(mode).unwrap(), applied(flags).unwrap());
            assert_ne!(applied(mode), applied("--mode=act"));
        }
        for line in [
            "--mode=shadow --assist",
            "--mode=assist --take-over",
            "--mode=twin --kinds=native",
        ] {
            assert!(applied(line).is_err(), "{line}");
        }
    }

    #[test]
    fn native_autoscalers_are_served_unless_others_are_named() {
        for (flags, kinds) in [
            (&[][..], &[Kind::Native][..]),
            (&["--kinds=twin"], &[Kind::Twin]),
            (&["--kinds=native,twin"], &[Kind::Native, Kind::Twin]),
        ] {
            let config = parse(flags).unwrap().config();
            assert!(config.kinds.iter().eq(kinds), "{flags:?}");
        }
    }

    #[test]
    fn all_namespaces_are_served_unless_some_are_named() {
        for (flags, namespaces) in [
            (&[][..], &[][..]),
            (&["--namespaces=shop,bank"], &["bank", "shop"]),
            (
                &["--namespaces=shop", "--namespaces=bank"],
                &["bank", "shop"],
            ),
        ] {
            let config = parse(flags).unwrap().config();
            assert!(config.namespaces.iter().eq(namespaces), "{flags:?}");
        }
    }

    #[test]
    fn nothing_is_spread_unless_it_is_asked_for() {
        for (flags, percent) in [(&[][..], 0), (&["--spread=50"], 50)] {
            let config = parse(flags).unwrap().config();
            assert_eq!(Some(config.spread), Spread::of_percent(percent));
        }
    }

    #[test]
    fn values_that_cannot_be_are_refused_with_the_flag() {
        for (flag, why) in [
            ("--horizontal-pod-autoscaler-sync-period=15", "with a unit"),
            (
                "--horizontal-pod-autoscaler-tolerance=ten",
                "must be a number",
            ),
            ("--feature-gates=Nothing=true", "unknown feature gate"),
            ("--profile=next", "must be upstream"),
            ("--mode=watch", "shadow, assist, twin, replace, metrics]"),
            ("--decision-readers=pods", "must be any or loopback"),
            ("--kinds=both", "must be native, twin"),
            ("--spread=101", "from 0 to 100"),
            ("--namespaces=", "names of namespaces"),
            ("--namespaces=shop, bank", "names of namespaces"),
            ("--leader-elect-lease-duration=15", "with a unit"),
            ("--kube-api-qps=NaN", "must be a number"),
        ] {
            let refusal = parse(&[flag]).unwrap_err();
            assert!(refusal.contains(why), "{flag}: {refusal}");
            assert!(
                refusal.contains(flag.split('=').next().unwrap()),
                "{refusal}"
            );
        }
    }
}
