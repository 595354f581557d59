//! Changes the text of a document. Only changed values are written again; everything else keeps its
//! formatting and comments.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::{Map, Value};
use serde_saphyr::granit_parser::{Event, Parser};

use super::node::{Field, Node, Written};
use super::stream::Document;

/// A document and its changes. Positions count from the start of the file.
pub(super) struct Editor<'t> {
    document: &'t Document<'t>,
    /// The end of each value by its start. If several values begin at the same position, the
    /// outermost.
    ends: BTreeMap<usize, usize>,
    edits: Vec<Edit>,
}

struct Edit {
    range: Range<usize>,
    text: String,
}

impl<'t> Editor<'t> {
    pub(super) fn new(document: &'t Document<'t>) -> Self {
        Self {
            document,
            ends: ends(document),
            edits: Vec::new(),
        }
    }

    /// Replaces `old` with `new`.
    pub(super) fn change(&mut self, old: &Node, new: &Value) {
        if old.to_value() == *new {
            return;
        }
        match (&old.value, new) {
            (Written::Object(fields), Value::Object(wanted))
                if self.can_differ(old, fields, wanted) =>
            {
                self.change_fields(fields, wanted);
            }
            (Written::List(elements), Value::Array(wanted)) if are_alike(elements, wanted) => {
                for (element, wanted) in elements.iter().zip(wanted) {
                    self.change(element, wanted);
                }
            }
            _ => self.replace(old, new),
        }
    }

    /// Whether the fields can be changed one by one. Aliases prevent this, and so do several fields
    /// in one line if one is added, removed or written again.
    fn can_differ(&self, node: &Node, fields: &[Field], wanted: &Map<String, Value>) -> bool {
        let is_here = |field: &Field| !self.from(field.at.byte).starts_with('*');
        let mut by_line = fields
            .iter()
            .filter(|field| self.goes_by_line(field, wanted));
        let is_block = !self.from(node.at.byte).starts_with('{');
        let has_line = |field: &Field| self.before(field.at.byte).trim().is_empty();
        let same = fields.len() == wanted.len() && by_line.clone().next().is_none();
        fields.iter().all(is_here) && (same || is_block && by_line.all(has_line))
    }

    /// Whether the lines of a field are removed or written again: the field is not wanted any more,
    /// has a list with other elements, or was `{}`. The start of a list depends on its indentation,
    /// so it can't be replaced in place.
    fn goes_by_line(&self, field: &Field, wanted: &Map<String, Value>) -> bool {
        let is_block = !self.from(field.value.at.byte).starts_with(['[', '*']);
        let is_other_list = |value: &Value| match (&field.value.value, value) {
            (Written::List(elements), Value::Array(wanted)) => !are_alike(elements, wanted),
            (Written::List(_), _) => true,
            _ => false,
        };
        let is_empty = matches!(&field.value.value, Written::Object(fields) if fields.is_empty());
        match wanted.get(&field.name) {
            Some(value) => {
                let is_new = is_block && is_other_list(value) || is_empty;
                is_new && field.value.to_value() != *value
            }
            None => true,
        }
    }

    fn change_fields(&mut self, fields: &[Field], wanted: &Map<String, Value>) {
        let Some(last) = fields.last() else {
            return;
        };
        let indent = " ".repeat(last.at.column - 1);
        let lines = |fields: Map<String, Value>| {
            if fields.is_empty() {
                return String::new();
            }
            format!("{indent}{}\n", indented(&yaml(&fields.into()), &indent))
        };
        let mut new = wanted.clone();
        for (index, field) in fields.iter().enumerate() {
            // Of duplicate fields, only the last one counts.
            let mut later = fields[index + 1..].iter();
            if later.any(|later| later.name == field.name) {
                continue;
            }
            let value = new.remove(&field.name);
            if self.goes_by_line(field, wanted) {
                let start = field.at.byte - self.before(field.at.byte).len();
                let range = start..self.next_line(self.end(&field.value));
                let text = lines(
                    value
                        .map(|value| (field.name.clone(), value))
                        .into_iter()
                        .collect(),
                );
                self.edits.push(Edit { range, text });
            } else if let Some(value) = value {
                self.change(&field.value, &value);
            }
        }
        let at = self.next_line(self.end(&last.value));
        let new = lines(new);
        let is_open = !self.before(at).is_empty() && !self.goes_by_line(last, wanted);
        let text = if is_open && !new.is_empty() {
            format!("\n{new}")
        } else {
            new
        };
        self.edits.push(Edit {
            range: at..at,
            text,
        });
    }

