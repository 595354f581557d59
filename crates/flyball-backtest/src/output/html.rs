//! The report as one HTML file with charts for each workload. It has no script, and loads nothing.

use std::fmt::Write as _;

use flyball_manifest::yaml;
use flyball_text::words::{grouped, harmless};
use serde_json::Value;

use super::{HEADS, cells, cost, heading, legend, missing, notes_of, overload, svg, totals};
use crate::row::Figures;
use crate::suggestion::Suggested;
use crate::{Report, Row};

/// The page. Writing to a string can't fail, so those results are ignored.
pub fn html(report: &Report) -> String {
    let totals = totals(report).into_iter().map(|it| escaped(&it));
    let mut page = format!(
        "<!doctype html>\n<html lang=en>\n<meta charset=utf-8>\n\
         <meta http-equiv=Content-Security-Policy content=\"default-src 'none'; style-src 'unsafe-inline'\">\n\
         <meta name=viewport content=\"width=device-width\">\n<title>Flyball backtest</title>\n\
         <style>\n{}</style>\n<h1>Backtest</h1>\n<p class=total>{}\n<p class=note>{}\n{}<div class=wide><table>\n<tr>",
        include_str!("report.css"),
        totals.collect::<Vec<_>>().join("\n<p class=total>"),
        escaped(&heading(report)),
        savings(report),
    );

    for head in HEADS {
        let _ = write!(page, "<th>{head}");
    }
    for (index, row) in report.rows().iter().enumerate() {
        let [title, rest @ ..] = cells(row).map(|cell| prose(&cell));
        let class = if row.overloaded {
            " class=overloaded"
        } else {
            ""
        };
        let _ = write!(
            page,
            "\n<tr{class}><td><a href=#a{index}>{title}</a><td>{}",
            rest.join("<td>")
        );
    }
    page += "\n</table></div>\n";

    for note in legend(report, true).into_iter().chain(missing(report)) {
        let _ = writeln!(page, "<p class=note>{}", escaped(&note));
    }

    for (index, row) in report.rows().iter().enumerate() {
        let _ = writeln!(
            page,
            "<section id=a{index}>\n{}</section>",
            section(report, row)
        );
    }

    page
}

/// A table of the autoscalers that can save, the largest saving first; nothing if none has a suggestion.
fn savings(report: &Report) -> String {
    let rows = report.rows().iter().enumerate();
    let mut rows: Vec<_> = rows.filter(|(_, row)| row.saved_hours() > 0.0).collect();
    if rows.iter().all(|(_, row)| row.suggestion().is_none()) {
        return String::new();
    }
    rows.sort_by(|(_, one), (_, other)| other.saved_hours().total_cmp(&one.saved_hours()));

    let mut text =
        "<h2>Savings</h2>\n<table>\n<tr><th>AUTOSCALER<th>SAVED HOURS OF TODAY'S PODS<th>CHANGE"
            .to_owned();
    for (index, row) in rows {
        let [title, .., change] = cells(row).map(|cell| prose(&cell));
        let hours = grouped(row.saved_hours().round());
        let _ = write!(
            text,
            "\n<tr><td><a href=#a{index}>{title}</a><td>{hours}<td>{change}"
        );
    }
    text + "\n</table>\n<h2>All autoscalers</h2>\n"
}

fn section(report: &Report, row: &Row) -> String {
    let [title, .., change] = cells(row).map(|cell| prose(&cell));
    let mut text = format!("<h2>{title} <small>{change}</small></h2>\n");
    if let Some(lines) = &row.chart {
        text += &svg::charts(lines, report.grid);
    }

    let mut figures = vec![
        ("Today".to_owned(), row.today.as_ref()),
        ("With the change".to_owned(), row.changed.as_ref()),
    ];
    if let Some(judged) = &row.judged {
        figures.push((format!("Today, on {}", judged.on), Some(&judged.today)));
        figures.push((
            format!("With the change, on {}", judged.on),
            Some(&judged.changed),
        ));
    }

    if let Some(today) = &row.today {
        text += "<table>\n<tr><th><th>POD-HOURS<th>OVERLOAD<th>CHANGES<th>FLAPS\n";
        for (name, figures) in figures {
            text.extend(figures.map(|figures| line(&name, figures)));
        }

        let overload = match today.waits {
            Some(_) => "the part of the jobs that wait too long",
            None => &today.overload_is,
        };
        let _ = writeln!(
            text,
            "</table>\n<p class=note>Overload is {}.",
            escaped(overload)
        );
    }

    for note in notes_of(row, true) {
        let _ = writeln!(text, "<p>{}", prose(&note));
    }

    let patch = |it: &Option<Suggested>| it.as_ref()?.patch.as_ref().map(yaml::write);
    let title = match row.patch() {
        Some(Value::Array(_)) => "Patch, for kubectl patch --type json",
        _ => "Patch",
    };
    for (title, yaml) in [
        (title, row.patch().map(yaml::write)),
        ("Patch for the minimum", patch(&row.minimum)),
        ("Patch for the CPU request", patch(&row.request)),
        ("Command for advice on the queue", row.queue_command.clone()),
    ] {
        let Some(yaml) = yaml else {
            continue;
        };

        let lines: Vec<_> = yaml.lines().map(escaped).collect();
        let _ = writeln!(
            text,
            "<details><summary>{title}</summary><pre>{}</pre></details>",
            lines.join("\n")
        );
    }

    text
}

fn line(name: &str, figures: &Figures) -> String {
    let changes = figures.changes;
    let flaps = figures.flaps;
    let cells = [name, &cost(figures), &overload(figures)].map(escaped);
    format!("<tr><td>{}<td>{changes}<td>{flaps}\n", cells.join("<td>"))
}

/// The same as [`escaped`], with arrows at which no line breaks.
fn prose(text: &str) -> String {
    escaped(text).replace(" -&gt; ", "&nbsp;→&nbsp;")
}

/// The text as the content of an element.
pub(super) fn escaped(text: &str) -> String {
    let text = harmless(text).replace('&', "&amp;");
    text.replace('<', "&lt;").replace('>', "&gt;")
}
