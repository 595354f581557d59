//! One part of a type: the values it allows, how patches treat it, and its fields.

use serde_json::Value;

use super::Schema;
use super::go_type::{self, GoType};

/// The values that a node allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// An object with named fields.
    Struct,
    /// An object whose keys are data.
    Map,
    /// A list.
    List,
    /// Text.
    String,
    /// Base64 text of bytes.
    Bytes,
    /// RFC 3339 with seconds.
    Time,
    /// RFC 3339 with microseconds.
    MicroTime,
    /// A 32-bit integer.
    Int32,
    /// A 64-bit integer.
    Int64,
    /// A floating-point number.
    Double,
    /// `true` or `false`.
    Boolean,
    /// A resource quantity, text or number.
    Quantity,
    /// A 32-bit integer or text.
    IntOrString,
    /// Any JSON, kept unchanged.
    Opaque,
}

/// How strategic merge patch treats a field (`patchStrategy` of upstream's struct tags).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strategy {
    /// None is set: objects are merged, lists are replaced.
    Unnamed,
    /// Lists merge: by key, or as sets when their elements are scalars.
    Merge,
    /// The value is replaced whole.
    Replace,
}

/// One part of a type. Cheap to copy.
#[derive(Clone, Copy, Debug)]
pub struct Node<'a> {
    schema: &'a Schema,
    /// The field as its parent declares it: carries default and patch extensions.
    declared: &'a Value,
    /// The type itself: `declared`, or what it refers to.
    target: &'a Value,
    /// Name of the definition `target` is, when it has one.
    name: Option<&'a str>,
    /// The field that declares it, or that declares the list or map around it.
    field: Option<Field<'a>>,
}

/// A field of a definition.
#[derive(Clone, Copy, Debug)]
struct Field<'a> {
    definition: &'a str,
    name: &'a str,
    /// How many lists and maps are between the field and the node.
    depth: usize,
}

impl<'a> Node<'a> {
    pub(super) fn definition(schema: &'a Schema, name: &'a str, definition: &'a Value) -> Self {
        Self {
            schema,
            declared: definition,
            target: definition,
            name: Some(name),
            field: None,
        }
    }

    fn declared(self, declared: &'a Value, field: Option<Field<'a>>) -> Self {
        let reference = declared["$ref"]
            .as_str()
            .or_else(|| declared["allOf"][0]["$ref"].as_str());
        let (name, target) = match reference.and_then(|text| self.schema.referenced(text)) {
            Some((name, target)) => (Some(name), target),
            None => (None, declared),
        };
        Self {
            schema: self.schema,
            declared,
            target,
            name,
            field,
        }
    }

