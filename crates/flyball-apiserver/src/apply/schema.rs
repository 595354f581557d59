//! How the parts of a type merge, read from its OpenAPI schema. Source: kube-openapi `schemaconv`.

use std::collections::BTreeMap;

use flyball_api::InputError;
use flyball_manifest::kind::Kind;
use flyball_manifest::schema::{Gvk, REFERENCE_PREFIX, Schema};
use serde_json::Value;

use super::fields;

const METADATA: &str = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";
const RAW: &str = "io.k8s.apimachinery.pkg.runtime.RawExtension";

/// The type of a value.
#[derive(Clone, Copy, Debug)]
pub(super) enum Type<'a> {
    /// One with a schema.
    Declared(Declared<'a>),
    /// Any value: objects merge field by field, everything else is replaced.
    Free,
    /// Any value, which is always replaced.
    Whole,
}

/// A part of a schema.
#[derive(Clone, Copy, Debug)]
pub(super) struct Declared<'a> {
    /// Where references point to.
    schemas: &'a Schema,
    schema: &'a Value,
    /// The `x-kubernetes-map-type` of the field, which takes precedence over that of its type.
    map_type: Option<&'a str>,
    /// Whether unknown fields are kept, here and below.
    is_open: bool,
    /// Whether it has the fields of every object: `apiVersion`, `kind` and `metadata`.
    is_object: bool,
}

/// How a value merges.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form<'a> {
    /// It is replaced.
    Leaf,
    /// An object that merges field by field.
    Map,
    /// A list of scalars that merges as a set.
    Set,
    /// A list that merges by these keys of its elements.
    Keyed(&'a [Value]),
}

impl<'a> Type<'a> {
    /// The type of a kind's objects in a version; `stored` decides about fields of feature gates.
    /// `None` for an unknown version.
    pub(super) fn of(kind: &'a Kind, version: &str, stored: Option<&Value>) -> Option<Self> {
        let schemas = kind.strategy.schema(stored);
        let schema = if let Some(custom) = &kind.custom {
            custom.schemas.get(version)?
        } else {
            let name = schemas.definition_name(Gvk::new(&kind.group, version, &kind.kind))?;
            schemas.definition(name)?
        };
        Some(Self::Declared(Declared {
            schemas,
            schema,
            map_type: None,
            is_open: is_open(schema),
            is_object: kind.custom.is_some(),
        }))
    }

    /// How `value` merges. Null counts as an empty value of the declared type.
    pub(super) fn form(self, value: &Value) -> Form<'a> {
        let of = match self {
            Self::Free if value.is_object() || value.is_null() => return Form::Map,
            Self::Free | Self::Whole => return Form::Leaf,
            Self::Declared(of) => of,
        };

        let is_list = match of.schema["type"].as_str() {
            Some("object") => false,
            Some("array") => true,
            Some(_) => return Form::Leaf,
            None if value.is_object() || value.is_null() => false,
            None => value.is_array(),
        };

        if !is_list {
            let map_type = of
                .map_type
                .or_else(|| of.schema["x-kubernetes-map-type"].as_str());
            let is_leaf = map_type == Some("atomic") || !(value.is_object() || value.is_null());
            return if is_leaf { Form::Leaf } else { Form::Map };
        }

