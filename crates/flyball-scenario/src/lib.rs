//! Reads scenarios and exports of loads, turns them into worlds for `flyball-sim`, and prints the results of their runs.
//!
//! ```text
//! exports ──► loads ──► scenario (YAML) ──► World ──► flyball_sim::run ──► output
//! ```
//!
//! This crate is not optimized for speed. A loop over each second of a run belongs in `flyball-sim`.
//!
//! # Example
//!
//! The pods use three cores together. Each requests one core, and the target is 50%.
//!
//! ```
//! use flyball_scenario::output::report::Report;
//! use flyball_scenario::scenario::read::Document;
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
//! Each of these folders uses only those before it: `loads` (exports of loads), `scenario` and `output`.

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]

pub mod loads;
pub mod output;
pub mod part;
pub mod scenario;
pub mod sweep;
