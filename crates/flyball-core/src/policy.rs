//! The specification of one autoscaler with its defaults, and the controller's settings. Nothing is
//! validated here: the API server did that, and a decision also accepts objects that it would
//! refuse.

#[cfg(feature = "serde")]
mod stored;

use std::fmt;
use std::sync::Arc;

use crate::metric::Metric;
use crate::release::Release;
use crate::safer::SaferRules;
use crate::time::Span;

/// A shared text that never changes, such as a name or a message from outside.
pub type Text = Arc<str>;

/// The specification of one autoscaler and the settings that apply to it.
#[derive(Clone, Debug, PartialEq)]
pub struct Policy {
    /// The target, for messages.
    pub target: TargetRef,
    /// `spec.minReplicas`; `None` means 1.
    pub replicas_min: Option<i32>,
    /// `spec.maxReplicas`.
    pub replicas_max: i32,
    /// `spec.metrics`, in order.
    pub metrics: Vec<Arc<Metric>>,
    /// `spec.behavior`. `None` has other rules than a behavior in which every field has its
    /// default.
    pub behavior: Option<Behavior>,
    /// The controller's flags, gates and profile.
    pub settings: Settings,
}

/// `spec.scaleTargetRef` with the namespace of the autoscaler. Printed as `kind/namespace/name`, as
/// messages do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TargetRef {
    /// `spec.scaleTargetRef.kind`.
    pub kind: Text,
    /// Namespace of the autoscaler.
    pub namespace: Text,
    /// `spec.scaleTargetRef.name`.
    pub name: Text,
    /// Name of the autoscaler itself.
    pub autoscaler: Text,
}

impl fmt::Display for TargetRef {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}/{}", self.kind, self.namespace, self.name)
    }
}

/// `spec.behavior` with both directions. A direction that the object lacks gets its defaults.
#[derive(Clone, Debug, PartialEq)]
pub struct Behavior {
    /// Rules for scaling up.
    pub up: Rules,
    /// Rules for scaling down.
    pub down: Rules,
}

/// The rules of one direction.
#[derive(Clone, Debug, PartialEq)]
pub struct Rules {
    /// Stabilization window. Without one, scaling up has no window and scaling down uses the
    /// controller's flag.
    pub window: Option<Span>,
    /// Which policy counts if there are several.
    pub select: SelectPolicy,
    /// Rate policies, in order.
    pub policies: Vec<ScalingPolicy>,
    /// Tolerance of this direction as a fraction, rounded as the API server stores it.
    pub tolerance: Option<f64>,
}

impl Rules {
    /// The default rules for scaling up. Upstream: v2/defaults.go `scaleUpRules`, 1.37.2.
    pub fn default_up() -> Self {
        Self {
            window: Some(Span(0)),
            select: SelectPolicy::Max,
            policies: vec![
                ScalingPolicy {
                    kind: PolicyKind::Pods,
                    value: 4,
                    period_seconds: 15,
                },
                ScalingPolicy {
                    kind: PolicyKind::Percent,
                    value: 100,
                    period_seconds: 15,
                },
            ],
            tolerance: None,
        }
    }

    /// The default rules for scaling down. Upstream: v2/defaults.go `scaleDownRules`, 1.37.2.
    pub fn default_down() -> Self {
        Self {
            window: None,
            select: SelectPolicy::Max,
            policies: vec![ScalingPolicy {
                kind: PolicyKind::Percent,
                value: 100,
                period_seconds: 15,
            }],
            tolerance: None,
        }
    }

    /// The longest period among the policies; zero without any.
    /// Upstream: horizontal.go `getLongestPolicyPeriod`, 1.37.2.
    pub fn longest_period(&self) -> Span {
        let longest = self
            .policies
            .iter()
            .map(|p| p.period_seconds)
            .max()
            .unwrap_or(0);
        Span::seconds(i64::from(longest.max(0)))
    }
}

/// `selectPolicy` of one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SelectPolicy {
    /// The policy that allows the largest change; any unknown text means this too.
    Max,
    /// The policy that allows the smallest change.
    Min,
    /// No change in this direction.
    Disabled,
}

/// One rate policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScalingPolicy {
    /// What `value` counts.
    pub kind: PolicyKind,
    /// Pods or percent per period.
    pub value: i32,
    /// Length of the period in seconds.
    pub period_seconds: i32,
}

/// The kind of a rate policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PolicyKind {
    /// A number of pods.
    Pods,
    /// A percentage of the replica count at the start of the period.
    Percent,
    /// A type that the API server refuses. It gets the limit of the policy before it, as upstream
    /// does.
    Unknown,
}

/// The controller's settings, the same for all its autoscalers.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Settings {
    /// `--horizontal-pod-autoscaler-tolerance`, a fraction.
    pub tolerance: f64,
    /// `--horizontal-pod-autoscaler-downscale-stabilization`.
    pub downscale_window: Span,
    /// `--horizontal-pod-autoscaler-cpu-initialization-period`.
    pub cpu_initialization: Span,
    /// `--horizontal-pod-autoscaler-initial-readiness-delay`.
    pub readiness_delay: Span,
    /// Feature gates that are on.
    pub gates: Gates,
    /// Which version's arithmetic is used.
    pub profile: Profile,
    /// Where to differ from Kubernetes. The default is nowhere.
    pub options: Options,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            tolerance: 0.1,
            downscale_window: Span::seconds(300),
            cpu_initialization: Span::seconds(300),
            readiness_delay: Span::seconds(30),
            gates: Gates::default(),
            profile: Profile::default(),
            options: Options::default(),
        }
    }
}

