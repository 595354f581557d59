//! What pods cost: their time, weighted by their requests relative to today's. The price of a pod is in `yardstick.rs`.

use std::str::FromStr;

use flyball_api::InputError;
use flyball_api::pod::admitted::{AdmittedPod, ResourceBound};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::number::float;
use crate::world::World;

/// So much memory costs about as much as one core at the large cloud providers.
const GIB_PER_CORE: f64 = 8.0;

const BYTES_PER_GIB: f64 = 1_073_741_824.0;

/// The hours of an average month.
pub const MONTH_HOURS: f64 = 730.0;

/// The prices for one hour, in any currency: `core=0.03,gib=0.004`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct UnitPrices {
    /// That of a requested core.
    pub core: f64,
    /// That of a requested GiB of memory.
    pub gib: f64,
}

impl FromStr for UnitPrices {
    type Err = InputError;

    fn from_str(text: &str) -> Result<Self, InputError> {
        let price = |unit: &str| {
            let mut pairs = text.split(',').filter_map(|it| it.split_once('='));
            let (_, number) = pairs.find(|(name, _)| name.trim().eq_ignore_ascii_case(unit))?;
            number
                .trim()
                .parse()
                .ok()
                .filter(|it| (0.0..1e12).contains(it))
        };

        match (price("core"), price("gib"), text.split(',').count()) {
            (Some(core), Some(gib), 2) if core + gib > 0.0 => Ok(Self { core, gib }),
            _ => Err(
                "write the prices of a core and of a GiB for one hour, as in core=0.032,gib=0.004"
                    .into(),
            ),
        }
    }
}

/// What all containers of a pod request.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct PodSize {
    /// CPU.
    pub cores: f64,
    /// Memory.
    pub bytes: f64,
}

/// What the pods of a run have reserved.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Requested {
    /// CPU.
    pub core_hours: f64,
    /// Memory.
    pub gib_hours: f64,
    /// The cost, in hours of a pod with today's requests.
    pub weighted_pod_hours: f64,
}

impl PodSize {
    /// The size of the pods of a Deployment or a similar workload.
    pub fn of_manifest(workload: &Value) -> Self {
        Self::of(&AdmittedPod::of_template(workload, []))
    }

    /// The size of a pod.
    pub fn of(pod: &AdmittedPod) -> Self {
        let total =
            |resource| float(pod.total(ResourceBound::Request, resource).unwrap_or(0)) / 1000.0;

        Self {
            cores: total("cpu"),
            bytes: total("memory"),
        }
    }

    /// The size of the pods that the autoscaler with this index scales.
    pub fn of_target(world: &World, autoscaler: usize) -> Self {
        Self::of_manifest(&world.workloads[world.autoscalers[autoscaler].target].manifest)
    }

    /// Its memory in GiB.
    pub fn gib(self) -> f64 {
        self.bytes / BYTES_PER_GIB
    }

    /// The cores that cost as much.
    pub fn weight(self) -> f64 {
        self.cores + self.gib() / GIB_PER_CORE
    }

    /// What these pods reserve in so many pod-hours. Pods without requests are not free, so then only the time counts.
    pub fn requested(self, pod_hours: f64, today: Self) -> Requested {
        let [new, old] = [self, today].map(Self::weight);
        let weight = if new > 0.0 && old > 0.0 {
            new / old
        } else {
            1.0
        };

        Requested {
            core_hours: pod_hours * self.cores,
            gib_hours: pod_hours * self.gib(),
            weighted_pod_hours: pod_hours * weight,
        }
    }
}
