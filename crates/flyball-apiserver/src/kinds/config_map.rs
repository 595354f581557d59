//! core/v1 ConfigMap. Source: registry/core/configmap/strategy.go.

use flyball_manifest::kind::{Kind, Strategy};
use serde_json::{Map, Value};

#[derive(Debug)]
struct ConfigMap;

pub(super) fn kind() -> Kind {
    Kind::new("", "v1", "ConfigMap", ConfigMap).short(&["cm"])
}

impl Strategy for ConfigMap {
    fn default(&self, object: &mut Value) {
        let is_empty = |value: &Value| value.as_object().is_some_and(Map::is_empty);
        flyball_api::object::fields(object).retain(|field, value| {
            !["data", "binaryData"].contains(&field.as_str()) || !is_empty(value)
        });
    }

    fn empty_status(&self) -> Option<Value> {
        None
    }

    fn has_generation(&self) -> bool {
        false
    }
}
