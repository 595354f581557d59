//! Simulates how an autoscaler reacts to a load, in virtual time. The decisions are made by the
//! same core as in a cluster.
//!
//! ```text
//! World ──► run ──► Figures, and whatever a Watcher records
//!            │ each second: pods change, results are updated, autoscalers sync
//!            └ fleet ─► readings ─► core::decide ─► fleet
//! ```
//!
//! `flyball-scenario` makes a world from a file. The life of pods and their load follow the rules of `flyball_workloads`, which the
//! embedded API server uses as well. A scenario therefore behaves the same here and in `flyball up`. This crate has no rules of the
//! decision and reads no clock.
//!
//! Sweeps and searches run this code millions of times, so it must not parse, format or allocate in each second. It is optimized in
//! every build, so a loop over the seconds of a run belongs here. A generic function is compiled in the crate that calls it, and is
//! only as fast as that crate.
//!
//! **Invariant:** the same world gives the same results on any machine.
//!
//! `timing.rs` says where simulated syncs fall, and `figures/mean.rs` has the means over their timings.

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]

pub mod assist;
mod carry;
pub mod clock;
pub mod demand;
pub mod figures;
pub mod fleet;
pub mod idle_usage;
mod input;
pub mod keda;
pub mod number;
pub mod pause;
pub mod pod_details;
pub mod queue;
mod readings;
pub mod recommendations;
pub mod recorded_pods;
pub mod recording;
pub mod run;
pub mod scale_down;
mod scaler;
pub mod seen;
pub mod setup;
pub mod start;
pub mod table;
pub mod timing;
pub mod world;

/// Seconds since the scenario's start; negative before it.
pub type Second = i32;
