//! Decides whether a policy or a binding matches a change, and in which version it sees the objects. Source: apiserver
//! admission/plugin/policy/matching/matching.go, webhook/predicates.

use std::sync::Arc;

use flyball_api::object;
use flyball_api::selector::LabelSelector;
use flyball_manifest::kind::Kind;
use serde_json::Value;

use super::{Change, Operation};
use crate::registry::Registry;

/// The resource and version in which a policy sees the objects.
#[derive(Clone)]
pub(super) struct Form {
    pub(super) kind: Arc<Kind>,
    pub(super) version: String,
}

impl Form {
    /// An object in this form.
    pub(super) fn of(&self, change: Change<'_>, object: &Value) -> Value {
        if let Some(scale) = change.asked.scale {
            return scale(object);
        }
        match self.kind.version(&self.version) {
            Some(version) => self.kind.encode(version, object),
            None => object.clone(),
        }
    }
}

/// The version in which `matched`, a MatchResources, matches a change; `None` if it does not.
pub(super) fn form(registry: &Registry, change: Change<'_>, matched: &Value) -> Option<Form> {
    if !is_in_namespace(registry, change, &matched["namespaceSelector"]) {
        return None;
    }
    let selects = |object: &Value| selects(&matched["objectSelector"], object);
    if !change.object.is_some_and(selects) && !change.old.is_some_and(selects) {
        return None;
    }

    let forms = forms(registry, change);
    let is_exact = matched["matchPolicy"] != "Equivalent";
    let known = if is_exact { &forms[..1] } else { &forms[..] };
    let first = |rules: &Value| {
        let rules = rules.as_array().into_iter().flatten();
        let mut found = known
            .iter()
            .filter(|form| rules.clone().any(|rule| is_for(rule, change, form)));
        found.next().cloned()
    };

    if first(&matched["excludeResourceRules"]).is_some() {
        return None;
    }
    match &matched["resourceRules"] {
        Value::Array(rules) if !rules.is_empty() => first(&matched["resourceRules"]),
        _ => forms.into_iter().next(),
    }
}

/// The versions of the changed object: first that of the request, then the others that are served.
fn forms(registry: &Registry, change: Change<'_>) -> Vec<Form> {
    let served = registry.served();
    let same = served
        .kinds
        .iter()
        .filter(|kind| kind.stored == change.kind.stored);
    let mut forms: Vec<Form> = same
        .flat_map(|kind| {
            kind.versions.iter().map(|version| Form {
                kind: Arc::clone(kind),
                version: version.name.to_string(),
            })
        })
        .collect();
    let is_asked =
        |form: &Form| form.kind.group == change.kind.group && form.version == change.version();
    forms.sort_by_key(|form| !is_asked(form));
    forms
}

fn is_in_namespace(registry: &Registry, change: Change<'_>, selector: &Value) -> bool {
    let name = change.namespace();
    if name.is_empty() {
        return true;
    }
    let makes_one = *change.kind.stored == *"namespaces" && change.operation != Operation::Delete;
    if makes_one && change.asked.part.is_empty() {
        return selects(selector, change.subject());
    }
    let namespace = registry.namespace(name);
    namespace.is_some_and(|namespace| selects(selector, &namespace))
}

/// Whether a LabelSelector selects an object. One that is null selects everything.
pub(super) fn selects(selector: &Value, object: &Value) -> bool {
    if selector.as_object().is_none_or(serde_json::Map::is_empty) {
        return true;
    }
    let parsed = serde_json::from_value::<LabelSelector>(selector.clone()).ok();
    let compiled = parsed.and_then(|parsed| LabelSelector::compile(Some(&parsed)).ok());
    let labels = object
        .pointer("/metadata/labels")
        .cloned()
        .unwrap_or_default();
    let labels = serde_json::from_value(labels).unwrap_or_default();
    compiled.is_some_and(|selector| selector.matches(&labels))
}

fn is_for(rule: &Value, change: Change<'_>, form: &Form) -> bool {
    let has = |field: &str, wanted: &str| {
        let list = rule[field].as_array().into_iter().flatten();
        list.filter_map(Value::as_str)
            .any(|one| one == "*" || one == wanted)
    };
    let resources = rule["resources"].as_array().into_iter().flatten();
    let is_resource = |one: &str| {
        let (resource, part) = one.split_once('/').unwrap_or((one, ""));
        (resource == "*" || resource == form.kind.plural)
            && (part == "*" || part == change.asked.part)
    };
    let is_namespaced = change.kind.is_namespaced();
    let name = object::name(change.subject());
    let names = rule["resourceNames"].as_array();

    has("operations", change.operation.name())
        && has("apiGroups", &form.kind.group)
        && has("apiVersions", &form.version)
        && resources.filter_map(Value::as_str).any(is_resource)
        && match rule["scope"].as_str() {
            Some("Namespaced") => is_namespaced,
            Some("Cluster") => !is_namespaced,
            _ => true,
        }
        && names.is_none_or(|names| names.is_empty() || names.iter().any(|one| one == name))
}
