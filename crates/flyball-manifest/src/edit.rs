//! Changes the text of a document. Only changed names and values are written again; everything else keeps its
//! formatting, and no comment is lost. Some YAML can't be changed like this, so callers must read the result again.

mod fields;
mod source;
mod style;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use serde_json::{Map, Value};

use super::node::{Field, Node, Written};
use super::objects::{Contents, Object};
use super::stream::{self, Document};
use fields::{Fate, Wrapper};
use source::DocumentText;
use style::{Style, block, indented};

impl Contents {
    /// The text of a file with some objects changed. `wanted` gets each object with its index in [`Self::objects`], and
    /// returns its new value, or `None` to leave it alone.
    ///
    /// Each document is read again. It stays as it was unless it has exactly the wanted objects and all its comments, and
    /// no alias had to be replaced with its value.
    pub fn rewritten(text: &str, wanted: &dyn Fn(usize, &Object) -> Option<Value>) -> String {
        let mut result = String::with_capacity(text.len());
        let mut count = 0;
        for Document { text, .. } in stream::documents(text) {
            let objects = Self::read("", text.as_bytes()).objects;
            let numbered = objects.iter().zip(count..);
            let values: Vec<_> = numbered.map(|(one, index)| wanted(index, one)).collect();
            count += objects.len();
            result.push_str(exactly(text, &objects, &values).as_deref().unwrap_or(text));
        }
        result
    }
}

/// One document with the new values of its objects.
fn exactly(text: &str, objects: &[Object], values: &[Option<Value>]) -> Option<String> {
    values.iter().flatten().next()?;
    let start = stream::FIRST;
    let mut editor = Editor::new(&Document { start, text });
    let mut wanted = Vec::new();
    for (object, value) in objects.iter().zip(values) {
        wanted.push(value.as_ref().unwrap_or(&object.value));
        if let Some(value) = value {
            editor.change(object.node(), value);
        }
    }
    let comments = comments_of(&editor.source);
    let has_expanded = editor.has_expanded;
    let text = editor.finish();
    let again = Contents::read("", text.as_bytes()).objects;
    let is_exact = !has_expanded
        && again.iter().map(|object| &object.value).eq(wanted)
        && comments == comments_of(&DocumentText::new(&Document { start, text: &text }));
    is_exact.then_some(text)
}

fn comments_of(source: &DocumentText) -> Vec<String> {
    let all = source.comments(0..source.text.len());
    let mut all: Vec<_> = all.map(|(_, text)| text.to_owned()).collect();
    all.sort();
    all
}

/// A document and its changes.
pub(super) struct Editor {
    source: DocumentText,
    style: Style,
    has_last_line_end: bool,
    /// Ranges with their new texts.
    edits: Vec<(Range<usize>, String)>,
    /// The positions of comments that are part of a new text.
    carried: BTreeSet<usize>,
    /// Whether an alias is replaced with a value.
    has_expanded: bool,
}

/// The fields of an object or the elements of a list.
struct Entries {
    has_brackets: bool,
    /// At least one of them stays.
    all: Vec<Entry>,
}

struct Entry {
    range: Range<usize>,
    stays: bool,
}

impl Editor {
    pub(super) fn new(document: &Document<'_>) -> Self {
        let source = DocumentText::new(document);
        Self {
            style: Style::of(&source),
            source,
            has_last_line_end: document.text.ends_with('\n'),
            edits: Vec::new(),
            carried: BTreeSet::new(),
            has_expanded: false,
        }
    }

    /// Replaces `old` with `new`.
    pub(super) fn change(&mut self, old: &Node, new: &Value) {
        if !self.change_parts(old, new) {
            self.replace(old, new);
        }
    }

    /// Changes fields or elements one by one. Returns `false` and does nothing if the value must be replaced as a whole.
    fn change_parts(&mut self, old: &Node, new: &Value) -> bool {
        match (&old.value, new) {
            _ if old.to_value() == *new => true,
            _ if self.source.is_alias(old.at) => false,
            (Written::Object(fields), Value::Object(wanted)) => {
                self.change_fields(old, fields, wanted)
            }
            (Written::List(_), Value::Array(wanted)) => self.change_elements(old, wanted),
            _ => false,
        }
    }

    fn change_fields(&mut self, old: &Node, fields: &[Field], wanted: &Map<String, Value>) -> bool {
        let is_merged = |field: &&Field| self.source.is_alias(field.at) || field.at < old.at;
        let (merged, own): (Vec<_>, Vec<_>) = fields.iter().partition(is_merged);
        let mut wanted: BTreeMap<_, _> = wanted.iter().map(|(a, b)| (a.as_str(), b)).collect();
        for field in merged {
            if wanted.remove(field.name.as_str()) != Some(&field.value.to_value()) {
                return false;
            }
        }

        let (fates, added) = fields::fates(&own, &wanted);
        let all = own.iter().zip(&fates).map(|(field, fate)| Entry {
            range: self.source.field(field),
            stays: !matches!(fate, Fate::Leaves),
        });
        let Some(entries) = self.entries(old, all.collect()) else {
            return false;
        };

        let has_brackets = entries.has_brackets;
        for (field, fate) in own.iter().zip(&fates) {
            match fate {
                Fate::Stays(value) => self.change_field(field, value, has_brackets),
                Fate::Renamed(name) => {
                    self.put(self.source.scalar(field.at), self.name(field, name));
                }
                Fate::Wrapped(wrapper) => self.wrap(field, wrapper, &own, has_brackets),
                Fate::Overridden | Fate::Leaves => {}
            }
        }

        self.remove(&entries);
        self.append(&entries, &self.new_fields(&added, has_brackets));
        true
    }

