//! What the commands of `flyball` read from a cluster and do to it. Each module is the work of
//! one command. Nothing here parses flags, prints, or reads the environment.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - The move from prometheus-adapter: `adapter/` compares, switches, and warns before the removal. Then run `suite adapter`.
//! - What `explain`, `doctor`, `bundle` and Live read: `collect/collected.rs`; a field of a pod in `explain/input/export/fields.rs`. Then
//!   run `test -p flyball-cluster`.
//! - What stops a Helm command: for an upgrade `deploy/chart/templates/*-check.yaml`; for an uninstall or a rollback `dependents.rs`. Then
//!   run `suite chart`.
//! - The steps of `adopt`: `handover.rs`, `handover/held.rs`, `controller/sync/reconcile/trial.rs`.

pub mod adapter;
pub mod capacity;
pub mod client;
pub mod collect;
pub mod controller_flags;
pub mod dependents;
pub mod deployers;
pub mod diagnosis;
pub mod doctor;
pub mod handover;
pub mod helm_release;
pub mod lease;
pub mod lint;
pub mod list;
pub mod pod_owners;
pub mod quota_pods;
pub mod timeline;
pub mod unchecked;
pub mod zones;
