//! The Applications of Argo CD: those that are written down, and those that an ApplicationSet makes from the repository alone.
//!
//! Source: argoproj/argo-cd `applicationset/generators`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use flyball_manifest::objects::Object;
use serde_json::Value;

use crate::gitops::list;
use crate::tree::Tree;

/// **Bound:** the Applications of one ApplicationSet. Each can start Helm.
const APPLICATIONS_MAX: usize = 200;
/// **Bound:** the bytes of one of them.
const BYTES_MAX: usize = 1 << 20;

/// The values that a generator gives to a template, by names such as `path.basename`.
type Parameters = BTreeMap<String, String>;

/// An Application, or the template of an ApplicationSet that can't be filled in.
#[derive(Debug)]
pub(crate) struct Application {
    pub name: String,
    pub spec: Value,
    pub is_template: bool,
    /// `FILE:LINE`.
    pub place: String,
}

impl Application {
    /// Those of an Application or an ApplicationSet.
    pub(crate) fn all(object: &Object, tree: &Tree) -> Vec<Self> {
        let spec = &object.value["spec"];
        let place = format!("{}:{}", object.file, object.line);
        let is_set = object.kind == "ApplicationSet";

        if is_set && let Some(made) = generated(spec, tree) {
            let applications = made.into_iter().map(|mut made| Self {
                name: made["metadata"]["name"]
                    .as_str()
                    .unwrap_or_default()
                    .to_owned(),
                spec: made["spec"].take(),
                is_template: false,
                place: place.clone(),
            });
            return applications.collect();
        }

        vec![Self {
            name: object.name().to_owned(),
            spec: spec.pointer("/template/spec").unwrap_or(spec).clone(),
            is_template: is_set,
            place,
        }]
    }

    /// How a note names it.
    pub(crate) fn title(&self) -> String {
        let set = if self.is_template { "Set" } else { "" };
        format!("the Application{set} {} ({})", self.name, self.place)
    }

    /// The sources that install something. One with only a `ref` lends its files to the others.
    pub(crate) fn sources(&self) -> impl Iterator<Item = &Value> {
        let all = list(&self.spec["sources"]).chain([&self.spec["source"]]);
        all.filter(|one| one.is_object() && (one["ref"].is_null() || !one["path"].is_null()))
    }
}

/// `None` if the Applications depend on a cluster, another repository, or a function of Go templates.
fn generated(spec: &Value, tree: &Tree) -> Option<Vec<Value>> {
    let mut all = Vec::new();
    for generator in list(&spec["generators"]) {
        all.extend(parameters(generator, tree)?);
        if all.len() > APPLICATIONS_MAX {
            return None;
        }
    }
    if all.is_empty() || !spec["templatePatch"].is_null() {
        return None;
    }

    let template = &spec["template"];
    let needed = [
        "/metadata/name",
        "/spec/source",
        "/spec/sources",
        "/spec/destination/namespace",
    ];
    let prefix = if spec["goTemplate"] == true { "." } else { "" };

    let filled = all.iter().map(|parameters| {
        let made: Value = serde_json::from_str(&fill(template, parameters, prefix)?).ok()?;
        let mut needed = needed.iter().filter_map(|field| made.pointer(field));
        let is_complete = needed.all(|value| !value.to_string().contains("{{"));
        (is_complete && made.is_object()).then_some(made)
    });
    filled.collect()
}

/// The template as JSON, with each placeholder replaced that only names a parameter.
fn fill(template: &Value, parameters: &Parameters, prefix: &str) -> Option<String> {
    // JSON itself never has two opening braces in a row.
    let template = template.to_string();
    let mut parts = template.split("{{");
    let mut text = parts.next()?.to_owned();

    for part in parts {
        let known = part.split_once("}}").and_then(|(name, rest)| {
            let value = parameters.get(name.trim().strip_prefix(prefix)?)?;
            let quoted = Value::from(value.as_str()).to_string();
            Some(quoted[1..quoted.len() - 1].to_owned() + rest)
        });
        text += &known.unwrap_or_else(|| "{{".to_owned() + part);

        if text.len() > BYTES_MAX {
            return None;
        }
    }
    Some(text)
}

