//! The schema of one type, parsed at its first use. A command needs few of them, and parsing all would delay its start.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use serde_json::value::RawValue;
use serde_json::{Map, Value};

const VALID: &str = "the committed definitions are a JSON object";

#[derive(Clone, Debug)]
pub(super) struct Definition {
    text: &'static str,
    parsed: OnceLock<Value>,
}

impl Definition {
    /// The definitions of a file, by name.
    pub(super) fn all(file: &'static str) -> BTreeMap<&'static str, Self> {
        let texts: BTreeMap<&str, &RawValue> = serde_json::from_str(file).expect(VALID);

        let unparsed = |text| Self {
            text,
            parsed: OnceLock::new(),
        };
        texts
            .into_iter()
            .map(|(name, raw)| (name, unparsed(raw.get())))
            .collect()
    }

    pub(super) fn value(&self) -> &Value {
        self.parsed
            .get_or_init(|| serde_json::from_str(self.text).expect(VALID))
    }

    pub(super) fn add_properties(&mut self, properties: &Map<String, Value>) {
        let mut value = self.value().clone();
        crate::object::child(&mut value, "properties").extend(properties.clone());
        self.parsed = value.into();
    }
}
