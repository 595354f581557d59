//! Items that only Flyball's own crates use. They promise nothing, and can change in any release.

pub use crate::final_reason::{FinalReason, HasFinalReason};
pub use crate::options::busy::{waited_for_busy_pods, with_unknown_pods};
pub use crate::options::messages::{
    mentions_unknown_load, replicas_without_options, unknown_load, what_options_require,
};
