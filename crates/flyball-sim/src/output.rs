//! A finished run for people and programs: the report, its text, and the details behind one
//! decision.
//!
//! It only reads what the engine has recorded.

pub(crate) mod budget;
pub mod pod_details;
pub mod report;
pub mod text;
pub(crate) mod utilization;
