//! The workload controllers of Kubernetes as pure functions on JSON objects. A step reads the
//! objects from a [`view::View`], gets the current time as a parameter, and returns
//! [`view::Write`]s. The caller reports changes to an [`agenda::Agenda`], calls [`react::step`] for
//! each task that is due, and applies the writes.

pub mod agenda;
pub(crate) mod claim;
pub mod deployment;
pub mod draw;
pub mod event;
pub(crate) mod garbage;
pub mod load;
pub mod namespace;
pub mod object;
pub mod odd;
pub(crate) mod owner;
pub mod pod_life;
pub(crate) mod pod_template;
pub mod ranking;
pub mod react;
pub mod replica_set;
pub(crate) mod replication_controller;
pub mod resource_quota;
pub mod selector;
pub(crate) mod stateful_set;
pub(crate) mod suffix;
pub mod view;

#[cfg(any(test, feature = "testing"))]
pub mod testing;
