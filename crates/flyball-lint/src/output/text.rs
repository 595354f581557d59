//! For people: the place, what is wrong, the line, and what to do.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use flyball_text::screen::{Emphasis, Screen};

use super::harmless;
use crate::finding::{Finding, Severity};
use crate::rules::folder_not_checked::is_unchecked_folder;

/// The findings, with an empty line between them. A help text that repeats is only printed the first time. So is a whole finding,
/// as for the objects of a loop in a template.
pub fn findings_on_screen(findings: &[Finding], screen: Screen) -> String {
    let mut repeats = BTreeMap::<_, usize>::new();
    for finding in findings {
        *repeats.entry(one(finding, screen)).or_default() += 1;
    }

    let mut helps = BTreeSet::new();
    let texts = findings.iter().filter_map(|finding| {
        let (mut text, count) = repeats.remove_entry(&one(finding, screen))?;
        if count > 1 {
            let _ = writeln!(text, "  found {count} times");
        }
        if helps.insert((finding.rule.id, &finding.help)) && !finding.help.is_empty() {
            text += &screen.paragraph("  help: ", &finding.help);
        }
        Some(text)
    });
    texts.collect::<Vec<_>>().join("\n")
}

/// A finding without its help.
fn one(finding: &Finding, screen: Screen) -> String {
    let Finding {
        severity,
        rule,
        line,
        column,
        ..
    } = finding;

    let place = if is_unchecked_folder(finding) {
        finding.file.to_string()
    } else if *line == 0 && *finding.file != *crate::CLUSTER {
        format!("{}: {}: {}", finding.file, finding.object, finding.field)
    } else if *line == 0 {
        let namespace = match finding.namespace.as_str() {
            "" => "default",
            namespace => namespace,
        };
        format!("{namespace}/{}: {}", finding.object, finding.field)
    } else {
        format!("{}:{line}:{column}", finding.file)
    };

    let emphasis = match severity {
        Severity::Error => Emphasis::Red,
        Severity::Warning => Emphasis::Yellow,
        Severity::Info => Emphasis::Bold,
    };
    let kind = screen.emphasized(emphasis, &format!("{severity}[{}]", rule.id));

    let mut text = screen.lines(&format!("{}: {kind}\n", harmless(&place)));
    text += &screen.paragraph("  ", &finding.message);
    if !finding.source.trim().is_empty() {
        let source: String = harmless(finding.source.trim_end())
            .chars()
            .take(screen.width().saturating_sub(8))
            .collect();
        let _ = writeln!(text, "{line:5} | {source}");
    }

    if let Some(folders) = super::rendered_in(finding) {
        text += &screen.paragraph("  ", &harmless(&folders));
    }
    text
}