    /// The field that declares what is inside this list or map.
    fn deeper(self) -> Option<Field<'a>> {
        let field = self.field?;
        Some(Field {
            depth: field.depth + 1,
            ..field
        })
    }

    /// Go's information about the fields of a struct; `None` for one that is not in upstream's source.
    pub fn go(self) -> Option<&'static GoType> {
        GoType::of(self.name?)
    }

    /// The named field of a struct.
    pub fn field(self, name: &str) -> Option<Self> {
        self.named_field(name).map(|(_, field)| field)
    }

    /// The named field of a struct, with the name in the type's own spelling.
    pub(super) fn named_field(self, name: &str) -> Option<(&'a str, Self)> {
        let properties = self.target["properties"].as_object()?;
        let (name, declared) = properties.get_key_value(name)?;
        let field = self.name.map(|definition| Field {
            definition,
            name,
            depth: 0,
        });
        Some((name, self.declared(declared, field)))
    }

    /// The names of a struct's fields, in alphabetical order.
    pub fn field_names(self) -> impl Iterator<Item = &'a str> {
        let properties = self.target["properties"].as_object();
        properties
            .into_iter()
            .flatten()
            .map(|(name, _)| name.as_str())
    }

    /// The names of the fields that a struct must have.
    pub(crate) fn required_fields(self) -> impl Iterator<Item = &'a str> {
        texts(&self.target["required"])
    }

    /// The allowed texts; empty if any text is allowed.
    pub(crate) fn allowed_values(self) -> Vec<&'a str> {
        texts(&self.declared["enum"]).collect()
    }

    /// The element of a list.
    pub fn element(self) -> Option<Self> {
        Some(self.declared(self.target.get("items")?, self.deeper()))
    }

    /// The type of the values in a map.
    pub fn value(self) -> Option<Self> {
        Some(self.declared(self.target.get("additionalProperties")?, self.deeper()))
    }

    /// The allowed values.
    pub fn shape(self) -> Shape {
        match self.short_name() {
            Some("Quantity") => return Shape::Quantity,
            Some("IntOrString") => return Shape::IntOrString,
            Some("Time") => return Shape::Time,
            Some("MicroTime") => return Shape::MicroTime,
            _ => {}
        }
        let format = || self.target["format"].as_str();
        match self.target["type"].as_str() {
            Some("object") if self.target.get("properties").is_some() => Shape::Struct,
            Some("object") if self.target.get("additionalProperties").is_some() => Shape::Map,
            Some("array") => Shape::List,
            Some("string") if format() == Some("byte") => Shape::Bytes,
            Some("string") => Shape::String,
            Some("integer") if format() == Some("int64") => Shape::Int64,
            Some("integer") => Shape::Int32,
            Some("number") => Shape::Double,
            Some("boolean") => Shape::Boolean,
            _ => Shape::Opaque,
        }
    }

    /// The name of the type's definition. `None` for a type without one.
    pub(super) fn definition_name(self) -> Option<&'a str> {
        self.name
    }

    /// The type's name without its package: `PodSpec`. `None` for a type without a definition of its own.
    pub fn short_name(self) -> Option<&'a str> {
        self.name?.rsplit(['.']).next()
    }

    /// The type as Go prints it: `v1.PodSpec`, `[]v1.Container`, `map[string]string`, `int32`, `v1.PodPhase`.
    pub fn go_type(self) -> String {
        self.go_name().map_or_else(|| self.go_kind(), str::to_owned)
    }

    /// The underlying Go type: `string` for `v1.PodPhase`.
    pub(crate) fn go_kind(self) -> String {
        match self.shape() {
            Shape::List => format!("[]{}", self.element().map_or_else(any, Self::go_type)),
            Shape::Map => format!(
                "map[string]{}",
                self.value().map_or_else(any, Self::go_type)
            ),
            Shape::String => "string".into(),
            Shape::Bytes => "[]uint8".into(),
            Shape::Int32 => "int32".into(),
            Shape::Int64 => "int64".into(),
            Shape::Double => "float64".into(),
            Shape::Boolean => "bool".into(),
            _ => self.package_and_name().unwrap_or_else(any),
        }
    }

    /// Go's name of the type, if the schema does not have it.
    fn go_name(self) -> Option<&'static str> {
        let field = self.field?;
        let printed = GoType::of(field.definition)?.field(field.name)?.printed?;
        go_type::inside(printed, field.depth)
    }

    fn package_and_name(self) -> Option<String> {
        let mut parts = self.name?.rsplit('.');
        let name = parts.next()?;
        Some(format!("{}.{name}", parts.next()?))
    }

    /// The key that identifies the elements of a merged list (`patchMergeKey`): `name` for containers.
    pub fn merge_key(self) -> Option<&'a str> {
        self.declared["x-kubernetes-patch-merge-key"].as_str()
    }

    /// How strategic merge patch treats this field. `retainKeys` is a directive of the client and has no effect here
    /// (upstream: `extractRetainKeysPatchStrategy`, whose first result the server drops).
    pub fn strategy(self) -> Strategy {
        let text = self.declared["x-kubernetes-patch-strategy"].as_str();
        match text.and_then(|all| all.split(',').find(|one| *one != "retainKeys")) {
            Some("merge") => Strategy::Merge,
            Some("replace") => Strategy::Replace,
            _ => Strategy::Unnamed,
        }
    }

    /// These keywords of the field or, if it does not have them, of its type.
    #[cfg(test)]
    pub(super) fn keywords(self, names: &[&str]) -> serde_json::Map<String, Value> {
        let said = |name: &&str| self.declared.get(name).or_else(|| self.target.get(name));
        let said = names
            .iter()
            .filter_map(|name| Some(((*name).to_owned(), said(name)?.clone())));
        said.collect()
    }

    /// The description of the field.
    pub fn description(self) -> Option<&'a str> {
        self.declared["description"].as_str()
    }
}

fn texts(list: &Value) -> impl Iterator<Item = &str> {
    let items = list.as_array().into_iter().flatten();
    items.filter_map(Value::as_str)
}

/// Go's name for a value of any type.
fn any() -> String {
    "interface {}".into()
}
