//! Writes a selector as a `ReadRequest` of remote read.

use std::ops::Range;

/// The types of matchers, in an order in which no operator begins with an earlier one.
const OPERATORS: [(&str, u64); 4] = [("=~", MATCHES), ("!~", 3), ("!=", 1), ("=", EQUALS)];
const EQUALS: u64 = 0;
const MATCHES: u64 = 2;
const STREAMED_XOR_CHUNKS: u64 = 1;

/// The milliseconds after the start of a time in seconds, and up to its end.
pub(super) const fn millis(time: &Range<i64>) -> Range<i64> {
    time.start * 1000 + 1..time.end * 1000 + 1
}

/// `None` unless the selector has plain names, and texts that JSON would write the same way.
pub(super) fn body(selector: &str, time: &Range<i64>) -> Option<Vec<u8>> {
    let time = millis(time);
    let mut query = [
        integer(1, time.start as u64),
        integer(2, (time.end - 1) as u64),
    ]
    .concat();
    for (name, kind, value) in matchers(selector)? {
        let fields = [
            integer(1, kind),
            bytes(2, name.as_bytes()),
            bytes(3, value.as_bytes()),
        ];
        query.extend(bytes(3, &fields.concat()));
    }

    let request = [bytes(1, &query), integer(2, STREAMED_XOR_CHUNKS)].concat();
    snap::raw::Encoder::new().compress_vec(&request).ok()
}

/// The name, the type and the value of each.
fn matchers(selector: &str) -> Option<Vec<(&str, u64, String)>> {
    let (metric, mut rest) = selector.split_once('{').unwrap_or((selector, "}"));
    let mut all = Vec::from_iter((!metric.is_empty()).then(|| ("__name__", EQUALS, metric.into())));

    while rest != "}" {
        let (name, after) =
            rest.split_at(rest.find(|it: char| !it.is_ascii_alphanumeric() && it != '_')?);
        let mut operators = OPERATORS.into_iter();
        let (kind, text) =
            operators.find_map(|(it, kind)| Some((kind, after.strip_prefix(it)?)))?;

        let mut texts = serde_json::Deserializer::from_str(text).into_iter::<String>();
        let value = texts.next()?.ok()?;
        rest = text[texts.byte_offset()..].trim_start_matches(',');

        // Prometheus replaces a matcher that equals one of its external labels, and then misses the series that have this label themselves.
        all.push(if kind == EQUALS && !value.is_empty() {
            (name, MATCHES, regex_syntax::escape(&value))
        } else {
            (name, kind, value)
        });
    }
    Some(all)
}

fn integer(number: u64, value: u64) -> Vec<u8> {
    [varint(number << 3), varint(value)].concat()
}

fn bytes(number: u64, value: &[u8]) -> Vec<u8> {
    [&varint(number << 3 | 2), &varint(value.len() as u64), value].concat()
}

fn varint(mut value: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    while value >= 0x80 {
        bytes.push(value as u8 | 0x80);
        value >>= 7;
    }
    bytes.push(value as u8);
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_selector_becomes_its_matchers_or_is_left_to_the_server() {
        let expected = [
            ("__name__", 0, "up"),
            ("a", 2, r#"x\.",\}"#),
            ("b", 0, ""),
            ("c", 1, "y"),
            ("d", 2, r"\d+"),
            ("e", 3, "z"),
        ];
        assert_eq!(
            matchers(r#"up{a="x.\",}",b="",c!="y",d=~"\\d+",e!~"z"}"#),
            Some(
                expected
                    .map(|(name, kind, value)| (name, kind, value.to_owned()))
                    .into()
            )
        );

        for selector in ["up{a='x'}", r#"{"a.b"}"#, r#"up{a="\x41"}"#, r#"up{a="x""#] {
            assert_eq!(matchers(selector), None, "{selector}");
        }
    }
}
