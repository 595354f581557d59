//! The text of a document with the positions of its values, lines and comments. It changes nothing.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_saphyr::granit_parser::{Event, Parser, ScalarStyle};

use crate::node::{Field, Node, Place, Written};
use crate::stream::Document;

/// A document. Positions are bytes from its start.
pub(super) struct DocumentText {
    /// It has a line end at its end, also if the document has none.
    pub text: String,
    /// Where the document begins in its file.
    offset: usize,
    /// The start of each line, and the end of the text.
    lines: Vec<usize>,
    /// The end of each scalar and alias by its start. Names of fields are scalars, too.
    scalars: BTreeMap<usize, usize>,
    /// The same for lists and objects in brackets.
    brackets: BTreeMap<usize, usize>,
    /// The same for comments.
    comments: BTreeMap<usize, usize>,
}

impl DocumentText {
    pub(super) fn new(document: &Document<'_>) -> Self {
        let mut text = document.text.to_owned();
        if !text.ends_with('\n') {
            text.push_str(if text.contains('\r') { "\r\n" } else { "\n" });
        }
        let ends = text.match_indices('\n').map(|(at, _)| at + 1);
        let mut source = Self {
            lines: [0].into_iter().chain(ends).collect(),
            text,
            offset: document.start.byte,
            scalars: BTreeMap::new(),
            brackets: BTreeMap::new(),
            comments: BTreeMap::new(),
        };
        source.find_values(document.text);
        source.find_comments();
        source
    }

    fn find_values(&mut self, text: &str) {
        let mut open = Vec::new();
        // There are no errors here, because the text has been read before.
        for (event, span) in Parser::new_from_str(text).map_while(Result::ok) {
            let Some(Range { start, end }) = span.byte_range() else {
                continue;
            };

            let written = text[start..end].trim_end();
            match event {
                // A value that is left out.
                Event::Scalar {
                    value,
                    style: ScalarStyle::Plain { .. },
                    ..
                } if value.is_empty() || value == "~" && written != "~" => {}
                Event::Scalar { .. } | Event::Alias { .. } => {
                    self.scalars.insert(start, start + written.len());
                }
                Event::MappingStart { .. } | Event::SequenceStart { .. } => open.push(start),
                Event::MappingEnd { .. } | Event::SequenceEnd { .. } => {
                    // Ends of blocks have no text.
                    let first = open.pop().filter(|_| written.starts_with([']', '}']));
                    self.brackets.extend(first.map(|first| (first, start + 1)));
                }
                _ => {}
            }
        }
    }

    fn find_comments(&mut self) {
        let mut at = 0;
        while let Some(found) = self.text[at..].find('#') {
            let start = at + found;
            let scalar = self.scalars.range(..=start).next_back();
            if let Some((_, end)) = scalar.filter(|(_, end)| **end > start) {
                at = *end;
            } else {
                at = self.line_end(start);
                self.comments.insert(start, at);
            }
        }
    }

    /// The comments that begin in a range, with their positions.
    pub(super) fn comments(&self, range: Range<usize>) -> impl Iterator<Item = (usize, &str)> {
        let found = self.comments.range(range);
        found.map(|(start, end)| (*start, &self.text[*start..*end]))
    }

    pub(super) fn has_alias(&self, range: Range<usize>) -> bool {
        let mut scalars = self.scalars.range(range);
        scalars.any(|(start, _)| self.text[*start..].starts_with('*'))
    }

    /// Whether it is an object whose first name has double quotes.
    pub(super) fn is_json(&self) -> bool {
        self.scalars.keys().next().is_some_and(|first| {
            let (before, rest) = self.text.split_at(*first);
            before.trim_end().ends_with('{') && rest.starts_with('"')
        })
    }

    pub(super) fn position(&self, place: Place) -> usize {
        place.byte - self.offset
    }

    pub(super) fn is_alias(&self, place: Place) -> bool {
        self.text[self.position(place)..].starts_with('*')
    }

    pub(super) fn has_brackets(&self, node: &Node) -> bool {
        let bracket = match node.value {
            Written::Scalar(_) => return false,
            Written::List(_) => '[',
            Written::Object(_) => '{',
        };
        self.text[self.position(node.at)..].starts_with(bracket)
    }

