//! Fits text to the place where it is shown: a terminal of some width, or a pipe. All commands wrap and colour their text here.

pub mod bar_chart;
mod commands;
pub mod duration;

use textwrap::core::display_width;
use textwrap::{Options, WordSeparator, WordSplitter};

use crate::words::{harmless, row, widths};

/// The width of paragraphs in a pipe or a file.
const PIPE_COLUMNS: usize = 100;
/// Text continues below its own start if it has at least so many columns there.
const TEXT_COLUMNS_MIN: usize = 24;
/// Otherwise its further lines have this indentation.
const INDENT: &str = "    ";

/// Where text is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Screen {
    /// The width of the terminal; `None` for a pipe or a file.
    pub columns: Option<usize>,
    /// Whether text may have colours and bold type.
    pub has_colours: bool,
}

/// How a piece of text stands out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Emphasis {
    /// An answer or a heading.
    Bold,
    /// Harm, or an error.
    Red,
    /// A risk, or something that is not known.
    Yellow,
    /// No problem.
    Green,
}

impl Emphasis {
    /// Each kind.
    pub const ALL: [Self; 4] = [Self::Bold, Self::Red, Self::Yellow, Self::Green];
    /// The escape sequence that ends any emphasis.
    pub const END: &'static str = "\u{1b}[0m";

    /// The escape sequence that begins it.
    pub const fn start(self) -> &'static str {
        match self {
            Self::Bold => "\u{1b}[1m",
            Self::Red => "\u{1b}[31m",
            Self::Yellow => "\u{1b}[33m",
            Self::Green => "\u{1b}[32m",
        }
    }
}

impl Screen {
    /// A pipe or a file.
    pub const PIPE: Self = Self {
        columns: None,
        has_colours: false,
    };

    /// A terminal without colours.
    pub const fn terminal(columns: usize) -> Self {
        Self {
            columns: Some(columns),
            has_colours: false,
        }
    }

    /// The columns of a paragraph.
    pub fn width(self) -> usize {
        self.columns.unwrap_or(PIPE_COLUMNS)
    }

