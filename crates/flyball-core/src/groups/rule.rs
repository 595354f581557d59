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

    /// Sorts one pod. The second value is the earliest time at which the class may change although
    /// the pod does not.
    ///
    /// Upstream: replica_calculator.go `groupPods`, 1.37.2. Every comparison there is strict: at
    /// equality the pod is counted.
    pub fn classify(
        &self,
        pod: &PodFacts,
        sample: Option<&Sample>,
        now: Instant,
    ) -> (Class, Option<Instant>) {
        self.classify_in(Release::DEFAULT, pod, sample, now)
    }

    /// The class of a pod in this Kubernetes release, and the time at which it may change by
    /// itself.
    pub fn classify_in(
        &self,
        release: Release,
        pod: &PodFacts,
        sample: Option<&Sample>,
        now: Instant,
    ) -> (Class, Option<Instant>) {
        let has_ended = pod.phase == Phase::Failed
            || pod.phase == Phase::Succeeded && release.has(Change::SucceededIgnored);
        if pod.terminating || has_ended {
            return (Class::Ignored, None);
        }
        if pod.phase == Phase::Pending {
            return (Class::Unready, None);
        }

        let Some(sample) = sample else {
            return (Class::Missing, None);
        };
        if !self.readiness {
            return (Class::Counted, None);
        }

        let (Some(ready), Some(start)) = (pod.ready, pod.start) else {
            return (Class::Unready, None);
        };

        let not_ready = ready.state == ReadyState::False;
        let warm_at = start.plus(self.cpu_initialization);
        let (unready, until) = if warm_at > now {
            let sampled_too_early = sample.timestamp < ready.since.plus(sample.window);
            (not_ready || sampled_too_early, Some(warm_at))
        } else {
            let never_ready = start.plus(self.readiness_delay) > ready.since;
            (not_ready && never_ready, None)
        };

        let class = if unready {
            Class::Unready
        } else {
            Class::Counted
        };
        (class, until)
    }
}

/// One pod as `add` counted it. Pass the same value to `remove`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Pod name.
    pub name: Text,
    /// Its class.
    pub class: Class,
    /// The earliest time at which the class may change although the pod does not.
    pub valid_until: Option<Instant>,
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
        let (class, valid_until) = rule.classify_in(release, pod, sample, now);
        let request = (rule.request.as_ref()).map_or(Ok(0), |rule| {
            release::request::of(&pod.requests, rule, release)
        });
        Self {
            name: pod.name.clone(),
            class,
            valid_until,
            usage: sample.map(|s| s.value),
            request,
            running_and_ready: pod.is_running_and_ready(),
        }
    }
}
