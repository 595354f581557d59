//! Joins the output of a split run. The result equals the output of one machine, byte for byte.
//! Each part begins with a header, see `part`.

use std::collections::BTreeSet;

use flyball_scenario::part::{MergeError, Part, WHOLE};
use serde::Deserialize;

use crate::full_search::Found;

#[derive(Deserialize)]
struct Header {
    flyball: String,
    part: usize,
    of: usize,
    rows: Option<usize>,
}

struct Read<'t> {
    part: Part,
    kind: String,
    /// The header, without the fields about the part.
    header: String,
    /// The number of lines according to the header.
    wanted: Option<usize>,
    rows: Vec<&'t str>,
}

/// Takes the place of the fields about the part in a header. JSON has no such character.
const PLACE: &str = "\0";

/// Joins the parts in `text`. They may be in any order.
///
/// # Errors
/// A part is missing, occurs twice, or is from another run.
pub fn merge(text: &str) -> Result<String, MergeError> {
    let mut parts = read(text)?;
    parts.sort_by_key(|read| read.part.index);
    let Some(first) = parts.first() else {
        return Err(MergeError::NoPart { line: 1 });
    };

    let mut seen = BTreeSet::new();
    for read in &parts {
        if read.header != first.header || read.part.of != first.part.of {
            let part = read.part;
            let first = first.part;
            return Err(MergeError::Unlike { part, first });
        }
        if !seen.insert(read.part.index) {
            return Err(MergeError::Twice(read.part));
        }
        let part = read.part;
        let found = read.rows.len();
        if let Some(rows) = read.wanted.filter(|rows| found < *rows) {
            return Err(MergeError::Cut { part, found, rows });
        }
    }

    let of = first.part.of;
    if let Some(index) = (0..of).find(|index| !seen.contains(index)) {
        return Err(MergeError::Missing(Part { index, of }));
    }

    let rows = || {
        let parts = parts.iter();
        parts.flat_map(|read| read.rows.iter().map(|row| (read.part, *row)))
    };
    let rows: Vec<String> = if first.kind == "tune" {
        // A setting that is the best in its part may be worse than one in another part.
        Found::best(rows())?
    } else {
        rows().map(|(_, row)| format!("{row}\n")).collect()
    };

    let fields = WHOLE.written(first.wanted.map(|_| rows.len()));
    let header = first.header.replacen(PLACE, &fields, 1);
    Ok(format!("{header}\n{}", rows.concat()))
}

fn read(text: &str) -> Result<Vec<Read<'_>>, MergeError> {
    let mut parts: Vec<Read<'_>> = Vec::new();
    for (index, line) in text
        .lines()
        .enumerate()
        .filter(|(_, line)| !line.is_empty())
    {
        if let Ok(Header {
            flyball,
            part,
            of,
            rows,
        }) = serde_json::from_str(line)
        {
            let part = Part { index: part, of };
            parts.push(Read {
                part,
                kind: flyball,
                header: line.replacen(&part.written(rows), PLACE, 1),
                wanted: rows,
                rows: Vec::new(),
            });
        } else if let Some(last) = parts.last_mut() {
            last.rows.push(line);
        } else {
            return Err(MergeError::NoPart { line: index + 1 });
        }
    }

    Ok(parts)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn part(index: usize, of: usize, rows: &str) -> String {
        format!(
            "{{\"flyball\":\"sweep\",\"schema\":1,\"part\":{index},\"of\":{of},\"x\":1}}\n{rows}"
        )
    }

    #[test]
    fn rows_of_a_sweep_are_in_the_order_of_the_parts() {
        let text = part(1, 2, "{\"b\":1}\n") + &part(0, 2, "{\"a\":1}\n{\"a\":2}\n");
        let whole = part(0, 1, "{\"a\":1}\n{\"a\":2}\n{\"b\":1}\n");
        assert_eq!(merge(&text), Ok(whole.clone()));
        assert_eq!(merge(&whole), Ok(whole.clone()));
    }

    #[test]
    fn a_part_without_its_end_is_an_error() {
        let part = |index: usize, rows: &str| {
            part(index, 2, rows).replace("\"of\":2", "\"of\":2,\"rows\":2")
        };
        let first = part(0, "{\"a\":1}\n{\"a\":2}\n");
        let second = part(1, "{\"a\":3}\n");
        let cut = MergeError::Cut {
            part: Part { index: 1, of: 2 },
            found: 1,
            rows: 2,
        };
        assert_eq!(merge(&(first.clone() + &second)), Err(cut));
        let whole = merge(&(first + &second + "{\"a\":4}\n")).unwrap();
        assert!(
            whole
                .starts_with("{\"flyball\":\"sweep\",\"schema\":1,\"part\":0,\"of\":1,\"rows\":4,")
        );
    }

    #[test]
    fn parts_that_do_not_belong_together_are_an_error() {
        let at = |index, of| Part { index, of };
        for (text, expected) in [
            (String::new(), MergeError::NoPart { line: 1 }),
            ("{}\n".to_owned(), MergeError::NoPart { line: 1 }),
            (part(0, 2, ""), MergeError::Missing(at(1, 2))),
            (
                part(0, 1, "") + &part(0, 1, ""),
                MergeError::Twice(at(0, 1)),
            ),
            (
                part(0, 2, "") + &part(1, 2, "").replace("\"x\":1", "\"x\":2"),
                MergeError::Unlike {
                    part: at(1, 2),
                    first: at(0, 2),
                },
            ),
        ] {
            assert_eq!(merge(&text), Err(expected), "{text}");
        }
    }
}
