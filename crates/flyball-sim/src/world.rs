//! All inputs of a run, prepared: loads as tables, and autoscalers as policies of the core.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::{Annotated, Options};
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::pod::availability::Availability;
use flyball_api::selector::Selector;
use flyball_core::policy::{Policy, Settings, Text};
use flyball_core::request::{PodLevel, PodRequests};
use flyball_core::time::Instant;
use flyball_hpa::assist::Way;
use flyball_workloads::deployment::rollout::Bounds;
use flyball_workloads::load::Load;
use flyball_workloads::load::sample::Scrape;
use flyball_workloads::pod_life::pace::Pace;
use serde_json::Value;

use crate::Second;
use crate::keda::Plan;
use crate::number::{float, second};
use crate::scale_down;
use crate::setup::Setup;
use crate::table::Loads;
use crate::timing::Timing;

/// The start of every scenario: 2026-01-01T00:00:00Z. It is a multiple of any scrape interval that
/// divides a day.
pub const START: Instant = Instant(1_767_225_600_000);

/// Workloads and their autoscalers.
#[derive(Clone, Debug)]
pub struct World {
    /// The last second of the run.
    pub end: Second,
    /// The workloads. Autoscalers refer to them by index.
    pub workloads: Vec<Arc<Workload>>,
    /// The autoscalers, in the order in which they sync if several are due.
    pub autoscalers: Vec<Autoscaler>,
}

/// A workload with its pods and loads.
#[derive(Clone, Debug)]
pub struct Workload {
    /// Its namespace.
    pub namespace: Text,
    /// Its name.
    pub name: Text,
    /// Its kind, such as Deployment.
    pub kind: Text,
    /// Whether pods are created one after another, as in a StatefulSet.
    pub is_ordered: bool,
    /// The labels of its pods.
    pub labels: BTreeMap<String, String>,
    /// The selector for its pods, as in the `scale` subresource.
    pub selector: Selector,
    /// The number of pods at the start. They have been ready for a long time.
    pub replicas: i32,
    /// The requests of a pod.
    pub requests: Arc<PodRequests>,
    /// The containers, with their parts of the pod's usage.
    pub containers: Vec<Container>,
    /// The times that a new pod takes.
    pub pace: Pace,
    /// The seconds at which new versions are rolled out.
    pub rollouts: Vec<Second>,
    /// `spec.minReadySeconds`.
    pub min_ready: Second,
    /// The Deployment, for its update strategy.
    pub manifest: Arc<Value>,
    /// Where the syncs of its autoscalers fall.
    pub timing: Timing,
    /// What limits a lower minimum.
    pub availability: Availability,
    /// The number of pods that a ResourceQuota allows.
    pub quota: Option<i32>,
    /// The name of its nodes, if it shares them with other workloads.
    pub pool: Option<Text>,
    /// The time in seconds from the deletion of a pod until it is gone.
    pub stop: Second,
    /// How its metrics are collected.
    pub scrape: Scrape,
    /// Its loads.
    pub loads: Loads,
    /// The load with its queues and retries, for which each second depends on the previous one;
    /// `None` if it has neither.
    pub carries: Option<Arc<Load>>,
}

/// One container of a pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Container {
    /// Its name.
    pub name: Text,
    /// Its part of the pod's usage, relative to the sum over all containers.
    pub part: i64,
    /// Its cpu limit in thousandths.
    pub cpu_limit: Option<i64>,
}

/// An autoscaler.
#[derive(Clone, Debug)]
pub struct Autoscaler {
    /// The object, with defaults.
    pub hpa: Arc<HorizontalPodAutoscaler>,
    /// The policy of the core, with the controller's settings.
    pub policy: Policy,
    /// Seconds between two syncs.
    pub period: Second,
    /// Seconds between two syncs if the object doesn't set them.
    pub default_period: Second,
    /// The index of the workload that it scales.
    pub target: usize,
    /// What KEDA does alongside it, if it belongs to a ScaledObject.
    pub keda: Option<Arc<Plan>>,
    /// Set if the built-in controller syncs it, and Flyball only assists.
    pub(crate) assist: Option<Way>,
    /// Another autoscaler whose targets are used for the results. Without it, settings with
    /// different targets could not be compared.
    pub measure: Option<Arc<Self>>,
}

impl Workload {
    /// The limits of a rollout with this replica count.
    pub(crate) fn bounds(&self, replicas: i32) -> Bounds {
        Bounds::sized(&self.manifest, replicas.into())
    }

