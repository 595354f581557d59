//! What is known about an autoscaler, and what follows from it.
//!
//! `status` has what was observed, with `None` for what was not. `last_sync` and `next_sync` derive from it: they run the decision
//! with every history that can't be ruled out, and call certain only what all of them agree on.
//! The other modules read one thing each, such as the events or the owners of pods.

pub(crate) mod assist;
pub(crate) mod doubts;
pub(crate) mod events;
pub(crate) mod harm;
pub(crate) mod helm;
pub(crate) mod keda;
pub(crate) mod last_sync;
pub(crate) mod late;
pub(crate) mod memory_metric;
pub(crate) mod next_sync;
pub(crate) mod onset;
pub(crate) mod owner;
pub(crate) mod pace;
pub mod period;
pub(crate) mod status;
pub(crate) mod swing;
pub mod symptom;
pub(crate) mod usage;
pub(crate) mod witness;
pub(crate) mod writer;
