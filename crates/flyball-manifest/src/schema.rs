//! The types that the embedded API server serves: fields, formats, merge keys, defaults. They are read once from
//! the generated `definitions.json` and `go_types.json` and the hand-written `metrics.json` and
//! `proposed.json`. The schemas of custom resources are in their definitions.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use serde_json::Value;

pub mod decode;
mod definition;
mod go_type;
pub mod node;
pub mod order;
pub(crate) mod published;
pub mod zero;

use definition::Definition;
use node::Node;

/// Generated from upstream's published OpenAPI v3 documents by `tools/gen-schema.py`.
#[cfg(not(target_family = "wasm"))]
const DEFINITIONS: &str = include_str!("schema/definitions.json");
/// The same with empty descriptions; see `build.rs`.
#[cfg(target_family = "wasm")]
const DEFINITIONS: &str = include_str!(concat!(env!("OUT_DIR"), "/definitions.json"));
/// The metrics APIs, which are in no published document.
const METRICS: &str = include_str!("schema/metrics.json");
/// Fields that upstream has only proposed, by the definition they belong to: `syncPeriodSeconds` of KEP-6003.
const PROPOSED: &str = include_str!("schema/proposed.json");
/// How a definition names another.
pub const REFERENCE_PREFIX: &str = "#/components/schemas/";

/// A served type: API group (`""` for core), version, kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Gvk<'a> {
    /// API group, `""` for core.
    pub group: &'a str,
    /// API version: `v1`.
    pub version: &'a str,
    /// Kind as in manifests: `Deployment`.
    pub kind: &'a str,
}

impl<'a> Gvk<'a> {
    /// The type with these names.
    pub const fn new(group: &'a str, version: &'a str, kind: &'a str) -> Self {
        Self {
            group,
            version,
            kind,
        }
    }

    /// The Go package of the group's types without a version, which upstream uses internally.
    pub fn package(&self) -> &'a str {
        match self.group.split('.').next() {
            None | Some("") => "core",
            Some(first) => first,
        }
    }
}

/// All definitions by name, and the definition of each kind.
#[derive(Debug)]
pub struct Schema {
    definitions: BTreeMap<&'static str, Definition>,
    /// By the last part of the name, such as `Deployment`.
    names_by_type: BTreeMap<&'static str, Vec<&'static str>>,
}

impl Schema {
    /// The built-in types. The text is parsed at the first call and kept.
    pub fn builtin() -> &'static Self {
        static BUILTIN: OnceLock<Schema> = OnceLock::new();
        BUILTIN.get_or_init(|| {
            let mut definitions = Definition::all(DEFINITIONS);
            definitions.extend(Definition::all(METRICS));
            Self::new(definitions)
        })
    }

    /// The built-in types with the fields that are proposed. Parsed once, like [`Self::builtin`].
    pub fn proposed() -> &'static Self {
        static PROPOSAL: OnceLock<Schema> = OnceLock::new();
        PROPOSAL.get_or_init(|| {
            let mut definitions = Self::builtin().definitions.clone();
            for (name, fields) in Definition::all(PROPOSED) {
                if let (Some(definition), Value::Object(fields)) =
                    (definitions.get_mut(name), fields.value())
                {
                    definition.add_properties(fields);
                }
            }
            Self::new(definitions)
        })
    }

    fn new(definitions: BTreeMap<&'static str, Definition>) -> Self {
        let mut names_by_type = BTreeMap::<_, Vec<_>>::new();
        for name in definitions.keys() {
            let go_type = name.rsplit('.').next().unwrap_or(name);
            names_by_type.entry(go_type).or_default().push(*name);
        }
        Self {
            definitions,
            names_by_type,
        }
    }

    /// The root node of a kind, or `None` for a kind that is not built in.
    pub fn kind(&self, gvk: Gvk<'_>) -> Option<Node<'_>> {
        let name = self.definition_name(gvk)?;
        Some(Node::definition(self, name, self.definition(name)?))
    }

    /// Whether a group has a kind of that name in any version.
    pub fn has_kind(&self, group: &str, kind: &str) -> bool {
        self.find(kind, |gvk| gvk.group == group).is_some()
    }

    /// The definition with this name in the OpenAPI documents: `io.k8s.api.apps.v1.Deployment`.
    pub fn definition(&self, name: &str) -> Option<&Value> {
        self.definitions.get(name).map(Definition::value)
    }

    /// The name of a kind's definition.
    pub fn definition_name(&self, gvk: Gvk<'_>) -> Option<&str> {
        self.find(gvk.kind, |other| other == gvk)
    }

    /// The name of a definition of this kind. It parses only those whose Go type is called so.
    fn find(&self, kind: &str, is_wanted: impl Fn(Gvk<'_>) -> bool) -> Option<&str> {
        let mut names = self.names_by_type.get(kind)?.iter().copied();
        names.find(|name| gvks(self.definitions[name].value()).any(&is_wanted))
    }

    fn referenced(&self, reference: &str) -> Option<(&str, &Value)> {
        let name = reference.strip_prefix(REFERENCE_PREFIX)?;
        let (name, definition) = self.definitions.get_key_value(name)?;
        Some((name, definition.value()))
    }
}

/// The kinds of a definition.
fn gvks(definition: &Value) -> impl Iterator<Item = Gvk<'_>> {
    let list = definition["x-kubernetes-group-version-kind"].as_array();
    list.into_iter().flatten().filter_map(|gvk| {
        Some(Gvk::new(
            gvk["group"].as_str()?,
            gvk["version"].as_str()?,
            gvk["kind"].as_str()?,
        ))
    })
}

#[cfg(test)]
mod tests;
#[cfg(test)]
mod twin;
