//! What the commands of `flyball` read from a cluster and do to it. Each module is the work of
//! one command. Nothing here parses flags, prints, or reads the environment.

pub mod adapter;
pub mod capacity;
pub mod client;
pub mod collect;
pub mod dependents;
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
