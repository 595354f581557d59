//! What the tests of the `flyball` binary share. `tests/commands` needs only that binary, and `tests/e2e` needs tools and servers.
#![expect(
    clippy::unwrap_used,
    clippy::panic,
    clippy::missing_panics_doc,
    reason = "a test that cannot go on fails by panicking"
)]

pub mod deadline;
pub mod exports;
pub mod fixes;
pub mod http;
pub mod markdown;
pub mod old_data;
pub mod pod_forms;
pub mod process;
pub mod project;
pub mod repository;
pub mod static_cluster;
pub mod words;
