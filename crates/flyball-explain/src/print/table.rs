//! The table of `explain -A` and `doctor`: the greatest harm first. It counts what is routine.

use std::collections::BTreeMap;

use flyball_text::screen::{Emphasis, Screen};
use flyball_text::words::{harmless, widths};

use super::overview::Row;
use super::scope::{self, Scope};
use super::summary::headline;
use crate::evidence::harm::Harm;
use crate::fit;
use crate::fit::shared_row::{self, Shareable as _};
use crate::input::bundle::Bundle;
use crate::report::facts::Cells;
use crate::report::group::Group;
use crate::words::{count, short_age, shortened};

const HEADINGS: [&str; 5] = ["AUTOSCALER", "STATE", "SINCE", "REPLICAS", "METRICS"];
const STATE: usize = 1;
/// The columns after this one are left out if the finding needs their room.
const SINCE: usize = 2;
const GAP: &str = "  ";

/// A longer finding is wrapped, so that it doesn't take a column away from all rows.
const FINDING_WIDTH: usize = 32;
/// Only [`Listing::Wide`] prints longer metrics in full.
const METRICS_WIDTH: usize = 36;

/// How much a table shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Listing {
    /// The autoscalers with a finding that is not routine. The others are counted.
    Findings,
    /// All autoscalers and all columns. Those that a terminal has no room for stand below the row.
    Wide,
    /// All autoscalers, each with its answer and its step.
    Details,
}

/// The autoscalers of a namespace or a cluster.
#[derive(Debug)]
pub struct Table {
    rows: Vec<Row>,
    /// What was checked, and the command for one autoscaler.
    ending: Option<(String, &'static str)>,
    listing: Listing,
}

impl Table {
    /// Sorts the rows. With a scope, the text ends with what was checked.
    pub fn new(mut rows: Vec<Row>, scope: Option<Scope>, listing: Listing) -> Self {
        rows.sort();
        Self {
            ending: scope.map(|scope| (scope.text(&rows), "flyball explain NAME")),
            rows,
            listing,
        }
    }

    /// The table for the objects of files.
    pub fn of_files(rows: Vec<Row>, bundle: &Bundle, listing: Listing) -> Self {
        Self {
            ending: Some((scope::of_files(bundle), "flyball explain NAME -f FILE")),
            ..Self::new(rows, None, listing)
        }
    }

    /// The whole text, ending with a newline.
    pub fn text(&self, screen: Screen) -> String {
        self.first_screen(None, screen)
    }

    /// The text with as many rows as fit into this height.
    pub fn text_within(&self, height: usize, screen: Screen) -> String {
        self.fitted(Some(height), screen)
    }

    /// The text for a terminal of this height, or for a pipe. A listing of all autoscalers is never cut.
    pub fn first_screen(&self, height: Option<usize>, screen: Screen) -> String {
        self.fitted(height.filter(|_| self.listing == Listing::Findings), screen)
    }

    fn fitted(&self, height: Option<usize>, screen: Screen) -> String {
        let listed = self.listed();
        let counts = headline(self.rows.iter().map(|row| row.group));
        let end = self.routine(screen) + &self.cluster_causes(screen) + &self.ending(screen);

        fit::within(height, screen, |most| {
            let shown = shared_row::shown(&listed, most);
            let shown: Vec<_> = shown.iter().map(|rows| merged(rows)).collect();

            let mut text = screen.bold(&screen.line("", &counts));
            if !shown.is_empty() {
                text.extend(["\n", &self.columns(&shown, screen)]);
            }
            text + &fit::left_out(listed.len() - shown.len(), screen) + &end
        })
    }

    /// The autoscalers of each row.
    fn listed(&self) -> Vec<Vec<&Row>> {
        if self.listing != Listing::Findings {
            return self.rows.iter().map(|row| vec![row]).collect();
        }

        let is_listed = |row: &&Row| row.harm.0 > Harm::default();
        let listed: Vec<_> = self.rows.iter().filter(is_listed).collect();
        shared_row::grouped(&listed)
    }

