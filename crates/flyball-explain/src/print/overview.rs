//! Many autoscalers on one page: those that need somebody come first.

use std::fmt::Write as _;

use flyball_api::words::indented;

use crate::change::Next;
use crate::report::explanation::Explanation;
use crate::report::group::Group;
use crate::style::{Style, paragraph};

/// One autoscaler of an overview. Rows are sorted by what is wrong, and then by name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Row {
    pub(crate) group: Group,
    pub(crate) autoscaler: String,
    pub(super) answer: String,
    pub(crate) next: Vec<Next>,
    pub(crate) warnings: Vec<String>,
    pub(super) unread: Vec<String>,
}

impl Row {
    /// The row of an autoscaler.
    pub fn new(explanation: &Explanation) -> Self {
        Self {
            group: Group::of_explanation(explanation),
            autoscaler: explanation.autoscaler.clone(),
            answer: explanation.answer.text.clone(),
            next: Vec::new(),
            warnings: Vec::new(),
            unread: Vec::new(),
        }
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
        matches!(self.group, Group::Problem(_))
    }

    /// The answer, which begins with the name, after the namespace.
    pub(crate) fn line(&self) -> String {
        let (namespace, _) = self.autoscaler.split_once('/').unwrap_or_default();
        format!("{namespace}/{}", self.answer)
    }
}

/// The overview, ending with a newline.
pub fn overview(rows: Vec<Row>, style: Style) -> String {
    page(rows, "", style)
}

/// `place` follows the claim that nothing is wrong.
pub(super) fn page(mut rows: Vec<Row>, place: &str, style: Style) -> String {
    rows.sort();
    let mut out = indented("", &headline(&rows, place));

    for group in rows.chunk_by(|a, b| a.group == b.group) {
        let _ = writeln!(out, "\n{}", style.bold(&group[0].group.to_string()));
        for row in group {
            paragraph(&mut out, "- ", &row.line());
            if let Some(next) = row.next.first().filter(|_| row.group < Group::Unknown) {
                out += &next.print("    ");
            }
            for warning in &row.warnings {
                out += &indented("    Warning: ", warning);
            }
        }
    }

    out
}

fn headline(rows: &[Row], place: &str) -> String {
    let number = |group| rows.iter().filter(|row| row.group == group).count();
    let counts = [
        (
            "with problems",
            rows.iter().filter(|row| row.is_problem()).count(),
        ),
        ("delayed", number(Group::Delayed)),
        ("with warnings", number(Group::Warned)),
        ("without an answer", number(Group::Unknown)),
    ];

    let mut line = format!("autoscalers: {}", rows.len());
    for (what, count) in counts.into_iter().filter(|(_, count)| *count > 0) {
        let _ = write!(line, ", {what}: {count}");
    }
    if !rows.is_empty() && number(Group::Healthy) == rows.len() {
        let _ = write!(line, ", nothing is wrong{place}");
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::State;
    use crate::doctor::{Report, autoscalers};
    use crate::print::summary::summary;

    fn row(state: State, name: &str) -> Row {
        Row {
            group: Group::new(state, &[]),
            autoscaler: format!("shop/{name}"),
            answer: format!("{name} stays at 3: it does."),
            next: Vec::new(),
            warnings: Vec::new(),
            unread: Vec::new(),
        }
    }

    #[test]
    fn a_delay_or_a_warning_is_neither_healthy_nor_a_problem() {
        for group in [Group::Delayed, Group::Warned] {
            let rows = vec![Row {
                group,
                ..row(State::Fine, "a")
            }];
            let doctor = Report::new(autoscalers::findings(rows.clone()));

            assert_eq!(doctor.problems, 0);
            for text in [doctor.text(Style::Plain), overview(rows, Style::Plain)] {
                assert!(text.contains("shop/a"), "{text}");
                assert!(
                    !text.contains("Healthy") && !text.contains("nothing is wrong"),
                    "{text}"
                );
            }
        }
    }

    #[test]
    fn a_summary_says_where_it_looked_and_what_it_could_not_read() {
        let mut row = row(State::Fine, "a");
        row.unread.push("events".to_owned());

        let text = summary(vec![row], Some("shop"), Style::Plain);

        assert!(
            text.contains("only namespace shop") && text.ends_with("events.\n"),
            "{text}"
        );
    }

    #[test]
    fn the_most_urgent_come_first() {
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