    /// Each line of the text with this emphasis, if the screen has colours.
    pub fn emphasized(self, emphasis: Emphasis, text: &str) -> String {
        let lines = text.split('\n').map(|line| {
            if self.has_colours && !line.is_empty() {
                [emphasis.start(), line, Emphasis::END].concat()
            } else {
                line.to_owned()
            }
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    /// The text in bold type, if the screen has colours.
    pub fn bold(self, text: &str) -> String {
        self.emphasized(Emphasis::Bold, text)
    }

    /// The label and then the text, wrapped, with a line end. Only the text is made [`harmless`], so the label can have colours.
    pub fn paragraph(self, label: &str, text: &str) -> String {
        self.beside(label, &harmless(text)) + "\n"
    }

    /// A [`paragraph`](Self::paragraph) that stays one line in a pipe, for `grep` and `head`: a verdict, or a row of a table.
    pub fn line(self, label: &str, text: &str) -> String {
        match self.columns {
            Some(_) if !text.is_empty() => self.paragraph(label, text),
            _ => format!("{label}{}", harmless(text)).trim_end().to_owned() + "\n",
        }
    }

    /// Wraps each line of a message or a list, and indents its rest. A line with columns continues in the last one.
    /// In a pipe, the text is unchanged.
    pub fn lines(self, text: &str) -> String {
        if self.columns.is_none() {
            return text.to_owned();
        }

        let lines = text.split('\n').map(|line| {
            let words = line.trim_start();
            let indent = &line[..line.len() - words.len()];

            match words.trim_end().rsplit_once("  ") {
                Some((columns, last)) => self.beside(&format!("{indent}{columns}  "), last),
                None => self.wrapped(words, indent, &format!("{indent}{INDENT}")),
            }
        });
        lines.collect::<Vec<_>>().join("\n")
    }

    /// A [`line`](Self::line) for each row, with the cells aligned to the left. The last cell is the one that wraps.
    pub fn table(self, rows: &[Vec<String>]) -> String {
        let widths = widths(rows);
        let rows = rows.iter().filter_map(|cells| cells.split_last());

        rows.map(|(last, others)| {
            let label = row(others, &widths, others.len()) + "  ";
            self.line(&harmless(&label), last)
        })
        .collect()
    }

    /// The rows that the text takes. A command that is wider than the screen takes several.
    pub fn height(self, text: &str) -> usize {
        let rows = |line| display_width(line).div_ceil(self.width().max(1)).max(1);
        text.lines().map(rows).sum()
    }

    fn beside(self, label: &str, text: &str) -> String {
        let label_width = display_width(label);

        if label_width + TEXT_COLUMNS_MIN <= self.width() {
            self.wrapped(text, label, &" ".repeat(label_width))
        } else {
            self.wrapped(&format!("{label}{text}"), "", INDENT)
        }
    }

    fn wrapped(self, text: &str, first_indent: &str, indent: &str) -> String {
        let options = between_words(self.width())
            .initial_indent(first_indent)
            .subsequent_indent(indent)
            .word_separator(WordSeparator::Custom(commands::unbroken_pieces));

        textwrap::fill(text, options).trim_end().to_owned()
    }
}

/// Breaks lines only at spaces, because names and flags have hyphens.
pub(crate) fn between_words(width: usize) -> Options<'static> {
    Options::new(width)
        .wrap_algorithm(textwrap::WrapAlgorithm::FirstFit)
        .word_separator(WordSeparator::AsciiSpace)
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NARROW: Screen = Screen::terminal(30);

    #[test]
    fn text_continues_below_its_start_unless_the_label_leaves_no_room() {
        let text = "raise the limit of ingress-nginx";

        assert_eq!(
            NARROW.paragraph("Next: ", text),
            "Next: raise the limit of\n      ingress-nginx\n"
        );
        assert_eq!(
            NARROW.paragraph("shop/web  At maximum  ", text),
            "shop/web  At maximum  raise\n    the limit of ingress-nginx\n"
        );
    }

    #[test]
    fn a_pipe_gets_paragraphs_of_a_fixed_width_and_whole_lines() {
        let text = "word ".repeat(30);

        assert_eq!(Screen::PIPE.paragraph("", &text).find('\n'), Some(99));
        assert_eq!(Screen::PIPE.line("", &text).lines().count(), 1);
        assert_eq!(Screen::PIPE.lines(&text), text);
    }

    #[test]
    fn a_row_with_an_empty_last_cell_keeps_the_others() {
        assert_eq!(NARROW.line("web  ", ""), "web\n");
    }

    #[test]
    fn a_command_stays_on_one_line_even_if_it_is_too_long() {
        let command = "kubectl -n shop get hpa/checkout -o yaml";
        let text = NARROW.lines(&format!("save it: {command}\n"));

        assert_eq!(text, format!("save it:\n    {command}\n"));
        assert_eq!(NARROW.height(&text), 3);
    }

    #[test]
    fn a_row_continues_in_its_last_column_and_a_chart_stays_whole() {
        let chart = format!("   4 │  {}\n", "█".repeat(22));

        assert_eq!(NARROW.lines(&chart), chart);
        assert_eq!(
            NARROW.lines(" 9 s  with the load above its request"),
            " 9 s  with the load above its\n      request"
        );
    }

    #[test]
    fn colours_take_no_room() {
        let screen = Screen {
            has_colours: true,
            ..NARROW
        };
        let label = screen.emphasized(Emphasis::Red, "Risk") + "  ";

        assert_eq!(
            screen.line(&label, "these are 24 characters. \u{1b}"),
            "\u{1b}[31mRisk\u{1b}[0m  these are 24 characters.\n      \u{fffd}\n"
        );
    }
}
