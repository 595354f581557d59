//! The controller: watches HorizontalPodAutoscalers, reads what a decision needs, lets
//! `flyball-core` decide, and writes the result.
//!
//! Each of these folders uses only those before it: `telemetry`, `events`, `schedule` (when to sync), `cache`
//! (watches), `scale`, `metrics`, `sync`, `shadow`, `assist`, `run` and `leader`. `rights` explains a missing permission.

pub mod assist;
pub mod cache;
pub mod config;
pub mod events;
pub mod key;
pub mod leader;
pub mod metrics;
pub mod rights;
pub mod run;
pub mod scale;
pub mod schedule;
pub mod shadow;
pub mod sync;
pub mod telemetry;
