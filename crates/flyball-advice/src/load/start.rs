//! The replicas with which other settings start. They must be those with which `flyball simulate` starts the changed files, or the
//! printed results would differ from its own.

use flyball_scenario::scenario::load_argument::Wish;
use flyball_sim::start::at_target;
use flyball_sim::world::{Autoscaler, Workload, World};

/// What decides the replicas at second 0.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Start {
    /// The scenario names them.
    #[default]
    Fixed,
    /// They are today's, but at least the minimum.
    AtLeastMinimum,
    /// They just meet the target with the first value of the load.
    AtTarget,
}

impl Start {
    /// The start of manifests with these loads.
    pub fn of_manifests(wishes: &[Wish]) -> Self {
        if wishes
            .iter()
            .any(|wish| wish.first().is_some() || wish.jobs.is_some())
        {
            Self::AtTarget
        } else {
            Self::AtLeastMinimum
        }
    }

    /// The replicas of the autoscaler with this index, if its settings and its pods are those of `new`.
    pub fn replicas_in(self, old: &World, new: &World, index: usize) -> i32 {
        let [(old_pods, old), (new_pods, new)] = [old, new].map(|world| {
            let autoscaler = &world.autoscalers[index];
            (&world.workloads[autoscaler.target], autoscaler)
        });
        if self == Self::AtTarget && at_target(old_pods, old) == old_pods.replicas {
            at_target(new_pods, new)
        } else {
            self.replicas(old_pods, old, new)
        }
    }

    /// The replicas of a workload whose autoscaler `old` is replaced with `new`.
    pub(crate) fn replicas(self, workload: &Workload, old: &Autoscaler, new: &Autoscaler) -> i32 {
        match self {
            Self::Fixed => workload.replicas,
            // Other replicas come from KEDA, which starts at zero or at its paused count.
            Self::AtTarget if at_target(workload, old) == workload.replicas => {
                at_target(workload, new)
            }
            _ if new.policy.min() > old.policy.min() => workload.replicas.max(new.policy.min()),
            _ => workload.replicas,
        }
    }
}
