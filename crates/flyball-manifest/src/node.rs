//! Reads a YAML or JSON document with the position of every field, including duplicate ones.

mod syntax;

use std::fmt;

use serde::de::{self, Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde::{Serialize, Serializer};
use serde_json::Value;
use serde_saphyr::{Location, Spanned};

use super::edit::Editor;
use super::stream::{self, Document};
use super::{Report, advice, documents, is_autoscaler};

/// From here on, `f64` can't represent every integer.
const WHOLE_MAX: f64 = (1_u64 << 53) as f64;

/// A position in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The line, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
    /// The offset in bytes, from 0.
    pub byte: usize,
}

/// The place of a value that no file has.
pub(super) const NOWHERE: Place = Place {
    line: 0,
    column: 0,
    byte: 0,
};

/// A value with its position.
#[derive(Debug)]
pub struct Node {
    pub(super) at: Place,
    pub(super) value: Written,
}

/// A value as it is written in the document.
#[derive(Debug)]
pub(super) enum Written {
    /// Null, a boolean, a number or a string.
    Scalar(Value),
    List(Vec<Node>),
    Object(Vec<Field>),
}

impl Serialize for Written {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Scalar(value) => value.serialize(serializer),
            Self::List(elements) => {
                serializer.collect_seq(elements.iter().map(|element| &element.value))
            }
            Self::Object(fields) => {
                serializer.collect_map(fields.iter().map(|field| (&field.name, &field.value.value)))
            }
        }
    }
}

/// A field of an object, with the position of its name.
#[derive(Debug)]
pub(super) struct Field {
    pub at: Place,
    pub name: String,
    pub value: Node,
}

/// Why a document can't be read.
#[derive(Debug)]
pub(super) struct Unreadable {
    pub at: Place,
    pub why: String,
    /// What to do.
    pub advice: &'static str,
}

impl Node {
    /// The only document of a file.
    ///
    /// # Errors
    /// It is not YAML or JSON, too large, or there are several documents.
    pub fn of_file(bytes: &[u8]) -> Result<Self, Report> {
        let refuse = |Unreadable { at, why, advice }| Report::refusing(at, why, advice);
        let mut found: Option<Self> = None;
        for document in documents(bytes)? {
            let node = Self::read(&document).map_err(refuse)?;
            if node.is_null() {
                continue;
            }
            if found.replace(node).is_some() {
                let why = "the file has a second document".to_owned();
                return Err(Report::refusing(document.start, why, advice::SPLIT));
            }
        }
        found.ok_or_else(|| {
            Report::refusing(
                stream::FIRST,
                "the file is empty".to_owned(),
                advice::OTHER_FILE,
            )
        })
    }

    /// The file with its only document changed to `wanted`. Unchanged parts keep their formatting
    /// and comments.
    ///
    /// # Errors
    /// The file can't be read.
    pub fn rewrite(bytes: &[u8], wanted: &Value) -> Result<String, Report> {
        let mut text = String::new();
        for document in &documents(bytes)? {
            match Self::read(document) {
                Ok(node) if !node.is_null() => {
                    let mut editor = Editor::new(document);
                    editor.change(&node, wanted);
                    text.push_str(&editor.finish());
                }
                _ => text.push_str(document.text),
            }
        }
        Ok(text)
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(self.value, Written::Scalar(Value::Null))
    }

    /// Whether it has a kind, is an autoscaler without one, or is a scenario, which contains
    /// manifests.
    pub(super) fn is_manifest(&self) -> bool {
        let mut fields = ["kind", "workloads"].into_iter();
        fields.any(|name| self.get(name).is_some()) || is_autoscaler(self.text("apiVersion"), "")
    }

    /// Reads a document. Octal numbers are those of YAML 1.1, which kubectl and upstream use.
    ///
    /// # Errors
    /// It is not YAML, or too large.
    pub(super) fn read(document: &Document<'_>) -> Result<Self, Unreadable> {
        match syntax::read(document.text) {
            Ok(root) => {
                let mut node = Self::from(root);
                node.shift(document.start);
                Ok(node)
            }
            Err(error) => {
                let at = error.location().map(Place::from);
                if let Some(at) = syntax::space(document, at.map_or(1, |at| at.line)) {
                    let why = "there is a no-break space, which YAML does not accept as a space";
                    let why = why.to_owned();
                    let advice = advice::SPACE;
                    return Err(Unreadable { at, why, advice });
                }
                let (why, advice) = syntax::explained(&error);
                Err(Unreadable {
                    at: at.map_or(document.start, |at| at.behind(document.start)),
                    why,
                    advice,
                })
            }
        }
    }

