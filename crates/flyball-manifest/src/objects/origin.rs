//! Where the values of a rendered object are written: in a base, a patch or a template.
//!
//! It gives a line only if that line has the rendered value, and never guesses.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde_json::Value;

use super::Object;
use crate::node::NOWHERE;
use crate::{Node, Place};

/// What an object was rendered from.
#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "it is always in an `Arc`")]
pub(super) enum Origin {
    Files {
        /// The object in its file, if that is known.
        base: Option<Object>,
        /// In the order in which they are applied.
        patches: Vec<Object>,
        /// The file of the last kustomization that changes it.
        kustomization: Arc<str>,
    },
    Template(Arc<Template>),
}

/// The places of the fields in the text of a template, by their names and values.
#[derive(Debug)]
pub struct Template(BTreeMap<String, BTreeMap<String, Vec<Place>>>);

/// Where a field of an object is written.
#[derive(Clone, Debug)]
pub struct Source {
    /// The user's file.
    pub file: Arc<str>,
    /// Which object of that file it is, from 0.
    pub index: usize,
    /// Line and column are 0 if the file has another value than the rendered one.
    pub place: Place,
    /// The line of the field, whatever its value; 0 if it is not known.
    pub near: usize,
    /// Whether a change of this field in that file is a change of the rendered field.
    pub is_editable: bool,
}

impl Object {
    /// An object that kustomize has made of `base` and `patches`. `file` is the kustomization, which is named if the base is not known.
    pub fn patched(value: Value, file: &str, base: Option<Self>, patches: Vec<Self>) -> Self {
        let text = |field: &str| value[field].as_str().unwrap_or_default().to_owned();
        let object = Self {
            file: base
                .as_ref()
                .map_or_else(|| file.into(), |base| base.file.clone()),
            line: 0,
            api_version: text("apiVersion"),
            kind: text("kind"),
            root: Arc::new(Node::of_value(&value)),
            value,
            path: String::new(),
            start: NOWHERE,
            index: base.as_ref().map_or(0, |base| base.index),
            origin: None,
            replicas_source: None,
        };
        object.with_origin(Origin::Files {
            base,
            patches,
            kustomization: file.into(),
        })
    }

    /// This object as the output of a template. It must have been read with the name of the template's file.
    #[must_use]
    pub fn of_template(self, template: Arc<Template>) -> Self {
        let object = Self {
            root: Arc::new(self.node().without_places()),
            path: String::new(),
            start: NOWHERE,
            ..self
        };
        object.with_origin(Origin::Template(template))
    }

    /// This rendered object, with `spec.replicas` from a field of a kustomization, such as `replicas[0].count`.
    #[must_use]
    pub fn with_replicas_from(mut self, kustomization: &Self, field: &str) -> Self {
        let place = kustomization.place_of(field);
        self.replicas_source = Some(Arc::new(Source {
            file: kustomization.file.clone(),
            index: self.index,
            place,
            near: place.line,
            is_editable: false,
        }));
        self
    }

    fn with_origin(mut self, origin: Origin) -> Self {
        self.origin = Some(Arc::new(origin));
        self.line = self.line_of("apiVersion");
        self
    }

    /// Whether it is the output of kustomize or Helm.
    pub fn is_rendered(&self) -> bool {
        self.origin.is_some()
    }

    /// Whether it is the output of a chart's template.
    pub fn is_of_template(&self) -> bool {
        matches!(self.origin.as_deref(), Some(Origin::Template(_)))
    }

    /// The object as the user's file has it. `None` for the output of a template, or if its specification was changed.
    pub fn as_written(&self) -> Option<&Self> {
        match self.origin.as_deref() {
            None => Some(self),
            Some(Origin::Files {
                base: Some(base),
                patches,
                ..
            }) if patches.is_empty() => (base.value["spec"] == self.value["spec"]).then_some(base),
            Some(_) => None,
        }
    }

    /// The user's files that have values of it.
    pub fn files(&self) -> impl Iterator<Item = &Arc<str>> {
        let patches = match self.origin.as_deref() {
            Some(Origin::Files { patches, .. }) => patches.as_slice(),
            _ => &[],
        };
        let patches = patches.iter().map(|patch| &patch.file);
        let kustomization = self.replicas_source.iter().map(|source| &source.file);
        [&self.file].into_iter().chain(patches).chain(kustomization)
    }