    fn change_elements(&mut self, old: &Node, wanted: &[Value]) -> bool {
        let elements = old.elements();
        let has_brackets = self.source.has_brackets(old);

        // Elements are only removed if the others are the wanted ones. Otherwise they are changed in their order.
        let mut rest = wanted.iter().peekable();
        let found = |element: &Node| rest.next_if(|next| **next == element.to_value());
        let mut values: Vec<_> = elements.iter().map(found).collect();
        if rest.next().is_some() {
            values = (0..elements.len()).map(|at| wanted.get(at)).collect();
        }

        let all = elements.iter().zip(&values).map(|(element, value)| Entry {
            range: if has_brackets {
                self.source.value(element)
            } else {
                self.source.with_dash(element)
            },
            stays: value.is_some(),
        });
        let Some(entries) = self.entries(old, all.collect()) else {
            return false;
        };

        for (element, value) in elements.iter().zip(values) {
            if let Some(value) = value {
                self.change(element, value);
            }
        }

        let added = wanted.iter().skip(elements.len()).map(|value| {
            if has_brackets {
                self.style.inline(value)
            } else {
                format!("- {}", indented(&block(value), "  "))
            }
        });
        let added: Vec<_> = added.collect();

        self.remove(&entries);
        self.append(&entries, &added);
        true
    }

    fn entries(&self, of: &Node, all: Vec<Entry>) -> Option<Entries> {
        let has_brackets = self.source.has_brackets(of);
        let one_stays = all.iter().any(|entry| entry.stays);
        one_stays.then_some(Entries { has_brackets, all })
    }

    /// Changes the value of a field, which may need other lines than before.
    fn change_field(&mut self, field: &Field, new: &Value, has_brackets: bool) {
        let old = &field.value;
        if self.change_parts(old, new) {
            return;
        }
        let is_empty = matches!(&old.value, Written::Object(fields) if fields.is_empty());
        if !is_empty && !self.source.is_block(old) && !self.source.is_left_out(old) {
            return self.replace(old, new);
        }
        let Range { start, end } = self.source.field(field);
        let range = self.source.after_colon(field)..end;
        self.has_expanded |= self.source.has_alias(range.clone());
        let text = self.style.block_field("name", new);
        if let Some(lines) = text.strip_prefix("name:\n").filter(|_| !has_brackets) {
            self.put(range, String::new());
            self.put_lines(start..end, lines);
        } else {
            self.put(range, format!(" {}", self.style.inline(new)));
        }
    }

    /// Writes `new` in the style of the old value.
    fn replace(&mut self, old: &Node, new: &Value) {
        let range = self.source.value(old);
        let written = &self.source.text[range.clone()];
        let text = match (new, &old.value) {
            // It has no quotes although it would need them, as below `|-`.
            (Value::String(new), Written::Scalar(old))
                if *old == written && self.style.inline(old) != written =>
            {
                new.clone()
            }
            (Value::String(new), Written::Scalar(_)) => self.style.quoted_like(written, new),
            _ if self.source.is_block(old) => {
                indented(&block(new), &self.source.margin(range.start))
            }
            _ if written.contains('\n') => {
                indented(&format!("{new:#}"), self.source.indent(range.start))
            }
            _ => self.style.inline(new),
        };
        self.has_expanded |= self.source.has_alias(range.clone());
        self.put(range, text);
    }

    /// Puts a new object in the place of `first`. The fields that move into it keep their text.
    fn wrap(&mut self, first: &Field, wrapper: &Wrapper<'_>, all: &[&Field], has_brackets: bool) {
        let with_comment = |field: &Field| match self.source.field(field) {
            range if has_brackets => range,
            range => range.start..self.source.line_end(range.end),
        };
        let range = with_comment(first);
        let has_lines = !has_brackets || self.source.has_own_lines(&range);
        let margin = if has_lines {
            self.source.margin(range.start)
        } else {
            String::new()
        };

        let mut parts = self.new_fields(&wrapper.added, has_brackets);
        let mut carried = Vec::new();
        for (index, name) in &wrapper.moved {
            let field = all[*index];
            let rest = self.source.scalar(field.at).end..with_comment(field).end;
            carried.extend(self.source.comments(rest.clone()).map(|(at, _)| at));
            let rest = self.source.text[rest].replace(&format!("\n{margin}"), "\n");
            parts.push(self.name(field, name) + &rest);
        }

        let name = self.name(first, wrapper.name);
        let text = match (has_brackets, has_lines) {
            (false, _) => format!("{name}:{}", self.style.below(&parts, "")),
            (true, true) => format!("{name}: {{{}\n}}", self.style.below(&parts, ",")),
            (true, false) => format!("{name}: {{{}}}", parts.join(", ")),
        };
        self.carried.extend(carried);
        self.put(range, indented(&text, &margin));
    }

