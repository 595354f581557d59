//! Which cluster the table is from, and whether it is still current.

use serde::Serialize;

/// Times are in milliseconds since 1970, by the clock of this machine.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Reading {
    /// The context and the address.
    pub(crate) cluster: String,
    /// When the table was made; `None` before the first one.
    pub(crate) read_ms: Option<i64>,
    /// Since when no new table can be made.
    pub(crate) failing_since_ms: Option<i64>,
    /// Why not, and what to do.
    pub(crate) error: Option<String>,
}
