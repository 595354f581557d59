//! The two output streams: data on stdout, messages on stderr. All that a command prints
//! goes through here, so that no control character gets past [`filter`].

mod filter;
mod terminal;

use std::fmt;
use std::io::{self, BufWriter, Write};
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) use flyball_text::words::harmless;
pub(crate) use terminal::{free_rows, has_scrolled, is_piped, screen, stderr_screen, visible_rows};

use flyball_explain::input::export::messages::without_credentials;
use flyball_manifest::Problem;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tracing::field::Field;
use tracing_subscriber::field::MakeExt as _;
use tracing_subscriber::fmt::format::{Writer, debug_fn};

use crate::progress;

/// Moves the cursor to the top left corner, and erases all below it.
const CLEAR: &str = "\u{1b}[H\u{1b}[J";

static ENDS_WHEN_CLOSED: AtomicBool = AtomicBool::new(false);

/// Makes a closed stdout an error of the kind `BrokenPipe`, which ends the command with exit code 0. By default, the data is dropped,
/// so that the command gets to its own exit code.
pub(crate) fn end_when_closed() {
    ENDS_WHEN_CLOSED.store(true, Ordering::Relaxed);
}

/// Writes one line for people, which is wrapped in a terminal.
pub(crate) fn line(line: impl fmt::Display) -> io::Result<()> {
    lines(&format!("{line}\n"))
}

/// The same for lines that have their line ends.
pub(crate) fn lines(lines: &str) -> io::Result<()> {
    text(&screen().lines(lines))
}

/// Writes one line of data.
pub(crate) fn data(line: impl fmt::Display) -> io::Result<()> {
    text(&format!("{line}\n"))
}

/// Writes data that contains its own line ends, or text that was laid out for the [`screen`].
pub(crate) fn text(text: &str) -> io::Result<()> {
    verbatim(&filter::without_commands(text))
}

/// The same for text whose lines must stay as they are: a user's own manifests, and annotations for GitHub.
pub(crate) fn verbatim(text: &str) -> io::Result<()> {
    let screen = screen();
    terminal::count_rows(screen, text);
    write_stdout(&filter::printable(text, screen.has_colours))
}

/// The same for text that can't be made again. If stdout is a closed pipe, it goes to stderr.
pub(crate) fn important(text: &str) -> io::Result<()> {
    end_when_closed();
    let written = verbatim(text);
    ENDS_WHEN_CLOSED.store(false, Ordering::Relaxed);

    match written {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => io::stderr()
            .write_all(filter::printable(text, false).as_bytes())
            .map_err(io::Error::other),
        other => other,
    }
}

/// Empties the terminal, so that new text replaces the old.
pub(crate) fn clear() -> io::Result<()> {
    write_stdout(CLEAR)
}

fn write_stdout(text: &str) -> io::Result<()> {
    progress::end_activity();

    let written = progress::hidden_during(|| {
        let mut stdout = io::stdout().lock();
        stdout.write_all(text.as_bytes())?;
        stdout.flush()
    });

    match written {
        Err(error)
            if error.kind() == io::ErrorKind::BrokenPipe
                && !ENDS_WHEN_CLOSED.load(Ordering::Relaxed) =>
        {
            Ok(())
        }
        result => result,
    }
}

/// Writes indented JSON.
pub(crate) fn json(value: &impl Serialize) -> io::Result<()> {
    stream_json(|out| serde_json::to_writer_pretty(out, value))
}

/// Writes JSON on one line.
pub(crate) fn json_line(value: &impl Serialize) -> io::Result<()> {
    stream_json(|out| serde_json::to_writer(out, value))
}

/// The text of a long run has hundreds of megabytes, so it is never in memory as a whole.
fn stream_json(
    write: impl FnOnce(&mut BufWriter<JsonPieces>) -> serde_json::Result<()>,
) -> io::Result<()> {
    let mut out = BufWriter::with_capacity(1 << 16, JsonPieces);
    write(&mut out)?;
    out.write_all(b"\n")?;
    out.flush()
}

/// Stdout for pieces of JSON. Neither `serde_json` nor a `BufWriter` splits a character.
struct JsonPieces;

impl Write for JsonPieces {
    fn write(&mut self, piece: &[u8]) -> io::Result<usize> {
        verbatim(&filter::escaped(&String::from_utf8_lossy(piece)))?;
        Ok(piece.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Writes text that is JSON already, with a line end.
pub(crate) fn json_lines(lines: &str) -> io::Result<()> {
    data(filter::escaped(lines.trim_end()))
}

/// Writes a YAML document with the same data as [`json`].
pub(crate) fn yaml(value: &impl Serialize) -> io::Result<()> {
    let document = flyball_manifest::yaml::write(&serde_json::to_value(value)?);
    data(document.strip_suffix('\n').unwrap_or(&document))
}

/// Writes a YAML document for each line of JSON.
pub(crate) fn yaml_of_lines(lines: &str) -> io::Result<()> {
    lines.lines().try_for_each(|line| {
        data("---")?;
        yaml(&serde_json::from_str::<Value>(line)?)
    })
}

/// Writes a message to stderr, with a line end. It is wrapped in a terminal.
pub(crate) fn to_stderr(message: impl fmt::Display) {
    text_to_stderr(&stderr_screen().lines(&format!("{message}\n")));
}

/// Writes text that was laid out for the [`stderr_screen`].
pub(crate) fn text_to_stderr(text: &str) {
    let text = filter::without_commands(&filter::printable(text, false));

    terminal::count_rows(stderr_screen(), &text);
    let _ = progress::hidden_during(|| io::stderr().write_all(text.as_bytes()));
}

/// `FILE:LINE:COLUMN: OBJECT: FIELD: MESSAGE`, which editors can parse, and what to do. Line 0 is left out.
pub(crate) fn problem(file: &str, problem: &Problem) -> String {
    let Problem { line, column, .. } = problem;
    let parts = [&problem.object, &problem.field, &problem.message];
    let parts = parts.map(String::as_str).into_iter();
    let parts: Vec<_> = parts.filter(|part| !part.is_empty()).collect();
    let place = match line {
        0 => file.to_owned(),
        _ => format!("{file}:{line}:{column}"),
    };
    let said = harmless(&format!("{place}: {}", parts.join(": ")));
    format!("{said}\n    help: {}", problem.advice)
}

/// A copy in which each text is [`harmless`], for data that a library prints on several lines.
pub(crate) fn harmless_copy<T: Serialize + DeserializeOwned>(data: &T) -> io::Result<T> {
    fn clean(value: &mut Value) {
        match value {
            Value::String(text) => *text = harmless(text),
            Value::Array(items) => items.iter_mut().for_each(clean),
            Value::Object(fields) => fields.values_mut().for_each(clean),
            _ => {}
        }
    }
    let mut value = serde_json::to_value(data)?;
    clean(&mut value);
    Ok(serde_json::from_value(value)?)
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
        .with_ansi(stderr_screen().has_colours)
        .fmt_fields(debug_fn(log_field).delimited(" "))
        .try_init();
}

/// Writes a field of the log. Each entry stays one line, whatever is in it. The errors of other programs can have passwords.
fn log_field(line: &mut Writer<'_>, field: &Field, value: &dyn fmt::Debug) -> fmt::Result {
    let value = harmless(&without_credentials(&format!("{value:?}")));
    match field.name() {
        "message" => line.write_str(&value),
        // Entries of the crate `log` have their place in the source in such fields.
        name if name.starts_with("log.") => Ok(()),
        name => write!(line, "{name}={value}"),
    }
}
