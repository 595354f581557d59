//! Parses one line of the Prometheus text format or of OpenMetrics. Nothing is copied, except for a label with an escape sequence.
//!
//! It knows nothing about types: as in Prometheus, `# TYPE` does not change what a sample means.

use std::borrow::Cow;

use thiserror::Error;

const BLANKS: [char; 3] = [' ', '\t', '\r'];

/// A line is no sample. The message never quotes the line, which may come from a port with private data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("expected {0}")]
pub struct Malformed(&'static str);

/// A line such as `requests_total{code="200"} 1027 1797897600000`.
#[derive(Clone, Debug, PartialEq)]
pub struct Line<'a> {
    /// The name with the labels, as they are written.
    pub series: &'a str,
    /// The name of the metric; empty if there are only labels.
    pub name: Cow<'a, str>,
    /// The value.
    pub value: f64,
    /// The value as it is written.
    pub value_text: &'a str,
    /// The time: milliseconds in the text format, seconds in OpenMetrics.
    pub time: Option<f64>,
    /// What follows the opening brace.
    labels: &'a str,
}

impl<'a> Line<'a> {
    /// Parses a line that is neither empty nor a comment. An exemplar at its end is ignored.
    pub fn parse(line: &'a str) -> Result<Self, Malformed> {
        let line = skip_blanks(line);
        let (name, mut rest) = split_name(line);
        let mut name = Cow::Borrowed(name);

        let mut labels = "}";
        if let Some(inside) = skip_blanks(rest).strip_prefix('{') {
            labels = inside;
            rest = inside;
            while let Some((key, value)) = next_label(&mut rest)? {
                if key == NAME && name.is_empty() {
                    name = unescape(value);
                }
            }
        } else if name.is_empty() || !rest.starts_with(BLANKS) {
            return Err(Malformed("a metric name and a value"));
        }

        let words = rest.split_ascii_whitespace();
        let mut words = words.take_while(|word| *word != "#");
        let value_text = words.next().unwrap_or_default();
        let value = value_text.parse().map_err(|_| Malformed("a number"))?;

        let time = words.next().map(|word| {
            let time = word.parse().ok().filter(|time: &f64| time.is_finite());
            time.ok_or(Malformed("a timestamp"))
        });
        let time = time.transpose()?;
        if words.next().is_some() {
            return Err(Malformed("the end of the line"));
        }

        Ok(Self {
            series: &line[..line.len() - rest.len()],
            name,
            value,
            value_text,
            time,
            labels,
        })
    }

    /// The labels with their values, without the name. As in Prometheus, a label with an empty value does not exist.
    pub fn labels(&self) -> impl Iterator<Item = (Cow<'a, str>, Cow<'a, str>)> + use<'a> {
        let mut rest = self.labels;
        std::iter::from_fn(move || next_label(&mut rest).ok().flatten())
            .filter(|(key, value)| *key != NAME && !value.is_empty())
            .map(|(key, value)| (unescape(key), unescape(value)))
    }

    /// The value of a label; empty if there is none.
    pub(crate) fn label(&self, wanted: &str) -> Cow<'a, str> {
        let found = self.labels().find(|(key, _)| key == wanted);
        found.map_or_default(|(_, value)| value)
    }
}

/// The label that holds the name of the metric.
pub(crate) const NAME: &str = "__name__";

/// VictoriaMetrics also writes dots and hyphens without quotes.
pub(crate) const fn is_in_name(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b':' | b'.' | b'-')
}

/// The name at the start of a text, which may be empty, and the rest.
pub(crate) fn split_name(text: &str) -> (&str, &str) {
    let length = text.bytes().take_while(|byte| is_in_name(*byte)).count();
    let is_number = text.starts_with(|first: char| first.is_ascii_digit());
    text.split_at(if is_number { 0 } else { length })
}

fn skip_blanks(text: &str) -> &str {
    text.trim_start_matches(BLANKS)
}

