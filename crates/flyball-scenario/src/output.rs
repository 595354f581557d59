//! A finished run for people and programs: the report and its text.
//!
//! It only reads what the engine has recorded.

pub mod budget;
pub mod report;
pub mod text;
