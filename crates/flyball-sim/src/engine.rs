//! Runs a prepared world second by second: pods, metrics, syncs and the results of the result.
//!
//! Sweeps and searches run this code millions of times, so it must not parse, format or allocate in
//! each second.

pub(crate) mod assist;
pub(crate) mod carry;
pub(crate) mod clock;
pub(crate) mod demand;
pub mod figures;
pub(crate) mod fleet;
pub(crate) mod input;
pub mod keda;
pub mod queue;
pub(crate) mod readings;
pub mod recording;
pub mod run;
pub(crate) mod scale_down;
pub(crate) mod scaler;
pub mod seen;
pub(crate) mod setup;
pub mod start;
pub mod table;
pub mod timing;
pub mod world;
