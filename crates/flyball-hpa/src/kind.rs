//! The two kinds of HPA: that of Kubernetes, and its twin.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;

/// A kind of HPA.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum Kind {
    /// `autoscaling/v2`, for clusters whose built-in controller is off or is only observed.
    #[default]
    Native,
    /// `autoscaling.flyball.dev/v2`, a copy of the kind for clusters whose built-in controller
    /// cannot be turned off.
    Twin,
}

impl Kind {
    /// The name that kubectl accepts in `NAME/web`.
    pub fn short_name(self) -> &'static str {
        match self {
            Self::Native => "hpa",
            Self::Twin => "fhpa",
        }
    }

    /// API group.
    pub fn group(self) -> &'static str {
        match self {
            Self::Native => "autoscaling",
            Self::Twin => "autoscaling.flyball.dev",
        }
    }

    /// Group and version of the objects.
    pub fn api_version(self) -> &'static str {
        match self {
            Self::Native => "autoscaling/v2",
            Self::Twin => flyball_api::autoscaling::TWIN,
        }
    }
}

/// The kind of an HPA. In lists, only native ones have no `apiVersion`.
pub fn kind_of(hpa: &HorizontalPodAutoscaler) -> Kind {
    if hpa.api_version == Kind::Twin.api_version() {
        Kind::Twin
    } else {
        Kind::Native
    }
}
