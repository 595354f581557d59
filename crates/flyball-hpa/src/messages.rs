//! Messages that the controller writes and the CLI parses. The two can be of different releases, and bundles store the messages, so
//! change them only compatibly. The same holds for those in `trial.rs`, `outdated.rs` and `flyball_core::options::messages`.

pub mod heartbeat;
pub mod late_syncs;
pub mod period_events;