    /// Whether it is a list or an object without brackets.
    pub(super) fn is_block(&self, node: &Node) -> bool {
        let is_scalar = matches!(node.value, Written::Scalar(_));
        !is_scalar && !self.has_brackets(node) && !self.is_alias(node.at)
    }

    /// Whether it is a null that has no text, as in `name:`.
    pub(super) fn is_left_out(&self, node: &Node) -> bool {
        let written = self.text[self.scalar(node.at)].to_lowercase();
        node.is_null() && !["~", "null"].contains(&&*written) && !self.is_alias(node.at)
    }

    /// The scalar or the name at a place.
    pub(super) fn scalar(&self, place: Place) -> Range<usize> {
        let start = self.position(place);
        start..self.scalars.get(&start).copied().unwrap_or(start)
    }

    pub(super) fn value(&self, node: &Node) -> Range<usize> {
        let start = self.position(node.at);
        let end = match &node.value {
            _ if self.has_brackets(node) => self.brackets.get(&start).copied(),
            _ if !self.is_block(node) => self.scalars.get(&start).copied(),
            Written::Object(fields) => fields.iter().map(|field| self.field(field).end).max(),
            _ => node.elements().last().map(|last| self.value(last).end),
        };
        start..end.unwrap_or(start).max(start)
    }

    /// The name and the value.
    pub(super) fn field(&self, field: &Field) -> Range<usize> {
        let name = self.scalar(field.at);
        let end = if self.is_alias(field.at) {
            name.end
        } else if self.is_left_out(&field.value) {
            self.after_colon(field)
        } else {
            self.value(&field.value).end.max(self.after_colon(field))
        };
        name.start..end
    }

    pub(super) fn after_colon(&self, field: &Field) -> usize {
        let end = self.scalar(field.at).end;
        self.next(end, ':').map_or(end, |colon| colon + 1)
    }

    /// An element of a list without brackets, with its dash.
    pub(super) fn with_dash(&self, element: &Node) -> Range<usize> {
        let Range { start, end } = self.value(element);
        let dash = self.lines[..=self.line(start)].iter().rev().find_map(|at| {
            let line = &self.text[*at..start];
            let marks = line.len() - line.trim_start_matches([' ', '-']).len();
            Some(at + line[..marks].rfind('-')?)
        });
        dash.unwrap_or(start)..end
    }

    /// The position of `mark`, if only white space and comments come before it.
    pub(super) fn next(&self, mut at: usize, mark: char) -> Option<usize> {
        loop {
            at = self.text.len() - self.text[at..].trim_ascii_start().len();
            match self.comments.get(&at) {
                Some(end) => at = *end,
                None => return self.text[at..].starts_with(mark).then_some(at),
            }
        }
    }

    /// Whether its lines have nothing else, except for a comma and a comment.
    pub(super) fn has_own_lines(&self, range: &Range<usize>) -> bool {
        let rest = self.text[range.end..].trim_start_matches([' ', '\t', ',']);
        self.begins_line(range.start) && rest.starts_with(['#', '\r', '\n'])
    }

    pub(super) fn begins_line(&self, at: usize) -> bool {
        self.indent(at).len() == at - self.line_start(at)
    }

    /// The white space with which the line begins.
    pub(super) fn indent(&self, at: usize) -> &str {
        let line = &self.text[self.line_start(at)..];
        &line[..line.len() - line.trim_start_matches([' ', '\t']).len()]
    }

    /// White space that is as wide as the line before this position.
    pub(super) fn margin(&self, at: usize) -> String {
        if self.begins_line(at) {
            return self.indent(at).to_owned();
        }
        " ".repeat(self.text[self.line_start(at)..at].chars().count())
    }

    /// The number of the line, from 0.
    fn line(&self, at: usize) -> usize {
        let line = self.lines.partition_point(|start| *start <= at) - 1;
        line.min(self.lines.len() - 2)
    }

    pub(super) fn line_start(&self, at: usize) -> usize {
        self.lines[self.line(at)]
    }

    pub(super) fn next_line(&self, at: usize) -> usize {
        self.lines[self.line(at) + 1]
    }

    /// The position before the line end.
    pub(super) fn line_end(&self, at: usize) -> usize {
        self.next_line(at) - self.line_break(at).len()
    }

    pub(super) fn line_break(&self, at: usize) -> &'static str {
        if self.text[..self.next_line(at)].ends_with("\r\n") {
            "\r\n"
        } else {
            "\n"
        }
    }
}
