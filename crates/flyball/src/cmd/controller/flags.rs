//! The flags of every command that runs the autoscaler, with kube-controller-manager's names and defaults.

pub(super) mod adapter_rules;
pub(super) mod assist;
pub(super) mod custom_metrics;
pub(super) mod elsewhere;
pub(super) mod features;
pub(super) mod pod_metrics;

use std::time::Duration;

use flyball_api::gates::{Gates, Settings};
use flyball_controller::config::Config;
use flyball_core::policy::{Options, Profile};
use flyball_core::release::Release;
use flyball_core::safer::SaferRule;
use flyball_hpa::settings::Controller;
use flyball_hpa::shown::ControllerFlags;

use crate::go_flag;
use crate::release::{self, Choice, Named};

/// Flags of every command that runs the autoscaler.
/// As in kube-controller-manager, a flag may be given twice, and then the last one counts.
#[derive(Clone, Debug, clap::Args)]
#[command(args_override_self = true, mut_args = go_flag::as_in_go)]
pub(crate) struct AutoscalerArgs {
    /// How many requests the syncs may have in progress at the same time [default: 5; in assist mode 64]
    #[arg(long, value_name = "N", value_parser = go_flag::count)]
    concurrent_horizontal_pod_autoscaler_syncs: Option<u16>,

    #[command(flatten)]
    decision: DecisionArgs,

    /// With at least this many autoscalers, save requests: watch the workloads, list all pod metrics at once, and write statuses
    /// in the background. 0 turns this off [default: 20; for the list of pod metrics 200, unless --kube-api-qps is too low
    /// without it]
    #[arg(long, value_name = "N")]
    shared_reads_from: Option<usize>,

    /// Minimum time between two writes of a status in which only the usage has changed
    #[arg(long, value_name = "DURATION", default_value = "0s", value_parser = go_flag::duration)]
    status_min_interval: Duration,
}

/// The flags that decisions depend on. `flyball explain` takes them, too.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct DecisionArgs {
    /// Time between two syncs of an autoscaler that has no sync period of its own [default: 15s]
    #[arg(long, value_name = "DURATION", value_parser = go_flag::period)]
    horizontal_pod_autoscaler_sync_period: Option<Duration>,

    /// How long a high recommendation prevents scaling down if spec.behavior is not set [default: 5m0s]
    #[arg(long, value_name = "DURATION", value_parser = go_flag::duration)]
    horizontal_pod_autoscaler_downscale_stabilization: Option<Duration>,

    /// How far the ratio of usage to target may be from 1 without a change, if the HPA has no tolerance [default: 0.1]
    #[arg(long, value_name = "FRACTION", value_parser = go_flag::number)]
    horizontal_pod_autoscaler_tolerance: Option<f64>,

    /// For this time after its start, a pod's CPU usage is used only while it is ready [default: 5m0s]
    #[arg(long, value_name = "DURATION", value_parser = go_flag::duration)]
    horizontal_pod_autoscaler_cpu_initialization_period: Option<Duration>,

    /// For this time after its start, a pod that is not ready counts as starting [default: 30s]
    #[arg(long, value_name = "DURATION", value_parser = go_flag::duration)]
    horizontal_pod_autoscaler_initial_readiness_delay: Option<Duration>,

    /// Feature gates, such as HPAScaleToZero=false
    #[arg(
        long,
        value_name = "GATE=BOOL,...",
        default_value = "",
        hide_default_value = true,
        value_parser = Settings::of_any_release
    )]
    feature_gates: Vec<Settings>,

    /// Decide as this release of Kubernetes: 1.31 to 1.38, or cluster for the cluster's own. There are also upstream (1.37.2),
    /// upstream-1.32 and fraction. The default of `flyball controller` is upstream. In assist mode and for other commands, it is cluster
    #[arg(long, value_name = "NAME", value_parser = release::profile)]
    pub(crate) profile: Option<Named>,

    /// Rules that are safer than those of Kubernetes: count-owned-pods-only, skip-pods-without-container,
    /// divide-by-granted-request, drop-extraneous-samples, reject-negative-values, inside-band-return-spec,
    /// no-growth-below-target, no-shrink-above-target
    #[arg(long, value_name = "RULE,...", value_delimiter = ',', value_parser = safer_rule)]
    safer_rules: Vec<SaferRule>,
}

fn safer_rule(name: &str) -> Result<SaferRule, String> {
    SaferRule::parse(name).ok_or_else(|| {
        let names = SaferRule::ALL.map(SaferRule::name);
        format!("must be one of {}", names.join(", "))
    })
}

impl DecisionArgs {
    fn gates(&self, usual: Gates) -> Gates {
        let all: Settings = self.feature_gates.iter().cloned().collect();
        all.over(usual)
    }

    fn config(&self) -> Config {
        let usual = Config::default();

        Config {
            options: Options {
                safer: self.safer_rules.iter().copied().collect(),
                ..Options::default()
            },
            sync_period: self
                .horizontal_pod_autoscaler_sync_period
                .unwrap_or(usual.sync_period),
            downscale_stabilization: self
                .horizontal_pod_autoscaler_downscale_stabilization
                .unwrap_or(usual.downscale_stabilization),
            tolerance: self
                .horizontal_pod_autoscaler_tolerance
                .unwrap_or(usual.tolerance),
            cpu_initialization_period: self
                .horizontal_pod_autoscaler_cpu_initialization_period
                .unwrap_or(usual.cpu_initialization_period),
            initial_readiness_delay: self
                .horizontal_pod_autoscaler_initial_readiness_delay
                .unwrap_or(usual.initial_readiness_delay),
            gates: self.gates(Gates::default()),
            profile: match self.profile {
                Some(Named::Arithmetic(profile)) => profile,
                _ => Profile::default(),
            },
            ..usual
        }
    }

