//! The kinds whose manifests `validate` checks, and the rules for pods and pod templates, which
//! other kinds use as well.

pub mod deployment;
pub mod horizontal_pod_autoscaler;
pub(crate) mod label_selector;
pub(crate) mod pod_resource;
pub mod pod_spec;
pub mod pod_template;
pub mod reading;
pub mod workload;
pub mod workload_status;
