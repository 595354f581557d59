//! Runs the rules on what `flyball explain` knows, whether that is from a cluster, from manifests or from a pasted text.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::keda;
use flyball_explain::evidence::period::unused::UnusedPeriods;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::report::{LintFinding, Options};
use flyball_manifest::objects::Object;
use serde_json::Value;

use crate::config::{Config, STORED};
use crate::repository::{Item, Repository, Scope};
use crate::suppress::effect::Suppressions;
use crate::{Report, Severity};

/// Rules that judge by a workload's manifest. In a cluster, `explain` reads the pods, the metrics and the field managers, which show more.
const OF_MANIFESTS: [&str; 4] = [
    "average-divided-by-pods",
    "request-missing",
    "container-name-unknown",
    "replicas-in-manifest",
];

/// Gives the options of `explain` the errors and warnings about the autoscalers of a bundle. A finding that depends on something that
/// the input doesn't show is left out.
pub fn add_findings(bundle: &Bundle, options: &mut Options) {
    let config = Config::default().in_release(options.release_of(bundle));
    let unused = UnusedPeriods::of_bundle(bundle);
    let mut guesses =
        (bundle.settings().into_iter()).map(|objects| findings(objects, &unused, &config));
    options.lint = guesses.next().unwrap_or_default();
    let second = guesses.next();
    let is_running = bundle.subject().is_some() || bundle.objects().any(|one| one["kind"] == "Pod");

    for (name, found) in &mut options.lint {
        if let Some(second) = &second {
            found.retain(|one| second.get(name).is_some_and(|all| all.contains(one)));
        }
        found.retain(|one| !is_running || !OF_MANIFESTS.contains(&one.rule));
    }
}

/// By the `namespace/name` of the HPA.
fn findings(
    objects: Vec<Value>,
    unused: &UnusedPeriods,
    config: &Config,
) -> BTreeMap<String, Vec<LintFinding>> {
    let objects: Vec<_> = objects
        .into_iter()
        .map(|value| Object::patched(value, "", None, Vec::new()))
        .collect();
    let mut items = Item::to_explain(&STORED, &objects);
    Item::mark_periods(&mut items, unused);

    // The HPA of a ScaledObject has nothing of its own.
    let scaled = items.iter().filter(|item| item.kind == keda::SCALED_OBJECT);
    let scaled: BTreeSet<_> = scaled.map(|item| keda::hpa_name(&item.value)).collect();
    items.retain(|item| !item.is_autoscaler() || !scaled.contains(item.name()));
    for item in &mut items {
        item.rendered = None;
    }

    let repositories = [("", Repository::new(items, &[], Scope::Part))];
    let suppressions = Suppressions {
        repositories: &repositories,
        comments: &[],
        config,
    };

    let mut found = BTreeMap::<_, Vec<_>>::new();
    for placed in Report::default().check(&repositories, config) {
        let autoscaler = placed.autoscaler;
        let item = placed.item;
        let name = match autoscaler.kind.as_str() {
            keda::SCALED_OBJECT => keda::hpa_name(&autoscaler.value),
            _ => autoscaler.name().to_owned(),
        };
        let namespace = Some(autoscaler.namespace())
            .filter(|name| !name.is_empty())
            .unwrap_or("default");

        // KEDA has accepted it, and what its triggers seem to lack was not collected.
        let is_accepted = autoscaler.has_keda_hpa;
        let (mut kept, _) = suppressions.apply(vec![placed]);
        kept.retain(|one| !is_accepted || one.rule.id != "keda-refuses");

        for finding in kept.into_iter().filter(|one| one.severity > Severity::Info) {
            let field = if item.is_autoscaler() {
                finding.field
            } else {
                format!("{} {}", finding.object, finding.field)
            };
            let one = LintFinding {
                rule: finding.rule.id,
                is_error: finding.severity == Severity::Error,
                field,
                message: finding.message,
                help: finding.help,
            };
            found
                .entry(format!("{namespace}/{name}"))
                .or_default()
                .push(one);
        }
    }

    found
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_trigger_without_its_private_fields_is_not_refused_if_keda_has_accepted_it() {
        for (status, is_refused) in [
            (json!({}), true),
            (json!({"hpaName": "keda-hpa-web"}), false),
        ] {
            let trigger = json!({"type": "rabbitmq", "metadata": {"value": "5"}});
            let scaled_object = json!({
                "apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"},
                "spec": {"scaleTargetRef": {"name": "web"}, "triggers": [trigger]}, "status": status,
            });

            let found = findings(
                vec![scaled_object],
                &UnusedPeriods::default(),
                &Config::default(),
            );
            let mut rules = found.values().flatten().map(|one| one.rule);
            assert_eq!(rules.any(|rule| rule == "keda-refuses"), is_refused);
        }
    }
}
