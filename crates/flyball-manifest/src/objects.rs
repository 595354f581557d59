//! Reads the objects from manifest files: several documents, lists, the output of `kubectl get -o
//! yaml`, and JSON. Templates of Helm charts are skipped. An [`Object`] has its file, line, kind
//! and value.
//!
//! It checks no object, and the caller reads the files.

pub mod origin;

use std::sync::Arc;

use flyball_api::list;
use serde_json::Value;

use crate::edit::Editor;
use crate::node::NOWHERE;
use crate::stream::{self, Document};
use crate::{
    Fault, KIND, Node, NotRead, Place, Problem, documents, field, is_empty, read_document,
    unreadable,
};
use origin::{Origin, Source};

/// The kind of an autoscaler.
pub const AUTOSCALER: &str = KIND;

/// The message about a document without a kind.
pub const NO_KIND: &str = "cannot be read: it has no kind, so it is not a manifest";
/// What to do about it.
pub const NO_KIND_HELP: &str =
    "add the kind; a failed download may have left an error message instead";

/// One object of a file.
#[derive(Clone, Debug)]
pub struct Object {
    /// The name of the file, for messages.
    pub file: Arc<str>,
    /// The line at which it begins, from 1; 0 if it was rendered and no line is known.
    pub line: usize,
    /// For example `apps/v1`. An element of a list that has none has that of the list.
    pub api_version: String,
    /// For example `Deployment`.
    pub kind: String,
    /// The whole object.
    pub value: Value,
    /// The document that contains it, and its path there: empty, or for example `items[3]`.
    root: Arc<Node>,
    path: String,
    /// Where that document begins.
    start: Place,
    /// Which object of the file it is, from 0.
    index: usize,
    /// What it was rendered from, if it was.
    origin: Option<Arc<Origin>>,
    /// Where a kustomization sets `spec.replicas`, if its base lacks that value.
    replicas_source: Option<Arc<Source>>,
}

/// The contents of a file.
#[derive(Debug, Default)]
pub struct Contents {
    /// The objects, in the order of the file.
    pub objects: Vec<Object>,
    /// Documents that could not be read.
    pub problems: Vec<Problem>,
    /// What was skipped and why, one sentence each.
    pub notes: Vec<String>,
}

impl Contents {
    /// Reads the text of a file. `file` is its name for messages.
    pub fn read(file: &str, text: &[u8]) -> Self {
        let (roots, mut contents) = Self::parse(file, text);
        let name: Arc<str> = file.into();
        for (root, start) in roots {
            contents.add(&name, &Arc::new(root), start);
        }
        contents
    }

    /// The documents of a file as values, for callers that need no lines. The contents have only problems and notes.
    pub fn documents(file: &str, text: &[u8]) -> (Vec<Value>, Self) {
        let (roots, contents) = Self::parse(file, text);
        (
            roots.iter().map(|(root, _)| root.to_value()).collect(),
            contents,
        )
    }

    fn parse(file: &str, text: &[u8]) -> (Vec<(Node, Place)>, Self) {
        let mut roots = Vec::new();
        let mut contents = Self::default();
        let documents = documents(text).unwrap_or_else(|refused| {
            contents.problems = refused.problems;
            Vec::new()
        });
        for document in documents.iter().filter(|one| !is_empty(one.text)) {
            match read_document(document) {
                Ok(root) if root.is_null() => {}
                Ok(root) => roots.push((root, document.start)),
                Err(NotRead::Template(_)) => {
                    let line = document.start.line;
                    contents.notes.push(format!(
                        "{file}:{line}: skipped, because it is a template: render it \
                         first, for example with `helm template . > all.yaml`"
                    ));
                }
                Err(NotRead::Invalid(problem)) => contents.problems.push(unreadable(problem)),
            }
        }
        (roots, contents)
    }

