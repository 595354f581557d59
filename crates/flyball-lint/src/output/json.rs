//! For programs: one object per finding.

use serde_json::{Value, json};

use crate::Report;

/// Everything in the report.
pub fn json(report: &Report) -> Value {
    let findings = report.findings.iter().map(|finding| {
        let mut fields = json!({
            "rule": finding.rule.id,
            "severity": finding.severity,
            "file": &*finding.file,
            "line": finding.line,
            "column": finding.column,
            "namespace": finding.namespace,
            "object": finding.object,
            "field": finding.field,
            "message": finding.message,
            "help": finding.help,
            "fixable": !finding.fix.is_empty(),
        });
        if !finding.rendered_in.is_empty() {
            fields["renderedIn"] = json!(finding.rendered_in);
        }
        fields
    });

    let unreadable = report.unreadable.iter().map(|one| {
        json!({
            "file": &*one.file,
            "line": one.line,
            "column": one.column,
            "message": one.message,
            "help": one.help,
        })
    });

    json!({
        "autoscalers": report.autoscalers,
        "suppressed": report.suppressed,
        "findings": findings.collect::<Vec<_>>(),
        "notes": report.notes,
        "unreadable": unreadable.collect::<Vec<_>>(),
    })
}
