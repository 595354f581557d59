//! An autoscaler was not checked.

use flyball_explain::input::unread::GET_PERMISSIONS;

use super::{Check, Rule, Severity};
use crate::config::Config;
use crate::{Finding, Report};

pub(super) const RULE: Rule = Rule {
    id: "folder-not-checked",
    severity: Severity::Warning,
    summary: "An autoscaler was not checked",
    reason: "kustomize or Helm is missing or fails, an autoscaler has a placeholder, values turn \
        autoscaling on for a chart that Flyball can't render, the autoscaler is a ScaledJob, or you may not read a part of \
        the cluster. The autoscaler may have errors that no other rule has seen, so the exit \
        code is 7. If Flyball has found no autoscaler at all, it also reports files that could \
        create one, such as a HelmRelease, and an input without any Kubernetes object.",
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

/// Adds a finding for a folder or a file, unless the configuration ignores it. `why` is the message.
pub fn add_unchecked_folder(report: &mut Report, config: &Config, folder: &str, why: &str) {
    let help = "remove the cause. Or pipe the rendered objects to `flyball lint -`, or run `flyball lint -A`, \
                and list this path under `exclude` in .flyball-lint.yaml";
    add(report, config, folder, why, help);
}

/// The message for a file or a cluster with a ScaledJob.
pub const SCALED_JOB_NOT_CHECKED: &str =
    "a ScaledJob was not checked, because Flyball has no rules for that kind";

/// The same for a file or a cluster with a ScaledJob.
pub fn add_scaled_job(report: &mut Report, config: &Config, file: &str) {
    let help = "check it with `kubectl apply --dry-run=server`. Then list its file under `exclude` in .flyball-lint.yaml, \
                or ignore this rule there";
    add(report, config, file, SCALED_JOB_NOT_CHECKED, help);
}

/// The same for a resource that a cluster did not return.
pub(crate) fn add_unread(report: &mut Report, config: &Config, file: &str, resource: &str) {
    let why = format!("{resource} could not be read, so not every autoscaler was checked");
    let help = format!("if you may not read them, {GET_PERMISSIONS}");
    add(report, config, file, &why, &help);
}

fn add(report: &mut Report, config: &Config, folder: &str, why: &str, help: &str) {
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
        help: help.to_owned(),
        fix: Vec::new(),
        index: 0,
        rendered_in: Vec::new(),
        near: None,
        has_lost_fix: false,
        deployed_from: folder.to_owned(),
    });
}

/// Whether a finding is about a folder, a file or a cluster that was not checked.
pub fn is_unchecked_folder(finding: &Finding) -> bool {
    finding.rule.id == RULE.id
}
