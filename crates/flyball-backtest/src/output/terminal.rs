//! A report as text: the totals, the table, and the notes.

use std::collections::BTreeMap;

use flyball_manifest::yaml;
use flyball_text::screen::Screen;
use flyball_text::words::harmless;

use super::{NAMED_MAX, cells, heading, heads, legend, missing, monthly_costs, notes_of, totals};
use crate::Report;

/// Even a low terminal gets the notes that explain the verdict.
const NOTES_MIN: usize = 2;

/// The table with its notes. If it `is_wide`, it has all details, and a note names all its autoscalers. Otherwise the report of a single
/// autoscaler leaves out its last notes if the terminal has no `height` for them.
pub fn report_on_screen(
    report: &Report,
    is_wide: bool,
    screen: Screen,
    height: Option<usize>,
) -> String {
    let is_short = !is_wide && height.is_some();
    let top = totals_and_table(report, screen);
    let end = ending(report, is_wide, is_short, screen) + &commands(report, screen);

    let notes = match (report.rows(), height.filter(|_| is_short)) {
        ([row], Some(height)) => {
            let room = height.saturating_sub(screen.height(&top) + screen.height(&end));
            first_notes(&notes_of(row, false, true), room, screen)
        }
        _ => all_notes(report, is_wide, screen) + "\n",
    };
    [
        top,
        notes,
        end,
        queue_patch(report, screen),
        queue_commands(report, is_wide, screen),
    ]
    .concat()
}

fn totals_and_table(report: &Report, screen: Screen) -> String {
    let mut rows = vec![heads(report).to_vec()];
    rows.extend(report.rows().iter().map(|row| cells(row).to_vec()));

    let mut lines = totals(report);
    lines.push(heading(report));

    let text: String = lines.iter().map(|it| screen.paragraph("", it)).collect();
    let monthly = monthly_costs(report).map(|rows| format!("\n{}", screen.table(&rows)));
    format!(
        "{text}\n{}{}",
        table(&rows, screen),
        monthly.unwrap_or_default()
    )
}

/// The missing series and the legend.
fn ending(report: &Report, is_wide: bool, is_short: bool, screen: Screen) -> String {
    let mut lines: Vec<_> = missing(report).collect();
    if is_short && lines.len() > 1 {
        let series = lines.len();
        lines = vec![format!(
            "{series} inputs are assumed, because Prometheus lacks them. --details names them."
        )];
    }
    lines.extend(legend(report, is_wide));

    lines.iter().map(|it| screen.paragraph("", it)).collect()
}

/// As many notes as fit into so many rows. The legend says that there is more.
fn first_notes(notes: &[String], rows: usize, screen: Screen) -> String {
    let with = |count: usize| {
        let text: String = (notes[..count].iter().map(|it| screen.paragraph("", it))).collect();
        format!("\n{text}")
    };

    let fewest = NOTES_MIN.min(notes.len());
    let mut texts = (fewest..=notes.len()).rev().map(with);
    texts
        .find(|text| screen.height(text) <= rows)
        .unwrap_or_else(|| with(fewest))
}

fn all_notes(report: &Report, is_wide: bool, screen: Screen) -> String {
    let mut text = String::new();

    // Each note is printed once, under the names of the autoscalers that have it.
    let mut notes: Vec<(String, Vec<String>)> = Vec::new();
    let mut places = BTreeMap::new();
    for row in report.rows() {
        for note in notes_of(row, is_wide, report.rows().len() == 1) {
            let place = *places.entry(note.clone()).or_insert(notes.len());
            if place == notes.len() {
                notes.push((note, Vec::new()));
            }
            notes[place].1.push(row.title());
        }
    }

    // Shared notes come last, so that the notes of each single autoscaler stay together.
    notes.sort_by_key(|(_, names)| names.len() > 1);
    let mut last_names = Vec::new();
    for (note, mut names) in notes {
        if std::mem::replace(&mut last_names, names.clone()) == names {
            text += &screen.paragraph("  ", &note);
            continue;
        }

        if !is_wide && names.len() > NAMED_MAX {
            let more = names.split_off(NAMED_MAX).len();
            names.push(format!("{more} more"));
        }

        text.push('\n');
        text += &screen.paragraph("", &format!("{}:", names.join(", ")));
        text += &screen.paragraph("  ", &note);
    }
    text
}

