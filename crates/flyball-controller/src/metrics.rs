//! The sources of metric values. Today these are the three metrics APIs of Kubernetes.
//!
//! A source returns what it has read, or an error. It must not fill in a missing value: the decision has its own rules for those.

pub mod apis;