    /// The value of a field. If the field is duplicated, the last one.
    pub fn get(&self, name: &str) -> Option<&Self> {
        self.field(name).map(|field| &field.value)
    }

    /// A field with the position of its name.
    pub(super) fn field(&self, name: &str) -> Option<&Field> {
        let Written::Object(fields) = &self.value else {
            return None;
        };
        fields.iter().rfind(|field| field.name == name)
    }

    /// The text of a field, `""` if it is missing or has another type.
    pub fn text(&self, name: &str) -> &str {
        match self.get(name).map(|node| &node.value) {
            Some(Written::Scalar(Value::String(text))) => text,
            _ => "",
        }
    }

    /// The elements of a list; empty for any other value.
    pub fn elements(&self) -> &[Self] {
        match &self.value {
            Written::List(elements) => elements,
            _ => &[],
        }
    }

    /// The position of the field at `path`, such as `spec.metrics[0].type`. If it is missing, that
    /// of its closest parent.
    pub fn place_of(&self, path: &str) -> Place {
        self.place_below(path).unwrap_or(self.at)
    }

    fn place_below(&self, path: &str) -> Option<Place> {
        match &self.value {
            Written::Scalar(_) => None,
            Written::List(elements) => {
                let (index, rest) = path.strip_prefix('[')?.split_once(']')?;
                let element = elements.get(index.parse::<usize>().ok()?)?;
                Some(element.place_of(rest.trim_start_matches('.')))
            }
            Written::Object(fields) => {
                let below = fields.iter().filter_map(|field| {
                    let rest = path.strip_prefix(field.name.as_str())?;
                    let ends = rest.is_empty() || rest.starts_with(['.', '[']);
                    ends.then(|| (field, rest.trim_start_matches('.')))
                });
                // Names of labels can contain dots, so the longest match is used. Of duplicate
                // fields, the last one is used.
                let (field, rest) = below.max_by_key(|(field, _)| field.name.len())?;
                Some(field.value.place_below(rest).unwrap_or(field.at))
            }
        }
    }

    /// The value as JSON, with duplicate fields.
    pub(super) fn json(&self) -> String {
        // Serializing cannot fail: all names are strings.
        serde_json::to_string(&self.value).unwrap_or_default()
    }

    /// The value as JSON. Of duplicate fields, only the last one is kept.
    pub fn to_value(&self) -> Value {
        match &self.value {
            Written::Scalar(value) => value.clone(),
            Written::List(elements) => elements.iter().map(Self::to_value).collect(),
            Written::Object(fields) => {
                let fields = fields.iter();
                let fields = fields.map(|field| (field.name.clone(), field.value.to_value()));
                Value::Object(fields.collect())
            }
        }
    }

    /// `value` with the positions of this document. Values that only `value` has get the position
    /// of their closest parent.
    #[must_use]
    pub fn with_value(&self, value: &Value) -> Self {
        let value = match value {
            Value::Array(items) => {
                let known = self.elements();
                let items = items.iter().enumerate();
                let items = items.map(|(index, item)| self.inner(known.get(index), item));
                Written::List(items.collect())
            }
            Value::Object(fields) => {
                let field = |(name, value): (&String, &Value)| {
                    let known = self.field(name);
                    Field {
                        at: known.map_or(self.at, |known| known.at),
                        name: name.clone(),
                        value: self.inner(known.map(|known| &known.value), value),
                    }
                };
                Written::Object(fields.iter().map(field).collect())
            }
            scalar => Written::Scalar(scalar.clone()),
        };

        Self { at: self.at, value }
    }

    /// A nested value, with the position of the `known` one if there is one.
    fn inner(&self, known: Option<&Self>, value: &Value) -> Self {
        let here = Self {
            at: self.at,
            value: Written::Scalar(Value::Null),
        };
        known.unwrap_or(&here).with_value(value)
    }

