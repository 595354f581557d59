//! Turns a CustomResourceDefinition into a kind. Source: apiextensions
//! apiserver/customresource_handler.go `getOrCreateServingInfoFor`.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use flyball_api::validation::metadata::Scope;
use flyball_manifest::kind;
use flyball_manifest::kind::{Custom, DeleteAnswer, Dependents, Kind, PutRule, SelectorForm, Text};
use flyball_manifest::structural::schema::Schema;
use serde_json::Value;

use super::jsonpath::JsonPath;
use super::printer::Columns;
use super::scale::Scale;
use super::strategy::{CustomResource, Version};
use crate::cel::Rules;

/// The kind a definition makes; `None` while it is not established.
pub(crate) fn compile(definition: &Value) -> Option<Kind> {
    if !is_true(definition, "Established") {
        return None;
    }

    let spec = &definition["spec"];
    let names = &definition["status"]["acceptedNames"];
    let text = |value: &Value| Text::Owned(value.as_str().unwrap_or_default().to_owned());
    let texts = |value: &Value| value.as_array().into_iter().flatten().map(text).collect();

    let declared: Vec<&Value> = spec["versions"].as_array().into_iter().flatten().collect();
    let storage = declared.iter().find(|one| one["storage"] == true)?;
    let mut served: Vec<&Value> = declared
        .iter()
        .copied()
        .filter(|one| one["served"] == true)
        .collect();
    served.sort_by_key(|one| Reverse(rank(one["name"].as_str().unwrap_or_default())));

    let group = text(&spec["group"]);
    let plural = text(&names["plural"]);
    let status = storage["subresources"].get("status").is_some();
    let scale = storage["subresources"].get("scale");
    let versions = declared.iter().map(|one| {
        let name = one["name"].as_str().unwrap_or_default().to_owned();
        (name, version(one))
    });
    let strategy = CustomResource {
        kind: text(&names["kind"]).into_owned(),
        has_status: status,
        versions: versions.collect(),
    };

    Some(Kind {
        kind: text(&names["kind"]),
        singular: text(&names["singular"]),
        short_names: texts(&names["shortNames"]),
        categories: texts(&names["categories"]),
        scope: if spec["scope"] == "Cluster" {
            Scope::Cluster
        } else {
            Scope::Namespaced
        },
        versions: served
            .iter()
            .map(|one| kind::Version {
                name: text(&one["name"]),
                codec: None,
            })
            .collect(),
        stored: format!("{plural}.{group}").into(),
        stored_api_version: format!("{group}/{}", storage["name"].as_str().unwrap_or_default())
            .into(),
        has_status: status,
        scale: scale.map(|_| SelectorForm::Text),
        put: PutRule::Conditional,
        delete: DeleteAnswer::Status,
        dependents: Dependents::Follow,
        strategy: Box::new(strategy),
        custom: Some(Custom {
            list_kind: text(&names["listKind"]),
            schemas: declared
                .iter()
                .map(|one| (text(&one["name"]), one["schema"]["openAPIV3Schema"].clone()))
                .collect(),
            scale: scale.cloned().unwrap_or_default(),
        }),
        group,
        plural,
    })
}

/// True when a condition of a definition's status is `True`.
pub(crate) fn is_true(definition: &Value, condition: &str) -> bool {
    let all = definition["status"]["conditions"].as_array();
    all.into_iter()
        .flatten()
        .any(|one| one["type"] == condition && one["status"] == "True")
}

fn version(declared: &Value) -> Version {
    let paths = declared["selectableFields"]
        .as_array()
        .into_iter()
        .flatten();
    let selectable: BTreeMap<String, JsonPath> = paths
        .filter_map(|one| {
            let path = one["jsonPath"].as_str()?;
            Some((
                path.trim_start_matches('.').to_owned(),
                JsonPath::parse(path)?,
            ))
        })
        .collect();
    Version {
        schema: Schema::of(&declared["schema"]["openAPIV3Schema"]),
        rules: Rules::of(&declared["schema"]["openAPIV3Schema"]),
        scale: Scale::of(declared),
        columns: Columns::of(declared),
        selectable,
    }
}