fn parameters(generator: &Value, tree: &Tree) -> Option<Vec<Parameters>> {
    // A second field is a selector.
    let mut fields = generator.as_object()?.iter();
    let (kind, settings) = fields.next().filter(|_| fields.next().is_none())?;
    let has_only = |known: &[&str]| {
        let mut names = settings.as_object().into_iter().flatten();
        names.all(|(name, _)| known.contains(&name.as_str()))
    };

    match kind.as_str() {
        "list" if has_only(&["elements"]) => Some(list(&settings["elements"]).map(flat).collect()),
        "git" if has_only(&["repoURL", "revision", "directories", "requeueAfterSeconds"]) => {
            of_folders(settings, tree)
        }
        "matrix" if has_only(&["generators"]) => match &settings["generators"].as_array()?[..] {
            [first, second] => combined(&parameters(first, tree)?, &parameters(second, tree)?),
            _ => None,
        },
        _ => None,
    }
}

/// The fields of an element, with dots in the names of nested ones.
pub(crate) fn flat(element: &Value) -> Parameters {
    let mut parameters = Parameters::new();

    for (name, value) in element.as_object().into_iter().flatten() {
        match value {
            Value::String(text) => parameters.extend([(name.clone(), text.clone())]),
            Value::Number(_) | Value::Bool(_) => {
                parameters.extend([(name.clone(), value.to_string())]);
            }
            _ => {
                let nested = flat(value).into_iter();
                parameters.extend(nested.map(|(inner, text)| (format!("{name}.{inner}"), text)));
            }
        }
    }
    parameters
}

/// Each pair of both. If a name is in both, the first generator wins.
fn combined(first: &[Parameters], second: &[Parameters]) -> Option<Vec<Parameters>> {
    if first.len() * second.len() > APPLICATIONS_MAX {
        return None;
    }

    let pairs = first.iter().flat_map(|one| {
        let with = move |other: &Parameters| other.clone().into_iter().chain(one.clone()).collect();
        second.iter().map(with)
    });
    Some(pairs.collect())
}

fn of_folders(settings: &Value, tree: &Tree) -> Option<Vec<Parameters>> {
    if !tree.may_be_clone_of(settings["repoURL"].as_str()?) {
        return None;
    }

    let mut included = Vec::new();
    let mut excluded = Vec::new();
    for entry in list(&settings["directories"]) {
        let found = matching(&tree.root, entry["path"].as_str()?)?;
        if entry["exclude"] == true {
            excluded.extend(found);
        } else {
            included.extend(found);
        }
    }
    included.sort();
    included.dedup();
    included.retain(|path| !excluded.contains(path));

    let all = included.iter().map(|path| {
        let name = path.rsplit('/').next().unwrap_or_default();
        let fixed = [
            ("path", path.as_str()),
            ("path.path", path),
            ("path.basename", name),
        ];
        let fixed = fixed.map(|(key, value)| (key.to_owned(), value.to_owned()));
        let steps = path.split('/').enumerate();
        let steps = steps.map(|(index, step)| (format!("path[{index}]"), step.to_owned()));
        fixed.into_iter().chain(steps).collect()
    });
    Some(all.collect())
}

/// The folders that a pattern matches, from the root. `None` unless each of its steps has at most one `*`, and no other wildcard.
pub(crate) fn matching(root: &Path, pattern: &str) -> Option<Vec<String>> {
    let mut found = vec![String::new()];

    for step in pattern.split('/') {
        if step.contains(['?', '[', '\\', '{']) || step.matches('*').count() > 1 {
            return None;
        }
        let is_match = |name: &str| match step.split_once('*') {
            Some((start, end)) => name
                .strip_prefix(start)
                .is_some_and(|rest| rest.ends_with(end)),
            None => name == step,
        };

        let mut inner = Vec::new();
        for folder in &found {
            let entries = fs::read_dir(root.join(folder)).ok()?.flatten();
            let folders = entries.filter(|entry| entry.file_type().is_ok_and(|it| it.is_dir()));
            let names = folders.filter_map(|entry| entry.file_name().into_string().ok());
            let names = names.filter(|name| is_match(name) && !name.starts_with('.'));
            inner.extend(names.map(|name| format!("{folder}{name}/")));
        }
        found = inner;
    }

    let paths = found
        .iter()
        .map(|path| path.trim_end_matches('/').to_owned());
    Some(paths.collect())
}