    /// A value that no file has.
    pub(super) fn of_value(value: &Value) -> Self {
        let empty = Self {
            at: NOWHERE,
            value: Written::Scalar(Value::Null),
        };
        empty.with_value(value)
    }

    /// The same fields, also duplicate ones, without their positions.
    pub(super) fn without_places(&self) -> Self {
        let field = |field: &Field| Field {
            at: NOWHERE,
            name: field.name.clone(),
            value: field.value.without_places(),
        };
        let value = match &self.value {
            Written::Scalar(value) => Written::Scalar(value.clone()),
            Written::List(all) => Written::List(all.iter().map(Self::without_places).collect()),
            Written::Object(fields) => Written::Object(fields.iter().map(field).collect()),
        };
        Self { at: NOWHERE, value }
    }

    /// Adds the position of the document's start to every position.
    fn shift(&mut self, start: Place) {
        self.at = self.at.behind(start);
        match &mut self.value {
            Written::Scalar(_) => {}
            Written::List(elements) => elements.iter_mut().for_each(|node| node.shift(start)),
            Written::Object(fields) => {
                for field in fields {
                    field.at = field.at.behind(start);
                    field.value.shift(start);
                }
            }
        }
    }
}

impl Place {
    /// The position in the file, if the document begins at `start`.
    fn behind(self, start: Self) -> Self {
        let on_first_line = if self.line == 1 { start.column - 1 } else { 0 };
        Self {
            line: self.line + start.line - 1,
            column: self.column + on_first_line,
            byte: self.byte + start.byte,
        }
    }
}

impl From<Location> for Place {
    fn from(at: Location) -> Self {
        let number = |value: u64| usize::try_from(value).unwrap_or(usize::MAX);
        Self {
            line: number(at.line()).max(1),
            column: number(at.column()).max(1),
            byte: number(at.span().byte_offset().unwrap_or_default()),
        }
    }
}

impl From<Spanned<Written>> for Node {
    fn from(spanned: Spanned<Written>) -> Self {
        Self {
            at: spanned.referenced.into(),
            value: spanned.value,
        }
    }
}

impl<'de> Deserialize<'de> for Written {
    fn deserialize<D: Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        reader.deserialize_any(Reader)
    }
}

struct Reader;

impl<'de> Visitor<'de> for Reader {
    type Value = Written;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_unit<E>(self) -> Result<Written, E> {
        Ok(Written::Scalar(Value::Null))
    }

