//! The paths under which `flyball_manifest::{objects, keda}` were released.

pub use flyball_manifest::keda;
pub use flyball_manifest::objects::{AUTOSCALER, Contents, NO_KIND, NO_KIND_HELP, Object};
