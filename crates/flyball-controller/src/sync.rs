//! One sync of one autoscaler: read (`gather`), decide (`flyball-core`), write (`act`), report. `reconcile/attempt.rs` has the order.
//!
//! Only `act` writes to the cluster, and with their flags `idle` and `history`. No rule of the decision belongs here.

pub mod act;
mod all_metrics;
pub(crate) mod built_in_status;
pub(crate) mod built_in_syncs;
pub mod gather;
pub(crate) mod history;
pub(crate) mod idle;
pub(crate) mod other_controller;
pub(crate) mod period_events;
pub mod reconcile;
pub mod remembered;
pub mod report;
pub(crate) mod scale_down_memory;
pub mod status_pace;
pub(crate) mod twin_conflict;
