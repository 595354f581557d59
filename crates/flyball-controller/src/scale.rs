//! The replica count of a target: read and written through its `scale` subresource, or taken from a
//! watch.
//!
//! Nothing here decides a replica count.

pub mod client;
pub(crate) mod watched;
pub(crate) mod write_records;
pub(crate) mod writers;
