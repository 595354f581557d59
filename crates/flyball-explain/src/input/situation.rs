//! What one sync sees: the autoscaler, its target, the pods, the answers of the metrics APIs, the controller's settings and
//! what it remembers. It can come from files, a cluster or a record; `bundle` makes one from files.

use std::collections::BTreeMap;

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_api::options::{Annotated, Options};
use flyball_api::pod::{Pod, PodSpec};
use flyball_api::scale::Scale;
use flyball_core::failure::ScaleProblem;
use flyball_core::history::History;
use flyball_core::time::{Instant, Span};
use flyball_hpa::settings::Controller;
use flyball_hpa::shown::status_manager;
use flyball_hpa::writer::Writer;

use crate::input::rescales::Rescales;
use crate::input::served::Served;

/// Everything that one sync sees, and what is around it.
#[derive(Clone, Debug)]
pub struct Situation {
    /// When the sync runs.
    pub now: Instant,
    /// The autoscaler as the API server stores it, defaults included.
    pub hpa: HorizontalPodAutoscaler,
    /// How the controller is set up.
    pub controller: Controller,
    /// What earlier syncs left in the controller's memory.
    pub memory: Memory,
    /// The scale of the target, or why it can't be read.
    pub scale: Result<Scale, ScaleProblem>,
    /// The pods that the selector of the scale matches, by name.
    pub pods: Vec<Pod>,
    /// What the metrics APIs answer.
    pub served: Served,
    /// Objects that matter to the explanation alone.
    pub around: Around,
}

impl Situation {
    /// The time between two syncs of this autoscaler: its own period, or that of the controller.
    pub fn sync_period(&self) -> Span {
        let own = own_period(&self.hpa);
        own.map_or(self.controller.sync_period, |seconds| {
            Span::seconds(seconds.into())
        })
    }
}

/// The sync period of an autoscaler in seconds, if it has one that its controller obeys. The built-in controller doesn't
/// read the annotation. This is what the object alone shows; `evidence::period` adds its events.
pub(crate) fn own_period(hpa: &HorizontalPodAutoscaler) -> Option<i32> {
    match status_manager(hpa) {
        manager if Writer::of(manager) == Writer::BuiltIn => hpa.spec.sync_period_seconds,
        _ => Options::of(hpa).sync_period_seconds,
    }
}

/// Whether Flyball's controller syncs the autoscaler, which decides by its own profile whatever the cluster's release is.
pub(crate) fn is_of_flyball(hpa: &HorizontalPodAutoscaler) -> bool {
    hpa.api_version == TWIN || status_manager(hpa) == Some("flyball")
}

/// Whether the autoscaler has the annotation and the policy that leave scale-down to assist mode.
pub(crate) fn leaves_scale_down(hpa: &HorizontalPodAutoscaler) -> bool {
    !is_of_flyball(hpa) && ManagedScaleDown::of(&Annotated::of(hpa)).is_some()
}

/// What the controller remembers of earlier syncs.
#[derive(Clone, Debug, Default)]
pub enum Memory {
    /// It can't be read: the built-in controller of Kubernetes shows it to nobody. The decision is then the one of a
    /// controller that has just started.
    #[default]
    Unknown,
    /// Recommendations and changes of size of earlier syncs.
    Known(History),
}

impl Memory {
    /// What the decision starts from.
    pub fn history(&self) -> History {
        match self {
            Self::Unknown => History::default(),
            Self::Known(history) => history.clone(),
        }
    }
}

/// Objects beside the ones that a sync reads.
#[derive(Clone, Debug, Default)]
pub struct Around {
    /// Every autoscaler whose selector matches one of the pods, this one included, as `namespace/name`, sorted.
    pub claimants: Vec<String>,
    /// The target itself, if it has a pod template.
    pub template: Option<PodSpec>,
    /// VerticalPodAutoscalers that change a request of which the autoscaler computes a percentage.
    pub verticals: Vec<String>,
    /// Who owns a ReplicaSet, as `Kind/name`, by the name of the ReplicaSet.
    pub replica_sets: BTreeMap<String, String>,
    /// `apiVersion` of a target of the same kind and name in another group, if the target itself doesn't exist.
    pub other_group: Option<String>,
    /// Whether the objects are from files without any workload.
    pub lacks_targets: bool,
    /// How often the size has changed lately.
    pub rescales: Rescales,
}
