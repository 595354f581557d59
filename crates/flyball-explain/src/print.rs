//! Explanations as text for a terminal, for one autoscaler or for many.
//!
//! It only arranges sentences, so that text and JSON say the same.

pub mod brief;
mod opening;
pub mod overview;
pub mod scope;
pub mod summary;
pub mod table;
pub mod text;
