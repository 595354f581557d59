//! Plain YAML to and from JSON values, for all crates.
//!
//! The YAML library is generic, and each crate that calls it compiles the whole parser again, which takes about as long
//! as the rest of that crate. These functions must not become generic.

use serde_json::Value;
pub(crate) use serde_saphyr::Error;
pub use serde_saphyr::Options;

/// The only document of a text.
pub fn read(bytes: &[u8], options: Options) -> Result<Value, Error> {
    serde_saphyr::from_slice_with_options(bytes, options)
}

/// The value as a document.
pub fn write(value: &Value) -> String {
    // JSON is YAML, too.
    serde_saphyr::to_string(value).unwrap_or_else(|_| value.to_string())
}
