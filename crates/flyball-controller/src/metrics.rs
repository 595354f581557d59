//! The sources of metric values. These are the three metrics APIs of Kubernetes, Prometheus, and the pods themselves.
//!
//! A source returns what it has read, or an error. It must not fill in a missing value: the decision has its own rules for those.

pub mod apis;
pub mod rules;
pub mod sources;
pub mod totals;
