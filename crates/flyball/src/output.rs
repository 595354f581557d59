//! The two output streams: data on stdout, messages on stderr. Only a closed stdout is an error.

use std::fmt;
use std::io::{self, IsTerminal as _, Write as _};

pub(crate) use flyball_api::words::harmless;

use clap::ValueEnum;
use flyball_explain::text::Style;

/// How a command prints its data.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Form {
    /// For people.
    Text,
    /// For programs.
    Json,
}

/// With colours if stdout is a terminal.
pub(crate) fn style() -> Style {
    if io::stdout().is_terminal() {
        Style::Colour
    } else {
        Style::Plain
    }
}

/// Writes one line of data. If the output was closed, the error has the kind `BrokenPipe`, and the command ends with exit code 0.
pub(crate) fn data(line: impl fmt::Display) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    writeln!(stdout, "{line}")?;
    stdout.flush()
}

/// Writes data that contains its own line ends.
pub(crate) fn text(text: &str) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(text.as_bytes())?;
    stdout.flush()
}

/// Writes one line to stderr.
pub(crate) fn talk(line: impl fmt::Display) {
    let _ = writeln!(io::stderr().lock(), "{line}");
}

/// What the log contains when `-v` is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Voice {
    /// For a service: what it does.
    Service,
    /// For a program that prints its decisions on the terminal: only problems.
    Terminal,
}

/// Sends the log of the libraries to stderr. `verbosity` is `-v`, as in kube-controller-manager:
/// each sync from 4 on, everything from 6 on.
pub(crate) fn log(voice: Voice, verbosity: u8) {
    let directives = match (verbosity, voice) {
        (0, Voice::Terminal) => "warn,flyball_controller::sync::reconcile=off",
        (0..4, _) => "warn,flyball=info",
        (4..6, _) => "info,flyball=debug",
        _ => "debug,flyball=trace",
    };
    // If there is already a subscriber in this process, keep it.
    let _ = tracing_subscriber::fmt()
        .with_env_filter(tracing_subscriber::EnvFilter::new(directives))
        .with_writer(io::stderr)
        .with_ansi(io::stderr().is_terminal())
        .try_init();
}
