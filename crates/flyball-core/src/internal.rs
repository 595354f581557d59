//! Items that only Flyball's own crates use. They promise nothing, and can change in any release.

pub use crate::final_reason::{FinalReason, HasFinalReason};
pub use crate::options::busy::{mentions_unknown_load, waited_for_busy_pods, with_unknown_pods};
