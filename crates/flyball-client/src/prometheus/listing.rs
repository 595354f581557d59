//! Reads the response of `/api/v1/series` while it arrives. It can have millions of series, so only their names and the names of their
//! labels are kept.

use std::collections::BTreeMap;

use flyball_manifest::adapter::catalog::SeriesLabels;
use http::StatusCode;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;

use super::answer::{self, PartialAnswers, QueryError, ResponseReader};

/// **Bound:** the bytes of one series, and those of the response without its series.
const PART_MAX: usize = 1 << 20;
/// **Bound:** the labels of all names together.
const LABELS_MAX: usize = 1_000_000;
/// A series is an object in a list in the response.
const SERIES_DEPTH: usize = 3;

#[derive(Default)]
pub(super) struct ListingReader {
    found: SeriesLabels,
    labels: usize,
    /// The response so far, without its series.
    envelope: Vec<u8>,
    /// The series that is arriving; empty between two.
    series: Vec<u8>,
    /// Whether the last value that began in the response itself is a list.
    is_in_list: bool,
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
}

impl ListingReader {
    fn take(&mut self, byte: u8) -> Result<(), QueryError> {
        let is_structure = self.follow_strings(byte);
        if is_structure && matches!(byte, b'{' | b'[') {
            self.depth += 1;
            if self.depth == SERIES_DEPTH - 1 {
                self.is_in_list = byte == b'[';
            }
        }

        let is_in_series = self.is_in_list && self.depth >= SERIES_DEPTH;
        // The lists of the envelope lose their commas with their series, unless they have texts.
        let is_separator = is_structure
            && self.envelope.last() == Some(&b'[')
            && (byte == b',' || byte.is_ascii_whitespace());
        if is_in_series {
            self.series.push(byte);
        } else if !is_separator {
            self.envelope.push(byte);
        }

        if is_structure && matches!(byte, b'}' | b']') {
            self.depth = self.depth.saturating_sub(1);
            if is_in_series && self.depth < SERIES_DEPTH {
                return self.end_series();
            }
        }
        Ok(())
    }

    /// Returns whether the byte is outside of strings.
    const fn follow_strings(&mut self, byte: u8) -> bool {
        if self.is_escaped {
            self.is_escaped = false;
        } else if byte == b'"' {
            self.is_in_string = !self.is_in_string;
        } else if self.is_in_string {
            self.is_escaped = byte == b'\\';
        } else {
            return true;
        }
        false
    }

    fn end_series(&mut self) -> Result<(), QueryError> {
        let unreadable = |error: serde_json::Error| QueryError::Unreadable(error.to_string());
        let mut labels: BTreeMap<String, &RawValue> =
            serde_json::from_slice(&self.series).map_err(unreadable)?;

        if let Some(name) = labels.remove("__name__") {
            let name = serde_json::from_str(name.get()).map_err(unreadable)?;
            let known = self.found.entry(name).or_default();

            for label in labels.into_keys() {
                self.labels += usize::from(known.insert(label));
            }
        }
        self.series.clear();
        Ok(())
    }
}

impl ResponseReader for ListingReader {
    type Output = SeriesLabels;

    fn push(&mut self, data: &[u8], _: usize) -> Result<(), QueryError> {
        for byte in data {
            self.take(*byte)?;
        }

        if self.series.len().max(self.envelope.len()) > PART_MAX {
            let why = format!("a series has more than {PART_MAX} bytes");
            return Err(QueryError::TooLarge(why));
        }
        if self.found.len().max(self.labels) > LABELS_MAX {
            let why = format!("the names of its series have more than {LABELS_MAX} labels");
            return Err(QueryError::TooLarge(why));
        }
        Ok(())
    }

    fn finish(self, code: StatusCode, partial: PartialAnswers) -> Result<SeriesLabels, QueryError> {
        answer::accepted_data::<IgnoredAny>(code, &self.envelope, partial)?;
        Ok(self.found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(code: StatusCode, body: &str, piece: usize) -> String {
        let mut reader = ListingReader::default();
        let pushed = body
            .as_bytes()
            .chunks(piece)
            .try_for_each(|data| reader.push(data, 0));
        match pushed.and_then(|()| reader.finish(code, PartialAnswers::Refused)) {
            Ok(found) => format!("{found:?}").replace('"', ""),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn the_result_does_not_depend_on_how_the_response_is_cut() {
        let series =
            r#"[ {"__name__":"a","pod":"}\"{\\"}, {"__name__":"a","job":"[,"},{"__name__":"b"} ]"#;
        let success = |more: &str| format!(r#"{{"status":"success","data":{series}{more}}}"#);

        for (code, body, expected) in [
            (200, success(""), "{a: {job, pod}, b: {}}"),
            (200, r#"{"status":"success","data":[]}"#.to_owned(), "{}"),
            (
                200,
                success(r#","warnings":["PromQL a","down"]"#),
                "incomplete: down",
            ),
            (200, success("")[..60].to_owned(), "not from the query API"),
            (
                400,
                r#"{"status":"error","errorType":"bad_data","error":"{"}"#.to_owned(),
                "refuses",
            ),
            (403, "<html>[{".to_owned(), "denied"),
        ] {
            for piece in [1, 7, 1000] {
                let found = listed(StatusCode::from_u16(code).unwrap(), &body, piece);
                assert!(found.contains(expected), "{body}: {found}");
            }
        }
    }

    #[test]
    fn a_series_without_an_end_is_refused() {
        let body = format!(r#"{{"data":[{{"a":"{}"#, "x".repeat(PART_MAX));
        assert!(listed(StatusCode::OK, &body, 4096).contains("too large"));
    }
}
