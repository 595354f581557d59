//! The controller: watches HorizontalPodAutoscalers, reads what a decision needs, lets
//! `flyball-core` decide, and writes the result.
//!
//! Each of these folders uses only those before it: `telemetry`, `events`, `schedule` (when to sync), `cache`
//! (watches), `scale`, `metrics`, `sync`, `shadow`, `assist`, `run` and `leader`. `rights` explains a missing permission.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - Which MetricSource serves a metric: `series/source/request.rs`, `metrics/sources/choice.rs`.
//! - The rules of prometheus-adapter: `manifest/adapter/` finds a request's rule and query, `metrics/rules/` lists series and sends it.
//!   Then run `suite adapter`.
//! - When a pod is idle, busy or unknown: `hpa/pod_load.rs`, `sync/idle/load.rs`. Then run `suite scale_down`.
//! - Which reads yield to a busy adapter: `run/syncs.rs`; in assist mode `assist/assisted_hpa.rs` and `assist/scale_down.rs`. Then run
//!   `suite --long busy_adapter`.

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
