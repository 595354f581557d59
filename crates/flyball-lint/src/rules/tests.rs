//! The examples of all rules.

use flyball_core::release::Release;

use crate::config::Config;
use crate::rule::{Check, Rule};
use crate::rules::ALL as RULES;
use crate::{Finding, Severity, example, fix, lint};

pub(super) fn findings(text: &str) -> Vec<Finding> {
    findings_in(None, text)
}

fn findings_in(release: Option<Release>, text: &str) -> Vec<Finding> {
    let read = |_: &str| Ok(text.as_bytes().to_vec());
    let report = lint(
        &["it.yaml".to_owned()],
        &read,
        &Config::default().in_release(release),
    );
    assert!(
        report.unreadable.is_empty(),
        "{:?}\n{text}",
        report.unreadable
    );
    report.findings
}

/// The examples of the other rules are kustomizations.
fn rules_for_manifests() -> impl Iterator<Item = &'static &'static Rule> {
    RULES
        .iter()
        .filter(|rule| !matches!(rule.check, Check::Rendering))
}

pub(super) fn ids(findings: &[Finding]) -> Vec<&'static str> {
    findings.iter().map(|finding| finding.rule.id).collect()
}

#[test]
fn each_rule_finds_its_bad_example_and_nothing_in_the_good_one() {
    let mut wrong = Vec::new();
    for rule in rules_for_manifests() {
        let release = (rule.id == "field-needs-newer-release").then(|| Release::nearest(34));
        let bad = findings_in(release, &example::complete(rule.bad));
        if !ids(&bad).contains(&rule.id) {
            wrong.push(format!(
                "{} finds nothing, but there is {:?}",
                rule.id,
                ids(&bad)
            ));
        }
        let good = findings_in(release, &example::complete(rule.good)).into_iter();
        // Not even another rule has a warning.
        let good = good.filter(|one| one.rule.id == rule.id || one.severity > Severity::Info);
        wrong.extend(good.map(|one| {
            format!(
                "good example of {}: {}: {}",
                rule.id, one.rule.id, one.message
            )
        }));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn each_fix_removes_its_finding_and_adds_none() {
    let mut fixed = 0;
    for rule in rules_for_manifests() {
        let text = example::complete(rule.bad);
        let before = findings(&text);
        for finding in before.iter().filter(|finding| !finding.fix.is_empty()) {
            let after = findings(&fix::fixed("it.yaml", &text, &[finding]));
            let same = |one: &Finding| (one.rule.id, one.object.clone(), one.field.clone());
            assert!(
                !after.iter().any(|one| same(one) == same(finding)),
                "{}",
                rule.id
            );
            let known = ids(&before);
            assert!(
                ids(&after).iter().all(|id| known.contains(id)),
                "{}: {after:#?}",
                rule.id
            );
            fixed += 1;
        }
    }
    assert!(fixed >= 8, "only {fixed} examples have a fix");
}

#[test]
fn messages_are_short_sentences_with_something_to_do() {
    for rule in rules_for_manifests() {
        for finding in findings(&example::complete(rule.bad)) {
            assert!(
                finding.message.len() < 200 && !finding.message.ends_with('.'),
                "{}",
                finding.message
            );
            assert!(
                !finding.help.is_empty() && !finding.help.ends_with('.'),
                "{}: {}",
                rule.id,
                finding.help
            );
            assert!(finding.line > 0 && !finding.source.is_empty() || finding.object.is_empty());
        }
    }
}