    /// A new name of a field, with the quotes of the old one.
    fn name(&self, field: &Field, name: &str) -> String {
        let written = &self.source.text[self.source.scalar(field.at)];
        self.style.quoted_like(written, name)
    }

    fn new_fields(&self, fields: &[(&str, &Value)], has_brackets: bool) -> Vec<String> {
        let write = if has_brackets {
            Style::inline_field
        } else {
            Style::block_field
        };
        let fields = fields.iter();
        fields.map(|(a, b)| write(&self.style, a, b)).collect()
    }

    /// Removes the entries that don't stay, each with one comma.
    fn remove(&mut self, entries: &Entries) {
        let source = &self.source;
        let all = &entries.all;
        let mut ranges = Vec::new();
        let last = all.iter().rposition(|entry| entry.stays).unwrap_or(0);
        let ends_with_comma = self.ends_with_comma(entries);

        for (index, Entry { range, .. }) in all.iter().enumerate().filter(|(_, one)| !one.stays) {
            let owner = index - usize::from(index > last && !ends_with_comma);
            let comma = source.next(all[owner].range.end, ',');
            if source.has_own_lines(range) {
                ranges.push(source.line_start(range.start)..source.next_line(range.end));
                ranges.extend(comma.map(|comma| comma..comma + 1));
            } else if let Some(comma) = comma.filter(|comma| *comma < range.start) {
                ranges.push(comma..range.end);
            } else {
                // The next entry takes its place after a dash or a bracket.
                let next = all[index..].iter().find(|entry| entry.stays);
                let end = next.map(|next| next.range.start);
                let end = end.or_else(|| comma.map(|comma| comma + 1));
                ranges.push(range.start..end.unwrap_or(range.end));
            }
        }

        for range in ranges {
            self.put(range, String::new());
        }
    }

    fn append(&mut self, entries: &Entries, added: &[String]) {
        // In brackets, the lines of a removed entry may also have the closing bracket.
        let is_last = |entry: &&Entry| entry.stays || !entries.has_brackets;
        let last = entries.all.iter().rfind(is_last);
        let Some(Entry { range, .. }) = last.filter(|_| !added.is_empty()) else {
            return;
        };
        let end = range.end..range.end;
        if !entries.has_brackets {
            self.put_lines(range.clone(), &added.join("\n"));
        } else if !self.source.has_own_lines(range) {
            self.put(end, format!(", {}", added.join(", ")));
        } else if self.ends_with_comma(entries) {
            self.put_lines(range.clone(), &(added.join(",\n") + ","));
        } else {
            self.put(end, ",".to_owned());
            self.put_lines(range.clone(), &added.join(",\n"));
        }
    }

    fn ends_with_comma(&self, entries: &Entries) -> bool {
        let last = entries.all.last();
        last.is_some_and(|last| self.source.next(last.range.end, ',').is_some())
    }

    /// Adds lines below an entry, as far indented as it is. Comments that are further indented belong to the entry.
    fn put_lines(&mut self, entry: Range<usize>, lines: &str) {
        let margin = self.source.margin(entry.start);
        let mut at = self.source.next_line(entry.end);
        for line in self.source.text[at..].split_inclusive('\n') {
            let rest = line.trim_start_matches([' ', '\t']);
            if !rest.starts_with('#') || line.len() - rest.len() <= margin.len() {
                break;
            }
            at += line.len();
        }
        self.put(at..at, format!("{margin}{}\n", indented(lines, &margin)));
    }

    fn put(&mut self, range: Range<usize>, text: String) {
        self.edits.push((range, text));
    }

    /// The text with all changes. A comment in removed text gets a line of its own above that place.
    pub(super) fn finish(mut self) -> String {
        let source = &self.source;
        self.edits
            .sort_by_key(|(range, _)| (range.start, range.end));

        let mut text = String::new();
        let mut at = 0;
        for (range, new) in &self.edits {
            // Removed ranges may overlap. Values with the same alias have the same position; the first change is written.
            if range.start < at && (range.end <= at || !new.is_empty()) {
                continue;
            }
            let start = range.start.max(at);
            text.push_str(&source.text[at..start]);

            let indent = source.indent(start);
            let line_break = source.line_break(start);
            for (position, comment) in source.comments(start..range.end) {
                if !self.carried.contains(&position) {
                    let line = text.rfind('\n').map_or(0, |end| end + 1);
                    text.insert_str(line, &[indent, comment, line_break].concat());
                }
            }

            text.push_str(&new.replace('\n', line_break));
            at = range.end;
        }

        text.push_str(&source.text[at..]);
        if !self.has_last_line_end {
            let without = text.strip_suffix(source.line_break(source.text.len()));
            text.truncate(without.unwrap_or(&text).len());
        }
        text
    }
}

#[cfg(test)]
mod tests;