/// For each autoscaler with new sizes, the line that applies its whole result.
fn commands(report: &Report, screen: Screen) -> String {
    let patches = report.rows().iter().filter_map(|row| row.patches());
    let lines: String = patches
        .map(|it| ["  ", &harmless(&it.command), "\n"].concat())
        .collect();

    let title = match report.rows() {
        _ if lines.is_empty() => return lines,
        [_] => "To apply the whole result, run:",
        _ => {
            "Each line applies the whole result for one workload. --details says why its other values stay."
        }
    };
    format!("\n{}{lines}", screen.paragraph("", title))
}

/// The patch of a queue, if the report is about only that. `--patches` writes those of several.
fn queue_patch(report: &Report, screen: Screen) -> String {
    let [row] = report.rows() else {
        return String::new();
    };
    let Some(patch) = row.patch().filter(|_| row.queue.is_some()) else {
        return String::new();
    };

    let title = if patch.is_array() {
        "The patch, for `kubectl patch --type json`; --patches DIR writes a merge patch:"
    } else {
        "The patch, for `kubectl patch --type merge`; --patches DIR writes it:"
    };
    let title = screen.paragraph("", title);
    let lines: String = yaml::write(patch)
        .lines()
        .map(|it| harmless(it) + "\n")
        .collect();
    format!("\n{title}\n{lines}")
}

/// They hardly differ, so the first stands for all unless the report `is_wide`.
fn queue_commands(report: &Report, is_wide: bool, screen: Screen) -> String {
    let all = report.rows().iter().filter_map(|row| {
        let command = row.judgement.queue_command.as_ref()?;
        let title = format!(
            "For advice on the queue of {}, run this. COUNTER is a Prometheus counter of its finished jobs:",
            row.title()
        );
        Some(format!("\n{}  {}\n", screen.paragraph("", &title), harmless(command)))
    });
    all.take(if is_wide { usize::MAX } else { 1 }).collect()
}

/// If a terminal is too narrow for all columns, a single name moves above the table. If that is not enough, it gets two tables:
/// today's results, and the changes.
fn table(rows: &[Vec<String>], screen: Screen) -> String {
    const FIRST_OF_CHANGE: usize = 4;

    let fitting = |rows: &[Vec<String>]| {
        Some(screen.table(rows)).filter(|it| it.lines().count() == rows.len())
    };
    if let Some(whole) = fitting(rows) {
        return whole;
    }
    if let [heads, row] = rows
        && let Some(rest) = fitting(&[heads[1..].to_vec(), row[1..].to_vec()])
    {
        return format!("{}:\n{rest}", harmless(&row[0]));
    }

    let (today, changes): (Vec<_>, Vec<_>) = rows
        .iter()
        .map(|row| row.split_at(FIRST_OF_CHANGE))
        .map(|(today, change)| (today.to_vec(), [&today[..1], change].concat()))
        .unzip();
    [screen.table(&today), screen.table(&changes)].join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_above_the_table_cannot_control_the_terminal() {
        let name = format!("\u{1b}[2J{}", "w".repeat(50));
        let rows = [
            ["AUTOSCALER", "PODS", "COST", "OVERLOAD", "CHANGE"],
            [&name, "4", "96", "none", "none"],
        ];
        let rows = rows.map(|cells| cells.map(str::to_owned).to_vec());
        let screen = Screen {
            columns: Some(60),
            has_colours: false,
        };

        let text = table(&rows, screen);

        let above = format!("\u{fffd}[2J{}:", "w".repeat(50));
        assert_eq!(text.lines().next(), Some(above.as_str()), "{text}");
    }
}
