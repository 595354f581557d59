//! The configuration of a controller as plain values. Names and defaults are those of
//! kube-controller-manager. The binary reads the flags.
//!
//! Source: pkg/controller/podautoscaler/config/v1alpha1/defaults.go, cmd/kube-controller-manager/app/options, v1.37.2.

pub mod spread;

use std::collections::BTreeSet;
use std::time::Duration;

use flyball_api::gates::Gates;
use flyball_client::api_client::Rate;
use flyball_core::policy::{Options, Profile, Settings};
use flyball_core::release::Release;
use flyball_core::time::Span;
use flyball_hpa::assist::Way;
use flyball_hpa::kind::Kind;
use flyball_hpa::settings::{self, Controller};

use self::spread::Spread;

/// Whether decisions are carried out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Mode {
    /// Scales targets, writes statuses, sends events.
    #[default]
    Act,
    /// Writes nothing and only reports its decisions, while another controller acts.
    Shadow,
    /// `--assist`: works alongside the built-in controller, and syncs no HPA.
    Assist {
        /// What it does when a scale-up is due.
        way: Way,
        /// `--manage-scale-down`: scale down the HPAs that ask for it. It includes [`Config::idle_pods_first`].
        manages_scale_down: bool,
    },
}

impl Mode {
    /// Assist mode without managed scale-down.
    pub const fn assist(way: Way) -> Self {
        Self::Assist {
            way,
            manages_scale_down: false,
        }
    }

    /// Whether the controller writes to the cluster.
    pub(crate) const fn acts(self) -> bool {
        !matches!(self, Self::Shadow)
    }
}

/// What to do if another controller owns the status of an HPA.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Ownership {
    /// Leave it alone.
    #[default]
    Respect,
    /// Act on it, because the other controller is turned off.
    TakeOver,
}

/// How much a report contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum Detail {
    /// The decision.
    #[default]
    Outcome,
    /// Like `Steps` if the decision differs from that of the last sync, otherwise like `Outcome`.
    Changes,
    /// Also its explanation, step by step, as a record with a schema version.
    Steps,
    /// Also what it was based on, so that it can be computed again.
    Inputs,
}

/// Where the history is stored: in the ConfigMaps `NAME-0` to `NAME-15` of a namespace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryPlace {
    pub(crate) namespace: String,
    pub(crate) name: String,
}

impl HistoryPlace {
    /// The place for the replicas that compete for this Lease: its namespace, and its name with `-history`.
    pub fn beside_lease(namespace: &str, lease: &str) -> Self {
        Self {
            namespace: namespace.to_owned(),
            name: format!("{lease}-history"),
        }
    }
}

/// What a controller does. By default, the same as the built-in controller. A new flag gets a field here.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a separate setting")]
pub struct Config {
    /// `--concurrent-horizontal-pod-autoscaler-syncs`: requests at the same time.
    pub workers: usize,
    /// `--horizontal-pod-autoscaler-sync-period`
    pub sync_period: Duration,
    /// `--horizontal-pod-autoscaler-downscale-stabilization`
    pub downscale_stabilization: Duration,
    /// `--horizontal-pod-autoscaler-tolerance`, as a fraction, for both directions.
    pub tolerance: f64,
    /// `--horizontal-pod-autoscaler-cpu-initialization-period`
    pub cpu_initialization_period: Duration,
    /// `--horizontal-pod-autoscaler-initial-readiness-delay`
    pub initial_readiness_delay: Duration,
    /// `--feature-gates`
    pub gates: Gates,
    /// `--spread`: how much later the first periodic sync of an HPA may run.
    pub spread: Spread,
    /// `--kube-api-qps` and `--kube-api-burst`, for each client.
    pub rate: Rate,
    /// `--mode`
    pub mode: Mode,
    /// `--take-over`: what to do if another controller owns the status of an HPA.
    pub ownership: Ownership,
    /// `--kinds`: which kinds of HPA it handles.
    pub kinds: BTreeSet<Kind>,
    /// `--namespaces`: the namespaces it handles; empty for all.
    pub namespaces: BTreeSet<String>,
    /// `--profile`: which version's arithmetic is used.
    pub profile: Profile,
    /// `--shared-reads-from`: from this number of HPAs on, one request reads for many of them; 0
    /// for never.
    pub shared_reads_from: usize,
    /// `--status-min-interval`: the least time between two writes of a status that differ only in
    /// the usage; zero for no limit.
    pub status_min_interval: Duration,
    /// Where to differ from Kubernetes.
    pub options: Options,
    /// `--record`: how much a report contains.
    pub detail: Detail,
    /// `--explain-events`: send an event when the replica count or the reason why it stays changes.
    pub explain_events: bool,
    /// `--idle-pods-first`: mark the least loaded pods before a scale-down, for the HPAs that ask for it.
    pub idle_pods_first: bool,
    /// `--keep-history`: where to store the history for windows and rate policies.
    pub history: Option<HistoryPlace>,
    /// `--adapter-qps`: the rate limit for each of the custom and external metrics APIs; `None` for that of `rate`.
    pub adapter_rate: Option<Rate>,
    /// `--yield-to-adapters=false`: make all reads when they are due, however slowly an adapter responds.
    pub never_yields: bool,
    /// Without `--shared-reads-from`: start rounds later than the other shared reads, once single requests are too many.
    pub rounds_only_if_needed: bool,
    /// Renew the condition `Synced` of twins. The built-in controller has no such writes.
    pub heartbeats: bool,
}

