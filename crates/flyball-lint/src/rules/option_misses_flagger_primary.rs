//! Flagger doesn't copy options to the autoscaler of the pods that serve.

use flyball_api::options::names::is_for_flyball;
use flyball_text::command_line::CommandLine;

use super::{Check, Item, Rule, Severity, Subject, Violation};
use crate::repository::Key;

pub(super) const RULE: Rule = Rule {
    id: "option-misses-flagger-primary",
    severity: Severity::Info,
    summary: "Flagger doesn't copy options to the autoscaler of the pods that serve",
    reason: "Flagger creates the HPA `NAME-primary` without the annotations of the original. So a schedule, a pause, a fallback or a \
        sync period applies only to the canary, until the primary HPA is annotated, too.",
    also: &[],
    bad: "\
metadata: {annotations: {autoscaling.flyball.dev/fallback-replicas: '5'}}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec: {autoscalerRef: {kind: HorizontalPodAutoscaler, name: web}}
",
    good: "\
spec: {minReplicas: 2}
---
apiVersion: flagger.app/v1beta1
kind: Canary
metadata: {name: web, namespace: shop}
spec: {autoscalerRef: {kind: HorizontalPodAutoscaler, name: web}}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let mut annotations = subject.written.metadata.annotations.keys();
    if subject.scaled.is_some() || !annotations.any(|name| is_for_flyball(name)) {
        return Vec::new();
    }

    let name = subject.item.name();
    let command = CommandLine::new("kubectl annotate hpa").arg(format!("{name}-primary"));

    let found = canary(subject).map(|canary| {
        let text = format!(
            "{} scales the pods that serve with hpa/{name}-primary, which doesn't get these \
             options",
            canary.title()
        );
        Violation::new("metadata.annotations", text).help(format!("also set them there: {command}"))
    });
    found.into_iter().collect()
}

/// The Canary of Flagger that copies this autoscaler.
pub(super) fn canary<'r>(subject: &Subject<'r>) -> Option<&'r Item> {
    let mut canaries = subject
        .repository
        .beside(subject.item, &Key::Kind("Canary".to_owned()));
    canaries.find(|canary| {
        canary.text("/spec/autoscalerRef/kind") == subject.item.kind
            && canary.text("/spec/autoscalerRef/name") == subject.item.name()
    })
}
