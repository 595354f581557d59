//! The manifest of the target sets `spec.replicas`.

use flyball_manifest::objects::origin::places_with;
use serde_json::Value;

use super::{Check, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "replicas-in-manifest",
    severity: Severity::Warning,
    summary: "The manifest of the target sets `spec.replicas`",
    reason: "Each time the manifest is applied, it writes this number over that of the autoscaler. Under load most of the \
        pods are then gone at once. Argo CD leaves the field alone with `ignoreDifferences` and `RespectIgnoreDifferences`; \
        the rule sees that if the Application is in the folder that is checked.",
    also: &["deployment-targeted-by-hpa-does-not-have-replicas-configured"],
    bad: "\
spec: {minReplicas: 2}
---
kind: Deployment
spec: {replicas: 2}
",
    good: "\
spec: {minReplicas: 2}
---
kind: Deployment
",
    check: Check::Autoscaler(check),
};

/// The manifest that kubectl applied last.
const APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let target = subject.target.as_ref().map(|target| target.item);
    let found = target.and_then(|item| {
        let applied = item.value["metadata"]["annotations"][APPLIED].as_str();
        let applied: Option<Value> = applied.and_then(|text| serde_json::from_str(text).ok());
        // In a cluster the field always exists; only the manifest says who sets it.
        let manifest = if item.is_stored() {
            applied.as_ref()?
        } else {
            &item.value
        };
        let replicas = manifest.pointer("/spec/replicas")?.as_i64()?;
        let unit = if replicas == 1 { "replica" } else { "replicas" };
        let text = format!("every apply resets {} to {replicas} {unit}", item.title());
        let help = "remove spec.replicas with the safe steps for kubectl, Helm, Argo CD or Flux on the manual's page \
            \"Remove spec.replicas\"; simply deleting the line can leave one pod for a moment";
        let of_overlay = item.rendered.as_ref().filter(|one| !one.is_of_template());
        let is_changed = of_overlay.is_some_and(|one| {
            let source = one.source_of("spec.replicas");
            // The file is a kustomization, or it has another value.
            source.file.to_lowercase().contains("kustomization.")
                || source.near > 0 && source.place.line == 0
        });
        let places = of_overlay
            .map_or_default(|one| places_with(one, "spec.replicas"));

        let mut also = String::new();
        if is_changed {
            also += ". Here a kustomization sets it, with replicas or a patch";
        }
        if places.len() > 1 {
            also += ". Remove it from all of these, or the next one applies: ";
            also += &places.join(", ");
        }

        Some(
            Violation::new("spec.replicas", text)
                .help(format!("{help}{also}"))
                .of(item),
        )
    });
    found.into_iter().collect()
}
