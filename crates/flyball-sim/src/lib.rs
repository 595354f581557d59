//! Simulates how an autoscaler reacts to a load, in virtual time. The decisions are made by the
//! same core as in a cluster.
//!
//! ```text
//! scenario (YAML) ──► World ──► run ──► Figures, and whatever a Watcher records
//!                     loads as tables    │ each second: pods change, results are updated, autoscalers sync
//!                     policies           └ fleet ─► readings ─► core::decide ─► fleet
//! ```
//!
//! The life of pods and their load follow the rules of `flyball_workloads`, which the embedded API
//! server uses as well. A scenario therefore behaves the same here and in `flyball up`. This crate
//! has no rules of the decision and reads no clock.
//!
//! **Invariant:** the same scenario gives the same output, byte for byte, on any machine and with
//! any number of threads.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - A lower minimum: `tune/study/minimum.rs` searches it, and `api/pod/availability.rs` has the rules on budgets, rollouts and zones. Then
//!   run `suite past/savings`.
//! - Where simulated syncs fall, and the means over their timings: `engine/timing.rs`, `engine/figures/mean.rs`.
//!
//! # Example
//!
//! The pods use three cores together. Each requests one core, and the target is 50%.
//!
//! ```
//! use flyball_sim::output::report::Report;
//! use flyball_sim::scenario::read::Document;
//!
//! let text = "
//! duration: 5m
//! workloads:
//! - load: {cpu: 3}
//!   deployment:
//!     apiVersion: apps/v1
//!     kind: Deployment
//!     metadata: {name: web}
//!     spec:
//!       selector: {matchLabels: {app: web}}
//!       template:
//!         metadata: {labels: {app: web}}
//!         spec:
//!           containers:
//!           - {name: app, image: web, resources: {requests: {cpu: 1}}}
//!   hpa:
//!     apiVersion: autoscaling/v1
//!     kind: HorizontalPodAutoscaler
//!     metadata: {name: web}
//!     spec:
//!       scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
//!       maxReplicas: 10
//!       targetCPUUtilizationPercentage: 50
//! ";
//!
//! // A scenario can name CSV files with measured loads. The caller opens them.
//! let open = |name: &str| Err(format!("there is no file {name}"));
//! let scenario = Document::read(text.as_bytes(), &open)?.scenario()?;
//!
//! let report = Report::run(&scenario.world()?);
//! assert_eq!(report.autoscalers[0].figures.final_replicas, 6);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Each of these folders uses only those before it: `loads` (exports of loads), `engine`, `scenario`, `output` and `tune`.

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]

pub mod engine;
pub mod loads;
pub mod merge;
mod number;
pub mod output;
pub mod part;
pub mod scenario;
pub mod sweep;
pub mod tune;

/// Seconds since the scenario's start; negative before it.
pub type Second = i32;
