//! What operators read from a running controller: Prometheus metrics and probes.
//!
//! Nothing here may delay or change a sync.

pub mod admin;
pub(crate) mod held_scale_downs;
pub mod monitor;
mod scale_downs;
