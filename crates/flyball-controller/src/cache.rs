//! Local copies of autoscalers and pods, which watches keep up to date.
//!
//! A copy can be older than the controller's own last write; `consistency` detects that for autoscalers. Nothing here writes to the cluster.

pub(crate) mod consistency;
pub(crate) mod feed;
pub mod hpa_cache;
pub(crate) mod labelled;
pub mod pod_index;
pub(crate) mod pod_watch;
pub(crate) mod scaled_objects;
pub(crate) mod scrape_target;
pub mod selector_store;
pub mod watch;