    /// One line for each kind of routine that has no rows.
    fn routine(&self, screen: Screen) -> String {
        // The headline counts them as at risk, so the reader looks for that word.
        let kind = |row: &Row| {
            let risk = if row.group == Group::Risk {
                "at risk, "
            } else {
                ""
            };
            Some(format!("{risk}{}", row.routine?.words()))
        };
        let lines = fit::not_listed(self.rows.iter().filter_map(kind));
        if lines.is_empty() || self.listing != Listing::Findings {
            return String::new();
        }

        screen.lines(&format!("\n{}\n", lines.join("\n")))
    }

    fn ending(&self, screen: Screen) -> String {
        let Some((checked, command)) = &self.ending else {
            return String::new();
        };

        let mut text = format!("\n{}", screen.paragraph("", checked));
        if !self.rows.is_empty() {
            let wide = if self.listing == Listing::Findings {
                " -o wide lists all."
            } else {
                ""
            };
            text += &screen.line(
                "",
                &format!("`{command}` has the facts and the next step.{wide}"),
            );
        }
        text
    }

    fn columns(&self, rows: &[Row], screen: Screen) -> String {
        let headings = HEADINGS.map(str::to_owned).to_vec();
        let cells: Vec<_> = rows.iter().map(|row| self.cells(row)).collect();

        let mut widths = widths(cells.iter().chain([&headings]));
        for (column, width) in widths.iter_mut().enumerate().skip(SINCE) {
            if cells.iter().all(|row| row[column].is_empty()) {
                *width = 0;
            }
        }
        if let Some(columns) = screen.columns {
            make_room_for_findings(&mut widths, rows, columns);
        }

        let padded = |cells: &[String]| -> Vec<_> {
            let cells = cells.iter().zip(&widths).filter(|(_, width)| **width > 0);
            cells
                .map(|(cell, width)| format!("{cell:width$}{GAP}"))
                .collect()
        };

        let mut text = screen.line(&padded(&headings).concat(), "FINDING");
        for (row, cells) in rows.iter().zip(&cells) {
            let mut label = padded(cells);
            let state = screen.emphasized(colour(row.group), &cells[STATE]);
            label[STATE].replace_range(..cells[STATE].len(), &state);

            text += &screen.line(&label.concat(), &row.short_finding);
            match self.listing {
                Listing::Findings => {}
                Listing::Wide => text += &below_row(cells, widths.len(), screen),
                Listing::Details => text += &details(row, screen),
            }
        }
        text
    }

    /// The cells below [`HEADINGS`].
    fn cells(&self, row: &Row) -> Vec<String> {
        let metrics = match self.listing {
            Listing::Wide => row.cells.metrics.clone(),
            Listing::Findings | Listing::Details => shortened(&row.cells.metrics, METRICS_WIDTH),
        };

        let cells = [
            &row.autoscaler,
            &row.group.to_string(),
            &row.age.map_or_default(short_age),
            &row.cells.replicas,
            &metrics,
        ];
        cells.map(|cell| harmless(cell)).to_vec()
    }

