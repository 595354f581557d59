//! How text looks in a terminal: with or without colour, and as items of a list.

use flyball_api::words::wrap;

/// Columns of a line.
pub(crate) const WIDTH: usize = 100;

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

/// The wrapped text with a line end. The first line starts with `first`, the others with as many spaces.
pub(crate) fn indented(first: &str, text: &str) -> String {
    let indent = first.chars().count();
    let lines = wrap(text, WIDTH.saturating_sub(indent));
    format!("{first}{}\n", lines.join(&format!("\n{:indent$}", "")))
}

/// The lines that plain text takes in a terminal, which wraps a long command.
pub(crate) fn height(text: &str) -> usize {
    text.lines()
        .map(|line| line.chars().count().div_ceil(WIDTH).max(1))
        .sum()
}
