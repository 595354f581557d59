//! The autoscaling decision as pure functions: policy, snapshot and history in; outcome and
//! explanation out.
//!
//! ```text
//! needs ──► decide ──────────────────────────────────────► (write) ──► conclude
//!           readings ─► proposals ─► recommendation ─► windows ─► policies, bounds
//! ```
//!
//! This crate uses no Kubernetes types, JSON, clock, random numbers, logging or I/O. The caller
//! passes the time in, and the same inputs give the same result on every machine.
//!
//! **Invariant:** nothing panics and nothing returns an error; missing data is a value, and the
//! outcome explains it.
//! **Invariant:** with the default [`policy::Settings`], every number equals that of Kubernetes
//! 1.37.2 on amd64.
//! **Invariant:** the sums in [`groups::Groups`] equal the sums over its pods.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - A condition's or event's message: `message.rs`, `failure.rs`.
//!
//! # Example
//!
//! A Deployment has 12 replicas, and `maxReplicas` is 10. This decision needs no metrics.
//!
//! ```
//! use flyball_core::history::History;
//! use flyball_core::snapshot::{ScaleView, Snapshot};
//! use flyball_core::outcome::WriteResult;
//! use flyball_core::conclude::conclude;
//! use flyball_core::decide::decide;
//! use flyball_core::{policy, snapshot::Previous, time::Instant};
//!
//! let target = policy::TargetRef {
//!     kind: "Deployment".into(),
//!     namespace: "default".into(),
//!     name: "web".into(),
//!     autoscaler: "web".into(),
//! };
//! let policy = policy::Policy {
//!     target,
//!     replicas_min: Some(2),
//!     replicas_max: 10,
//!     metrics: Vec::new(),
//!     behavior: None,
//!     settings: policy::Settings::default(),
//! };
//! let snapshot = Snapshot {
//!     now: Instant(0),
//!     scale: Ok(ScaleView { spec: 12, status: 12 }),
//!     previous: &Previous::default(),
//!     generation: 1,
//!     selection: Ok(()),
//!     readings: &[],
//! };
//!
//! let decision = decide(&policy, &snapshot, &History::default());
//! assert_eq!(decision.scale_to, Some(10));
//!
//! // The caller writes the scale, and reports whether that worked.
//! let outcome = conclude(decision, &WriteResult::Written, Instant(5));
//! assert_eq!(outcome.status.desired, 10);
//! ```

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]
#![cfg_attr(
    flyball_recorder_removed,
    allow(
        unused,
        reason = "what only a step reads is unused in the build without steps"
    )
)]

pub mod behavior;
mod compute;
pub mod conclude;
pub mod condition;
pub mod decide;
pub mod failure;
pub mod final_reason;
pub mod go_amd64;
pub mod groups;
pub mod history;
pub mod message;
pub mod metric;
pub mod needs;
pub mod options;
pub mod outcome;
pub mod pod;
pub mod policy;
pub mod ratio;
pub mod release;
pub mod request;
pub mod safer;
pub mod snapshot;
pub mod step;
pub mod time;
