//! The released way to ask for colours.

use flyball_api::internal::Screen;

/// Whether the text has colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Plain text.
    Plain,
    /// ANSI colours.
    Colour,
}

impl Style {
    /// A screen of the fixed width.
    pub(crate) fn screen(self) -> Screen {
        Screen {
            has_colours: self == Self::Colour,
            ..Screen::PIPE
        }
    }
}
