//! Keeps an overview on one screen.

pub(crate) mod shared_row;

use std::fmt::Display;

use flyball_text::screen::Screen;

/// Even a screen that is too low gets so many rows.
const ROWS_MIN: usize = 3;

/// Returns the text with as many rows as fit. `with_rows` makes one with at most so many.
pub(crate) fn within(
    height: Option<usize>,
    screen: Screen,
    with_rows: impl Fn(usize) -> String,
) -> String {
    let Some(height) = height else {
        return with_rows(usize::MAX);
    };

    let mut texts = (ROWS_MIN..=height).rev().map(&with_rows);
    let fitting = texts.find(|text| screen.height(text) <= height);
    fitting.unwrap_or_else(|| with_rows(ROWS_MIN))
}

/// The line below the rows that fit; empty if all do.
pub(crate) fn left_out(rows: usize, screen: Screen) -> String {
    match rows {
        0 => String::new(),
        _ => screen.line("", &format!("... and {rows} more; -o wide lists all")),
    }
}

/// Counts the autoscalers without a row, in one line for each kind.
pub(crate) fn not_listed<K: Ord + Display>(kinds: impl Iterator<Item = K>) -> Vec<String> {
    let mut kinds: Vec<_> = kinds.collect();
    kinds.sort_unstable();

    let line = |alike: &[K]| format!("Not listed: {} {}.", alike.len(), alike[0]);
    kinds.chunk_by(PartialEq::eq).map(line).collect()
}
