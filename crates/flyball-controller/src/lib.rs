//! The controller: watches HorizontalPodAutoscalers, reads what a decision needs, lets
//! `flyball-core` decide, and writes the result.
//!
//! Each of these folders uses only those before it: `telemetry`, `events`, `schedule` (when to sync), `cache`
//! (watches), `scale`, `metrics`, `sync`, `shadow`, `assist`, `run` and `leader`. `rights` lists the permissions that they need.

mod assist;
mod cache;
mod compat;
pub mod config;
mod events;
#[doc(hidden)]
pub mod internal;
pub mod key;
mod leader;
mod metrics;
pub mod rights;
pub mod run;
mod scale;
mod schedule;
pub mod shadow;
mod sync;
mod telemetry;

// The folders are private. Their public modules keep the paths under which they were released.
pub use cache::{consistency, hpa_cache, labelled, pod_index, selector_store, watch as source};
pub use compat::{reconcile, replica};
pub use config::spread;
pub use events::{correlator as event_correlator, event, lru, sink as event_sink};
pub use leader::{lease, term};
pub use metrics::apis as metrics_client;
pub use metrics::prometheus as promql;
pub use metrics::sources;
pub use scale::client as scale_client;
pub use schedule::{lanes, overdue, period, queue, queue_metrics, workqueue};
pub use sync::{
    act, gather, other_controller as ownership, remembered, report, status_pace,
    twin_conflict as rival,
};
pub use telemetry::{admin, monitor};

pub use assist::AssistMetrics;
pub use flyball_api::gates;
pub use flyball_client::{api_client, api_error, path, rest_mapper, token_bucket, transport};
