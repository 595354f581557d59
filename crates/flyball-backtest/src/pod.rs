//! The requests and limits of a pod that Prometheus records, in cores and bytes.

use flyball_api::pod::admitted::{AdmittedPod, ResourceBound};
use serde::{Deserialize, Serialize};

/// What a container asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Amount {
    CpuRequest,
    CpuLimit,
    MemoryRequest,
    MemoryLimit,
}

impl Amount {
    /// The amount of one container, or of the pod if `container` is empty. `None` if a container lacks it.
    pub(crate) fn of(self, pod: &AdmittedPod, container: &str) -> Option<f64> {
        let container = Some(container).filter(|name| !name.is_empty());
        let milli = match self.place() {
            (ResourceBound::Request, resource) => pod.request(resource, container),
            (ResourceBound::Limit, resource) => pod.limit(resource, container),
        };

        milli.filter(|it| *it > 0).map(|it| it as f64 / 1000.0)
    }

    pub(crate) fn set(self, pod: &mut AdmittedPod, container: &str, value: f64) {
        let (bound, resource) = self.place();
        pod.set(container, bound, resource, Some(milli(value)));
    }

    const fn place(self) -> (ResourceBound, &'static str) {
        match self {
            Self::CpuRequest => (ResourceBound::Request, "cpu"),
            Self::CpuLimit => (ResourceBound::Limit, "cpu"),
            Self::MemoryRequest => (ResourceBound::Request, "memory"),
            Self::MemoryLimit => (ResourceBound::Limit, "memory"),
        }
    }
}

pub(crate) fn milli(amount: f64) -> i64 {
    (amount * 1000.0).round() as i64
}
