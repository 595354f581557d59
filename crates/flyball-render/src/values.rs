//! Whether the values of a chart turn an autoscaler on. Without the chart, only the usual names of the keys can show that.

use std::collections::BTreeMap;
use std::path::Path;

use flyball_manifest::objects::Contents;
use serde_json::Value;

use crate::Options;

/// The keys under which charts have the settings of an autoscaler, in lower case.
const KEYS: [&str; 6] = [
    "autoscale",
    "autoscaling",
    "horizontalautoscaler",
    "horizontalpodautoscaler",
    "hpa",
    "scaledobject",
];

/// Values by paths such as `autoscaling.enabled`. A later one replaces an earlier one, as in Helm.
#[derive(Clone, Debug, Default)]
pub(crate) struct Values(BTreeMap<String, String>);

impl Values {
    pub(crate) fn of(values: &Value) -> Self {
        Self(flat(values))
    }

    pub(crate) fn add(&mut self, values: &Value) {
        self.0.extend(flat(values));
    }

    /// Adds a text in YAML. Manifests are no values.
    pub(crate) fn add_text(&mut self, text: &str) {
        let (documents, _) = Contents::documents("", text.as_bytes());
        for document in documents
            .iter()
            .filter(|one| one["apiVersion"].is_null() || one["kind"].is_null())
        {
            self.add(document);
        }
    }

    pub(crate) fn add_file(&mut self, file: &Path, options: &Options) {
        self.add_text(&options.text(file));
    }

    pub(crate) fn set(&mut self, path: &str, value: &str) {
        self.0.insert(path.to_owned(), value.to_owned());
    }

    pub(crate) fn turn_on_autoscaling(&self) -> bool {
        let mut all = self.0.iter();
        all.any(|(path, value)| is_sign(path, value) && !self.is_disabled(path))
    }

    /// The path of a value that decides about scaling, and that has a variable which was not filled in.
    pub(crate) fn with_variable(&self) -> Option<&str> {
        let words = KEYS.iter().chain(&["keda", "replica", "resources"]);
        let decides = |path: &str| words.clone().any(|it| path.to_lowercase().contains(it));
        let mut all = self.0.iter();
        let (path, _) = all.find(|(path, value)| value.starts_with('$') && decides(path))?;
        Some(path)
    }

    /// Whether the value at this path is `false`, and none turns autoscaling on.
    pub(crate) fn turn_off(&self, switch: &str) -> bool {
        self.0.get(switch).is_some_and(|value| value == "false") && !self.turn_on_autoscaling()
    }

    /// Whether a key above this one is turned off, as that of a subchart can be.
    fn is_disabled(&self, path: &str) -> bool {
        path.match_indices('.').any(|(end, _)| {
            let switch = self.0.get(&format!("{}.enabled", &path[..end]));
            switch.is_some_and(|value| value == "false")
        })
    }
}

/// The scalars of an object, with dots in the names of nested ones.
pub(crate) fn flat(object: &Value) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();

    for (name, value) in object.as_object().into_iter().flatten() {
        match value {
            Value::String(text) => all.extend([(name.clone(), text.clone())]),
            Value::Number(_) | Value::Bool(_) => all.extend([(name.clone(), value.to_string())]),
            _ => {
                let nested = flat(value).into_iter();
                all.extend(nested.map(|(inner, text)| (format!("{name}.{inner}"), text)));
            }
        }
    }
    all
}

fn is_sign(path: &str, value: &str) -> bool {
    let path = path.to_lowercase();
    let mut keys = path.rsplit('.');
    let key = keys.next().unwrap_or_default();
    let parent = keys.next().unwrap_or_default();

    match key {
        "enabled" => KEYS.contains(&parent) && value == "true",
        "autoscaleenabled" => value == "true",
        // `keda.enabled` alone often installs KEDA itself.
        "maxreplicas" | "maxreplicacount" => KEYS.contains(&parent) || parent == "keda",
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_autoscaler_of_pods_that_nothing_disables_is_turned_on() {
        for (texts, expected) in [
            (&["autoscaling: {enabled: true}"][..], true),
            (&["web: {autoscaling: {hpa: {enabled: true}}}"], true),
            (&["hpa: {maxReplicas: 5}"], true),
            (&["pilot: {autoscaleEnabled: true}"], true),
            (&["keda: {enabled: true, maxReplicas: 5}"], true),
            (&["hpa: {enabled: false}", "hpa: {enabled: true}"], true),
            (&["hpa: {enabled: true}", "hpa: {enabled: false}"], false),
            (&["autoscaling: {enabled: false, maxReplicas: 5}"], false),
            (&["web: {enabled: false, hpa: {enabled: true}}"], false),
            (&["autoscaling: {vpa: {enabled: true}}"], false),
            (&["clusterAutoscaler: {enabled: true}"], false),
            (&["keda: {enabled: true}"], false),
            (
                &["{apiVersion: a/v1, kind: B, hpa: {enabled: true}}"],
                false,
            ),
        ] {
            let mut values = Values::default();
            for text in texts {
                values.add_text(text);
            }
            assert_eq!(values.turn_on_autoscaling(), expected, "{texts:?}");
        }
    }
}
