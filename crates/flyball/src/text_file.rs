//! Reads text files of Windows and spreadsheets: UTF-16, Latin-1, or UTF-8 with a byte order mark; line ends
//! of old programs; and text that was copied with the marks of a code block.

/// The text as UTF-8 without a byte order mark, with ordinary line ends. The marks of a code block
/// are left out, and their lines stay, so that line numbers don't change.
pub(crate) fn plain(bytes: Vec<u8>) -> Vec<u8> {
    let mut text = of_encoding(bytes);
    if !text.contains(&b'\n') {
        let ends = text.iter_mut().filter(|byte| **byte == b'\r');
        ends.for_each(|byte| *byte = b'\n');
    }
    without_marks(text)
}

fn without_marks(text: Vec<u8>) -> Vec<u8> {
    const MARK: &[u8] = b"```";
    let inner = text.trim_ascii();
    if inner.len() < 2 * MARK.len() || !inner.starts_with(MARK) || !inner.ends_with(MARK) {
        return text;
    }
    let first = inner.iter().position(|byte| *byte == b'\n');
    let inner = &inner[..inner.len() - MARK.len()];
    first.map_or_else(|| text.clone(), |first| inner[first..].to_vec())
}

/// Other bytes than text stay as they are.
fn of_encoding(bytes: Vec<u8>) -> Vec<u8> {
    match bytes.as_slice() {
        [0xEF, 0xBB, 0xBF, rest @ ..] => rest.to_vec(),
        [0xFF, 0xFE, rest @ ..] => of_utf16(rest, u16::from_le_bytes),
        [0xFE, 0xFF, rest @ ..] => of_utf16(rest, u16::from_be_bytes),
        // Without a byte order mark: every second byte of Latin text is zero.
        [(1..), 0, (1..), 0, ..] => of_utf16(&bytes, u16::from_le_bytes),
        [0, (1..), 0, (1..), ..] => of_utf16(&bytes, u16::from_be_bytes),
        _ if is_latin_1(&bytes) => {
            // Windows has quotes and dashes where Latin-1 has control characters, which YAML refuses.
            let letter = |byte: u8| match byte {
                0x80..0xA0 => char::REPLACEMENT_CHARACTER,
                _ => char::from(byte),
            };
            let text: String = bytes.into_iter().map(letter).collect();
            text.into_bytes()
        }
        _ => bytes,
    }
}

/// Whether it is lines of text, but not UTF-8. Editors on Windows save it so; in manifests, such letters are in comments and
/// descriptions.
pub(crate) fn is_latin_1(bytes: &[u8]) -> bool {
    let is_text = |byte: &u8| !byte.is_ascii_control() || byte.is_ascii_whitespace();
    str::from_utf8(bytes).is_err() && bytes.contains(&b'\n') && bytes.iter().all(is_text)
}

fn of_utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Vec<u8> {
    let units = bytes.chunks(2).map(|pair| match pair {
        [one, two] => unit([*one, *two]),
        // Half a character at the end becomes the replacement character.
        _ => 0xFFFD,
    });
    let text = char::decode_utf16(units).map(|char| char.unwrap_or(char::REPLACEMENT_CHARACTER));
    text.collect::<String>().into_bytes()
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
            little,
            big,
        ] {
            assert_eq!(String::from_utf8(plain(bytes)).unwrap(), text);
        }
    }

    #[test]
    fn latin_1_is_text_and_a_packed_file_is_not() {
        assert_eq!(plain(b"# Gr\xF6\xDFe\n".to_vec()), "# Größe\n".as_bytes());
        assert_eq!(plain(b"\x1F\x8B\x08\n".to_vec()), b"\x1F\x8B\x08\n");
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
