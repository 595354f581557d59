//! The values that the search for sizes can change: the minimum, and the requests and limits of each container.

use flyball_manifest::scaled_workload::container::ContainerResources;
use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::float;
use flyball_text::words::harmless;

use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::record::memory::memory_in_words;

/// A request or a limit. CPU is in thousandths of a core, and memory in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "`words` says what they are")]
pub enum Resource {
    CpuRequest,
    MemoryRequest,
    CpuLimit,
    MemoryLimit,
}

/// One value of a workload's size.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SizedValue {
    /// `spec.minReplicas` of its autoscaler.
    Minimum,
    /// A resource of the container with this name.
    Container(String, Resource),
}

impl Resource {
    /// In the order in which answers name them.
    pub const ALL: [Self; 4] = [
        Self::CpuRequest,
        Self::MemoryRequest,
        Self::CpuLimit,
        Self::MemoryLimit,
    ];

    /// Its path below `resources`.
    pub const fn path(self) -> &'static str {
        match self {
            Self::CpuRequest => "requests.cpu",
            Self::MemoryRequest => "requests.memory",
            Self::CpuLimit => "limits.cpu",
            Self::MemoryLimit => "limits.memory",
        }
    }

    /// Such as `CPU request`.
    pub const fn words(self) -> &'static str {
        match self {
            Self::CpuRequest => "CPU request",
            Self::MemoryRequest => "memory request",
            Self::CpuLimit => "CPU limit",
            Self::MemoryLimit => "memory limit",
        }
    }

    /// Its amount in a container; 0 if it is not set.
    pub fn of(self, container: &ContainerResources) -> i64 {
        match self {
            Self::CpuRequest => container.cpu_request,
            Self::MemoryRequest => container.memory_request,
            Self::CpuLimit => container.cpu_limit.unwrap_or(0),
            Self::MemoryLimit => container.memory_limit.unwrap_or(0),
        }
    }

    /// An amount as a quantity, such as `250m` or `512Mi`.
    pub fn quantity(self, amount: i64) -> String {
        match self {
            _ if amount == 0 => "0".to_owned(),
            Self::CpuRequest | Self::CpuLimit => written(float(amount)),
            Self::MemoryRequest | Self::MemoryLimit => memory_in_words(float(amount)),
        }
    }

    const fn set(self, container: &mut ContainerResources, amount: i64) {
        match self {
            Self::CpuRequest => container.cpu_request = amount,
            Self::MemoryRequest => container.memory_request = amount,
            Self::CpuLimit => container.cpu_limit = Some(amount),
            Self::MemoryLimit => container.memory_limit = Some(amount),
        }
    }
}

impl SizedValue {
    /// Whether a lower one leaves the pods less CPU.
    pub const fn is_of_cpu(&self) -> bool {
        matches!(
            self,
            Self::Minimum | Self::Container(_, Resource::CpuRequest | Resource::CpuLimit)
        )
    }

    /// Such as `the CPU request of the container app`.
    pub(crate) fn words(&self) -> String {
        match self {
            Self::Minimum => "the minimum".to_owned(),
            Self::Container(name, resource) => format!(
                "the {} of the container {}",
                resource.words(),
                harmless(name)
            ),
        }
    }

    /// An amount as a manifest has it.
    pub(crate) fn quantity(&self, amount: i64) -> String {
        match self {
            Self::Minimum => amount.to_string(),
            Self::Container(_, resource) => resource.quantity(amount),
        }
    }
}

impl Candidate {
    /// 0 if it has no such container, or that value is not set.
    pub(crate) fn value(&self, value: &SizedValue) -> i64 {
        match value {
            SizedValue::Minimum => self.minimum().into(),
            SizedValue::Container(name, resource) => self
                .container(name)
                .map_or(0, |container| resource.of(container)),
        }
    }

    /// The same candidate with another amount for one container.
    pub(crate) fn with_resource(&self, container: &str, resource: Resource, amount: i64) -> Self {
        let mut new = self.clone();
        if let Some(container) = new.containers.iter_mut().find(|own| own.name == container) {
            resource.set(container, amount);
        }
        new
    }
}

impl Case {
    /// The candidate with a value of at least this amount.
    pub(crate) fn with_at_least(
        &self,
        candidate: &Candidate,
        value: &SizedValue,
        amount: i64,
    ) -> Candidate {
        let amount = amount.max(candidate.value(value));
        match value {
            SizedValue::Minimum => {
                let minimum = amount
                    .try_into()
                    .unwrap_or(i32::MAX)
                    .min(candidate.maximum());
                self.with_bounds(candidate, minimum, candidate.maximum())
            }
            SizedValue::Container(name, resource) => {
                candidate.with_resource(name, *resource, amount)
            }
        }
    }
}
