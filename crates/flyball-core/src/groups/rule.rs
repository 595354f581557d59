//! The rule that sorts pods into counted, unready, missing and ignored.

use crate::metric::{Aim, Metric};
use crate::pod::{Phase, PodFacts, ReadyState, Sample};
use crate::policy::{Gate, Settings, Text};
use crate::release::{self, Change, Release};
use crate::request::{PodLevel, RequestProblem};
use crate::time::{Instant, Span};

/// What a pod counts as for one metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Class {
    /// It has a sample, which is part of the average.
    Counted,
    /// It is Pending, or (for `cpu`) not ready or still starting. Before a scale-up, it
    /// is added with zero usage.
    Unready,
    /// It has no sample. For scaling down it is assumed to use its request (or the target), for
    /// scaling up nothing.
    Missing,
    /// It is being deleted or has failed.
    Ignored,
}

impl Class {
    /// Every class, in the order of the enum.
    pub const ALL: [Self; 4] = [Self::Counted, Self::Unready, Self::Missing, Self::Ignored];

    /// The name that records and explanations use.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Counted => "counted",
            Self::Unready => "unready",
            Self::Missing => "missing",
            Self::Ignored => "ignored",
        }
    }
}

/// What `classify` and the sums read of a metric and of the controller's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupRule {
    /// The request to read; `None` for metrics that need none.
    pub request: Option<RequestRule>,
    /// Whether unready and starting pods are left out; only for `cpu`.
    pub readiness: bool,
    /// `--horizontal-pod-autoscaler-cpu-initialization-period`.
    pub cpu_initialization: Span,
    /// `--horizontal-pod-autoscaler-initial-readiness-delay`.
    pub readiness_delay: Span,
}

/// Which request of a pod its usage is divided by.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestRule {
    /// Resource name.
    pub resource: Text,
    /// Container name; `None` means the whole pod.
    pub container: Option<Text>,
    /// Whether `spec.resources` of the pod is read.
    pub pod_level: PodLevel,
    /// The usage assumed for a pod without a sample when scaling down, in percent of its request.
    pub assumed_percent: i64,
}

impl GroupRule {
    /// The rule for `metric` under `settings`.
    pub fn new(metric: &Metric, settings: &Settings) -> Self {
        let request = match (metric.aim(), metric.resource()) {
            (Aim::Utilization(target), Some(resource)) => Some(RequestRule {
                resource: resource.clone(),
                container: metric.container().cloned(),
                pod_level: if settings.gates.has(Gate::PodLevelResources) {
                    PodLevel::Honoured
                } else {
                    PodLevel::Ignored
                },
                assumed_percent: i64::from(target.max(100)),
            }),
            _ => None,
        };
        Self {
            request,
            readiness: metric.resource().is_some_and(|r| **r == *"cpu"),
            cpu_initialization: settings.cpu_initialization,
            readiness_delay: settings.readiness_delay,
        }
    }

    /// The class of a pod in this Kubernetes release.
    ///
    /// Upstream: replica_calculator.go `groupPods`, 1.37.2. Every comparison there is strict: at
    /// equality the pod is counted.
    pub fn classify(
        &self,
        release: Release,
        pod: &PodFacts,
        sample: Option<&Sample>,
        now: Instant,
    ) -> Class {
        let has_ended = pod.phase == Phase::Failed
            || pod.phase == Phase::Succeeded && release.has(Change::SucceededIgnored);
        if pod.terminating || has_ended {
            return Class::Ignored;
        }
        if pod.phase == Phase::Pending {
            return Class::Unready;
        }

        let Some(sample) = sample else {
            return Class::Missing;
        };
        if !self.readiness {
            return Class::Counted;
        }

        let (Some(ready), Some(start)) = (pod.ready, pod.start) else {
            return Class::Unready;
        };

        let not_ready = ready.state == ReadyState::False;
        let unready = if start.plus(self.cpu_initialization) > now {
            let sampled_too_early = sample.timestamp < ready.since.plus(sample.window);
            not_ready || sampled_too_early
        } else {
            let never_ready = start.plus(self.readiness_delay) > ready.since;
            not_ready && never_ready
        };

        if unready {
            Class::Unready
        } else {
            Class::Counted
        }
    }
}

/// One pod as `add` counted it. Pass the same value to `remove`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Pod name.
    pub name: Text,
    /// Its class.
    pub class: Class,
    /// Its sample in thousandths, if it has one.
    pub usage: Option<i64>,
    /// Its request in thousandths; zero if the metric needs none.
    pub request: Result<i64, RequestProblem>,
    /// Whether it is running and ready.
    pub running_and_ready: bool,
}

impl Member {
    /// Sorts a pod and keeps what the sums need.
    pub fn new(
        release: Release,
        rule: &GroupRule,
        pod: &PodFacts,
        sample: Option<&Sample>,
        now: Instant,
    ) -> Self {
        let request = (rule.request.as_ref()).map_or(Ok(0), |rule| {
            release::request::of(&pod.requests, rule, release)
        });
        Self {
            name: pod.name.clone(),
            class: rule.classify(release, pod, sample, now),
            usage: sample.map(|s| s.value),
            request,
            running_and_ready: pod.is_running_and_ready(),
        }
    }
}
