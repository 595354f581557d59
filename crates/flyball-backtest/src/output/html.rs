//! The report as one HTML file with charts for each workload. It has no script, and loads nothing.

use std::fmt::Write as _;

use flyball_manifest::yaml;
use flyball_scenario::output::text::amount;
use flyball_text::words::harmless;
use serde_json::Value;

use super::{
    cells, cost, heading, heads, legend, missing, monthly_costs, notes_of, overload, svg, totals,
};
use crate::cost::Cost;
use crate::row::Figures;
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

    for head in heads(report) {
        let _ = write!(page, "<th>{head}");
    }
    for (index, row) in report.rows().iter().enumerate() {
        let [title, rest @ ..] = cells(row).map(|cell| prose(&cell));
        let class = if row.judgement.overloaded {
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

    if let Some(rows) = monthly_costs(report) {
        page += "<table>\n";
        for (index, row) in rows.iter().enumerate() {
            let tag = if index == 0 { "<th>" } else { "<td>" };
            let cells: Vec<_> = row
                .iter()
                .map(|it| escaped(it).replace("  ", "&emsp;"))
                .collect();
            let _ = writeln!(page, "<tr>{tag}{}", cells.join(tag));
        }
        page += "</table>\n";
    }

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

/// A table of the autoscalers that can save, the largest saving first; nothing if none gets new sizes.
fn savings(report: &Report) -> String {
    let rows = report.rows().iter().enumerate();
    let mut rows: Vec<_> = rows.filter(|(_, row)| row.saving() > 0.0).collect();
    if rows.iter().all(|(_, row)| row.new_sizes().is_none()) {
        return String::new();
    }
    rows.sort_by(|(_, one), (_, other)| other.saving().total_cmp(&one.saving()));

    let mut text =
        "<h2>Savings</h2>\n<table>\n<tr><th>WORKLOAD<th>SAVED CORES<th>SAVED GIB<th>CHANGE"
            .to_owned();
    for (index, row) in rows {
        let [title, .., change] = cells(row).map(|cell| prose(&cell));
        let Cost { before, after } = row.judgement.cost.unwrap_or_default();
        let [cores, gib] = [before.cores - after.cores, before.gib - after.gib].map(amount);
        let _ = write!(
            text,
            "\n<tr><td><a href=#a{index}>{title}</a><td>{cores}<td>{gib}<td>{change}"
        );
    }
    text + "\n</table>\n<h2>All workloads</h2>\n"
}

fn section(report: &Report, row: &Row) -> String {
    let [title, .., change] = cells(row).map(|cell| prose(&cell));
    let mut text = format!("<h2>{title} <small>{change}</small></h2>\n");
    if let Some(lines) = &row.judgement.chart {
        text += &svg::charts(lines, report.grid);
    }

    let mut figures = vec![
        ("Today".to_owned(), row.judgement.today.as_ref()),
        ("With the change".to_owned(), row.judgement.changed.as_ref()),
    ];
    if let Some(judged) = &row.judgement.judged {
        figures.push((format!("Today, on {}", judged.on), Some(&judged.today)));
        figures.push((
            format!("With the change, on {}", judged.on),
            Some(&judged.changed),
        ));
    }

    if let Some(today) = &row.judgement.today {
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

    for note in notes_of(row, true, true) {
        let _ = writeln!(text, "<p>{}", prose(&note));
    }

    let patches = row.patches();
    let title = match row.patch() {
        Some(Value::Array(_)) => "Patch, for kubectl patch --type json",
        _ => "Patch",
    };
    for (title, yaml) in [
        (
            title,
            row.patch().filter(|_| patches.is_none()).map(yaml::write),
        ),
        (
            "Command that applies the whole result",
            patches.map(|it| it.command.clone()),
        ),
        (
            "First patch, for the autoscaler",
            patches
                .and_then(|it| it.autoscaler.as_ref())
                .map(yaml::write),
        ),
        (
            "Then the patch for the workload",
            patches.and_then(|it| it.workload()).map(yaml::write),
        ),
        (
            "Command for advice on the queue",
            row.judgement.queue_command.clone(),
        ),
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