impl Settings {
    /// The release of Kubernetes that decisions follow.
    pub const fn release(&self) -> Release {
        self.gates.release
    }

    /// The value of `--profile` that gives these settings.
    pub fn profile_name(&self) -> &'static str {
        let release = self.gates.named_release();
        let release = release.filter(|_| self.profile == Profile::Upstream);
        release.map_or_else(|| self.profile.name(), Release::name)
    }
}

/// A feature gate that a decision reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
pub enum Gate {
    /// `HPAScaleToZero`: `minReplicas` may be zero, and the condition `ScaledToZero` records who
    /// scaled to zero.
    ScaleToZero,
    /// `HPAConfigurableTolerance`: a tolerance per direction.
    ConfigurableTolerance,
    /// `HPAGeneration`: the status has `observedGeneration`.
    Generation,
    /// `PodLevelResources`: a pod-level request replaces the sum over containers.
    PodLevelResources,
}

/// A set of feature gates, and the release that they belong to. As in 1.37, all are on by default.
/// A gate has no effect in a release that lacks its feature.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(try_from = "Vec<stored::Entry>", into = "Vec<stored::Entry>")
)]
pub struct Gates {
    on: u8,
    release: Release,
    is_release_named: bool,
}

impl Default for Gates {
    fn default() -> Self {
        Self {
            on: 0b1111,
            release: Release::DEFAULT,
            is_release_named: false,
        }
    }
}

impl Gates {
    /// Whether `gate` is on.
    pub const fn has(self, gate: Gate) -> bool {
        self.on & (1 << gate as u8) != 0
    }

    /// The set with `gate` on.
    #[must_use]
    pub const fn with(mut self, gate: Gate) -> Self {
        self.on |= 1 << gate as u8;
        self
    }

    /// The set with `gate` off.
    #[must_use]
    pub const fn without(mut self, gate: Gate) -> Self {
        self.on &= !(1 << gate as u8);
        self
    }

    /// The same gates in another release.
    #[must_use]
    pub const fn in_release(mut self, release: Release) -> Self {
        self.release = release;
        self.is_release_named = true;
        self
    }

    /// The release that was set; `None` if the default applies because none was.
    pub fn named_release(self) -> Option<Release> {
        self.is_release_named.then_some(self.release)
    }
}

impl From<Vec<Gate>> for Gates {
    fn from(on: Vec<Gate>) -> Self {
        let none = Self {
            on: 0,
            ..Self::default()
        };
        on.into_iter().fold(none, Self::with)
    }
}

impl From<Gates> for Vec<Gate> {
    fn from(gates: Gates) -> Self {
        let all = [
            Gate::ScaleToZero,
            Gate::ConfigurableTolerance,
            Gate::Generation,
            Gate::PodLevelResources,
        ];
        all.into_iter().filter(|gate| gates.has(*gate)).collect()
    }
}

/// Which version's arithmetic is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
pub enum Profile {
    /// Kubernetes 1.37.2 on amd64, number for number.
    #[default]
    Upstream,
    /// Kubernetes 1.32 and earlier: a ratio is within the tolerance if `|1 - ratio| <= tolerance`.
    Upstream132,
    /// Utilization as an exact fraction instead of whole percent, with the tolerance test of 1.32.
    /// The published values of the panel were made with it.
    Fraction,
}

impl Profile {
    /// The name on the command line and in records.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Upstream => "upstream",
            Self::Upstream132 => "upstream-1.32",
            Self::Fraction => "fraction",
        }
    }

    /// The profile with this name.
    pub fn parse(name: &str) -> Option<Self> {
        [Self::Upstream, Self::Upstream132, Self::Fraction]
            .into_iter()
            .find(|p| p.name() == name)
    }
}

/// Where to differ from Kubernetes. With the defaults, decisions are exactly those of Kubernetes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Options {
    /// What is assumed for a pod without a sample.
    pub missing_pods: MissingPods,
    /// Rules that are safer than upstream's.
    pub safer: SaferRules,
}

/// What is assumed for a pod without a sample.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "snake_case")
)]
pub enum MissingPods {
    /// When scaling down it uses its request (or the target), when scaling up nothing. As
    /// Kubernetes does.
    #[default]
    Count,
    /// The pod is left out of the average.
    Ignore,
}

impl Policy {
    /// `minReplicas`; 1 if it is not set. Upstream: horizontal.go `reconcileAutoscaler`, 1.37.2.
    pub fn min(&self) -> i32 {
        self.replicas_min.unwrap_or(1)
    }

    /// Whether there is a metric of type Object or External. Only these work while the target has
    /// zero replicas.
    pub(crate) fn has_object_or_external(&self) -> bool {
        self.metrics
            .iter()
            .any(|m| m.is_object() || m.is_external())
    }
}