    /// The cpu that a pod can use, in thousandths of a core: the limits of its containers, or the
    /// request of a container without a limit.
    pub fn cpu_capacity(&self) -> i64 {
        let request = self
            .requests
            .of(&"cpu".into(), None, PodLevel::Honoured)
            .unwrap_or(0);
        self.cpu_limit().unwrap_or(request)
    }

    /// The CPU limit of a pod, in thousandths of a core.
    pub fn cpu_limit(&self) -> Option<i64> {
        self.containers.iter().map(|it| it.cpu_limit).sum()
    }
}

impl Container {
    /// `shares` are those that the load names.
    pub fn all(pod: &AdmittedPod, shares: &BTreeMap<String, u32>) -> Vec<Self> {
        let all = pod.shares(shares).into_iter().map(|share| Self {
            name: share.name.into(),
            part: share.part,
            cpu_limit: share.cpu_limit,
        });
        all.collect()
    }

    /// How many times as much a pod uses as its container of this name; 1 if there is none, or if it uses nothing.
    pub fn pod_factor(all: &[Self], name: Option<&str>) -> f64 {
        let own = all.iter().find(|it| Some(&*it.name) == name && it.part > 0);
        own.map_or(1.0, |own| {
            all.iter().map(|it| float(it.part)).sum::<f64>() / float(own.part)
        })
    }
}

impl Autoscaler {
    /// `target` is the index of its workload. This is the only reader of the [`Setup`] of a running autoscaler.
    pub fn new(
        hpa: HorizontalPodAutoscaler,
        settings: &Settings,
        default_period: Second,
        target: usize,
    ) -> Self {
        let Setup { keda, assist, .. } = Setup::of(&hpa);
        Self {
            policy: scale_down::policy(&hpa, keda.as_ref(), settings, default_period),
            period: Options::of(&hpa)
                .sync_period_seconds
                .unwrap_or(default_period),
            hpa: Arc::new(hpa),
            default_period,
            target,
            keda: keda.map(Arc::new),
            assist,
            measure: None,
        }
    }

    /// An autoscaler with another HPA, but the same target and controller settings.
    #[must_use]
    pub fn with(&self, hpa: HorizontalPodAutoscaler) -> Self {
        Self {
            measure: self.measure.clone(),
            ..Self::new(hpa, &self.policy.settings, self.default_period, self.target)
        }
    }

    /// The options that take effect, and the problems of the others.
    pub(crate) fn options(&self) -> Annotated {
        scale_down::effective_options(&self.hpa)
    }

    /// Whether Flyball scales it down, alongside the built-in controller.
    pub fn has_managed_scale_down(&self) -> bool {
        scale_down::is_managed(&self.hpa)
    }
}

impl World {
    /// A copy in which each load that pods share is so many times as high.
    #[must_use]
    pub fn with_load_times(&self, factor: f64) -> Self {
        let mut copy = self.clone();
        for workload in &mut copy.workloads {
            let loads = &mut Arc::make_mut(workload).loads;
            loads.change(|table| table.times(factor));
        }
        copy
    }

    /// A copy that shares no reference counts with the original, so that two threads don't slow
    /// each other down.
    #[must_use]
    pub fn unshared(&self) -> Self {
        let mut copy = self.clone();
        for autoscaler in &mut copy.autoscalers {
            for metric in &mut autoscaler.policy.metrics {
                *metric = Arc::new((**metric).clone());
            }
            if let Some(measure) = &mut autoscaler.measure {
                *measure = Arc::new((**measure).clone());
            }
        }
        copy
    }
}

impl World {
    /// A copy with loads that differ by up to 5% of their largest value in each minute.
    #[must_use]
    pub fn varied(&self, seed: u64) -> Self {
        let mut copy = self.clone();
        for (index, workload) in copy.workloads.iter_mut().enumerate() {
            // Queues and retries are computed from the original load, so these workloads stay the
            // same.
            if workload.carries.is_none() {
                let mut varied = Workload::clone(workload);
                varied.loads.vary(seed.wrapping_mul(1000) + index as u64);
                *workload = Arc::new(varied);
            }
        }
        copy
    }
}

/// The time of a second.
pub fn instant(second: Second) -> Instant {
    Instant(START.0 + i64::from(second) * 1000)
}

/// The second of a time in milliseconds.
pub(crate) fn second_of(at_ms: i64) -> Second {
    second((at_ms - START.0).div_euclid(1000))
}
