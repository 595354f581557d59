//! How text looks in a terminal: with or without colour, and as items of a list.

use flyball_api::words::indented;

/// Whether the text has colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Plain text.
    Plain,
    /// ANSI colours.
    Colour,
}

impl Style {
    pub(crate) fn bold(self, text: &str) -> String {
        match self {
            Self::Plain => text.to_owned(),
            Self::Colour => format!("\u{1b}[1m{text}\u{1b}[0m"),
        }
    }
}

/// Adds an indented paragraph that starts with `mark`.
pub(crate) fn paragraph(out: &mut String, mark: &str, text: &str) {
    out.push_str(&indented(&format!("  {mark}"), text));
}
