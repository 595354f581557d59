//! The definition of the twin, `deploy/crds`: the types of autoscaling/v2 with `syncPeriodSeconds`,
//! and the defaults and rules of `twin.yaml`. `cargo xtask gen` writes it, and a test fails if it
//! is out of date. `flyball-conform` compares the effect of its rules with the built-in kind on the
//! real kube-apiserver.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use serde_json::{Map, Value, json};

use super::{Gvk, Schema};
use crate::schema::node::{Node, Shape};

const GROUP: &str = "autoscaling.flyball.dev";
const KIND: &str = "HorizontalPodAutoscaler";
const PLURAL: &str = "horizontalpodautoscalers";

/// Keywords for fields that the built-in kind's document does not have.
const OVERLAY: &str = include_str!("twin.yaml");

/// Keywords that a definition has in common with the document. Its defaults are left out, because they are only Go's zero values.
const KEPT: [&str; 7] = [
    "type",
    "format",
    "required",
    "enum",
    "x-kubernetes-list-type",
    "x-kubernetes-list-map-keys",
    "x-kubernetes-map-type",
];

#[test]
fn the_definition_is_the_built_in_kind_with_its_defaults_and_rules() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy/crds");
    let path = folder.join(format!("{PLURAL}.{GROUP}.yaml"));
    let text = serde_saphyr::to_string(&definition()).unwrap();
    let text = format!("# Written by `cargo xtask gen`; see docs/twin.md.\n{text}");

    expect_test::expect_file![path].assert_eq(&text);
    expect_test::expect_file!["../definition.yaml"].assert_eq(&text);
}

fn definition() -> Value {
    let mut overlay = Overlay::read();
    let root = Schema::proposed()
        .kind(Gvk::new("autoscaling", "v2", KIND))
        .unwrap();
    let mut schema = overlay.schema(root, "");
    schema["properties"]["metadata"] = json!({"type": "object"});
    assert_eq!(overlay.unused(), BTreeSet::new(), "no field has this path");

    let column =
        |name: &str, kind: &str, path: &str| json!({"name": name, "type": kind, "jsonPath": path});
    json!({
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": format!("{PLURAL}.{GROUP}")},
        "spec": {
            "group": GROUP,
            "scope": "Namespaced",
            "names": {
                "plural": PLURAL,
                "singular": "horizontalpodautoscaler",
                "kind": KIND,
                "listKind": format!("{KIND}List"),
                "shortNames": ["fhpa"],
                "categories": ["all"],
            },
            "versions": [{
                "name": "v2",
                "served": true,
                "storage": true,
                "subresources": {"status": {}},
                "additionalPrinterColumns": [
                    column("Reference", "string", ".spec.scaleTargetRef.name"),
                    column("MinPods", "integer", ".spec.minReplicas"),
                    column("MaxPods", "integer", ".spec.maxReplicas"),
                    column("Replicas", "integer", ".status.currentReplicas"),
                    column("Age", "date", ".metadata.creationTimestamp"),
                ],
                "schema": {"openAPIV3Schema": schema},
            }],
        },
    })
}

/// Keywords by the path of their field, where `*` is any name.
struct Overlay {
    keywords: BTreeMap<String, Map<String, Value>>,
    used: BTreeSet<String>,
}

impl Overlay {
    fn read() -> Self {
        Self {
            keywords: serde_saphyr::from_str(OVERLAY).unwrap(),
            used: BTreeSet::new(),
        }
    }

    fn unused(&self) -> BTreeSet<String> {
        let paths = self.keywords.keys().cloned();
        paths.filter(|path| !self.used.contains(path)).collect()
    }

    /// The schema of a field and of what is inside it, without references.
    fn schema(&mut self, node: Node<'_>, path: &str) -> Value {
        let mut schema = node.keywords(&KEPT);
        match node.shape() {
            Shape::Struct => {
                let fields = node.field_names().map(|name| {
                    let inner = if path.is_empty() {
                        name.to_owned()
                    } else {
                        format!("{path}.{name}")
                    };
                    (
                        name.to_owned(),
                        self.schema(node.field(name).unwrap(), &inner),
                    )
                });
                let fields: Map<_, _> = fields.collect();
                schema.insert("properties".into(), fields.into());
            }
            Shape::List => {
                let items = self.schema(node.element().unwrap(), &format!("{path}[]"));
                schema.insert("items".into(), items);
            }
            Shape::Map => {
                let values = self.schema(node.value().unwrap(), path);
                schema.insert("additionalProperties".into(), values);
            }
            Shape::Quantity => {
                schema.remove("type");
                schema.insert(
                    "anyOf".into(),
                    json!([{"type": "integer"}, {"type": "string"}]),
                );
                schema.insert("x-kubernetes-int-or-string".into(), true.into());
            }
            _ => {}
        }

        // An API server does not check the format of a number, and clients could not read one that is too large.
        if schema.get("format") == Some(&json!("int32")) {
            schema.insert("minimum".into(), i32::MIN.into());
            schema.insert("maximum".into(), i32::MAX.into());
        }
        if let Some(description) = node.description() {
            schema.insert("description".into(), description.into());
        }

        for (pattern, keywords) in &self.keywords {
            if fits(pattern, path) {
                self.used.insert(pattern.clone());
                schema.extend(keywords.clone());
            }
        }
        schema.into()
    }
}

fn fits(pattern: &str, path: &str) -> bool {
    let names: Vec<_> = pattern.split('.').collect();
    let fields: Vec<_> = path.split('.').collect();
    let same = |(name, field): (&&str, &&str)| *name == "*" || name == field;
    names.len() == fields.len() && names.iter().zip(&fields).all(same)
}
