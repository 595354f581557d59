//! Simulates how an autoscaler reacts to a load, in virtual time. The decisions are made by the
//! same core as in a cluster.
//!
//! ```text
//! scenario (YAML) ──► World ──► run ──► Figures, and whatever a Watcher records
//!                     loads as tables    │ each second: pods change, results are updated, autoscalers sync
//!                     policies           └ fleet ─► readings ─► core::decide ─► fleet
//! ```
//!
//! The life of pods and their load follow the rules of `flyball_world`, which the plane uses as
//! well. A scenario therefore behaves the same here and in `flyball up`. This crate has no rules of
//! the decision and reads no clock.
//!
//! **Invariant:** the same scenario gives the same output, byte for byte, on any machine and with
//! any number of threads.

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]

pub mod budget;
pub mod carry;
mod demand;
pub mod figures;
mod fleet;
mod input;
pub mod manifests;
pub mod measured;
pub mod merge;
mod number;
pub mod part;
mod readings;
pub mod recording;
pub mod report;
pub mod roll;
pub mod run;
mod scaler;
pub mod scenario;
pub mod seen;
pub mod sweep;
pub mod table;
pub mod text;
pub mod tune;
mod utilization;
pub mod world;

pub use figures::Figures;
pub use flyball_api::InputError;
pub use recording::Recording;
pub use report::Report;
pub use run::run;
pub use scenario::Scenario;
pub use world::World;

/// Seconds since the scenario's start; negative before it.
pub type Second = i32;
