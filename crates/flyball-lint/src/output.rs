//! Findings for people and for programs.

mod github;
pub mod json;
mod junit;
mod sarif;
pub mod text;

use crate::Finding;

pub use github::github;
pub use junit::junit;
pub use sarif::sarif;

/// Text of a file without control characters, which could change a terminal.
fn harmless(text: &str) -> String {
    let parts = text.split('\t').map(flyball_text::words::harmless);
    parts.collect::<Vec<_>>().join("\t")
}

#[cfg(test)]
mod tests;

/// Which overlays or charts have a finding, if it is in their output.
fn rendered_in(finding: &Finding) -> Option<String> {
    let (first, others) = finding.rendered_in.split_first()?;
    Some(match others {
        [] => format!("as rendered in {first}"),
        [second] => format!("as rendered in {first} and {second}"),
        _ => format!("as rendered in {first} and {} others", others.len()),
    })
}

/// The message for formats that have no other place for the overlay, nor for the field if there is no line.
fn message(finding: &Finding) -> String {
    match rendered_in(finding) {
        Some(folders) => format!(
            "{} ({}: {}, {folders})",
            finding.message, finding.object, finding.field
        ),
        None => finding.message.clone(),
    }
}
