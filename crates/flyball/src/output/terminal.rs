//! What is known about the terminal: its size, whether it gets colours, and how much of it this command has filled.

use std::io::{self, IsTerminal};
#[cfg(unix)]
use std::os::fd::AsFd as Stream;
#[cfg(windows)]
use std::os::windows::io::AsHandle as Stream;
use std::sync::atomic::{AtomicUsize, Ordering};

use flyball_text::screen::Screen;
use terminal_size::{Height, Width, terminal_size_of};

static PRINTED_ROWS: AtomicUsize = AtomicUsize::new(0);

/// Where stdout is shown. Its width can change while a command runs.
pub(crate) fn screen() -> Screen {
    screen_of(&io::stdout())
}

/// Where stderr is shown.
pub(crate) fn stderr_screen() -> Screen {
    screen_of(&io::stderr())
}

fn screen_of(stream: &(impl Stream + IsTerminal)) -> Screen {
    let wants_colours = has_escape_sequences() && !anstyle_query::no_color();

    Screen {
        columns: terminal_size_of(stream).map(|(Width(width), _)| width.into()),
        has_colours: stream.is_terminal() && wants_colours,
    }
}

/// The console of Windows has them only on request.
fn has_escape_sequences() -> bool {
    anstyle_query::term_supports_color()
        && anstyle_query::windows::enable_ansi_colors().unwrap_or(true)
}

/// The rows that are visible above the cursor's own; `None` if stdout is no terminal that can be redrawn.
pub(crate) fn visible_rows() -> Option<usize> {
    let (_, Height(height)) = terminal_size_of(io::stdout())?;
    has_escape_sequences().then(|| usize::from(height).saturating_sub(1))
}

/// Those of them that this command has not filled yet, for example with notes.
pub(crate) fn free_rows() -> Option<usize> {
    visible_rows().map(|rows| rows.saturating_sub(PRINTED_ROWS.load(Ordering::Relaxed)))
}

/// Whether the first line of this command has left the terminal.
pub(crate) fn has_scrolled() -> bool {
    visible_rows().is_some_and(|rows| PRINTED_ROWS.load(Ordering::Relaxed) > rows)
}

/// Whether another program reads stdout. It may print to the same terminal at any time.
#[cfg(unix)]
pub(crate) fn is_piped() -> bool {
    use std::os::unix::fs::FileTypeExt as _;

    std::fs::metadata("/dev/stdout").is_ok_and(|stdout| stdout.file_type().is_fifo())
}

#[cfg(windows)]
pub(crate) fn is_piped() -> bool {
    winapi_util::file::typ(winapi_util::HandleRef::stdout()).is_ok_and(|kind| kind.is_pipe())
}

pub(super) fn count_rows(screen: Screen, text: &str) {
    if screen.columns.is_some() {
        PRINTED_ROWS.fetch_add(screen.height(text), Ordering::Relaxed);
    }
}
