//! What an explanation is made from: objects from files, pasted output of kubectl, and the responses of the metrics APIs.
//!
//! Everything arrives as values. Nothing here reads a file or sends a request.

pub mod api_service;
pub mod bundle;
pub(crate) mod describe;
pub(crate) mod edit;
pub mod export;
pub mod files;
pub(crate) mod gaps;
pub mod inputs;
pub(crate) mod metric_error;
pub(crate) mod paste;
pub mod question;
pub(crate) mod rescales;
pub mod served;
pub mod situation;
pub(crate) mod sources;
pub mod trigger;
pub mod unanswered;
pub mod unread;

/// The annotation with the number of a ReplicaSet's revision. A Deployment has that of its newest one.
pub(crate) const REVISION: &str = "deployment.kubernetes.io/revision";
