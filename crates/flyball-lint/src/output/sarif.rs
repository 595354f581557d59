//! SARIF 2.1.0, which GitHub and editors read.

use serde_json::{Value, json};

use crate::Report;
use crate::finding::{Finding, Severity};
use crate::rules::ALL as RULES;
use crate::rules::folder_not_checked::is_unchecked_folder;

/// The document. `version` is that of this program.
pub fn sarif(report: &Report, version: &str) -> Value {
    let rules = RULES.iter().map(|rule| {
        json!({
            "id": rule.id,
            "shortDescription": {"text": format!("{}.", rule.summary)},
            "fullDescription": {"text": rule.reason},
            "defaultConfiguration": {"level": level(rule.severity)},
        })
    });

    let unreadable = report.unreadable.iter().map(|one| {
        json!({
            "level": "error",
            "message": {"text": format!("{}; {}", one.message, one.help)},
            "locations": [location(&one.file, one.line, one.column)],
        })
    });

    json!({
        "$schema": "https://json.schemastore.org/sarif-2.1.0.json",
        "version": "2.1.0",
        "runs": [{
            "tool": {"driver": {"name": "flyball", "version": version, "rules": rules.collect::<Vec<_>>()}},
            "columnKind": "unicodeCodePoints",
            "invocations": [{
                "executionSuccessful": report.unreadable.is_empty(),
                "toolExecutionNotifications": unreadable.collect::<Vec<_>>(),
            }],
            "results": report.findings.iter().map(result).collect::<Vec<_>>(),
        }],
    })
}

fn result(finding: &Finding) -> Value {
    let subject = if is_unchecked_folder(finding) {
        &*finding.file
    } else {
        &finding.object
    };

    json!({
        "ruleId": finding.rule.id,
        "ruleIndex": RULES.iter().position(|rule| rule.id == finding.rule.id),
        "level": level(finding.severity),
        "message": {"text": format!("{}; {}", super::message(finding), finding.help)},
        "locations": [location(&finding.file, finding.line, finding.column)],
        // Stays the same when lines move.
        "partialFingerprints": {
            "object/v1": format!("{}/{}/{}/{}", finding.rule.id, finding.namespace, subject, finding.field),
        },
    })
}

const fn level(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Info => "note",
    }
}

fn location(file: &str, line: usize, column: usize) -> Value {
    let mut location = json!({"artifactLocation": {"uri": uri(file)}});
    if line > 0 {
        location["region"] = json!({"startLine": line, "startColumn": column.max(1)});
    }
    json!({"physicalLocation": location})
}

/// A file's name as a relative reference.
fn uri(file: &str) -> String {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"/-_.~".contains(&byte);
    let bytes = file.replace('\\', "/").into_bytes().into_iter();
    let parts = bytes.map(|byte| {
        if is_plain(byte) {
            char::from(byte).to_string()
        } else {
            format!("%{byte:02X}")
        }
    });
    parts.collect()
}