    fn visit_bool<E>(self, value: bool) -> Result<Written, E> {
        Ok(Written::Scalar(value.into()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Written, E> {
        Ok(Written::Scalar(value.into()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Written, E> {
        Ok(Written::Scalar(value.into()))
    }

    fn visit_i128<E: de::Error>(self, value: i128) -> Result<Written, E> {
        self.visit_f64(value as f64)
    }

    fn visit_u128<E: de::Error>(self, value: u128) -> Result<Written, E> {
        self.visit_f64(value as f64)
    }

    /// kubectl converts YAML to JSON first, in which `1.0` becomes `1`.
    fn visit_f64<E>(self, value: f64) -> Result<Written, E> {
        let is_whole = value.fract() == 0.0 && value.abs() < WHOLE_MAX;
        Ok(Written::Scalar(if is_whole {
            (value as i64).into()
        } else {
            value.into()
        }))
    }

    fn visit_str<E>(self, value: &str) -> Result<Written, E> {
        Ok(Written::Scalar(value.into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Written, A::Error> {
        let mut elements = Vec::new();
        while let Some(element) = list.next_element::<Spanned<Written>>()? {
            elements.push(element.into());
        }
        Ok(Written::List(elements))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Written, A::Error> {
        let mut fields = Vec::new();
        while let Some(name) = object.next_key::<Spanned<String>>()? {
            fields.push(Field {
                at: name.referenced.into(),
                name: name.value,
                value: object.next_value::<Spanned<Written>>()?.into(),
            });
        }
        Ok(Written::Object(fields))
    }
}

#[cfg(test)]
mod tests {
    use super::super::stream;
    use super::*;

    fn read(text: &str) -> Result<Node, Unreadable> {
        Node::read(stream::documents(text).last().expect("there is a document"))
    }

    #[test]
    fn a_field_has_the_position_of_its_name_and_a_missing_one_that_of_its_parent() {
        let node = read(concat!(
            "# about\nfirst: 1\n---\nspec:\n  metrics:\n  - type: Pods\n    pods: \
             {metric: {name: x}}\n",
            "  labels:\n    a: x\n    a.b/c: y\n    a.b/c: z\n",
        ))
        .unwrap();
        for (path, line, column) in [
            ("spec", 4, 1),
            ("spec.metrics[0]", 6, 5),
            ("spec.metrics[0].type", 6, 5),
            ("spec.metrics[0].pods.metric.name", 7, 21),
            ("spec.metrics[0].pods.target.type", 7, 5),
            ("spec.metrics[7]", 5, 3),
            ("spec.labels.a.b/c", 11, 5),
            ("spec.labels.a", 9, 5),
            ("spec.maxReplicas", 4, 1),
            ("metadata.name", 4, 1),
        ] {
            let at = node.place_of(path);
            assert_eq!((at.line, at.column), (line, column), "{path}");
        }
    }

    #[test]
    fn only_changed_values_are_written_again() {
        let text = "# about\nfirst: {}  # none\nload: {cpu: 1}\nspec:\n  size: 4 # few\n";
        let wanted = serde_json::json!({"first": {"a": 0.3}, "load": {"cpu": 2}, "spec": {"size": 5, "new": "x"}});
        let expected =
            "# about\nfirst:  # none\n  a: 0.3\nload: {cpu: 2}\nspec:\n  size: 5 # few\n  new: x\n";
        assert_eq!(Node::rewrite(text.as_bytes(), &wanted).unwrap(), expected);
    }

    #[test]
    fn of_a_duplicate_field_the_one_that_counts_is_changed() {
        let text = "spec:\n  most: 9\n  least: 1\n  most: 6\n";
        let wanted = serde_json::json!({"spec": {"least": 1, "most": 12}});
        let changed = Node::rewrite(text.as_bytes(), &wanted).unwrap();
        assert_eq!(changed, text.replace("most: 6", "most: 12"));
    }

    #[test]
    fn json_has_duplicate_fields_and_numbers_as_in_go() {
        let written = "a: 1\na: 010\nb: [1.0, 0.5, yes, 'yes', ~]\nc: {\"d\": \"\\u0041\\n\"}\n";
        let json = r#"{"a":1,"a":8,"b":[1,0.5,true,"yes",null],"c":{"d":"A\n"}}"#;
        assert_eq!(read(written).unwrap().json(), json);
        assert_eq!(read(json).unwrap().json(), json);
    }

    #[test]
    fn a_changed_value_keeps_its_position_and_a_new_one_has_that_of_its_parent() {
        let node = read("a:\n  b: 1\nc: [1, 2]\n").unwrap();
        let changed = node.with_value(&serde_json::json!({"a": {"b": 3, "d": {"e": 4}}, "c": [5]}));
        assert_eq!(changed.json(), r#"{"a":{"b":3,"d":{"e":4}},"c":[5]}"#);
        let line = |path| changed.place_of(path).line;
        assert_eq!([line("a.b"), line("a.d.e"), line("c[0]")], [2, 2, 3]);
    }

    #[test]
    fn an_invalid_document_is_an_error_with_its_position() {
        let deep = "[".repeat(100_000);
        let nested: String = (0..120).map(|level| " ".repeat(level) + "a:\n").collect();
        let bomb: String = (1..9).fold("a0: &a0 [x, x]\n".to_owned(), |text, level| {
            let inner = vec![format!("*a{}", level - 1); 9].join(",");
            text + &format!("a{level}: &a{level} [{inner}]\n")
        });
        for (text, line, why) in [
            ("a: 1\n---\na: [1, 2", 3, "unclosed bracket"),
            ("a: b: c", 1, "mapping values are not allowed"),
            ("a: 1\nb:\u{a0}2\nc: 3", 2, "a no-break space"),
            ("a: *b", 1, "unknown value"),
            (&deep, 1, "recursion limit"),
            (&nested, 101, "more than 100 levels"),
            (&bomb, 6, "aliases repeat"),
        ] {
            let found = read(text).unwrap_err();
            assert!(found.why.contains(why), "{}", found.why);
            assert_eq!(found.at.line, line, "{}", found.why);
        }
    }
}