    /// Writes `new` in the style of the old value.
    fn replace(&mut self, old: &Node, new: &Value) {
        let range = old.at.byte..self.end(old);
        let written = &self.from(range.start)[..range.len()];
        let line = self.before(range.start);
        let is_block = matches!(old.value, Written::Object(_)) && !written.starts_with(['{', '*']);
        let text = match (new, &old.value) {
            (Value::String(new), Written::Scalar(Value::String(old))) => written.replace(old, new),
            _ if is_block => indented(&yaml(new), &" ".repeat(line.chars().count())),
            _ if written.contains('\n') => {
                let indent = line.len() - line.trim_start().len();
                indented(&format!("{new:#}"), &line[..indent])
            }
            _ if self.document.text.trim_start().starts_with('{') => new.to_string(),
            _ => flow(new),
        };
        self.edits.push(Edit { range, text });
    }

    /// The text with all changes.
    pub(super) fn finish(mut self) -> String {
        self.edits.sort_by_key(|edit| edit.range.start);
        let (mut text, mut at) = (String::new(), self.document.start.byte);
        for edit in &self.edits {
            // Values with the same alias have the same position. Only the first change is written.
            if edit.range.start >= at {
                text.push_str(&self.from(at)[..edit.range.start - at]);
                text.push_str(&edit.text);
                at = edit.range.end;
            }
        }
        text + self.from(at)
    }

    fn from(&self, at: usize) -> &'t str {
        &self.document.text[at - self.document.start.byte..]
    }

    /// The text of the line before this position.
    fn before(&self, at: usize) -> &'t str {
        let before = &self.document.text[..at - self.document.start.byte];
        &before[before.rfind('\n').map_or(0, |end| end + 1)..]
    }

    fn end(&self, node: &Node) -> usize {
        let start = node.at.byte;
        let end = self.ends.get(&start).copied().unwrap_or(start).max(start);
        start + self.from(start)[..end - start].trim_end().len()
    }

    fn next_line(&self, at: usize) -> usize {
        let rest = self.from(at);
        at + rest.find('\n').map_or(rest.len(), |end| end + 1)
    }
}

/// Whether both lists have the same number of objects, which can then be changed one by one.
fn are_alike(elements: &[Node], wanted: &[Value]) -> bool {
    let both = elements.iter().zip(wanted);
    let mut objects =
        both.map(|(old, new)| matches!(old.value, Written::Object(_)) && new.is_object());
    elements.len() == wanted.len() && objects.all(|are| are)
}

fn yaml(value: &Value) -> String {
    let text = crate::yaml::write(value);
    text.trim_end().to_owned()
}

/// The value in one line, with quotes only if necessary.
fn flow(value: &Value) -> String {
    match value {
        Value::Object(fields) => {
            let fields = fields
                .iter()
                .map(|(name, value)| format!("{}: {}", flow(&name.as_str().into()), flow(value)));
            format!("{{{}}}", fields.collect::<Vec<_>>().join(", "))
        }
        Value::Array(elements) => {
            let elements: Vec<_> = elements.iter().map(flow).collect();
            format!("[{}]", elements.join(", "))
        }
        Value::String(text) if !text.contains(['\n', ',', '[', ']', '{', '}']) => yaml(value),
        _ => value.to_string(),
    }
}

/// The lines of `text`, with `indent` before each but the first.
fn indented(text: &str, indent: &str) -> String {
    text.replace('\n', &format!("\n{indent}"))
}

fn ends(document: &Document<'_>) -> BTreeMap<usize, usize> {
    let offset = document.start.byte;
    let (mut ends, mut open, mut last) = (BTreeMap::new(), Vec::new(), offset);
    // There are no errors here, because the text has been read before.
    for (event, span) in Parser::new_from_str(document.text).map_while(Result::ok) {
        let Some(range) = span.byte_range() else {
            continue;
        };
        let start = range.start + offset;
        match event {
            Event::MappingStart(..) | Event::SequenceStart(..) => open.push(start),
            Event::Scalar(..) | Event::Alias(_) => {
                last = range.end + offset;
                ends.insert(start, last);
            }
            Event::MappingEnd | Event::SequenceEnd => {
                // Ends of blocks have no text.
                if !range.is_empty() {
                    last = range.end + offset;
                }
                if let Some(start) = open.pop() {
                    ends.insert(start, last);
                }
            }
            _ => {}
        }
    }
    ends
}
