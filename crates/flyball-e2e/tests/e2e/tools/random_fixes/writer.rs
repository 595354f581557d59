//! Writes YAML or JSON in the ways that people and programs do.

use super::{Entry, Random, Tree, change, side};

pub(super) struct Writer<'r> {
    pub random: &'r mut Random,
    pub step: String,
    pub is_json: bool,
}

impl Writer<'_> {
    /// Often nothing.
    pub(super) fn comment(&mut self) -> String {
        if self.is_json || !self.random.one_in(4) {
            return String::new();
        }
        let gap = self.random.pick(&[" ", "   "]);
        format!("{gap}#: {} € für 'b', - [c] }}", self.random.below(1000))
    }

    /// Often nothing; else an empty line or one with a comment.
    fn above(&mut self, indent: &str) -> String {
        match self.comment() {
            comment if !comment.is_empty() => format!("{indent}{}\n", comment.trim_start()),
            _ if self.random.one_in(12) => "\n".to_owned(),
            _ => String::new(),
        }
    }

    fn quote(&mut self) -> &'static str {
        self.random.pick(if self.is_json {
            &["\""]
        } else {
            &["", "", "", "'", "\""]
        })
    }

    /// The fields in any order, or the elements.
    fn entries<'t>(&mut self, tree: &'t Tree) -> Vec<&'t Entry> {
        match tree {
            Tree::Object(fields) => {
                let mut all: Vec<_> = fields.iter().collect();
                all.rotate_left(self.random.below(fields.len()));
                all
            }
            Tree::List(elements) => elements.iter().collect(),
            _ => Vec::new(),
        }
    }

    /// The name of a field with its colon. `open` and `next` begin the first and the second field of a new object.
    fn name(&mut self, field: &Entry, open: &str, next: &str) -> String {
        let quote = self.quote();
        let old = &field.name;
        let Some([outer, kind, new]) = field.moves else {
            return format!("{quote}{old}{quote}:");
        };
        let kind = match kind {
            "" => String::new(),
            _ if self.is_json => format!("\"type\": \"{kind}\"{next}"),
            _ => format!("type: {kind}{next}"),
        };
        let new = format!("{outer}{quote}:{open}{kind}{quote}{new}");
        format!("{quote}{}{quote}:", change(old, &new))
    }

    /// Whole lines without brackets.
    pub(super) fn block(&mut self, tree: &Tree, indent: &str) -> String {
        let mut lines = String::new();
        for entry in self.entries(tree) {
            lines += &self.above(indent);
            let own = match tree {
                Tree::List(_) => self.block_element(&entry.value, indent),
                _ => self.block_field(entry, indent),
            };
            lines += &if entry.is_repeated {
                removed(&own, indent)
            } else {
                own
            };
        }
        lines
    }

    fn block_field(&mut self, field: &Entry, indent: &str) -> String {
        let inner = format!("{indent}{}", self.step);
        let below = format!("\n{inner}");
        let name = self.name(field, &below, &below);
        let comment = self.comment();
        let value = match (&field.value, self.random.below(5)) {
            (Tree::List(_), 0 | 1) => format!("{comment}\n{}", self.block(&field.value, indent)),
            (Tree::List(_) | Tree::Object(_), 0..4) => {
                format!("{comment}\n{}", self.block(&field.value, &inner))
            }
            (Tree::Prose(text), 0 | 1) => format!(" |-{comment}{below}{text}\n"),
            (value, _) => {
                let gap = self.random.pick(&[" ", " ", "   "]);
                format!("{gap}{}{comment}\n", self.brackets(value, indent, true))
            }
        };
        format!("{indent}{name}{value}")
    }

    fn block_element(&mut self, value: &Tree, indent: &str) -> String {
        let inner = format!("{indent}  ");
        if self.random.one_in(4) {
            return format!(
                "{indent}- {}{}\n",
                self.brackets(value, &inner, true),
                self.comment()
            );
        }
        let lines = self.block(value, &inner);
        match lines.strip_prefix(&inner) {
            Some(rest) if !rest.starts_with('#') => format!("{indent}- {rest}"),
            _ => format!("{indent}-\n{lines}"),
        }
    }

    /// A value in brackets or a scalar, without a line end.
    pub(super) fn brackets(&mut self, tree: &Tree, indent: &str, may_break: bool) -> String {
        let (open, close) = match tree {
            Tree::Text(text) => return format!("{0}{text}{0}", self.quote()),
            Tree::Prose(text) => return format!("\"{text}\""),
            Tree::Number(number) => return number.to_string(),
            Tree::Object(_) => ('{', '}'),
            Tree::List(_) => ('[', ']'),
        };
        let entries = self.entries(tree);
        if may_break && self.random.one_in(3) != self.is_json {
            format!("{open}\n{}{indent}{close}", self.lines(&entries, indent))
        } else {
            format!("{open}{}{close}", self.line(&entries))
        }
    }

    fn line(&mut self, entries: &[&Entry]) -> String {
        let mut line = String::new();
        let comma = self.random.pick(&[", ", ", ", ","]);
        for entry in entries {
            let mut own = if line.is_empty() { "" } else { comma }.to_owned();
            if !entry.name.is_empty() {
                own += &(self.name(entry, " {", ", ") + " ");
            }
            own += &self.brackets(&entry.value, "", false);
            own.extend(entry.moves.map(|_| change("", "}")));
            line += &if entry.is_repeated {
                removed(&own, "")
            } else {
                own
            };
        }
        line
    }

    fn lines(&mut self, entries: &[&Entry], outer: &str) -> String {
        let indent = format!("{outer}{}", self.step);
        let below = format!("\n{indent}{}", self.step);
        let ends_with_comma = !self.is_json && self.random.one_in(3);
        let mut lines = String::new();
        for (index, entry) in entries.iter().enumerate() {
            let mut own = indent.clone();
            if !entry.name.is_empty() {
                own += &(self.name(entry, &format!(" {{{below}"), &format!(",{below}")) + " ");
            }
            own += &self.brackets(&entry.value, &indent, true);
            own.extend(entry.moves.map(|_| change("", &format!("\n{indent}}}"))));
            let later = &entries[index + 1..];
            if ends_with_comma || later.iter().any(|later| !later.is_repeated) {
                own.push(',');
            } else if !later.is_empty() {
                own += &change(",", "");
            }
            own += &(self.comment() + "\n");
            lines += &self.above(&indent);
            lines += &if entry.is_repeated {
                removed(&own, &indent)
            } else {
                own
            };
        }
        lines
    }
}

/// Lines of which only the comments stay.
fn removed(lines: &str, indent: &str) -> String {
    let before = side(lines, 0);
    let comments = before
        .lines()
        .filter_map(|line| Some(&line[line.find("#:")?..]));
    let comments: Vec<_> = comments
        .map(|comment| [indent, comment, "\n"].concat())
        .collect();
    change(&before, &comments.concat())
}
