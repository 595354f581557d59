//! Connects the API types and the decision. `lower` turns API objects and the responses of the metrics APIs into inputs of the core,
//! `raise` turns the core's outcome into the status to write.
//!
//! **Invariant:** the core sees no Kubernetes type, and no number is computed here that a decision
//! depends on.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - Who is another writer, and what follows a reset: `writer.rs`, `write_record.rs`. Then run `conform outcomes`.
//! - Which sync period is in force: `keda/period.rs` chooses it for a KEDA HPA, `controller/sync/period_events.rs` reports it, and
//!   `explain/evidence/period.rs` concludes it for all commands. Then run `suite chart/periods`.

pub mod assist;
pub mod idle;
pub mod keda;
pub mod kind;
pub mod lower;
pub mod messages;
pub mod metrics_list;
pub mod options;
pub mod outdated;
pub mod period;
pub mod permissions;
pub mod pod;
pub mod pod_load;
pub mod raise;
pub mod reading;
pub mod release;
pub mod rescale;
pub mod settings;
pub mod shown;
pub mod trial;
pub mod write_record;
pub mod writer;
