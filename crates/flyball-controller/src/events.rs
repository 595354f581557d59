//! Kubernetes events about autoscalers: their form, how repeated ones are combined, and how they are written.
//!
//! A sync never waits for an event. If the server is slow, events are dropped.

pub(crate) mod correlator;
pub mod event;
pub(crate) mod reminders;
pub mod sink;
