//! A structural schema, compiled from `openAPIV3Schema`. Source: apiextensions
//! apiserver/schema/structural.go, with the validation keywords of kube-openapi. `structural`
//! checks whether a schema is allowed.

use std::collections::BTreeMap;

use regex::Regex;
use serde_json::{Map, Number, Value};

/// The schema of fields that are not in `properties`.
#[derive(Clone, Debug, Default)]
pub enum Additional {
    /// Not set.
    #[default]
    Unsaid,
    /// Any value is allowed.
    Allowed,
    /// Values must match a schema.
    Of(Box<Schema>),
}

/// A node of a schema.
#[derive(Clone, Debug, Default)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the schema format has these flags"
)]
pub struct Schema {
    /// `type`; empty if any type is allowed.
    pub kind: String,
    /// `format`, or empty.
    pub format: String,
    /// Whether null is allowed.
    pub nullable: bool,
    /// The default of a missing field.
    pub default: Option<Value>,
    /// `x-kubernetes-int-or-string`.
    pub int_or_string: bool,
    /// `x-kubernetes-preserve-unknown-fields`.
    pub preserves: bool,
    /// `x-kubernetes-embedded-resource`.
    pub embedded: bool,
    /// `x-kubernetes-list-type`, or empty.
    pub list_type: String,
    /// `x-kubernetes-list-map-keys`.
    pub list_keys: Vec<String>,
    /// The fields of an object by name.
    pub properties: BTreeMap<String, Schema>,
    /// The schema of fields that are not in `properties`.
    pub additional: Additional,
    /// The elements of a list.
    pub items: Option<Box<Schema>>,
    /// Required fields.
    pub required: Vec<String>,
    /// `enum`.
    pub choices: Option<Vec<Value>>,
    /// The lowest allowed number.
    pub minimum: Option<Number>,
    /// The highest allowed number.
    pub maximum: Option<Number>,
    /// Whether the lowest number itself is excluded.
    pub exclusive_minimum: bool,
    /// Whether the highest number itself is excluded.
    pub exclusive_maximum: bool,
    /// `multipleOf`.
    pub multiple_of: Option<Number>,
    /// The length of a text in characters.
    pub length: Range,
    /// The number of elements in a list.
    pub count: Range,
    /// The number of fields in an object.
    pub size: Range,
    /// The pattern of a text, as written and compiled.
    pub pattern: Option<(String, Option<Regex>)>,
    /// `allOf`.
    pub all_of: Vec<Schema>,
    /// `anyOf`.
    pub any_of: Vec<Schema>,
    /// `oneOf`.
    pub one_of: Vec<Schema>,
    /// `not`.
    pub not: Option<Box<Schema>>,
}

/// The limits of a length or a count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Range {
    /// The lowest, if there is one.
    pub min: Option<i64>,
    /// The highest, if there is one.
    pub max: Option<i64>,
}

impl Schema {
    /// Compiles an `openAPIV3Schema`. Unknown keywords are ignored; a pattern that this program
    /// cannot compile matches everything.
    pub fn of(value: &Value) -> Self {
        let text = |field: &str| value[field].as_str().unwrap_or_default().to_owned();
        let flag = |field: &str| value[field].as_bool().unwrap_or_default();
        let number = |field: &str| value[field].as_number().cloned();
        let range = |min: &str, max: &str| Range {
            min: value[min].as_i64(),
            max: value[max].as_i64(),
        };

        Self {
            kind: text("type"),
            format: text("format"),
            nullable: flag("nullable"),
            default: value.get("default").filter(|one| !one.is_null()).cloned(),
            int_or_string: flag("x-kubernetes-int-or-string"),
            preserves: flag("x-kubernetes-preserve-unknown-fields"),
            embedded: flag("x-kubernetes-embedded-resource"),
            list_type: text("x-kubernetes-list-type"),
            list_keys: texts(&value["x-kubernetes-list-map-keys"]),
            properties: value["properties"]
                .as_object()
                .into_iter()
                .flatten()
                .map(|(name, one)| (name.clone(), Self::of(one)))
                .collect(),
            additional: additional(&value["additionalProperties"]),
            items: value["items"]
                .is_object()
                .then(|| Box::new(Self::of(&value["items"]))),
            required: texts(&value["required"]),
            choices: value["enum"].as_array().cloned(),
            minimum: number("minimum"),
            maximum: number("maximum"),
            exclusive_minimum: flag("exclusiveMinimum"),
            exclusive_maximum: flag("exclusiveMaximum"),
            multiple_of: number("multipleOf"),
            length: range("minLength", "maxLength"),
            count: range("minItems", "maxItems"),
            size: range("minProperties", "maxProperties"),
            pattern: value["pattern"]
                .as_str()
                .map(|text| (text.to_owned(), Regex::new(text).ok())),
            all_of: several(&value["allOf"]),
            any_of: several(&value["anyOf"]),
            one_of: several(&value["oneOf"]),
            not: value["not"]
                .is_object()
                .then(|| Box::new(Self::of(&value["not"]))),
        }
    }

    /// The schema of a field: its own, or that of additional properties.
    pub fn field(&self, name: &str) -> Option<&Self> {
        self.properties.get(name).or(match &self.additional {
            Additional::Of(schema) => Some(schema),
            Additional::Unsaid | Additional::Allowed => None,
        })
    }
}

fn additional(value: &Value) -> Additional {
    match value {
        Value::Bool(true) => Additional::Allowed,
        Value::Object(_) => Additional::Of(Box::new(Schema::of(value))),
        _ => Additional::Unsaid,
    }
}

fn several(value: &Value) -> Vec<Schema> {
    value
        .as_array()
        .into_iter()
        .flatten()
        .map(Schema::of)
        .collect()
}

fn texts(value: &Value) -> Vec<String> {
    let all = value.as_array().into_iter().flatten();
    all.filter_map(Value::as_str).map(str::to_owned).collect()
}

/// The fields of an object; empty for any other value.
pub(crate) fn fields(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flat_map(Map::iter)
}
