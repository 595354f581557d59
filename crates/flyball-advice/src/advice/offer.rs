//! The offer of a first HPA. It is never written, because a deploy that still sets `replicas` would undo its work.

use flyball_sim::number::float;
use serde::{Deserialize, Serialize};

use crate::candidate::Candidate;
use crate::case::Case;
use crate::cost::mean_pods;
use crate::propose::first_autoscaler;
use crate::rules::change::Change;

/// An HPA on CPU for a workload that has its advised sizes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Offer {
    /// `spec.minReplicas`.
    pub minimum: i32,
    /// `spec.maxReplicas`.
    pub maximum: i32,
    /// The target utilization of CPU.
    pub target_percent: i32,
    /// The replicas that the workload has today.
    pub replicas: i32,
    /// The mean number of pods with the HPA.
    pub pods: f64,
    /// The part of the cost that it saves on top of the sizes.
    pub saved_percent: f64,
    /// The subjects that the input can't show, although a rule would check them.
    pub not_checked: Vec<String>,
}

impl Offer {
    pub(super) fn new(case: &Case, sized: &Candidate) -> Option<Self> {
        let new = first_autoscaler::propose(case, sized)?;
        let usage = case.usage(&new);
        let part = float(usage.pod_seconds) / float(case.usage(sized).pod_seconds.max(1));

        Some(Self {
            minimum: new.minimum(),
            maximum: new.maximum(),
            target_percent: new.cpu_utilizations().next()?,
            replicas: sized.minimum(),
            pods: (100.0 * mean_pods(&usage)).round() / 100.0,
            saved_percent: (1000.0 * (1.0 - part)).round() / 10.0,
            not_checked: Change::advised(case, sized, &new).not_checked(),
        })
    }
}
