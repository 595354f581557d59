//! What is judged: the settings of an autoscaler together with the size of its pods. Its difference from today is the patch.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_core::metric::{Aim, Metric};
use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_sim::world::Autoscaler;
use serde_json::Value;

use crate::evaluate::KnownResults;
use crate::load::Loads;

pub(crate) const MINIMUM: &str = "spec.minReplicas";
pub(crate) const MAXIMUM: &str = "spec.maxReplicas";

/// Fields of an autoscaler with new values, by their paths in an HPA.
pub type Fields = BTreeMap<String, Value>;

/// Stands in for the main container of a workload whose template is not known.
static UNKNOWN_CONTAINER: ContainerResources = ContainerResources {
    name: String::new(),
    cpu_request: 0,
    memory_request: 0,
    cpu_limit: None,
    memory_limit: None,
};

/// One way to run a workload. [`crate::case::Case`] makes them.
#[derive(Clone, Debug)]
pub(crate) struct Candidate {
    /// The fields of the autoscaler that differ from today's. It is empty for a proposal.
    pub set: Fields,
    /// The autoscaler with those fields, or that of the proposal.
    pub autoscaler: Autoscaler,
    /// Without one, the `autoscaler` only stands in for a fixed number of pods: that is its minimum and its maximum.
    pub has_autoscaler: bool,
    /// The requests and limits of each container. The main one is first.
    pub containers: Vec<ContainerResources>,
    /// The manifests of a user, which can differ from today's in any way.
    pub proposal: Option<Arc<Proposal>>,
}

/// The workload that a user's manifests make, with the recorded load.
#[derive(Debug)]
pub(crate) struct Proposal {
    pub workload: ScaledWorkload,
    pub loads: Loads,
    pub known: KnownResults,
}

impl PartialEq for Candidate {
    fn eq(&self, other: &Self) -> bool {
        self.set == other.set
            && self.containers == other.containers
            && self.proposal.is_some() == other.proposal.is_some()
    }
}

impl Candidate {
    /// The requests and limits of the main container.
    pub(crate) fn main(&self) -> &ContainerResources {
        self.containers.first().unwrap_or(&UNKNOWN_CONTAINER)
    }

    /// The same candidate after `resize` has changed its main container.
    pub(crate) fn resized(&self, resize: impl FnOnce(&mut ContainerResources)) -> Self {
        let mut resized = self.clone();
        if let Some(main) = resized.containers.first_mut() {
            resize(main);
        }
        resized
    }

    pub(crate) fn container(&self, name: &str) -> Option<&ContainerResources> {
        self.containers
            .iter()
            .find(|container| container.name == name)
    }

    pub(crate) fn minimum(&self) -> i32 {
        self.autoscaler.policy.min()
    }

    pub(crate) const fn maximum(&self) -> i32 {
        self.autoscaler.policy.replicas_max
    }

    /// The metrics of the autoscaler that read `cpu` or `memory`.
    pub(crate) fn metrics_of(&self, resource: &'static str) -> impl Iterator<Item = &Metric> {
        let metrics = self
            .autoscaler
            .policy
            .metrics
            .iter()
            .map(|metric| &**metric);
        metrics.filter(move |metric| reads(metric, resource))
    }

    /// The containers whose usage a metric of CPU or memory adds up.
    pub(crate) fn measured_by(&self, metric: &Metric) -> impl Iterator<Item = &ContainerResources> {
        let named = metric.container();
        let all = self.containers.iter();
        all.filter(move |container| named.is_none_or(|name| **name == *container.name))
    }

    pub(crate) fn scales_on(&self, resource: &'static str) -> bool {
        self.metrics_of(resource).next().is_some()
    }

    /// Whether more CPU usage adds pods.
    pub(crate) fn has_cpu_target(&self) -> bool {
        self.has_autoscaler && self.scales_on("cpu")
    }

    /// The CPU targets that are a percentage of the request.
    pub(crate) fn cpu_utilizations(&self) -> impl Iterator<Item = i32> {
        self.metrics_of("cpu")
            .filter_map(|metric| match metric.aim() {
                Aim::Utilization(percent) => Some(percent),
                _ => None,
            })
    }
}

/// Whether a metric is the usage of `cpu` or `memory`.
pub(crate) fn reads(metric: &Metric, resource: &str) -> bool {
    metric.resource().is_some_and(|name| &**name == resource)
}
