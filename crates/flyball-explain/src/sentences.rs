//! The decision in sentences: the first line, and one line for each step that leads to it.
//!
//! The numbers come from the status, or from the steps that the core has recorded. Nothing here computes a size.

pub(crate) mod answer;
pub mod failure;
pub(crate) mod limits;
mod manifest;
pub(crate) mod observed;
mod rows;
pub(crate) mod sources;
pub(crate) mod steps;
pub mod syncs;
pub(crate) mod window;
