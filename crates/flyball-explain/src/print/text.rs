//! An explanation with all its details, as text for a terminal.

use std::fmt::Write as _;

use flyball_text::screen::Screen;
use flyball_text::words::harmless;

use super::brief::{first_paragraph, with_findings};
use crate::change::Next;
use crate::report::Report;
use crate::report::explanation::Explanation;
use crate::report::facts::Fact;
use crate::startup;
use crate::statement::{Id, Statement};

/// The widest name in front of a step; longer ones get a line of their own.
const NAME_MAX: usize = 14;

/// The report with the arithmetic, ending with a newline.
pub fn detailed_text(report: &Report, screen: Screen) -> String {
    // Changes and gaps have sections of their own.
    let mut facts = with_findings(report, report.facts.clone());
    facts.retain(|fact| fact.about != "Not known");

    let mut out = page(&report.explanation, &facts, &report.next, screen);
    if !report.assumed.is_empty() {
        let flags = report.assumed.join(" ");
        out.push('\n');
        out.push_str(&screen.paragraph("Assumed flags: ", &flags));
    }
    out
}

pub(crate) fn page(
    explanation: &Explanation,
    facts: &[Fact],
    next: &[Next],
    screen: Screen,
) -> String {
    let bold = |text: &str| screen.bold(text);
    let (of_rules, next): (Vec<_>, Vec<_>) =
        next.iter().partition(|next| next.id == Id::SetSaferRule);
    let mut out = first_paragraph(&explanation.answer.text, facts, &next, screen);

    if !explanation.steps.is_empty() {
        let _ = writeln!(out, "\n{}", bold("How it was decided"));
        steps(&mut out, explanation, screen);
    }

    let changes: Vec<_> = explanation
        .changes
        .iter()
        .map(|change| &change.said)
        .collect();
    let is_new = |note: &&Statement| !facts.iter().any(|fact| fact.text.starts_with(&note.text));
    let notes: Vec<_> = explanation.notes.iter().filter(is_new).collect();
    for (title, statements) in [("What would change it", changes), ("Worth knowing", notes)] {
        if !statements.is_empty() {
            let _ = writeln!(out, "\n{}", bold(title));
        }
        for said in statements {
            item(&mut out, said, screen);
        }
    }

    if !explanation.safer.is_empty() {
        let _ = writeln!(
            out,
            "\n{}",
            bold("With a safer rule of Flyball's controller")
        );
        for safer in &explanation.safer {
            out.push_str(&screen.paragraph(
                "  - ",
                &format!("--safer-rules {} gives {}", safer.rule, safer.replicas),
            ));
        }
        out.extend(of_rules.iter().map(|next| next.print("    ", screen)));
    }

    pod_section(&mut out, explanation, screen);

    if !explanation.missing.is_empty() {
        let _ = writeln!(out, "\n{}", bold("Not known"));
        for one in &explanation.missing {
            out.push_str(&screen.paragraph("  - ", one));
        }
    }

    out
}

pub(super) fn pod_section(out: &mut String, explanation: &Explanation, screen: Screen) {
    if !explanation.pods.is_empty() {
        let _ = writeln!(out, "\n{}", screen.bold("Pods"));
        pods(out, explanation, screen);
        startup::section(out, explanation.dead_time.as_ref(), screen);
    }
}

fn steps(out: &mut String, explanation: &Explanation, screen: Screen) {
    let names = explanation
        .steps
        .iter()
        .map(|step| step.about.chars().count());
    let width = names.filter(|width| *width <= NAME_MAX).max().unwrap_or(0);
    let mut last = "";
    for step in &explanation.steps {
        let about = harmless(if step.about == last { "" } else { &step.about });
        last = &step.about;
        let first = if about.chars().count() > width {
            let _ = writeln!(out, "  {about}");
            " ".repeat(width + 4)
        } else {
            format!("  {about:width$}  ")
        };
        out.push_str(&screen.paragraph(&first, &step.said.text));
    }
}

/// One line for each pod.
fn pods(out: &mut String, explanation: &Explanation, screen: Screen) {
    let names = explanation.pods.iter().map(|row| row.pod.chars().count());
    let width = names.max().unwrap_or(0);
    for row in &explanation.pods {
        let metrics = row.metrics.iter().map(|one| match &one.used {
            Some(used) => format!("{} {used}: {}", one.metric, one.counts),
            None => format!("{}: {}", one.metric, one.counts),
        });
        let metrics = metrics.collect::<Vec<_>>().join("; ");
        let name = format!("  {:width$}  ", harmless(&row.pod));
        out.push_str(&screen.line(&name, &metrics));
    }
}

fn item(out: &mut String, said: &Statement, screen: Screen) {
    let mut text = said.text.clone();
    if let Some(field) = said.field.as_ref().filter(|field| !text.contains(*field)) {
        let _ = write!(text, " [{field}]");
    }
    out.push_str(&screen.paragraph("  - ", &text));
}
