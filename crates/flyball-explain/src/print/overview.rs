//! Many autoscalers on one page: those that need somebody come first.

use std::fmt::Write as _;

use serde_json::Value;

use crate::change::Next;
use crate::report::explanation::Explanation;
use crate::report::trouble::keda;
use crate::state::State;
use crate::style::{Style, paragraph};

/// One autoscaler of an overview. Rows are sorted by what is wrong, and then by name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Row {
    state: State,
    autoscaler: String,
    answer: String,
    pub(crate) next: Vec<Next>,
}

impl Row {
    /// The row of an autoscaler.
    pub fn new(explanation: &Explanation) -> Self {
        Self {
            state: explanation.state,
            autoscaler: explanation.autoscaler.clone(),
            answer: explanation.answer.text.clone(),
            next: Vec::new(),
        }
    }

    /// The row of a ScaledObject without an autoscaler; `None` if it is neither paused nor broken.
    pub fn of_scaled_object(object: &Value) -> Option<Self> {
        let problem = keda::without_autoscaler(object)?;
        let [namespace, name] = ["namespace", "name"]
            .map(|field| object["metadata"][field].as_str().unwrap_or_default());
        Some(Self {
            state: problem.state,
            autoscaler: format!("{namespace}/{name}"),
            answer: problem.said.text,
            next: vec![problem.next],
        })
    }

    /// With the next steps, which are printed if there is a problem.
    #[must_use]
    pub fn with_next(self, next: Vec<Next>) -> Self {
        Self { next, ..self }
    }

    /// Gives the commands flags such as `--context prod`.
    pub fn add_flags(&mut self, flags: &[String]) {
        for next in &mut self.next {
            next.add_flags(flags);
        }
    }

    pub(crate) fn is_problem(&self) -> bool {
        self.state < State::Unknown
    }

    pub(crate) fn is_unknown(&self) -> bool {
        self.state == State::Unknown
    }

    /// The answer, which begins with the name, after the namespace.
    pub(crate) fn line(&self) -> String {
        let (namespace, _) = self.autoscaler.split_once('/').unwrap_or_default();
        format!("{namespace}/{}", self.answer)
    }
}

/// The overview, ending with a newline.
pub fn overview(mut rows: Vec<Row>, style: Style) -> String {
    rows.sort();
    let bad = rows.iter().filter(|row| row.is_problem()).count();
    let unknown = rows.iter().filter(|row| row.is_unknown()).count();
    let mut out = match (bad, unknown, rows.len()) {
        (0, 0, all) => format!("autoscalers: {all}, nothing is wrong\n"),
        (0, _, all) => format!("autoscalers: {all}, without an answer: {unknown}\n"),
        (_, _, all) => format!("autoscalers: {all}, with problems: {bad}\n"),
    };
    for group in rows.chunk_by(|a, b| a.state == b.state) {
        let _ = writeln!(out, "\n{}", style.bold(&group[0].state.to_string()));
        for row in group {
            paragraph(&mut out, "- ", &row.line());
            if let Some(next) = row.next.first().filter(|_| row.is_problem()) {
                out += &next.print("    ");
            }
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
            next: Vec::new(),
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
            Healthy\n  - shop/a stays at 3: it does.\n"
        );
    }
}
