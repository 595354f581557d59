//! The controller: watches HorizontalPodAutoscalers, reads what a decision needs, lets
//! `flyball-core` decide, and writes the result.

pub mod act;
pub mod admin;
pub mod api_client;
pub mod api_error;
pub mod config;
pub mod consistency;
pub mod event;
pub mod event_correlator;
pub mod event_sink;
pub mod gather;
pub mod hpa_cache;
pub mod key;
pub mod labelled;
pub mod lanes;
mod lateness;
pub mod lease;
pub mod lru;
pub mod metrics_client;
pub mod monitor;
pub mod overdue;
pub mod ownership;
pub mod path;
pub mod period;
pub mod pod_index;
pub mod queue;
pub mod queue_metrics;
pub mod reconcile;
pub mod remembered;
pub mod replica;
pub mod report;
pub mod rest_mapper;
pub mod rights;
pub mod rival;
pub mod run;
pub mod scale_client;
pub mod selector_store;
pub mod shadow;
pub mod source;
pub mod spread;
pub mod status_pace;
pub mod term;
pub mod token_bucket;
pub mod transport;
mod watched_scales;
pub mod workqueue;

pub use flyball_api::gates;

#[cfg(test)]
mod scripted;
