//! The new requests and limits of one container.

use flyball_manifest::scaled_workload::container::{ContainerResources, WorkloadContainer};
use serde::{Deserialize, Serialize};

use super::{FromTo, changed};
use crate::sized_value::Resource;

/// A value that stays is `None`, and one that was not set is `0`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContainerSizes {
    /// Its name.
    pub container: String,
    /// Whether the template has it among the `initContainers`, as a native sidecar.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_init_container: bool,
    /// Its CPU request.
    pub request: Option<FromTo<String>>,
    /// Its memory request.
    pub memory: Option<FromTo<String>>,
    /// Its CPU limit, which is only ever raised.
    pub cpu_limit: Option<FromTo<String>>,
    /// Its memory limit, which is only ever raised.
    pub memory_limit: Option<FromTo<String>>,
}

impl ContainerSizes {
    pub(super) fn new(today: &WorkloadContainer, new: &ContainerResources) -> Self {
        let [request, memory, cpu_limit, memory_limit] = Resource::ALL.map(|resource| {
            let amounts = changed(resource.of(&today.resources), resource.of(new))?;
            Some(FromTo {
                from: resource.quantity(amounts.from),
                to: resource.quantity(amounts.to),
            })
        });
        Self {
            container: new.name.clone(),
            is_init_container: today.is_init_container,
            request,
            memory,
            cpu_limit,
            memory_limit,
        }
    }

    /// Each value that changes.
    pub fn changes(&self) -> impl Iterator<Item = (Resource, &FromTo<String>)> {
        let amounts = [
            &self.request,
            &self.memory,
            &self.cpu_limit,
            &self.memory_limit,
        ];
        Resource::ALL
            .into_iter()
            .zip(amounts)
            .filter_map(|(resource, amount)| Some((resource, amount.as_ref()?)))
    }

    /// The field of a pod's `spec` that lists it.
    pub const fn list(&self) -> &'static str {
        if self.is_init_container {
            "initContainers"
        } else {
            "containers"
        }
    }
}
