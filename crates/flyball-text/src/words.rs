//! Lays out text for a terminal in the same way in every command: wrapped lines, columns, grouped digits.
//!
//! It chooses no words, and knows nothing about autoscalers.

use std::fmt::Display;

/// The text without control characters. Names come from files and clusters, and must neither send commands to a terminal, nor
/// reverse the text after them.
pub fn harmless(text: &str) -> String {
    let sets_direction = |c| matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.replace(|c: char| c.is_control() || sets_direction(c), "\u{fffd}")
}

/// The text as one word for a POSIX shell. Names come from files and clusters, so the shell must not interpret them.
pub(crate) fn for_shell(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./=,:".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

/// An integer with a comma before each group of three digits: `4,159`.
pub fn grouped(integer: impl Display) -> String {
    let digits = integer.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) && !text.ends_with('-') {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// The width of each column: that of its longest cell, in characters.
pub fn widths<'r>(rows: impl IntoIterator<Item = &'r Vec<String>>) -> Vec<usize> {
    let mut widths = Vec::new();
    for row in rows {
        widths.resize(widths.len().max(row.len()), 0);
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = cell.chars().count().max(*width);
        }
    }
    widths
}

/// Cells in columns of these widths, two spaces apart. The first `left` are aligned to the left, the others to the right.
pub fn row(cells: &[String], widths: &[usize], left: usize) -> String {
    let cells = cells.iter().zip(widths).enumerate();
    let cells = cells.map(|(column, (cell, width))| {
        if column < left {
            format!("{cell:<width$}")
        } else {
            format!("{cell:>width$}")
        }
    });
    cells.collect::<Vec<_>>().join("  ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_end_before_the_last_column() {
        let long = "x".repeat(77);
        assert_eq!(
            crate::screen::Screen::terminal(80).paragraph("- ", &format!("{long} y")),
            format!("- {long}\n  y\n")
        );
    }

    #[test]
    fn a_name_cannot_reverse_the_text_after_it() {
        assert_eq!(harmless("a\u{202e}b\u{2067}ג"), "a\u{fffd}b\u{fffd}ג");
    }

    #[test]
    fn digits_are_grouped_from_the_right() {
        let texts = [0, 999, 1000, -100, -4159, 1_234_567].map(grouped);
        assert_eq!(texts, ["0", "999", "1,000", "-100", "-4,159", "1,234,567"]);
    }

    #[test]
    fn a_column_is_as_wide_as_its_longest_cell() {
        let rows = [["größe", "1"], ["a", "100"]].map(|row| row.map(String::from).to_vec());
        let widths = widths(&rows);
        assert_eq!(row(&rows[0], &widths, 1), "größe    1");
        assert_eq!(row(&rows[1], &widths, 1), "a      100");
    }
}