    /// A problem for each document without a kind. Treat it as an error only in a file that the user has named: folders have other files, too.
    pub fn without_kind(&self) -> impl Iterator<Item = Problem> {
        let objects = self
            .objects
            .iter()
            .filter(|object| object.kind.is_empty() && !object.value.is_null());
        objects.map(|object| Problem {
            object: String::new(),
            ..object.problem("", NO_KIND.to_owned(), NO_KIND_HELP.to_owned())
        })
    }

    fn add(&mut self, file: &Arc<str>, root: &Arc<Node>, start: Place) {
        let mut open = vec![(root.to_value(), String::new(), String::new(), String::new())];
        while let Some((value, path, listed_version, listed_kind)) = open.pop() {
            let said = |field: &str, listed: String| {
                value[field].as_str().map_or(listed, ToOwned::to_owned)
            };
            let api_version = said("apiVersion", listed_version);
            let kind = said("kind", listed_kind);

            if let Some(((version, of), items)) =
                list::item_type(&api_version, &kind).zip(value["items"].as_array())
            {
                let below = items.iter().enumerate().rev().map(|(index, item)| {
                    let path = format!("{path}{}items[{index}]", dot(&path));
                    (item.clone(), path, version.to_owned(), of.to_owned())
                });
                open.extend(below);
                continue;
            }

            self.objects.push(Object {
                file: file.clone(),
                line: root.place_of(&path).line,
                api_version,
                kind,
                value,
                root: root.clone(),
                path,
                start,
                index: self.objects.len(),
                origin: None,
                replicas_source: None,
            });
        }
    }
}

const fn dot(path: &str) -> &'static str {
    if path.is_empty() { "" } else { "." }
}

impl Object {
    /// `metadata.name`, or an empty string.
    pub fn name(&self) -> &str {
        self.value["metadata"]["name"].as_str().unwrap_or_default()
    }

    /// `metadata.namespace`, or `default`.
    pub fn namespace(&self) -> &str {
        let written = self.value["metadata"]["namespace"].as_str();
        written.filter(|name| !name.is_empty()).unwrap_or("default")
    }

    /// Which object of its file it is, from 0.
    pub const fn index(&self) -> usize {
        self.index
    }

    /// The object with its `apiVersion` and `kind`, which an element of a list may leave out.
    pub fn whole(&self) -> Value {
        let mut value = self.value.clone();
        if let Some(fields) = value.as_object_mut() {
            fields.insert("apiVersion".to_owned(), self.api_version.as_str().into());
            fields.insert("kind".to_owned(), self.kind.as_str().into());
        }
        value
    }

    /// The line of a field such as `spec.metrics[0].type`. If the field is missing, the line of its
    /// closest parent. For a rendered object 0, unless its file has the rendered value.
    pub fn line_of(&self, field: &str) -> usize {
        self.place_of(field).line
    }

    /// `FILE:LINE` of a field, or only the file if no line has its value.
    pub fn location(&self, field: &str) -> String {
        match self.source_of(field) {
            Source { file, place, .. } if place.line == 0 => file.to_string(),
            Source { file, place, .. } => format!("{file}:{}", place.line),
        }
    }

    /// Why it is not checked, if it has a variable in a field that decides about scaling.
    pub fn variable_note(&self) -> Option<String> {
        let variable = crate::partial::variable(&self.value)?;
        let place = self.location("");
        let kind = &self.kind;
        let name = self.name();
        Some(format!(
            "{place}: {kind}/{name} is not checked, because the value of {variable} is not known"
        ))
    }

    /// The same with the column. `byte` counts from the start of the document.
    pub fn place_of(&self, field: &str) -> Place {
        if self.is_rendered() {
            let source = self.source_of(field);
            return if source.file == self.file {
                source.place
            } else {
                NOWHERE
            };
        }
        let path = format!("{}{}{field}", self.path, dot(&self.path));
        let place = self.root.place_of(&path);
        Place {
            byte: place.byte.saturating_sub(self.start.byte),
            ..place
        }
    }

