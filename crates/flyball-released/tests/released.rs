//! Uses every released item of the libraries, by its released path and with its released types.
//! Nothing here runs: the test is that it compiles.
//!
//! An error in `generated` means that a change would break programs that use the libraries. Change
//! the library, not the check: keep the old item and add a new one beside it. An item may move, also
//! to another crate, if its old path re-exports it. `tools/gen-released.py` adds a release.

// Each check is one line, so that the line of an error shows what was released.
#[rustfmt::skip]
#[allow(unused, deprecated, clippy::all)]
mod generated;
