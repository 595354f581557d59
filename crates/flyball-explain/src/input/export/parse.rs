//! Parses only those fields of a JSON text that a rule keeps. Most of a pod is skipped, which saves most of the time.

use std::fmt;

use serde::Deserialize as _;
use serde::de::{DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};

use super::fields::{Keep, POD, rule_for};

/// The fields of a pod that [`share`](super::export) keeps and its node, without `apiVersion` and `kind`.
///
/// # Errors
/// The text is not the JSON of a pod.
pub fn shared_pod(json: &str) -> serde_json::Result<Value> {
    let pod = POD.deserialize(&mut serde_json::Deserializer::from_str(json))?;
    Ok(pod.unwrap_or_default())
}

impl<'de> DeserializeSeed<'de> for Keep {
    type Value = Option<Value>;

    fn deserialize<D: Deserializer<'de>>(self, json: D) -> Result<Self::Value, D::Error> {
        match self {
            Self::Fields(rules) => json.deserialize_any(FieldRules(rules)),
            Self::NotShared => Self::Plain.deserialize(json),
            _ => Ok(self.of(&Value::deserialize(json)?)),
        }
    }
}

struct FieldRules(&'static [(&'static str, Keep)]);

impl<'de> Visitor<'de> for FieldRules {
    type Value = Option<Value>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object or a list of objects")
    }

    fn visit_unit<E>(self) -> Result<Self::Value, E> {
        Ok(None)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        let mut kept = Vec::new();
        while let Some(item) = items.next_element_seed(Keep::Fields(self.0))? {
            kept.extend(item);
        }
        Ok(Some(kept.into()))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Self::Value, A::Error> {
        let mut kept = Map::new();
        while let Some(name) = fields.next_key::<String>()? {
            if let Some(rule) = rule_for(self.0, &name) {
                kept.extend(fields.next_value_seed(rule)?.map(|value| (name, value)));
            } else {
                fields.next_value::<IgnoredAny>()?;
            }
        }
        Ok(Some(kept.into()))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_node_is_read_but_not_shared() {
        let parsed = shared_pod(r#"{"spec": {"nodeName": "a"}}"#).unwrap();

        assert_eq!(parsed["spec"]["nodeName"], "a");
        assert_eq!(POD.of(&parsed), Some(json!({"spec": {}})));
    }

    #[test]
    fn a_pod_has_the_same_fields_as_in_a_bundle() {
        let container =
            json!({"name": "app", "env": [{"name": "A", "value": "secret"}], "resources": null});
        let ended = json!({"terminated": {"reason": "Error", "containerID": "secret"}});
        let pod = json!({
            "metadata": {"name": "web", "labels": {"app": "web"}, "annotations": {"a": "secret"}},
            "spec": {"containers": [container]},
            "status": {
                "conditions": [{"type": "Ready", "message": "secret"}],
                "containerStatuses": [{"restartCount": 16, "lastState": ended}],
            },
        });

        let parsed = shared_pod(&pod.to_string()).unwrap();

        assert_eq!(Some(&parsed), POD.of(&pod).as_ref());
        assert!(parsed.to_string().contains("Error") && !parsed.to_string().contains("secret"));
    }
}