    /// Where a field such as `spec.metrics[0].type` is written.
    pub fn source_of(&self, field: &str) -> Source {
        let unknown = Source {
            file: self.file.clone(),
            index: self.index,
            place: NOWHERE,
            near: 0,
            is_editable: false,
        };

        match self.origin.as_deref() {
            None => self.source_in(self, field).1,
            Some(Origin::Template(template)) => {
                let (near, place) = template.find(&self.value, field);
                Source {
                    place,
                    near,
                    ..unknown
                }
            }
            Some(Origin::Files { base, patches, .. }) => {
                // A patch has these fields only to name its object.
                let is_name = matches!(field, "" | "apiVersion" | "kind" | "metadata.name");
                let patches = patches.iter().rev().filter(|_| !is_name);
                let mut sources = patches.map(|patch| self.source_in(patch, field));
                match (sources.find(|(has, _)| *has == Has::Value), base) {
                    (Some((_, source)), _) => Source {
                        is_editable: false,
                        ..source
                    },
                    (None, base) => match &self.replicas_source {
                        Some(source) if field == "spec.replicas" => Source::clone(source),
                        _ => base
                            .as_ref()
                            .map_or(unknown, |base| self.source_in(base, field).1),
                    },
                }
            }
        }
    }

    fn source_in(&self, written: &Self, field: &str) -> (Has, Source) {
        let mut path = String::new();
        let has = follow(&self.value, &written.value, field, &mut path);
        let path = path.trim_start_matches('.');
        let place = written.place_of(path);
        let source = Source {
            file: written.file.clone(),
            index: written.index,
            place: if has == Has::Other { NOWHERE } else { place },
            near: place.line,
            is_editable: has != Has::Other && field.starts_with(path),
        };
        (has, source)
    }
}

/// `FILE:LINE` of each base and patch of a rendered object that writes a field, in the order in which they are applied.
pub fn places_with(object: &Object, field: &str) -> Vec<String> {
    let Some(Origin::Files { base, patches, .. }) = object.origin.as_deref() else {
        return Vec::new();
    };

    let pointer = crate::field::pointer(field);
    let has_field = |one: &&Object| one.value.pointer(&pointer).is_some_and(|it| !it.is_null());
    let written = base.iter().chain(patches).filter(has_field);
    written
        .map(|one| format!("{}:{}", one.file, one.place_of(field).line))
        .collect()
}

/// Where an edit changes a field of a rendered object. If neither the base nor a patch file has its value, that is the kustomization.
pub fn place_to_change(object: &Object, field: &str) -> String {
    match object.origin.as_deref() {
        Some(Origin::Files { kustomization, .. }) if object.source_of(field).place.line == 0 => {
            kustomization.to_string()
        }
        _ => object.location(field),
    }
}

/// What a file has in the place of a rendered field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Has {
    /// The same value.
    Value,
    /// Nothing, like the rendered object.
    Nothing,
    /// Another value.
    Other,
}

/// Follows `field` through both objects, and appends the steps in the written one to `path`.
fn follow(rendered: &Value, written: &Value, field: &str, path: &mut String) -> Has {
    let field = field.trim_start_matches('.');
    if field.is_empty() {
        return if is_same(rendered, written) {
            Has::Value
        } else {
            Has::Other
        };
    }

    let Some((step, inner, rest)) = first_step(rendered, field) else {
        let is_missing = first_step(written, field).is_none();
        return if is_missing { Has::Nothing } else { Has::Other };
    };

    let found = match written {
        // Patches change the order of containers.
        Value::Array(items) if inner["name"].is_string() => {
            let index = items.iter().position(|item| item["name"] == inner["name"]);
            index.map(|index| (format!("[{index}]"), &items[index]))
        }
        _ => first_step(written, field)
            .filter(|(same, _, _)| *same == step)
            .map(|(step, written, _)| (step, written)),
    };
    found.map_or(Has::Other, |(step, written)| {
        path.push_str(&step);
        follow(inner, written, rest, path)
    })
}

/// The first step of `field` as `.name` or `[0]`, the value there, and the rest of the field.
fn first_step<'v, 'f>(value: &'v Value, field: &'f str) -> Option<(String, &'v Value, &'f str)> {
    if let Some(rest) = field.strip_prefix('[') {
        let (index, rest) = rest.split_once(']')?;
        return Some((
            format!("[{index}]"),
            value.get(index.parse::<usize>().ok()?)?,
            rest,
        ));
    }
    let steps = value.as_object()?.iter().filter_map(|(name, inner)| {
        let rest = field.strip_prefix(name.as_str())?;
        (rest.is_empty() || rest.starts_with(['.', '['])).then(|| (format!(".{name}"), inner, rest))
    });
    // Names of labels can contain dots.
    steps.max_by_key(|(step, _, _)| step.len())
}

