//! When each autoscaler is synced, and which sync may send a request next.
//!
//! The rules are state machines that take the time as an argument. They must not read an
//! autoscaler's metrics or replica count.

pub(crate) mod adapter_budget;
pub(crate) mod lanes;
pub(crate) mod lateness;
pub(crate) mod limit;
pub(crate) mod overdue;
pub mod queue;
pub mod queue_metrics;
pub(crate) mod waits;
pub mod workqueue;
