//! The roles in which a controller runs, and the files that grant each its permissions. The table of permissions is in
//! `flyball_hpa::permissions`. [`MissingRights`] explains a request that was refused.

use flyball_hpa::kind::Kind;
use flyball_hpa::permissions::{Right, Source};

use crate::config::Mode;

#[cfg(test)]
mod chart;
#[cfg(test)]
mod manifest;
mod missing;
mod request;

pub use missing::MissingRights;

/// A way to run the controller. Each has its own file in `deploy/rbac`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// `--kinds=native`
    Native,
    /// `--kinds=twin`
    Twin,
    /// `--mode=shadow`, for both kinds
    Shadow,
}

impl Role {
    /// The role of a controller with these flags. A controller for both kinds needs two roles; this
    /// returns the first.
    pub fn of(mode: Mode, kinds: &[Kind]) -> Self {
        match mode {
            Mode::Shadow => Self::Shadow,
            Mode::Act | Mode::Assist { .. } if kinds.contains(&Kind::Native) => Self::Native,
            Mode::Act | Mode::Assist { .. } => Self::Twin,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Native => "native",
            Self::Twin => "twin",
            Self::Shadow => "shadow",
        }
    }
}

/// The namespaces in which a controller scales.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// All namespaces.
    Cluster,
    /// The namespaces in `--namespaces`.
    Namespaces,
}

impl Reach {
    /// The reach of a controller with this value of `--namespaces`.
    pub fn of(namespaces: &[String]) -> Self {
        if namespaces.is_empty() {
            Self::Cluster
        } else {
            Self::Namespaces
        }
    }

    /// The file in `deploy/rbac` that grants a permission to a role; `None` if the user has to
    /// grant it.
    fn file(self, right: &Right, role: Role) -> Option<String> {
        let role = match (role, right.kind) {
            (Role::Native, Some(Kind::Twin)) => Role::Twin,
            _ => role,
        };
        match right.source {
            Source::Kubernetes | Source::User => None,
            Source::LeaseNamespace if self == Self::Namespaces => Some(self.path("account")),
            Source::LeaseNamespace | Source::Files => Some(self.path(role.name())),
        }
    }

    fn path(self, name: &str) -> String {
        let folder = match self {
            Self::Cluster => "cluster",
            Self::Namespaces => "namespace",
        };
        format!("deploy/rbac/{folder}/{name}.yaml")
    }
}