impl Default for Config {
    fn default() -> Self {
        let Controller {
            settings,
            sync_period,
        } = Controller::default();

        Self {
            workers: 5,
            sync_period: duration(sync_period),
            downscale_stabilization: duration(settings.downscale_window),
            tolerance: settings.tolerance,
            cpu_initialization_period: duration(settings.cpu_initialization),
            initial_readiness_delay: duration(settings.readiness_delay),
            gates: Gates::default(),
            spread: Spread::default(),
            rate: Rate {
                per_second: 20.0,
                burst: 30,
            },
            mode: Mode::default(),
            ownership: Ownership::default(),
            kinds: BTreeSet::from([Kind::default()]),
            namespaces: BTreeSet::new(),
            profile: Profile::default(),
            shared_reads_from: 20,
            status_min_interval: Duration::ZERO,
            options: Options::default(),
            detail: Detail::default(),
            explain_events: false,
            idle_pods_first: false,
            history: None,
            adapter_rate: None,
            never_yields: false,
            rounds_only_if_needed: false,
            heartbeats: false,
        }
    }
}

impl Config {
    /// The same configuration with `settings` for everything that decisions read, except the
    /// feature gates.
    #[must_use]
    pub fn with_settings(self, settings: &Settings) -> Self {
        Self {
            tolerance: settings.tolerance,
            downscale_stabilization: duration(settings.downscale_window),
            cpu_initialization_period: duration(settings.cpu_initialization),
            initial_readiness_delay: duration(settings.readiness_delay),
            profile: settings.profile,
            options: settings.options,
            ..self
        }
    }

    /// The same configuration, with decisions as in this release of Kubernetes; `None` changes nothing.
    #[must_use]
    pub fn in_release(mut self, release: Option<Release>) -> Self {
        if let Some(release) = release {
            self.gates = self.gates.in_release(release.minor());
        }
        self
    }

    /// Whether one request may read for many HPAs. A shadow reads as the other controller does, and
    /// shared values are older.
    pub(crate) fn shares_reads(&self) -> bool {
        self.shared_reads_from > 0 && self.mode.acts()
    }

    /// What an explanation needs to know of a controller with this configuration.
    pub fn controller(&self) -> Controller {
        Controller {
            settings: self.settings(),
            sync_period: span(self.sync_period),
        }
    }

    /// The settings that decisions read.
    pub fn settings(&self) -> Settings {
        Settings {
            tolerance: self.tolerance,
            downscale_window: span(self.downscale_stabilization),
            cpu_initialization: span(self.cpu_initialization_period),
            readiness_delay: span(self.initial_readiness_delay),
            gates: settings::gates(self.gates),
            profile: self.profile,
            options: self.options,
        }
    }
}

fn duration(span: Span) -> Duration {
    Duration::from_millis(span.0.unsigned_abs())
}

fn span(duration: Duration) -> Span {
    Span(i64::try_from(duration.as_millis()).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use flyball_api::gates::Gate;
    use flyball_core::policy;

    use super::*;

    #[test]
    fn the_defaults_decide_as_the_core_does_by_default() {
        assert_eq!(Config::default().settings(), Settings::default());
    }

    #[test]
    fn a_gate_that_is_off_is_off_in_the_decision() {
        let gates = Gates::default().with(Gate::ScaleToZero, false);
        let settings = Config {
            gates,
            ..Config::default()
        }
        .settings();
        assert!(!settings.gates.has(policy::Gate::ScaleToZero));
        assert!(settings.gates.has(policy::Gate::Generation));
    }
}
