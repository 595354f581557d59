//! Many autoscalers in one table: present harm first, and each cause once.

use flyball_api::internal::Screen;
use flyball_api::words::{harmless, row, widths};

use super::summary::headline;
use crate::change::Next;
use crate::input::unread::NotRead;
use crate::report::explanation::Explanation;
use crate::report::facts::Cells;
use crate::report::group::Group;
use crate::style::Style;
use crate::words::shortened;

/// A longer table gets shorter steps without commands, so that it fits on a screen with its last line.
const LINES_MAX: usize = 38;

/// The metrics get at least so many columns.
const METRICS_MIN: usize = 20;

/// One autoscaler of an overview. Rows are sorted by what is wrong, and then by name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Row {
    pub(crate) group: Group,
    /// The id that rows with the same cause share; empty if there is none.
    pub(crate) cause: &'static str,
    pub(crate) autoscaler: String,
    /// The risk, or else the answer.
    pub(super) finding: String,
    pub(super) cells: Cells,
    pub(crate) next: Vec<Next>,
    /// Further harms and risks, with their ids.
    pub(crate) others: Vec<(&'static str, String)>,
    pub(super) unread: Vec<NotRead>,
}

/// How much a table says.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Length {
    Short,
    WithCommands,
    EachAutoscaler,
}

