//! The single fields in which two versions of an object differ. It knows nothing about files.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use flyball_api::json::text;
use flyball_api::quantity::Quantity;
use flyball_manifest::objects::Object;
use serde_json::{Value, json};

/// The lists in which a strategic merge patch finds an element by its name.
pub(super) const CONTAINERS: [&str; 2] = ["containers", "initContainers"];

/// The names of fields, and the indices in lists.
pub(super) type Steps = Vec<String>;

/// Kind, namespace and name. The namespace can be empty.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Identity {
    pub kind: String,
    pub namespace: String,
    pub name: String,
}

/// One value that changes. Null is a missing one.
#[derive(Clone, Debug)]
pub(super) struct Field {
    pub object: Identity,
    pub steps: Steps,
    pub old: Value,
    pub new: Value,
}

impl Identity {
    pub(super) fn of(object: &Value) -> Self {
        Self {
            kind: text(&object["kind"]).to_owned(),
            namespace: text(&object["metadata"]["namespace"]).to_owned(),
            name: text(&object["metadata"]["name"]).to_owned(),
        }
    }

    /// An object without a namespace can be in any.
    pub(super) fn can_be(&self, other: &Self) -> bool {
        let namespaces = [&self.namespace, &other.namespace];
        (&self.kind, &self.name) == (&other.kind, &other.name)
            && (namespaces[0] == namespaces[1] || namespaces.iter().any(|it| it.is_empty()))
    }

    /// The same for an object, without copying it.
    pub(super) fn can_be_that_of(&self, object: &Object) -> bool {
        let namespace = text(&object.value["metadata"]["namespace"]);
        self.kind == object.kind
            && self.name == object.name()
            && (self.namespace == namespace || self.namespace.is_empty() || namespace.is_empty())
    }

    pub(super) fn title(&self) -> String {
        format!("{}/{}", self.kind, self.name)
    }
}

impl Field {
    /// Those in which `new` differs from `old`.
    pub(super) fn between(old: &Value, new: &Value) -> Vec<Self> {
        let mut found = Vec::new();
        differences(old, new, &mut Vec::new(), &mut |steps, before, after| {
            found.push(Self {
                object: Identity::of(old),
                steps: steps.to_vec(),
                old: before.clone(),
                new: after.clone(),
            });
        });
        found
    }

    /// Such as `spec.metrics[0].type`.
    pub(super) fn path(&self) -> String {
        path(&self.steps)
    }

    /// The name of its container in a workload.
    pub(super) fn container_in<'w>(&self, workload: &'w Value) -> Option<&'w str> {
        let list = self
            .steps
            .iter()
            .position(|step| CONTAINERS.contains(&step.as_str()))?;
        at(workload, self.steps.get(..list + 2)?)["name"].as_str()
    }

    pub(super) fn is_in(&self, object: &Value) -> bool {
        is_same(at(object, &self.steps), &self.new)
    }

    /// Sets it in a manifest or a patch, of which `rendered` is made. `None` if a list would have to be copied.
    pub(super) fn put_into(&self, written: &mut Value, rendered: &Value) -> Option<()> {
        let (last, steps) = self.steps.split_last()?;
        let mut written = written;
        for (depth, step) in steps.iter().enumerate() {
            let Value::Array(all) = at(rendered, &steps[..depth]) else {
                written = entry(written, step)?;
                continue;
            };

            let index: usize = step.parse().ok()?;
            if !CONTAINERS.contains(&steps[depth - 1].as_str()) {
                written = written
                    .as_array_mut()
                    .filter(|it| it.len() == all.len())?
                    .get_mut(index)?;
                continue;
            }
            // kustomize would move the containers of a patch before the others.
            if written.is_null() {
                let names = all[..=index].iter().map(|it| json!({"name": it["name"]}));
                *written = names.collect();
            }
            let mut own = written.as_array_mut()?.iter_mut();
            written = own.find(|it| it["name"] == all[index]["name"])?;
        }

        if self.new.is_null() {
            written.as_object_mut()?.remove(last);
        } else {
            *entry(written, last)? = self.new.clone();
        }
        Some(())
    }
}

