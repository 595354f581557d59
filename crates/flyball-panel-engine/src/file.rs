//! A file that was dropped on the web UI, or a pasted text. It is never written anywhere.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flyball_manifest::Problem;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

/// A file with its name.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct File {
    pub(crate) name: String,
    /// The content, as UTF-8 if it is Unicode. The request has it in base64.
    #[serde(rename = "base64", deserialize_with = "decoded")]
    pub(crate) bytes: Vec<u8>,
}

fn decoded<'d, D: Deserializer<'d>>(from: D) -> Result<Vec<u8>, D::Error> {
    let bytes = STANDARD.decode(String::deserialize(from)?);
    Ok(flyball_manifest::text::plain(
        bytes.map_err(D::Error::custom)?,
    ))
}

/// A problem of a file in one line, with its place and what to do.
pub(crate) fn sentence(file: &str, problem: &Problem) -> String {
    let place = match problem.line {
        0 => file.to_owned(),
        line => format!("{file}, line {line}"),
    };
    let parts = [&place, &problem.field, &problem.message];
    let parts = parts.into_iter().filter(|part| !part.is_empty());
    let said = parts.cloned().collect::<Vec<_>>().join(": ");
    match problem.advice.as_str() {
        "" => said,
        advice => format!("{said}; {advice}"),
    }
}
