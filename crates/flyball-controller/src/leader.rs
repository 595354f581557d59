//! Leader election: of several replicas, only the one that holds the Lease acts.
//!
//! A replica must stop writing before it releases the Lease, and as soon as it can't be sure that it still holds it.

pub mod lease;
pub mod lifecycle;
pub mod term;
