//! Prometheus metrics without a Prometheus server: reads what a pod exports, and computes gauges, rates and quantiles from it.
//!
//! ```text
//! MetricSource ─► Plan ─► Scrape (one response) ─► History (one pod) ─► a Measurement for each metric
//! ```
//!
//! It must not send requests, wait or read a clock: it also runs in browsers.
//!
//! After you change how a value is computed, run `cargo xtask conform scraping`.

pub mod confine;
mod functions;
pub mod history;
mod measurement;
pub mod plan;
mod scrape;
mod selector;
pub mod source;
pub mod text;

pub use measurement::{Caveat, Measurement, NoValue};
pub use scrape::{Format, SERIES_MAX, Samples, Scrape, ScrapeError};
