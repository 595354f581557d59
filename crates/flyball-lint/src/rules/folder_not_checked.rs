//! A folder with an autoscaler can't be rendered as it is deployed.

use super::{Check, Rule, Severity};
use crate::config::Config;
use crate::{Finding, Report};

pub(super) const RULE: Rule = Rule {
    id: "folder-not-checked",
    severity: Severity::Warning,
    summary: "A folder with an autoscaler can't be rendered as it is deployed",
    reason: "kustomize or Helm is missing or fails, an autoscaler has a placeholder, or a GitOps \
        tool adds patches or values that Flyball can't apply. The autoscaler may have errors \
        that no other rule has seen. If Flyball has found no autoscaler at all, it also \
        reports files that could create one, such as a HelmRelease or a Terraform file.",
    also: &[],
    bad: "\
kind: Kustomization
resources: [deployment.yaml]
patches: [{path: hpa.yaml}] # fails, because there is no HPA to patch
",
    good: "\
kind: Kustomization
resources: [deployment.yaml, hpa.yaml]
",
    check: Check::Rendering,
};

/// Adds a finding for a folder, unless the configuration ignores it. `why` is the message.
pub fn add_unchecked_folder(report: &mut Report, config: &Config, folder: &str, why: &str) {
    let Some(severity) = config.severity(&RULE).filter(|_| !config.excludes(folder)) else {
        return;
    };

    report.findings.push(Finding {
        rule: &RULE,
        severity,
        file: folder.into(),
        line: 0,
        column: 0,
        source: String::new(),
        namespace: String::new(),
        object: String::new(),
        field: String::new(),
        message: why.to_owned(),
        help: "remove the cause, pipe the rendered objects to `flyball lint -`, or check the \
            cluster with `flyball lint -A`"
            .to_owned(),
        fix: Vec::new(),
        index: 0,
        rendered_in: Vec::new(),
        near: None,
        has_lost_fix: false,
        deployed_from: folder.to_owned(),
    });
}

/// Whether a finding is about a whole folder that was not checked.
pub fn is_unchecked_folder(finding: &Finding) -> bool {
    finding.rule.id == RULE.id
}