/// A container stays the same if an overlay only chooses its image.
fn is_same(rendered: &Value, written: &Value) -> bool {
    match (rendered, written) {
        (Value::Object(rendered), Value::Object(written)) => {
            let is_kept = |(name, value)| name == "image" || written.get(name) == Some(value);
            rendered.len() == written.len() && rendered.iter().all(is_kept)
        }
        _ => rendered == written,
    }
}

impl Template {
    /// Reads the lines that look like `name: value`.
    pub fn new(text: &str) -> Self {
        let mut fields = BTreeMap::<_, BTreeMap<_, Vec<_>>>::new();
        for (text, line) in text.lines().zip(1..) {
            let rest = text.trim_start_matches([' ', '-']);
            let Some((name, value)) = rest.split_once(':') else {
                continue;
            };
            let value = value.split(" #").next().unwrap_or_default();
            let value = value.trim().trim_matches(['"', '\'']);

            let values = fields.entry(name.to_owned()).or_default();
            values.entry(value.to_owned()).or_default().push(Place {
                line,
                column: text.len() - rest.len() + 1,
                byte: 0,
            });
        }
        Self(fields)
    }

    /// The only line with the name of this field, or 0; and the place where the template has the rendered value.
    fn find(&self, object: &Value, field: &str) -> (usize, Place) {
        let name = field.rsplit('.').next().unwrap_or_default();
        let Some(values) = self.0.get(name) else {
            return (0, NOWHERE);
        };

        let rendered = object.pointer(&crate::field::pointer(field));
        let rendered = rendered.filter(|value| occurrences(object, name, value) == 1);
        let text = rendered.map(|value| {
            value
                .as_str()
                .map_or_else(|| value.to_string(), str::to_owned)
        });

        let same = text.and_then(|text| values.get(&text));
        let mut places = values.values().flatten();
        match (same.map(Vec::as_slice), places.next(), places.next()) {
            (Some([place]), ..) => (place.line, *place),
            (_, Some(place), None) => (place.line, NOWHERE),
            _ => (0, NOWHERE),
        }
    }
}

/// How many fields at any depth have this name and value.
fn occurrences(within: &Value, name: &str, value: &Value) -> usize {
    let below = |inner| occurrences(inner, name, value);
    match within {
        Value::Array(items) => items.iter().map(below).sum(),
        Value::Object(fields) => {
            usize::from(fields.get(name) == Some(value)) + fields.values().map(below).sum::<usize>()
        }
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::objects::Contents;

    fn read(file: &str, text: &str) -> Object {
        Contents::read(file, text.as_bytes()).objects.remove(0)
    }

    #[test]
    fn a_field_has_the_line_of_the_file_with_its_value() {
        let base = "kind: A\nspec:\n  a: 1\n  b: 1\n  c: 1\n  list:\n  - {name: app, x: 1}\n";
        let patch = read("patch", "kind: A\nspec: {b: 2}\n");
        let list = json!([{"name": "proxy", "x": 1}, {"name": "app", "x": 1}]);
        let value = json!({"kind": "A", "spec": {"a": 1, "b": 2, "c": 3, "list": list}});
        let object = Object::patched(value, "overlay", Some(read("base", base)), vec![patch]);
        for (field, expected) in [
            ("spec.a", ("base", 3, true)),
            ("spec.b", ("patch", 2, false)),
            ("spec.c", ("base", 0, false)),
            ("spec.missing", ("base", 2, true)),
            ("spec.list[0].x", ("base", 0, false)),
            ("spec.list[1].x", ("base", 7, false)),
        ] {
            let source = object.source_of(field);
            let found = (&*source.file, source.place.line, source.is_editable);
            assert_eq!(found, expected, "{field}");
        }
        assert_eq!(object.line_of("spec.b"), 0);
        assert!(object.as_written().is_none());
    }

    #[test]
    fn a_template_has_a_line_only_for_a_literal_value() {
        let template = "{{ if .on }}\nkind: A\nspec:\n  a: {{ .a }}\n  b: 2 # fixed\n{{ end }}\n";
        let object =
            read("t", "kind: A\nspec: {a: 1, b: 2}").of_template(Template::new(template).into());
        assert_eq!((object.line_of("spec.a"), object.line_of("spec.b")), (0, 5));
        assert_eq!(object.source_of("spec.a").near, 4);
    }
}
