//! Splits a run over several machines. Each computes one part and writes lines of JSON; `merge`
//! joins them.
//!
//! The first line is a header with the number of the part:
//! `{"flyball":"tune","schema":1,"part":0,"of":4,"rows":12,...}`. Parts are numbered from 0, as the
//! pods of an indexed Job are. `rows` is the number of lines below the header; earlier releases did
//! not write it.

use std::fmt;
use std::str::FromStr;

use thiserror::Error;

/// Why the parts can't be joined.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum MergeError {
    /// The first line is not the header of a part.
    #[error(
        "line {line} does not belong to a part: each part begins with a line such as {{\"flyball\":\"tune\",...}}"
    )]
    NoPart {
        /// The number of the line in the whole text, from 1.
        line: usize,
    },
    /// A line can't be read.
    #[error("a line of part {part} can't be read: {why}")]
    Line {
        /// The part that contains it.
        part: Part,
        /// What is wrong.
        why: String,
    },
    /// The end of a part is missing.
    #[error("part {part} has only {found} of its {rows} lines: copy the whole file")]
    Cut {
        /// The part.
        part: Part,
        /// The number of lines that it has.
        found: usize,
        /// The number of lines according to its header.
        rows: usize,
    },
    /// The parts are from different runs.
    #[error(
        "part {part} and part {first} are from different runs: their first lines may only differ in the number of the part"
    )]
    Unlike {
        /// The part that differs.
        part: Part,
        /// The part that it was compared with.
        first: Part,
    },
    /// A part occurs twice.
    #[error("part {0} occurs twice: give each part once")]
    Twice(Part),
    /// A part is missing.
    #[error("part {0} is missing")]
    Missing(Part),
}

/// One part of a split run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Part {
    /// The number of the part, from 0.
    pub index: usize,
    /// The number of parts, at least 1.
    pub of: usize,
}

/// A run that is not split.
pub const WHOLE: Part = Part { index: 0, of: 1 };

impl Part {
    /// Whether the part computes the item with this index.
    pub const fn has(self, item: usize) -> bool {
        item % self.of == self.index
    }

    /// The fields of the header.
    pub fn written(self, rows: Option<usize>) -> String {
        let rows = rows.map_or_else(String::new, |rows| format!(",\"rows\":{rows}"));
        format!("\"part\":{},\"of\":{}{rows}", self.index, self.of)
    }
}

impl FromStr for Part {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let read = |text: &str| text.parse::<usize>().ok();
        text.split_once('/')
            .and_then(|(index, of)| Some((read(index)?, read(of)?)))
            .filter(|(index, of)| index < of)
            .map(|(index, of)| Self { index, of })
            .ok_or_else(|| {
                "write the number of the part, from 0, and the number of parts: 0/4 is the \
                 first of four and 3/4 the last"
                    .to_owned()
            })
    }
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.index, self.of)
    }
}
