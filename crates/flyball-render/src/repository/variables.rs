//! The variables that Flux puts into rendered objects, and the ConfigMaps, Secrets and sources to which its objects refer.
//!
//! Source: fluxcd/pkg `kustomize/kustomize_varsub.go`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

use flyball_api::json::{items, text};
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use super::release::Release;
use crate::options::Texts;
use crate::tree;

const SWITCH: &str = "kustomize.toolkit.fluxcd.io/substitute";

/// A variable whose value is not known stays as it is written.
#[derive(Clone, Debug, Default)]
pub(super) struct Variables {
    /// `None` for that of a Secret.
    values: BTreeMap<String, Option<String>>,
    /// Whether an object that is not in the repository can have others.
    has_more: bool,
}

/// An object that an owner refers to.
#[derive(Clone, Copy)]
pub(super) struct Sought<'s> {
    pub kind: &'s str,
    /// `None` if the reference has the name of something that the object makes.
    pub name: Option<&'s str>,
    pub is_wanted: &'s dyn Fn(&Object) -> bool,
}

impl Variables {
    pub(super) fn put_into(&self, object: &mut Object) {
        let metadata = &object.value["metadata"];
        if ["labels", "annotations"].map(|it| &metadata[it][SWITCH] == "disabled") != [false; 2] {
            return;
        }

        let mut value = object.whole();
        self.replace(&mut value);
        if value != object.whole() {
            *object = Object::patched(value, &object.file, Some(object.clone()), Vec::new());
        }
    }

    fn replace(&self, value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|it| self.replace(it)),
            Value::Object(fields) => fields.values_mut().for_each(|it| self.replace(it)),
            // Flux replaces them in YAML, where such a text has no quotes.
            Value::String(old) if old.contains("${") => {
                let new = self.in_text(old);
                let scalar = serde_json::from_str(&new).ok();
                let scalar = scalar.filter(|it: &Value| !it.is_object() && !it.is_array());
                *value = scalar.unwrap_or(Value::String(new));
            }
            _ => {}
        }
    }

    fn in_text(&self, mut rest: &str) -> String {
        let mut new = String::new();
        while let Some((before, after)) = rest.split_once("${")
            && let Some((inner, after)) = after.split_once('}')
        {
            new.push_str(before);
            match self.value(inner) {
                _ if before.ends_with('$') => new.extend(["{", inner, "}"]),
                Some(value) => new.push_str(value),
                None => new.extend(["${", inner, "}"]),
            }
            rest = after;
        }
        new + rest
    }

    /// That of `NAME` or `NAME:=DEFAULT`.
    fn value<'v>(&'v self, expression: &'v str) -> Option<&'v str> {
        let end = expression.find(|it: char| !it.is_alphanumeric() && it != '_');
        let (name, rest) = expression.split_at(end.unwrap_or(expression.len()));
        let default = match rest {
            "" => "",
            _ => rest.trim_start_matches(':').strip_prefix(['=', '-'])?,
        };

        match self.values.get(name) {
            Some(value) => {
                Some(value.as_deref()?).map(|it| if it.is_empty() { default } else { it })
            }
            None => (!self.has_more).then_some(default),
        }
    }
}

impl Repository {
    /// The variables of a `postBuild`; `None` if there are none. The files that have them are added to `read`.
    pub(super) fn variables(
        &self,
        post_build: &Value,
        release: &Release,
        texts: &Texts,
        read: &mut BTreeSet<PathBuf>,
    ) -> Option<Variables> {
        let mut variables = post_build.is_object().then(Variables::default)?;
        let entries = |map: &Value, is_known: bool| -> Vec<_> {
            let all = map.as_object().into_iter().flatten();
            let plain = |it: &Value| it.as_str().map_or_else(|| it.to_string(), str::to_owned);
            all.map(|(name, value)| (name.clone(), is_known.then(|| plain(value))))
                .collect()
        };

        for reference in items(&post_build["substituteFrom"]) {
            if let Some(found) = self.referenced(reference, release, texts, read) {
                let is_known = found["kind"] == "ConfigMap";
                variables.values.extend(entries(&found["data"], is_known));
                variables
                    .values
                    .extend(entries(&found["stringData"], false));
            } else {
                // It would replace the earlier ones.
                variables.values.clear();
                variables.has_more = true;
            }
        }
        variables
            .values
            .extend(entries(&post_build["substitute"], true));
        Some(variables)
    }

