//! Many autoscalers on one page: those that need somebody come first.

use std::fmt::Write as _;

use crate::explanation::Explanation;
use crate::state::State;
use crate::style::{Style, paragraph};

/// One autoscaler of an overview. Rows are sorted by what is wrong, and then by name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Row {
    state: State,
    autoscaler: String,
    answer: String,
}

impl Row {
    /// The row of an autoscaler.
    pub fn new(explanation: &Explanation) -> Self {
        Self {
            state: explanation.state,
            autoscaler: explanation.autoscaler.clone(),
            answer: explanation.answer.text.clone(),
        }
    }
}

/// The overview, ending with a newline.
pub fn overview(mut rows: Vec<Row>, style: Style) -> String {
    rows.sort();
    let bad = rows.iter().filter(|row| row.state < State::Unknown).count();
    let mut out = match (bad, rows.len()) {
        (0, all) => format!("autoscalers: {all}, nothing is wrong\n"),
        (bad, all) => format!("autoscalers: {all}, with problems: {bad}\n"),
    };
    for group in rows.chunk_by(|a, b| a.state == b.state) {
        let _ = writeln!(out, "\n{}", style.bold(&group[0].state.to_string()));
        for row in group {
            let (namespace, _) = row.autoscaler.split_once('/').unwrap_or_default();
            // The answer begins with the name.
            paragraph(&mut out, "- ", &format!("{namespace}/{}", row.answer));
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_most_urgent_come_first() {
        let row = |state, name: &str| Row {
            state,
            autoscaler: format!("shop/{name}"),
            answer: format!("{name} stays at 3: it does."),
        };
        let rows = vec![
            row(State::Fine, "a"),
            row(State::AtMaximum, "c"),
            row(State::AtMaximum, "b"),
            row(State::Failing, "d"),
        ];
        assert_eq!(
            overview(rows, Style::Plain),
            "autoscalers: 4, with problems: 3\n\nFailing\n  - shop/d stays at 3: it does.\n\n\
            At the maximum, and the load needs more\n  - shop/b stays at 3: it does.\n  - shop/c stays at 3: it does.\n\n\
            Fine\n  - shop/a stays at 3: it does.\n"
        );
    }
}