/// The order of versions: stable before beta before alpha, higher before lower, then whatever else there is.
/// Source: apimachinery version/helpers.go `CompareKubeAwareVersionStrings`.
fn rank(name: &str) -> (u8, u64, u64, Reverse<String>) {
    let other = (0, 0, 0, Reverse(name.to_owned()));
    let Some(rest) = name.strip_prefix('v') else {
        return other;
    };
    let digits = rest
        .find(|c: char| !c.is_ascii_digit())
        .unwrap_or(rest.len());
    let Ok(major) = rest[..digits].parse::<u64>() else {
        return other;
    };
    let (stage, minor) = match &rest[digits..] {
        "" => (3, "0"),
        tail => match (tail.strip_prefix("beta"), tail.strip_prefix("alpha")) {
            (Some(minor), _) => (2, minor),
            (_, Some(minor)) => (1, minor),
            (None, None) => return other,
        },
    };
    let Ok(minor) = minor.parse::<u64>() else {
        return other;
    };
    (stage, major, minor, Reverse(String::new()))
}

#[cfg(test)]
mod tests {
    use flyball_api::gates::Gates;
    use flyball_manifest::Checker;
    use serde_json::json;

    use super::*;

    const TWIN: &str = "autoscaling.flyball.dev/v2";
    const DEFINITION: &str = include_str!(
        "../../../../deploy/crds/horizontalpodautoscalers.autoscaling.flyball.dev.yaml"
    );
    const VECTORS: &str = include_str!("../../../../fixtures/vectors/validation.json");

    /// Every copy of `value` in which one field or element is gone or has another value.
    fn mutations(value: &Value) -> Vec<Value> {
        let mut changed: Vec<Value> =
            [json!(0), json!(-1), json!(""), json!("a/b"), json!({})].into();
        match value {
            Value::Object(fields) => {
                for (name, field) in fields {
                    let mut without = fields.clone();
                    without.remove(name);
                    changed.push(without.into());
                    changed.extend(mutations(field).into_iter().map(|field| {
                        let mut with = fields.clone();
                        with.insert(name.clone(), field);
                        with.into()
                    }));
                }
            }
            Value::Array(items) => {
                for (index, item) in items.iter().enumerate() {
                    changed.extend(mutations(item).into_iter().map(|item| {
                        let mut with = items.clone();
                        with[index] = item;
                        with.into()
                    }));
                }
            }
            _ => {}
        }
        changed
    }

    /// So `flyball validate` can do without them.
    #[test]
    fn the_cel_rules_of_the_twin_refuse_nothing_that_the_built_in_kind_takes() {
        let mut definition: Value = serde_saphyr::from_str(DEFINITION).unwrap();
        definition["status"] = json!({
            "acceptedNames": definition["spec"]["names"],
            "conditions": [{"type": "Established", "status": "True"}],
        });
        let kind = compile(&definition).unwrap();
        let checker = Checker::new(Gates::default());
        let vectors: Value = serde_json::from_str(VECTORS).unwrap();
        let mut taken = 0;
        for (number, case) in vectors["cases"].as_array().unwrap().iter().enumerate() {
            // The manifests are much alike. So that a sample doesn't always skip the same changes, each begins with another one.
            let mut specs = mutations(&case["manifest"]["spec"]);
            let first = number % specs.len();
            specs.rotate_left(first);

            for spec in flyball_testkit::cases_of(specs) {
                let mut object = json!({
                    "apiVersion": TWIN,
                    "kind": "HorizontalPodAutoscaler",
                    "metadata": {"name": "web", "namespace": "default"},
                    "spec": spec,
                });
                if checker
                    .check(object.to_string().as_bytes())
                    .problems
                    .is_empty()
                {
                    taken += 1;
                    kind.strategy.read("v2", &mut object).unwrap();
                    assert_eq!(kind.strategy.validate(&object), [], "{object:#}");
                }
            }
        }
        assert!(taken > flyball_testkit::cases(300), "{taken}");
    }
}
