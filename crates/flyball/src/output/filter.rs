//! Removes control characters from what is printed. Names come from other people's files and clusters, and must not send commands
//! to a terminal or a build log. This filter has to keep line breaks, so code that prints a name also calls `harmless`.

use std::fmt::Write as _;

use flyball_text::screen::Emphasis;

/// The text without control characters, except tabs, line ends, and our own colours if it `has_styles`.
pub(super) fn printable(text: &str, has_styles: bool) -> String {
    let is_kept = |at: usize, char: char| match char {
        '\n' | '\t' => true,
        '\r' => text[at..].starts_with("\r\n"),
        '\u{1b}' => has_styles && begins_with_style(&text[at..]),
        _ => !char.is_control(),
    };
    let chars = text.char_indices().map(|(at, char)| {
        if is_kept(at, char) {
            char
        } else {
            char::REPLACEMENT_CHARACTER
        }
    });
    chars.collect()
}

fn begins_with_style(text: &str) -> bool {
    let starts = Emphasis::ALL.map(Emphasis::start);
    text.starts_with(Emphasis::END) || starts.iter().any(|start| text.starts_with(start))
}

/// The text without lines that GitHub Actions would obey, such as `::error::text`. A name can be the first word of a line.
pub(super) fn without_commands(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let rest = line.trim_start().strip_prefix("::");
        if rest.is_some_and(|rest| rest.contains("::")) {
            safe.push_str(&line.replacen(':', "\u{fffd}", 1));
        } else {
            safe.push_str(line);
        }
    }
    safe
}

/// The same JSON, with escapes for the control characters that JSON allows in a string.
pub(super) fn escaped(json: &str) -> String {
    let mut safe = String::with_capacity(json.len());
    for char in json.chars() {
        if char.is_control() && char > ' ' {
            let _ = write!(safe, "\\u{:04x}", u32::from(char));
        } else {
            safe.push(char);
        }
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_tabs_line_ends_and_our_own_styles_pass() {
        for (text, has_styles, expected) in [
            ("a\tb\r\nc\n", false, "a\tb\r\nc\n"),
            ("a\rb\u{7}\u{7f}\u{9b}", true, "a?b???"),
            ("\u{1b}[1ma\u{1b}[0m", true, "\u{1b}[1ma\u{1b}[0m"),
            ("\u{1b}[1ma", false, "?[1ma"),
            ("\u{1b}[2J", true, "?[2J"),
        ] {
            let expected = expected.replace('?', "\u{fffd}");
            assert_eq!(printable(text, has_styles), expected);
        }
    }

    #[test]
    fn no_line_is_a_command_of_a_workflow() {
        assert_eq!(
            without_commands("a ::b::\n  ::error file=c::d\n::1 localhost"),
            "a ::b::\n  \u{fffd}:error file=c::d\n::1 localhost"
        );
    }

    #[test]
    fn json_keeps_its_meaning() {
        let name = "a\u{1b}\u{7f}\u{9b}\n";
        let json = escaped(&serde_json::to_string(name).unwrap());
        assert!(!json.contains(char::is_control), "{json}");
        assert_eq!(serde_json::from_str::<String>(&json).unwrap(), name);
    }
}
