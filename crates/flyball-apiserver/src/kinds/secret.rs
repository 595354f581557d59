//! core/v1 Secret. Source: registry/core/secret/strategy.go.

use base64::Engine as _;
use flyball_api::object;
use flyball_manifest::kind::{Kind, Strategy};
use serde_json::Value;

#[derive(Debug)]
struct Secret;

pub(super) fn kind() -> Kind {
    Kind::new("", "v1", "Secret", Secret)
}

impl Strategy for Secret {
    fn default(&self, object: &mut Value) {
        let plain = object::fields(object).remove("stringData");
        if let Some(Value::Object(plain)) = plain {
            let data = object::child(object, "data");
            for (key, value) in plain {
                let bytes = value.as_str().unwrap_or_default().as_bytes();
                data.insert(
                    key,
                    base64::engine::general_purpose::STANDARD
                        .encode(bytes)
                        .into(),
                );
            }
        }
        object::default_field(object::fields(object), "type", "Opaque");
    }

    /// Upstream's storage returns an empty value as an empty text.
    fn refill(&self, object: &mut Value) {
        self.default(object);
        let data = object.get_mut("data").and_then(Value::as_object_mut);
        for value in data.into_iter().flat_map(|data| data.values_mut()) {
            if value.is_null() {
                *value = "".into();
            }
        }
    }

    fn empty_status(&self) -> Option<Value> {
        None
    }

    fn has_generation(&self) -> bool {
        false
    }

    fn selectable_fields(&self) -> &'static [&'static str] {
        &["type"]
    }
}