    /// Each cause of the whole cluster once, with its step.
    fn cluster_causes(&self, screen: Screen) -> String {
        let mut affected = BTreeMap::<_, i64>::new();
        for cause in self.rows.iter().flat_map(|row| &row.cluster_cause) {
            *affected.entry(cause).or_default() += 1;
        }

        let mut text = String::new();
        for (cause, autoscalers) in affected {
            let sentences = format!(
                "{} This affects {}.",
                cause.text,
                count(autoscalers, "autoscaler")
            );
            text.extend([
                "\n",
                &screen.paragraph("", &sentences),
                &cause.next.print("", screen),
            ]);
        }
        text
    }
}

/// One row for one or more autoscalers that are alike.
fn merged(rows: &[&Row]) -> Row {
    let worst = rows.iter().copied().min_by_key(|one| one.group);
    let mut row = worst.unwrap_or(rows[0]).clone();
    if rows.len() > 1 {
        row.autoscaler = count(rows.len() as i64, "autoscaler");
        row.cells = Cells::default();
        row.short_finding = shared_row::finding(rows);

        // Old findings share a row whenever they began, so only the newest age is true for all.
        let newest = rows.iter().map(|one| one.age).min().flatten();
        row.age = shared_row::earliest(rows).own_row().age.or(newest);
    }
    row
}

/// Removes the last columns until the findings fit into a terminal with so many `columns`.
fn make_room_for_findings(widths: &mut Vec<usize>, rows: &[Row], columns: usize) {
    let lengths = rows.iter().map(|row| row.short_finding.chars().count());
    let needed = lengths.fold("FINDING".len(), usize::max).min(FINDING_WIDTH);

    let taken = |widths: &[usize]| {
        let shown = widths.iter().filter(|width| **width > 0);
        shown.map(|width| width + GAP.len()).sum::<usize>()
    };
    while widths.len() > SINCE + 1 && taken(widths) + needed > columns {
        widths.pop();
    }
}

/// The cells after the first `shown` ones, with their names.
fn below_row(cells: &[String], shown: usize, screen: Screen) -> String {
    let named = HEADINGS.iter().zip(cells).skip(shown);
    let named: Vec<_> = named
        .filter(|(_, cell)| !cell.is_empty())
        .map(|(heading, cell)| format!("{}: {cell}", heading.to_lowercase()))
        .collect();

    if named.is_empty() {
        String::new()
    } else {
        screen.paragraph(GAP, &named.join("; "))
    }
}

const fn colour(group: Group) -> Emphasis {
    match group {
        Group::Problem(_) => Emphasis::Red,
        Group::Delayed | Group::Risk | Group::Unknown | Group::LongOff => Emphasis::Yellow,
        Group::Healthy => Emphasis::Green,
    }
}

fn details(row: &Row, screen: Screen) -> String {
    let mut text = screen.paragraph("  ", &row.finding);
    if row.group != Group::Healthy {
        text.extend(row.next.first().map(|next| next.print("  ", screen)));
    }
    for (_, other) in &row.others {
        text += &screen.paragraph("  Also: ", other);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::change::Next;
    use crate::doctor::Finding;
    use crate::doctor::diagnosis::Examination;
    use crate::input::unread::NotRead;
    use crate::report::cluster_cause::ClusterCause;
    use crate::report::impact::Impact;
    use crate::state::State;
    use crate::statement::Id;

    const FAILING: Group = Group::Problem(State::Failing);

    fn row(group: Group, name: &str, short_finding: &str) -> Row {
        Row {
            harm: std::cmp::Reverse(Impact::harm(&Impact::of_group(group))),
            age: None,
            nodes: Vec::new(),
            reasons: Vec::new(),
            other_problem: None,
            is_hurt: false,
            has_blind_spot: false,
            routine: None,
            group,
            cause: Id::PodsPending.as_str(),
            autoscaler: format!("shop/{name}"),
            finding: format!("The answer for {name}."),
            short_finding: short_finding.to_owned(),
            cells: Cells {
                replicas: "2 (1-9)".to_owned(),
                metrics: "cpu 90%/70%".to_owned(),
            },
            next: vec![Next::new(Id::PodsPending, format!("The step for {name}."))],
            cluster_cause: None,
            others: Vec::new(),
            unread: Vec::new(),
        }
    }

    fn table(listing: Listing) -> Table {
        let rows = vec![
            row(Group::Healthy, "a", ""),
            row(Group::Risk, "b", "1 pod restarted"),
            row(FAILING, "d", "2 pods wait for a volume"),
            row(FAILING, "c", "no node fits"),
        ];
        Table::new(rows, None, listing)
    }

    fn without_metrics_api() -> Vec<Row> {
        let cause = ClusterCause {
            api_group: Some("metrics.k8s.io".to_owned()),
            ..ClusterCause::new("The API is down.", Next::new(Id::MetricError, "Repair it."))
        };
        let rows = (0..60).map(|number| Row {
            cluster_cause: Some(cause.clone()),
            ..row(FAILING, &format!("web-{number}"), "can't read CPU")
        });
        rows.collect()
    }

    #[test]
    fn harm_comes_first_and_each_row_has_its_own_finding() {
        assert_eq!(
            table(Listing::Findings).text(Screen::PIPE),
            "\
4 autoscalers: 2 with problems, 1 at risk, 1 with no problem found

AUTOSCALER  STATE    REPLICAS  METRICS      FINDING
shop/c      Failing  2 (1-9)   cpu 90%/70%  no node fits
shop/d      Failing  2 (1-9)   cpu 90%/70%  2 pods wait for a volume
shop/b      Risk     2 (1-9)   cpu 90%/70%  1 pod restarted
"
        );
    }

    #[test]
    fn a_narrow_terminal_loses_columns_before_it_loses_the_finding() {
        for (columns, row) in [
            (
                68,
                "shop/d      Failing  2 (1-9)   cpu 90%/70%  2 pods wait for a volume",
            ),
            (
                67,
                "shop/d      Failing  2 (1-9)   2 pods wait for a volume",
            ),
            (45, "shop/d      Failing  2 pods wait for a volume"),
        ] {
            let text = table(Listing::Findings).text(Screen::terminal(columns));
            assert!(text.lines().any(|line| line == row), "{text}");
        }
    }

    #[test]
    fn wide_lists_all_rows_and_details_add_the_steps() {
        let wide = table(Listing::Wide).text(Screen::PIPE);
        let details = table(Listing::Details).text(Screen::PIPE);

        assert_eq!(wide.matches("shop/").count(), 4, "{wide}");
        assert_eq!(wide.matches("Next:").count(), 0, "{wide}");
        assert_eq!(details.matches("Next:").count(), 3, "{details}");
    }

    #[test]
    fn wide_puts_the_columns_that_do_not_fit_below_the_row() {
        let text = table(Listing::Wide).text(Screen::terminal(60));

        assert!(!text.contains("METRICS"), "{text}");
        assert_eq!(text.matches("metrics: cpu").count(), 4, "{text}");
    }

    #[test]
    fn many_autoscalers_with_one_finding_share_a_row() {
        let text = Table::new(without_metrics_api(), None, Listing::Findings).text(Screen::PIPE);

        assert_eq!(text.matches("can't read CPU").count(), 1, "{text}");
        assert!(text.contains("\n60 autoscalers  Failing"), "{text}");
    }

    #[test]
    fn a_cause_of_the_cluster_appears_once_even_if_rows_are_left_out() {
        let mut rows = without_metrics_api();
        for row in &mut rows {
            row.is_hurt = true;
        }

        let table = Table::new(rows, None, Listing::Findings);
        let text = table.text_within(23, Screen::terminal(80));

        assert_eq!(text.lines().count(), 23, "{text}");
        let end = "... and 44 more; -o wide lists all\n\nThe API is down. This affects 60 autoscalers.\nNext: Repair it.\n";
        assert!(text.ends_with(end), "{text}");
    }

    #[test]
    fn doctor_does_not_repeat_a_cause_that_its_own_check_has_found() {
        for (group, steps) in [("metrics.k8s.io", 1), ("custom.metrics.k8s.io", 2)] {
            let found = Examination {
                of_cluster: vec![Finding::problem(group, "It does not work.", "Look.")],
                rows: Some(without_metrics_api()),
                ..Examination::default()
            };

            let text = found.text(Listing::Findings, Screen::PIPE);
            assert_eq!(text.matches("Next:").count(), steps, "{text}");
        }
    }

    #[test]
    fn a_failed_check_of_doctor_stays_on_the_screen() {
        let mut of_cluster = vec![Finding::fine("clock", "It passed."); 20];
        of_cluster.push(Finding::problem("api", "It does not work.", "Look."));
        let rows = (0..30).map(|number| row(FAILING, "web", &number.to_string()));
        let found = Examination {
            of_cluster,
            rows: Some(rows.collect()),
            ..Examination::default()
        };

        for height in [23, 8] {
            let text = found.first_screen(Listing::Findings, Some(height), Screen::terminal(80));
            let mut visible = text.lines().rev().take(height);
            assert!(visible.any(|line| line.contains("does not work")), "{text}");
        }
    }

    #[test]
    fn the_end_says_where_it_looked_and_once_what_it_could_not_read() {
        let mut row = row(Group::Healthy, "a", "");
        row.unread.push(NotRead::forbidden("events"));
        let scope = Scope {
            namespace: Some("shop".to_owned()),
            unread: row.unread.clone(),
        };

        let text = Table::new(vec![row], Some(scope), Listing::Findings).text(Screen::PIPE);

        assert!(text.contains("only namespace shop"), "{text}");
        assert_eq!(text.matches("events").count(), 1, "{text}");
    }
}
