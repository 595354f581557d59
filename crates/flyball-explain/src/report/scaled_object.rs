//! The report about a ScaledObject without an HPA. It has an answer and a step, but no sync.

use flyball_api::object;
use serde_json::Value;

use super::Report;
use super::explanation::Explanation;
use super::trouble::{Finding, Place, keda};
use super::verdict::Grounds;

/// For a ScaledObject that has no HPA in its cluster.
pub fn report_without_hpa(scaled: &Value) -> Report {
    let finding = keda::without_autoscaler(scaled).unwrap_or_else(|| keda::unprocessed(scaled));
    report(scaled, finding)
}

/// For a ScaledObject whose HPA is not in the files; `None` for a manifest of which KEDA would make one.
pub fn report_of_scaled_object(scaled: &Value) -> Option<Report> {
    Some(report(scaled, keda::alone(scaled)?))
}

fn report(scaled: &Value, finding: Finding) -> Report {
    let namespace = scaled["metadata"]["namespace"]
        .as_str()
        .filter(|name| !name.is_empty());
    let key = format!(
        "{}/{}",
        namespace.unwrap_or("default"),
        object::name(scaled)
    );
    let grounds = Grounds {
        findings: vec![finding.claim(Place::Alone)],
        ..Grounds::default()
    };
    let explanation = Explanation {
        state: grounds.assess().state,
        ..Explanation::of_answer(key, finding.said.unwrap_or_default())
    };

    Report {
        next: Vec::from_iter(finding.next),
        grounds,
        facts: super::facts::of_scaled_object(scaled),
        knows_namespace: namespace.is_some(),
        ..Report::around(explanation)
    }
}