    /// Those that the user has given, also with their default values.
    pub(crate) fn given(&self) -> ControllerFlags {
        let millis = |time: Option<Duration>| time?.as_millis().try_into().ok();

        ControllerFlags {
            tolerance: self.horizontal_pod_autoscaler_tolerance,
            sync_period_ms: millis(self.horizontal_pod_autoscaler_sync_period),
            downscale_stabilization_ms: millis(
                self.horizontal_pod_autoscaler_downscale_stabilization,
            ),
            cpu_initialization_period_ms: millis(
                self.horizontal_pod_autoscaler_cpu_initialization_period,
            ),
            initial_readiness_delay_ms: millis(
                self.horizontal_pod_autoscaler_initial_readiness_delay,
            ),
        }
    }

    /// The settings of a controller with these flags that decides as this release.
    pub(crate) fn controller(&self, release: Option<Release>) -> Controller {
        self.config().in_release(release).controller()
    }
}

impl AutoscalerArgs {
    /// What the flags say about the release of Kubernetes.
    pub(crate) fn choice(&self) -> Choice<'static> {
        Choice {
            profile: self.decision.profile,
            kube_version: None,
        }
    }

    /// The feature gates, with `usual` for those that the flag does not set.
    pub(crate) fn gates(&self, usual: Gates) -> Gates {
        self.decision.gates(usual)
    }

    /// The number of workers, if the user has set it.
    pub(crate) fn workers(&self) -> Option<usize> {
        self.concurrent_horizontal_pod_autoscaler_syncs
            .map(usize::from)
    }

    /// Whether the user has left the start of rounds to the controller.
    pub(crate) fn rounds_only_if_needed(&self) -> bool {
        self.shared_reads_from.is_none()
    }

    /// The configuration with these flags; everything else has its default, also the release.
    pub(crate) fn config(self) -> Config {
        let config = self.decision.config();

        Config {
            workers: self.workers().unwrap_or(config.workers),
            shared_reads_from: self.shared_reads_from.unwrap_or(config.shared_reads_from),
            status_min_interval: self.status_min_interval,
            ..config
        }
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Debug, Parser)]
    struct Flags {
        #[command(flatten)]
        _elsewhere: elsewhere::Elsewhere,
        #[command(flatten)]
        autoscaler: AutoscalerArgs,
    }

    fn parse(flags: &[&str]) -> Result<AutoscalerArgs, String> {
        let words = std::iter::once("controller").chain(flags.iter().copied());
        let flags = Flags::try_parse_from(words).map_err(|error| error.to_string());
        flags.map(|flags| flags.autoscaler)
    }

    #[test]
    fn of_a_flag_given_twice_the_last_counts_and_gates_add_up() {
        let flags = [
            "--horizontal-pod-autoscaler-tolerance=0.3",
            "--horizontal_pod_autoscaler_tolerance=1e-1",
            "--feature-gates=HPAScaleToZero=false",
            "--feature-gates",
            "HPAGeneration=f, HPAConfigurableSyncPeriod=T",
        ];
        let config = parse(&flags).unwrap().config();
        assert!((config.tolerance - 0.1).abs() < f64::EPSILON);
        let gates = "HPAScaleToZero=0,HPAGeneration=0,HPAConfigurableSyncPeriod=1";
        assert_eq!(config.gates, gates.parse().unwrap());
    }

    #[test]
    fn lengths_of_zero_and_less_are_accepted_as_kubernetes_accepts_them() {
        let flags = [
            "--horizontal-pod-autoscaler-sync-period=0",
            "--horizontal-pod-autoscaler-downscale-stabilization",
            "-5m",
            "--horizontal-pod-autoscaler-tolerance",
            "-0.1",
        ];
        let config = parse(&flags).unwrap().config();
        assert_eq!(config.sync_period, Duration::from_millis(1));
        assert_eq!(config.downscale_stabilization, Duration::ZERO);
        assert!(config.tolerance < 0.0);
    }

    #[test]
    fn a_flag_of_kube_controller_manager_is_refused_with_what_to_do() {
        for (flag, advice) in [
            (&["--cluster-cidr=10.0.0.0/8"][..], "leave it out"),
            (&["--allocate_node_cidrs"], "leave it out"),
            (&["--concurrent-gc-syncs", "20"], "leave it out"),
            (&["--secure-port=10257"], "write --admin-address"),
            (&["--master=https://a"], "--kubeconfig"),
        ] {
            let refusal = parse(flag).unwrap_err();
            assert!(refusal.contains(advice), "{refusal}");
            let name = flag[0].split('=').next().unwrap().replace('_', "-");
            assert!(refusal.contains(&name), "{refusal}");
        }
        let refusal = parse(&["--nothing"]).unwrap_err();
        assert!(!refusal.contains("leave it out"), "{refusal}");
    }
}