fn differences(
    old: &Value,
    new: &Value,
    steps: &mut Steps,
    take: &mut dyn FnMut(&[String], &Value, &Value),
) {
    let mut below = |step: String, old: &Value, new: &Value| {
        steps.push(step);
        differences(old, new, steps, take);
        steps.pop();
    };
    match (old, new) {
        _ if old == new => {}
        (Value::Object(_) | Value::Null, Value::Object(_)) => {
            let fields = [old, new].into_iter().filter_map(Value::as_object);
            let names: BTreeSet<_> = fields.flat_map(|it| it.keys()).collect();
            for name in names {
                below(name.clone(), &old[name], &new[name]);
            }
        }
        (Value::Array(before), Value::Array(after)) if before.len() == after.len() => {
            for (index, (old, new)) in before.iter().zip(after).enumerate() {
                below(index.to_string(), old, new);
            }
        }
        _ => take(steps, old, new),
    }
}

/// Each scalar and empty object with the way to it.
pub(super) fn leaves(value: &Value) -> Vec<(Steps, &Value)> {
    let inner: Vec<(String, &Value)> = match value {
        Value::Object(all) if !all.is_empty() => all.iter().map(|(a, b)| (a.clone(), b)).collect(),
        Value::Array(all) => (0..)
            .zip(all)
            .map(|(a, b): (usize, _)| (a.to_string(), b))
            .collect(),
        _ => return vec![(Vec::new(), value)],
    };

    let mut found = Vec::new();
    for (step, value) in inner {
        for (mut steps, leaf) in leaves(value) {
            steps.insert(0, step.clone());
            found.push((steps, leaf));
        }
    }
    found
}

/// Null if it is missing.
pub(super) fn at<'v>(value: &'v Value, steps: &[String]) -> &'v Value {
    steps
        .iter()
        .fold(value, |value, step| match step.parse::<usize>() {
            Ok(index) if value.is_array() => &value[index],
            _ => &value[step],
        })
}

/// The field of an object, which is added if it is missing.
pub(super) fn entry<'v>(value: &'v mut Value, name: &str) -> Option<&'v mut Value> {
    (value.is_object() || value.is_null()).then(|| &mut value[name])
}

pub(super) fn is_index(step: &str) -> bool {
    step.parse::<usize>().is_ok()
}

pub(super) fn path(steps: &[String]) -> String {
    let mut path = String::new();
    for step in steps {
        let dot = if path.is_empty() { "" } else { "." };
        // Writing to a text can't fail.
        let _ = if is_index(step) {
            write!(path, "[{step}]")
        } else {
            write!(path, "{dot}{step}")
        };
    }
    path
}

/// A scalar without quotes.
pub(super) fn plain(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

/// The thousandths of a number or a quantity.
pub(super) fn amount(text: &str) -> Option<i64> {
    let is_number = text.starts_with(|it: char| it.is_ascii_digit() || it == '.');
    let quantity = serde_json::from_value::<Quantity>(text.into()).ok();
    Some(quantity.filter(|_| is_number)?.milli_value())
}

/// Whether they are equal, also as `0.5` and `500m` are.
pub(super) fn is_same(a: &Value, b: &Value) -> bool {
    a == b || amount(&plain(a)).is_some_and(|it| amount(&plain(b)) == Some(it))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patch_names_containers_in_their_order_and_never_copies_another_list() {
        let old = json!({"containers": [{"name": "proxy"}, {"name": "app", "cpu": 1}], "metrics": [{"target": 5}]});
        let mut new = old.clone();
        new["containers"][1]["cpu"] = "150m".into();
        new["metrics"][0]["target"] = 6.into();
        let [request, target] = &Field::between(&old, &new)[..] else {
            panic!("not two fields");
        };

        let mut patch = json!({});
        request.put_into(&mut patch, &old).unwrap();
        assert_eq!(patch["containers"], new["containers"]);
        assert_eq!(target.put_into(&mut patch, &old), None);
        assert_eq!(target.path(), "metrics[0].target");
    }
}
