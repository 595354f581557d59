//! Reads what the checks of `flyball doctor` need, and changes nothing.

pub mod examination;
mod metrics_apis;
pub mod requests;