/// Takes the next label from `rest`, still escaped; `None` at the closing brace.
fn next_label<'a>(rest: &mut &'a str) -> Result<Option<(&'a str, &'a str)>, Malformed> {
    let text = skip_blanks(rest);
    if let Some(after) = text.strip_prefix('}') {
        *rest = after;
        return Ok(None);
    }

    let quoted_key = split_quoted(text);
    let (key, after) = quoted_key.unwrap_or_else(|| split_name(text));
    let (label, after) = match skip_blanks(after).strip_prefix('=') {
        Some(after) if !key.is_empty() => {
            let value = split_quoted(skip_blanks(after));
            let (value, after) = value.ok_or(Malformed("a label value in quotes"))?;
            ((key, value), after)
        }
        // The name of a metric with unusual characters.
        None if quoted_key.is_some() => ((NAME, key), after),
        _ => return Err(Malformed("a label or `}`")),
    };

    let after = skip_blanks(after);
    *rest = match after.strip_prefix(',') {
        Some(after) => after,
        None if after.starts_with('}') => after,
        None => return Err(Malformed("`,` or `}`")),
    };
    Ok(Some(label))
}

/// What is between the double quotes at the start of a text, and the rest.
fn split_quoted(text: &str) -> Option<(&str, &str)> {
    let text = text.strip_prefix('"')?;
    let mut is_escaped = false;
    let end = text.bytes().position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    })?;
    Some((&text[..end], &text[end + 1..]))
}

/// A backslash before anything but `\`, `"` and `n` stays.
fn unescape(text: &str) -> Cow<'_, str> {
    if !text.contains('\\') {
        return Cow::Borrowed(text);
    }
    let parts = text.split(r"\\");
    let parts = parts.map(|part| part.replace(r"\n", "\n").replace("\\\"", "\""));
    Cow::Owned(parts.collect::<Vec<_>>().join("\\"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(line: &str) -> String {
        match Line::parse(line) {
            Ok(line) => {
                let labels = line
                    .labels()
                    .map(|(key, value)| format!(" [{key}|{value}]"));
                let labels: Vec<_> = labels.collect();
                let Line { value, time, .. } = line;
                format!("{}{} {value} {time:?}", line.name, labels.concat())
            }
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn each_form_of_a_sample_is_read() {
        for (line, expected) in [
            ("up 1", "up 1 None"),
            ("vllm:waiting{a=\"b\"} 3.0", "vllm:waiting [a|b] 3 None"),
            (r#"a{b="x,y} # z",c=""} 1e3"#, "a [b|x,y} # z] 1000 None"),
            (r#"a{b="\"\\n\n\t"} 1"#, "a [b|\"\\n\n\\t] 1 None"),
            (r#"a{b="\\"} 1"#, "a [b|\\] 1 None"),
            (" a { b = \"é\" , }\t-2 5\r", "a [b|é] -2 Some(5.0)"),
            ("a{}1", "a 1 None"),
            ("a.b-c 1", "a.b-c 1 None"),
            ("a NaN", "a NaN None"),
            ("a +Inf", "a inf None"),
            ("a 1 2.5 # {id=\"x\"} 1 2", "a 1 Some(2.5)"),
            ("a 1 # {id=\"x\"} 1", "a 1 None"),
            (r#"{"a.b", "c.d"="e"} 1"#, "a.b [c.d|e] 1 None"),
            (r#"{__name__="a", b="c"} 1"#, "a [b|c] 1 None"),
        ] {
            assert_eq!(read(line), expected, "{line}");
        }
    }

    #[test]
    fn an_error_says_what_was_expected() {
        for (line, expected) in [
            ("OK", "a metric name and a value"),
            ("<html> 1", "a metric name and a value"),
            ("1a 1", "a metric name and a value"),
            ("a-1", "a metric name and a value"),
            ("a 1,5", "a number"),
            ("a 0x10", "a number"),
            ("a{}", "a number"),
            ("a 1 NaN", "a timestamp"),
            ("a 1 2 3", "the end of the line"),
            ("a{b=c} 1", "a label value in quotes"),
            (r#"a{b="c\"} 1"#, "a label value in quotes"),
            ("a{b} 1", "a label or `}`"),
            ("a{,} 1", "a label or `}`"),
            (r#"a{b="c" d="e"} 1"#, "`,` or `}`"),
            (r#"{"status":"ok"}"#, "`,` or `}`"),
        ] {
            assert_eq!(read(line), format!("expected {expected}"), "{line}");
        }
    }
}