        match of.schema["x-kubernetes-list-type"].as_str() {
            Some("set") => Form::Set,
            Some("map") => {
                let keys = of.schema["x-kubernetes-list-map-keys"].as_array();
                Form::Keyed(keys.map_or(&[], Vec::as_slice))
            }
            _ => Form::Leaf,
        }
    }

    /// The type of a field, and whether the schema names the field. `None` if it may not exist.
    pub(super) fn field(self, name: &str) -> Option<(Self, bool)> {
        let of = match self {
            Self::Free | Self::Whole => return Some((self, false)),
            Self::Declared(of) => of,
        };

        if of.is_object {
            match name {
                "apiVersion" | "kind" => return Some((Self::Whole, true)),
                "metadata" => return Some((of.named(METADATA)?, true)),
                _ => {}
            }
        }

        let properties = of.schema["properties"].as_object();
        if let Some(schema) = properties.and_then(|all| all.get(name)) {
            return Some((of.inside(schema), true));
        }

        match &of.schema["additionalProperties"] {
            Value::Null if of.is_open || properties.is_none_or(serde_json::Map::is_empty) => {
                Some((Self::Free, false))
            }
            Value::Null | Value::Bool(false) => None,
            Value::Bool(true) => Some((Self::Free, false)),
            schema => Some((of.inside(schema), false)),
        }
    }

    /// The type of a list's elements.
    pub(super) fn element(self) -> Self {
        match self {
            Self::Declared(of) if of.schema["items"].is_object() => of.inside(&of.schema["items"]),
            _ => Self::Whole,
        }
    }

    /// The scalar type that the schema has, such as `string`; `None` for any.
    pub(super) fn scalar(self) -> Option<&'a str> {
        match self {
            Self::Declared(of)
                if of.schema["format"].is_null() || of.schema["type"] != "string" =>
            {
                of.schema["type"].as_str()
            }
            _ => None,
        }
    }

    /// The name of a list element in a set of fields.
    ///
    /// # Errors
    /// Why the element has none.
    pub(super) fn element_name(
        self,
        form: Form<'_>,
        element: &Value,
    ) -> Result<String, InputError> {
        let Form::Keyed(keys) = form else {
            return match element {
                Value::Object(_) => {
                    Err("associative list without keys has an element that's a map type".into())
                }
                Value::Array(_) => {
                    Err("not supported: associative list with lists as elements".into())
                }
                Value::Null => Err(
                    "associative list without keys has an element that's an explicit null".into(),
                ),
                scalar => Ok(fields::valued(scalar)),
            };
        };

        let Some(element) = element.as_object() else {
            let found = if element.is_null() {
                "a null element"
            } else {
                "non-map elements"
            };
            return Err(format!("associative list with keys may not have {found}").into());
        };

        let mut found = BTreeMap::new();
        for key in keys.iter().filter_map(Value::as_str) {
            if let Some(value) = element.get(key).or_else(|| self.element().default_of(key)) {
                found.insert(key, value);
            }
        }

        if found.is_empty() {
            let keys: Vec<String> = keys.iter().map(Value::to_string).collect();
            return Err(format!(
                "associative list with keys has an element that omits all key fields [{}] \
                 (and doesn't have default values for any key fields)",
                keys.join(" ")
            )
            .into());
        }
        Ok(fields::keyed(&found))
    }

    fn default_of(self, field: &str) -> Option<&'a Value> {
        match self {
            Self::Declared(of) => of.schema["properties"][field].get("default"),
            _ => None,
        }
    }
}

impl<'a> Declared<'a> {
    fn named(self, name: &str) -> Option<Type<'a>> {
        let schema = self.schemas.definition(name)?;
        Some(Type::Declared(Self {
            schema,
            map_type: None,
            is_open: is_open(schema),
            is_object: false,
            ..self
        }))
    }

    /// The type of a field or element that is declared by `schema`.
    fn inside(self, schema: &'a Value) -> Type<'a> {
        let only = &schema["allOf"][0]["$ref"];
        let reference = schema["$ref"].as_str().or_else(|| only.as_str());
        let map_type = schema["x-kubernetes-map-type"].as_str();
        match reference.and_then(|text| text.strip_prefix(REFERENCE_PREFIX)) {
            Some(RAW) => Type::Whole,
            Some(name) => match self.named(name) {
                Some(Type::Declared(of)) => Type::Declared(Self { map_type, ..of }),
                _ => Type::Free,
            },
            None => Type::Declared(Self {
                schema,
                map_type,
                is_open: self.is_open || is_open(schema),
                is_object: schema["x-kubernetes-embedded-resource"] == true,
                ..self
            }),
        }
    }
}

fn is_open(schema: &Value) -> bool {
    schema["x-kubernetes-preserve-unknown-fields"] == true
}
