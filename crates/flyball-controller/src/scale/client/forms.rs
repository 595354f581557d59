//! The two JSON forms of a Scale. In autoscaling/v1 the selector is a text. OpenShift still uses
//! the old form, in which `selector` is a map and `targetSelector` is the text, and expects the
//! same form when the Scale is written.
//!
//! Source: client-go scale/scheme (extensionsv1beta1, appsv1beta1, appsv1beta2), v0.37.2.

use std::collections::BTreeMap;

use flyball_api::scale::Scale;
use flyball_api::selector::{Operator, Selector};
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

/// The versions with the old form.
const OLD: [&str; 3] = ["extensions/v1beta1", "apps/v1beta1", "apps/v1beta2"];

/// A Scale read from either form. It keeps its `apiVersion`, so that [`encode`] knows which form
/// the server expects.
pub(super) struct AnyForm(pub(super) Scale);

impl<'de> Deserialize<'de> for AnyForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let mut scale = Value::deserialize(deserializer)?;
        if let Some(status) = scale.get_mut("status").and_then(Value::as_object_mut) {
            let text = status.remove("targetSelector");
            let text = text.filter(|text| text.as_str().is_some_and(|text| !text.is_empty()));
            if let Some(text) = text {
                status.insert("selector".to_owned(), text);
            } else if let Some(labels @ Value::Object(_)) = status.get_mut("selector") {
                let set: BTreeMap<String, String> =
                    serde_json::from_value(labels.take()).map_err(serde::de::Error::custom)?;
                *labels = Selector::of_labels(&set).to_string().into();
            }
        }
        let scale = serde_json::from_value(scale).map_err(serde::de::Error::custom)?;
        Ok(Self(scale))
    }
}

/// The Scale as JSON, in the form that belongs to its `apiVersion`.
pub(super) fn encode(scale: &Scale) -> Vec<u8> {
    // Serializing cannot fail: the fields are numbers, text and JSON.
    let mut body = serde_json::to_value(scale).unwrap_or_default();
    if OLD.contains(&scale.api_version.as_str()) {
        let text = &scale.status.selector;
        let status = &mut body["status"];
        status["targetSelector"] = json!(text);
        status["selector"] = json!(labels_of(text));
    }
    body.to_string().into_bytes()
}

/// The labels of a selector; `None` if it has conditions other than `label=value`.
fn labels_of(text: &str) -> Option<BTreeMap<String, String>> {
    let selector = Selector::parse(text).ok()?;
    let label = |requirement: &flyball_api::selector::Requirement| match requirement.operator() {
        Operator::Equals | Operator::DoubleEquals => {
            let value = requirement.values().first()?;
            Some((requirement.key().to_owned(), value.clone()))
        }
        _ => None,
    };
    selector.requirements().iter().map(label).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Reads a Scale with this status and returns its selector.
    fn selector(status: &Value) -> String {
        let scale = json!({"apiVersion": "extensions/v1beta1", "kind": "Scale", "status": status});
        let AnyForm(scale) = serde_json::from_value(scale).expect("readable");
        scale.status.selector
    }

    #[test]
    fn the_selector_is_the_text_or_else_the_map() {
        let map = json!({"tier": "a", "app": "web"});
        assert_eq!(selector(&json!({"selector": map})), "app=web,tier=a");
        let both = json!({"selector": map, "targetSelector": "app in (web)"});
        assert_eq!(selector(&both), "app in (web)");
        assert_eq!(
            selector(&json!({"selector": map, "targetSelector": ""})),
            "app=web,tier=a"
        );
        assert_eq!(selector(&json!({"selector": "app=web"})), "app=web");
        for none in [
            json!({}),
            json!({"selector": null, "targetSelector": null}),
            Value::Null,
        ] {
            assert_eq!(selector(&none), "", "{none}");
        }
    }

    #[test]
    fn each_version_is_written_back_in_its_own_form() {
        let write = |version: &str, selector: &str| {
            let status = json!({"replicas": 2, "selector": selector});
            let scale = json!({"apiVersion": version, "status": status});
            let AnyForm(scale) = serde_json::from_value(scale).expect("readable");
            let body: Value = serde_json::from_slice(&encode(&scale)).expect("JSON");
            assert_eq!(body["apiVersion"], version);
            body["status"].clone()
        };
        let today = json!({"replicas": 2, "selector": "app=web"});
        assert_eq!(write("autoscaling/v1", "app=web"), today);
        for version in OLD {
            let labels = json!({"app": "web"});
            let old = json!({"replicas": 2, "selector": labels, "targetSelector": "app=web"});
            assert_eq!(write(version, "app=web"), old);
            let old = json!({"replicas": 2, "selector": null, "targetSelector": "app!=web"});
            assert_eq!(write(version, "app!=web"), old);
        }
    }
}
