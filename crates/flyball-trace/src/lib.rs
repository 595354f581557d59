//! A decision as a record with a schema version: one JSON object on one line, and functions that
//! print a record as text. The log, the panel, explanations and recordings all use it.
//! `docs/reference/trace-schema.md` describes every field.
//!
//! The printing functions compute nothing: every number they print is in the record.

pub mod convert;
pub mod hold;
pub mod inputs;
pub mod journal;
pub mod real;
pub mod record;
pub mod step;
pub mod text;
