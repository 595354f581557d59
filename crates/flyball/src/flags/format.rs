//! `-o`: the formats that every command with a result has. YAML is always the same data as JSON.

use std::io;

use clap::ValueEnum;
use flyball_explain::print::table::Listing;
use flyball_text::screen::Screen;
use serde::Serialize;

use crate::output;

/// How a command prints its result.
#[derive(Debug, clap::Args)]
pub(crate) struct OutputArgs {
    /// Output format
    #[arg(short, long, value_enum, value_name = "FORMAT", default_value_t = Format::Text)]
    output: Format,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For people
    Text,
    /// For people, with more details if there are any
    Wide,
    /// For programs
    Json,
    /// The same data as json
    Yaml,
}

impl OutputArgs {
    /// Whether it is for people: `text` or `wide`.
    pub(crate) fn is_text(&self) -> bool {
        matches!(self.output, Format::Text | Format::Wide)
    }

    pub(crate) fn is_wide(&self) -> bool {
        self.output == Format::Wide
    }

    /// How much a table of autoscalers shows.
    pub(crate) const fn listing(&self, has_details: bool) -> Listing {
        match self.output {
            _ if has_details => Listing::Details,
            Format::Wide => Listing::Wide,
            _ => Listing::Findings,
        }
    }

    /// Prints what `text` returns for people, or `data` for programs.
    pub(crate) fn print(
        &self,
        data: &impl Serialize,
        text: impl FnOnce(Screen) -> String,
    ) -> io::Result<()> {
        if self.is_text() {
            output::text(&text(output::screen()))
        } else {
            self.data(data)
        }
    }

    /// Prints `data` as YAML if that was chosen, else as JSON.
    pub(crate) fn data(&self, data: &impl Serialize) -> io::Result<()> {
        match self.output {
            Format::Yaml => output::yaml(data),
            _ => output::json(data),
        }
    }

    /// Prints lines of JSON: as YAML documents if that was chosen, else as they are.
    pub(crate) fn lines(&self, lines: &str) -> io::Result<()> {
        match self.output {
            Format::Yaml => output::yaml_of_lines(lines),
            _ => output::json_lines(lines),
        }
    }
}