    /// The object as it is written, also with fields that come twice.
    pub fn node(&self) -> &Node {
        let steps = self.path.split(['.', '[']).filter(|step| !step.is_empty());
        steps.fold(&*self.root, |node, step| {
            let inner = match step.strip_suffix(']') {
                Some(index) => index
                    .parse()
                    .ok()
                    .and_then(|at: usize| node.elements().get(at)),
                None => node.get(step),
            };
            inner.unwrap_or(node)
        })
    }

    /// A problem with one of its fields, with the file's line number.
    pub fn problem(&self, field: &str, message: String, advice: String) -> Problem {
        Problem {
            line: self.line_of(field),
            column: 1,
            object: format!("{}/{}", self.namespace(), self.name()),
            field: field.to_owned(),
            fault: Fault::WrongType,
            message,
            advice,
        }
    }

    /// The text of the file with this object replaced by `wanted`. Unchanged parts keep their
    /// formatting and comments.
    /// `None` if the document has something that prevents this, such as an alias.
    pub fn rewritten(&self, text: &str, wanted: &Value) -> Option<String> {
        let documents = stream::documents(text);
        let document = documents.iter().find(|one| one.start == self.start)?;
        let node = Node::read(document).ok()?;
        let mut root = node.to_value();
        let place = match self.path.as_str() {
            "" => &mut root,
            path => root.pointer_mut(&field::pointer(path))?,
        };
        *place = wanted.clone();
        let mut editor = Editor::new(document);
        editor.change(&node, &root);
        let new = editor.finish();
        let again = Node::read(&Document {
            start: self.start,
            text: &new,
        })
        .ok()?;
        let (before, rest) = text.split_at(self.start.byte);
        (again.to_value() == root).then(|| [before, &new, &rest[document.text.len()..]].concat())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const FILE: &str = "\
# my service
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
---
apiVersion: v1
kind: List
items:
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata: {name: web, namespace: shop}
  spec:
    maxReplicas: 4 # for now
- {apiVersion: v1, kind: Service, metadata: {name: web}}
";

    #[test]
    fn objects_have_their_kind_and_line_also_in_a_list() {
        let contents = Contents::read("a.yaml", FILE.as_bytes());
        let found = contents.objects.iter();
        let found = found.map(|found| (found.line, &*found.kind, found.namespace()));
        let expected = [
            (2, "Deployment", "default"),
            (9, AUTOSCALER, "shop"),
            (14, "Service", "default"),
        ];
        assert_eq!(found.collect::<Vec<_>>(), expected);
        assert_eq!(contents.objects[1].line_of("spec.maxReplicas"), 13);
    }

    #[test]
    fn a_file_can_have_several_json_documents() {
        let text =
            "{\"kind\": \"A\"}\n{\"kind\": \"BList\", \"apiVersion\": \"b/v1\", \"items\": [{}]}";
        let contents = Contents::read("a.json", text.as_bytes());
        let found = contents.objects.iter();
        let found = found.map(|found| (found.line, &*found.api_version, &*found.kind));
        assert_eq!(found.collect::<Vec<_>>(), [(1, "", "A"), (2, "b/v1", "B")]);
    }

    #[test]
    fn a_change_keeps_the_rest_of_the_file() {
        let contents = Contents::read("a.yaml", FILE.as_bytes());
        let autoscaler = &contents.objects[1];
        let mut wanted = autoscaler.value.clone();
        wanted["spec"]["maxReplicas"] = json!(9);
        let expected = FILE.replace("4 # for now", "9 # for now");
        assert_eq!(autoscaler.rewritten(FILE, &wanted), Some(expected));
    }

    #[test]
    fn a_template_is_skipped_with_a_note_and_other_problems_have_their_line() {
        let text = "kind: A\n---\n{{- if .Values.on }}\nkind: B\n{{- end }}\n---\nkind: [C\n";
        let contents = Contents::read("a.yaml", text.as_bytes());
        assert_eq!(contents.objects.len(), 1);
        assert!(contents.notes[0].starts_with("a.yaml:2: skipped, because it is a template"));
        assert!(contents.problems[0].line >= 6, "{:?}", contents.problems);
    }
}