    /// The files that have objects of this kind, each with the name of one.
    pub(super) fn definitions_of(&self, kind: &str) -> Arc<Vec<(PathBuf, String)>> {
        self.definitions.get(kind.to_owned(), || {
            let files = self.manifests().iter().filter(|it| tree::is_manifest(it));
            let files = files.flat_map(|it| self.tree.inside(it));
            let files = files.filter(|it| self.options.text(it).contains(&format!("kind: {kind}")));

            let names = files.flat_map(|file| {
                let objects = self.written([&file], &Texts::new()).into_iter();
                objects
                    .filter(|it| it.kind == kind)
                    .map(move |it| (file.clone(), it.name().to_owned()))
            });
            Arc::new(names.collect())
        })
    }

    /// The object with the `kind` and `name` of a reference.
    pub(super) fn referenced(
        &self,
        reference: &Value,
        release: &Release,
        texts: &Texts,
        read: &mut BTreeSet<PathBuf>,
    ) -> Option<Value> {
        let [kind, name] = ["kind", "name"].map(|field| text(&reference[field]));
        let own = release.owner().map_or("", |it| &it.namespace);
        let namespace = reference["namespace"].as_str().unwrap_or(own);
        let is_it = |object: &Object| {
            let written = text(&object.value["metadata"]["namespace"]);
            object.name() == name
                && (written == namespace || written.is_empty() || namespace.is_empty())
        };
        self.defined(
            Sought {
                kind,
                name: Some(name),
                is_wanted: &is_it,
            },
            release,
            texts,
            read,
        )
    }

    /// Finds an object in the releases above, or else the only one in the cluster's folder or the
    /// repository. The files that may have it are added to `read`.
    pub(super) fn defined(
        &self,
        Sought {
            kind,
            name,
            is_wanted,
        }: Sought<'_>,
        release: &Release,
        texts: &Texts,
        read: &mut BTreeSet<PathBuf>,
    ) -> Option<Value> {
        let is_it = |object: &&Object| object.kind == kind && is_wanted(object);

        for above in release.chain().skip(1) {
            let objects = self.objects(above).unwrap_or_default();
            if let Some(found) = objects.iter().find(is_it) {
                return Some(found.whole());
            }
        }

        let definitions = self.definitions_of(kind);
        let named = definitions
            .iter()
            .filter(|(_, own)| name.is_none_or(|it| it == own));
        let mut files: Vec<_> = named.map(|(file, _)| file.clone()).collect();
        files.dedup();

        let mut folders = release.chain().skip(1).filter_map(|it| it.folder.as_ref());
        if let Some(near) = folders.find(|it| files.iter().any(|file| file.starts_with(it))) {
            files.retain(|file| file.starts_with(near));
        }
        read.extend(files.iter().cloned());

        let written = self.written(&files, texts);
        let mut found = written.iter().filter(is_it).map(Object::whole);
        let first = found.next()?;
        // With copies for several clusters, it is not known which one a change must go to.
        let is_source = !["ConfigMap", "Secret"].contains(&kind);
        found
            .all(|other| is_source && other == first)
            .then_some(first)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_variable_is_only_replaced_if_its_value_is_certain() {
        for (text, has_more, expected) in [
            ("${MOST}", false, json!(3)),
            ("web-${MOST}", true, json!("web-3")),
            ("${OTHER:=5}", false, json!(5)),
            ("${OTHER:=5}", true, json!("${OTHER:=5}")),
            ("${SECRET:=5}", false, json!("${SECRET:=5}")),
            ("${MOST/3/4}", false, json!("${MOST/3/4}")),
            ("$${MOST}", false, json!("${MOST}")),
        ] {
            let values = [("MOST".into(), Some("3".into())), ("SECRET".into(), None)].into();
            let mut value = json!(text);
            Variables { values, has_more }.replace(&mut value);
            assert_eq!(value, expected, "{text}");
        }
    }
}