impl Row {
    /// The row of an autoscaler.
    pub fn new(explanation: &Explanation) -> Self {
        Self {
            group: Group::of_explanation(explanation),
            cause: "",
            autoscaler: explanation.autoscaler.clone(),
            finding: explanation.answer.text.clone(),
            cells: Cells::default(),
            next: Vec::new(),
            others: Vec::new(),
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

    /// The finding, after the namespace and the name.
    pub(crate) fn line(&self) -> String {
        let (namespace, name) = self.autoscaler.split_once('/').unwrap_or_default();
        if self.finding.starts_with(&format!("{name} ")) {
            format!("{namespace}/{}", self.finding)
        } else {
            format!("{}: {}", self.autoscaler, self.finding)
        }
    }

    fn has_cause_of(&self, other: &Self) -> bool {
        self.group == other.group && self.cause == other.cause && !self.cause.is_empty()
    }

    /// All cells but the metrics, which get the rest of the line.
    fn first_cells(&self) -> Vec<String> {
        vec![
            self.autoscaler.clone(),
            self.group.to_string(),
            self.cells.replicas.clone(),
        ]
    }
}

/// The overview, ending with a newline.
pub fn overview(rows: Vec<Row>, style: Style) -> String {
    page(rows, true, style.screen())
}

/// Without `has_details`, autoscalers without a finding are only counted.
pub(super) fn page(mut rows: Vec<Row>, has_details: bool, screen: Screen) -> String {
    let headline = screen.paragraph("", &headline(rows.iter().map(|row| row.group)));
    rows.retain(|row| has_details || row.group != Group::Healthy);
    rows.sort();
    if rows.is_empty() {
        return headline;
    }

    let length = if has_details {
        Length::EachAutoscaler
    } else if screen.height(&table(&rows, Length::WithCommands, Screen::PIPE)) <= LINES_MAX {
        Length::WithCommands
    } else {
        Length::Short
    };
    headline + &table(&rows, length, screen)
}

fn table(rows: &[Row], length: Length, screen: Screen) -> String {
    let heading = ["AUTOSCALER", "STATE", "REPLICAS"]
        .map(str::to_owned)
        .to_vec();
    let cells: Vec<_> = rows.iter().map(Row::first_cells).collect();
    let widths = widths(cells.iter().chain([&heading]));
    let line = |cells: &[String], metrics: &str| {
        let begin = row(cells, &widths, cells.len()) + "  ";
        let room = screen
            .width()
            .saturating_sub(begin.chars().count())
            .max(METRICS_MIN);
        screen.bold(harmless(&(begin + &shortened(metrics, room))).trim_end()) + "\n"
    };

    let mut out = line(&heading, "METRICS");
    for alike in
        rows.chunk_by(|one, next| length != Length::EachAutoscaler && one.has_cause_of(next))
    {
        out.extend(
            alike
                .iter()
                .map(|row| line(&row.first_cells(), &row.cells.metrics)),
        );
        out += &cause(alike, length, screen);
    }
    out
}

/// The cause that these rows share, and its step.
fn cause(rows: &[Row], length: Length, screen: Screen) -> String {
    let first = &rows[0];
    let text = if rows.iter().all(|row| row.finding == first.finding) {
        first.finding.clone()
    } else {
        format!("For example, {}", first.line())
    };
    let next = first.next.first().filter(|_| first.group != Group::Healthy);

    if length == Length::Short {
        let step = next.map(|next| format!(" Next: {}.", first_sentence(&gist(&next.text))));
        return screen.paragraph("  ", &(gist(&text) + &step.unwrap_or_default()));
    }

    let mut out = screen.paragraph("  ", &text);
    out.extend(next.map(|next| next.print("  ", screen)));
    if length == Length::EachAutoscaler {
        out.extend(
            first
                .others
                .iter()
                .map(|(_, text)| screen.paragraph("  Also: ", text)),
        );
    }
    out
}

/// The sentences without a quoted message, and without what follows a semicolon.
fn gist(text: &str) -> String {
    let around = text
        .split_once(" (\"")
        .and_then(|(before, rest)| Some([before, rest.rsplit_once("\")")?.1]));
    let unquoted = around.map_or_else(|| text.to_owned(), |parts| parts.concat());

    let sentences =
        unquoted
            .split_inclusive(". ")
            .map(|sentence| match sentence.split_once("; ") {
                Some((clause, _)) => format!("{clause}. "),
                None => sentence.to_owned(),
            });
    sentences.collect::<String>().trim_end().to_owned()
}

/// A step that only introduces its command points to `explain`, which prints that.
fn first_sentence(step: &str) -> String {
    match step.split_once(". ") {
        Some((first, _)) => first.to_owned(),
        None if step.ends_with(':') => format!("{step} see `flyball explain NAME`"),
        None => step.trim_end_matches('.').to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::State;
    use crate::doctor::{Report, autoscalers};
    use crate::print::scope::Scope;
    use crate::print::summary::summary;

    fn row(group: Group, cause: &'static str, name: &str) -> Row {
        Row {
            group,
            cause,
            autoscaler: format!("shop/{name}"),
            finding: format!("{name} has {cause}."),
            cells: Cells::default(),
            next: vec![
                Next::new(
                    crate::statement::Id::Lint(cause),
                    format!("End {cause}. This does:"),
                )
                .run(&["kubectl"]),
            ],
            others: Vec::new(),
            unread: Vec::new(),
        }
    }

    #[test]
    fn harm_comes_first_a_shared_cause_appears_once_and_doctor_counts_the_same() {
        let full = Group::Problem(State::AtMaximum);
        let rows = vec![
            row(Group::Healthy, "", "a"),
            row(Group::Risk, "x", "b"),
            row(full, "y", "d"),
            row(full, "y", "c"),
        ];

        assert_eq!(Report::new(autoscalers::findings(rows.clone())).problems, 2);
        assert!(page(rows.clone(), true, Screen::PIPE).contains("shop/a"));
        assert_eq!(
            page(rows, false, Screen::PIPE),
            "\
4 autoscalers: 2 with problems, 1 at risk, 1 with no problem found
AUTOSCALER  STATE       REPLICAS  METRICS
shop/c      At maximum
shop/d      At maximum
  For example, shop/c has y.
  Next: End y. This does:
        kubectl
shop/b      Risk
  b has x.
  Next: End x. This does:
        kubectl
"
        );
    }

    #[test]
    fn a_table_that_would_not_fit_on_a_screen_leaves_out_the_commands() {
        let causes = ["a", "b", "c", "d", "e", "f", "g"].into_iter().cycle();
        let rows = causes
            .zip(0..18)
            .map(|(cause, number)| row(Group::Risk, cause, &format!("web-{number}")));

        let text = summary(rows.collect(), &Scope::default(), false, Screen::PIPE);

        assert!(Screen::PIPE.height(&text) <= 40, "{text}");
        assert_eq!(text.matches("Next: End").count(), 7, "{text}");
    }

    #[test]
    fn a_summary_says_where_it_looked_and_what_it_could_not_read() {
        let mut row = row(Group::Healthy, "", "a");
        row.unread.push(NotRead::forbidden("events"));
        let scope = Scope {
            namespace: Some("shop".to_owned()),
            unread: row.unread.clone(),
        };

        let text = summary(vec![row], &scope, false, Screen::PIPE);

        assert!(
            text.contains("only namespace shop") && text.contains(": events."),
            "{text}"
        );
    }
}
