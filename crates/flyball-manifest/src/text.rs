//! Reads text files of Windows and spreadsheets: with a byte order mark, with the line ends of old programs, or copied with the marks
//! of a code block. The caller reads and writes the files.

use std::borrow::Cow;
use std::ops::Range;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The text as UTF-8 without a byte order mark, with ordinary line ends. The marks of a code block
/// are left out, and their lines stay, so that line numbers don't change. What is not Unicode keeps its bytes, so that its reader can name the line.
pub fn plain(bytes: Vec<u8>) -> Vec<u8> {
    let mut text = decode(bytes);
    if !text.contains(&b'\n') {
        swap(&mut text, b'\r', b'\n');
    }
    let inner = within_marks(&text);
    text.truncate(inner.end);
    text.drain(..inner.start);
    text
}

/// The reverse of [`plain`]: `text` in the form of a file with these bytes.
pub fn saved_like(bytes: &[u8], text: &str) -> Vec<u8> {
    let mut whole = decode(bytes.to_vec());
    let has_old_ends = !whole.contains(&b'\n') && whole.contains(&b'\r');
    if has_old_ends {
        swap(&mut whole, b'\r', b'\n');
    }
    whole.splice(within_marks(&whole), text.bytes());
    if has_old_ends {
        swap(&mut whole, b'\n', b'\r');
    }

    let Some((encoding, _)) = Encoding::for_bom(bytes) else {
        return whole;
    };
    let marked = [BYTE_ORDER_MARK, &String::from_utf8_lossy(&whole)].concat();
    if encoding == UTF_16LE {
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect()
    } else if encoding == UTF_16BE {
        marked.encode_utf16().flat_map(u16::to_be_bytes).collect()
    } else {
        marked.into()
    }
}

/// The text of an exported load, after [`plain`]. Spreadsheets save it in the code page of their country. A wrong guess only
/// changes letters in headings, and nothing is written back. `None` if it is no text.
pub fn of_export(bytes: Vec<u8>) -> Option<String> {
    let text = String::from_utf8(bytes).unwrap_or_else(|other| {
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        detector.feed(other.as_bytes(), true);
        let encoding = detector.guess(None, Utf8Detection::Deny);
        encoding.decode(other.as_bytes()).0.into_owned()
    });
    (!text.contains('\0')).then_some(text)
}

fn decode(bytes: Vec<u8>) -> Vec<u8> {
    match UTF_8.decode(&bytes) {
        (Cow::Borrowed(text), ..) if text.len() == bytes.len() => bytes,
        (text, _, false) => text.into_owned().into(),
        (_, _, true) => bytes,
    }
}

fn swap(text: &mut [u8], old: u8, new: u8) {
    let found = text.iter_mut().filter(|byte| **byte == old);
    found.for_each(|byte| *byte = new);
}

/// The part of a text between the marks of a code block; all of it if there are none.
fn within_marks(text: &[u8]) -> Range<usize> {
    const MARK: &[u8] = b"```";
    let whole = 0..text.len();
    let Some(inner) = text.trim_ascii().strip_prefix(MARK) else {
        return whole;
    };
    let first = inner.iter().position(|byte| *byte == b'\n');
    let end = text.trim_ascii_end().len();
    let first = first.filter(|_| inner.ends_with(MARK));
    first.map_or(whole, |first| end - inner.len() + first..end - MARK.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_the_same_in_every_encoding() {
        let text = "kind: Größe ✓";
        let units = || text.encode_utf16();
        let little: Vec<u8> = units().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = units().flat_map(u16::to_be_bytes).collect();
        for bytes in [
            text.as_bytes().to_vec(),
            [&[0xEF, 0xBB, 0xBF], text.as_bytes()].concat(),
            [&[0xFF, 0xFE], little.as_slice()].concat(),
            [&[0xFE, 0xFF], big.as_slice()].concat(),
        ] {
            assert_eq!(String::from_utf8(plain(bytes)).unwrap(), text);
        }
    }

    #[test]
    fn an_export_is_read_in_its_code_page_and_a_packed_file_is_not() {
        for (encoding, text) in [
            (encoding_rs::WINDOWS_1252, "Zeit;Größe\n0;1\u{a0}200,5\n"),
            (
                encoding_rs::WINDOWS_1252,
                "time;rps\n0;1\u{a0}200\n60;2\u{a0}400\n",
            ),
            (encoding_rs::WINDOWS_1251, "время;запросы\n0;1\u{a0}200\n"),
            (encoding_rs::WINDOWS_1250, "čas;požadavky\n0;1\u{a0}200\n"),
            (encoding_rs::SHIFT_JIS, "時刻,リクエスト数\n0,1200\n"),
        ] {
            let saved = encoding.encode(text).0.into_owned();
            assert_eq!(of_export(plain(saved)).as_deref(), Some(text));
        }
        assert_eq!(of_export(b"\x1F\x8B\x08\0\n".to_vec()), None);
    }

    #[test]
    fn a_code_block_is_read_without_its_marks() {
        for (text, expected) in [
            ("```yaml\na: 1\nb: 2\n```\n", "\na: 1\nb: 2\n"),
            ("```\r\na: 1\r\n```", "\na: 1\r\n"),
            ("a: |\n  ```\n  ```", "a: |\n  ```\n  ```"),
            ("```", "```"),
            ("a: 1\rb: 2\r", "a: 1\nb: 2\n"),
        ] {
            assert_eq!(plain(text.into()), expected.as_bytes());
        }
    }

    #[test]
    fn what_is_no_text_stays_as_it_is() {
        for bytes in [vec![], vec![0], vec![0, 0, 0, 0], vec![0xC3, 0x28]] {
            assert_eq!(plain(bytes.clone()), bytes);
        }
    }
}
